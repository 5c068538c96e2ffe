import { once } from 'node:events'
import { connect, type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2'
import { gzipSync } from 'node:zlib'
import { afterEach, describe, expect, it } from 'vitest'
import { realEnv } from '#base/env/real'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { StoreService } from '#proto/dingodb/store_pb'
import { wineCannot } from '#test/support/skip'
import { echoRegistry, getRequest, text } from './support/echo-service'

const env = realEnv()
const { kvGet } = StoreService.method
const closers: Array<() => Promise<void> | void> = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

const RESOURCE_EXHAUSTED = '8'
const UNIMPLEMENTED = '12'

async function serve(maxUnfinishedBytes?: number): Promise<GrpcServer> {
  const limit = maxUnfinishedBytes === undefined ? {} : { maxUnfinishedBytes }
  const server = await GrpcServer.start({ registry: echoRegistry(), env, port: 0, ...limit })
  closers.push(() => server.closeNow())
  return server
}

async function openSession({ address }: GrpcServer): Promise<ClientHttp2Session> {
  const session = connect(`http://${address}`)
  closers.push(() => {
    session.destroy()
  })
  await once(session, 'connect')
  return session
}

function request(session: ClientHttp2Session): { stream: ClientHttp2Stream; status: Promise<unknown> } {
  const path = '/dingodb.pb.store.StoreService/KvGet'
  const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' })
  stream.on('error', () => undefined)
  const status = new Promise((resolve) => {
    stream.on('response', (headers) => {
      resolve(headers['grpc-status'])
    })
  })
  return { stream, status }
}

/** Resolves when the server has read all earlier bytes. */
const arrival = (session: ClientHttp2Session) =>
  new Promise<void>((resolve) => {
    session.ping(() => {
      resolve()
    })
  })

/** A gRPC message frame, whose length may be larger than its content. */
function framed(bytes: Buffer, length = bytes.length, isCompressed = false): Buffer {
  const prefix = Buffer.alloc(5)
  prefix.writeUInt8(isCompressed ? 1 : 0, 0)
  prefix.writeUInt32BE(length, 1)
  return Buffer.concat([prefix, bytes])
}

async function echo(server: GrpcServer, key: string): Promise<string> {
  const channels = new GrpcChannels({ env })
  try {
    return text((await channels.to(server.address).unary(kvGet, getRequest(key))).value)
  } finally {
    await channels.close()
  }
}

describe('requests that never end', () => {
  it('refuses unfinished requests that use too much memory, the longest waiting first, over all connections', async () => {
    const server = await serve(1 << 20)
    const statuses: unknown[] = []
    for (let count = 0; count < 40; count += 1) {
      const session = await openSession(server)
      const { stream, status } = request(session)
      void status.then((each) => {
        statuses[count] = each
      })
      // Less than the 64 KiB that a client may send before the server asks for more.
      stream.write(framed(Buffer.alloc(60_000), 1 << 20))
      await arrival(session)
    }
    // 17 times 60,000 bytes fit, with the overhead of each piece.
    const refused = () => statuses.filter((status) => status === RESOURCE_EXHAUSTED).length
    await expect.poll(refused).toBeGreaterThanOrEqual(23)
    expect(statuses[0]).toBe(RESOURCE_EXHAUSTED)
    expect(statuses[39]).toBeUndefined()
    expect(await echo(server, 'small')).toBe('small')
    expect(await echo(server, 'large'.repeat(100_000))).toHaveLength(500_000)
  })

  it('counts the overhead of many tiny pieces', async () => {
    const server = await serve(100_000)
    const { stream, status } = request(await openSession(server))
    stream.write(framed(Buffer.alloc(0), 1 << 20))
    let isRefused = false
    void status.then(() => (isRefused = true))
    // Written one by one; otherwise they would be sent in one piece.
    for (let count = 0; count < 2_000 && !isRefused; count += 1) {
      await Promise.race([status, new Promise((resolve) => stream.write(Buffer.alloc(1), resolve))])
    }
    expect(await status).toBe(RESOURCE_EXHAUSTED)
  })
})

describe('a server', () => {
  it('answers concurrent large requests', async () => {
    const server = await serve()
    const keys = Array.from({ length: 8 }, (_, count) => String(count).repeat(1_000_000))
    expect(await Promise.all(keys.map((key) => echo(server, key)))).toEqual(keys)
  })

  it(
    'counts memory shared by large requests on one connection only once',
    wineCannot('send over 1,024 buffers at once'),
    async () => {
      const server = await serve(12 << 20)
      const channels = new GrpcChannels({ env })
      closers.push(() => channels.close())
      const keys = Array.from({ length: 8 }, (_, count) => String(count).repeat(1 << 20))
      const answers = keys.map((key) => channels.to(server.address).unary(kvGet, getRequest(key)))
      expect((await Promise.all(answers)).map(({ value }) => text(value))).toEqual(keys)
    },
  )

  it('refuses compressed requests, which could expand beyond the limit', async () => {
    const { stream, status } = request(await openSession(await serve()))
    stream.end(framed(gzipSync(Buffer.alloc(1 << 20)), undefined, true))
    expect(await status).toBe(UNIMPLEMENTED)
  })

  it(
    'answers more calls than one connection can have in flight',
    wineCannot('send over 1,024 buffers at once'),
    async () => {
      const server = await serve()
      const session = await openSession(server)
      await arrival(session)
      const limit = session.remoteSettings.maxConcurrentStreams ?? Infinity
      expect(limit).toBeLessThan(10_000)
      const channels = new GrpcChannels({ env })
      closers.push(() => channels.close())
      const calls = Array.from({ length: limit + 100 }, () => channels.to(server.address).unary(kvGet, getRequest('k')))
      expect(await Promise.all(calls)).toHaveLength(limit + 100)
    },
  )
})
