import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { itemsOf } from '#base/pages'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import type { KvClient } from '#database/client/kv-client'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { Errno } from '#proto/dingodb/error_pb'
import { ClientHistory, type HistoryViolation } from '#tools/simulation/client-history'
import type { CheckName } from '#tools/simulation/common/rules'
import type { KeyValueInput, KeyValueOutput } from '#tools/simulation/linearizability/models/key-value'
import { keysIn, operationsByKey, type RangeOperation } from '../checks/range-history'
import { createMomentCheck } from '../checks/scan-moments'
import { WrittenVersions } from '../checks/written-versions'
import { sendWriteBatch } from './client-batches'
import type { ClientPool } from './client-pool'
import { decodeClientValue, encodeClientValue } from './client-values'
import type { LoggedRequest, RequestLog } from './request-log'
import type { WorkloadTable } from './workload-table'

/** The number of recently written keys that are remembered, for all regions together. */
const MAX_RECENT_WRITES = 20

/** The response to a request. `output` is null if the key does not exist. */
export interface KeyValueResponse {
  readonly output: KeyValueOutput
  /** The `host:port` of the node that responded, or empty if the client merged the responses of several nodes. */
  readonly from: string
}

export interface WrittenKey {
  readonly table: WorkloadTable
  readonly key: string
}

export interface KeyRequest extends WrittenKey {
  /** Builds the operation, given the key's name in the history. */
  readonly input: (key: string) => KeyValueInput
}

export interface ScanPaging {
  /** The number of pairs in each call. */
  readonly page?: number | undefined
  /** The maximum number of pairs to read from each partition. */
  readonly limit?: number | undefined
  /** A pause after each pair, so that regions change meanwhile. */
  readonly pauseMs?: number | undefined
  /** The timeout of each page. */
  readonly timeoutMs?: number
}

export interface KeyValueWorkloadOptions {
  readonly clients: ClientPool
  readonly log: RequestLog
  readonly clock: Clock
  /** Returns the number of events so far. */
  readonly events: () => number
  /** Returns the GC safe point. Reads before it may be refused, because old versions are removed. */
  readonly safePoint: () => bigint
  readonly report: (check: CheckName, description: Text, table: WorkloadTable, key: string) => void
}

/** The node, event and request of a response in the history. */
export interface ResponseOrigin extends Pick<KeyValueResponse, 'from'> {
  readonly event: number
  readonly request: LoggedRequest
}

/** A request that is in the history and in the log. */
interface OpenRequest {
  readonly operation: number
  readonly request: LoggedRequest
}

/** Sends raw key-value requests for single pairs and ranges, and records their history for checking. */
export class KeyValueWorkload {
  readonly history = new ClientHistory()
  readonly #options: KeyValueWorkloadOptions
  readonly #rangeOperations: RangeOperation[] = []
  /** The scans that have succeeded, each with the position of its first row. */
  readonly #wholeScans: Array<RangeOperation & { readonly firstRowAt: number }> = []
  readonly #versions = new WrittenVersions()
  /** The newest timestamp of confirmed writes, by key in the history. */
  readonly #newestTs = new Map<string, bigint>()
  /** The origin of each response, by its position in the history. */
  readonly #origins = new Map<number, ResponseOrigin>()
  /** The keys that were written recently, the newest first. */
  #recentWrites: readonly WrittenKey[] = []

  constructor(options: KeyValueWorkloadOptions) {
    this.#options = options
  }

  /** Sends a request from the next client, and records it. Returns the response, or the error if there is none. */
  send(request: KeyRequest, timeoutMs?: number): Promise<KeyValueResponse | SandboxError> {
    const { clients } = this.#options
    const { client, name } = clients.next()
    return this.record(name, request, async (encodedKey, operationInput) => {
      const response = await sendOperation(client.kv, operationInput, encodedKey, timeoutMs)
      return { ...response, from: clients.lastAddressOf(name) }
    })
  }

