import { once } from 'node:events'
import { mkdtemp, readFile, rm, stat, symlink } from 'node:fs/promises'
import { createServer as createHttpServer } from 'node:http'
import { createServer, Server, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Tunnel } from '#base/env'
import { realEnv } from '#base/env/real'
import { connectTo } from '#base/env/real/connect-to'
import { realRemoteAccess } from '#base/env/real/real-remote-access'
import { connectThroughProxy } from '#base/env/real/socks-client'
import { SshTunnel } from '#base/env/real/ssh-tunnel'
import { parseVia } from '#base/strings/host-port'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { StoreService } from '#proto/dingodb/store_pb'
import { echoRegistry, getRequest } from '#test/database/rpc/support/echo-service'
import { needsUnix } from '#test/support/skip'

let directory: string
let echo: Server
const tunnels: Tunnel[] = []

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'ssh-'))
  await symlink(join(import.meta.dirname, 'ssh-stand-in.mjs'), join(directory, 'ssh'))
  vi.stubEnv('PATH', `${directory}${delimiter}${process.env['PATH'] ?? ''}`)
  vi.stubEnv('SSH_STAND_IN_LOG', join(directory, 'log'))
  echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket)).listen(0, '127.0.0.1')
  await once(echo, 'listening')
})

afterEach(async () => {
  for (const tunnel of tunnels.splice(0)) await tunnel.close()
  echo.close()
  vi.unstubAllEnvs()
  await rm(directory, { recursive: true })
})

function open(sshHost: string): Tunnel {
  const tunnel = new SshTunnel(sshHost)
  tunnels.push(tunnel)
  return tunnel
}

const started = async () => {
  const [line = ''] = (await readFile(join(directory, 'log'), 'utf8')).split('\n')
  return JSON.parse(line) as { readonly pid: number; readonly args: readonly string[] }
}

/** Returns the answer; undefined if the connection closes. */
async function exchange(address: string, text: string): Promise<string | undefined> {
  const socket = await connectTo(address, new AbortController().signal)
  socket.write(text)
  const answer = await Promise.race([once(socket, 'data'), once(socket, 'close').then(() => [undefined])])
  socket.destroy()
  return (answer[0] as Buffer | undefined)?.toString()
}

