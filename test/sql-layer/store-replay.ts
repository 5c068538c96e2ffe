import { fromJson, toJson, type JsonObject, type JsonValue } from '@bufbuild/protobuf'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { plainRangeOf } from '#database/store/service/request-checks'
import { RangeWithOptionsSchema } from '#proto/dingodb/common_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import {
  REGION_ID,
  STORE_ID,
  storeUnderTest,
  type StoreUnderTest,
} from '../database/store/service/support/store-under-test'
import { testRegion } from '../database/store/service/support/test-region'
import { putCommitted } from '../support/fake-dingodb/recorded-data'
import { bytesFromBase64, KnownValues, RecordedVersions, type RecordedPair } from './known-values'
import { differenceInAnswer, nameOf, type RecordedCall } from './recorded-calls'
import type { Report } from './report'
import { lockName, locksAfter, locksBefore, pairsAfter, pairsBefore } from './store-call-effects'

/** Before everything that was recorded. */
const EARLIER = 1n
/** Has the tables without transactions. */
const RAW_REGION_ID = 1002
/** Texts, times and ids of scans may differ. `end_key` is only a hint. The recording's gateway described locks differently. */
const IGNORED = new Set([
  'response_info',
  'stream_meta',
  'scan_id',
  'end_key',
  'ts',
  'errmsg',
  'short_value',
  'min_commit_ts',
])
/** Unlike DingoDB, the gateway also repeated the timestamp of a commit. */
const IGNORED_IN_COMMIT = new Set([...IGNORED, 'commit_ts'])

/**
 * Repeats the calls to stores and compares the answers.
 *
 * @param versions the lines of `txn.tsv`
 */
export async function replayStoreCalls(
  calls: readonly RecordedCall[],
  versions: ReadonlyArray<readonly string[]>,
  report: Report,
): Promise<void> {
  const store = await storeUnderTest({ keys: ['t', 'u'] })
  const rawRegion = store.regions.add(testRegion(RAW_REGION_ID, 'r', 's'))
  await store.engine.addRegion(rawRegion, { voters: [STORE_ID], learners: [] })
  const ofStores = calls.filter(({ method }) => method.parent === StoreService)
  const replay = new StoreReplay(store, ofStores, versions)
  for (const call of ofStores) {
    if (Object.keys(call.request['coprocessor'] ?? {}).length > 0) report.skip(`${call.method.name} with a coprocessor`)
    else if (replay.lacksEarlierCalls(call)) report.skip(`${call.method.name} after calls that were left out`)
    else await report.check('calls to stores', call.statement, nameOf(call), () => replay.repeat(call))
  }
}

class StoreReplay {
  readonly #store: StoreUnderTest
  readonly #calls: readonly RecordedCall[]
  readonly #versions: RecordedVersions
  readonly #known = new KnownValues()
  /** All that the calls set. */
  readonly #locks: ReadonlySet<string>
  /** Our ids of scans and streams by the recorded ones. */
  readonly #scanIds = new Map<JsonValue, JsonValue | undefined>()

