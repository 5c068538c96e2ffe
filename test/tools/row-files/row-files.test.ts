import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Cell } from '#database/model/rows/cells'
import { decodeRow } from '#database/model/rows/decode-row'
import { encodeRow } from '#database/model/rows/encode-row'
import { formatOf, hex } from '#test/database/model/rows/support'
import { detectDialect, readFirstLines } from '#tools/row-files/common/detect-dialect'
import { cellsOfPair, pairFormat, pairOfCells, type FileTable } from '#tools/row-files/common/file-table'
import { readRows, type FileRow } from '#tools/row-files/common/read-rows'
import { createRowWriter } from '#tools/row-files/common/write-rows'

const columns = [
  'id BIGINT KEY',
  'ok BOOLEAN',
  'age INT',
  'share FLOAT',
  'length DOUBLE',
  'price DECIMAL(30,2)',
  'name VARCHAR(20)',
  'data BLOB',
  'born DATE',
  'clock TIME',
  'seen TIMESTAMP',
  'tags VARCHAR ARRAY',
  'days BIGINT MULTISET',
]
const tableIn = (timeZone: string): FileTable => ({
  schema: 'SHOP',
  name: 'ALL',
  rows: formatOf(columns, timeZone),
})
const table = tableIn('Asia/Shanghai')

const full: readonly Cell[] = [
  ...[9223372036854775807n, true, -5, 1.1, 1e300, '1234567890123456789012345678.90', ' "中文", \r\n,', hex('00ff')],
  ...['2024-08-15', '12:34:56.5', '2024-08-15 12:34:56', ['', 'a,"b'], [-9223372036854775808n, 2n]],
]
const nulls: readonly Cell[] = [1n, ...columns.slice(1).map(() => null)]
const empty: readonly Cell[] = nulls.with(6, '').with(7, hex('')).with(11, [])

const written = (format: 'csv' | 'json', rows: ReadonlyArray<readonly Cell[]>, from = table): string => {
  const writer = createRowWriter(format, from)
  return writer.head + rows.map((row) => writer.row(row)).join('')
}

async function read(format: 'csv' | 'json', file: string | Uint8Array, to = table, partBytes = 1_000) {
  const bytes = typeof file === 'string' ? new TextEncoder().encode(file) : file
  async function* parts() {
    for (let at = 0; at < bytes.length; at += partBytes) yield await Promise.resolve(bytes.subarray(at, at + partBytes))
  }
  const rows: FileRow[] = []
  const dialect = await detectDialect({ peek: parts, read: parts }, { format })
  for await (const row of readRows(parts(), dialect, to)) rows.push(row)
  return rows
}

/** As a store would return them. */
const stored = ({ cells = [] }: FileRow, { rows } = table): readonly Cell[] | undefined => {
  const { key, value } = encodeRow(rows, cells, { codecVersion: 1, schemaVersion: 1 })
  return decodeRow(rows, key, value)?.cells
}

const problems = (rows: readonly FileRow[]) => rows.map(({ line, error }) => [line, error?.message])

