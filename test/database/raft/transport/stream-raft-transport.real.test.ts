import { afterEach, describe, expect, test } from 'vitest'
import { realEnv } from '#base/env/real'
import { SimulatedClock } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { PeerMessage } from '#database/raft/transport/peer-message'
import { StreamRaftTransport, type StreamRaftTransportOptions } from '#database/raft/transport/stream-raft-transport'
import type { ByteStream } from '#database/rpc/byte-stream'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { withInThreadStreams } from '#database/rpc/in-thread-streams'
import { NodeLinks } from '#database/rpc/links'
import type { RpcTransport } from '#database/rpc/rpc-transport'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { PeerService } from '#proto/sandbox/peer_pb'
import { freePorts } from '#test/support/free-ports'
import { sampleAppendEntries, sampleHeartbeat } from '../support/sample-messages'

const env = realEnv()
const closers: Array<() => Promise<void> | void> = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

const MAX_BYTES = 64 * 1024 * 1024

interface TestNode {
  readonly id: number
  readonly transport: StreamRaftTransport
  readonly links: NodeLinks
  readonly received: string[]
  readonly bytes: number[]
  readonly warnings: SandboxError[]
  readonly port: number
  stop(): Promise<void>
}

/** Nodes that know each other's addresses, including those of stopped nodes. */
class TestNodes {
  readonly addresses = new Map<number, string>()
  readonly #rpc: RpcTransport

  constructor(rpc: RpcTransport) {
    this.#rpc = rpc
  }

  async start(id: number, options: Partial<StreamRaftTransportOptions> & { port?: number } = {}): Promise<TestNode> {
    const links = new NodeLinks(env.clock)
    const received: string[] = []
    const bytes: number[] = []
    const warnings: SandboxError[] = []
    const transport = new StreamRaftTransport({
      nodeId: id,
      clusterId: 7,
      env,
      links,
      addressOf: (nodeId) => this.addresses.get(nodeId),
      onWarning: (error) => warnings.push(error),
      openStream: (...target) => this.#rpc.openStream(...target),
      ...options,
    })
    transport.listen((from, message) => {
      received.push(`${from}>${id} ${message.regionId}`)
      if (message.kind === 'snapshot-chunk') bytes.push(message.bytes.length)
    })
    const registry = new ServiceRegistry()
    transport.registerServices(registry)
    const port = options.port ?? (await freePorts(1))[0]!
    const server = await this.#rpc.serve({ registry, env, port })
    this.addresses.set(id, `127.0.0.1:${port}`)
    const stop = async () => {
      await transport.close()
      await server.closeNow()
    }
    closers.push(stop)
    return { id, transport, links, received, bytes, warnings, port, stop }
  }
}

const transfer = { snapshot: { index: 1, term: 1 }, checksum: 0 }
const numbered = (regionId: number): PeerMessage => ({
  kind: 'snapshot-progress',
  regionId,
  transfer,
  receivedBytes: 0,
  refused: false,
})
const chunk = (regionId: number, length: number): PeerMessage => ({
  kind: 'snapshot-chunk',
  regionId,
  transfer,
  totalBytes: length,
  offset: 0,
  bytes: new Uint8Array(length),
})
const heartbeat = (regionId: number): PeerMessage => ({
  kind: 'raft',
  regionId,
  message: sampleHeartbeat(),
})
const range = (count: number) => Array.from({ length: count }, (_, index) => index + 1)

/** Repeats a message, like Raft does, until a condition is true. */
async function sendUntil(send: () => void, holds: () => boolean): Promise<void> {
  await expect
    .poll(
      () => {
        if (!holds()) send()
        return holds()
      },
      { interval: 10 },
    )
    .toBe(true)
}