  /**
   * Runs a request, and adds it to the history. Returns the response, or the error if there is none.
   * @param ask sends the request, and returns a write's `timestamp`. It must throw CLIENT_OUTCOME_UNKNOWN if a failed
   * request may have taken effect.
   */
  async record(
    client: string,
    { table, key, input }: KeyRequest,
    ask: (encodedKey: Uint8Array, asked: KeyValueInput) => Promise<KeyValueResponse & { readonly timestamp?: bigint }>,
  ): Promise<KeyValueResponse | SandboxError> {
    const encodedKey = table.use(key)
    const asked = input(table.historyKey(key))
    const openRequest = this.#recordCall(client, { table, key }, asked)
    const { clock } = this.#options
    const calledAtMs = clock.monotonicMs()
    const before = this.#newestTs.get(asked.key) ?? 0n
    try {
      const { timestamp, ...response } = await ask(encodedKey, asked)
      if (timestamp !== undefined) this.#checkTimestampOrder(table, key, { before, timestamp })
      if (asked.kind === 'put' && timestamp !== undefined) {
        this.#versions.add(table, key, { timestamp, value: asked.value, atMs: clock.monotonicMs() }, calledAtMs)
      }
      this.#recordResponse(openRequest, response)
      if (asked.kind !== 'get') this.#recentWrites = [{ table, key }, ...this.#recentWrites].slice(0, MAX_RECENT_WRITES)
      return response
    } catch (thrown) {
      return this.#recordFailure([openRequest], thrown)
    }
  }