describe('rows in files', () => {
  it.each(['csv', 'json'] as const)('come back from %s with all types, NULL and empty texts', async (format) => {
    for (const partBytes of [1, 7, 10_000]) {
      const rows = await read(format, written(format, [full, nulls, empty]), table, partBytes)
      expect(rows.map((row) => stored(row))).toEqual([full, nulls, empty])
    }
  })

  it.each(['csv', 'json'] as const)('come back from %s with any text and number', async (format) => {
    const text = fc.string({ unit: fc.constantFrom('a', '"', ',', '\n', '\r', ' ', '\\', '中', '\ufeff', '=', '0x') })
    const row = fc.tuple(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), fc.option(text), fc.double())
    await fc.assert(
      fc.asyncProperty(
        fc.array(row, { minLength: 1, maxLength: 4 }),
        fc.integer({ min: 1, max: 9 }),
        async (all, size) => {
          const rows = all.map(([id, name, length]) => nulls.with(0, id).with(6, name).with(4, length))
          const back = await read(format, written(format, rows), table, size)
          expect(back.map((each) => stored(each))).toEqual(rows)
        },
      ),
      { numRuns: 100 },
    )
  })

  it.each(['csv', 'json'] as const)(
    'keep their times in %s when they are read in another time zone',
    async (format) => {
      const repeated = '2024-11-03 01:30:00-04:00'
      const newYork = tableIn('America/New_York')
      const rows = await read(
        format,
        written(format, [nulls.with(10, repeated), nulls.with(10, '1850-01-01 00:00:00')], newYork),
      )
      expect(rows.map((row) => stored(row)?.[10])).toEqual(['2024-11-03 13:30:00', '1850-01-01 13:00:00'])
    },
  )

  it('have numbers with all digits, and times with their offset', () => {
    expect(written('csv', [full, nulls, empty])).toBe(
      [
        'id,ok,age,share,length,price,name,data,born,clock,seen,tags,days',
        '9223372036854775807,true,-5,1.1,1e+300,1234567890123456789012345678.90," ""中文"", \r\n,",0x00ff,2024-08-15,12:34:56.5,2024-08-15 12:34:56+08:00,"["""",""a,\\""b""]","[""-9223372036854775808"",""2""]"',
        '1,,,,,,,,,,,,',
        '1,,,,,,"",0x,,,,[],',
        '',
      ].join('\r\n'),
    )
    expect(JSON.parse(written('json', [full]))).toEqual({
      id: '9223372036854775807',
      ok: true,
      age: -5,
      share: 1.1,
      length: 1e300,
      name: ' "中文", \r\n,',
      price: '1234567890123456789012345678.90',
      data: { hex: '00ff' },
      born: '2024-08-15',
      clock: '12:34:56.5',
      seen: '2024-08-15 12:34:56+08:00',
      tags: ['', 'a,"b'],
      days: ['-9223372036854775808', '2'],
    })
  })

  it('contain the bytes of columns that cannot be decoded, and are refused when the file is read again', async () => {
    const damaged = nulls.with(2, { problem: 'damaged', bytes: hex('cafe') })
    expect(written('csv', [damaged])).toContain('\n1,,0xcafe,')
    const [row] = await read('json', written('json', [damaged]))
    expect(row?.error?.message).toBe('The column age cannot have the value {"problem":"damaged","hex":"cafe"}.')
  })

  it('keep the keys and values of a table without columns, even if they are not text', () => {
    const pairs = ['', '61', '00ff', '307861', '30784346', 'efbbbf61']
    for (const value of pairs) {
      const pair = { key: hex('61'), value: hex(value) }
      expect(pairOfCells(cellsOfPair(pair))).toEqual(pair)
    }
    const writer = createRowWriter('csv', { ...table, rows: pairFormat }, ['hex'])
    expect(writer.head + writer.row(['0x41', hex('00ff')])).toBe('key,value,_dingo_hex\r\n0x41,0x00ff,value\r\n')
    expect(() => pairOfCells([null, 'x'])).toThrow('The value of the column key is not valid. Enter a value.')
  })
})

