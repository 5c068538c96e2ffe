import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { toBinary } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { realEnv } from '#base/env/real'
import { encodeBaiduFramePrefix } from '#database/rpc/grpc/baidu-frames'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { GrpcServer, type GrpcServerOptions } from '#database/rpc/grpc/grpc-server'
import { StoreService } from '#proto/dingodb/store_pb'
import { skipIf } from '#test/support/skip'
import { getRequest, storeRegistry } from './support/echo-service'

const env = realEnv()
const { kvGet } = StoreService.method
const NOBODY = 65_534

async function serve(options: Partial<GrpcServerOptions> = {}) {
  const seen = { calls: 0, warnings: [] as string[] }
  const server = await GrpcServer.start({
    registry: storeRegistry({ kvGet: () => ({ value: Buffer.from(`row ${++seen.calls}`) }) }),
    env,
    port: 0,
    onWarning: ({ message }) => seen.warnings.push(message),
    ...options,
  })
  onTestFinished(() => server.closeNow())
  return { server, seen }
}

/** The process changes its account itself, because Node may be in root's home folder. */
const runAsNobody = async (script: string) =>
  (await promisify(execFile)(process.execPath, ['-e', `process.setuid(${NOBODY}); ${script}`])).stdout

const callWithGrpc = ({ address }: GrpcServer) =>
  runAsNobody(`
    const session = require('http2').connect('http://${address}')
    const headers = { ':method': 'POST', ':path': '/${StoreService.typeName}/KvGet', 'content-type': 'application/grpc' }
    const call = session.request(headers).end(Buffer.alloc(5))
    call.on('response', (head) => console.log(head['grpc-status'], decodeURI(head['grpc-message'])))
    call.on('data', (bytes) => console.log(String(bytes))).on('close', () => session.close())`)

function callWithBaiduStd({ port }: GrpcServer) {
  const message = toBinary(kvGet.input, getRequest('a'))
  const request = { serviceName: StoreService.typeName, methodName: 'KvGet' }
  const frame = Buffer.concat([encodeBaiduFramePrefix({ correlationId: 1n, request }, message.length), message])
  return runAsNobody(`
    const socket = require('net').connect(${port}, '127.0.0.1').on('error', () => {})
    socket.on('data', (bytes) => (console.log(String(bytes)), socket.end()))
    socket.write(Buffer.from('${frame.toString('hex')}', 'hex'))`)
}

const canChangeAccount = process.platform === 'linux' && process.geteuid?.() === 0

describe('a port on loopback', skipIf(!canChangeAccount, 'only root on Linux can connect as another account'), () => {
  it('refuses another account with both protocols, and names the option to the client and once to the owner', async () => {
    const { server, seen } = await serve()
    expect(await callWithGrpc(server)).toMatch(/^7 .*--allow-other-accounts/)
    expect(await callWithBaiduStd(server)).toBe('')
    expect(seen).toEqual({ calls: 0, warnings: [expect.stringMatching(`${NOBODY}.*--allow-other-accounts`)] })
  })

  it('serves its own account, also many connections at once', async () => {
    const { server, seen } = await serve()
    const clients = Array.from({ length: 50 }, () => new GrpcChannels({ env }))
    await Promise.all(clients.map((client) => client.to(server.address).unary(kvGet, getRequest('a'))))
    await Promise.all(clients.map((client) => client.close()))
    expect(seen).toEqual({ calls: 50, warnings: [] })
  })

  it('serves other accounts if they are allowed', async () => {
    const { server } = await serve({ allowOtherAccounts: true })
    expect(await callWithGrpc(server)).toContain('row 1')
    expect(await callWithBaiduStd(server)).toContain('row 2')
  })
})
