import { omitOptions } from '#app/options/option-table'
import { formatCount, formatThreeDigits } from '#base/strings/number-format'
import { pluralize } from '#base/strings/pluralize'
import { formatWallTime } from '#database/model/keys/timestamp'
import type { NodeNames } from '#database/model/node-names'
import { roleOfStore } from '#database/model/store'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { ignoreCallFailure } from '#tools/inspection/coverage'
import { readValue } from '#tools/inspection/keys/scan-pairs'
import {
  isSilence,
  type SlowRequest,
  type SlowRequestList,
  type Wait,
} from '#tools/inspection/slow-requests/common/slow-request'
import { readGarbageProgress, type GarbageProgress } from '#tools/inspection/slow-requests/garbage-progress'
import { OwnCalls } from '#tools/inspection/slow-requests/own-calls'
import { readSlowRequests } from '#tools/inspection/slow-requests/read-slow-requests'
import { defineCommand, exitStatus, printResult } from '../command'
import { withClient } from '../connection'
import { clusterOptions, secretFileOption } from '../options'
import { textTable } from '../output/format'

const DEFAULT_LIMIT = 20
/** The text has at most two waits of a request, and none below this share of its duration. */
const MIN_SHOWN_SHARE = 0.1

const waitNames: Readonly<Record<Wait['kind'], string>> = {
  leader: 'leader',
  lock: 'lock',
  timestamp: 'timestamp',
  log: 'log sync',
  majority: 'majority',
  engine: 'engine',
  thread: 'busy thread',
  queue: 'queue',
  prepare: 'prepare',
  commit: 'Raft commit',
  applyQueue: 'apply queue',
  apply: 'apply',
  store: 'rest in the store',
  network: 'network and client',
}

/** The `slow` command, which lists the slowest and the failed requests with the time of each wait. */
export const slowCommand = defineCommand({
  details: `Each store keeps the five slowest and five failed requests of every second for a minute, and the slowest of the last hour.
A request can wait for a leader, another transaction's lock, a timestamp from the coordinators, the sync of the store's own Raft
log, a majority of the replicas, the raw engine, or the store's busy thread. A request that has reached no store is missing.

DingoDB keeps no such list. There, the command reads one key from each store, and prints the phases that the answers report, and
how far garbage collection has got.`,
  options: {
    minutes: { placeholder: 'N', range: [1, 60], help: 'only the last N minutes (default: 60)' },
    failed: { help: 'only requests that have failed' },
    limit: { placeholder: 'N', range: [1, 10_000], help: `list at most N requests (default: ${DEFAULT_LIMIT})` },
    ...secretFileOption,
    ...omitOptions(clusterOptions, 'saved', 'folder'),
  },
  async run(options, context) {
    options.expectPositionals()
    const query = { minutes: options.minutes, onlyFailed: options.failed, limit: options.limit ?? DEFAULT_LIMIT }
    return withClient(context, options, 'reads', async (_client, { reader }) => {
      const report = await readSlowReport(reader, query, context.signal)
      const { nodeNames } = reader
      await printResult(context, options, reportJson(report), (width) => {
        const rows = report.requests.map((request) => requestCells(request, nodeNames))
        const table = rows.length === 0 ? [] : [textTable(REQUEST_HEADINGS, rows, width)]
        return [summaryOf(report, query.onlyFailed), ...table, ...garbageLines(report, nodeNames)].join('\n')
      })
      if (report.omittedCount > 0 && !options.json)
        context.output.note(`${pluralize(report.omittedCount, 'quicker request')} left out. Raise --limit for more.`)
      for (const { storeId, error } of report.unreadStores)
        context.output.note(
          `The requests of ${nodeNames.short(storeId)} are missing: ${isSilence(error) ? 'it does not answer.' : error.message}`,
        )
      return report.unreadStores.length > 0 ? exitStatus.failed : exitStatus.ok
    })
  },
})

/** The slow requests of a cluster and, for a DingoDB, its garbage collection. */
export type SlowReport = SlowRequestList & { readonly garbage: readonly GarbageProgress[] | undefined }

/** Reads what `slow` and its MCP tool show. @throws the errors of the client */
export async function readSlowReport(
  reader: ClusterReader,
  { minutes, ...query }: { readonly minutes: number | undefined; readonly onlyFailed: boolean; readonly limit: number },
  signal: AbortSignal,
): Promise<SlowReport> {
  const lastMs = minutes && minutes * 60_000
  if (reader.capabilities.ownNodes)
    return { ...(await readSlowRequests(reader, undefined, { ...query, lastMs }, signal)), garbage: undefined }
  // This comes first, so that the reads find their connections open.
  const garbage = await readGarbageProgress(reader, signal)
  const ownCalls = new OwnCalls(reader.client)
  const { maps } = await reader.mapsOrLast()
  const keyByLeader = new Map(maps.regions.map(({ entry, status }) => [status.lastLeaderId, entry.range.start]))
  const keys = maps.stores.flatMap((store) => (roleOfStore(store) === 'store' && keyByLeader.get(store.id)) || [])
  // A read that fails is in the list, with its error.
  await Promise.all(keys.map((key) => readValue(reader.client, maps.names, key, { signal }).catch(ignoreCallFailure)))
  return { ...(await readSlowRequests(reader, ownCalls, query, signal)), garbage }
}

