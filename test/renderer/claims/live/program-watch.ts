import { bytesToHex } from '#base/bytes/hex'
import { firstIf } from '#base/collections'
import type { Simulation } from '#base/env/simulated'
import type { NodeHooks } from '#database/cluster/node/node-platform'
import { regions as regionTable } from '#database/coordinator/meta/meta-table'
import { decodeValue, decodeVersionKey, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { decodeLock, decodeWrite } from '#database/engine/transactions/transaction-records'
import { formatEpoch } from '#database/model/epoch'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { storeIdsOf, usesRaft } from '#database/model/region'
import { unpackHeartbeats } from '#database/raft/node/heartbeat-batcher'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { PutOperation, RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import type { CallContext } from '#database/rpc/call'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { wrapChannels, type RpcChannels } from '#database/rpc/rpc-channel'
import { StoreNode } from '#database/store/store-node'
import type { TraceController } from '#database/tracing/controller/trace-controller'
import { Errno } from '#proto/dingodb/error_pb'
import { Op, StoreService } from '#proto/dingodb/store_pb'
import { userKeyText, type TableNames } from '#tools/inspection/keys/key-view'
import { rowTextOf } from '#tools/inspection/keys/row-text'
import { ClusterMonitor } from '#tools/simulation/cluster/checks/cluster-monitor'
import type { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { RunTrace } from '#tools/simulation/run-trace'
import { RunWatch } from '../run-watch'
import type { History } from '../true-run'
import type { TrueCall, TrueProgram, TrueRegion, TrueRow } from './true-program'

interface Pair {
  readonly key: Uint8Array
  readonly value?: Uint8Array
}

/** The fields of all requests and responses of a store that claims need. */
interface StoreMessage {
  readonly context?: { readonly regionEpoch?: { readonly version?: bigint } }
  readonly key?: Uint8Array
  readonly keys?: readonly Uint8Array[]
  readonly kv?: Pair
  readonly mutations?: readonly Pair[]
  readonly value?: Uint8Array
  readonly error?: { readonly errcode: Errno }
  readonly txnResult?: object
}

/** A store changes its regions right after it has written them. */
const AFTER_WRITE_US = 100

const textOf = (key: Uint8Array, value: Uint8Array, tables: TableNames) =>
  value.length === 0 ? '' : rowTextOf({ key, value }, tables, false).value
const rangeInHex = ({ start, end }: KeyRange) => `${bytesToHex(start)}-${bytesToHex(end)}`

/** Finds out what really happens behind Live: in Raft, in the raw engines, and between clients and stores. */
export class ProgramWatch {
  readonly truth: TrueProgram
  readonly #simulation: Simulation
  readonly #cluster: () => SimulatedCluster
  readonly #raft = new RunWatch()
  readonly #nodes: ClusterMonitor
  #state = ''
  #clients = 0
  #writtenAt = 0

  /** @param cluster is asked only once it runs */
  constructor(simulation: Simulation, cluster: () => SimulatedCluster) {
    this.#simulation = simulation
    this.#cluster = cluster
    const { clock } = simulation
    const run = this.#raft.follow({
      get cluster() {
        return cluster()
      },
      get event() {
        return clock.nowUs
      },
    })
    const histories = { map: [], request: [], pauses: [], isFrozen: [] }
    this.truth = {
      ...run,
      ...histories,
      epochMs: clock.epochMs,
      delays: [],
      requests: new Map(),
      stages: new Map(),
      rows: new Map(),
      rowsWithoutRaft: new Map(),
      regions: new Map(),
      calls: [],
      otherCalls: [],
      commands: [],
      lookUps: [],
      heartbeats: [],
    }
    const sent = this.#raft.sent.bind(this.#raft)
    this.#raft.sent = (from, to, message) => {
      sent(from, to, message)
      if (message.kind !== 'heartbeats') return
      for (const { regionId } of unpackHeartbeats(from, to, message))
        this.truth.heartbeats.push({ at: this.#now, regionId })
    }
    this.#nodes = new ClusterMonitor(new RunTrace(clock, undefined), {}, { observer: this.#raft })
  }

  hooks(nodeId: number, isCurrent: () => boolean): NodeHooks {
    const { clock, random } = this.#simulation
    const control = {
      clock,
      nodeClock: this.#cluster().machine(nodeId).clock,
      random: random.fork('claims'),
      faults: () => ({ delay: [0, 0] as const, loss: 0, duplicate: 0, reorder: 0 }),
      takePlannedFault: () => undefined,
      applyDelayMs: () => 0,
      readDelayMs: () => 0,
      durableNames: (directory: string) => this.#cluster().machine(nodeId).disk.durableNames(directory),
    }
    return this.#nodes.hooks(nodeId, isCurrent, control, (node) => {
      if (!(node.role instanceof StoreNode)) return
      this.#watchRows(nodeId, node.role, isCurrent)
      this.#watchRefusals(nodeId, node.role)
      node.raftManager.onEvent(({ event }) => event.kind === 'changed' && isCurrent() && this.settled())
    })
  }

  nameRowsBy(tables: TableNames): void {
    this.#raft.tables = tables
  }

  ended(nodeId: number): void {
    this.#nodes.nodeEnded(nodeId)
  }

  /** For one client. Notes the calls of its traced requests. */
  channels(channels: RpcChannels): RpcChannels {
    const client = (this.#clients += 1)
    return wrapChannels(channels, (channel) => async (method, request, options) => {
      // The debugger uses the same client for QueryRegion.
      if (method.name === 'ScanRegions') this.truth.lookUps.push({ at: this.#now, client })
      const traceId = options?.traceId
      if (traceId === undefined && method.parent === StoreService) this.truth.otherCalls.push({ at: this.#now })
      if (traceId === undefined || method.parent !== StoreService) return channel.unary(method, request, options)
      const store = this.#cluster()
        .host.nodes()
        .find(({ serverAddress }) => serverAddress === channel.address)
      const call: TrueCall = {
        at: this.#now,
        traceId,
        method: method.name,
        storeId: store?.nodeId ?? 0,
        client,
        version: Number((request as StoreMessage).context?.regionEpoch?.version ?? 0),
        rows: rowsOf(request as StoreMessage, this.#raft.tables),
      }
      this.truth.calls.push(call)
      try {
        const response = await channel.unary(method, request, options)
        call.end = {
          at: this.#now,
          isAnswered: true,
          ...answerOf(request as StoreMessage, response as StoreMessage, this.#raft.tables),
        }
        return response
      } finally {
        call.end ??= { at: this.#now, isAnswered: false }
      }
    })
  }

  /** Call it after each event. */
  settled(): void {
    // Most events are heartbeats, and a look at everything would take longer than they do.
    let state = ''
    for (const { raftManager } of this.#nodes.nodes.values()) {
      for (const { lastStatus, log: stored } of raftManager.nodes) {
        const { role, term, vote, log } = lastStatus
        state += [
          role,
          term,
          vote,
          log.firstIndex + log.lastIndex + log.committedIndex + log.appliedIndex + stored.savedIndex,
        ].join()
      }
    }
    if (state !== this.#state || this.#now <= this.#writtenAt + AFTER_WRITE_US) this.look()
    this.#state = state
  }

  /** Notes the state of all stores. */
  look(): void {
    this.#raft.settled()
    for (const byStore of [this.truth.nodes, ...this.truth.replicas.values()])
      for (const history of byStore.values()) separateLastStates(history)
    const map = this.#nodes.metadata?.state.list(regionTable).map((entry) => {
      const { id, state, epoch, range } = entry
      return [id, { state, epoch: formatEpoch(epoch), range: rangeInHex(range), storeIds: storeIdsOf(entry) }] as const
    })
    if (map !== undefined) this.#note(this.truth.map, Object.fromEntries(map))
    for (const [nodeId, { role }] of this.#nodes.nodes) {
      if (!(role instanceof StoreNode)) continue
      const regions = role.regions.list().map((region): [number, TrueRegion] => {
        const { id, state, epoch, range, recordEpoch, storeEngine } = region
        return [
          id,
          {
            state,
            engine: region.addedEngine ?? storeEngine,
            version: epoch.version,
            epoch: formatEpoch(epoch),
            recordEpoch,
            range: rangeInHex(range),
          },
        ]
      })
      const history = historyIn(this.truth.regions, nodeId)
      // A record can pass several states within one event. Each gets a microsecond, so that claims see it.
      this.#note(history, Object.fromEntries(regions), Math.max(this.#now, (history.at(-1)?.at ?? 0) + 1))
    }
  }

  /** Breakpoints also trace the requests of other clients, which are left out. */
  followRequests(controller: TraceController): void {
    let traceId: string | undefined
    const note = () => this.#debuggerChanged(controller, traceId)
    const noteLast = async <Started extends { readonly traceId: string }>(starting: Promise<Started>) => {
      const started = await starting
      traceId = started.traceId
      note()
      return started
    }
    const run = controller.run.bind(controller)
    const runWork = controller.runWork.bind(controller)
    controller.run = (...given) => noteLast(run(...given))
    controller.runWork = (...given) => noteLast(runWork(...given))
    controller.onState(note)
    controller.onProgress(note)
    // The controller hears of the end only through the log, which may be delayed.
    this.#cluster().host.log.onEvent(({ body, atMs }) => {
      if (body.kind !== 'ended') return
      for (const history of [this.truth.request, this.truth.requests.get(body.traceId) ?? []]) {
        const earlier = history.at(-2)
        const last = history.at(-1)
        const at = Math.max(earlier?.at ?? 0, Math.round((atMs - this.truth.epochMs) * 1000))
        if (last?.value?.traceId === body.traceId) history.splice(-1, 1, { ...last, at: Math.min(at, last.at) })
      }
    })
  }

  #debuggerChanged(controller: TraceController, lastId: string | undefined): void {
    const { pauses, isFrozen, traces } = controller.state
    const { truth } = this
    this.#note(truth.isFrozen, isFrozen)
    this.#note(
      truth.pauses,
      pauses.map(({ stage, nodeId }) => ({ stage, nodeId })),
    )
    for (const { traceId, operation, durationMs, error, stageCount } of traces) {
      const request = { traceId, operation, durationMs, error: error?.code }
      if (traceId === lastId) this.#note(truth.request, request)
      else if (!truth.requests.has(traceId)) continue
      this.#note(historyIn(truth.requests, traceId), request)
      if (truth.stages.get(traceId)?.length === stageCount) continue
      const stages = controller.trace(traceId).stages.map(({ stage, nodeId }) => ({ stage, nodeId }))
      truth.stages.set(traceId, stages)
    }
  }

  get #now(): number {
    return this.#simulation.clock.nowUs
  }

  #note<Value>(history: History<Value>, value: Value, at = this.#now): void {
    if (JSON.stringify(value) !== JSON.stringify(history.at(-1)?.value)) history.push({ at, value })
  }

  #watchRefusals(storeId: number, store: StoreNode): void {
    type Handler = (request: unknown, context: CallContext) => unknown
    const watched =
      (handler: Handler): Handler =>
      (request, context) => {
        const call = this.truth.calls.findLast((each) => each.traceId === context.traceId && each.storeId === storeId)
        const response = handler(request, context)
        const note = (errno: Errno | undefined) => call && errno && (call.storeRefusal = Errno[errno])
        Promise.resolve(response).then(
          (message) => note((message as StoreMessage).error?.errcode),
          (thrown: unknown) => note(errnoOf(thrown)),
        )
        return response
      }
    const registerServices = store.registerServices.bind(store)
    store.registerServices = (ports) => {
      const add = ports.server.add.bind(ports.server)
      ports.server.add = (service, handlers) => {
        if (service.typeName !== StoreService.typeName) return add(service, handlers)
        const entries = Object.entries(handlers).map(([name, handler]) => [name, watched(handler as Handler)])
        return add(service, Object.fromEntries(entries) as typeof handlers)
      }
      registerServices(ports)
    }
  }

  /** It follows the writes of each engine, and reads all rows again after a start, a snapshot or a removal. */
  #watchRows(storeId: number, store: StoreNode, isCurrent: () => boolean): void {
    for (const rawEngine of store.storage.rawEngines()) {
      const rows = new Map<string, TrueRow>()
      const apply = (operations: readonly RawWriteOperation[]) => {
        if (!isCurrent()) return
        this.#writtenAt = this.#now
        const { tables } = this.#raft
        for (const operation of operations) applyTo(rows, operation, tables)
        if (rawEngine === store.options.rawEngine)
          this.#note(historyIn(this.truth.rows, storeId), namedRows(rows, tables))
        for (const region of store.regions.list()) {
          if (usesRaft(region) || store.storage.rawEngineOf(region) !== rawEngine) continue
          this.#note(historyIn(this.truth.rowsWithoutRaft, region.id), namedRows(rows, tables, region.range))
        }
      }
      const readAgain = async () => {
        try {
          const stored = await storedVersions(rawEngine)
          rows.clear()
          apply(stored)
        } catch (thrown) {
          if (isCurrent()) throw thrown
        }
      }
      let reading = readAgain()
      const write = rawEngine.write.bind(rawEngine)
      rawEngine.write = async (batch, options) => {
        if (batch.operations.every(({ columnFamily }) => columnFamily === 'meta')) this.look()
        await write(batch, options)
        await reading
        if (batch.operations.some(removesVersions)) await (reading = readAgain())
        else apply(batch.operations.toSorted(firstIf(({ columnFamily }) => columnFamily === 'data')))
      }
      const ingestRange = rawEngine.ingestRange.bind(rawEngine)
      rawEngine.ingestRange = (...given) => ingestRange(...given).finally(() => (reading = readAgain()))
    }
    // The rows of MemEngine are gone before the first write.
    for (const [regionId, { engine }] of Object.entries(this.truth.regions.get(storeId)?.at(-1)?.value ?? {})) {
      if (engine === 'STORE_ENG_MEMORY') this.#note(historyIn(this.truth.rowsWithoutRaft, Number(regionId)), {})
    }
  }
}

