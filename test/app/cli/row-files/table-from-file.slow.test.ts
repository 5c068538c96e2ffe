import fc from 'fast-check'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { csvLine } from '#base/strings/csv'
import { tokenizeLine } from '#base/strings/split-command-line'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { CommandLine } from '../support'

interface PlannedColumn {
  readonly name: string
  readonly type: string
  readonly keyPosition: number | null
  readonly remark?: string
}

function withFile(content: string | Uint8Array, path = 'rows.txt') {
  const line = new CommandLine()
  line.files.set(path, Buffer.from(content))
  const run = (...options: readonly string[]) => line.run('table', 'import', 'T', path, ...options)
  const exported = async (format = 'csv') =>
    (await line.run('table', 'export', 'T', '--format', format, '--exact')).stdout.replaceAll('\r\n', '\n')
  async function plan(...options: readonly string[]): Promise<readonly PlannedColumn[]> {
    const [first = ''] = (await run('--create', '--check', '--json', ...options)).stdout.split('\n')
    return (JSON.parse(first) as { columns: PlannedColumn[] }).columns
  }
  const hasTable = async () => (await line.run('table', 'show', 'T')).status === 0
  return { line, run, exported, plan, hasTable }
}

const numbered = (count: number, row: (id: number) => string) =>
  Array.from({ length: count }, (_, id) => `${row(id)}\n`).join('')
const withColumn = (words: readonly string[]) => `id,v\n${numbered(words.length, (id) => `${id},${words[id] ?? ''}`)}`

