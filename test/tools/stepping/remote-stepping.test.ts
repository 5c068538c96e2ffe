import { beforeEach, describe, expect, it, vi } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { STEP_PROTOCOL_VERSION } from '#database/cluster/node/step/step-service'
import { AddressMap } from '#database/rpc/address-map'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { StepService } from '#proto/sandbox/step_pb'
import { RealCluster, until } from '#test/database/cluster/real-cluster'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { keyOf, putJson } from '#test/support/raft-region'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { openRemoteStepping, type RemoteStepping } from '#tools/stepping/remote-stepping'

let cluster: SteppedCluster
beforeEach(async () => {
  cluster = await SteppedCluster.withRegion()
})

const describeKey = (key: Uint8Array) => new TextDecoder().decode(key)
const transport = () => cluster.simulated.network.transport('another program')

function openRemote(): Promise<RemoteStepping> {
  const { env, host } = cluster
  const { coordinators } = host.addresses()
  return cluster.run(openRemoteStepping(env, transport(), { coordinators, nodes: host.nodes(), describeKey }))
}

it('sends no secret of this account to a node that announces the address of one of its nodes', async () => {
  const find = vi.fn(() => Promise.resolve(undefined))
  const { coordinators, stores } = cluster.host.addresses()
  const nodes = [{ nodeId: 1, name: 'store-1', serverAddress: '10.0.0.1:20001' }]
  const addressMap = new AddressMap([{ from: '10.0.0.1:20001', to: stores[0] ?? '' }])
  const env = { ...cluster.env, secrets: { create: vi.fn(), find } }
  const remote = await cluster.run(
    openRemoteStepping(env, transport(), { coordinators, nodes, addressMap, describeKey }),
  )
  expect(find.mock.calls).toEqual([[stores[0]]])
  await cluster.run(remote.close())
})

function openStream() {
  const [address = ''] = cluster.host.addresses().stores
  return transport().openStream(address, StepService.method.control, 1 << 20)
}