describe.each([
  ['over gRPC', grpcTransport],
  ['within a thread', withInThreadStreams(grpcTransport)],
])('StreamRaftTransport %s', (_way, rpc) => {
  test('delivers messages in order in both directions, never within the call', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    for (const number of range(1_000)) {
      one.transport.send(2, numbered(number))
      two.transport.send(1, numbered(number))
    }
    expect(two.received).toEqual([])
    await expect.poll(() => [one.received.length, two.received.length]).toEqual([1_000, 1_000])
    expect(two.received).toEqual(range(1_000).map((number) => `1>2 ${number}`))
    expect(one.received).toEqual(range(1_000).map((number) => `2>1 ${number}`))
  })

  test('sends the messages of one event-loop turn in one frame', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    for (const number of range(500)) one.transport.send(2, numbered(number))
    await expect.poll(() => two.received.length).toBe(500)
    expect(one.transport.counters.sentFrames).toBe(1)
    await expect.poll(() => one.transport.isConnected(2)).toBe(true)
    // As when several disk operations end in the same turn.
    for (const number of range(100)) env.clock.atEndOfTurn(() => one.transport.send(2, numbered(number)))
    await expect.poll(() => two.received.length).toBe(600)
    expect(one.transport.counters.sentFrames).toBe(2)
  })

  test('reconnects to a peer that has restarted, also at another address', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    one.transport.send(2, numbered(1))
    await expect.poll(() => two.received).toEqual(['1>2 1'])
    await two.stop()
    one.transport.send(2, numbered(2))
    await expect.poll(() => one.transport.isConnected(2)).toBe(false)
    const again = await nodes.start(2, { port: two.port })
    await sendUntil(
      () => {
        one.transport.send(2, numbered(3))
      },
      () => again.received.includes('1>2 3'),
    )
    await again.stop()
    const elsewhere = await nodes.start(2)
    await sendUntil(
      () => {
        one.transport.send(2, numbered(4))
      },
      () => elsewhere.received.includes('1>2 4'),
    )
  })

  test('ends the back-off when the unreachable peer calls', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    await two.stop()
    for (let failures = 0; failures < 4; failures += 1) {
      await sendUntil(
        () => {
          one.transport.send(2, numbered(1))
        },
        () => one.transport.counters.connects > failures,
      )
    }
    await expect.poll(() => one.transport.counters.dropped['connection-lost']).toBeGreaterThan(3)
    const before = one.transport.counters.connects
    const again = await nodes.start(2, { port: two.port })
    again.transport.send(1, numbered(2))
    await expect.poll(() => one.received).toContain('2>1 2')
    one.transport.send(2, numbered(3))
    await expect.poll(() => again.received).toEqual(['1>2 3'])
    expect(one.transport.counters.connects).toBe(before + 1)
  })

  test('tries again if a machine does not even refuse the connection', async () => {
    const clock = new SimulatedClock()
    const silent: ByteStream = { peer: '', listen: () => undefined, write: () => true, close: () => undefined }
    const transport = new StreamRaftTransport({
      nodeId: 1,
      clusterId: 7,
      links: new NodeLinks(clock),
      addressOf: () => '10.0.0.2:20001',
      env: { ...env, clock },
      onWarning: () => undefined,
      openStream: () => silent,
    })
    for (let second = 0; second < 10; second += 1) {
      transport.send(2, numbered(second))
      await clock.advance(1_000)
    }
    expect(transport.counters.connects).toBeGreaterThan(1)
    await transport.close()
    expect(clock.pendingCount).toBe(0)
  })

  test('cuts and reconnects each direction of a link separately', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    one.transport.send(2, numbered(1))
    await expect.poll(() => two.received).toEqual(['1>2 1'])
    one.links.change(2, 'outgoing', { isCut: true })
    one.transport.send(2, numbered(2))
    two.transport.send(1, numbered(3))
    await expect.poll(() => one.received).toEqual(['2>1 3'])
    one.links.change(2, 'incoming', { isCut: true })
    two.transport.send(1, numbered(4))
    await expect.poll(() => one.transport.counters.dropped['link-cut']).toBe(2)
    one.links.reconnectAll()
    one.transport.send(2, numbered(5))
    two.transport.send(1, numbered(6))
    await expect
      .poll(() => [one.received, two.received])
      .toEqual([
        ['2>1 3', '2>1 6'],
        ['1>2 1', '1>2 5'],
      ])
  })

  test('keeps the order of delayed messages, and drops those in flight when the link is cut', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    one.links.change(2, 'outgoing', { delayMs: 30 })
    one.transport.send(2, numbered(1))
    one.links.change(2, 'outgoing', { delayMs: 0 })
    one.transport.send(2, numbered(2))
    await expect.poll(() => two.received).toEqual(['1>2 1', '1>2 2'])
    one.links.change(2, 'outgoing', { delayMs: 30 })
    one.transport.send(2, numbered(3))
    one.links.change(2, 'outgoing', { isCut: true })
    one.links.reconnectAll()
    one.transport.send(2, numbered(4))
    await expect.poll(() => two.received).toEqual(['1>2 1', '1>2 2', '1>2 4'])
    expect(one.transport.counters.dropped['link-cut']).toBe(1)
  })

  test('drops and counts messages to a peer whose address is unknown', async () => {
    const one = await new TestNodes(rpc).start(1)
    one.transport.send(9, numbered(1))
    await expect.poll(() => one.transport.counters.dropped['unknown-peer']).toBe(1)
  })

  test('drops a message above the size limit with a warning, and delivers the largest one allowed', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    one.transport.send(2, chunk(1, MAX_BYTES))
    one.transport.send(2, chunk(2, MAX_BYTES - 200))
    await expect.poll(() => two.received).toEqual(['1>2 2'])
    one.transport.send(2, numbered(3))
    await expect.poll(() => two.received).toEqual(['1>2 2', '1>2 3'])
    expect(two.bytes).toEqual([MAX_BYTES - 200])
    expect(one.transport.counters.dropped['too-large']).toBe(1)
    expect(one.warnings).toMatchObject([{ code: 'NETWORK_MESSAGE_TOO_LARGE', details: { regionId: 1, to: 2 } }])
  })

  test('delivers the longest command that a leader may accept', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    const { maxCommandBytes } = one.transport
    const data = new Uint8Array(maxCommandBytes)
    const most = Number.MAX_SAFE_INTEGER
    const message = sampleAppendEntries({
      from: most,
      to: most,
      term: most,
      prevLogIndex: most,
      prevLogTerm: most,
      leaderCommit: most,
      entries: [{ term: most, index: most, type: 'command', data }],
    })
    one.transport.send(2, { kind: 'raft', regionId: most, message })
    await expect.poll(() => two.received).toEqual([`1>2 ${most}`])
    expect(maxCommandBytes).toBeLessThan(MAX_BYTES)
  })

  test('drops repeated messages first when the queue is full, then the newest', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1, { maxQueueBytes: 10_000 })
    const two = await nodes.start(2)
    for (const number of range(10)) one.transport.send(2, heartbeat(number))
    for (const number of range(20)) one.transport.send(2, chunk(100 + number, 1_000))
    await expect.poll(() => two.received.length).toBe(9)
    expect(two.received).toEqual(range(9).map((number) => `1>2 ${100 + number}`))
    expect(one.transport.counters.dropped['queue-full']).toBe(10 + 11)
  })

  test('drops a message that cannot be encoded, and sends the others', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    for (const number of [1, -1, 2]) one.transport.send(2, numbered(number))
    await expect.poll(() => two.received).toEqual(['1>2 1', '1>2 2'])
    for (const number of [-1, 3]) one.transport.send(2, numbered(number))
    await expect.poll(() => two.received).toEqual(['1>2 1', '1>2 2', '1>2 3'])
    expect(one.transport.counters.dropped['not-encodable']).toBe(2)
  })

  test.each([
    ['of another cluster', { clusterId: 8 }, /cluster 8 called node 2 of cluster 7/],
    ['with the id of the receiver', { nodeId: 2 }, /each node needs a unique id/],
  ])('refuses a node %s with an explanation', async (_name, options, sentence) => {
    const nodes = new TestNodes(rpc)
    const two = await nodes.start(2)
    const address = nodes.addresses.get(2)
    const stranger = await new TestNodes(rpc).start(1, { addressOf: () => address, ...options })
    stranger.transport.send(2, numbered(1))
    await expect.poll(() => stranger.warnings.map(({ message }) => message).join()).toMatch(sentence)
    expect(two.transport.counters.refusedStreams).toBe(1)
    expect(two.received).toEqual([])
  })

  test('refuses a node that calls the address of another one, with an explanation', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    await nodes.start(2)
    nodes.addresses.set(3, nodes.addresses.get(2) ?? '')
    one.transport.send(3, numbered(1))
    await expect
      .poll(() => one.warnings.map(({ message }) => message).join())
      .toMatch(/called node 3, but this is node 2/)
  })

  test('closes a stream with invalid data and keeps the others', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    one.transport.send(2, numbered(1))
    await expect.poll(() => two.received).toEqual(['1>2 1'])
    const stream = rpc.openStream(nodes.addresses.get(2) ?? '', PeerService.method.exchange, MAX_BYTES)
    const ended = new Promise<SandboxError | undefined>((resolve) => {
      stream.listen({ frame: () => undefined, ended: resolve })
    })
    stream.write(new Uint8Array([255, 255, 255]))
    expect(await ended).toMatchObject({ code: 'RPC_FAILED', details: { grpcCode: 'INVALID_ARGUMENT' } })
    one.transport.send(2, numbered(2))
    await expect.poll(() => two.received).toEqual(['1>2 1', '1>2 2'])
  })

  test('neither sends nor receives after the transport was closed', async () => {
    const nodes = new TestNodes(rpc)
    const one = await nodes.start(1)
    const two = await nodes.start(2)
    one.transport.send(2, numbered(1))
    await expect.poll(() => two.received.length).toBe(1)
    await two.transport.close()
    await two.transport.close()
    two.transport.send(1, numbered(2))
    await expect.poll(() => one.transport.isConnected(2)).toBe(false)
    expect([one.received, two.received]).toEqual([[], ['1>2 1']])
  })
})