describe('a file from another program', () => {
  it('may have some columns in any order and case, a byte order mark, and no last line break', async () => {
    const [row, ...more] = await read('csv', '\ufeffNAME,Id\n"a\nb",7\n\nc,8')
    expect(row).toMatchObject({ line: 2, cells: nulls.with(0, '7').with(6, 'a\nb') })
    expect(more).toMatchObject([{ line: 5, cells: nulls.with(0, '8').with(6, 'c') }])
    expect(await read('json', '\n{"ID": 12345678901234567890}\r\n')).toMatchObject([
      { line: 2, cells: nulls.with(0, '12345678901234567890') },
    ])
  })

  it('names all lines that an unclosed quote takes with it', async () => {
    expect(problems(await read('csv', 'id,name\n1,"a\n2,b\n3,"c"\n4,d\n5,"e\n6,f\n'))).toEqual([
      [2, 'The quotes do not match, so lines 2 to 4 were read as one row, and none of them is imported.'],
      [5, undefined],
      [6, 'The quotes do not match, so lines 6 to 7 were read as one row, and none of them is imported.'],
    ])
  })

  it('returns invalid rows with their line and the reason, and all other rows', async () => {
    expect(problems(await read('csv', 'id,name\n1,a,b\n2,b\n3,"c"d\n4,"e\n'))).toEqual([
      [2, 'This row has 3 values instead of 2.'],
      [3, undefined],
      [4, 'The quotes in this row do not match.'],
      [5, 'The quotes in this row do not match.'],
    ])
    const [noColumn, fine, noRow] = problems(await read('json', '{"id": 1, "size": 2}\n{"id": 2}\n[3]\n'))
    expect(noColumn).toEqual([1, expect.stringMatching(/^SHOP\.ALL has no column size\. Give it as JSON: '\{"id": …/)])
    expect(fine).toEqual([2, undefined])
    expect(noRow).toEqual([3, expect.stringMatching(/^"\[3\]" is not a row of SHOP\.ALL\./)])
  })

  it('loses no row after one with wrong quotes', async () => {
    const rows = await read('csv', 'id,name\n1,"a\nb"c\n2,d\n3,"e"\n')
    expect(rows.map(({ line, cells }) => [line, cells?.[6]])).toEqual([
      [2, undefined],
      [4, 'd'],
      [5, 'e'],
    ])
  })

  it.each([
    '{"id": 1, "id": 2}',
    '{"id": 1, "ID": 2}',
    '{"id": 1, "row": {"id": 2}}',
    '{"id": 1, "data": {"hex": "00", "more": 1}}',
  ])('has no row of which a part would be dropped: %s', async (file) => {
    expect(await read('json', file)).toMatchObject([{ error: { code: 'INVALID_ARGUMENT' } }])
  })

  it('is refused before a row with many fields fills the memory', async () => {
    const part = new TextEncoder().encode(`id,${','.repeat(1024 * 1024)}`)
    async function* parts() {
      for (let count = 0; count < 70; count += 1) yield await Promise.resolve(part)
    }
    const dialect = await detectDialect({ peek: parts, read: parts }, {})
    await expect(readRows(parts(), dialect, table).next()).rejects.toThrow('The row that begins in line 1 is too long.')
  })

  it.each([
    ['1,a\n', 'SHOP.ALL has no column 1. The first line must name columns of the table: id, ok, '],
    [`${'x'.repeat(300)}\n`, `SHOP.ALL has no column ${'x'.repeat(200)}….`],
    ['"id"x\n1\n', 'The quotes in this row do not match.'],
    ['id,ID\n', 'The first line names the column id twice.'],
    [hex('6964b0a10a'), 'Line 1: This row is not UTF-8 text.'],
    ['name\na\n', 'The file has no column id, which every row of SHOP.ALL needs.'],
  ])('is refused if its columns or its encoding are invalid (%#)', async (file, message) => {
    await expect(read('csv', file)).rejects.toThrow(message)
  })
})

it.each([undefined, 1])('previews a quoted line break as one row (skipped lines: %s)', async (skippedLines) => {
  const bytes = new TextEncoder().encode('# "Notes\nid,note\n1,"two\n\nlines"\n2,plain\n')
  async function* parts() {
    yield await Promise.resolve(bytes)
  }
  const { rows } = (await readFirstLines({ peek: parts, read: parts }, { skippedLines })) ?? {}
  expect(rows?.slice(1)).toEqual([
    { linesAbove: 1, fields: ['id', 'note'] },
    { linesAbove: 2, fields: ['1', 'two\n\nlines'] },
    { linesAbove: 5, fields: ['2', 'plain'] },
  ])
})
