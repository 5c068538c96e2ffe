import { describe, expect, it } from 'vitest'
import { decodeRow } from '#database/model/rows/decode-row'
import { encodeRow } from '#database/model/rows/encode-row'
import type { CodecVersion } from '#database/model/rows/row-columns'
import { formatOf, hex } from './support'

const id = 'id INT KEY'
const keyOf = (codecVersion: CodecVersion) => hex(`80000007 000000 0${codecVersion}`)
const damaged = (bytes: string) => ({ problem: 'damaged', bytes: hex(bytes) })

describe('rows that are older than their table', () => {
  const format = formatOf([
    id,
    'name VARCHAR',
    "city VARCHAR DEFAULT 'it''s Rome'",
    'stars INT DEFAULT 7',
    'since DATE DEFAULT 2000-01-01',
    'seen TIMESTAMP DEFAULT CURRENT_TIMESTAMP',
    'note VARCHAR',
  ])
  const cells = [7, 'Ada', "it's Rome", 7, '2000-01-01', { problem: 'unknown-default' }, null]

  it('have the defaults of newer columns in codec 1', () => {
    expect(decodeRow(format, keyOf(1), hex('00000001 01 00000003 416461'))).toMatchObject({ cells, unread: [] })
  })

  it('have the defaults of newer columns in codec 2', () => {
    const value = hex('00000001 0001 0000 0001 0000000e 00000003 416461')
    expect(decodeRow(format, keyOf(2), value)).toMatchObject({ cells, unread: [] })
  })
})

describe('rows that do not fit their table', () => {
  it('keeps the other columns of codec 2 when one is damaged or of an unknown type', () => {
    const format = formatOf([id, 'place VECTOR', 'shape GEOMETRY', 'name VARCHAR'])
    const good = encodeRow(formatOf([id, 'a VARCHAR', 'b VARCHAR', 'c VARCHAR']), [7, 'x', 'y', 'z'], {
      codecVersion: 2,
      schemaVersion: 3,
    })
    // DingoDB's encoder writes one byte too many for VECTOR.
    const value = hex(
      '00000003 0003 0000 0001 0002 0003 0000001a 00000020 00000025 01 00000001 78 00000001 79 00000001 7a',
    )
    expect(decodeRow(format, good.key, value)).toMatchObject({
      schemaVersion: 3,
      cells: [7, damaged('01 00000001 78'), { problem: 'unknown-type', bytes: hex('00000001 79') }, 'z'],
    })
  })

  it('reads the columns of codec 1 up to the first one without a known end', () => {
    const format = formatOf([id, 'name VARCHAR', 'shape GEOMETRY', 'age INT'])
    const value = hex('00000001 01 00000001 78 01 aabbcc')
    expect(decodeRow(format, keyOf(1), value)?.cells).toEqual([
      7,
      'x',
      { problem: 'unknown-type', bytes: hex('01 aabbcc') },
      { problem: 'after-unreadable', bytes: hex('') },
    ])
    const short = decodeRow(formatOf([id, 'name VARCHAR', 'age INT']), keyOf(1), hex('00000001 01 00000009 78'))
    expect(short?.cells).toEqual([7, damaged('01 00000009 78'), { problem: 'after-unreadable', bytes: hex('') }])
  })

  it('marks texts that are not UTF-8, such as those of clients that speak GBK, and continues', () => {
    const format = formatOf([id, 'name VARCHAR', 'age INT NOT NULL'])
    const row = decodeRow(format, keyOf(1), hex('00000001 01 00000002 d6d0 00000005'))
    expect(row).toMatchObject({ cells: [7, damaged('01 00000002 d6d0'), 5], unread: [] })
  })

  it('reports bytes that belong to no column', () => {
    const format = formatOf([id, 'age INT NOT NULL'])
    expect(decodeRow(format, keyOf(1), hex('00000001 00000005 abcd'))).toMatchObject({
      cells: [7, 5],
      unread: [{ of: 'value', start: 8, end: 10 }],
    })
    expect(decodeRow(format, hex('80000007 80000008 000000 01'), hex('00000001 00000005'))).toMatchObject({
      cells: [7, 5],
      unread: [{ of: 'key', start: 4, end: 8 }],
    })
    // Column 2 was dropped.
    const value = hex('00000001 0002 0000 0001 0002 00000014 00000018 00000005 00000006')
    expect(decodeRow(format, keyOf(2), value)).toMatchObject({
      cells: [7, 5],
      unread: [{ of: 'value', start: 24, end: 28 }],
    })
  })

  it.each([1, 2] as const)('survives a value of codec %i that ends anywhere', (codecVersion) => {
    const format = formatOf([id, 'name VARCHAR', 'scores INT ARRAY', 'born DATE', 'price DECIMAL(10,2)'])
    const cells = [7, 'Ada', [1, 2], '1815-12-10', '12.50']
    const { key, value } = encodeRow(format, cells, { codecVersion, schemaVersion: 1 })
    expect(decodeRow(format, key, value)?.cells).toEqual(cells)
    for (let length = 0; length < value.length; length += 1) {
      expect(decodeRow(format, key, value.subarray(0, length))?.cells).toHaveLength(cells.length)
      expect(decodeRow(format, key.subarray(0, length), value)?.codecVersion).toBe(
        length === key.length ? codecVersion : length > key.length ? codecVersion : undefined,
      )
    }
  })

  it('returns nothing for the key of a key-value pair, and for later codecs', () => {
    const format = formatOf([id])
    expect(decodeRow(format, new TextEncoder().encode('user-42'), hex('00000001'))).toBeUndefined()
    expect(decodeRow(format, hex('80000007 000000 03'), hex('00000001'))).toBeUndefined()
  })
})

it('reads and writes values as they are stored if the format asks for them', () => {
  const shown = formatOf([id, 'name VARCHAR', 'born DATE', 'height FLOAT', 'price DECIMAL(10,2)'])
  const stored = { ...shown, hasStoredValues: true }
  const versions = { codecVersion: 1, schemaVersion: 1 } as const
  const row = encodeRow(shown, [7, 'Ada', '1970-01-02', 1.1, '12.50'], versions)
  const cells = decodeRow(stored, row.key, row.value)?.cells ?? []
  expect(cells).toEqual([7, hex('416461'), 86_400_000n, Math.fround(1.1), '12.50'])
  expect(encodeRow(stored, cells, versions)).toEqual(row)
})
