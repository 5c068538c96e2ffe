import { describe, expect, it } from 'vitest'
import { formatOperations, parseOperations } from '#database/raw-engines/operations/operation-text'

const text = `# dingo-sandbox operations 1
column-families alpha
put default 'a b' 0x00ff; delete alpha 'c'; delete-range alpha 'a'..; sync
sync
get @1 alpha 'a' 'b'
scan default 'a'..'f' reverse limit 3
scan alpha
scan @1 alpha reverse compacting
snapshot 1
release 1
flush
compact
reopen
kill
put default 'a'*65536 ''
put-many default 0..6554 bytes 0..40 seed 7
put-many alpha 10..100 step 3 batch 20 bytes 16777210..16777300 seed 1
delete-many default 5..9 batch 2
`

describe('the text format of operations', () => {
  it('formats what it has parsed in the same way', () => {
    expect(formatOperations(parseOperations(text))).toBe(text)
  })

  it('finds column families that are used but not named at the beginning', () => {
    const { columnFamilies } = parseOperations("# dingo-sandbox operations 1\nput beta 'a' 'x'\nscan default")
    expect(columnFamilies).toEqual(['beta'])
  })

  it('reads expected answers from comments, and ignores all other comments', () => {
    const { expected, operations } = parseOperations(`# dingo-sandbox operations 1
# by hand
get default 'a'   # expected 0x78   got nothing
get default 'b'   # expected nothing
scan default      # expected 'a'=0x78 0x62=''
get default 'c'   # at 12 ms, 5 us: 'x'`)
    expect(operations).toHaveLength(4)
    expect([...(expected ?? [])]).toEqual([
      [0, "'x'"],
      [1, 'nothing'],
      [2, "'a'='x' 'b'=''"],
    ])
  })

  it.each([
    ["put default 'a'", 'The line ends too early'],
    ["delete default ''", 'The key is empty'],
    ['jump', '"jump" is not valid here'],
    ["get default 'a' # expected x", '"x" is not valid here'],
    ["put default 'a'*99999999 ''", 'can have 64 MiB'],
    ['put-many default 9..5', '"9..5" is not valid here'],
    ['delete-many default 0..999999999', 'can have 10000000 keys'],
    ['delete-many default 0..5 step 0', 'is not valid here'],
    ["put default 'a' ''*999999999", 'can have 64 MiB'],
    [`get default ${"'abcdefgh'*8000000 ".repeat(5)}`, 'Repeated bytes'],
    [`get default 'a' # expected ${"'abcdefgh'*8000000 ".repeat(5)}`, 'Repeated bytes'],
    ['put-many default 0..10000000 bytes 60000000..60000000', 'can write'],
    ['delete-many default 0..10000000\n'.repeat(3), 'can write'],
  ])('names the line of an error: %s', (line, reason) => {
    expect(() => parseOperations(`# dingo-sandbox operations 1\n${line}`)).toThrow(
      expect.objectContaining({ code: 'RUN_FILE_INVALID', message: expect.stringContaining(reason) as string }),
    )
  })
})
