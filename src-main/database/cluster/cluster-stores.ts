import type { Env, Random } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { text } from '#locales/database/text'
import { StoreInState } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { shortNodeName } from '../model/node-number'
import { ALL_TENANTS, peerOn } from '../model/region'
import type { Store } from '../model/store'
import type { NodeId } from '../raft/core/model/node-id'
import { CoordinatorChannel } from '../rpc/coordinator-channel'
import { errnoOf } from '../rpc/errors/dingo-error'
import { enumValue } from '../rpc/messages/enums'
import { regionEntryOf } from '../rpc/messages/region'
import { storeOf } from '../rpc/messages/store'
import type { RpcChannels } from '../rpc/rpc-channel'
import type { ClusterNodeInfo } from './cluster-events'
import type { ClusterNode } from './cluster-node'
import { awaitReadiness } from './cluster-readiness'
import type { RawEngineSpec } from './engines/user-engine'
import type { ClusterWorkspace } from './workspace/cluster-workspace'

/** The time limit for a new store to open its engine. It is shorter than the client's timeout. */
const ENGINE_OPEN_TIMEOUT_MS = 45_000
const REGISTRATION_TIMEOUT_MS = 30_000
/** The interval between attempts to deregister a removed store that regions still list. */
const DEREGISTER_INTERVAL_MS = 10_000

const { getRegionMap, getStoreMap, updateStore, deleteStore } = CoordinatorService.method

export interface ClusterStoresParts {
  readonly env: Pick<Env, 'clock' | 'random'>
  readonly workspace: ClusterWorkspace
  readonly channels: () => RpcChannels
  /** Returns the coordinators' `host:port` addresses, which can change when the whole cluster starts. */
  readonly coordinators: () => readonly string[]
  readonly closeSignal: AbortSignal
  /** Creates the nodes that are new in the workspace, without starting them. The others learn of them at their next start. */
  readonly createNodes: () => void
  readonly findNode: (nodeId: NodeId) => ClusterNode | undefined
  /** Removes a node from the cluster, and resolves when it has released its folder. */
  readonly dropNode: (node: ClusterNode) => Promise<void>
}

/** Adds stores to a cluster and removes them, one at a time. The record of the workspace says which ones exist. */
export class ClusterStores {
  readonly #parts: ClusterStoresParts
  readonly #random: Random
  readonly #changeQueue = new SerialQueue()
  #deregistrationTask: Promise<void> | undefined

  constructor(parts: ClusterStoresParts) {
    this.#parts = parts
    this.#random = parts.env.random.fork('cluster stores')
  }

