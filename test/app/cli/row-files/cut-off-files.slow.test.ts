import { describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

const COLUMNS = '--column id:BIGINT --column a:VARCHAR --column b:VARCHAR'
const NO_BREAK = 'does not end with a line break'

async function withTable(definition: string) {
  const cluster = await TestCluster.start()
  const line = new CommandLine()
  const { coordinators } = cluster.host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ readOnly, ...cluster.env, channels: cluster.simulated.createChannels(), coordinators })
  const run = (...words: readonly string[]) => cluster.run(line.run(...words))
  expect((await run('table', 'create', 'T', ...definition.split(' '))).status).toBe(0)
  return {
    replace(content: string, ...options: readonly string[]) {
      line.files.set('rows.txt', Buffer.from(content))
      return run('table', 'import', 'T', 'rows.txt', '--replace', ...options)
    },
    exported: async () => (await run('table', 'export', 'T')).stdout,
  }
}

describe.each([
  ['a table', COLUMNS, 'id,a,b'],
  ['a table with transactions', `${COLUMNS} --namespace x`, 'id,a,b'],
  ['a vector table', '--vector 1', 'id,vector,b'],
])('short rows in %s', (_name, definition, header) => {
  it('are added, but replace stored rows only on request', async () => {
    const { replace, exported } = await withTable(definition)
    await replace(`${header}\n1,[1],stored\n`)
    const file = `${header}\n1,[1]\n2,[2],earlier\n2,[2]\n3,[3]\n3,[3],later\n4,[4]\n1,[1],`
    for (const options of [['--check'], []]) {
      const { status, stdout, stderr } = await replace(file, ...options)
      expect([status, stdout]).toEqual([1, expect.stringMatching(/4 rows .*, 3 rows refused/)])
      expect(stderr).toMatch(/Lines 2, 4, 8: .*cut off.*--replace-with-short-rows/s)
    }
    expect(await exported()).toMatch(/stored.*earlier.*later.*\[4/s)
    expect((await replace(file, '--replace-with-short-rows')).status).toBe(0)
    expect(await exported()).not.toMatch(/stored|earlier/)
  })
})

describe('a file that is cut off in its last row', () => {
  it.each([
    ['CSV', 'id,a,b\r\n1,x,y\r\n', '12,"p\nq","r,""s"" t"\r\n'],
    ['TSV', 'id\ta\tb\n', '12\tp\tqrs\n'],
    ['JSON lines', '{"id":1}\n', '{"id":12,"a":"p"}\n'],
    ['a JSON array', '[{"id":1},', '{"id":12,"a":"p"}]'],
  ])('changes no stored value, and is never imported in silence: %s', async (_name, head, lastRow) => {
    const { replace, exported } = await withTable(COLUMNS)
    expect(await replace(head + lastRow)).toMatchObject({ status: 0, stderr: '' })
    const storedRows = (await exported()).split('\r\n')
    for (let length = 1; length < lastRow.length; length += 1) {
      const { status, stderr } = await replace(head + lastRow.slice(0, length))
      if (status === 0) expect(stderr).toContain(NO_BREAK)
      expect((await exported()).split('\r\n')).toEqual(expect.arrayContaining(storedRows))
    }
  })

  it.each([
    ['INTEGER', '-67890', '12'],
    ['DECIMAL', '67,890', '1,5'],
    ['DECIMAL(9,2)', '67.89', '1'],
    ['DOUBLE', '6.789e5', '1'],
    ['DOUBLE', '-1.5E-05', '1'],
    ['DOUBLE', '0.00000012', '2'],
    ['VARCHAR', "'007", 'x'],
    ['VARBINARY', '0xCAFE', '0x01'],
    ['DATE', '2019/3/25', '2020-01-01'],
    ['TIMESTAMP --namespace x', '2019-03-25T01:34:56+02:00', '2020-01-01 00:00:00'],
  ])('cuts no stored %s short, and still replaces it by another value', async (type, value, other) => {
    const { replace, exported } = await withTable(`--column id:BIGINT --column v:${type}`)
    const fileWith = (end: string) => `id;v\n1;${end}`
    await replace(fileWith(`${value}\n`))
    const stored = await exported()
    for (let length = 1; length <= value.length; length += 1) {
      await replace(fileWith(value.slice(0, length)))
      expect(await exported(), value.slice(0, length)).toBe(stored)
    }
    expect((await replace(fileWith(other))).status).toBe(0)
    expect(await exported()).not.toBe(stored)
  })

  it.each([
    [COLUMNS, 'a,b,id'],
    ['--vector 1', 'vector,b,id'],
  ])('replaces no other row if it ends in a key (%s)', async (definition, header) => {
    const { replace, exported } = await withTable(definition)
    await replace(`${header}\n[1],stored,2\n`)
    expect(await replace(`${header}\n[1],of row 234,2`)).toMatchObject({ status: 1 })
    expect(await exported()).toContain('stored')
    expect(await replace(`${header}\n[1],quoted,"2"`)).toMatchObject({ status: 0 })
  })

  it.each([
    [COLUMNS, 'id,a,b\n1,x,Ber'],
    ['--vector 2', '1,2\n3,4.'],
    ['--vector 1', '{"id":1,"vector":[1]}\n{"id":2,"vector":[2]}'],
  ])('gets one warning if the row looks complete (%s)', async (definition, file) => {
    const { status, stderr } = await (await withTable(definition)).replace(file)
    expect([status, stderr.split(`line 2, ${NO_BREAK}`).length]).toEqual([0, 2])
  })
})
