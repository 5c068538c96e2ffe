import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect, type Socket } from 'node:net'
import { afterEach, expect, it, vi } from 'vitest'
import { realEnv } from '#base/env/real'
import type { SandboxError } from '#base/errors/sandbox-error'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { StoreService } from '#proto/dingodb/store_pb'
import { getRequest, storeRegistry, text } from './support/echo-service'

const closers: Array<() => Promise<void> | void> = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

const LIMIT = 64
const { kvGet } = StoreService.method

it('closes idle connections before the process has no descriptors left, but never one with a call', async () => {
  const warnings: SandboxError[] = []
  const sockets = new Set<Socket>()
  let hasCall = false
  let answer: () => void = () => undefined
  const answered = new Promise<void>((resolve) => (answer = resolve))
  const registry = storeRegistry({
    kvGet: async ({ key }) => {
      hasCall = true
      if (text(key) === 'slow') await answered
      return { value: key }
    },
  })
  const { clock } = realEnv()
  const server = await GrpcServer.start({
    registry,
    port: 0,
    env: { clock, openFiles: () => ({ count: sockets.size + 10, limit: LIMIT }) },
    onWarning: (error) => warnings.push(error),
  })
  const channels = () => {
    const made = new GrpcChannels({ env: { clock } })
    closers.push(() => made.close())
    return made.to(server.address)
  }
  closers.push(() => server.closeNow())
  const slow = channels().unary(kvGet, getRequest('slow'))
  await expect.poll(() => hasCall).toBe(true)
  let closed = 0
  for (let count = 0; count < 2 * LIMIT; count += 1) {
    const socket = connect(server.port, '127.0.0.1')
    sockets.add(socket)
    socket.on('error', () => undefined).resume()
    socket.once('close', () => {
      sockets.delete(socket)
      closed += 1
    })
    await once(socket, 'connect')
  }
  closers.push(() => {
    for (const socket of sockets) socket.destroy()
  })
  await expect.poll(() => closed).toBeGreaterThan(LIMIT)
  expect(text((await channels().unary(kvGet, getRequest('new'))).value)).toBe('new')
  answer()
  expect(text((await slow).value)).toBe('slow')
  expect(warnings).toEqual([expect.objectContaining({ code: 'DISK_OPEN_FILE_LIMIT' })])
  expect(warnings[0]?.message).toContain(`The process of ${server.address} uses`)
})

it.each(['answered', 'cancelled', 'timed out'])(
  'closes a gRPC connection with GOAWAY after its call is %s',
  async (end) => {
    let openFiles = 0
    let calls = 0
    const registry = storeRegistry({
      kvGet: () => {
        calls += 1
        return calls === 2 && end === 'answered' ? Promise.resolve({}) : new Promise(() => undefined)
      },
    })
    const env = { clock: realEnv().clock, openFiles: () => ({ count: openFiles, limit: 8 }) }
    const server = await GrpcServer.start({ registry, port: 0, env })
    closers.push(() => server.closeNow())
    const call = (headers = {}) => {
      const session = connectHttp2(`http://${server.address}`).on('error', () => undefined)
      closers.push(() => session.destroy())
      const path = '/dingodb.pb.store.StoreService/KvGet'
      const stream = session.request({
        ':method': 'POST',
        ':path': path,
        'content-type': 'application/grpc',
        ...headers,
      })
      stream.on('error', () => undefined).resume()
      stream.end(Buffer.alloc(5))
      return { session, stream, ping: () => new Promise((resolve) => session.ping(resolve)) }
    }
    const busy = call()
    await expect.poll(() => calls).toBe(1)
    const idle = call(end === 'timed out' ? { 'grpc-timeout': '1m' } : {})
    if (end === 'cancelled') {
      await expect.poll(() => calls).toBe(2)
      idle.stream.destroy()
    }
    await expect.poll(() => idle.stream.destroyed).toBe(true)
    // The first ping may overtake the end of the stream.
    await idle.ping()
    await idle.ping()

    const onGoaway = vi.fn()
    idle.session.on('goaway', onGoaway)
    openFiles = 8
    call()

    await expect.poll(() => idle.session.destroyed).toBe(true)
    expect(onGoaway).toHaveBeenCalled()
    expect(await busy.ping()).toBeNull()
    expect(busy.session.closed).toBe(false)
  },
)

it('frees the socket of an idle gRPC connection that its client keeps open', async () => {
  const env = { clock: realEnv().clock, openFiles: () => ({ count: 8, limit: 8 }) }
  const server = await GrpcServer.start({ registry: storeRegistry({}), port: 0, env })
  closers.push(() => server.closeNow())
  const open = () => {
    const socket = connect({ port: server.port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => undefined)
    closers.push(() => void socket.destroy())
    return socket
  }
  const stubborn = open()
  stubborn.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  await once(stubborn, 'data')

  open()
  await once(stubborn, 'end')

  // A server has closed once all its sockets have.
  let isClosed = false
  void server.close().then(() => (isClosed = true))
  await expect.poll(() => isClosed).toBe(true)
})

it.each(['close', 'closeNow'] as const)('does not let %s wait for a client that keeps its socket open', async (how) => {
  const server = await GrpcServer.start({ registry: storeRegistry({}), port: 0, env: { clock: realEnv().clock } })
  const socket = connect({ port: server.port, host: '127.0.0.1', allowHalfOpen: true }).on('error', () => undefined)
  closers.push(() => void socket.destroy())
  socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
  await once(socket, 'data')

  await expect(server[how]({ graceMs: 1 })).resolves.toBeUndefined()
})