/** A node or a replica can pass several states within one event, which Live shows. Each gets a time, so that claims see it. */
function separateLastStates(history: History<unknown>): void {
  const older = history.at(-3)
  const earlier = history.at(-2)
  const last = history.at(-1)
  if (earlier === undefined || earlier.at !== last?.at) return
  history.splice(-2, 1, { ...earlier, at: (Math.max(older?.at ?? 0, last.at - 1) + last.at) / 2 })
}

const removesVersions = ({ kind, columnFamily }: RawWriteOperation) =>
  kind !== 'put' && (columnFamily === 'default' || columnFamily === 'write')

/** Returns the writes that lead to an engine's rows: the oldest version first, and the locks last. */
async function storedVersions(rawEngine: RawEngine): Promise<readonly RawWriteOperation[]> {
  const stored: PutOperation[] = []
  for (const columnFamily of rawEngine.columnFamilies.filter((name) => /^(?:default|data|write|lock)$/.test(name))) {
    for await (const pair of rawEngine.iterate({ columnFamily })) stored.push({ kind: 'put', columnFamily, ...pair })
  }
  return stored
    .sort((one, other) => Number(versionTimestamp(one.key) - versionTimestamp(other.key)))
    .sort(firstIf(({ columnFamily }) => columnFamily !== 'lock'))
}