function reportJson({ source, requests, omittedCount, unreadStores, garbage }: SlowReport) {
  const errorJson = ({ code, message }: NonNullable<SlowRequest['error']>) => ({ code, message })
  return {
    source,
    requests: requests.map(({ waits, error, ...request }) => ({
      ...request,
      waitsMs: Object.fromEntries(waits.map(({ kind, ms }) => [kind, ms])),
      error: error && errorJson(error),
    })),
    omittedCount,
    unreadStores: unreadStores.map(({ storeId, error }) => ({ storeId, error: errorJson(error) })),
    garbage: garbage?.map((store) => (store.state === 'unread' ? { ...store, error: errorJson(store.error) } : store)),
  }
}

/** Returns the sentence above the table. */
export function summaryOf({ source, requests, unreadStores }: SlowReport, onlyFailed: boolean): string {
  const kind = onlyFailed ? 'failed requests' : 'requests'
  if (source === 'own-calls') {
    const calls = requests.length === 0 ? `This command has no ${kind} of its own to show.` : 'These are its own reads:'
    return `DingoDB keeps no list of slow requests, so this command has tried to read one key from each store. ${calls}`
  }
  if (requests.length > 0) return `The slowest ${kind} that the stores have kept:`
  if (unreadStores.length === 0) return `The stores have kept no ${kind} of this period.`
  return `No ${kind} of this period were found, but ${pluralize(unreadStores.length, 'store')} could not be read.`
}

const durationText = (ms: number): string =>
  ms < 1_000 ? `${formatThreeDigits(ms, 'en')} ms` : `${formatThreeDigits(ms / 1_000, 'en')} s`
const dateText = (atMs: number): string => formatWallTime(atMs).replace(/\.\d+$/, '')

export const REQUEST_HEADINGS = [
  'TIME (UTC)',
  'TOOK',
  'WAITED FOR',
  'METHOD',
  'TABLE',
  'KEY',
  'STORE',
  'CLIENT',
  'RESULT',
]

const outcomeTexts: Readonly<Record<SlowRequest['outcome'], string>> = {
  served: 'ok',
  failed: 'failed',
  locked: 'met a lock',
  conflict: 'write conflict',
  refused: 'transaction refused',
  abandoned: 'the client had given up',
}

/** Returns the cells of a request, for {@link REQUEST_HEADINGS}. */
export function requestCells(request: SlowRequest, nodeNames: NodeNames): string[] {
  const { endedAtMs, durationMs, method, table, key, keyCount, storeId, client, attempts, outcome, error } = request
  const waits = request.waits.filter(({ ms }) => ms >= MIN_SHOWN_SHARE * durationMs)
  const result = error === undefined ? outcomeTexts[outcome] : `failed: ${error.message}`
  return [
    dateText(endedAtMs).slice(-8),
    durationText(durationMs),
    waits
      .toSorted((one, other) => other.ms - one.ms)
      .slice(0, 2)
      .map(({ kind, ms }) => `${waitNames[kind]} ${durationText(ms)}`)
      .join(', '),
    method,
    table ?? `region ${request.regionId}`,
    `${key ?? ''}${keyCount > 1 ? ` and ${formatCount(keyCount - 1, 'en')} more` : ''}`,
    storeId === undefined ? '' : nodeNames.short(storeId),
    client ?? '',
    attempts > 1 ? `${result} (${attempts} attempts)` : result,
  ]
}

/** Returns a line for the garbage collection of each store of a DingoDB. */
export function garbageLines({ garbage }: SlowReport, nodeNames: NodeNames): readonly string[] {
  if (garbage === undefined) return []
  if (garbage.every(({ state }) => state === 'unsupported'))
    return ['', 'This version of DingoDB does not report how far garbage collection has got.']
  const lines = garbage.map((store) => `  ${nodeNames.short(store.storeId)}: ${garbageText(store)}`)
  return ['', 'Garbage collection since each store started (times in UTC):', ...lines]
}

function garbageText(store: GarbageProgress): string {
  if (store.state === 'unsupported') return 'not reported by its version'
  if (store.state === 'unread') return `unknown (${store.error.code})`
  const { runCount, lastRunAtMs, scannedCount, deletedCount, regionCount, collectedUpToMs } = store
  if (lastRunAtMs === undefined) return 'no run has finished'
  const runs = `${pluralize(runCount, 'run')}, the last at ${dateText(lastRunAtMs)}`
  const deleted = `${formatCount(deletedCount, 'en')} of ${formatCount(scannedCount, 'en')} scanned records deleted`
  const reach = collectedUpToMs && `${pluralize(regionCount, 'region')} collected up to ${dateText(collectedUpToMs)}`
  return [runs, deleted, ...(reach ? [reach] : [])].join('; ')
}
