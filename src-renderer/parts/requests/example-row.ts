import { compareBytes } from '#base/bytes/bytes'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { ReportedError, toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { exampleTable } from '#tools/inspection/common/example-table'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { useStepRequests } from './step-request'
import { useTableCreation } from './table-creation'

const EXAMPLE_KEY = 'ada'
/** Each example write has a new value. Otherwise a lost write would look like one that has succeeded. */
const exampleValue = (number: number) => (number === 1 ? 'blue' : `blue #${number}`)
/** The example keys, one for each region of the example table. */
const EXAMPLE_KEYS = [EXAMPLE_KEY, 'hedy', 'niklaus']
/** The maximum number of key suffixes to try. It is enough to hit each of many hash partitions. */
const MAX_KEY_SUFFIX = 100
/** The time to wait for the example table. Creating it takes less, unless stores are down. */
const TABLE_TIMEOUT_MS = 10_000

/** Returns the value to write to a key that has these values, or undefined if one of them is the user's. */
function nextValue(values: ReadonlyArray<Uint8Array | undefined>): string | undefined {
  let last = 0
  for (const value of values) {
    if (value === undefined) continue
    const match = /^blue(?: #([1-9]\d{0,8}))?$/.exec(new TextDecoder().decode(value))
    if (match === null) return undefined
    last = Math.max(last, Number(match[1] ?? 1))
  }
  return exampleValue(last + 1)
}

/** Returns a function that finds the example table, or else the name that it should get. */
function useExampleTableSearch() {
  const tableCreation = useTableCreation()
  const tables = useTablesStore()
  const jobs = useTableJobsStore()

  /** Whether a new cluster is still creating the example table. Callers wait, because a paused request would block it. */
  const isBeingCreated = () =>
    jobs.jobs.some(({ kind, table, state }) => kind === 'create' && table === exampleTable.name && state === 'running')

  return async (): Promise<{ readonly name: string; readonly tableId?: number }> => {
    // Reload the jobs, because a cluster reports that it runs before it reports this job.
    await jobs.load()
    await tableCreation.waitForJob(exampleTable.name, isBeingCreated, TABLE_TIMEOUT_MS)
    await tables.load()
    if (tables.error !== undefined) throw new ReportedError(tables.error)
    for (let suffix = 1; ; suffix++) {
      const name = suffix === 1 ? exampleTable.name : `${exampleTable.name}_${suffix}`
      const table = tables.defaultTenantTables.find((each) => each.name === name)
      if (table === undefined) return { name }
      if (table.isExample === true) return table
    }
  }
}

/**
 * Returns a function that resolves with the id of the table `people`, and creates the table if it is missing. If
 * `people` is a table of the user, it tries `people_2`, and so on. The function throws API errors, and CLIENT_CLOSED if
 * the cluster closes meanwhile.
 */
export function useExampleTable(): () => Promise<number> {
  const tableCreation = useTableCreation()
  const findExampleTable = useExampleTableSearch()

  return async () => {
    const { name, tableId: existingTableId } = await findExampleTable()
    if (existingTableId !== undefined) return existingTableId
    try {
      return await tableCreation.create({ ...exampleTable, name })
    } catch (thrown) {
      // Another button or page may have been faster.
      const isRefused = ['INVALID_ARGUMENT', 'DINGODB_ERROR'].includes(toApiError(thrown).code)
      const concurrentTableId = isRefused ? (await findExampleTable()).tableId : undefined
      if (concurrentTableId === undefined) throw thrown
      return concurrentTableId
    }
  }
}

/**
 * Returns functions that write or read an example row, paused at its first stage. If `ada` has a value of the user, they
 * write `ada-2`, and so on. All throw API errors.
 */
export function useExampleRow() {
  const client = useApiClient()
  const session = useSessionStore()
  const tables = useTablesStore()
  const overview = useOverviewStore()
  const stepRequests = useStepRequests()
  const findExampleTable = useExampleTableSearch()
  const ensureExampleTable = useExampleTable()

  const keyOf = (tableId: number, name: string, suffix: number) =>
    ({ kind: 'table', tableId, text: suffix === 1 ? name : `${name}-${suffix}` }) as const

  /** Without a majority, a value of the user may be only on stores that are down. They can return during the write. */
  function put(key: ReturnType<typeof keyOf>, value: string): Promise<string> {
    const isDown = (storeId: number) =>
      session.view?.nodes.some(({ nodeId, state }) => nodeId === storeId && state !== 'running')
    const ifAbsent = overview.overview?.tiles.some(
      ({ tableId, storeIds }) => tableId === key.tableId && 2 * storeIds.filter(isDown).length > storeIds.length,
    )
    return stepRequests.put(key, new TextEncoder().encode(value), ifAbsent)
  }

  /**
   * Returns the values that a key has. It asks all stores, because the region may have no leader, and users also
   * want to see how such a write fails.
   */
  async function valuesOnStores(key: KeyInput): Promise<Array<Uint8Array | undefined>> {
    const nodes = session.view?.nodes ?? []
    const stores = nodes.filter(({ role, state }) => role === 'store' && state === 'running')
    const responses = await Promise.allSettled(
      stores.map(({ nodeId }) => client.inspection.locate.query({ nodeId, key })),
    )
    const places = responses.flatMap((response) => (response.status === 'fulfilled' ? [response.value.places] : []))
    const [firstResponse] = responses
    if (places.length === 0 && firstResponse?.status === 'rejected') throw firstResponse.reason
    return places.flat().map(({ value }) => value)
  }

  /** Writes a row to the table `people`, and returns the trace id. */
  async function writeToExampleTable(): Promise<string> {
    const tableId = await ensureExampleTable()
    for (let suffix = 1; ; suffix++) {
      const key = keyOf(tableId, EXAMPLE_KEY, suffix)
      const value = nextValue(await valuesOnStores(key))
      if (value !== undefined) return put(key, value)
    }
  }

  /**
   * Writes a row to a region, and returns the trace id. Returns undefined if the region has no key-value table or no
   * free example key.
   */
  async function writeToRegion({
    regionId,
    tableId,
    tableName,
    keys,
    hasRaft,
  }: RegionTile): Promise<string | undefined> {
    // The example table may still be receiving its rows.
    await (tableName === exampleTable.name ? findExampleTable() : tables.load())
    if (tables.error !== undefined) throw new ReportedError(tables.error)
    const table = tables.tables.find((candidate) => candidate.tableId === tableId)
    // The table is gone. Use the example table, to which the Live screen is about to switch.
    if (table === undefined && tableId !== undefined) return writeToExampleTable()
    if (table?.rowFormat !== 'key-value') return undefined
    const { segments } = await client.keyspace.line.query({ tableId: table.tableId, regionId })
    const segment = segments.find((candidate) => candidate.regionId === regionId)
    if (segment === undefined) return undefined
    const range = { start: segment.startKey.bytes, end: segment.endKey.bytes }
    // A KvPut has no condition, and lands long after the check below. So avoid the keys that other clients may choose.
    const mark = table.isExample === true ? '' : '-sandbox'
    const keyAfterStart = `${keys !== undefined && 'from' in keys ? keys.from : ''}-${EXAMPLE_KEY}${mark}`
    for (let suffix = 1; suffix <= MAX_KEY_SUFFIX; suffix++) {
      const candidates = EXAMPLE_KEYS.map((name) => keyOf(table.tableId, name + mark, suffix))
      // Also try a key just after the region's start, in case the region contains none of the names.
      if (suffix > 1) candidates.push(keyOf(table.tableId, keyAfterStart, suffix - 1))
      for (const key of candidates) {
        const { bytes } = await client.keyspace.resolve.query({ key })
        if (compareBytes(bytes, range.start) < 0 || compareBytes(bytes, range.end) >= 0) continue
        // A search in the raw engine finds only the rows that Raft has written without a transaction.
        const value = nextValue(
          hasRaft && !isTransactionalKey(bytes)
            ? await valuesOnStores(key)
            : [(await client.keyspace.value.query({ key })).value],
        )
        if (value !== undefined) return put(key, value)
      }
    }
    return undefined
  }

  /** Reads the example row of the table `people`, and returns the trace id. */
  async function read(): Promise<string> {
    const { bytes } = await client.keyspace.resolve.query({ key: keyOf(await ensureExampleTable(), EXAMPLE_KEY, 1) })
    return stepRequests.get(bytes)
  }

  return { writeToExampleTable, writeToRegion, read }
}
