import { once } from 'node:events'
import { readdir, rm, stat, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Env, NodeSecrets } from '#base/env'
import { realEnv } from '#base/env/real'
import { formatHostPort } from '#base/strings/host-port'
import { ClientChannels } from '#database/client/client-channels'
import { parseNodeConfig, type NodeConfig } from '#database/cluster/node/node-config'
import { createRealNode } from '#database/cluster/node/real-node'
import type { RunnableNode } from '#database/cluster/node/runnable-node'
import { joinDiskPath } from '#database/cluster/workspace/disk-path'
import { nodeFolderSecrets } from '#database/cluster/workspace/node-folder-secrets'
import { AddressMap } from '#database/rpc/address-map'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { openGrpcStream } from '#database/rpc/grpc/grpc-stream'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { ControlService } from '#proto/sandbox/control_pb'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import { StepService } from '#proto/sandbox/step_pb'
import { freePorts } from '#test/support/free-ports'
import { needsUnix } from '#test/support/skip'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { silentListener } from './silent-listener'

let root: string
let env: Env
let config: NodeConfig
let address: string
let node: RunnableNode
let shutdowns = 0

const ignore = () => undefined
const listener = { ...silentListener, onShutdown: () => (shutdowns += 1) }

beforeAll(async () => {
  root = await temporaryDiskDirectory('dingo-access-')
  env = realEnv({ secretsDirectory: joinDiskPath(root, 'secrets') })
  const [serverPort = 0, raftPort = 0] = await freePorts(2)
  const member = {
    nodeId: 22_001,
    server: { host: '127.0.0.1', port: serverPort },
    raft: { host: '127.0.0.1', port: raftPort },
  }
  const role = {
    clusterId: 1,
    role: 'coordinator',
    name: 'coordinator-1',
    directory: joinDiskPath(root, 'coordinator-1'),
  }
  config = parseNodeConfig(JSON.stringify({ ...member, ...role, engine: 'memory', coordinators: [member] }))
  address = formatHostPort(config.server)
  node = createRealNode(env)(config, [], listener)
  await node.start()
})
afterAll(async () => {
  await node.stop({ handOver: false })
  await rm(root, { recursive: true, force: true })
})

/** A frame of HTTP/2 (RFC 9113, 4.1). */
function frame(type: number, flags: number, streamId: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(9)
  head.writeUIntBE(payload.length, 0, 3)
  head.writeUInt8(type, 3)
  head.writeUInt8(flags, 4)
  head.writeUInt32BE(streamId, 5)
  return Buffer.concat([head, payload])
}

/** Sends an empty request, and resets the connection at once. */
async function callAndReset(path: string): Promise<void> {
  const headers = {
    ':method': 'POST',
    ':scheme': 'http',
    ':authority': 'node',
    ':path': path,
    'content-type': 'application/grpc',
  }
  const literal = (text: string) => Buffer.concat([Buffer.of(text.length), Buffer.from(text)])
  const fields = Object.entries(headers).flatMap(([name, value]) => [Buffer.of(0), literal(name), literal(value)])
  const preface = [Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(4, 0, 0, Buffer.alloc(0))]
  const call = [frame(1, 4, 1, Buffer.concat(fields)), frame(0, 1, 1, Buffer.alloc(5))]
  const socket = connect(config.server.port, config.server.host).on('error', ignore)
  const closed = once(socket, 'close')
  socket.write(Buffer.concat([...preface, ...call]), () => {
    socket.resetAndDestroy()
  })
  await closed
}

async function call<Input extends DescMessage, Output extends DescMessage>(
  method: DescMethodUnary<Input, Output>,
  secrets: Pick<NodeSecrets, 'find'> | undefined,
  at = address,
): Promise<MessageShape<Output>> {
  const channels = new GrpcChannels({ env: { clock: env.clock, secrets } })
  try {
    return await channels.to(at).unary(method, {} as MessageInitShape<Input>)
  } finally {
    await channels.close()
  }
}

const wrongSecret = { find: () => Promise.resolve('wrong') }
const privateMethods = [...ControlService.methods, ...InspectionService.methods].filter(
  (method) => method !== InspectionService.method.getLockWaits,
) as DescMethodUnary[]