/** @param range undefined for all rows */
function namedRows(rows: ReadonlyMap<string, TrueRow>, tables: TableNames, range?: KeyRange): Record<string, TrueRow> {
  const named: Record<string, TrueRow> = {}
  for (const [hex, row] of rows) {
    const key = Buffer.from(hex, 'hex')
    if (range === undefined || rangeContains(range, key)) named[userKeyText(key, tables)] = row
  }
  return named
}

/** @param rows by their keys in hex */
function applyTo(rows: Map<string, TrueRow>, operation: RawWriteOperation, tables: TableNames): void {
  if (operation.columnFamily === 'meta' || !('key' in operation)) return
  const key = bytesToHex(decodeVersionKey(operation.key))
  const change = (fields: TrueRow) => rows.set(key, { ...rows.get(key), ...fields })
  const named = (value: Uint8Array) => textOf(operation.key, value, tables)
  const shortOrLong = (value: Uint8Array) => named(value) || (rows.get(key)?.longValue ?? '')
  if (operation.kind === 'delete') {
    if (operation.columnFamily === 'lock') change({ lock: undefined })
  } else if (operation.columnFamily === 'data') {
    change({ longValue: named(operation.value) })
  } else if (operation.columnFamily === 'lock') {
    const { primaryLock, shortValue } = decodeLock(operation.value)
    change({ lock: { primary: userKeyText(primaryLock, tables), value: shortOrLong(shortValue) } })
  } else if (operation.columnFamily === 'write') {
    const { op, shortValue } = decodeWrite(operation.value)
    const committedAtMs = timestampWallMs(versionTimestamp(operation.key))
    if (op === Op.Put || op === Op.Delete)
      change({ value: op === Op.Put ? shortOrLong(shortValue) : undefined, committedAtMs, longValue: undefined })
  } else {
    const { kind, value } = decodeValue(operation.value)
    change({ value: kind === 'delete' ? undefined : named(value) })
  }
}

function rowsOf({ key, keys = [], kv, mutations = [] }: StoreMessage, tables: TableNames): TrueCall['rows'] {
  const pairs: readonly Pair[] = [
    ...[...(key ? [key] : []), ...keys].map((each) => ({ key: each })),
    ...[kv ?? []].flat(),
    ...mutations,
  ]
  return Object.fromEntries(
    pairs.map((pair) => [userKeyText(pair.key, tables), pair.value && textOf(pair.key, pair.value, tables)]),
  )
}

function answerOf({ key }: StoreMessage, { error, txnResult, value }: StoreMessage, tables: TableNames) {
  if (error !== undefined && error.errcode !== Errno.OK) return { refusal: Errno[error.errcode] }
  if ([txnResult ?? []].flat().length > 0) return { refusal: 'conflict' }
  return key === undefined || value === undefined ? {} : { value: textOf(key, value, tables) }
}

function historyIn<Id, Value>(histories: Map<Id, History<Value>>, id: Id): History<Value> {
  const history = histories.get(id) ?? []
  histories.set(id, history)
  return history
}