describe('SshTunnel', needsUnix('executable scripts, such as the fake ssh'), () => {
  it('leads to nodes whose names only the other side knows', async () => {
    const tunnel = open('bastion')
    const { port } = echo.address() as AddressInfo
    const entrance = await tunnel.proxiedAddress(`db.internal:${port}`)
    expect(await exchange(entrance, 'hello')).toBe('hello')
    expect(await tunnel.proxiedAddress(`db.internal:${port}`)).toBe(entrance)
    const { args } = await started()
    expect(args).toEqual(expect.arrayContaining(['-N', 'ServerAliveInterval=15', 'BatchMode=yes']))
    expect(args.slice(-2)).toEqual(['--', 'bastion'])
  })

  it('needs one socket for any number of nodes, and leads each connection to its own node', async () => {
    const tunnel = open('bastion')
    const entrances = await Promise.all(
      Array.from({ length: 3_000 }, (_, at) => tunnel.proxiedAddress(`s${at}.internal:1`)),
    )
    expect(new Set(entrances.map((entrance) => parseVia(entrance).proxy)).size).toBe(1)

    const env = realEnv()
    const store = await GrpcServer.start({ registry: echoRegistry(), env, port: 0 })
    const web = createHttpServer((_request, response) => response.end('figures')).listen(0, '127.0.0.1')
    const channels = new GrpcChannels({ env })
    onTestFinished(async () => {
      await channels.close()
      await store.closeNow()
      web.close()
    })
    await once(web, 'listening')
    const toStore = await tunnel.proxiedAddress(`db.internal:${store.port}`)
    const toWeb = await tunnel.proxiedAddress(`db.internal:${(web.address() as AddressInfo).port}`)
    await expect(channels.to(toStore).unary(StoreService.method.kvGet, getRequest('a'))).resolves.toBeDefined()
    const limits = { timeoutMs: 60_000, maxBytes: 100 }
    expect(await realRemoteAccess.fetchPage(toWeb, '/', limits)).toEqual({ status: 200, text: 'figures' })
    expect(Buffer.from(await realRemoteAccess.firstBytes(toWeb, 60_000)).toString()).toMatch(/^HTTP/)
  })

  it('listens only in a folder that other accounts cannot enter, and removes it', async () => {
    const tunnel = open('bastion')
    const { proxy = '' } = parseVia(await tunnel.proxiedAddress('db.internal:1'))
    await tunnel.ready()
    const folder = dirname(proxy.replace('unix:', ''))
    expect((await stat(folder)).mode & 0o777).toBe(0o700)
    expect((await stat(join(folder, 'socks'))).isSocket()).toBe(true)
    await tunnel.close()
    await expect(stat(folder)).rejects.toThrow('ENOENT')
  })

  it("works although a LocalForward of the user's configuration is busy, and cancels the others", async () => {
    const entrance = await open('busy-forward').proxiedAddress(`db.internal:${(echo.address() as AddressInfo).port}`)
    expect(await exchange(entrance, 'hello')).toBe('hello')
    expect(await readFile(join(directory, 'log'), 'utf8')).toContain('"-O","cancel","--","busy-forward"')
  })

  it('works with a temporary folder whose path is too long for a socket', async () => {
    vi.stubEnv('TMPDIR', join(directory, 'x'.repeat(100)))
    await expect(open('bastion').ready()).resolves.toBeUndefined()
  })

  it('closes connections to addresses that the other side cannot reach', async () => {
    const { port } = echo.address() as AddressInfo
    echo.close()
    expect(await exchange(await open('bastion').proxiedAddress(`127.0.0.1:${port}`), 'hello')).toBeUndefined()
  })

  it('sends nothing to a port that a too long host name contains', async () => {
    const port = (echo.address() as AddressInfo).port
    // Its length modulo 256 is 9: the proxy would take the rest for the port and for data.
    const name = `127.0.0.1${String.fromCharCode(port >> 8, port & 0xff)}`.padEnd(265, 'x')
    const tunnel = open('bastion')
    await expect(tunnel.proxiedAddress(`${name}:1`)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await expect(connectThroughProxy({ host: '127.0.0.1', port }, name, 1)).rejects.toMatchObject({ code: 'INTERNAL' })
  })

  it('works again after this machine had no descriptors left', async () => {
    const refuse = () =>
      vi.spyOn(Server.prototype, 'listen').mockImplementationOnce(function (this: Server) {
        process.nextTick(() => this.emit('error', Object.assign(new Error('listen EMFILE'), { code: 'EMFILE' })))
        return this
      })
    const shortage = { code: 'DISK_OPEN_FILE_LIMIT' }
    const tunnel = open('bastion')
    await tunnel.ready()
    refuse()
    await expect(tunnel.proxiedAddress('db.internal:1')).rejects.toMatchObject(shortage)
    expect(await tunnel.proxiedAddress('db.internal:1')).toContain('db.internal:1 via ')
    await tunnel.close()
  })

  it('leads nowhere after it was closed', async () => {
    const tunnel = open('bastion')
    await tunnel.proxiedAddress('db.internal:1')
    await tunnel.close()
    await expect(tunnel.proxiedAddress('db.internal:1')).rejects.toMatchObject({ code: 'SSH_FAILED' })
  })

  it('reports the output of ssh when it fails', async () => {
    await expect(open('locked').ready()).rejects.toMatchObject({
      code: 'SSH_FAILED',
      message: expect.stringContaining('Permission denied (publickey)') as string,
    })
  })

  it('reports the end of ssh, and ends it when it closes', async () => {
    const tunnel = open('bastion')
    await tunnel.ready()
    const { pid } = await started()
    process.kill(pid)
    const failure = () =>
      tunnel.ready().then(
        () => undefined,
        (thrown: unknown) => thrown,
      )
    await expect.poll(failure).toMatchObject({ code: 'SSH_FAILED' })
    const next = open('bastion')
    await next.ready()
    await next.close()
    const lines = (await readFile(join(directory, 'log'), 'utf8')).trim().split('\n')
    const last = JSON.parse(lines.findLast((line) => line.includes('"-N"')) ?? '') as { readonly pid: number }
    await vi.waitFor(() => expect(() => process.kill(last.pid, 0)).toThrow('ESRCH'), { timeout: 30_000 })
  })

  it.each(['-oProxyCommand=touch /tmp/x', 'db 1', ''])('refuses the host name "%s"', (sshHost) => {
    expect(() => new SshTunnel(sshHost)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
  })
})