  constructor(store: StoreUnderTest, calls: readonly RecordedCall[], versions: ReadonlyArray<readonly string[]>) {
    this.#store = store
    this.#calls = calls
    this.#locks = new Set(calls.flatMap(locksAfter))
    this.#versions = new RecordedVersions(versions, (startTs, key) =>
      this.#locks.has(lockName(startTs, Buffer.from(key).toString('base64'))),
    )
  }

  /** Whether the first calls of the scan or transaction that the call continues or meets were left out. */
  lacksEarlierCalls(call: RecordedCall): boolean {
    const scanId = scanIdOf(call.request)
    return (
      (scanId !== undefined && !this.#scanIds.has(scanId)) || locksBefore(call).some((lock) => !this.#locks.has(lock))
    )
  }

  /** @returns how the answer differs */
  async repeat(call: RecordedCall): Promise<string | undefined> {
    const { method, answer } = call
    await this.#load(call)
    const commitTs = answer['one_pc_commit_ts'] as string | undefined
    if (commitTs !== undefined) this.#store.timestamps.nextFresh = BigInt(commitTs)
    const found = await this.#send(call, this.#withOwnIds(call))
    const scanId = scanIdOf(answer)
    if (scanId !== undefined) this.#scanIds.set(scanId, scanIdOf(found))
    for (const pair of pairsAfter(call)) this.#known.add(pair)
    return differenceInAnswer(call, found, method.name === 'TxnCommit' ? IGNORED_IN_COMMIT : IGNORED)
  }

  /** The gateway let reads pass pessimistic locks. On DingoDB and here, the SQL layer repeats such a read with `resolved_locks`. */
  async #send(call: RecordedCall, request: JsonObject): Promise<JsonObject> {
    const { method, answer } = call
    const response = await this.#store.call(method, fromJson(method.input, request))
    const found = toJson(method.output, response, { useProtoFieldName: true }) as JsonObject
    const lockTs = pessimisticLockIn(found)
    if (lockTs === undefined || lockTs === pessimisticLockIn(answer)) return found
    const context = request['context'] as JsonObject
    const resolved = (context['resolved_locks'] ?? []) as JsonValue[]
    if (!/Get|Scan/.test(method.name) || resolved.includes(lockTs)) return found
    return this.#send(call, { ...request, context: { ...context, resolved_locks: [...resolved, lockTs] } })
  }

  #withOwnIds({ method, request }: RecordedCall): JsonObject {
    const context = {
      ...(request['context'] as JsonObject),
      region_id: String(isTransactional(method.name) ? REGION_ID : RAW_REGION_ID),
      region_epoch: { conf_version: '1', version: '1' },
    }
    return JSON.parse(JSON.stringify({ ...request, context }), (name, value: JsonValue) =>
      name === 'scan_id' || name === 'stream_id' ? this.#scanIds.get(value) : value,
    ) as JsonObject
  }

  /** Writes the rows that calls outside the recording have written until now. */
  async #load(call: RecordedCall): Promise<void> {
    const batch = new RawWriteBatch()
    for (const { family, storedKey, storedValue } of this.#versions.committedUntil(latestTimestamp(call.request)))
      batch.put(storedKey, storedValue, family)
    const pairs = this.#pairsBefore(call).filter(({ key }) => !this.#versions.covers(bytesFromBase64(key)))
    for (const { key, value } of this.#known.unexplained(pairs)) {
      const keyBytes = bytesFromBase64(key)
      const valueBytes = value === undefined ? undefined : bytesFromBase64(value)
      // Transactions that began earlier can read new keys, too.
      const startTs = this.#known.has(key) ? latestTimestamp(call.request) - 2n : EARLIER
      if (isTransactional(call.method.name)) putCommitted(batch, keyBytes, valueBytes, startTs)
      else await this.#putRaw(keyBytes, valueBytes)
    }
    await this.#store.rawEngine.write(batch)
    for (const pair of pairs) this.#known.add(pair)
  }

  async #putRaw(key: Uint8Array, value: Uint8Array | undefined): Promise<void> {
    const { kvPut, kvBatchDelete } = StoreService.method
    const context = { ...this.#store.context(), regionId: BigInt(RAW_REGION_ID) }
    if (value === undefined) await this.#store.call(kvBatchDelete, { context, keys: [key] })
    else await this.#store.call(kvPut, { context, kv: { key, value } })
  }

  #pairsBefore(call: RecordedCall): readonly RecordedPair[] {
    const { method, request, answer, isShortened } = call
    if (method.name === 'KvScanBegin') {
      // All pages are of the same snapshot.
      const later = this.#calls.filter((each) => each.request['scan_id'] === (answer['scan_id'] ?? ''))
      return [call, ...later].flatMap(pairsBefore)
    }
    const isComplete = [answer['has_more'], answer['txn_result'], scanIdOf(request)].every((each) => each === undefined)
    if (method.name !== 'TxnScan' || !isComplete || isShortened) return pairsBefore(call)
    const range = plainRangeOf(fromJson(RangeWithOptionsSchema, request['range'] ?? {}))
    return [...pairsBefore(call), ...this.#known.missing(range, pairsBefore(call))]
  }
}

/** When the call was sent, at least. */
function latestTimestamp(request: JsonObject): bigint {
  const names = ['start_ts', 'for_update_ts', 'commit_ts', 'current_ts']
  const timestamps = names.map((name) => BigInt((request[name] ?? 0) as string))
  return timestamps.reduce((one, other) => (one > other ? one : other))
}

/** Returns the start timestamp of the pessimistic lock that an answer reports. */
function pessimisticLockIn(answer: JsonObject): JsonValue | undefined {
  const lock = (answer['txn_result'] as JsonObject | undefined)?.['locked'] as JsonObject | undefined
  return lock?.['lock_type'] === 'Lock' ? lock['lock_ts'] : undefined
}

const isTransactional = (method: string) => method.startsWith('Txn')

const scanIdOf = (json: JsonObject): JsonValue | undefined =>
  json['scan_id'] ?? (json['stream_meta'] as JsonObject | undefined)?.['stream_id']
