import { SandboxError } from '#base/errors/sandbox-error'
import type { VectorTable } from '#database/client/cluster-client'
import { keyOfVector } from '#database/client/vectors/vector-table'
import type { VectorMatch } from '#database/model/vector-row'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { CheckName } from '#tools/simulation/common/rules'
import { MAX_VECTORS, VECTORS_PER_PARTITION } from '../actions'
import { VectorHistory, type PointSearch } from '../checks/vector-history'
import { FINAL_READ_TIMEOUT_MS, type ClientPool } from './client-pool'
import type { LoggedRequest, RequestLog } from './request-log'
import { noSuchTable, splitPath } from './workload-table'

export interface VectorWorkloadOptions {
  readonly clients: ClientPool
  readonly log: RequestLog
  /** The number of replicas. By default, the client chooses. */
  readonly replicas: number | undefined
  /** Reports a violation. `path` is the TABLE/ID of the vector concerned. */
  readonly report: (checkResult: CheckName, details: Text, path?: string) => void
}

interface WorkloadVectorTable {
  readonly table: VectorTable
  readonly history: VectorHistory
  /** For each vector id, the write that was confirmed last. */
  readonly lastConfirmedWrites: Map<number, LoggedRequest>
}

/** Writes and searches vector tables, and checks each result. Clients retry a search while an index is not ready. */
export class VectorWorkload {
  readonly #options: VectorWorkloadOptions
  readonly #tables = new Map<string, WorkloadVectorTable>()

  constructor(options: VectorWorkloadOptions) {
    this.#options = options
  }

  get isUnused(): boolean {
    return this.#tables.size === 0
  }

  has(name: string): boolean {
    return this.#tables.has(name)
  }

  /** Creates a vector table. @throws SandboxError the errors of the client, after which the table is never used */
  async create(name: string, partitions: number): Promise<void> {
    const { clients, replicas } = this.#options
    const boundaries = Array.from({ length: partitions - 1 }, (_, at) => BigInt((at + 1) * VECTORS_PER_PARTITION + 1))
    const description = { name, dimension: 1, boundaries, replicas }
    const table = await clients.next().client.vectors.create(description)
    this.#tables.set(name, { table, history: new VectorHistory(), lastConfirmedWrites: new Map() })
  }

  /** Drops a vector table. @throws SandboxError the errors of the client */
  async drop(name: string): Promise<void> {
    const { table } = this.#requireTable(name)
    this.#tables.delete(name)
    await this.#options.clients.next().client.vectors.drop(table)
  }

  /** Returns the stored key of a vector, or undefined unless the path is a vector's TABLE/ID. */
  encode(path: string): Uint8Array | undefined {
    const [name, key] = splitPath(path)
    const table = this.#tables.get(name)?.table
    return table && isVectorId(key) ? keyOfVector(table, BigInt(key)) : undefined
  }

  /**
   * Writes `count` vectors with ascending ids and points, or deletes them if `point` is undefined.
   * @throws SandboxError INVALID_ARGUMENT, and the errors of the client
   */
  async write(path: string, count: number, point: number | undefined): Promise<void> {
    const [name, key] = splitPath(path)
    const { table, history, lastConfirmedWrites } = this.#requireTable(name)
    const ids = Array.from({ length: count }, (_, index) => Number(key) + index)
    if (!isVectorId(key) || !isVectorId(String(ids.at(-1)))) {
      throw new SandboxError('INVALID_ARGUMENT', text('toolErrors.vectorIds', { max: MAX_VECTORS }))
    }
    const points = new Map(ids.map((id, index) => [id, point === undefined ? undefined : point + index]))
    const { clients, log } = this.#options
    const { client, name: clientName } = clients.next()
    const { vectors } = client
    const verb = point === undefined ? 'delete' : 'put'
    const request =
      ids.length === 1
        ? log.begin(clientName, `${verb}-vector`, key, point === undefined ? null : vectorText(point), name)
        : log.begin(clientName, `${verb}-vectors`, `${key}–${ids.at(-1)}`, null, name)
    const write = history.beginWrite(points)
    try {
      const rows = [...points].map(([id, value = 0]) => ({
        id: BigInt(id),
        values: Float32Array.of(value),
        scalars: { isOdd: value % 2 === 1 },
      }))
      await (point === undefined ? vectors.delete(table, ids.map(BigInt)) : vectors.put(table, rows))
      write.confirmed()
      log.recordResponse(request)
      for (const id of ids) lastConfirmedWrites.set(id, request)
    } catch (thrown) {
      if (!SandboxError.is(thrown)) throw thrown
      // A refused batch may still have been written in part, by other regions.
      const isRefused = ids.length === 1 && thrown.code !== 'CLIENT_OUTCOME_UNKNOWN'
      if (isRefused) write.refused()
      log.recordFailure(request, thrown, !isRefused)
      throw thrown
    }
  }

  /**
   * Searches, checks the result, and returns the vectors by id, nearest first.
   * @throws SandboxError the errors of the client
   */
  async search(name: string, search: PointSearch, timeoutMs?: number): Promise<ReadonlyMap<string, string>> {
    const { clients, log, report } = this.#options
    const { table, history, lastConfirmedWrites } = this.#requireTable(name)
    const { client, name: clientName } = clients.next()
    const checkResult = history.beginSearch(search)
    const kind = search.onlyOdd === true ? 'search-odd' : 'search'
    const where = kind === 'search-odd' ? { isOdd: true } : undefined
    const options = { count: search.k, where, timeoutMs }
    const request = log.begin(clientName, kind, vectorText(search.point), null, name)
    let rows: readonly VectorMatch[]
    try {
      rows = await client.vectors.search(table, Float32Array.of(search.point), options)
    } catch (thrown) {
      if (SandboxError.is(thrown)) log.recordFailure(request, thrown, false)
      throw thrown
    }
    log.recordResponse(request, rows.length)
    const foundPoints = rows.map(({ id, distance, values }) => ({ id: Number(id), distance, point: values[0] }))
    const result = new Map(foundPoints.map(({ id, point }) => [String(id), vectorText(point)]))
    const violation = checkResult(foundPoints)
    if (violation !== undefined) {
      const key = String(violation.id)
      Object.assign(request, { mark: 'wrong', wrongRow: { key, value: result.get(key) ?? null } })
      const lastWrite = lastConfirmedWrites.get(violation.id)
      if (lastWrite !== undefined && (lastWrite.endedAt ?? Infinity) <= request.askedAt) lastWrite.mark = 'missed'
      const details = { client: clientName, table: name, point: String(search.point), reason: violation.reason }
      report(
        'vector-search',
        text(where ? 'violations.vectorSearchOdd' : 'violations.vectorSearch', details),
        `${name}/${key}`,
      )
    }
    return result
  }

  /** Searches for all vectors of a cluster that has recovered. */
  async searchAll(): Promise<void> {
    for (const table of this.#tables.keys()) {
      try {
        await this.search(table, { point: 0, k: MAX_VECTORS }, FINAL_READ_TIMEOUT_MS)
      } catch (thrown) {
        if (!SandboxError.is(thrown)) throw thrown
        this.#options.report('liveness', text('violations.searchFails', { table, reason: thrown.fullText }))
      }
    }
  }

  #requireTable(name: string): WorkloadVectorTable {
    const workloadTable = this.#tables.get(name)
    if (workloadTable === undefined) throw noSuchTable(name)
    return workloadTable
  }
}

const vectorText = (point: number | undefined): string => `[${point}]`

const isVectorId = (key: string): boolean => /^[1-9]\d*$/.test(key) && Number(key) <= MAX_VECTORS
