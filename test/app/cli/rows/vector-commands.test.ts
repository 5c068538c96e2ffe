import { beforeAll, describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

const line = new CommandLine()
let cluster: TestCluster

/** @param words without spaces in an argument */
const run = (words: string) => cluster.run(line.run(...words.split(' ')))
const json = (words: string) => cluster.run(line.json(...words.split(' ')))
const printed = async (words: string) => {
  const { status, stdout, stderr } = await run(words)
  expect(status, stderr).toBe(0)
  return stdout
}

beforeAll(async () => {
  cluster = await TestCluster.start()
  line.connect = ({ readOnly }) =>
    new ClusterClient({
      ...cluster.env,
      readOnly,
      channels: cluster.simulated.createChannels(),
      coordinators: cluster.host.addresses().coordinators,
    })
  await printed('table create points --vector 2 --index hnsw --split-at 10 --column tag:VARCHAR')
  await printed('table create pairs')
  line.files.set('in.csv', Buffer.from('id,vector,tag\n1,"[1,0]",a\n2,"[2,0]",b\n4,"[4,0]",a\n13,"[13,0]",b\n'))
  await printed('table import points in.csv')
})

describe('commands for vector tables', () => {
  it('list and show the table beside the others', async () => {
    const vectors = { dimension: 2, distance: 'l2', index: 'hnsw', nlinks: 16 }
    expect(await json('table list')).toMatchObject({ tables: [{ name: 'pairs' }, { name: 'points', vectors }] })
    expect(await printed('table show points')).toMatch(/FIRST ID +LAST ID\n.* 1 +9\n.* 10\n$/)
  })

  it('put, get and delete a vector', async () => {
    await printed('put {"id":7,"vector":[7,0.1],"weight":2.0} --table points')
    expect(await printed('get 7 --table points')).toBe('{"id":"7","vector":[7,0.1],"scalars":{"weight":2.0}}\n')
    expect(await json('delete 7 --table points')).toEqual({ id: '7', existed: true })
    expect(await run('get 7 --table points')).toEqual({ status: 3, stdout: '', stderr: 'There is no vector 7.' })
  })

  it('filter by scalar values and by id', async () => {
    expect(await printed('scan --table points --keys --where tag=b --where id<10')).toBe('id\n2\n')
    expect(await printed('scan --table points --count --where tag!=b')).toBe('2\n')
    expect(await printed('table export points --where id>=13')).toMatch(/^\{"id":"13"[^\n]*\n$/)
    expect(await json('search points --vector [10,0] --where tag<b --limit 1')).toMatchObject({
      results: [{ id: '4' }],
    })
    for (const command of ['scan --table points', 'search points --vector [10,0]']) {
      expect(await run(`${command} --where tga>b`)).toMatchObject({
        status: 2,
        stderr: expect.stringContaining('no column tga') as string,
      })
      expect(await run(`${command} --where id>b`)).toMatchObject({
        status: 2,
        stderr: expect.stringContaining('with "b"') as string,
      })
    }
  })

  it('say that put has rounded a number', async () => {
    expect((await run('put {"id":8,"vector":[16777217,0]} --table points')).stderr).toContain('becomes 16777216')
    await printed('delete 8 --table points')
  })

  it('scan and count between ids', async () => {
    expect(await printed('scan 2 13 --table points')).toBe(
      'id\tvector\tscalars\n2\t[2,0]\t{"tag":"b"}\n4\t[4,0]\t{"tag":"a"}\n',
    )
    expect(await printed('scan --table points --count')).toBe('4\n')
  })

  it('search for what is like a vector, without that one, or like given numbers', async () => {
    expect(await printed('search points --like 2 --limit 2')).toBe(
      'ID  DISTANCE  SCALARS\n 1         1  {"tag":"a"}\n 4         4  {"tag":"a"}\n',
    )
    expect(await json('search points --vector [10,0] --where tag=b')).toEqual({
      approximate: false,
      results: [
        { id: '13', distance: 9, scalars: { tag: 'b' } },
        { id: '2', distance: 64, scalars: { tag: 'b' } },
      ],
    })
  })

  it('call no search approximate, although the table declares HNSW', async () => {
    expect((await run('search points --like 2')).stderr).toBe('')
  })

  it('import an export again only with --replace', async () => {
    await printed('table export points --output out.jsonl')
    const { status, stdout, stderr } = await run('table import points out.jsonl')
    expect([status, stdout]).toEqual([1, 'Wrote 0 rows to points, 4 rows refused.\n'])
    expect(stderr).toContain('Lines 1 to 4: CLIENT_KEY_EXISTS: A vector with this id already exists.')
    expect(stderr).toMatch(/--replace.*--first-id/)
    expect(await json('table import points out.jsonl --replace')).toEqual({ written: 4, refused: 0 })
  })

  it.each([
    ['table create points', 2, 'There is already a table points'],
    ['table create pairs --vector 2', 2, 'There is already a table pairs'],
    ['table create other --distance cosine', 2, '--distance needs --vector'],
    ['table create other --vector 2 --index ivf', 2, '--index is hnsw or flat'],
    ['table create other --vector 12 --distance hamming', 2, 'must be a multiple of 8'],
    ['put 7 [1,2] --table points', 2, 'needs a row instead of KEY and VALUE'],
    ['put {"id":7,"vector":[1]} --table points', 2, 'has 2 numbers, not 1'],
    ['put {"id":7,"vector":[1,2],"tag":1} --table points', 2, 'tag must have the type STRING'],
    ['search points', 2, 'Give either --like ID or --vector LIST'],
    ['search points --like 99', 3, 'points has no vector 99'],
    ['search POINTS --like 1', 3, 'Did you mean points?'],
    ['search pairs --like 1', 2, 'pairs is not a vector table'],
    ['txn --table points', 2, 'does not work with vector tables'],
    ['region drop 1001', 2, 'belongs to the table DINGO.points'],
  ])('refuse "%s"', async (words, status, message) => {
    const outcome = await run(words)
    expect(outcome.stderr).toContain(message)
    expect(outcome.status).toBe(status)
  })

  it('split a region at an id or in the middle, and find no problem afterwards', async () => {
    expect(await printed('region split 2 --table points')).toContain('at points/2.')
    expect(await printed('region split --middle 1001')).toContain('at points/4.')
    expect(await printed('doctor')).toContain('No problems found')
    expect(await printed('region compare')).toContain('agree')
    expect(await printed('scan --table points --keys')).toBe('id\n1\n2\n4\n13\n')
  })

  it('drop the table', async () => {
    await printed('table drop points')
    expect(await json('table list')).toMatchObject({ tables: [{ name: 'pairs' }] })
  })
})

describe('table import', () => {
  let tables = 0

  /** Imports into a new table. @returns the outcome, and the scalar values as `scan` prints them */
  async function imported(content: string, options = '', definition = '--vector 1') {
    const table = `file${(tables += 1)}`
    await printed(`table create ${table} --index flat ${definition}`)
    line.files.set('file', Buffer.from(content))
    const outcome = await run(`table import ${table} file ${options}`.trim())
    const rows = (await printed(`scan --table ${table}`)).trim().split('\n').slice(1)
    return { ...outcome, table, scalars: rows.map((row) => row.split('\t')[2]) }
  }

  const csvOf = (cells: readonly string[]) => `vector,a\n${cells.map((cell) => `[1],${cell}\n`).join('')}`

  it.each([
    ['4e87209 12', 'STRING', '"4e87209" "12"'],
    ['"73928e03" "7"', 'STRING', '"73928e03" "7"'],
    ['1.9 1.10', 'STRING', '"1.9" "1.10"'],
    ['1 1.0', 'STRING', '"1" "1.0"'],
    ['7 007 -0', 'STRING', '"7" "007" "-0"'],
    ['1 9223372036854775809', 'STRING', '"1" "9223372036854775809"'],
    ['true 1', 'STRING', '"true" "1"'],
    ['1.5 Infinity', 'STRING', '"1.5" "Infinity"'],
    ['-1 9007199254740993', 'INT64', '-1 9007199254740993'],
    ['1 2.5', 'DOUBLE', '1.0 2.5'],
    ['1.0 2.5', 'DOUBLE', '1.0 2.5'],
    ['True False', 'BOOL', 'true false'],
  ])('gives the CSV column %s the type %s, and says so', async (cells, type, stored) => {
    const { scalars, stderr } = await imported(csvOf(cells.split(' ')))
    expect(scalars).toEqual(stored.split(' ').map((cell) => `{"a":${cell}}`))
    expect(stderr).toContain(`a is ${type}`)
  })

  it('chooses a type by the last line of standard input, too', async () => {
    await printed('table create piped --vector 1 --index flat')
    line.standardInput = Buffer.from(csvOf([...Array.from({ length: 300 }, () => '12'), 'x']))
    expect(await printed('table import piped -')).toBe('Wrote 301 rows to piped.\n')
    expect(await printed('get 1 --table piped')).toContain('{"a":"12"}')
  })

  it('finds a text that looks like a number with --where', async () => {
    const { table } = await imported(csvOf(['4e87209', '12']))
    expect(await printed(`search ${table} --vector [1] --where a=4e87209`)).toContain('4e87209')
    expect((await run(`search ${table} --vector [1] --where a=12`)).stderr).toContain('{"a":12}')
  })

  it('refuses numbers that it would have to change', async () => {
    const cells = ['1e999', '1e-999', '123456789012345678901', '[9007199254740993,0.5]']
    const file = cells.map((cell) => `{"vector":[1],"a":${cell}}\n`).join('')
    expect((await imported(file, '--format json')).stdout).toContain('4 rows refused')
    const declared = await imported(csvOf(['4e87209', '"1.10"']), '', '--vector 1 --column a:DOUBLE')
    expect(declared.scalars).toEqual(['{"a":1.1}'])
    expect(declared.stderr).toContain('Line 2')
  })

  it('says that it takes the line 0,1,2 for names, and imports it with --no-header', async () => {
    const file = '0,1,2\n3,4,5\n6,7,8\n'
    expect((await imported(file, '', '--vector 3')).stderr).toMatch(/Line 1 .* names .*--no-header/)
    expect((await imported(file, '--no-header', '--vector 3')).stdout).toContain('Wrote 3 rows')
  })

  it('says that it leaves out a column without a name', async () => {
    expect((await imported('vector,,a\n[1],x,y\n')).stderr).toContain('Column 2 has no name')
  })

  it.each([
    ['csv', '"1"2\n'],
    ['json', '{"vector":[1],"a":1,"a":2}'],
    ['json', '{"vector":[1],"a":1,"scalars":{"a":2}}'],
    ['json', '{"vector":[1],"a":{"hex":"00","more":1}}'],
    ['json', '{"vector":[1],"row":{"vector":[2]}}'],
  ])('refuses a %s row of which it would drop a part: %s', async (format, file) => {
    const { status, scalars } = await imported(file, `--format ${format}`)
    expect(status).not.toBe(0)
    expect(scalars).toEqual([])
  })
})
