// A user's code as the simulation knows it: a sequence of calls of the library's client. Each call is an action of the
// run, so the Lab can repeat all of them without that code.
//
// Objects have handles, and no call takes a function. A transaction is therefore a handle for one attempt:
// `client.transaction` returns it, and its `commit` or `abort` returns the next one after a conflict.

import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { methodsOf } from '#base/methods-of'
import { decodeText } from '#base/strings/visible-text'
import { regions, tables, type MetaView } from '#database/coordinator/meta/meta-table'
import { rangeContains } from '#database/model/key-range'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { storeIdsOf } from '#database/model/region'
import { text } from '#locales/tools/lab-text'
import { faultsOf } from '#tools/library-api/cluster-faults'
import { openLibraryClient } from '#tools/library-api/library-client'
import { LibraryTable } from '#tools/library-api/library-table'
import type { Client, Scan } from '#tools/library-api/library-types'
import type { RequestLog } from '../cluster/clients/request-log'
import type { SimulatedCluster } from '../cluster/simulated-cluster'
import {
  APPLICATION_CLIENT,
  decodeValue,
  encodeValue,
  formatCall,
  formatSite,
  formatValue,
  type CallStatement,
} from '../common/application-calls'
import { TraceHash } from '../trace-hash'
import type { KeyPlace } from './aimed-faults'
import { CallGates, type Fate, type GatedMessage } from './call-gates'
import { ApplicationCall, MessageFault } from './call-records'

/** The number of rows that one call of a scan returns. */
const SCAN_PAGE_ROWS = 500

/** An object that the user's code can call. */
export interface HandleDescription {
  readonly name: string
  readonly methods: readonly string[]
  /** Its other properties, as `encodeValue` writes them. */
  readonly fields: string
}

/** Rows of a scan. The last page has the scan's `notes`; any other has the handle of the `rest`. */
export interface ScanPage {
  readonly rows: readonly unknown[]
  readonly notes?: readonly string[] | undefined
  readonly rest?: { next(): Promise<ScanPage>; return(): Promise<ScanPage> }
}

const encoder = new TextEncoder()

type Method = (...args: unknown[]) => unknown

/** Performs the calls of a user's code on a simulated cluster, and keeps them with their answers. */
export class Application {
  readonly gates: CallGates
  /** Called for each message at the {@link gates}. It must have no effect on the run. */
  onMessage: ((message: GatedMessage) => void) | undefined
  /** Called with the key of each request for a row. It must have no effect on the run. */
  onKey: ((key: Uint8Array) => void) | undefined
  /** Whether calls keep their whole results, for code that waits for them. */
  keepsResults = false
  /** All calls, in the order in which they began. */
  readonly calls: ApplicationCall[] = []
  /** All handles, in the order in which they were made. */
  readonly handles: HandleDescription[] = []
  readonly #cluster: SimulatedCluster
  readonly #log: RequestLog
  readonly #metadata: () => MetaView | undefined
  readonly #objects = new Map<string, object>()
  readonly #names = new Map<object, string>()
  readonly #handleCounts = new Map<string, number>()
  readonly #messageFaults: MessageFault[] = []
  readonly #callsInFlight = new Set<ApplicationCall>()
  /** The event at which each transaction that has not ended began. */
  readonly #openTransactions = new Set<{ readonly askedAt: number }>()
  /** The last call in each row of the Lab's time bar. */
  readonly #rows: ApplicationCall[] = []
  readonly #keysByPath = new Map<string, Uint8Array>()
  readonly #hash = new TraceHash()
  #lastKey: Uint8Array | undefined

