import { keyAfter, areSameBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { visibleText } from '#base/strings/visible-text'
import { regions, type MetaView } from '#database/coordinator/meta/meta-table'
import { rangeContains } from '#database/model/key-range'
import { storeIdsOf, type RegionEntry } from '#database/model/region'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { Application } from '#tools/simulation/application/application'
import type { KeyValueOperation } from '#tools/simulation/client-history'
import type { CheckName } from '#tools/simulation/common/rules'
import { formatKeyValueOperation } from '#tools/simulation/linearizability/models/key-value'
import type { SimulatedCluster } from '../simulated-cluster'
import { ClientPool, FINAL_READ_TIMEOUT_MS, OPERATION_TIMEOUT_MS } from './client-pool'
import {
  KeyValueWorkload,
  type KeyRequest,
  type KeyValueResponse,
  type ScanPaging,
  type WrittenKey,
} from './key-value-workload'
import { markWrong, RequestLog } from './request-log'
import {
  TransactionWorkload,
  type AppendOptions,
  type TransactionalKey,
  type TransactionResult,
} from './transaction-workload'
import { VectorWorkload } from './vector-workload'
import { noSuchTable, splitPath, WorkloadTable } from './workload-table'

const RETRY_INTERVAL_MS = 300

/** A violation that the simulated clients have observed. */
export interface WorkloadViolation {
  readonly check: CheckName
  readonly text: Text
  /** The affected store, or 0 if the violation does not concern a single store. */
  readonly nodeId: number
  readonly regionId: number | undefined
}

export interface WorkloadOptions {
  /** The number of replicas of each table. By default, the client chooses. */
  readonly replicas: number | undefined
  /** Returns the added Engine for a new table, or undefined for RaftKvEngine. */
  readonly engineOf?: (isTransactional: boolean) => string | undefined
  /** The scheduler settings that {@link Workload.turnSchedulersOn} applies. */
  readonly scheduling: Readonly<Record<string, string>>
  /** Returns the metadata as the coordinators have it. */
  readonly metadata: () => MetaView | undefined
  /** Returns the GC safe point. Reads before it may be refused, because old versions are removed. */
  readonly safePoint: () => bigint
  readonly report: (violation: WorkloadViolation) => void
  /** Called for each key that a request names. */
  readonly onUse: (key: Uint8Array) => void
}

/** Returns whether two regions can merge: they are adjacent, and in the same partition. */
function areNeighbours(left: RegionEntry, right: RegionEntry): boolean {
  if (left.partitionId !== right.partitionId) return false
  return areSameBytes(left.range.start, right.range.end) || areSameBytes(left.range.end, right.range.start)
}

const duplicateTableError = (name: string): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', text('toolErrors.tableCreatedTwice', { name: visibleText(name) }))

/** The client side of a simulation: its clients, their tables and their requests. A path is `TABLE/KEY`. */
export class Workload {
  readonly clients: ClientPool
  readonly log: RequestLog
  readonly keyValues: KeyValueWorkload
  readonly transactions: TransactionWorkload
  readonly vectors: VectorWorkload
  readonly application: Application
  readonly #cluster: SimulatedCluster
  readonly #options: WorkloadOptions
  /** The tables by name. The value is undefined while a table is being created, and for vector tables. */
  readonly #tables = new Map<string, WorkloadTable | undefined>()

  constructor(cluster: SimulatedCluster, options: WorkloadOptions) {
    const { clock } = cluster.env
    const { safePoint, report } = options
    this.#cluster = cluster
    this.#options = options
    this.clients = new ClientPool(cluster)
    const events = () => cluster.simulation.clock.eventCount
    this.log = new RequestLog(events, (address, path) => ({
      storeId: cluster.host.nodes().find(({ serverAddress }) => serverAddress === address)?.nodeId,
      regionId: this.regionIdOf(path),
    }))
    const { clients, log } = this
    this.application = new Application(cluster, log, options.metadata)
    this.keyValues = new KeyValueWorkload({
      clients,
      log,
      clock,
      safePoint,
      events,
      report: (check, message, table, key) => {
        report({ check, text: message, nodeId: 0, regionId: this.regionIdOf(`${table.name}/${key}`) })
      },
    })
    this.transactions = new TransactionWorkload({
      clients,
      log,
      clock,
      safePoint,
      report: (check, message) => {
        report({ check, text: message, nodeId: 0, regionId: undefined })
      },
    })
    this.vectors = new VectorWorkload({
      clients,
      log,
      replicas: options.replicas,
      report: (check, message, path) => {
        report({ check, text: message, nodeId: 0, regionId: path === undefined ? undefined : this.regionIdOf(path) })
      },
    })
  }

  /** Returns whether a table was created and not dropped, so that clients can use it. */
  hasTable(name: string): boolean {
    return this.#tables.get(name) !== undefined || this.vectors.has(name)
  }

  /** Creates a table. Returns the error if that fails. */
  async createTable(
    name: string,
    partitions: number,
    { isTransactional = false } = {},
  ): Promise<SandboxError | undefined> {
    if (this.#tables.has(name)) return duplicateTableError(name)
    this.#tables.set(name, undefined)
    const { client } = this.clients.next()
    try {
      const table = await client.tables.create({
        name,
        partitions,
        replicas: this.#options.replicas,
        engine: this.#options.engineOf?.(isTransactional),
        ...(isTransactional && { namespace: 'x' }),
      })
      this.#tables.set(name, new WorkloadTable(name, table, client.tables.keys(table), this.#options.onUse))
      return undefined
    } catch (thrown) {
      // Whether the table exists is unknown, so no client uses it.
      if (!SandboxError.is(thrown)) throw thrown
      return thrown
    }
  }

  /** Creates a vector table. @throws SandboxError if that fails */
  async createVectorTable(name: string, partitions: number): Promise<void> {
    if (this.#tables.has(name)) throw duplicateTableError(name)
    this.#tables.set(name, undefined)
    await this.vectors.create(name, partitions)
  }

  /** Drops a table. Returns the error if that fails, but throws it for a vector table. */
  async drop(name: string): Promise<SandboxError | undefined> {
    if (this.vectors.has(name)) {
      this.#tables.delete(name)
      return this.vectors.drop(name).then(() => undefined)
    }
    const workloadTable = this.#tables.get(name)
    if (workloadTable === undefined) return noSuchTable(name)
    this.#tables.delete(name)
    workloadTable.isDropped = true
    try {
      await this.clients.next().client.tables.drop(workloadTable.table)
      return undefined
    } catch (thrown) {
      // The coordinators may still drop it. No key of it is read again.
      if (!SandboxError.is(thrown)) throw thrown
      return thrown
    }
  }

  /** Sends a request for the key at a path. Returns the response, or the error if there is none. */
  async send(path: string, input: KeyRequest['input']): Promise<KeyValueResponse | SandboxError> {
    const [name, key] = splitPath(path)
    const table = this.#tables.get(name)
    return table === undefined ? noSuchTable(name) : this.keyValues.send({ table, key, input })
  }

  /** Sends writes of one kind as a batch, skipping those whose table does not exist. */
  async sendBatch(requests: ReadonlyArray<readonly [path: string, input: KeyRequest['input']]>): Promise<unknown> {
    const found = requests.flatMap(([path, input]) => {
      const [name, key] = splitPath(path)
      const table = this.#tables.get(name)
      return table === undefined ? [] : [{ table, key, input }]
    })
    return found.length === 0 ? noSuchTable(splitPath(requests[0]?.[0] ?? '')[0]) : this.keyValues.sendBatch(found)
  }

  /** Reads the keys at several paths, with one request per region. */
  async batchGet(paths: readonly string[]): Promise<unknown> {
    const keys: WrittenKey[] = []
    for (const [name, key] of [...new Set(paths)].map(splitPath)) {
      const table = this.#tables.get(name)
      if (table === undefined) return noSuchTable(name)
      keys.push({ table, key })
    }
    return this.keyValues.batchGet(keys)
  }

  async scan(start: string, end: string, paging: ScanPaging): Promise<unknown> {
    const [table, keys] = this.#locateRange(start, end)
    return table === undefined ? noSuchTable(splitPath(start)[0]) : this.keyValues.scan(table, keys, paging)
  }

  async deleteRange(start: string, end: string): Promise<unknown> {
    const [table, keys] = this.#locateRange(start, end)
    return table === undefined ? noSuchTable(splitPath(start)[0]) : this.keyValues.deleteRange(table, keys)
  }

  /** Reads the value that a key had `ageMs` ago. */
  async getAsOf(path: string, ageMs: number): Promise<unknown> {
    const [name, key] = splitPath(path)
    const table = this.#tables.get(name)
    return table === undefined ? noSuchTable(name) : this.keyValues.getAsOf(table, key, ageMs)
  }

  /** Reads all keys of all tables, and returns the keys whose reads got no answer. */
  async readAll(): Promise<readonly string[]> {
    const unansweredPaths: string[] = []
    for (const [name, table] of this.#tables) {
      if (table === undefined) continue
      for (const key of table.used.keys()) {
        const response = await this.keyValues.send(
          { table, key, input: (name) => ({ kind: 'get', key: name }) },
          FINAL_READ_TIMEOUT_MS,
        )
        if (SandboxError.is(response)) unansweredPaths.push(`${name}/${key}`)
      }
      const scanResult =
        table.used.size > 0 ? await this.keyValues.scan(table, [], { timeoutMs: FINAL_READ_TIMEOUT_MS }) : undefined
      if (!SandboxError.is(scanResult)) continue
      const message = text('violations.scanFails', { table: name, reason: scanResult.fullText })
      this.#options.report({ check: 'complete-scans', text: message, nodeId: 0, regionId: undefined })
    }
    return unansweredPaths
  }

  /** Returns the path of one key in each region that clients have used: the one whose first use was last. */
  onePathPerRegion(): readonly string[] {
    const paths = [...this.#tables].flatMap(([name, table]) =>
      [...(table?.used.keys() ?? [])].map((key) => `${name}/${key}`),
    )
    return [...new Map(paths.map((path) => [this.regionIdOf(path), path])).values()]
  }

  /** Writes and reads a key, in a transaction if its table is for those. Returns the error if that fails. */
  async writeAndRead(path: string, value: string): Promise<unknown> {
    if (!this.transactions.uses(path)) {
      const result = await this.send(path, (key) => ({ kind: 'put', key, value }))
      return SandboxError.is(result) ? result : this.send(path, (key) => ({ kind: 'get', key }))
    }
    return this.append(value, [path]).catch((thrown: unknown) => {
      if (SandboxError.is(thrown) && thrown.code !== 'INTERNAL') return thrown
      throw thrown
    })
  }

  /** Appends a value to lists in one transaction. With `calls`, the client dies after that many calls. */
  async append(
    value: string,
    paths: readonly string[],
    { calls, ...options }: AppendOptions & { readonly calls?: number } = {},
  ): Promise<TransactionResult> {
    const keys = this.#transactionalKeys(paths)
    if (SandboxError.is(keys)) return keys
    const mayDie = calls !== undefined
    const { client, process } = mayDie ? this.clients.create(`client of ${value}`, calls) : this.clients.next()
    return await this.transactions.append(client, value, keys, { ...options, mayDie: mayDie || process !== undefined })
  }

  /** Reads several keys in one transaction. With `rereadAfterMs`, it reads them again after that time. */
  async readInTransaction(paths: readonly string[], rereadAfterMs?: number): Promise<TransactionResult> {
    const keys = this.#transactionalKeys(paths)
    if (SandboxError.is(keys)) return keys
    return await this.transactions.read(this.clients.next().client, keys, rereadAfterMs)
  }

  /** Reads the keys in this many transactions, one after the other. Ends early if their table does not exist. */
  async readRepeatedly(paths: readonly string[], count: number): Promise<void> {
    for (let remaining = count; remaining > 0; remaining -= 1) {
      // Without a table, reads cause no events, so the limit of events would not end them.
      if (SandboxError.is(this.#transactionalKeys(paths))) return
      await this.readInTransaction(paths)
    }
  }

  /** Reads a whole table in one transaction. */
  async readTable(name: string): Promise<TransactionResult> {
    const table = this.#tables.get(name)
    if (table === undefined) return noSuchTable(name)
    return await this.transactions.readAll(this.clients.next().client, table)
  }

  /** Checks the key-value history for linearizability, and then the moments of scans. Reports the first violation. */
  checkLinearizability(): void {
    const violation = this.keyValues.findViolation()
    const { blocked, lastWrite } = violation ?? {}
    // The checker gives up on a key with too many concurrent requests, which is no defect of the cluster.
    if (violation === undefined || blocked === undefined) return this.keyValues.checkMoments()
    const path = this.#pathOfHistoryKey(blocked.input.key)
    const origin = blocked.outcome === 'known' ? this.keyValues.originOf(blocked.returnedAt) : undefined
    const lastWriteOrigin = lastWrite && this.keyValues.originOf(lastWrite.returnedAt)
    if (origin !== undefined) markWrong(origin.request, blocked)
    if (lastWriteOrigin !== undefined) lastWriteOrigin.request.mark = 'missed'
    const node = this.#cluster.host.nodes().find(({ serverAddress }) => serverAddress === origin?.from)
    // The region may have split since the answer.
    const regionId = origin?.request.regionId ?? this.regionIdOf(path)
    const check: CheckName =
      blocked.input.kind === 'get' && blocked.input.isScanned === true ? 'complete-scans' : 'linearizability'
    const found = { check, nodeId: node?.nodeId ?? 0, regionId }
    const operation = this.#describeOperation(blocked)
    if (origin === undefined || node === undefined || regionId === undefined) {
      this.#options.report({ ...found, text: text('violations.noOrder', { client: blocked.client, operation }) })
      return
    }
    const response = { store: node.name, region: regionId, client: blocked.client, event: origin.event, operation }
    const since = lastWriteOrigin?.event
    this.#options.report({
      ...found,
      text:
        lastWrite === undefined || since === undefined
          ? text('violations.noOrderAt', response)
          : text('violations.noOrderSince', { ...response, write: this.#describeOperation(lastWrite), since }),
    })
  }

  /** Describes an operation with the path of its key, instead of the key's name in the history. */
  #describeOperation({ input, ...operation }: KeyValueOperation): string {
    return formatKeyValueOperation({ ...operation, input: { ...input, key: this.#pathOfHistoryKey(input.key) } })
  }

  /** Converts a name from {@link WorkloadTable.historyKey} to a path with the table's name. */
  #pathOfHistoryKey(historyKey: string): string {
    const [id, key] = splitPath(historyKey)
    const [name] = [...this.#tables].find(([, workloadTable]) => String(workloadTable?.table.tableId) === id) ?? []
    return `${name ?? id}/${key}`
  }

  /** Checks that the recovered cluster runs transactions, and that all earlier ones kept snapshot isolation. */
  checkTransactions(): Promise<void> {
    return this.transactions.check(this.clients.next().client, (path) => this.hasTable(splitPath(path)[0]))
  }

  async turnSchedulersOn(): Promise<void> {
    await this.clients.next().client.scheduling.configure(this.#options.scheduling)
  }

  /** Splits the region of a key at that key. */
  async split(path: string): Promise<void> {
    const splitKey = this.encodePath(path)
    if (splitKey === undefined) return
    await this.#retryWhileRefused(() =>
      this.clients.next().client.regions.split(splitKey, { timeoutMs: OPERATION_TIMEOUT_MS }),
    )
  }

  /** Merges a key's region with a neighbour. Without a path, it takes any region that has a neighbour. */
  merge(path?: string): Promise<void> {
    return this.#retryWhileRefused(() => this.#mergeOnce(path))
  }

  /** Moves the oldest replica of a key's region to a store. */
  move(path: string, storeId: number): Promise<void> {
    return this.#retryWhileRefused(() => this.#moveOnce(path, storeId))
  }

  /** Retries a change of a region while it is refused, often because another one has not ended. */
  async #retryWhileRefused(change: () => Promise<unknown>): Promise<void> {
    const { clock } = this.#cluster.env
    const deadlineMs = clock.monotonicMs() + OPERATION_TIMEOUT_MS
    for (;;) {
      try {
        await change()
        return
      } catch (thrown) {
        if (!SandboxError.is(thrown, 'DINGODB_ERROR') || clock.monotonicMs() >= deadlineMs) throw thrown
        await clock.sleep(RETRY_INTERVAL_MS)
      }
    }
  }

  async #mergeOnce(path?: string): Promise<void> {
    const allRegions = this.#options.metadata()?.list(regions) ?? []
    const region = path === undefined ? undefined : this.#regionOf(path)
    const sources = path === undefined ? allRegions.toReversed() : region === undefined ? [] : [region]
    for (const source of sources) {
      const neighbour = allRegions.find((other) => areNeighbours(source, other))
      if (neighbour === undefined) continue
      const ids = [source.id, neighbour.id] as const
      await this.clients.next().client.regions.merge(...ids, { timeoutMs: OPERATION_TIMEOUT_MS })
      return
    }
  }

  async #moveOnce(path: string, storeId: number): Promise<void> {
    const region = this.#regionOf(path)
    const [, ...remainingStoreIds] = region === undefined ? [] : storeIdsOf(region)
    if (region === undefined || remainingStoreIds.includes(storeId)) return
    const newStoreIds = [...remainingStoreIds, storeId]
    await this.clients.next().client.regions.setStores(region.id, newStoreIds, { timeoutMs: OPERATION_TIMEOUT_MS })
  }

  /** Returns the region that holds a key, according to the coordinators. */
  regionIdOf(path: string): number | undefined {
    return this.#regionOf(path)?.id
  }

  #transactionalKeys(paths: readonly string[]): readonly TransactionalKey[] | SandboxError {
    const keys: TransactionalKey[] = []
    for (const path of paths) {
      const [name, key] = splitPath(path)
      const table = this.#tables.get(name)
      if (table === undefined) return noSuchTable(name)
      keys.push({ path, key: table.use(key) })
      // Appends also write and delete the row after each list.
      this.#options.onUse(keyAfter(table.encode(key)))
    }
    return keys
  }

  /** Splits two paths into their table and keys. The table is undefined if it does not exist or the paths disagree. */
  #locateRange(start: string, end: string): readonly [WorkloadTable | undefined, readonly [string, string]] {
    const [startTable, startKey] = splitPath(start)
    const [endTable, endKey] = splitPath(end)
    return [startTable === endTable ? this.#tables.get(startTable) : undefined, [startKey, endKey]]
  }

  /** Returns the key at `TABLE/KEY` as the cluster has it, or undefined if there is no such table. */
  encodePath(path: string): Uint8Array | undefined {
    const [name, key] = splitPath(path)
    return this.#tables.get(name)?.encode(key) ?? this.vectors.encode(path) ?? this.application.encodePath(path)
  }

  #regionOf(path: string): RegionEntry | undefined {
    const encodedKey = this.encodePath(path)
    if (encodedKey === undefined) return undefined
    return this.#options
      .metadata()
      ?.list(regions)
      .find(({ range }) => rangeContains(range, encodedKey))
  }
}
