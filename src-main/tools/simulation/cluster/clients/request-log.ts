import type { SandboxError } from '#base/errors/sandbox-error'
import type { KeyValueOperation } from '#tools/simulation/client-history'
import type { KeyValueInput, KeyValueOutput } from '#tools/simulation/linearizability/models/key-value'
import { splitPath } from './workload-table'

/** A client's request as users see it. Its positions are event numbers. */
export interface LoggedRequest {
  /** The client's name, such as `client 2`. */
  readonly client: string
  /** The kind of request. `append` and `read` are transactions, and `call` is a call of a user's code. */
  readonly kind:
    | ('get' | 'get-past' | 'put' | 'put-if' | 'delete' | 'scan' | 'delete-range' | 'append' | 'read')
    | ('put-vector' | 'put-vectors' | 'delete-vector' | 'delete-vectors' | 'search' | 'search-odd' | 'call')
  /** The key without its table. It is the table for a range, ids such as `3–7` for vectors, the query for a search, and the whole of a `call`. */
  readonly key: string
  /** The file and line of a `call`. */
  site?: string
  /** The table's name, or undefined for a transaction. */
  readonly table?: string | undefined
  /** The start timestamp of a transaction that has begun. */
  startTs?: string
  /** The store that has answered a request for one row. */
  storeId?: number | undefined
  /** The region that held the row when the store answered. */
  regionId?: number | undefined
  /** The value written or read, or null for none. For a scan or search, it is the number of results. */
  value: string | number | null
  readonly askedAt: number
  /** The event at which the client got its response, or gave up. */
  endedAt?: number
  /** The outcome. A `refused` request had no effect, and an `unknown` one may still take effect. */
  outcome?: 'done' | 'refused' | 'unknown'
  /** The request's part in a violation: it got the `wrong` response, or is the earlier confirmed write that was `missed`. A fault has `hit` a call. */
  mark?: 'wrong' | 'missed' | 'hit'
  /** The row that makes the answer of a scan or search impossible. `value` is null if the answer lacks the row. */
  wrongRow?: { readonly key: string; readonly value: string | null }
}

/** Marks a request as wrongly answered. `blocked` is its operation that no linearization explains. */
export function markWrong(request: LoggedRequest, blocked: KeyValueOperation): void {
  request.mark = 'wrong'
  if (request.kind !== 'scan' || blocked.outcome !== 'known' || typeof blocked.output === 'boolean') return
  request.wrongRow = { key: splitPath(blocked.input.key)[1], value: blocked.output }
}

/** Finds the store with this `host:port`, and the region that has the row `TABLE/KEY` now. */
export type LocateResponder = (address: string, path: string) => Pick<LoggedRequest, 'storeId' | 'regionId'>

/** Logs the requests of all clients with their events, for diagrams. It never waits, so it cannot change a run. */
export class RequestLog {
  /** The requests, in the order in which clients sent them. */
  readonly requests: LoggedRequest[] = []
  readonly #eventCount: () => number
  readonly #locateResponder: LocateResponder

  constructor(eventCount: () => number, locateResponder: LocateResponder) {
    this.#locateResponder = locateResponder
    this.#eventCount = eventCount
  }

  /** Logs the start of a request, and returns its entry. */
  begin(
    client: string,
    kind: LoggedRequest['kind'],
    key: string,
    value: string | null = null,
    table?: string,
  ): LoggedRequest {
    const request = { client, kind, key, table, value, askedAt: this.#eventCount() }
    this.requests.push(request)
    return request
  }

  /** Begins a request for one key. */
  beginInput(client: string, table: string, key: string, input: KeyValueInput): LoggedRequest {
    if (input.kind === 'compare-and-set') return this.begin(client, 'put-if', key, input.replacement, table)
    return this.begin(client, input.kind, key, input.kind === 'put' ? input.value : null, table)
  }

  /** Records that the store at `address` (`host:port`) answered a request for one row. */
  recordResponder(request: LoggedRequest, address: string): void {
    Object.assign(request, this.#locateResponder(address, `${request.table ?? ''}/${request.key}`))
  }

  /** Records a response. `output` is false if a condition did not hold, and the number of rows for a scan. */
  recordResponse(request: LoggedRequest, output: KeyValueOutput | number = true): void {
    request.endedAt = this.#eventCount()
    request.outcome = output === false ? 'refused' : 'done'
    if (typeof output !== 'boolean') request.value = output
  }

  /** Records a failure. By default, the error's code decides whether the request may still take effect. */
  recordFailure(
    request: LoggedRequest,
    { code }: SandboxError,
    mayTakeEffect = code === 'CLIENT_OUTCOME_UNKNOWN',
  ): void {
    request.endedAt = this.#eventCount()
    request.outcome = mayTakeEffect ? 'unknown' : 'refused'
  }
}
