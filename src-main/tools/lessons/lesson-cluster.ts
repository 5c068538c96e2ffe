import type { Clock } from '#base/env'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, DefinedTable } from '#database/client/cluster-client'
import type { ClusterControl } from '#database/cluster/cluster-control'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { storeNumber } from '#database/model/node-number'
import { storeIdsOf } from '#database/model/region'
import type { StorageEngineName } from '#database/model/rows/table-description'
import { text } from '#locales/tools/text'
import type { Transfer } from '../stepping/transfers'
import { lessonFailed, type LessonFailure } from './lesson-failure'
import { lessonStoreRoles, type LessonStoreRole } from './lesson-file'

export interface LessonClusterParts {
  readonly clock: Clock
  /** The lesson's client. It may retry writes, because only the lesson writes to its table. */
  readonly client: ClusterClient
  /** Opens another client, which the lesson may stop at any time. */
  readonly openProgram: () => ClusterClient
  readonly host: Pick<ClusterControl, 'nodes' | 'startNode' | 'stopNode' | 'killNode' | 'faults'>
}

/** The contents of a lesson's table. */
export type LessonRows = 'pairs' | 'transactions'

const TABLE_NAME = 'lesson'
/** The maximum number of replicas of a lesson's region. */
export const MAX_REPLICAS = 3
/** The time limit for finding a leader. It includes time for the lease of the former leader. */
const LEADER_TIMEOUT_MS = 30_000
const CATCH_UP_TIMEOUT_MS = 30_000
const STATE_TIMEOUT_MS = 1_000
/** The time limit for a request that stays paused while the user reads. */
const MAX_LESSON_MS = 30 * 60_000

/** Creates a lesson's table, and operates on it and on the stores of its region. Rows are named by their keys. */
export class LessonCluster {
  readonly #parts: LessonClusterParts
  readonly #signal: AbortSignal
  #table: DefinedTable | undefined
  /** The table and region on each engine, only in a lesson that compares engines. */
  readonly #tablesByEngine = new Map<StorageEngineName, { readonly table: DefinedTable; readonly regionId: number }>()
  #regionId: number | undefined
  /** The stores with a replica, in the order of {@link lessonStoreRoles}. */
  #replicaStoreIds: readonly number[] = []
  /** The store whose raw engine the lesson looks at, which is the first leader. */
  engineStoreId = 0
  /** A running store without a replica of the region. */
  #spareStoreId: number | undefined
  #transferClient: ClusterClient | undefined
  /** The node that the lesson has disconnected from all other nodes. */
  #disconnectedNodeId: number | undefined

  /** Creates the handle of a lesson's cluster. Aborting `signal` cancels every wait. */
  constructor(parts: LessonClusterParts, signal: AbortSignal) {
    this.#parts = parts
    this.#signal = signal
  }

  get regionId(): number | undefined {
    return this.#regionId
  }

  get tableName(): string {
    return this.#table?.name ?? TABLE_NAME
  }

