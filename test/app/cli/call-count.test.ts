import { describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { CommandLine } from './support'

/** With the table `people`. The second coordinator leads. */
async function setUp(coordinators: readonly string[], ...tableOptions: readonly string[]) {
  const line = new CommandLine()
  expect(await line.run('table', 'create', 'people', ...tableOptions)).toMatchObject({ status: 0 })
  const calls: string[] = []
  const channels = wrapChannels(line.cluster.network.channels('client'), (channel) => (method, request, options) => {
    calls.push(method.name)
    return channel.unary(method, request, options)
  })
  // Its time does not pass, so no answer is late.
  const { clock } = simulatedEnv({ seed: 1 })
  line.clientOptions = { coordinators, channels: { ...channels, close: () => Promise.resolve() }, clock }
  return { line, calls }
}

describe('commands with the name of a table', () => {
  it.each([
    ['put ada Lovelace --table people', 'KvPut'],
    ['put ada Lovelace --table DINGO.people', 'KvPut'],
    ['get ada --table people --schema DINGO', 'KvGet'],
    ['delete ada --table people', 'KvBatchDelete'],
  ])('make three calls for "%s"', async (command, last) => {
    const { line, calls } = await setUp(['coordinator:2', 'coordinator:1'])
    await line.run('put', 'ada', 'King', '--table', 'people')
    calls.length = 0
    expect(await line.run(...command.split(' '))).toMatchObject({ status: 0 })
    expect(calls).toEqual(['GetTableByName', 'ScanRegions', last])
  })

  it('make one more call if the first coordinator does not lead', async () => {
    const { line, calls } = await setUp(['coordinator:1'])
    expect(await line.run('put', 'ada', 'Lovelace', '--table', 'people')).toMatchObject({ status: 0 })
    expect(calls).toHaveLength(4)
  })

  it('list all tables for a name that is not exact', async () => {
    const { line } = await setUp(['coordinator:2'])
    const { stderr } = await line.run('put', 'ada', 'Lovelace', '--table', 'PEOPLE')
    expect(stderr).toContain('Did you mean people?')
  })

  it('list all tables to learn the time zone of a TIMESTAMP column', async () => {
    const columns = ['--column', 'id:INT', '--column', 'born:TIMESTAMP', '--key', 'id']
    const { line, calls } = await setUp(['coordinator:2'], ...columns)
    await line.run('get', '1', '--table', 'people')
    expect(calls).toContain('GetTablesBySchema')
  })
})
