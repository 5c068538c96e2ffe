import { expect, test } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { encodeFrame, PEER_PROTOCOL_VERSION } from '#database/raft/transport/peer-encoder'
import { StreamRaftTransport } from '#database/raft/transport/stream-raft-transport'
import { PeerService } from '#proto/sandbox/peer_pb'
import { CommandLine } from '#test/app/cli/support'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { sampleHeartbeat } from '../raft/support/sample-messages'

const STORE = 20_001
const CALLER = 20_009

async function setUp() {
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), { topology: { coordinators: 1, stores: 1 } })
  const { host, env } = simulated
  await simulated.run(host.start())
  const warnings: string[] = []
  host.subscribe((event) => {
    if (event.kind === 'warning') warnings.push(event.warning.message)
  })
  const line = new CommandLine()
  const { coordinators } = host.addresses()
  line.connect = () => new ClusterClient({ ...env, channels: simulated.createChannels(), coordinators })
  const address = host.nodes().find(({ nodeId }) => nodeId === STORE)?.raftAddress ?? ''
  const rpc = simulated.network.transport('another node')
  const wait = (ms: number) => simulated.run(env.clock.sleep(ms))

  /** Opens a stream to the store once a second, as a node does that is refused. */
  const call = async (protocolVersion: number, times: number) => {
    for (let time = 0; time < times; time++) {
      const stream = rpc.openStream(address, PeerService.method.exchange, 1 << 20)
      stream.listen({ frame: () => undefined, ended: () => undefined })
      stream.write(encodeFrame({ clusterId: host.clusterId, fromNodeId: CALLER, toNodeId: STORE, protocolVersion }, []))
      await wait(1_000)
    }
  }
  const output = async (command: string) => (await simulated.run(line.run(command))).stdout
  return { env, rpc, address, warnings, wait, call, output }
}

test('a node warns once about a peer of another version that keeps calling, and again after a break', async () => {
  const { warnings, wait, call } = await setUp()
  await call(1, 100)
  expect(warnings).toEqual([expect.stringContaining('Node 20009 speaks version 1')])
  await wait(60_000)
  await call(1, 2)
  expect(warnings).toHaveLength(2)
})

test('a node warns once about a peer that keeps refusing it', async () => {
  const { env, rpc, address, wait } = await setUp()
  const warnings: SandboxError[] = []
  const transport = new StreamRaftTransport({
    nodeId: CALLER,
    clusterId: 999,
    env,
    addressOf: () => address,
    openStream: (...target) => rpc.openStream(...target),
    onWarning: (error) => warnings.push(error),
  })
  for (let time = 0; time < 20; time++) {
    transport.send(STORE, { kind: 'raft', regionId: 7, message: sampleHeartbeat() })
    await wait(1_000)
  }
  expect(transport.counters.connects).toBeGreaterThan(5)
  expect(warnings).toHaveLength(1)
})

test.each(['status', 'doctor'])('%s names a peer of another version, until that peer is updated', async (command) => {
  const { call, output } = await setUp()
  await call(1, 100)
  expect(await output(command)).toMatch(
    /refuses a node of another version[^]*Node 20009 speaks[^]*Run the same version/,
  )
  await call(PEER_PROTOCOL_VERSION, 1)
  expect(await output(command)).not.toContain('another version')
})

test('doctor forgets a peer of another version that has stopped calling', async () => {
  const { wait, call, output } = await setUp()
  await call(1, 1)
  await wait(30_000)
  expect(await output('doctor')).not.toContain('another version')
})
