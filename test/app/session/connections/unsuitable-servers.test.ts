import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { afterEach, describe, expect, it } from 'vitest'
import { ClusterRoute } from '#app/session/connections/cluster-route'
import { contactCoordinators } from '#app/session/connections/contact-coordinators'
import { realEnv } from '#base/env/real'
import { SandboxError } from '#base/errors/sandbox-error'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'

const servers: Server[] = []
afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

const env = realEnv()

async function listen(server: Server): Promise<string> {
  servers.push(server.listen(0, '127.0.0.1'))
  await once(server, 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Sends bytes at once, or as an answer to the first ones, and closes the connection after an answer. */
const speaking = (when: 'first' | 'answer', bytes: Uint8Array) =>
  createServer((socket: Socket) => {
    socket.on('error', () => undefined)
    if (when === 'first') socket.write(bytes)
    else socket.once('data', () => socket.end(bytes))
  })

const failureAt = (...coordinators: readonly string[]) => failureWithin(30_000, coordinators)

async function failureWithin(timeoutMs: number, coordinators: readonly string[]): Promise<SandboxError> {
  const settings = { name: 'test', colour: 'grey', coordinators, addressRules: [] } as const
  const parts = {
    clock: env.clock,
    random: env.random,
    disk: env.disk,
    access: env.remoteAccess,
    createChannels: () => new GrpcChannels({ env }),
  }
  const route = new ClusterRoute(parts, {
    ...settings,
    sshHost: undefined,
    secretFile: undefined,
    timeoutMs,
    timeZone: undefined,
  })
  try {
    await contactCoordinators(route, coordinators, env.clock)
  } catch (thrown) {
    return SandboxError.from(thrown)
  } finally {
    await route.close()
  }
  throw new Error(`${coordinators.join()} was taken for a coordinator.`)
}

const greetingOfMysql = Buffer.concat([Buffer.from([0x4a, 0, 0, 0, 10]), Buffer.from('8.0.30\0'), Buffer.alloc(66)])

describe('contactCoordinators', () => {
  it.each([
    ['mysql', speaking('first', greetingOfMysql)],
    ['http', createHttpServer((_, response) => response.end('hello'))],
    // The alert "unexpected message".
    ['tls', speaking('answer', Buffer.from([0x15, 3, 3, 0, 2, 2, 10]))],
    // It closes the connection without an alert.
    ['tls', createTlsServer({})],
    ['http', createHttp2Server((_, response) => response.end('hello'))],
    ['ssh', speaking('first', Buffer.from('SSH-2.0-OpenSSH_9.6\r\n'))],
    ['other-protocol', speaking('answer', Buffer.from('-ERR unknown command\r\n'))],
  ])('recognises a server that speaks %s', async (reason, server) => {
    const address = await listen(server)
    const error = await failureAt(address)
    expect(error).toMatchObject({ code: 'COORDINATOR_NOT_REACHED', details: { address, reason } })
    expect(error.message).toContain('coordinator')
  })

  it('says only once what to do when several coordinators do not answer', async () => {
    const addresses = ['127.0.0.1:1', '127.0.0.1:2']
    const error = await failureAt(...addresses)
    expect(error.message).toMatch(/^Nothing accepts connections on 127\.0\.0\.1:1, 127\.0\.0\.1:2\. Check [^.]*\.$/)
  })

  it('explains a closed port, an unknown name and a silent server', async () => {
    const address = await listen(createServer())
    servers.pop()?.close()
    expect(await failureAt(address)).toMatchObject({ details: { reason: 'refused' } })
    expect(await failureAt('no-such-host.invalid:22001')).toMatchObject({ details: { reason: 'unknown-name' } })
    const silent = await listen(createServer((socket) => socket.on('error', () => undefined)))
    const error = await failureWithin(300, [silent])
    expect(error.message).toBe(`No answer from ${silent} after 0.3 s. Is the port open, or do you need SSH?`)
  })
})
