import { connect as connectHttp2 } from 'node:http2'
import { connect, createServer, type Socket } from 'node:net'
import { Client, credentials } from '@grpc/grpc-js'
import { afterEach, describe, expect, test } from 'vitest'
import { realEnv } from '#base/env/real'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { ReservedPort } from '#database/rpc/grpc/reserved-port'
import { StoreService } from '#proto/dingodb/store_pb'
import { echoRegistry, getRequest, text } from './support/echo-service'

const env = realEnv()
const { kvGet } = StoreService.method
const closers: Array<() => Promise<void> | void> = []

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

async function serve(): Promise<GrpcServer> {
  const server = await GrpcServer.start({ registry: echoRegistry(), env, port: 0 })
  closers.push(() => server.closeNow())
  return server
}

function channels(options: { keepAliveMs?: number; reconnects?: boolean } = {}): GrpcChannels {
  const made = new GrpcChannels({ env, ...options })
  closers.push(() => made.close())
  return made
}

/** A proxy to a node that can stop forwarding without closing connections, like a lost machine. */
async function openWay(port: number) {
  const sockets: Socket[] = []
  let isSilent = false
  const proxy = createServer((near) => {
    const far = connect(port, '127.0.0.1')
    sockets.push(near, far)
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on('data', (bytes) => {
        if (!isSilent) to.write(bytes)
      })
      from.on('error', () => undefined)
      from.on('close', () => to.destroy())
    }
  })
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
  closers.push(() => {
    for (const socket of sockets) socket.destroy()
    proxy.close()
  })
  const bound = proxy.address()
  const address = `127.0.0.1:${typeof bound === 'object' ? bound?.port : 0}`
  return {
    address,
    setSilent: (silent: boolean) => {
      isSilent = silent
    },
  }
}

const GOAWAY = 7

/** The types of the HTTP/2 frames in `bytes`. */
function frameTypes(bytes: Buffer): number[] {
  const types: number[] = []
  for (let offset = 0; offset + 9 <= bytes.length; offset += 9 + bytes.readUIntBE(offset, 3)) {
    types.push(bytes.readUInt8(offset + 3))
  }
  return types
}