describe('tracing through StepService', () => {
  it('traces and pauses a request of another program over gRPC, with its data', async () => {
    const real = new RealCluster({ isolation: 'inline', engine: 'memory', topology: { coordinators: 1, stores: 1 } })
    try {
      await real.start()
      await real.createRegion()
      const { env, host } = real
      const { coordinators } = host.addresses()
      const remote = await openRemoteStepping(env, grpcTransport, { coordinators, nodes: host.nodes(), describeKey })
      const { controller } = remote.stepping
      controller.watch()
      await controller.addBreakpoint(newBreakpoint({ stage: 'raftNode.commit' }))
      const request = { operation: 'KvPut' as const, json: putJson('remote', 'value of it') }
      const { traceId } = await controller.run(request, { step: false })
      await until(() => controller.state.pauses.length > 0)
      const [pause] = controller.state.pauses
      expect(pause).toMatchObject({ stage: 'raftNode.commit', traceId })
      expect(controller.state.isFrozen).toBe(true)
      await controller.step(pause?.pauseId ?? '', 'continue')
      await until(() => controller.trace(traceId).summary.state === 'done')
      const record = () => controller.trace(traceId).stages.find(({ stage }) => stage === 'log.record')
      await until(() => (record()?.endedAtMs ?? 0) > 0)
      const data = [...(record()?.before ?? []), ...(record()?.after ?? [])]
      expect(data.some(({ bytes }) => Buffer.from(bytes).includes('value of it'))).toBe(true)
      await remote.close()
    } finally {
      await real.remove()
    }
  })

  it('accepts one remote client at a time', async () => {
    await openRemote()
    await expect(openRemote()).rejects.toMatchObject({ code: 'TRACING_BUSY' })
  })

  it('traces for a remote client while the program of the nodes goes on recording all requests', async () => {
    await cluster.controller.setRule({ oneIn: 1, regionId: undefined, keys: undefined, operation: undefined })
    const remote = await openRemote()
    const { controller } = remote.stepping
    const stopWatching = controller.watch()
    const request = { operation: 'KvPut', json: putJson('guest', '1') } as const
    const { traceId } = await cluster.run(remote.stepping.run(request, { step: false }))
    await cluster.until(() => controller.trace(traceId).summary.state === 'done')
    await cluster.put('meanwhile', '2')
    await cluster.settle()
    expect(controller.trace(traceId).stages.map(({ stage }) => stage)).toContain('rawEngine.write')
    expect(controller.state.traces.map((trace) => trace.traceId)).toEqual([traceId])
    stopWatching()
    await cluster.run(remote.close())
    await cluster.put('afterwards', '3')
    const recorded = () => cluster.controller.state.traces.filter(({ state }) => state === 'done').map(({ key }) => key)
    await cluster.until(() => recorded().includes('r-test--afterwards'))
    expect(recorded()).toEqual(expect.arrayContaining(['r-test--guest', 'r-test--meanwhile']))
  })

  it('refuses a remote client while the program of the nodes pauses requests, and returns control afterwards', async () => {
    const { breakpointId } = await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    await expect(openRemote()).rejects.toMatchObject({ code: 'TRACING_BUSY', details: { by: 'host' } })
    await cluster.controller.removeBreakpoint(breakpointId)
    const remote = await openRemote()
    await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'service.respond' }))
    await cluster.run(remote.close())
    const traceId = await cluster.tracePut('back', '1')
    expect((await cluster.nextPause(traceId)).stage).toBe('service.respond')
  })

  it('accepts a remote client after the last step of a request in the program of the nodes', async () => {
    const request = { operation: 'KvPut', json: putJson('ada', '1815') } as const
    const { traceId } = await cluster.run(cluster.stepping.run(request, { step: 'each' }))
    while ((await cluster.nextStage(traceId)) !== undefined) await cluster.run(cluster.controller.advance(traceId, []))
    await expect(openRemote()).resolves.toBeDefined()
  })

  it('resumes paused requests when the stream ends', async () => {
    const { stepping, close } = await openRemote()
    stepping.controller.watch()
    await cluster.run(stepping.controller.addBreakpoint(newBreakpoint({ stage: 'rawEngine.write' })))
    const put = cluster.client.kv.put(keyOf('held'), new TextEncoder().encode('1'))
    await cluster.until(() => stepping.controller.state.pauses.length > 0)
    await cluster.run(close())
    await cluster.run(put)
    expect(await cluster.get('held')).toBe('1')
  })

  it('accepts another client when the connection of the first one breaks', async () => {
    const stream = openStream()
    let isWelcome = false
    stream.listen({ frame: () => (isWelcome = true), ended: () => undefined })
    // The handshake: field 1.
    stream.write(Uint8Array.of(0x08, STEP_PROTOCOL_VERSION))
    await cluster.until(() => isWelcome)
    await expect(openRemote()).rejects.toMatchObject({ code: 'TRACING_BUSY' })
    // As when the client is killed.
    stream.close(new SandboxError('CANCELLED', 'The program is gone.'))
    await cluster.simulated.simulation.clock.advance(10)
    await openRemote()
  })

  // Its breakpoints have the old names of Raft messages, and would never match.
  it('refuses a client of version 2 of the protocol, and says what to do', async () => {
    const stream = openStream()
    const frames: string[] = []
    stream.listen({ frame: (bytes) => frames.push(Buffer.from(bytes).toString()), ended: () => undefined })
    stream.write(Uint8Array.of(0x08, 2))
    await cluster.until(() => frames.length > 0)
    expect(frames.join()).toContain('Use the same version of this program on both sides.')
  })

  it('rejects invalid commands, and continues to serve other clients', async () => {
    const stream = openStream()
    const frames: string[] = []
    let isOver = false
    stream.listen({
      frame: (bytes) => frames.push(Buffer.from(bytes).toString()),
      ended: () => (isOver = true),
    })
    const json = '{"kind":"configure"}'
    stream.write(Uint8Array.of(0x12, json.length + 4, 0x08, 0x01, 0x12, json.length, ...Buffer.from(json)))
    await cluster.until(() => isOver)
    expect(frames.join()).toContain('The field \\"breakpoints\\" of the tracing command is missing')
    await openRemote()
  })
})
