import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { realEnv } from '#base/env/real'
import { formatVia } from '#base/strings/host-port'
import { MAX_CONNECTIONS } from '#database/rpc/grpc/connection-limit'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { StoreService } from '#proto/dingodb/store_pb'
import { echoRegistry, getRequest } from './support/echo-service'

const { kvGet } = StoreService.method

/** Any number of nodes behind one proxy. Those whose names begin with `silent` never answer. */
async function manyNodes() {
  const env = realEnv()
  const store = await GrpcServer.start({ registry: echoRegistry(), env, port: 0 })
  const sockets = new Set<Socket>()
  const proxy = createServer((socket) => {
    sockets.add(socket.on('error', () => undefined).on('close', () => sockets.delete(socket)))
    socket.once('data', (request) => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n')
      if (request.includes('CONNECT silent')) return
      const far = connect(store.port, '127.0.0.1').on('error', () => undefined)
      socket.pipe(far).pipe(socket)
    })
  }).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  const channels = new GrpcChannels({ env })
  onTestFinished(async () => {
    await channels.close()
    await store.closeNow()
    proxy.close()
  })
  const to = (name: string) => channels.to(formatVia(`${name}:1`, `127.0.0.1:${(proxy.address() as AddressInfo).port}`))
  return { sockets, channels, to }
}

it('calls more nodes than it may have connections', async () => {
  const { sockets, to } = await manyNodes()
  const names = Array.from({ length: MAX_CONNECTIONS + 30 }, (_, at) => `s${at}`)
  await Promise.all(names.map((name) => to(name).unary(kvGet, getRequest('a'))))
  await expect.poll(() => sockets.size).toBeLessThanOrEqual(MAX_CONNECTIONS)
  // Its connection had made room.
  await to('s0').unary(kvGet, getRequest('a'))
})

it('ends the wait for a connection by time limit, signal or closing, and closes those of silent nodes', async () => {
  const { sockets, channels, to } = await manyNodes()
  const busy = Array.from({ length: MAX_CONNECTIONS }, (_, at) => to(`silent${at}`).unary(kvGet, {}, { untimed: true }))
  const ended = Promise.allSettled(busy)
  await expect.poll(() => sockets.size).toBe(MAX_CONNECTIONS)
  await expect(to('s1').unary(kvGet, {}, { timeoutMs: 1 })).rejects.toMatchObject({ code: 'RPC_DEADLINE_EXCEEDED' })
  const stop = new AbortController()
  const cancelled = to('s2').unary(kvGet, {}, { signal: stop.signal })
  const closed = to('s3').unary(kvGet, {})
  stop.abort()
  await expect(cancelled).rejects.toMatchObject({ code: 'CANCELLED' })
  await channels.close()
  await expect(closed).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE', details: { sent: false } })
  await ended
  await expect.poll(() => sockets.size).toBe(0)
})

it('keeps the connections of the first nodes that answered, however many others are silent', async () => {
  const { sockets, to } = await manyNodes()
  await to('coordinator').unary(kvGet, getRequest('a'))
  const names = Array.from({ length: MAX_CONNECTIONS + 30 }, (_, at) => `silent${at}`)
  void Promise.allSettled(names.map((name) => to(name).unary(kvGet, {}, { untimed: true })))
  await expect.poll(() => sockets.size).toBe(MAX_CONNECTIONS)
  await expect(to('coordinator').unary(kvGet, getRequest('a'), { timeoutMs: 4_000 })).resolves.toBeDefined()
})

it('forgets the nodes without a connection, because a cluster can announce new ones for ever', async () => {
  const { sockets, channels, to } = await manyNodes()
  const held = to('silent0')
  const calls = Array.from({ length: 3 * MAX_CONNECTIONS }, (_, at) =>
    to(`silent${at}`).unary(kvGet, {}, { timeoutMs: 1 }),
  )
  await Promise.allSettled(calls)
  expect(channels.size).toBeLessThanOrEqual(MAX_CONNECTIONS)
  // A channel that its caller has kept still works, and ends with the others.
  const call = held.unary(kvGet, {}, { untimed: true })
  await channels.close()
  await expect(call).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
  await expect.poll(() => sockets.size).toBe(0)
})