  /** Adds a store, and resolves when the coordinators know it. After an error, the store may exist without running. */
  add(engine?: RawEngineSpec): Promise<ClusterNodeInfo> {
    return this.#changeQueue.run(async () => {
      const { env, workspace, channels, coordinators, closeSignal, createNodes, findNode } = this.#parts
      closeSignal.throwIfAborted()
      // Fail early if the coordinators have no leader, because no store could join.
      await this.#fetchStores()
      const storeId = await workspace.addStore(engine)
      createNodes()
      const node = findNode(storeId)
      assert(node !== undefined, 'an added store exists', { storeId })
      await (engine === undefined ? node.start() : this.#startOrDiscard(node))
      await awaitReadiness({
        clock: env.clock,
        channels: channels(),
        coordinators: coordinators(),
        stores: new Map([[storeId, node.info.serverAddress]]),
        deadlineMs: REGISTRATION_TIMEOUT_MS,
        signal: closeSignal,
        onStores: () => undefined,
      })
      return node.info
    })
  }

  /** Removes a store, or continues an interrupted removal. With `force`, it does so even if regions lose a replica. */
  remove(storeId: NodeId, force: boolean): Promise<void> {
    return this.#changeQueue.run(async () => {
      const { workspace, closeSignal } = this.#parts
      closeSignal.throwIfAborted()
      if (!workspace.record.removedStores.includes(storeId)) {
        const name = this.#checkRemovable(storeId)
        if (force) await this.#fetchStores()
        else await this.#deregisterUnused(storeId, name)
      }
      await this.#discardNodeAndData(storeId)
    })
  }

  /**
   * Deregisters removed stores from the coordinators as soon as no region lists them, and never rejects. Call it after
   * each start, because the program may have exited during a removal.
   */
  deregisterRemoved(): Promise<void> {
    return (this.#deregistrationTask ??= this.#runDeregistrationLoop().finally(() => {
      this.#deregistrationTask = undefined
    }))
  }

  /** Starts a new store, and removes it if that fails. Otherwise every later start would need an engine that has never worked. */
  async #startOrDiscard(node: ClusterNode): Promise<void> {
    try {
      if (await endsWithin(this.#parts.env.clock, ENGINE_OPEN_TIMEOUT_MS, node.start())) return
      const parameters = { engine: node.info.engine ?? '', seconds: ENGINE_OPEN_TIMEOUT_MS / 1000 }
      throw new SandboxError('ENGINE_OPEN_FAILED', text('clusterErrors.engineSilent', parameters))
    } catch (thrown) {
      await node.kill()
      await this.#discardNodeAndData(node.info.nodeId)
      throw thrown
    }
  }

  async #discardNodeAndData(storeId: NodeId): Promise<void> {
    const { workspace, findNode, dropNode } = this.#parts
    await workspace.removeStore(storeId)
    const node = findNode(storeId)
    if (node !== undefined) await dropNode(node)
    await workspace.deleteRemovedFolders()
    void this.deregisterRemoved()
  }

  /**
   * Checks that a store exists and is not the last one, and returns its name.
   * @throws SandboxError NODE_NOT_FOUND, STORE_LIMIT
   */
  #checkRemovable(storeId: NodeId): string {
    const { workspace, findNode } = this.#parts
    const info = findNode(storeId)?.info
    if (info?.role !== 'store') {
      throw new SandboxError('NODE_NOT_FOUND', text('regionErrors.noStore', { store: text.node(storeId) }), {
        details: { nodeId: storeId },
      })
    }
    if (workspace.record.topology.stores > 1) return info.name
    throw new SandboxError('STORE_LIMIT', text('clusterErrors.onlyStore', { store: shortNodeName(info.name) }), {
      advice: text('advice.addStore'),
    })
  }

  /**
   * Deregisters a store from the coordinators at once.
   * @throws SandboxError STORE_IN_USE if it has replicas.
   */
  async #deregisterUnused(storeId: NodeId, name: string): Promise<void> {
    const { closeSignal: signal } = this.#parts
    const { regionmap } = await this.#coordinatorChannel.call(
      getRegionMap,
      { epoch: 0n, tenantId: BigInt(ALL_TENANTS) },
      { signal, isLarge: true },
    )
    const regionCount = (regionmap?.regions ?? []).map(regionEntryOf).filter((region) => peerOn(region, storeId)).length
    if (regionCount > 0) throw storeInUseError(storeId, name, regionCount)
    const store = await this.#fetchStore(storeId)
    if (store === undefined) return
    try {
      await this.#deregister(store)
    } catch (thrown) {
      if (errnoOf(thrown) !== Errno.ESTORE_IN_USE) throw thrown
      // The store has just received a replica.
      await this.#setInState(store, store.inState)
      throw storeInUseError(storeId, name, 1)
    }
  }

  async #runDeregistrationLoop(): Promise<void> {
    const { env, workspace, closeSignal } = this.#parts
    const ignore = () => undefined
    while (!closeSignal.aborted && workspace.record.removedStores.length > 0) {
      // If the coordinators have no leader, the next round tries again.
      const registeredStores = await this.#fetchStores().catch(ignore)
      const removedStores = registeredStores?.filter(({ id }) => workspace.record.removedStores.includes(id))
      if (removedStores?.length === 0) return
      for (const store of removedStores ?? []) await this.#deregister(store).catch(ignore)
      await env.clock.sleep(DEREGISTER_INTERVAL_MS, closeSignal).catch(ignore)
    }
  }

  async #deregister(store: Store): Promise<void> {
    await this.#setInState(store, 'STORE_OUT')
    try {
      await this.#coordinatorChannel.call(deleteStore, credentialsOf(store), { signal: this.#parts.closeSignal })
    } catch (thrown) {
      // The store is already gone if an earlier attempt succeeded, but its response was lost.
      if (errnoOf(thrown) !== Errno.ESTORE_NOT_FOUND) throw thrown
    }
  }

  async #setInState(store: Store, inState: Store['inState']): Promise<void> {
    const request = { ...credentialsOf(store), storeInState: enumValue(StoreInState, inState) }
    await this.#coordinatorChannel.call(updateStore, request, { signal: this.#parts.closeSignal })
  }

  async #fetchStore(storeId: NodeId): Promise<Store | undefined> {
    return (await this.#fetchStores()).find(({ id }) => id === storeId)
  }

  get #coordinatorChannel(): CoordinatorChannel {
    const { env, channels, coordinators } = this.#parts
    const channelEnv = { clock: env.clock, random: this.#random }
    return new CoordinatorChannel({ ...channelEnv, channels: channels(), addresses: coordinators() })
  }

  async #fetchStores(): Promise<readonly Store[]> {
    const { storemap } = await this.#coordinatorChannel.call(
      getStoreMap,
      { epoch: 0n },
      { signal: this.#parts.closeSignal },
    )
    return (storemap?.stores ?? []).map(storeOf)
  }
}

/** Returns the fields with which a request names a store and proves that it may change it. */
const credentialsOf = ({ id, keyring }: Store) => ({ storeId: BigInt(id), keyring })

function storeInUseError(storeId: NodeId, name: string, regionCount: number): SandboxError {
  const errorText = text('clusterErrors.storeInUse', {
    store: shortNodeName(name),
    regions: text('clusterErrors.regions', { count: regionCount }),
  })
  return new SandboxError('STORE_IN_USE', errorText, {
    advice: text('advice.drainStore'),
    details: { nodeId: storeId, regions: regionCount },
  })
}