describe('table import --create', () => {
  it('prints the columns and the key, creates the table, and writes the rows', async () => {
    const file = 'id,agent,born,tall\n1,007,2012-01-01,true\n2,12,,false\n'
    const { run, exported } = withFile(file)
    const { status, stdout, stderr } = await run('--create')
    expect([status, stderr]).toEqual([0, ''])
    expect(stdout.split('\n')).toEqual([
      'COLUMN  TYPE     KEY',
      'id      INTEGER  key 1',
      'agent   VARCHAR         stays text, because another type would change "007" in line 2',
      'born    DATE',
      'tall    BOOLEAN',
      '',
      'Line 1 is the header. If it is a row, add --no-header.',
      'Created table DINGO.T.',
      'Wrote 2 rows to T.',
      '',
    ])
    expect(await exported()).toBe(file)
    expect((await run('--create')).stderr).toContain('To add the rows to it, omit --create.')
  })

  it('creates nothing with --check', async () => {
    const { run, hasTable } = withFile('id,name\n1,a\n')
    expect((await run('--create', '--check')).stdout).toContain('1 row can be written to T.')
    expect(await hasTable()).toBe(false)
    expect((await run()).stderr).toContain('To create it from the file, add --create.')
  })

  it.each([
    ['INTEGER', '-2147483648 0 2147483647'],
    ['BIGINT', '1 2147483648 -9223372036854775808'],
    ['DOUBLE', '1 2.5 -0.125 1e-7'],
    ['DECIMAL(18,1)', '0.0 12.8 -5.0'],
    ['DECIMAL(18,2)', '12.50 9.99 0.00 -100.00 9999999999999999.90'],
    ['DECIMAL(18,8)', '0.00000010 0.00000000'],
    ['DECIMAL', '9.5 120.250 31 1.1 1.10 1 1.0 -0.00'],
    ['DECIMAL', '0.5 9007199254740993 0.10000000000000001 0.0000001'],
    ['TIME', '00:00:00 23:59:59.5'],
    ...[
      '1 007',
      '+1 2',
      '2e5 1',
      '.5',
      '9223372036854775808',
      '1e+999',
      '0x31',
      'true True',
      '2023-02-30',
      '01/02/2012',
      '25/03/2019 03/25/2019',
      '1.50 007',
      '2012/01/01 2012-01-01',
      '12:30',
      '2012-01-01T10:00:00',
      '2012-01-01T10:00:00+08:00',
      '2012-01-01T10:00:00.000001Z',
      '1 NA',
    ].map((words) => ['VARCHAR', words]),
  ])('infers %s for %s, and exports the same words', async (type, words) => {
    const file = withColumn(words.split(' '))
    const { run, plan, exported } = withFile(file)
    expect((await plan())[1]?.type).toBe(type)
    await run('--create')
    expect(await exported()).toBe(file)
  })

  it.each([
    ['DATE', '2012/01/31', '2012-01-31'],
    ['DATE', '2012/1/3', '2012-01-03'],
    ['DATE', '01/02/2019 25/03/2019', '2019-02-01'],
    ['DATE', '1/2/2019 3/25/2019', '2019-01-02'],
    ['DATE', '01-02-2019 25-03-2019', '2019-02-01'],
    ['DOUBLE', '5.0 1e-07', '5'],
    ['BOOLEAN', 'TRUE', 'true'],
    ['TIMESTAMP', '2012-01-01T10:00:00.000Z', '2012-01-01 10:00:00+00:00'],
  ])('infers %s for %s, and says how an export spells it', async (type, words, spelt) => {
    const [first = ''] = words.split(' ')
    const { run, plan, exported } = withFile(withColumn(words.split(' ')))
    expect((await plan())[1]).toMatchObject({ type, remark: `${first} is exported as ${spelt}` })
    await run('--create')
    expect(await exported()).toContain(`\n0,${spelt}\n`)
  })

  it('keeps numbers with different digits as text in a key, where 1.1 and 1.10 would be one row', async () => {
    const file = withColumn(['1.1', '1.10'])
    const { run, exported } = withFile(file)
    expect((await run('--create', '--key', 'v')).stdout).toMatch(/v +VARCHAR/)
    expect(await exported()).toBe(file)
  })

  it.each([
    ['csv', 'id,part,eu,us,open\n1,10-25-3000,1/2/2019,01/02/2019,01/02/2019\n2,x,25/03/2019,03/25/2019,\n'],
    [
      'json',
      '{"id":1,"part":"10-25-3000","EU":"1/2/2019","us":"01/02/2019","open":"01/02/2019"}\n{"id":2,"part":"x","eu":"25/03/2019","us":"03/25/2019"}\n',
    ],
  ])('takes the order of day and month from each column alone (%s)', async (_format, file) => {
    const { run, exported } = withFile(file)
    await run('--create')
    expect(await exported()).toContain('\n1,10-25-3000,2019-02-01,2019-01-02,01/02/2019\n')
  })

  it('reads the dates of a later file in the order that it shows, and else only in the given one', async () => {
    const { line, run, exported } = withFile('id,v\n1,2019-01-01\n')
    await run('--create')
    line.files.set('rows.txt', Buffer.from('id,v\n2,01/02/2019\n3,01/25/2019\n'))
    expect((await run()).status).toBe(0)
    line.files.set('rows.txt', Buffer.from('id,v\n4,01/02/2019\n'))
    expect(await run()).toMatchObject({ status: 1, stderr: expect.stringContaining('--dates day-first') })
    await run('--dates', 'day-first')
    line.files.set('rows.txt', Buffer.from('id,v\n5,01.02.2019\n'))
    await run('--dates', 'month-first')
    expect(await exported()).toBe('id,v\n1,2019-01-01\n2,2019-01-02\n3,2019-01-25\n4,2019-02-01\n5,2019-01-02\n')
  })

  it('filters an imported column as numbers or dates, or refuses, but never as texts unless asked', async () => {
    const number = fc.stringMatching(/^[+-]?\d{1,3}(\.\d{1,3})?$/)
    const day = fc.date({ min: new Date('2018-01-01'), max: new Date('2020-01-01'), noInvalidDate: true })
    const columns = fc.oneof(
      fc.array(
        number.map((word) => ({ word, literal: word, order: Number(word) })),
        { minLength: 2, maxLength: 4 },
      ),
      fc.array(
        day.map((date) => {
          const literal = date.toISOString().slice(0, 10)
          return { word: literal.split('-').reverse().join('/'), literal, order: Date.parse(literal) }
        }),
        { minLength: 2, maxLength: 3 },
      ),
    )
    const statuses = new Set()
    const property = fc.asyncProperty(columns, async (values) => {
      const { line, run } = withFile(withColumn(values.map(({ word }) => word)))
      await run('--create')
      const count = (literal: string) =>
        line.run('scan', '--table', 'T', '--count', '--no-compare', '--where', `v > ${literal}`)
      const { word, literal, order } = values[0]!
      const { status, stdout, stderr } = await count(literal)
      statuses.add(status)
      if (status === 0) return void expect(parseInt(stdout)).toBe(values.filter((each) => each.order > order).length)
      expect([status, stderr]).toEqual([2, expect.stringContaining(`"${literal}"`)])
      expect((await count(word)).status).toBe(2)
      expect(parseInt((await count(`"${word}"`)).stdout)).toBe(values.filter((each) => each.word > word).length)
    })
    await fc.assert(property, { seed: 1, numRuns: 60 })
    expect([...statuses].sort()).toEqual([0, 2])
  })

  it('exports any column as it was, unless the plan names another spelling', async () => {
    const word = fc.string({ unit: fc.constantFrom('0', '1', '9', '.', '-', 'e+', ' ', '999999999'), maxLength: 5 })
    const property = fc.asyncProperty(fc.array(fc.option(word), { minLength: 1, maxLength: 2 }), async (words) => {
      const file = withColumn(words.map((each) => csvLine(['x', each]).slice(2, -2)))
      const { run, exported } = withFile(file)
      const { status, stdout } = await run('--create')
      expect(status).toBe(0)
      expect((await exported()) === file).toBe(!/is exported as|become NULL/.test(stdout))
    })
    await fc.assert(property, { numRuns: 150 })
  })

  it.each([
    [['', ''], 'has no values'],
    [['NA', 'NA'], undefined],
    [['a', 'b', 'NA'], undefined],
  ])('does not suggest a word for NULL if %j would stay text anyway', async (words, remark) => {
    const [, column] = await withFile(withColumn(words)).plan()
    expect([column?.type, column?.remark]).toEqual(['VARCHAR', remark])
  })

  it('keeps escapes and brackets in the strings of a JSON array', async () => {
    const rows = ['a\n},{', '\\', '"],', '\t['].map((v, id) => ({ id, v }))
    const { run, exported } = withFile(JSON.stringify(rows))
    await run('--create')
    expect(await exported('json')).toBe(numbered(rows.length, (id) => JSON.stringify(rows[id])))
  })

  it('is not suggested if the list of tables cannot be read', async () => {
    const failure = new SandboxError('CLIENT_INCOMPLETE_READ', 'The list broke off.')
    const catalogue = vi.spyOn(ClusterReader.prototype, 'catalogue').mockRejectedValue(failure)
    onTestFinished(() => catalogue.mockRestore())
    const { stderr } = await withFile('id\n1\n').run()
    expect(stderr).toContain('The list broke off.')
    expect(stderr).not.toContain('--create')
  })

  it('lets the last row decide the type and the key', async () => {
    const { plan } = withFile(`id,v\n${numbered(5_000, (id) => `${id},1`)}0,01\n`)
    expect(await plan()).toMatchObject([{ name: '_row', keyPosition: 0 }, { type: 'INTEGER' }, { type: 'VARCHAR' }])
  })

  it.each([
    ['name,id\na,2\nb,1\n', 'id'],
    ['name,size\nb,1\na,2\n', 'name'],
    ['name,user_id\na,1\na,2\n', 'user_id'],
    ['name,size\na,1\na,2\n', '_row'],
    ['id,size\n1,1\n,2\n', '_row'],
    ['share,size\n0.5,1\n0.25,2\n', '_row'],
    ['share,size\n.5,1\n0.250,2\n', '_row'],
    ['_row,size\n1,1\n1,1\n', '_row_2'],
  ])('proposes a key with which no row of %j is lost', async (file, key) => {
    const { plan, run } = withFile(file)
    expect((await plan()).filter(({ keyPosition }) => keyPosition !== null)).toMatchObject([{ name: key }])
    expect((await run('--create')).stdout).toContain('Wrote 2 rows to T.')
  })

  it('takes the types and the key that the user chooses', async () => {
    const { run, exported } = withFile('a,b,price\n1,2,1.5\n1,1,2.25\n')
    expect((await run('--create', '--key', 'c')).stderr).toContain('The file has no column c.')
    await run('--create', '--key', 'A,b', '--column', 'price:DECIMAL(5,2)')
    expect(await exported()).toBe('a,b,price\n1,1,2.25\n1,2,1.50\n')
  })

  it('renames empty and repeated headings, and reads the same file again', async () => {
    const { run, exported } = withFile(',a,A,a_2\n0,x,y,z\n')
    await run('--create')
    expect(await run('--replace')).toMatchObject({ status: 0 })
    expect(await exported()).toBe('column_1,a,A_3,a_2\n0,x,y,z\n')
  })

  it.each([
    ['5.1,3.5,setosa\n4.9,3.0,setosa\n', [], 'column_3'],
    ['country,1960,1961\nPeru,5,6\n', [], '1961'],
    ['0,1,2\n7,5,6\n', [], '2'],
    [',0,1\n0,5,6\n', [], '1'],
    ['country,1960,1961\nPeru,1700,6\n', [], '1961'],
    ['14,14\n', [], 'column_2'],
    ['id,name\n', [], 'name'],
    ['0\t1\n0\t2\n', [], 'column_2'],
    ['Lincoln,1861,1865\nGrant,1869,1877\n', [], 'column_3'],
    ['Ann,2012-01-01,2012-02-01\nBob,2013-01-01,2013-02-01\n', [], 'column_3'],
    ['Bonn;1,5\nKiel;2,5\n', [], 'column_2'],
    ['1,5;2,5\n3,5;4,5\n', [], 'column_2'],
    ['1\t[1,2,3]\n2\t[4,5,6]\n', [], 'column_2'],
    ['Ann,1/31/2012 9:30\nBob,2/1/2012 10:00\n', [], 'column_2'],
    ['1700   5\n1701  11\n', [], 'column_1'],
    ['city,0-14,15-64\nBonn,5,6\n', [], '15-64'],
    ['country,1/22/20,1/23/20\nPeru,5,6\n', [], '1/23/20'],
    ['city,area,2019,2020\nBonn,7,5,6\n', [], '2020'],
    ['size,7\na,5\n', ['--header'], '7'],
    ['a,b\nc,d\n', ['--no-header'], 'column_2'],
  ])('finds out whether the first line of %j is a row', async (file, options, last) => {
    expect((await withFile(file).plan(...options)).at(-1)?.name).toBe(last)
  })

  it('keeps the types, lists and order of JSON, and says what becomes text', async () => {
    const { run, plan, exported } = withFile(
      '[\n  {"id": 1, "zip": "7", "9": 1.5, "tags": ["x"], "title": 1776},\n  {"id": 2, "9": 2, "tags": [], "title": "],\\"{", "at": {"n": 1.10}}\n]\n',
    )
    expect((await plan()).map(({ name, type }) => `${name} ${type}`)).toEqual([
      'id INTEGER',
      'zip VARCHAR',
      '9 DOUBLE',
      'tags VARCHAR ARRAY',
      'title VARCHAR',
      'at VARCHAR',
    ])
    expect((await run('--create')).stdout).toMatch(
      /title +VARCHAR +values that are not strings are stored as JSON text/,
    )
    expect((await run('--replace')).stderr).toContain('The column title holds text')
    expect(
      (await exported('json'))
        .trim()
        .split('\n')
        .map((row): unknown => JSON.parse(row)),
    ).toEqual([
      { id: 1, zip: '7', 9: 1.5, tags: ['x'], title: '1776', at: null },
      { id: 2, zip: null, 9: 2, tags: [], title: '],"{', at: '{"n":1.10}' },
    ])
  })

  it.each([
    ['a\tb\r\n1\tx,y\r\n', 'a\tb\r\n1\tx,y\r\n'],
    ['a\r\nx,y\r\n', '"a"\r\nx,y\r\n'],
  ])('exports the rows of a TSV file as they were (%#)', async (file, exported) => {
    const { line, run } = withFile(file, 'in.tsv')
    await run('--create')
    await line.run('table', 'export', 'T', '--output', 'out.tsv')
    expect(new TextDecoder().decode(line.files.get('out.tsv'))).toBe(exported)
  })

  it('says in the plan that a chosen type rounds values', async () => {
    const { run } = withFile(withColumn(['0.123456789']))
    expect((await run('--create', '--check', '--column', 'v:FLOAT')).stderr).toContain('0.123456789')
  })

  it('takes a single JSON object with an id for a row, although it has a list of objects', async () => {
    expect(await withFile('{"id":1,"items":[{"a":1},{"a":2}]}').run('--create')).toMatchObject({ status: 0 })
  })

  it('refuses the cut-off row of a file with tabs and quotes, instead of keeping all quotes', async () => {
    const { run, exported } = withFile('"id"\t"v"\n1\t"a"\n2\t"b"\n3\t"c')
    expect(await run('--create')).toMatchObject({ status: 1 })
    expect(await exported()).toBe('id,v\n1,a\n2,b\n')
  })

  it('says when it reads quotes as ordinary characters', async () => {
    const { stderr } = await withFile('id\tv\n1\t"a"\n2\t"b" c\n').run('--create')
    expect(stderr).toContain('Quotes are read as ordinary characters')
  })

  it('says in the plan that rows expire, and counts those that cannot be written', async () => {
    const { run, hasTable } = withFile('id,_dingo_expires_at\n1,\n2,1970-01-01T00:00:00Z\n3,2999-01-01T00:00:00Z\n')
    const { stdout, stderr } = await run('--create', '--check')
    expect(stdout).toContain('2 rows can be written to T, 1 row refused.')
    expect(stderr).toContain('1 row will expire')
    expect(await run('--create', '--namespace', 'x')).toMatchObject({ status: 2 })
    expect(await hasTable()).toBe(false)
  })

  it('warns of a file with a single column, which may have another delimiter', async () => {
    expect((await withFile('a b\nx y\n').run('--create', '--check')).stderr).toContain('only one column')
  })

  it('says which format an export has if the name of its file suggests another', async () => {
    const { line, run } = withFile('a,b\n1,2\n')
    await run('--create')
    const noteFor = async (path: string) => (await line.run('table', 'export', 'T', '--output', path)).stderr
    expect(await noteFor('t.xlsx')).toContain('The file is CSV')
    expect(await noteFor('t.json')).toContain('one JSON object per line')
    expect(await noteFor('t.csv')).not.toContain('The file')
  })

  it('writes no part of a second file whose first row number is taken', async () => {
    const { line, run, exported } = withFile('a,b\nx,1\nx,2\n')
    await run('--create')
    line.files.set('rows.txt', Buffer.from('a,b\ny,1\ny,2\ny,3\n'))
    expect(await run()).toMatchObject({ status: 2, stderr: expect.stringContaining('--first-id') as unknown })
    await run('--first-id', '3')
    expect(await exported()).toBe('_row,a,b\n1,x,1\n2,x,2\n3,y,1\n4,y,2\n5,y,3\n')
  })

  it('reads standard input', async () => {
    const { line, exported } = withFile('')
    line.standardInput = Buffer.from('a;b\n1;2\n')
    await line.run('table', 'import', 'T', '-', '--create')
    expect(await exported()).toBe('a,b\n1,2\n')
  })

  it('continues after Ctrl+C with the same row numbers and the detected dialect', async () => {
    const { line, run, exported } = withFile(numbered(6_000, (id) => `7\t"${id}`))
    for (const store of line.cluster.stores)
      store.onRequest = () => line.cluster.pairs.size > 0 && line.interrupt.abort()
    const { status, stderr } = await run('--create', '--replicas', '1', '--no-header')
    expect(status).toBe(130)
    for (const store of line.cluster.stores) store.onRequest = () => undefined
    Object.assign(line, { interrupt: new AbortController() })
    expect(await line.run(...tokenizeLine(stderr.split('run: ')[1] ?? '').words.slice(1))).toMatchObject({ status: 0 })
    expect(await exported()).toBe(`_row,column_1,column_2\n${numbered(6_000, (id) => `${id + 1},7,"""${id}"`)}`)
  })

  it.each([
    ['', [], 'The file has no columns.'],
    ['[]', ['--format', 'json'], 'The file has no columns.'],
    [Buffer.from('504b0304', 'hex'), [], 'The file is compressed'],
    ['{\n "rows": [\n  {"a": 1}\n ]\n}\n', [], 'not a list of rows'],
    ['{"count":2,"rows":[{"a":1},{"a":2}]}', [], 'not a list of rows'],
    [Buffer.from('id,v\n1,a', 'utf16le'), [], 'not UTF-8'],
    [Buffer.from('id,v\n1,a', 'utf16le').swap16(), [], 'not UTF-8'],
    ['key,value,_dingo_hex\na,0xff,value\n', ['--key', 'value'], 'no types or key can be chosen'],
    ['[[1],[2]]', ['--format', 'json'], 'not a list of rows'],
    ['[{"a": 1},\n{"a": 2', [], 'incomplete from line 2 on'],
    ['[{"a": 1}]\n[{"a": 2}]', [], 'continues in line 2'],
    [Buffer.from('a\n1\nZürich\n', 'latin1'), [], /Line 3: This row is not UTF-8.*--encoding latin1/],
    ['a\n1\n', ['--encoding', 'klingon'], 'There is no encoding klingon.'],
    ['a,b\n1,x\n2,y\n', ['--column', 'b:DATE'], 'Most rows cannot be written (2 of 2)'],
    ['a\n1\n1\n1\n', ['--key', 'a'], 'Lines 3 to 4: CLIENT_KEY_EXISTS'],
  ])('creates no table if an error affects the whole file (%#)', async (file, options, message) => {
    const { run, hasTable } = withFile(file)
    const { status, stderr } = await run('--create', ...options)
    expect(stderr).toMatch(message)
    expect([status, await hasTable()]).toEqual([2, false])
  })
})

describe('table import into an existing table', () => {
  async function withTable(content: string | Uint8Array, type = 'VARCHAR') {
    const file = withFile(content)
    await file.line.run('table', 'create', 'T', '--column', 'id:BIGINT', '--column', `v:${type}`)
    return file
  }

  it.each([
    ['tabs', 'id\tv\n1\té,b\n', []],
    ['semicolons', '"id";"v"\r\n1;é,b\r\n', []],
    ['bars', 'id|v\n1|é,b\n', []],
    ['another delimiter', 'id:v\n1:é,b\n', ['--delimiter', ':']],
    ['CR as the line break', 'id,v\r1,"é,b"\r', []],
    ['CR CR LF, as Python writes on Windows', 'id;v\r\r\n1;é,b\r\r\n', []],
    ['CR CR LF after quotes', 'id,v\r\r\n1,"é,b"\r\r\n', []],
    ['no header', '1,"é,b"\n', ['--no-header']],
    ['UTF-16', Buffer.from('\ufeffid\tv\r\n1\té,b\r\n', 'utf16le'), []],
    ['Latin-1', Buffer.from('id;v\n1;é,b\n', 'latin1'), ['--encoding', 'latin1']],
    ['GBK', Buffer.from('id;v\n1;\xa8\xa6,b\n', 'latin1'), ['--encoding', 'gbk']],
    ['a JSON array', '[\n {\n  "id": 1,\n  "v": "é,b"\n }\n]', []],
  ])('reads a file with %s', async (_name, file, options) => {
    const { run, exported } = await withTable(file)
    expect(await run(...options)).toMatchObject({ status: 0, stderr: '' })
    expect(await exported()).toBe('id,v\n1,"é,b"\n')
  })

  it('reads the words of --null as NULL, unless they have quotes', async () => {
    const { run, exported } = await withTable('id,v\n1,NA\n2,"NA"\n3,v\n')
    await run('--null', 'NA', '--null', 'v')
    expect(await exported()).toBe('id,v\n1,\n2,NA\n3,\n')
  })

  it('reports an error in many rows once, and suggests --null', async () => {
    const { run } = await withTable(`id,v\n${numbered(3_000, (id) => `${id},${id % 2 ? '1' : 'NA'}`)}`, 'DOUBLE')
    expect((await run()).stderr.split('\n')).toEqual([
      expect.stringMatching(/^Lines 2, 4, 6, .* 20 and 1490 more: INVALID_ARGUMENT: The value of the column v/),
      'With --json, every refused line is listed.',
      'If NA means a missing value, add --null NA',
    ])
  })

  it('explains why --null has no effect on a word in quotes', async () => {
    const { run } = await withTable('"id","v"\n"1","5"\n"2","NA"\n', 'DOUBLE')
    for (const options of [[], ['--create', '--check']]) {
      const { stderr } = await run('--null', 'NA', ...options)
      expect(stderr).toContain('In quotes, NA is text')
      expect(stderr).not.toContain('add --null')
    }
  })

  it('shares its note about a rounded number with put', async () => {
    const { line } = await withTable('', 'FLOAT')
    const put = async (v: number) => (await line.run('put', '--table', 'T', JSON.stringify({ id: 1, v }))).stderr
    expect([await put(0.1), await put(16_777_217)]).toEqual(['', expect.stringContaining('becomes 16777216')])
  })

  it('refuses a .npy file for a table without vectors', async () => {
    const { run } = await withTable(withColumn(['a']))
    expect((await run('--format', 'npy')).stderr).toContain('A .npy file needs a vector table')
  })

  it('reports lines that are not rows once, although each message quotes its line', async () => {
    const { run } = await withTable(withColumn(['a', 'b']))
    expect((await run('--format', 'json')).stderr.split('\n')).toEqual([expect.stringMatching(/^Lines 1 to 3: /)])
  })

  it.each([
    ['CSV', 'id,v\n', (id: number, v: string) => `${id},${v}`, ''],
    ['CSV with quotes', 'id,v\n', (id: number, v: string) => `${id},"${v}"`, ''],
    ['JSON lines', '\n', (id: number, v: string) => JSON.stringify({ id, v }), ''],
    ['a JSON array', '[\n', (id: number, v: string) => (id > 0 ? ',' : '') + JSON.stringify({ id, v }), ']'],
  ])('refuses only the row with a Latin-1 byte in %s, and names its line', async (_name, head, row, tail) => {
    const { run } = await withTable(
      Buffer.from(head + numbered(1_200, (id) => row(id, id === 1_100 ? 'é' : '\xef\xbf\xbd')) + tail, 'latin1'),
    )
    for (const options of [['--check'], []]) {
      const { status, stdout, stderr } = await run(...options)
      expect(status).toBe(1)
      expect(stdout).toMatch(/1,199 rows .*1 row refused/)
      expect(stderr).toMatch(/^Line 1102: INVALID_ARGUMENT: This row is not UTF-8 text/)
    }
  })

  it('fails with status 1, not "wrong usage", if the file breaks off after rows were written', async () => {
    const { run } = await withTable(`[${numbered(1_200, (id) => `${JSON.stringify({ id })},`)}{"id`)
    expect(await run('--check')).toMatchObject({ status: 1 })
    const { status, stderr } = await run()
    expect(status).toBe(1)
    expect(stderr).toMatch(/incomplete from line 1201 on.*\n.*Wrote 1,000 rows/)
  })
})