  constructor(cluster: SimulatedCluster, log: RequestLog, metadata: () => MetaView | undefined) {
    this.#cluster = cluster
    this.#log = log
    this.#metadata = metadata
    this.gates = new CallGates(cluster.simulation.clock)
    this.gates.onMessage = (message) => {
      this.#lastKey = message.key ?? this.#lastKey
      if (this.placeOf(message.key) !== undefined && this.#lastKey !== undefined) this.onKey?.(this.#lastKey)
      this.onMessage?.(message)
    }
  }

  /** A hash of all calls and answers in their order, which is all that the user's code has seen of the cluster. */
  get digest(): string {
    return this.#hash.digest()
  }

  /** The region of the last request for a row. */
  get lastRegionId(): number | undefined {
    return this.#regionOf(this.#lastKey)?.id
  }

  /** Opens the client. @param timeoutMs the time limit of each of its operations */
  connect(timeoutMs: number): void {
    const { env, host, network } = this.#cluster
    const { coordinators } = host.addresses()
    const clientEnv = { clock: env.clock, random: env.random.fork(APPLICATION_CLIENT) }
    const channels = this.gates.wrap(this.#cluster.createChannels(APPLICATION_CLIENT))
    const client = openLibraryClient({
      env: clientEnv,
      coordinators,
      transport: network.transport(APPLICATION_CLIENT),
      client: this.#cluster.openClient({ ...clientEnv, channels, timeoutMs }),
    })
    this.#addHandle('cluster', faultsOf(host))
    this.#addHandle('client', { ...client, transaction: () => this.#beginTransaction(client) })
  }

  /** Performs a call, and resolves when it has its result or its error. */
  async call(statement: CallStatement): Promise<ApplicationCall> {
    const call = new ApplicationCall(statement, this.#event)
    const request = this.#log.begin(`${APPLICATION_CLIENT} ${this.#takeRow(call)}`, 'call', formatCall(statement))
    request.site = formatSite(statement.site)
    this.calls.push(call)
    this.#callsInFlight.add(call)
    this.#addToDigest(`${statement.target} ${statement.method} ${statement.args}`)
    try {
      const result = await this.#invoke(statement)
      if (result instanceof LibraryTable) this.#addHandle(result.name, result)
      const json = encodeValue(result, (value) => this.#names.get(value))
      this.#addToDigest(json)
      if (this.keepsResults) call.result = json
      call.handle = this.#names.get(result as object)
      if (call.handle === undefined) call.shownResult = showResult(statement.method, result, json)
      this.#log.recordResponse(request, call.shownResult ?? null)
    } catch (thrown) {
      call.error = SandboxError.from(thrown)
      this.#addToDigest(call.error.code)
      this.#log.recordFailure(request, call.error)
    }
    call.endedAt = this.#event
    this.#callsInFlight.delete(call)
    if (call.isOutcomeUnknown || this.#messageFaults.some((fault) => fault.call === call)) request.mark = 'hit'
    return call
  }

  /** Gives a fate to the message that waits for a store or from it. Returns undefined if none waits. */
  hit(address: string, moment: GatedMessage['moment'], fate: Fate): MessageFault | undefined {
    const message = this.gates.hit(address, moment, fate)
    if (message === undefined) return undefined
    const fault = new MessageFault(message, [...this.#callsInFlight])
    message.onPassed = () => (fault.passedAt = this.#event)
    this.#messageFaults.push(fault)
    return fault
  }

  /** Returns whether a call or transaction that began by this event has not ended. */
  hasCallsFrom(event: number): boolean {
    return [...this.#callsInFlight, ...this.#openTransactions].some(({ askedAt }) => askedAt <= event)
  }

  /** Returns the path by which actions name a key, and its stores. Returns undefined if the key belongs to no table. */
  placeOf(key: Uint8Array | undefined): KeyPlace | undefined {
    const region = this.#regionOf(key)
    const table = region && this.#metadata()?.get(tables, region.tableId)
    if (key === undefined || region === undefined || table === undefined) return undefined
    const row = key.subarray(USER_KEY_OFFSET)
    const path = `${table.name.toLowerCase()}/${decodeText(row) || `0x${bytesToHex(row)}`}`
    this.#keysByPath.set(path, key)
    return { path, storeIds: storeIdsOf(region) }
  }

  /** Returns the key of a path, if a request has had it. */
  encodePath(path: string): Uint8Array | undefined {
    return this.#keysByPath.get(path)
  }

  get #event(): number {
    return this.#cluster.simulation.clock.eventCount
  }

  /** `addText` would keep each text. */
  #addToDigest(part: string): void {
    this.#hash.addBytes(encoder.encode(part))
  }

  #regionOf(key: Uint8Array | undefined) {
    const all = key === undefined ? [] : (this.#metadata()?.list(regions) ?? [])
    return all.find(({ range }) => key !== undefined && rangeContains(range, key))
  }

  /** Returns the number of a free row. A call that follows an answer at once stays in its row, as a loop does. */
  #takeRow(call: ApplicationCall): number {
    const followed = this.#rows.findIndex(({ endedAt }) => endedAt === this.#event)
    const free = followed >= 0 ? followed : this.#rows.findIndex(({ endedAt }) => endedAt !== undefined)
    const row = free >= 0 ? free : this.#rows.length
    this.#rows[row] = call
    return row + 1
  }

  async #invoke({ target, method, args }: CallStatement): Promise<unknown> {
    const object = this.#objectOf(target)
    // A run file can name any method, such as `constructor`.
    if (!methodsOf(object).includes(method)) throw unknownError(`${target}.${method}`)
    const values = decodeValue(args, { bytes: (bytes) => bytes, handle: (name) => this.#objectOf(name) })
    const result = await (object as Record<string, Method>)[method]?.(...(values as unknown[]))
    const isScan = typeof result === 'object' && result !== null && Symbol.asyncIterator in result
    return isScan ? this.#readPage(result as Scan<unknown>) : result
  }

  #objectOf(name: string): object {
    const object = this.#objects.get(name)
    if (object === undefined) throw unknownError(name)
    return object
  }

  /** Names an object. The second one of a kind gets `#2` after its name, and so on. */
  #addHandle<Target extends object>(kind: string, object: Target): Target {
    const count = (this.#handleCounts.get(kind) ?? 0) + 1
    const name = count === 1 ? kind : `${kind}#${count}`
    this.#handleCounts.set(kind, count)
    const methods = methodsOf(object)
    const fields = Object.fromEntries(Object.entries(object).filter(([field]) => !methods.includes(field)))
    this.#objects.set(name, object)
    this.#names.set(object, name)
    this.handles.push({ name, methods, fields: encodeValue(fields, () => undefined) })
    return object
  }

  async #readPage(scan: Scan<unknown>): Promise<ScanPage> {
    const rows: unknown[] = []
    while (rows.length < SCAN_PAGE_ROWS) {
      const { done, value } = await scan.next()
      if (done === true) return { rows, notes: scan.notes }
      rows.push(value)
    }
    const rest = {
      next: () => this.#readPage(scan),
      async return() {
        await scan.return?.()
        return { rows: [], notes: scan.notes }
      },
    }
    return { rows, rest: this.#addHandle('scan', rest) }
  }

  /** Resolves to the first attempt of a transaction. */
  #beginTransaction(client: Client): Promise<object | undefined> {
    const open = { askedAt: this.#event }
    let abortError: SandboxError | undefined
    let onAttempt: (attempt: object) => void
    const nextAttempt = () => new Promise<object>((resolve) => (onAttempt = resolve))
    const firstAttempt = nextAttempt()
    const work: Parameters<Client['transaction']>[0] = (transaction) =>
      new Promise((resolve, reject) => {
        const endWith = (end: () => void) => {
          const next = nextAttempt()
          end()
          return Promise.race([next, ended])
        }
        const commit = () => endWith(() => resolve(undefined))
        const abort = (isConflict: unknown) => {
          abortError = new SandboxError(isConflict ? 'CLIENT_CONFLICT' : 'CANCELLED', text('application.aborted'))
          return endWith(() => reject(abortError))
        }
        onAttempt(this.#addHandle('transaction', { ...transaction, commit, abort }))
      })
    this.#openTransactions.add(open)
    const ended = client
      .transaction(work)
      .then(() => undefined)
      .catch((thrown: unknown) => {
        // The user's code has its own error, and throws it again.
        if (thrown !== abortError) throw thrown
        return undefined
      })
      .finally(() => this.#openTransactions.delete(open))
    return Promise.race([firstAttempt, ended])
  }
}

function showResult(method: string, result: unknown, json: string): string | undefined {
  if (result === undefined && !method.startsWith('get')) return undefined
  return /^(scan|next|return)/.test(method) ? `Array(${(result as ScanPage).rows.length})` : formatValue(json)
}

const unknownError = (name: string): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', text('application.unknownTarget', { name: formatSite(name) }))
