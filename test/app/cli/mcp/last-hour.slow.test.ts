import { expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { formatWallTime } from '#database/model/keys/timestamp'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'
import { connectAssistant } from './mcp-session'

const C1 = 22_001
const C2 = 22_002

/** A simulated cluster that the MCP server has watched for a while. */
async function watchedCluster(watchedMs: number) {
  const cluster = await TestCluster.start({ coordinators: 3, stores: 3 })
  const { env, host, simulated } = cluster
  const line = new CommandLine(env.clock)
  line.environment['DINGO_SANDBOX_COORDINATORS'] = host.addresses().coordinators.join()
  line.connect = (options) => new ClusterClient({ ...env, ...options, channels: simulated.createChannels() })
  const { ask } = await connectAssistant(line)
  const pass = (timeMs: number) => cluster.run(env.clock.sleep(timeMs))
  const lastHour = () => cluster.run(ask('last_hour'))
  await lastHour()
  await pass(watchedMs)
  return {
    pass,
    lastHour,
    nowMs: () => env.clock.wallTimeMs(),
    kill: (nodeId: number) => cluster.run(host.killNode(nodeId)),
    start: (nodeId: number) => cluster.run(host.startNode(nodeId)),
  }
}

it.each([11_000, 14_000, 18_000])(
  'lists a short loss of the majority after %i ms, and names all nodes alike',
  async (watchedMs) => {
    const { kill, start, pass, lastHour } = await watchedCluster(watchedMs)
    await kill(C2).then(() => pass(7_000))
    await kill(C1).then(() => pass(12_000))
    await start(C1).then(() => pass(40_000))
    const hour = await lastHour()
    expect(hour).toMatch(/ to [\d:]+: (No answer from the coordinators|The coordinators had no majority)/)
    expect(hour).toMatch(/ to [\d:]+: C1 did not answer/)
    expect(hour).toContain('ongoing: C2 does not answer')
    expect(hour).not.toContain('«')
  },
)

it('dates a lasting loss of the majority within 10 s, and answers without waiting for the coordinators', async () => {
  const { kill, pass, lastHour, nowMs } = await watchedCluster(11_000)
  await kill(C2).then(() => kill(C1))
  const latest = formatWallTime(nowMs() + 10_000)
    .replace(/\.\d+$/, '')
    .slice(-8)
  await pass(40_000)
  const askedMs = nowMs()
  const hour = await lastHour()
  expect(nowMs() - askedMs).toBeLessThan(6_000)
  const [, began = 'never'] = /([\d:]+), ongoing: No answer from the coordinators/.exec(hour) ?? []
  expect(began <= latest, `${hour}\nIt must begin by ${latest}.`).toBe(true)
})
