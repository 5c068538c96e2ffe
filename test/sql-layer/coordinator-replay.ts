import { fromJson, toJson, type DescMethodUnary, type JsonObject, type JsonValue } from '@bufbuild/protobuf'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaService } from '#proto/dingodb/meta_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { errorOf, SimulatedCoordinators } from '../database/coordinator/support/simulated-cluster'
import { startWithStores } from '../database/coordinator/support/table-requests'
import { MissingCoordinatorCalls, type CoordinatorCall } from './missing-coordinator-calls'
import { differenceInAnswer, nameOf, type RecordedCall } from './recorded-calls'
import type { Report } from './report'

const coordinator = CoordinatorService.method
const meta = MetaService.method

/** The calls of the SQL layer that the sandbox serves. `GetRegionMap` is missing: a recording does not show all regions. */
const replayed = new Set([
  ...['TsoService', 'GetCoordinatorMap', 'GetStoreMap', 'UpdateGCSafePoint'],
  ...['CreateRegion', 'QueryRegion', 'ScanRegions', 'DropRegion'],
  ...['CreateAutoIncrement', 'GenerateAutoIncrement', 'DeleteAutoIncrement'],
])

/** Times, addresses, epochs, and what depends on the moment. */
const IGNORED = [
  ...['response_info', 'version', 'state', 'status', 'errmsg', 'host', 'port', 'leader'],
  ...['epoch', 'region_epoch', 'create_timestamp', 'last_seen_timestamp'],
]
const IGNORED_IN = new Map<DescMethodUnary, readonly string[]>([
  [coordinator.getCoordinatorMap, ['coordinator_locations']],
  [coordinator.getStoreMap, ['id']],
  [coordinator.queryRegion, ['id', 'name', 'store_id', 'leader_store_id', 'metrics']],
  [meta.tsoService, ['start_timestamp']],
])

const STORE_COUNT = 3

/** Repeats the calls to coordinators and compares the answers. */
export async function replayCoordinatorCalls(
  calls: readonly RecordedCall[],
  report: Report,
  { changesLeader = false } = {},
): Promise<void> {
  const cluster = new SimulatedCoordinators(1)
  const stores = await startWithStores(cluster, STORE_COUNT)
  const ofCoordinators = calls.filter(({ method }) => method.parent !== StoreService)
  const replay = new CoordinatorReplay(cluster, ofCoordinators)
  for (const [position, call] of ofCoordinators.entries()) {
    if (changesLeader && position === Math.floor(ofCoordinators.length / 2)) await changeLeader(cluster)
    if (!replayed.has(call.method.name)) {
      report.skip(call.method.name)
      continue
    }
    await replay.prepare(call)
    await report.check('calls to coordinators', call.statement, nameOf(call), async () =>
      replay.differenceIn(call, await cluster.settled(replay.send(call))),
    )
  }
  for (const store of stores) store.stop()
  await cluster.settled(cluster.stopAll())
}

async function changeLeader(cluster: SimulatedCoordinators): Promise<void> {
  const leader = await cluster.leader()
  const next = cluster.members.find(({ id }) => id !== leader)?.id ?? 0
  await cluster.settled(cluster.raftNode(leader).transferLeadership(next))
}

class CoordinatorReplay {
  readonly #cluster: SimulatedCoordinators
  readonly #missing: MissingCoordinatorCalls
  /** Our ids of regions by the recorded ones. */
  readonly #ownIds = new Map<JsonValue, JsonValue | undefined>()

  constructor(cluster: SimulatedCoordinators, calls: readonly RecordedCall[]) {
    this.#cluster = cluster
    this.#missing = new MissingCoordinatorCalls(calls)
  }

  /** Makes up for calls that the recording lacks. */
  async prepare(call: RecordedCall): Promise<void> {
    for (const missing of this.#missing.before(call)) {
      const found = await this.#cluster.settled(this.send(missing))
      this.#withOwnIds(missing.answer, found)
    }
  }

  /** Repeats calls if the leader has changed. */
  async send({ method, request: recorded }: Omit<CoordinatorCall, 'answer'>): Promise<JsonObject> {
    for (;;) {
      const request = fromJson(method.input, this.#ownRequest(recorded))
      const leader = this.#cluster.members.find(({ id }) => this.#cluster.node(id).isLeader)
      const answer = await this.#cluster.raw(leader?.id ?? 22_001, method, request, { untimed: true })
      const errno = errorOf(answer)?.errcode ?? Errno.OK
      if (errno !== Errno.ERAFT_NOTLEADER)
        return toJson(method.output, answer, { useProtoFieldName: true }) as JsonObject
      await this.#cluster.simulation.clock.sleep(100)
    }
  }

  differenceIn(call: RecordedCall, found: JsonObject): string | undefined {
    const answer = this.#withOwnIds(call.answer, found) as JsonObject
    return differenceInAnswer({ ...call, answer }, found, new Set([...IGNORED, ...(IGNORED_IN.get(call.method) ?? [])]))
  }

  #ownRequest(recorded: JsonObject): JsonObject {
    return JSON.parse(JSON.stringify(recorded), (name, value: JsonValue) =>
      name === 'region_id' ? (this.#ownIds.get(value) ?? value) : value,
    ) as JsonObject
  }

  /** A recorded id must always mean the same one of ours. */
  #withOwnIds(recorded: JsonValue, ours: JsonValue | undefined): JsonValue {
    if (recorded === null || typeof recorded !== 'object') return recorded
    const own = (ours ?? {}) as JsonObject
    const entries = Object.entries(recorded).map(([name, value]: [string, JsonValue]) => {
      if (name !== 'region_id') return [name, this.#withOwnIds(value, own[name])] as const
      if (!this.#ownIds.has(value)) this.#ownIds.set(value, own[name])
      return [name, this.#ownIds.get(value)] as const
    })
    return (Array.isArray(recorded) ? entries.map(([, value]) => value) : Object.fromEntries(entries)) as JsonValue
  }
}
