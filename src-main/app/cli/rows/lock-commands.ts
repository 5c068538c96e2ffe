import { MAX_INTEGER } from '#app/options/option-table'
import { groupBy } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { formatWallTime } from '#database/model/keys/timestamp'
import type { MappedRegion } from '#database/model/mapped-region'
import type { NodeNames } from '#database/model/node-names'
import { interpolate } from '#locales/text'
import { lockMessages } from '#locales/tools/locks'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { findHoles } from '#tools/inspection/comparison/compare-ranges'
import type { KeyView } from '#tools/inspection/keys/key-view'
import { lacksKeys, readRegionMap } from '#tools/inspection/regions/region-map'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { readLocks, type LockHolder, type LocksView } from '#tools/inspection/transactions/locks'
import { regionNotFound } from '#tools/operations/change-region'
import { endTransaction, planEndTransaction } from '#tools/operations/end-transaction'
import { findTableToChange, findTable } from '#tools/operations/find-table'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { defineCommand, exitStatus, printResult } from '../command'
import { withClient } from '../connection'
import { clusterOptions, writingOptions } from '../options'
import { askForConfirmation } from '../output/ask-for-confirmation'
import { textTable } from '../output/format'
import { noteOmittedRegions } from '../regions/read-regions'
import { hexOption, keyOptions, resolveKeyCodec, previewBytes } from './byte-arguments'
import { readKeyArguments } from './row-arguments'

const DEFAULT_LIMIT = 1_000

const canHaveLocks = ({ partitions }: CatalogueTable) => partitions.some(({ range }) => isTransactionalKey(range.start))

const listCommand = defineCommand({
  details: `Changes nothing, not even expired locks. The state of a transaction is "running", "expired" if its client has probably
ended, or "ended" if it was committed or rolled back; the next transaction that meets its locks removes them. It is "unknown" if a
node does not answer.

Then lists the transactions that wait for these, if the stores are those of this program: DingoDB's do not know them. In a
deadlock, transactions wait for each other until one of their clients reaches its time limit and rolls back.`,
  options: {
    table: { placeholder: 'NAME', help: 'only this table and its indexes; also SCHEMA.NAME' },
    region: { placeholder: 'ID', range: [1, MAX_INTEGER], help: 'only this region' },
    limit: { placeholder: 'N', range: [1, 100_000], help: `list at most N locks (default: ${DEFAULT_LIMIT})` },
    ...clusterOptions,
  },
  async run(options, context) {
    options.expectPositionals()
    const name = options.table
    const regionId = options.region
    const limit = options.limit ?? DEFAULT_LIMIT
    return withClient(context, options, 'reads', async (client, { reader }) => {
      const table = name === undefined ? undefined : await findTable(reader, name, undefined)
      // Read the tables before the region map: an older map would lack the regions of a new table.
      const catalogue = await reader.catalogue()
      let omittedRegionCount = 0
      const onLeftOut = (count: number) => {
        omittedRegionCount = count
        noteOmittedRegions(context.output, count)
      }
      const regions = (await readRegionMap(client, { signal: context.signal, onLeftOut })).filter(
        ({ entry }) => !lacksKeys(entry),
      )
      if (regionId !== undefined && regions.every(({ entry }) => entry.id !== regionId)) {
        throw regionNotFound(client, regionId)
      }
      const isSelectedRegion = ({ entry }: MappedRegion): boolean => {
        const isOfTable = table === undefined || entry.tableId === table.tableId
        return isOfTable && (regionId === undefined || entry.id === regionId)
      }
      const { holders, hasMore, failures } = await readLocks(client, regions, isSelectedRegion, catalogue, limit)
      const tables = (table === undefined ? catalogue.tables : [table]).filter(canHaveLocks)
      // findHoles also looks between the regions of tables that are not listed.
      const readRegions = regions.filter((each) => isSelectedRegion(each) && isTransactionalKey(each.entry.range.start))
      const lacksRegions =
        regionId === undefined &&
        omittedRegionCount === 0 &&
        (await findHoles(readRegions, { ...catalogue, tables, vectorTables: [] }, reader.clock)).length > 0
      const hasFailed = failures.length > 0 || lacksRegions
      const json = { transactions: holders.map(holderJson), hasMore, failures, ...(lacksRegions && { lacksRegions }) }
      const status = await printResult(context, options, json, (width) =>
        formatLocks(holders, context.env.clock.wallTimeMs(), !hasFailed && !hasMore, width),
      )
      if (options.json) return hasFailed ? exitStatus.failed : status
      if (lacksRegions) context.output.note('Some keys of a table have no region, so they were not read. Run "doctor".')
      if (hasMore) context.output.note('There may be more locks. Choose a table or region, or raise --limit.')
      for (const line of failureLines(failures, regions, reader.nodeNames)) context.output.note(line)
      return hasFailed ? exitStatus.failed : status
    })
  },
})

