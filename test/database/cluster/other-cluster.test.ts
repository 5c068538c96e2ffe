import { describe, expect, it } from 'vitest'
import type { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import { readClusterRecord } from '#database/cluster/cluster-record'
import type { NodeConfig } from '#database/cluster/node/node-config'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { PushService } from '#proto/dingodb/push_pb'
import { TestCluster } from '#test/support/test-cluster'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { verdictJson } from '#tools/inspection/diagnosis/findings'
import { simulatedNodeFactory } from '#tools/simulation/cluster/simulated-node-process'

const C1 = 22_001
const C2 = 22_002
const C3 = 22_003
const S1 = 20_001
const at = (port: number) => ({ server: { host: '127.0.0.1', port }, raft: { host: '127.0.0.1', port: port + 100 } })

class Cluster extends TestCluster {
  readonly failures: SandboxError[] = []

  static async withRow(): Promise<Cluster> {
    const cluster = await Cluster.start({ coordinators: 3, stores: 3 })
    await cluster.createRegion()
    await cluster.put('ada', 'London')
    return cluster
  }

  /** Starts a node beside the workspace. By default, it is the only coordinator of its cluster, at the address of C1. */
  async startByHand(changes: Partial<NodeConfig>): Promise<void> {
    const record = await this.run(readClusterRecord(this.env.disk, this.host.directory))
    if (record === undefined) throw new Error('The workspace has no record.')
    const { clusterId, engine, settings } = record
    const member = { nodeId: C1, ...at(C1) }
    const config = {
      clusterId,
      engine,
      settings,
      ...member,
      name: 'other',
      directory: '/other',
      coordinators: [member],
      stores: [],
    }
    const node = simulatedNodeFactory(this.simulated)({ ...config, role: 'coordinator', ...changes }, [], {
      onFailure: (error) => this.failures.push(error),
      onShutdown: () => void node.kill(),
      onWarning: () => undefined,
      onReport: () => undefined,
      onStoreRequest: () => Promise.resolve(undefined),
    })
    await this.run(node.start())
  }

  startSecondStore(changes: Partial<NodeConfig> = {}): Promise<void> {
    const coordinators = [C1, C2, C3].map((nodeId) => ({ nodeId, ...at(nodeId) }))
    return this.startByHand({ role: 'store', nodeId: S1, ...at(30_001), coordinators, ...changes })
  }

  /** Returns a client that does not know its cluster yet. */
  clientAt(port: number): ClusterClient {
    return new ClusterClient({
      ...this.env,
      channels: this.simulated.network.channels('user'),
      coordinators: [`127.0.0.1:${port}`],
    })
  }

  async portOfFirstStore(): Promise<number | undefined> {
    await this.pass(10_000)
    return (await this.run(this.client.inspection.stores())).find(({ id }) => id === S1)?.serverLocation.port
  }

  pass(ms: number): Promise<void> {
    return this.run(this.env.clock.sleep(ms))
  }

  async doctor(client = this.client): Promise<string> {
    return JSON.stringify((await this.run(diagnoseCluster(client).then(verdictJson))).findings)
  }
}

describe('another cluster at a freed address', () => {
  it.each([
    ['with another id', { clusterId: 7 }],
    ['from a copy of the workspace', { workspaceId: 7 }],
  ])('gets no stores %s, and doctor names it on both sides', async (_, ids) => {
    const cluster = await Cluster.withRow()
    for (const nodeId of [C1, C2]) await cluster.run(cluster.host.killNode(nodeId))
    await cluster.startByHand(ids)
    await cluster.pass(10_000)

    expect(await cluster.run(cluster.clientAt(C1).inspection.stores())).toEqual([])
    expect(await cluster.doctor(cluster.clientAt(C1))).toContain('has met another cluster')
    expect(await cluster.doctor(cluster.clientAt(C3))).toContain(
      'Another cluster has taken the address 127.0.0.1:22001',
    )

    await cluster.run(cluster.host.startNode(C2))
    await cluster.pass(10_000)
    await cluster.put('alan', 'Wilmslow')
    expect(await cluster.get('ada')).toBe('London')
    expect(await cluster.doctor()).toContain('node-refuses-cluster')
  })

  it('is not called by a client that has met the first one', async () => {
    const cluster = await Cluster.start()
    const client = cluster.clientAt(C1)
    await cluster.run(client.inspection.stores())
    await cluster.run(cluster.host.stop())
    await cluster.startByHand({ clusterId: 7 })
    await expect(cluster.run(client.inspection.stores())).rejects.toThrow('now belongs to another cluster (id 7)')
  })

  it('cannot make the stores read-only by answering without an id, as DingoDB does', async () => {
    const cluster = await Cluster.withRow()
    await cluster.run(cluster.host.killNode(C1))
    const registry = new ServiceRegistry().add(CoordinatorService, {
      getCoordinatorMap: () => ({}),
      storeHeartbeat: () => ({ clusterState: { clusterIsReadOnly: true } }),
    })
    cluster.simulated.network.serve(`127.0.0.1:${C1}`, registry)
    await cluster.pass(10_000)
    await cluster.put('ada', 'Paris')
    expect(await cluster.doctor()).toContain('without an id')
  })
})

it('serves a caller without an id, but takes no commands from it', async () => {
  const cluster = await Cluster.start()
  const channels = cluster.simulated.network.channels('DingoDB')
  const { storemap } = await cluster.run(
    channels.to(`127.0.0.1:${C1}`).unary(CoordinatorService.method.getStoreMap, {}),
  )
  expect(storemap?.stores).toHaveLength(3)
  const push = channels.to(`127.0.0.1:${S1}`).unary(PushService.method.pushStoreOperation, { storeOperation: {} })
  await expect(cluster.run(push)).rejects.toMatchObject({ details: { grpcCode: 'FAILED_PRECONDITION' } })
})

describe('a second process with the id of a store', () => {
  it('does not start while the first one answers', async () => {
    const cluster = await Cluster.withRow()
    await expect(cluster.startSecondStore()).rejects.toMatchObject({ code: 'NODE_ID_IN_USE' })
    expect(await cluster.portOfFirstStore()).toBe(S1)
  })

  it('ends at its first heartbeat if it has started before the coordinators', async () => {
    const cluster = await Cluster.withRow()
    for (const nodeId of [C1, C2]) await cluster.run(cluster.host.killNode(nodeId))
    await cluster.startSecondStore()
    await cluster.run(cluster.host.repairAll())
    expect(await cluster.portOfFirstStore()).toBe(S1)
    expect(cluster.failures).toMatchObject([{ code: 'NODE_ID_IN_USE' }])
  })

  it('takes over when the first one has ended, unless it belongs to another cluster', async () => {
    const cluster = await Cluster.withRow()
    await cluster.run(cluster.host.killNode(S1))
    await cluster.startSecondStore({ clusterId: 7, name: 'foreign', ...at(30_002) })
    expect(await cluster.portOfFirstStore()).toBe(S1)
    await cluster.startSecondStore()
    expect(await cluster.portOfFirstStore()).toBe(30_001)
  })
})

it('does not start a second process with the id of a coordinator while the first one answers', async () => {
  const cluster = await Cluster.withRow()
  const moved = { nodeId: C1, ...at(30_001) }
  const changes = { ...moved, coordinators: [moved, ...[C2, C3].map((nodeId) => ({ nodeId, ...at(nodeId) }))] }
  await expect(cluster.startByHand(changes)).rejects.toMatchObject({ code: 'NODE_ID_IN_USE' })
  await cluster.run(cluster.host.killNode(C1))
  await cluster.startByHand({ ...changes, name: 'successor' })
})