  /**
   * Checks that a write's timestamp exceeds `before`, the newest one confirmed before the write began. Otherwise
   * readers, who pick the greatest timestamp, would miss it.
   */
  #checkTimestampOrder(
    table: WorkloadTable,
    key: string,
    { before, timestamp }: { readonly before: bigint; readonly timestamp: bigint },
  ): void {
    const historyKey = table.historyKey(key)
    if (timestamp > (this.#newestTs.get(historyKey) ?? 0n)) this.#newestTs.set(historyKey, timestamp)
    if (timestamp > before) return
    const description = { key: `${table.name}/${key}`, timestamp: String(timestamp), before: String(before) }
    this.#options.report('timestamps-grow', text('violations.writesBack', description), table, key)
  }

  /** Returns the most recently written keys of a range, newest first. */
  lastWritten(range: KeyRange, maxKeys: number): readonly WrittenKey[] {
    const found = new Map<string, WrittenKey>()
    for (const writtenKey of this.#recentWrites) {
      const { table, key } = writtenKey
      const name = table.historyKey(key)
      if (!table.isDropped && !found.has(name) && rangeContains(range, table.encode(key))) found.set(name, writtenKey)
    }
    return [...found.values()].slice(0, maxKeys)
  }

  /** Sends writes as one batch, or singly if their keys are in different regions. Returns the result for each key. */
  async sendBatch(requests: readonly KeyRequest[]): Promise<SandboxError | readonly KeyValueOutput[]> {
    // All conditions of a batch see the state before it. For a repeated key, no order of single operations explains that.
    const compared = requests
      .map(({ table, key, input }) => input(table.historyKey(key)))
      .filter(({ kind }) => kind === 'compare-and-set')
    if (new Set(compared.map(({ key }) => key)).size < compared.length) return this.#sendSeparately(requests)
    const { client, name } = this.#options.clients.next()
    const batchedRequests = requests.map(({ table, key, input }) => ({
      key: table.use(key),
      row: { table, key },
      input: input(table.historyKey(key)),
    }))
    const operations = batchedRequests.map(({ row, input }) => this.#recordCall(name, row, input))
    try {
      const outputs = await sendWriteBatch(client.composed, batchedRequests)
      const from = this.#options.clients.lastAddressOf(name)
      for (const [index, operation] of operations.entries()) {
        this.#recordResponse(operation, { output: outputs[index] ?? true, from })
      }
      return outputs
    } catch (thrown) {
      const error = this.#recordFailure(operations, thrown)
      if (error.code !== 'INVALID_ARGUMENT' || requests.length === 1) return error
    }
    return this.#sendSeparately(requests)
  }

  async #sendSeparately(requests: readonly KeyRequest[]): Promise<SandboxError | readonly KeyValueOutput[]> {
    const outcomes = await Promise.all(requests.map((request) => this.sendBatch([request])))
    return outcomes.find((end) => SandboxError.is(end)) ?? outcomes.flatMap((end) => (SandboxError.is(end) ? [] : end))
  }

  /** Reads keys with one request per region, and returns the values that exist, by path. */
  async batchGet(keys: readonly WrittenKey[]): Promise<SandboxError | ReadonlyMap<string, string>> {
    const { clients } = this.#options
    const { client, name } = clients.next()
    const pendingPairs = client.kv.batchGet(keys.map(({ table, key }) => table.encode(key)))
    const rows = new Map<string, string>()
    const reads = keys.map(({ table, key }) =>
      this.record(name, { table, key, input: (named) => ({ kind: 'get', key: named }) }, async (encodedKey) => {
        const pair = (await pendingPairs).find((each) => compareBytes(each.key, encodedKey) === 0)
        const output = pair === undefined ? null : decodeClientValue(pair.value)
        if (output !== null) rows.set(`${table.name}/${key}`, output)
        // The client joins the answers of several stores, and the last one may not have been asked for this key.
        return { output, from: '' }
      }),
    )
    return (await Promise.all(reads)).find((response) => SandboxError.is(response)) ?? rows
  }

  /** Scans a range from one snapshot, records it, and checks the order of its keys. Returns the values by key, or the error. */
  async scan(
    table: WorkloadTable,
    [start, end]: KeyNames,
    { page, limit, pauseMs, timeoutMs }: ScanPaging,
  ): Promise<SandboxError | ReadonlyMap<string, string>> {
    const { clients, log } = this.#options
    const { client, name } = clients.next()
    const request = log.begin(name, 'scan', table.name, null, table.name)
    const calledAt = this.history.nextPosition()
    const rows = new Map<string, string>()
    const ranges: KeyRange[] = []
    let error: SandboxError | undefined
    const reportMisplaced = (key: string) =>
      this.#options.report('complete-scans', text('violations.scanOrder', { client: name, key }), table, key)
    const requestedRanges = table.ranges(start, end)
    const snapshot = client.open(ClusterSnapshot, 'list', { ranges: requestedRanges })
    let firstRowAt: number | undefined
    for (const range of requestedRanges) {
      let scannedUpTo = range.start
      let remainingRows = limit ?? Infinity
      try {
        for await (const { key, value } of itemsOf(snapshot.scanRaw(range, { pageSize: page, limit, timeoutMs }))) {
          firstRowAt ??= this.history.nextPosition()
          const keyName = table.decode(key) ?? ''
          if (!rangeContains({ start: scannedUpTo, end: range.end }, key)) reportMisplaced(keyName)
          scannedUpTo = keyAfter(key)
          remainingRows -= 1
          table.use(keyName)
          rows.set(keyName, decodeClientValue(value))
          if (pauseMs !== undefined) await client.clock.sleep(pauseMs)
        }
        if (remainingRows > 0) scannedUpTo = range.end
        if (range === requestedRanges.at(-1)) await snapshot.verify({ timeoutMs })
      } catch (thrown) {
        if (!SandboxError.is(thrown)) throw thrown
        // The client rejects a page with a misplaced key. It is still a violation, because no fault can cause it.
        const { misplacedKey } = thrown.details
        const key = typeof misplacedKey === 'string' ? hexToBytes(misplacedKey) : undefined
        if (key !== undefined) {
          request.mark = 'wrong'
          reportMisplaced(table.decode(key) ?? '')
        }
        error = thrown
      }
      if (compareBytes(range.start, scannedUpTo) < 0) ranges.push({ start: range.start, end: scannedUpTo })
      if (error !== undefined) break
    }
    if (error === undefined) log.recordResponse(request, rows.size)
    else log.recordFailure(request, error)
    const returnedAt = this.#reservePosition(request)
    if (table.isDropped) return error ?? rows
    const operation = { client: name, table, ranges, rows, calledAt, returnedAt }
    this.#rangeOperations.push(operation)
    // A cluster that poses as DingoDB promises no snapshot, and its result says so.
    if (error === undefined && snapshot.caveats.length === 0)
      this.#wholeScans.push({ ...operation, firstRowAt: firstRowAt ?? returnedAt })
    return error ?? rows
  }

  /** Reports the first scan that shows a state which its table never had, or a write that began after its first row. */
  checkMoments(): void {
    const findKey = createMomentCheck([...this.history.history(), ...this.#rangeOperations.flatMap(operationsByKey)])
    for (const scan of this.#wholeScans) {
      const { client, table, ranges, rows } = scan
      const names = keysIn(table, ranges)
      const misfit = findKey({
        ...scan,
        values: new Map(names.map((key) => [table.historyKey(key), rows?.get(key) ?? null])),
      })
      const key = names.find((name) => table.historyKey(name) === misfit)
      if (key !== undefined)
        return this.#options.report('complete-scans', text('violations.scanMoment', { client, key }), table, key)
    }
  }

  /** Deletes a range, and records it. Returns the error if it fails. */
  async deleteRange(table: WorkloadTable, [start, end]: KeyNames): Promise<SandboxError | undefined> {
    const { clients, log } = this.#options
    const { client, name } = clients.next()
    const request = log.begin(name, 'delete-range', table.name, null, table.name)
    const operation = { client: name, table, rows: undefined, calledAt: this.history.nextPosition() }
    const ranges = table.ranges(start, end)
    const endDeletion = this.#versions.beginRangeDeletion(table, ranges)
    try {
      for (const range of ranges) await client.kv.deleteRange(range)
      this.#rangeOperations.push({ ...operation, ranges, returnedAt: this.#reservePosition(request) })
      log.recordResponse(request)
      endDeletion(this.#options.clock.monotonicMs())
      return undefined
    } catch (thrown) {
      // The outcome is unknown, because some regions may have deleted their part.
      this.#rangeOperations.push({ ...operation, ranges, returnedAt: undefined })
      if (!SandboxError.is(thrown)) throw thrown
      log.recordFailure(request, thrown, true)
      return thrown
    }
  }

  /** Reads a version that is at least `ageMs` old at its own timestamp, and checks that it still has its value. */
  async getAsOf(
    table: WorkloadTable,
    key: string,
    ageMs: number,
  ): Promise<KeyValueResponse | SandboxError | undefined> {
    const version = this.#versions.find(table, key, this.#options.clock.monotonicMs() - ageMs)
    if (version === undefined) return undefined
    const { clients, log, safePoint, report } = this.#options
    const { client, name } = clients.next()
    const { timestamp, value: written } = version
    const parameters = { client: name, key: `${table.name}/${key}`, timestamp: String(timestamp), written }
    const request = log.begin(name, 'get-past', key, null, table.name)
    try {
      const bytes = await client.kv.get(table.encode(key), { timestamp })
      const output = bytes === undefined ? null : decodeClientValue(bytes)
      log.recordResponse(request, output)
      log.recordResponder(request, clients.lastAddressOf(name))
      if (output !== written && this.#versions.has(table, key, version)) {
        request.mark = 'wrong'
        const value = output ?? text('violations.nothing')
        report('repeatable-reads', text('violations.otherPast', { ...parameters, value }), table, key)
      }
      return { output, from: clients.lastAddressOf(name) }
    } catch (thrown) {
      if (!SandboxError.is(thrown)) throw thrown
      log.recordFailure(request, thrown)
      if (errnoOf(thrown) === Errno.ETXN_LT_GC_SAFE_POINT && timestamp >= safePoint()) {
        report('repeatable-reads', text('violations.pastTooEarlyGone', parameters), table, key)
      }
      return thrown
    }
  }

  /** Checks the history, including scans and range deletions, for linearizability. */
  findViolation(): HistoryViolation | undefined {
    return this.history.findViolation(this.#rangeOperations.flatMap(operationsByKey))
  }

  /** Returns the origin of the response whose `returnedAt` in the history is `position`. */
  originOf(position: number): ResponseOrigin | undefined {
    return this.#origins.get(position)
  }

  #recordCall(client: string, { table, key }: WrittenKey, input: KeyValueInput): OpenRequest {
    const request = this.#options.log.beginInput(client, table.name, key, input)
    return { operation: this.history.call(client, input), request }
  }

  #recordResponse({ operation, request }: OpenRequest, { output, from }: KeyValueResponse): void {
    this.#options.log.recordResponse(request, output)
    this.#options.log.recordResponder(request, from)
    this.#origins.set(this.history.return(operation, output), { event: this.#options.events(), from, request })
  }

  #recordFailure(operations: readonly OpenRequest[], thrown: unknown): SandboxError {
    if (!SandboxError.is(thrown)) throw thrown
    for (const { operation, request } of operations) {
      this.#options.log.recordFailure(request, thrown)
      if (thrown.code !== 'CLIENT_OUTCOME_UNKNOWN') this.history.discard(operation)
    }
    return thrown
  }

  /**
   * Reserves a position for a range operation's response, which joins the history only for the final check. Its origin
   * names no store, because several may have contributed.
   */
  #reservePosition(request: LoggedRequest): number {
    const position = this.history.nextPosition()
    this.#origins.set(position, { event: this.#options.events(), from: '', request })
    return position
  }
}

/** The bounds of a range. Without the second key, it reaches to the end of the table. */
export type KeyNames = readonly [start?: string, end?: string]

async function sendOperation(
  kv: KvClient,
  input: KeyValueInput,
  key: Uint8Array,
  timeoutMs: number | undefined,
): Promise<{ readonly output: KeyValueOutput; readonly timestamp?: bigint }> {
  switch (input.kind) {
    case 'get': {
      const value = await kv.get(key, { timeoutMs })
      return { output: value === undefined ? null : decodeClientValue(value) }
    }
    case 'put':
      return { output: true, timestamp: await kv.put(key, encodeClientValue(input.value)) }
    case 'delete':
      return { output: true, timestamp: (await kv.delete(key)).timestamp }
    case 'compare-and-set': {
      if (input.isInsert === true)
        return { output: await kv.putIfAbsent(key, encodeClientValue(input.replacement ?? '')) }
      const [expected, replacement] = [input.expected, input.replacement].map((value) =>
        value === null ? undefined : encodeClientValue(value),
      )
      return { output: await kv.compareAndSet(key, expected, replacement) }
    }
  }
}
