import { Client, credentials, Metadata, Server, status } from '@grpc/grpc-js'
import { expect, it, onTestFinished, vi } from 'vitest'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { SECRET_HEADER } from '#database/rpc/node-access'
import { RealCluster } from '../cluster/real-cluster'

/** A field without its length, a field that is cut off, a number that never ends, and an unknown wire type. */
const MALFORMED = ['0a', '7a7f00', 'ff'.repeat(12), '0f'].map((hex) => Buffer.from(hex, 'hex'))

const same = (bytes: Buffer): Buffer => bytes

/** On the wire, every kind of method accepts a stream with one message. */
function send(client: Client, path: string, message: Buffer, metadata: Metadata): Promise<status> {
  return new Promise((resolve) => {
    const stream = client.makeBidiStreamRequest(path, same, same, metadata)
    // The status has the same code as the error.
    stream.on('error', () => undefined)
    stream.on('status', ({ code }) => {
      resolve(code)
    })
    stream.resume().end(message)
  })
}

it('keeps all nodes running when each of their methods gets malformed messages', async () => {
  const register = vi.spyOn(Server.prototype, 'register')
  const start = vi.spyOn(GrpcServer, 'start')
  const cluster = new RealCluster({ isolation: 'inline', engine: 'memory', topology: { coordinators: 1, stores: 1 } })
  onTestFinished(async () => {
    vi.restoreAllMocks()
    await cluster.remove()
  })
  await cluster.start()

  const servers = [...new Set(register.mock.contexts)]
  const ports = await Promise.all(start.mock.results.map(({ value }) => value as Promise<GrpcServer>))
  expect(ports).toHaveLength(servers.length)
  const reached = new Set<string>()
  for (const [position, { address }] of ports.entries()) {
    const client = new Client(address, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 })
    onTestFinished(() => {
      client.close()
    })
    const metadata = new Metadata()
    metadata.set(SECRET_HEADER, (await cluster.env.secrets?.find(address)) ?? '')
    const methods = register.mock.calls.filter((_, call) => register.mock.contexts[call] === servers[position])
    for (const [path] of methods) {
      const codes = await Promise.all(MALFORMED.map((message) => send(client, path, message, metadata)))
      expect(codes, path).not.toContain(status.UNAUTHENTICATED)
      reached.add(path)
    }
  }

  expect(reached).toContain('/grpc.reflection.v1.ServerReflection/ServerReflectionInfo')
  expect(reached).toContain('/grpc.health.v1.Health/Check')
  expect(reached).toContain('/dingodb.pb.store.StoreService/KvPut')
  await cluster.createRegion('rocks')
  await cluster.put('ada', 'hello')
  expect(await cluster.get('ada')).toBe('hello')
})