  #runningStores() {
    return this.#parts.host.nodes().filter(({ role, state }) => role === 'store' && state === 'running')
  }

  /** Drops the table, and waits until most of its stores have deleted it, which may take as long as the user reads. */
  async drop(traceId: string): Promise<void> {
    assert(this.#table !== undefined, 'the lesson has its table')
    const { client } = this.#parts
    const options = { timeoutMs: MAX_LESSON_MS, signal: this.#signal }
    const regionIds = (await client.tables.regions(this.#table, options)).map(({ id }) => Number(id?.entityId ?? 0))
    await client.tables.drop(this.#table, { ...options, traceId })
    await client.regions.awaitDeletion('table', regionIds, options)
  }

  /** Creates the table with a single region, and gives its stores their roles. */
  async create(rows: LessonRows, traceId?: string): Promise<void> {
    const { client } = this.#parts
    const replicas = Math.min(this.#runningStores().length, MAX_REPLICAS)
    const [region] = await this.#createTable(replicas, rows, traceId)
    this.#regionId = Number(region?.id?.entityId ?? 0)
    const { entry } = await client.regions.get(this.#regionId)
    this.#replicaStoreIds = storeIdsOf(entry).sort((left, right) => left - right)
    this.#spareStoreId = this.#runningStores().find(({ nodeId }) => !this.#replicaStoreIds.includes(nodeId))?.nodeId
    await this.waitForLeader()
    this.engineStoreId = this.nodeOf('leader')
    // A store that has just started would still receive older entries.
    if (replicas > 1) await this.waitForReplicas()
  }

  /** Adds a table on RocksEngine and one on MemEngine, both on the store `leader`. Call it after {@link create}. */
  async addOtherEngines(): Promise<void> {
    const { tables } = this.#parts.client
    assert(this.#table !== undefined && this.#regionId !== undefined, 'the lesson has its first table')
    this.#tablesByEngine.set('raft', { table: this.#table, regionId: this.#regionId })
    for (const engine of ['rocks', 'memory'] as const) {
      const name = `${TABLE_NAME}-${engine}`
      const table = await tables.create({ name, engine, storeId: this.nodeOf('leader') })
      const [region] = await tables.regions(table)
      this.#tablesByEngine.set(engine, { table, regionId: Number(region?.id?.entityId ?? 0) })
    }
  }

  /** Chooses the table and region of later calls. The roles of the stores remain those of the region with Raft. */
  useEngine(engine: StorageEngineName): void {
    const engineTable = this.#tablesByEngine.get(engine)
    assert(engineTable !== undefined, 'the lesson has a table on each engine')
    this.#table = engineTable.table
    this.#regionId = engineTable.regionId
  }

  async #createTable(replicas: number, rows: LessonRows, traceId: string | undefined) {
    const { tables } = this.#parts.client
    this.#table = await tables.create(
      {
        name: TABLE_NAME,
        replicas,
        ...(rows === 'transactions' && { namespace: 'x' }),
      },
      // The timeout is long because a traced creation stays paused while the user reads.
      traceId === undefined ? {} : { traceId, timeoutMs: MAX_LESSON_MS, signal: this.#signal },
    )
    return tables.regions(this.#table)
  }

  /** Returns the full store key of a row in the lesson's table. */
  keyOf(row: string): Uint8Array {
    assert(this.#table !== undefined, 'the lesson has chosen its table')
    return this.#parts.client.tables.keys(this.#table).encode(new TextEncoder().encode(row))
  }

  async put(row: string, value: string): Promise<void> {
    const { kv, transactions } = this.#parts.client
    const key = this.keyOf(row)
    const bytes = new TextEncoder().encode(value)
    if (isTransactionalKey(key)) await transactions.run((transaction) => transaction.put(key, bytes))
    else await kv.put(key, bytes)
  }

  async get(row: string): Promise<string | undefined> {
    const { kv, transactions } = this.#parts.client
    const key = this.keyOf(row)
    return textOf(
      isTransactionalKey(key) ? await transactions.run((transaction) => transaction.get(key)) : await kv.get(key),
    )
  }

  /** Describes a transfer between two rows, without sending it. */
  transfer(amount: string, from: string, to: string): Transfer {
    return { amount: Number(amount), from: this.keyOf(from), to: this.keyOf(to) }
  }

  /** The client that sends the traced transfers. */
  get program(): ClusterClient {
    return (this.#transferClient ??= this.#parts.openProgram())
  }

  /** Closes the client of the traced transfers, which leaves its transactions unfinished. */
  async stopProgram(): Promise<void> {
    await this.#transferClient?.close()
    this.#transferClient = undefined
  }

  /** Reads a row directly from one store's replica, whether that store leads or not. */
  async readFromReplica(role: LessonStoreRole, row: string): Promise<string | undefined> {
    return textOf((await this.#locate(this.nodeOf(role), row))?.value)
  }

  /** Splits the region at a row. The new region gets the rows before it. */
  async split(row: string, traceId?: string): Promise<void> {
    const { regions } = this.#parts.client
    await regions.split(this.keyOf(row), { wait: true, traceId })
  }

  /** Moves a replica to the store without one. */
  async move(role: LessonStoreRole, traceId: string): Promise<void> {
    const sourceStoreId = this.nodeOf(role)
    const storeIds = [...this.#replicaStoreIds.filter((nodeId) => nodeId !== sourceStoreId), this.nodeOf('free')]
    const { regions } = this.#parts.client
    await regions.setStores(this.#regionId ?? 0, storeIds, { wait: true, traceId })
  }

  /** Returns whether two rows are in different regions. */
  async areInDifferentRegions(row: string, otherRow: string): Promise<boolean> {
    const [region, otherRegion] = await Promise.all([this.#regionOf(row), this.#regionOf(otherRow)])
    return region?.id !== otherRegion?.id
  }

  /** Returns the node id of the store that has a role. */
  nodeOf(role: LessonStoreRole): number {
    const nodeId = role === 'free' ? this.#spareStoreId : this.#replicaStoreIds[lessonStoreRoles.indexOf(role)]
    if (nodeId === undefined) throw new SandboxError('INTERNAL', text('toolErrors.noLessonStore', { role }))
    return nodeId
  }

  /** Returns a store's name as the screen shows it, such as `S1`. */
  screenNameOf(role: LessonStoreRole): string {
    return `S${storeNumber(this.nodeOf(role))}`
  }

  /** Kills a store, or stops it gracefully. */
  async shutDown(role: LessonStoreRole, method: 'kill' | 'stop'): Promise<void> {
    const { host } = this.#parts
    await (method === 'kill' ? host.killNode(this.nodeOf(role)) : host.stopNode(this.nodeOf(role)))
  }

  async start(role: LessonStoreRole): Promise<void> {
    await this.#parts.host.startNode(this.nodeOf(role))
  }

  /** Disconnects a store from all other nodes. Clients still reach it. */
  async disconnect(role: LessonStoreRole): Promise<void> {
    const { host } = this.#parts
    const from = this.nodeOf(role)
    this.#disconnectedNodeId = from
    for (const { nodeId } of host.nodes()) if (nodeId !== from) await host.faults.disconnectLink(from, nodeId)
  }

  async reconnect(): Promise<void> {
    this.#disconnectedNodeId = undefined
    await this.#parts.host.faults.reconnectAll()
  }

  /** Waits until a connected store leads. Its role becomes `leader`, and the former leader's `other`. */
  async waitForLeader(): Promise<void> {
    // A region on a single store may have no Raft group.
    if (this.#replicaStoreIds.length === 1) return
    let leaderId: number | undefined
    await this.waitUntil('noLeader', LEADER_TIMEOUT_MS, async () => {
      const connectedStoreIds = this.#replicaStoreIds.filter((nodeId) => nodeId !== this.#disconnectedNodeId)
      const states = await Promise.all(connectedStoreIds.map((nodeId) => this.#raftState(nodeId)))
      leaderId = connectedStoreIds.find((nodeId, position) => states[position]?.leaderId === nodeId)
      return leaderId !== undefined
    })
    if (leaderId === undefined || leaderId === this.#replicaStoreIds[0]) return
    const [formerLeaderId, ...rest] = this.#replicaStoreIds
    this.#replicaStoreIds = [leaderId, formerLeaderId ?? leaderId, ...rest.filter((nodeId) => nodeId !== leaderId)]
  }

  /** Waits until all stores of the region have applied what the leader has in its log now. */
  async waitForReplicas(): Promise<void> {
    let lastIndex: number | undefined
    await this.waitUntil('notCaughtUp', CATCH_UP_TIMEOUT_MS, async () => {
      const states = await Promise.all(this.#replicaStoreIds.map((nodeId) => this.#raftState(nodeId)))
      const [leaderState] = states
      const targetIndex = (lastIndex ??= leaderState?.lastIndex)
      return targetIndex !== undefined && states.every((state) => (state?.appliedIndex ?? -1) >= targetIndex)
    })
  }

  async flush(): Promise<void> {
    await this.#inspect(this.engineStoreId).flush()
  }

  async compact(): Promise<void> {
    await this.#inspect(this.engineStoreId).compact('default')
  }

  /**
   * Returns the file and level in which the engine finds a row. `file` is undefined if the row is in memory.
   * @throws SandboxError LESSON_FAILED if the engine does not report its files
   */
  async findFileOfRow(row: string): Promise<{ readonly file: string | undefined; readonly level: number }> {
    const { path = [] } = (await this.#locate(this.engineStoreId, row)) ?? {}
    const location = path.find(({ hasKey }) => hasKey) ?? path[0]
    if (location === undefined) throw lessonFailed('noFiles')
    return { file: location.file, level: location.level }
  }

  /**
   * Polls until a condition holds.
   * @throws SandboxError LESSON_FAILED after the timeout, CANCELLED, and the errors of the condition
   */
  async waitUntil(
    failure: LessonFailure,
    timeoutMs: number,
    condition: () => boolean | Promise<boolean>,
  ): Promise<void> {
    const { clock } = this.#parts
    const endsAtMs = clock.monotonicMs() + timeoutMs
    while (!(await condition())) {
      if (clock.monotonicMs() >= endsAtMs) throw lessonFailed(failure)
      await clock.sleep(POLL_INTERVAL_MS, this.#signal)
    }
  }

  async #regionOf(row: string) {
    const start = this.keyOf(row)
    const [region] = await this.#parts.client.regions.scan({ start, end: Uint8Array.from([...start, 0]) })
    return region
  }

  async #locate(nodeId: number, row: string) {
    const { places } = await this.#inspect(nodeId).locateKey(this.keyOf(row))
    return places.find(({ columnFamily }) => columnFamily === 'default')
  }

  #inspect(nodeId: number) {
    const node = this.#parts.host.nodes().find((candidate) => candidate.nodeId === nodeId)
    return this.#parts.client.inspection.node(node?.serverAddress ?? '')
  }

  /** Returns the Raft state of a store's replica, or undefined if the store does not answer. */
  async #raftState(nodeId: number) {
    try {
      return await this.#inspect(nodeId).raftState(this.#regionId ?? 0, { timeoutMs: STATE_TIMEOUT_MS })
    } catch {
      return undefined
    }
  }
}

const POLL_INTERVAL_MS = 50

const textOf = (value: Uint8Array | undefined) => (value === undefined ? undefined : new TextDecoder().decode(value))
