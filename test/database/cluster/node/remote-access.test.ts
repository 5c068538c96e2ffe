import { readFile, mkdtemp, rm } from 'node:fs/promises'
import { connect, createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { DescMessage, DescMethodUnary, MessageInitShape } from '@bufbuild/protobuf'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { realEnv } from '#base/env/real'
import { ClientChannels } from '#database/client/client-channels'
import { parseNodeConfig, type NodeConfig } from '#database/cluster/node/node-config'
import { createRealNode } from '#database/cluster/node/real-node'
import type { RunnableNode } from '#database/cluster/node/runnable-node'
import { secretFile } from '#database/cluster/workspace/secret-file'
import { AddressMap } from '#database/rpc/address-map'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { openGrpcStream } from '#database/rpc/grpc/grpc-stream'
import { ControlService } from '#proto/sandbox/control_pb'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import { StepService } from '#proto/sandbox/step_pb'
import { freePorts } from '#test/support/free-ports'
import { needsLinux } from '#test/support/skip'
import { silentListener } from './silent-listener'

const NODE = '127.0.0.2'
/** The node takes callers from this address for other machines. */
const OTHER_MACHINE = '127.0.0.3'
const env = realEnv()
const ignore = () => undefined
const listener = silentListener

let directory: string
let node: RunnableNode
let relay: Server
let address: string
let relayAddress: string

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'dingo-remote-access-'))
})
afterEach(async () => {
  relay.close()
  await node.stop({ handOver: false })
  await rm(directory, { recursive: true, force: true })
})

/** Also starts a relay that calls the node from another address. */
async function start(fields: Partial<Pick<NodeConfig, 'remoteAccess'>>): Promise<void> {
  const [serverPort = 0, raftPort = 0, relayPort = 0] = await freePorts(3)
  const member = {
    nodeId: 22_001,
    server: { host: NODE, port: serverPort },
    raft: { host: NODE, port: raftPort },
  }
  const role = { clusterId: 1, role: 'coordinator', name: 'coordinator-1', directory, engine: 'memory' }
  const config = parseNodeConfig(JSON.stringify({ ...member, ...role, ...fields, coordinators: [member] }))
  node = createRealNode(realEnv({ secretsDirectory: join(directory, 'secrets') }))(config, [], listener)
  await node.start()
  address = `${NODE}:${serverPort}`
  relayAddress = `127.0.0.1:${relayPort}`
  relay = createServer((near) => {
    const far = connect({ host: NODE, port: serverPort, localAddress: OTHER_MACHINE })
    near.on('error', ignore).pipe(far.on('error', ignore)).pipe(near)
  })
  await new Promise<void>((resolve) => relay.listen(relayPort, '127.0.0.1', resolve))
}

async function call<Input extends DescMessage>(
  method: DescMethodUnary<Input>,
  { from, hasSecret = true }: { readonly from: 'same machine' | 'other machine'; readonly hasSecret?: boolean },
): Promise<unknown> {
  const file = secretFile((path) => env.disk.readFile(path), join(directory, 'secret'))
  // The relay leads to this node.
  const secrets = hasSecret ? { find: () => file.find(address) } : undefined
  const rules = from === 'same machine' ? [] : [{ from: address, to: relayAddress }]
  const grpc = new GrpcChannels({ env: { clock: env.clock, secrets } })
  const channels = new ClientChannels(grpc, new AddressMap(rules), false)
  try {
    return await channels.to(address).unary(method, {} as MessageInitShape<Input>)
  } finally {
    await channels.close()
  }
}

const { getRaftState, getMetrics, flush, compact } = InspectionService.method
const { getStatus } = ControlService.method

// Other systems have no further loopback addresses.
describe(
  'a node that listens only on its own address',
  needsLinux('loopback addresses besides 127.0.0.1 by default'),
  () => {
    it('lets callers on its machine inspect and control it, and by default no others', async () => {
      await start({})
      for (const method of [getRaftState, getMetrics, flush, getStatus] as DescMethodUnary[]) {
        await call(method, { from: 'same machine' })
        await expect(call(method, { from: 'same machine', hasSecret: false })).rejects.toMatchObject({
          code: 'RPC_UNAUTHENTICATED',
        })
        await expect(call(method, { from: 'other machine' })).rejects.toMatchObject({
          code: 'RPC_FAILED',
          details: { grpcCode: 'PERMISSION_DENIED' },
        })
      }
      await expect(call(getMetrics, { from: 'other machine' })).rejects.toThrow('add "inspection" to "remoteAccess"')
    })

    it('says who waits for a lock to other machines without its secret, so that doctor can look for deadlocks', async () => {
      await start({})
      const response = await call(InspectionService.method.getLockWaits, { from: 'other machine', hasSecret: false })
      expect(response).toMatchObject({ waits: [] })
    })

    it('lets other machines read its state if its configuration allows inspection', async () => {
      await start({ remoteAccess: ['inspection'] })
      // Its election may still be running.
      const raftState = expect.stringMatching(/^STATE_(?:LEADER|CANDIDATE|FOLLOWER)$/) as string
      expect(await call(getRaftState, { from: 'other machine' })).toMatchObject({ raftState })
      await call(getMetrics, { from: 'other machine' })
      await expect(call(getMetrics, { from: 'other machine', hasSecret: false })).rejects.toMatchObject({
        code: 'RPC_UNAUTHENTICATED',
      })
      for (const method of [flush, compact, getStatus] as DescMethodUnary[]) {
        await expect(call(method, { from: 'other machine' })).rejects.toMatchObject({
          details: { grpcCode: 'PERMISSION_DENIED' },
        })
      }
    })

    it.each([[['tracing'], undefined] as const, [['inspection'], 'PERMISSION_DENIED'] as const])(
      'with remote access to %s, ends a trace from another machine with %s',
      async (remoteAccess, grpcCode) => {
        await start({ remoteAccess })
        const [, secret] = (await readFile(join(directory, 'secret'), 'utf8')).trim().split(' ')
        const stream = openGrpcStream(relayAddress, StepService.method.control, 1 << 20, secret)
        const error = await new Promise((resolve) => {
          stream.listen({ frame: ignore, ended: resolve })
          stream.close()
        })
        expect((error as { details?: { grpcCode?: string } } | undefined)?.details?.grpcCode).toBe(grpcCode)
      },
    )
  },
)
