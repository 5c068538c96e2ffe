import type { DescMethodBiDiStreaming } from '@bufbuild/protobuf'
import { expect, it, vi } from 'vitest'
import { realEnv } from '#base/env/real'
import { SimulatedClock } from '#base/env/simulated'
import type { ByteStream } from '#database/rpc/byte-stream'
import { withInThreadStreams } from '#database/rpc/in-thread-streams'
import { LocalNetwork } from '#database/rpc/local/local-network'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { PeerService } from '#proto/sandbox/peer_pb'
import { StepService } from '#proto/sandbox/step_pb'

const { exchange } = PeerService.method

function setUp() {
  const clock = new SimulatedClock()
  const sockets = new LocalNetwork(clock).transport('caller:1')
  const openSocket = vi.spyOn(sockets, 'openStream')
  const transport = withInThreadStreams(sockets)
  const events: string[] = []
  const watch = (name: string, stream: ByteStream) => {
    stream.listen({
      frame: (bytes) => events.push(`${name} got ${bytes.join()}`),
      ended: (error) => events.push(`${name} ended ${error?.code ?? 'normally'}`),
    })
    return stream
  }
  const serve = (name: string, host = '127.0.0.1', method: DescMethodBiDiStreaming = exchange) => {
    const registry = new ServiceRegistry().addStream(method, (stream) => void watch(name, stream))
    return transport.serve({ registry, host, port: 1, env: realEnv() })
  }
  const open = () => watch('client', transport.openStream('127.0.0.1:1', exchange, 1024))
  return { clock, transport, openSocket, events, serve, open }
}

it('delivers frames without a socket or a turn of the event loop, but never within the call', async () => {
  const { clock, openSocket, events, serve, open } = setUp()
  await serve('server')
  const stream = open()
  stream.write(Uint8Array.of(1))
  stream.write(Uint8Array.of(2))
  stream.close()
  stream.write(Uint8Array.of(3))
  expect(events).toEqual([])
  await Promise.resolve()
  expect(events).toEqual(['server got 1', 'server got 2'])
  await clock.advance(0)
  expect(events.slice(2)).toEqual(['server ended normally', 'client ended normally'])
  expect(openSocket).not.toHaveBeenCalled()
})

it.each(['close', 'closeNow'] as const)('breaks the streams of a server and frees its address on %s', async (close) => {
  const { clock, openSocket, events, serve, open } = setUp()
  const server = await serve('server')
  open().write(Uint8Array.of(1))
  await server[close]()
  await clock.advance(0)
  expect(events).toEqual(['server ended RPC_UNAVAILABLE', 'client ended RPC_UNAVAILABLE'])
  open()
  expect(openSocket).toHaveBeenCalledOnce()
})

it('reaches the server that has the port, not an earlier one or one that could not bind it', async () => {
  const { events, serve, open } = setUp()
  const earlier = await serve('earlier')
  await earlier.closeNow()
  await serve('owner')
  await earlier.closeNow()
  await expect(serve('rival')).rejects.toMatchObject({ code: 'NETWORK_ADDRESS_IN_USE' })
  open().write(Uint8Array.of(1))
  await Promise.resolve()
  expect(events).toEqual(['owner got 1'])
})

it.each([
  ['a host name', 'localhost', exchange],
  ['a service that needs a secret', '127.0.0.1', StepService.method.control],
])('uses the socket for %s', async (_name, host, method) => {
  const { transport, openSocket, serve } = setUp()
  await serve('server', host, method)
  transport.openStream(`${host}:1`, method, 1024, 'secret')
  expect(openSocket).toHaveBeenCalledWith(`${host}:1`, method, 1024, 'secret')
})
