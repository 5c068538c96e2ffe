import { expect, test, vi } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import { IncomingPeer } from '#database/raft/transport/incoming-peer'
import { encodeFrame, PEER_PROTOCOL_VERSION } from '#database/raft/transport/peer-encoder'
import { TransportCounters } from '#database/raft/transport/transport-counters'
import type { ByteStream } from '#database/rpc/byte-stream'
import { NodeLinks } from '#database/rpc/links'
import { sampleHeartbeat } from '../support/sample-messages'

/** Gives node 2 of cluster 5 the first frame of a stream, and returns what it does. */
function receiveFirstFrame(frame: Uint8Array) {
  const clock = new SimulatedClock()
  const stream = {
    peer: '10.0.0.1:4000',
    listen: vi.fn<ByteStream['listen']>(),
    write: vi.fn<ByteStream['write']>(),
    close: vi.fn<ByteStream['close']>(),
  }
  const warnings: SandboxError[] = []
  const deliver = vi.fn<() => void>()
  const peer = new IncomingPeer(stream, {
    clusterId: 5,
    nodeId: 2,
    clock,
    links: new NodeLinks(clock),
    counters: new TransportCounters(),
    accepted: () => undefined,
    ended: () => undefined,
    deliver,
    refused: ({ error }) => warnings.push(error),
  })
  stream.listen.mock.lastCall?.[0].frame(frame)
  return { peer, stream, warnings, deliver }
}

function frameOfVersion(protocolVersion: number): Uint8Array {
  const hello = { clusterId: 5, fromNodeId: 1, toNodeId: 2, protocolVersion }
  return encodeFrame(hello, [{ kind: 'raft', regionId: 7, message: sampleHeartbeat() }])
}

test.each([PEER_PROTOCOL_VERSION - 1, PEER_PROTOCOL_VERSION + 1])(
  'refuses a peer of protocol version %d, and gives both ends the reason',
  (version) => {
    const { stream, warnings, deliver } = receiveFirstFrame(frameOfVersion(version))
    expect(warnings).toHaveLength(1)
    expect(warnings[0]?.message).toContain(
      `Node 1 speaks version ${version} of the protocol between nodes, but node 2 speaks version ${PEER_PROTOCOL_VERSION}: run the same version`,
    )
    expect(stream.close).toHaveBeenCalledWith(warnings[0])
    expect(stream.write).not.toHaveBeenCalled()
    expect(deliver).not.toHaveBeenCalled()
  },
)

test('accepts a peer of the same protocol version', () => {
  const { peer, warnings, deliver } = receiveFirstFrame(frameOfVersion(PEER_PROTOCOL_VERSION))
  expect(peer.from).toBe(1)
  expect(warnings).toEqual([])
  expect(deliver).toHaveBeenCalledOnce()
})