describe('access to a node', () => {
  it('does not shut down for a caller without its secret that resets the connection at once', async () => {
    for (let attempt = 0; attempt < 100; attempt += 1) {
      await callAndReset('/dingodb.sandbox.control.ControlService/Shutdown')
    }
    // When this call is answered, all earlier ones have been handled.
    await call(CoordinatorService.method.hello, undefined)
    expect(shutdowns).toBe(0)
  })

  it('refuses each private method without its secret, and with a wrong one', async () => {
    for (const method of privateMethods) {
      const refusal = { code: 'RPC_UNAUTHENTICATED', details: { address } }
      await expect(call(method, undefined), method.name).rejects.toMatchObject(refusal)
      await expect(call(method, wrongSecret), method.name).rejects.toMatchObject(refusal)
      expect(shutdowns, method.name).toBe(0)
    }
  })

  it.each([undefined, 'wrong'])('refuses tracing with the secret %s', async (secret) => {
    const stream = openGrpcStream(address, StepService.method.control, 1 << 20, secret)
    const error = await new Promise((resolve) => {
      stream.listen({ frame: ignore, ended: resolve })
    })
    expect(error).toMatchObject({ code: 'RPC_UNAUTHENTICATED' })
  })

  it('accepts programs of its own account, which can read its secret', async () => {
    expect(await call(ControlService.method.getStatus, env.secrets)).toMatchObject({ nodeId: 22_001n })
  })

  it('accepts the program that runs it, even if the account has no folder for secrets', async () => {
    // A folder below a file cannot be created.
    await writeFile(joinDiskPath(root, 'file'), '')
    const homeless = realEnv({ secretsDirectory: joinDiskPath(root, 'file', 'secrets') })
    const [serverPort = 0, raftPort = 0] = await freePorts(2)
    const server = { ...config.server, port: serverPort }
    const directory = joinDiskPath(root, 'homeless')
    const member = { nodeId: 22_001, server, raft: { ...config.raft, port: raftPort } }
    const other = createRealNode(homeless)({ ...config, ...member, coordinators: [member], directory }, [], listener)
    await other.start()
    try {
      const secrets = nodeFolderSecrets(env.disk, () => [{ serverAddress: formatHostPort(server), directory }])
      const status = await call(ControlService.method.getStatus, secrets, formatHostPort(server))
      expect(status).toMatchObject({ nodeId: 22_001n })
    } finally {
      await other.stop({ handOver: false })
    }
  })

  it("accepts calls of DingoDB's protocol without a secret", async () => {
    expect(await call(NodeService.method.getNodeInfo, undefined)).toMatchObject({ nodeInfo: { id: 22_001n } })
  })

  it('keeps its secret from other accounts', needsUnix('file modes'), async () => {
    const modeOf = async (...names: readonly string[]) => (await stat(joinDiskPath(root, ...names))).mode & 0o777
    expect(await modeOf('secrets')).toBe(0o700)
    expect(await modeOf('secrets', encodeURIComponent(address))).toBe(0o600)
    expect(await modeOf('coordinator-1', 'secret')).toBe(0o600)
  })

  it('keeps its published secret when another node fails to bind the same address', async () => {
    const [port = 0] = await freePorts(1)
    const raft = { ...config.raft, port }
    const other = createRealNode(env)({ ...config, raft, directory: joinDiskPath(root, 'other') }, [], listener)
    await expect(other.start()).rejects.toMatchObject({ code: 'NETWORK_ADDRESS_IN_USE' })
    await call(ControlService.method.getStatus, env.secrets)
  })

  it('keeps the secret of the node that has taken over its address', async () => {
    const file = joinDiskPath(root, 'secret-of-both')
    const killed = env.secrets?.create()
    const next = env.secrets?.create()
    await killed?.publish('127.0.0.1:1', file)
    await next?.publish('127.0.0.1:1', file)
    await killed?.withdraw()
    expect(next?.matches(await env.secrets?.find('127.0.0.1:1'))).toBe(true)
    await next?.withdraw()
    expect(await env.secrets?.find('127.0.0.1:1')).toBeUndefined()
    expect(await readdir(root)).not.toContain('secret-of-both')
  })

  it('gets no secret of a node that only has announced the same address', async () => {
    const victim = env.secrets?.create()
    await victim?.publish('127.0.0.1:1', joinDiskPath(root, 'secret-of-victim'))
    const find = vi.fn((called: string) => env.secrets?.find(called) ?? Promise.resolve(undefined))
    const channels = new GrpcChannels({ env: { clock: env.clock, secrets: { find } } })
    const client = new ClientChannels(channels, new AddressMap([{ from: '127.0.0.1:1', to: address }]), false)
    await client.to('127.0.0.1:1').unary(ControlService.method.getStatus, {})
    expect(find.mock.calls).toEqual([[address]])
    await client.close()
    await victim?.withdraw()
  })

  it('gets no secret if its address belongs to another machine by now', async () => {
    const moved = env.secrets?.create()
    await moved?.publish('192.0.2.1:20001', joinDiskPath(root, 'secret-of-moved'))
    expect(await env.secrets?.find('192.0.2.1:20001')).toBeUndefined()
    await moved?.withdraw()
  })

  it('has a new secret after a restart, and removes it at the end', async () => {
    const before = await env.secrets?.find(address)
    await node.stop({ handOver: false })
    expect(await env.secrets?.find(address)).toBeUndefined()
    expect(await readdir(joinDiskPath(root, 'coordinator-1'))).not.toContain('secret')
    node = createRealNode(env)(config, [], listener)
    await node.start()
    const after = await env.secrets?.find(address)
    expect(after).toHaveLength(43)
    expect(after).not.toBe(before)
  })
})