const resolveCommand = defineCommand({
  details: `For locks that stay although their client is gone. A transaction that has committed at its primary key stays committed. Any
other is rolled back, even if it still looks alive. The command first says what will happen, and asks.
KEY is as for "get", or in hex as "doctor" and "lock list --json" print it.`,
  options: { ...keyOptions, ...hexOption, yes: { help: 'do not ask' }, ...writingOptions },
  async run(options, context) {
    const keysOf = await readKeyArguments(options, context)
    return withClient(context, options, 'writes', async (_client, { reader }) => {
      const codec = await resolveKeyCodec(reader, options, findTableToChange)
      const { key, plan } = await planForLockedKey(
        reader,
        keysOf(codec).map((each) => codec.encode(each)),
      )
      const { startTs, effect, rowCount, hasMore } = plan
      const rows = `${hasMore ? 'at least ' : ''}${pluralize(rowCount, 'row')}`
      context.output.note(interpolate(lockMessages.en[effect], { transaction: String(startTs), rows }))
      if (!options.yes && !(await askForConfirmation(context))) {
        context.output.note('Nothing was changed. Add --yes to skip the question.')
        return exitStatus.failed
      }
      const hasCommitted = await endTransaction(reader, key, startTs)
      const result = { transaction: startTs, outcome: hasCommitted ? 'committed' : 'rolled back', rows: rowCount }
      return printResult(context, options, result, () =>
        hasCommitted
          ? `Transaction ${startTs} had already committed. Its locks are removed.`
          : `Transaction ${startTs} is rolled back. Its locks are removed.`,
      )
    })
  },
})

/**
 * Plans the end of the transaction that holds the first lock among `keys`. A row can have several keys, such as one for
 * each codec version.
 */
async function planForLockedKey(reader: ClusterReader, keys: readonly Uint8Array[]) {
  let notFoundError: unknown
  for (const key of keys) {
    try {
      return { key, plan: await planEndTransaction(reader, key) }
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'CLIENT_NOT_FOUND')) throw thrown
      notFoundError ??= thrown
    }
  }
  throw notFoundError
}

export const lockCommands = { list: listCommand, resolve: resolveCommand }

const holderJson = ({ primaryKey, executorId, blockedReaderAtMs, waiters, rows, ...holder }: LockHolder) => ({
  startTs: holder.startTs,
  startedAtMs: holder.startedAtMs,
  state: holder.state,
  primaryKey: bytesJson(primaryKey.bytes),
  executorId: executorId ?? null,
  blockedReaderAtMs: blockedReaderAtMs ?? null,
  waiters: waiters?.map(({ key, ...waiter }) => ({ ...waiter, key: bytesJson(key.bytes) })) ?? null,
  locks: rows.map(({ key, tableName, regionId, operation, expiresAtMs }) => ({
    key: bytesJson(key.bytes),
    table: tableName ?? null,
    regionId,
    operation,
    expiresAtMs: expiresAtMs ?? null,
  })),
})

/** Returns one line for each store whose reads have timed out, and one for each other failure. */
function failureLines(
  failures: LocksView['failures'],
  regions: readonly MappedRegion[],
  nodeNames: NodeNames,
): readonly string[] {
  const leaderByRegion = new Map(regions.map(({ entry, status }) => [entry.id, status.lastLeaderId]))
  const groups = groupBy(failures, ({ regionId, error }) => {
    const leader = leaderByRegion.get(regionId)
    return error.code === 'CLIENT_TIMED_OUT' && leader !== undefined ? nodeNames.subject(leader) : `Region ${regionId}`
  })
  return [...groups].map(([subject, [first, ...otherFailures]]) => {
    if (first === undefined || subject.startsWith('Region')) return `${subject}: ${first?.error.message ?? ''}`
    return otherFailures.length === 0
      ? `${subject} could not be read, so the locks of region ${first.regionId} are missing.`
      : `${subject} could not be read, so the locks of ${pluralize(otherFailures.length + 1, 'region')} are missing. --json lists them.`
  })
}

/** Formats an age: `42s`, `5m`, `18h`, `3d`. */
function formatLockAge(ageMs: number): string {
  const seconds = Math.max(0, Math.floor(ageMs / 1_000))
  if (seconds < 60) return `${seconds}s`
  if (seconds < 3_600) return `${Math.floor(seconds / 60)}m`
  return seconds < 172_800 ? `${Math.floor(seconds / 3_600)}h` : `${Math.floor(seconds / 86_400)}d`
}

const keyText = ({ parts, bytes }: KeyView): string =>
  parts.find(({ kind }) => kind === 'user')?.text ?? previewBytes(bytes, 48)

function formatLocks(
  holders: readonly LockHolder[],
  nowMs: number,
  isComplete: boolean,
  width: number | undefined,
): string {
  if (holders.length === 0)
    return isComplete ? 'There are no locks.' : 'No locks were found in the regions that were read.'
  const rows = holders.flatMap(({ startTs, startedAtMs, ageMs, state, executorId, rows: lockedRows }) =>
    lockedRows.map(({ key, tableName, operation, expiresAtMs }) => [
      tableName ?? '',
      keyText(key),
      operation,
      String(startTs),
      executorId ?? '',
      formatWallTime(startedAtMs),
      formatLockAge(ageMs ?? nowMs - startedAtMs),
      state,
      expiresAtMs === undefined ? 'never' : formatWallTime(expiresAtMs),
    ]),
  )
  const timeHeadings = ['SINCE (UTC)', 'AGE', 'STATE', 'EXPIRES (UTC)']
  const lockTable = textTable(
    ['TABLE', 'KEY', 'OPERATION', 'TRANSACTION', 'SQL EXECUTOR', ...timeHeadings],
    rows,
    width,
  )
  const waitRows = holders.flatMap(({ startTs: holder, waiters = [] }) =>
    waiters.map(({ startTs, key, waitingMs, isDeadlock }) => [
      String(startTs),
      String(holder),
      keyText(key),
      formatLockAge(waitingMs),
      isDeadlock ? 'deadlock' : 'waiting',
    ]),
  )
  if (waitRows.length === 0) return lockTable
  return `${lockTable}\n\n${textTable(['TRANSACTION', 'WAITS FOR', 'KEY', 'TIME', 'STATE'], waitRows, width)}`
}