describe('a connection', () => {
  test('is the only one of a channel that does not reconnect, also for calls that wait', async () => {
    const server = await serve()
    const [once, usual] = [{ reconnects: false }, {}].map((options) => channels(options).to(`127.0.0.1:${server.port}`))
    await Promise.all([once?.unary(kvGet, getRequest('a')), usual?.unary(kvGet, getRequest('a'))])
    await server.closeNow()
    const successor = await GrpcServer.start({ registry: echoRegistry(), env, port: server.port })
    closers.push(() => successor.closeNow())
    // The first one starts before this process notices the end of the connection.
    for (let attempt = 0; attempt < 3; attempt += 1) {
      await expect(once?.unary(kvGet, getRequest('a'))).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
    }
    await expect(once?.unary(kvGet, getRequest('a'))).rejects.toMatchObject({ details: { sent: false } })
    await usual?.unary(kvGet, getRequest('a')).catch(() => usual.unary(kvGet, getRequest('a')))
  })

  test('can be closed after it was refused, also if it does not reconnect', async () => {
    const server = await serve()
    const address = `127.0.0.1:${server.port}`
    await server.closeNow()
    const once = channels({ reconnects: false })
    await expect(once.to(address).unary(kvGet, getRequest('a'))).rejects.toMatchObject({ details: { sent: false } })
    await expect(once.close()).resolves.toBeUndefined()
  })

  test('is tried again at once for a node that is known to be back', async () => {
    const server = await serve()
    const { port } = server
    await server.closeNow()
    const channel = channels().to(`127.0.0.1:${port}`)
    await expect(channel.unary(kvGet, getRequest('a'))).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE' })
    const successor = await GrpcServer.start({ registry: echoRegistry(), env, port })
    closers.push(() => successor.closeNow())
    expect(text((await channel.unary(kvGet, getRequest('a'), { isNodeBack: true })).value)).toBe('a')
  })

  test('closes a silent connection long before the call times out, and reconnects', async () => {
    const server = await serve()
    const way = await openWay(server.port)
    const channel = channels({ keepAliveMs: 500 }).to(way.address)
    expect(text((await channel.unary(kvGet, getRequest('before'))).value)).toBe('before')
    way.setSilent(true)
    const lost = channel.unary(kvGet, getRequest('lost'), { timeoutMs: 60_000 })
    await expect(lost).rejects.toMatchObject({ code: 'RPC_UNAVAILABLE', details: { sent: true } })
    way.setSilent(false)
    const again = () =>
      channel.unary(kvGet, getRequest('again')).then(
        ({ value }) => text(value),
        () => 'not yet',
      )
    await expect.poll(again).toBe('again')
  })

  test('takes the reserved port of a node that is down for a refusal, each time', async () => {
    const server = await GrpcServer.start({ registry: echoRegistry(), env, port: 0 })
    const { address } = server
    await server.closeNow()
    const port = new ReservedPort({ host: '127.0.0.1', port: Number(address.split(':')[1]) })
    closers.push(() => port.close())
    await port.hold()
    for (let attempt = 0; attempt < 30; attempt += 1) {
      const put = channels().to(address).unary(StoreService.method.kvPut, {}, { timeoutMs: 20_000 })
      await expect(put).rejects.toMatchObject({ details: { sent: false, failure: 'refused' } })
    }
  })

  test('explains why a connection failed', async () => {
    const stranger = createServer((socket) => socket.end('SSH-2.0-stranger\r\n'))
    await new Promise<void>((resolve) => stranger.listen(0, '127.0.0.1', resolve))
    const bound = stranger.address()
    const port = String(typeof bound === 'object' ? bound?.port : 0)
    const call = (address: string) => channels().to(address).unary(kvGet, getRequest('k'), { timeoutMs: 20_000 })
    const reason = 'the server there does not speak gRPC without TLS'
    await expect(call(`127.0.0.1:${port}`)).rejects.toMatchObject({ details: { sent: false, reason } })
    stranger.close()
    await expect(call(`127.0.0.1:${port}`)).rejects.toMatchObject({
      code: 'RPC_UNAVAILABLE',
      message: `No answer from 127.0.0.1:${port} to dingodb.pb.store.StoreService/KvGet: nothing accepts connections on that port.`,
    })
    const put = channels().to(`127.0.0.1:${port}`).unary(StoreService.method.kvPut, {}, { timeoutMs: 20_000 })
    await expect(put).rejects.toThrow('nothing accepts connections on that port; it had no effect.')
    await expect(call('nowhere.invalid:1')).rejects.toMatchObject({
      details: { sent: false, reason: 'cannot resolve the name nowhere.invalid:1' },
    })
  })

  test('accepts any number of pings without calls', async () => {
    const server = await serve()
    const session = connectHttp2(`http://${server.address}`)
    closers.push(() => {
      session.destroy()
    })
    let isGoingAway = false
    session.on('goaway', () => (isGoingAway = true)).on('error', () => (isGoingAway = true))
    await new Promise((resolve) => session.once('connect', resolve))
    for (let count = 0; count < 200; count += 1) {
      await new Promise<void>((resolve, reject) => {
        session.ping((error) => {
          if (error === null) resolve()
          else reject(error)
        })
      })
    }
    expect(isGoingAway).toBe(false)
    expect(session.destroyed).toBe(false)
  })

  test('closes a connection with invalid frames and keeps the others', async () => {
    const server = await serve()
    const channel = channels().to(server.address)
    await channel.unary(kvGet, getRequest('a'))
    const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
    const settings = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0])
    const oversizedFrame = Buffer.from([255, 255, 255, 0, 0, 0, 0, 0, 1])
    const headersOfNoStream = Buffer.from([0, 0, 4, 1, 4, 0, 0, 0, 0, 255, 255, 255, 255])
    for (const damage of [oversizedFrame, headersOfNoStream]) {
      const socket = connect(server.port, '127.0.0.1')
      closers.push(() => {
        socket.destroy()
      })
      const received: Buffer[] = []
      socket.on('error', () => undefined).on('data', (bytes: Buffer) => received.push(bytes))
      socket.write(Buffer.concat([preface, settings, damage]))
      await expect.poll(() => frameTypes(Buffer.concat(received))).toContain(GOAWAY)
    }
    expect(text((await channel.unary(kvGet, getRequest('b'))).value)).toBe('b')
  })
})

describe('health', () => {
  /** Encodes a HealthCheckRequest, whose field 1 is the name of the service. */
  function request(service: string): Buffer {
    const name = Buffer.from(service)
    return Buffer.concat([Buffer.from([0x0a, name.length]), name])
  }
  const SERVING = Buffer.from([8, 1])
  const NOT_SERVING = Buffer.from([8, 2])
  const bytes = (value: Buffer) => value

  test('reports the health of every service and of the node, but not of unknown services', async () => {
    const server = await serve()
    const client = new Client(server.address, credentials.createInsecure())
    closers.push(() => {
      client.close()
    })
    const check = (service: string) =>
      new Promise<Buffer | number | undefined>((resolve) => {
        client.makeUnaryRequest('/grpc.health.v1.Health/Check', bytes, bytes, request(service), (error, response) => {
          resolve(error === null ? response : error.code)
        })
      })
    expect(await check('')).toEqual(SERVING)
    expect(await check('dingodb.pb.store.StoreService')).toEqual(SERVING)
    expect(await check('nobody.knows.This')).toBe(5)
  })

  test('reports a node as not serving when it closes', async () => {
    const server = await serve()
    const client = new Client(server.address, credentials.createInsecure())
    closers.push(() => {
      client.close()
    })
    const seen: Buffer[] = []
    const watch = client.makeServerStreamRequest('/grpc.health.v1.Health/Watch', bytes, bytes, request(''))
    watch.on('data', (status: Buffer) => seen.push(status)).on('error', () => undefined)
    await expect.poll(() => seen).toEqual([SERVING])
    const closed = server.close({ graceMs: 500 })
    await expect.poll(() => seen).toEqual([SERVING, NOT_SERVING])
    watch.cancel()
    await closed
  })
})
