import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { foldersOf } from '../cluster-source'
import { lacksKeys, readRegionMap } from '../regions/region-map'
import { tablesOfRegions, type TableList } from './catalogue'
import { readSqlCatalogue, type VersionedSqlCatalogue } from './sql-catalogue'

/** The delay before the SQL layer's tables are read again after an error: its stores may not be answering. */
const SQL_RETRY_MS = 15_000
/** The retry delay for a catalogue that was too large, and is unlikely to shrink soon. */
const LARGE_SQL_RETRY_MS = 300_000

/** The tables of DingoDB's SQL layer. With `error`, they may be old or incomplete. */
export interface SqlTables {
  readonly versionedCatalogue: VersionedSqlCatalogue | undefined
  readonly list: TableList
  readonly error: SandboxError | undefined
}

/** Returns how long to wait before reading the SQL layer's tables again. */
export function sqlRetryMs({ error }: SqlTables): number {
  if (error === undefined) return 0
  return error.code === 'CLIENT_TOO_LARGE' ? LARGE_SQL_RETRY_MS : SQL_RETRY_MS
}

/** Reads the SQL layer's tables. If that fails, returns those of `lastCatalogue`, or those that the regions name. */
export async function readSqlTables(
  client: ClusterClient,
  coordinatorTables: TableList,
  lastCatalogue: VersionedSqlCatalogue | undefined,
  timeouts: { readonly tablesMs: number; readonly regionsMs: number },
): Promise<SqlTables> {
  try {
    const versionedCatalogue = await readSqlCatalogue(client.transactionalReads, lastCatalogue, timeouts.tablesMs)
    return { versionedCatalogue, list: versionedCatalogue.catalogue, error: undefined }
  } catch (thrown) {
    const list = lastCatalogue?.catalogue ?? (await readUnlistedTables(client, [coordinatorTables], timeouts.regionsMs))
    return { versionedCatalogue: lastCatalogue, list, error: SandboxError.from(thrown) }
  }
}

/** Returns the tables that regions name, but that none of the lists has. @throws the errors of the client */
export async function readUnlistedTables(
  client: ClusterClient,
  lists: readonly TableList[],
  timeoutMs: number,
): Promise<TableList> {
  const tableIds = new Set(
    lists.flatMap(({ tables, vectorTables = [] }) => [
      ...tables.map(({ tableId }) => tableId),
      ...vectorTables.map(({ indexId }) => indexId),
    ]),
  )
  // The caller reports that tables may be missing.
  const regions = await readRegionMap(client, { timeoutMs, onLeftOut: () => undefined })
  const entries = regions.map(({ entry }) => entry).filter((entry) => !lacksKeys(entry))
  return tablesOfRegions(
    entries,
    (tableId) => tableIds.has(tableId),
    (client.outage ?? foldersOf(client)) === undefined,
  )
}
