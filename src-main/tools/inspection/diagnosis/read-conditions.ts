import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { ClusterCondition, ResourceShortage } from '#database/client/common/cluster-conditions'
import { SqlVariables } from '#database/client/sql-variables'
import { TIMESTAMP_EPOCH_MS, timestampWallMs } from '#database/model/keys/timestamp'
import { errnoOf, isUnknownMethod } from '#database/rpc/errors/dingo-error'
import type { ConditionKind } from '#locales/tools/problems'
import type { ClusterState } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { ClusterMaps } from '../cluster-reader'
import { failureCoverage } from '../coverage'
import type { Coverage, CoverageOf, StateCheck } from './common/checks'
import { readBackupState, SwitchReader } from './read-switches'
import { findStuckJobs } from './stuck-jobs'

/** The time after which a safe point that has not moved counts as stuck. */
export const SAFE_POINT_STUCK_MS = 3_600_000
/** The interval at which DingoDB's SQL layer advances the safe point. */
export const SAFE_POINT_INTERVAL_MS = 600_000
/** The lag at which the TSO counts as stalled. DingoDB advances its timestamps every 50 ms, even without requests. */
const MAX_TSO_LAG_MS = 30_000
/** The lead at which timestamps count as ahead of the clock. A new leader begins a few seconds ahead. */
export const MAX_TSO_LEAD_MS = 60_000
const TIMEOUT_MS = 3_000
/** A reason is untrusted text from another machine. */
const MAX_REASON_LENGTH = 300

/** The kinds of conditions that each call to the coordinators can find. */
const conditionsByCheck = {
  writes: ['read-only', 'forced-read-only'],
  timestamps: ['timestamps-stalled', 'timestamps-ahead'],
  jobs: ['job-stuck'],
  gc: ['gc-stopped', 'safe-point-stuck'],
} as const satisfies Partial<Record<StateCheck, readonly ConditionKind[]>>

/** The result of checking a cluster for cluster-wide problems. */
export interface FoundConditions {
  /** The conditions, the most serious first. */
  readonly conditions: readonly ClusterCondition[]
  /** The kinds of conditions that could not be checked, because a call to the coordinators failed. */
  readonly unknown: readonly ConditionKind[]
  readonly coverage: CoverageOf<StateCheck>
  /** The safe point as wall time, or undefined if there is none or garbage collection is off. */
  readonly safePointMs: number | undefined
}

/** The result for a cluster whose coordinators do not answer. */
export const UNREAD_CONDITIONS: FoundConditions = {
  conditions: [],
  unknown: Object.values(conditionsByCheck).flat(),
  coverage: { writes: 'skipped', timestamps: 'skipped', gc: 'skipped', jobs: 'skipped', switches: 'skipped' },
  safePointMs: undefined,
}

/**
 * Asks the coordinators, in four small calls, whether the cluster accepts writes, hands out timestamps, collects
 * garbage and finishes its jobs. Also finds automatic work that is switched off, and the backup that explains it.
 * @param switches the reader of the switches, which caches its results
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readConditions(
  client: ClusterClient,
  maps: Pick<ClusterMaps, 'coordinators' | 'stores' | 'reports' | 'takenAtMs'>,
  hasOwnNodes: boolean,
  { signal, timeoutMs = TIMEOUT_MS }: Pick<OperationOptions, 'signal' | 'timeoutMs'> = {},
  switches = new SwitchReader(),
): Promise<FoundConditions> {
  const options = { signal, timeoutMs }
  const failures = new Map<keyof typeof conditionsByCheck, Coverage>()
  const recordFailure =
    (check: keyof typeof conditionsByCheck) =>
    (thrown: unknown): undefined => {
      // Old releases refuse an unknown operation of a method that they know with this error.
      failures.set(check, errnoOf(thrown) === Errno.EILLEGAL_PARAMTETERS ? 'unsupported' : failureCoverage(thrown))
    }
  const [state, timestampConditions, gcCheck, jobConditions, cachedOffSwitches] = await Promise.all([
    client.inspection.clusterState(options).catch(recordFailure('writes')),
    checkTimestamps(client, maps, options).catch(recordFailure('timestamps')),
    checkGarbageCollection(client, newestHeartbeatMs(maps), options).catch(recordFailure('gc')),
    checkJobs(client, maps, hasOwnNodes, options).catch(recordFailure('jobs')),
    switches.read(client, maps, signal),
  ])
  const gcConditions = gcCheck?.found ?? []
  const mayBeBackup = cachedOffSwitches.length > 0 || gcConditions.some(({ kind }) => kind === 'gc-stopped')
  const backup = mayBeBackup ? await readBackupState(client, maps, signal) : 'unknown'
  const off = switches.invalidateIfBackupEnded(backup) ? await switches.read(client, maps, signal) : cachedOffSwitches
  return {
    conditions: [
      ...(state ? readOnlyConditions(state, maps) : []),
      ...(timestampConditions ?? []),
      ...(jobConditions ?? []),
      ...gcConditions.map((condition) => (condition.kind === 'gc-stopped' ? { ...condition, backup } : condition)),
      ...(off.length > 0 ? [{ kind: 'switched-off', switches: off, backup } as const] : []),
    ],
    unknown: [...failures.keys()].flatMap((check) => conditionsByCheck[check]),
    coverage: {
      writes: failures.get('writes') ?? 'complete',
      timestamps: failures.get('timestamps') ?? 'complete',
      gc: failures.get('gc') ?? 'complete',
      jobs: failures.get('jobs') ?? 'complete',
      switches: switches.coverage,
    },
    safePointMs: gcCheck?.safePointMs,
  }
}

const truncateReason = (reason: string): string => reason.slice(0, MAX_REASON_LENGTH)

function readOnlyConditions(
  state: ClusterState,
  maps: Pick<ClusterMaps, 'stores' | 'reports'>,
): readonly ClusterCondition[] {
  const { clusterReadOnlyReason: reason, clusterForceReadOnlyReason: forcedReason } = state
  const forcedCondition = { kind: 'forced-read-only', reason: truncateReason(forcedReason) } as const
  // This program's coordinators set both flags when an operator forces read-only mode.
  const isOnlyForced = state.clusterIsForceReadOnly && reason === forcedReason
  return [
    ...(state.clusterIsReadOnly && !isOnlyForced
      ? [{ kind: 'read-only', shortages: shortagesOf(reason, maps), reason: truncateReason(reason) } as const]
      : []),
    ...(state.clusterIsForceReadOnly ? [forcedCondition] : []),
  ]
}

/**
 * Returns the stores whose lack of resources made the cluster read-only. It prefers their own reports: the coordinators
 * name only one store, even while another prolongs the state (DingoDB's UpdateClusterReadOnlyFromStoreMetrics).
 */
function shortagesOf(reason: string, { stores, reports }: Pick<ClusterMaps, 'stores' | 'reports'>): ResourceShortage[] {
  const reportedShortages = stores.flatMap(({ id, state }) => {
    const storeMetrics = reports.get(id)?.own
    const lacksResources = storeMetrics?.isReadyOnly === true && state === 'STORE_NORMAL'
    return lacksResources ? { storeId: id, reason: truncateReason(storeMetrics.readOnlyReason) } : []
  })
  if (reportedShortages.length > 0) return reportedShortages
  const [, storeId, storeReason = ''] = /^\[store_id: (\d+)\]\[(.*)\]$/s.exec(reason) ?? []
  return storeId === undefined ? [] : [{ storeId: Number(storeId), reason: truncateReason(storeReason) }]
}

/** Returns the time of the newest heartbeat as an estimate of the coordinators' clock, because this machine's can be wrong. */
const newestHeartbeatMs = ({ stores }: Pick<ClusterMaps, 'stores'>): number =>
  stores.reduce((newest, { lastSeenAtMs }) => Math.max(newest, lastSeenAtMs), 0)

async function checkTimestamps(
  { inspection }: ClusterClient,
  maps: Pick<ClusterMaps, 'coordinators' | 'stores'>,
  options: OperationOptions,
): Promise<readonly ClusterCondition[]> {
  try {
    const { startTimestamp, systemTime } = await inspection.timestampInfo(options)
    const lastMs = Number(startTimestamp?.physical ?? 0n) + TIMESTAMP_EPOCH_MS
    const nowMs = Math.max(newestHeartbeatMs(maps), Number(systemTime) + TIMESTAMP_EPOCH_MS)
    const leadMs = systemTime > 0n ? lastMs - TIMESTAMP_EPOCH_MS - Number(systemTime) : 0
    if (leadMs > MAX_TSO_LEAD_MS) return [{ kind: 'timestamps-ahead', minutes: Math.round(leadMs / 60_000) }]
    const isLate = lastMs > TIMESTAMP_EPOCH_MS && nowMs - lastMs > MAX_TSO_LAG_MS
    return isLate ? [{ kind: 'timestamps-stalled', lastMs }] : []
  } catch (thrown) {
    if (isUnknownMethod(thrown) || SandboxError.is(thrown, 'NOT_SAVED')) throw thrown
    // If the TSO has a leader, it is not stalled: only this machine may be unable to reach it.
    if (maps.coordinators.hasTimestampLeader || SandboxError.is(thrown, 'CLIENT_NEEDS_COORDINATORS')) throw thrown
    return [{ kind: 'timestamps-stalled', lastMs: undefined }]
  }
}

/** Returns the condition `job-stuck` if the cluster has such a job. @throws the errors of the client */
async function checkJobs(
  { inspection }: ClusterClient,
  maps: Pick<ClusterMaps, 'stores'>,
  hasOwnNodes: boolean,
  options: OperationOptions,
): Promise<readonly ClusterCondition[]> {
  const context = { stores: maps.stores, nowMs: newestHeartbeatMs(maps), hasOwnNodes }
  const stuckJobs = findStuckJobs(await inspection.jobs(options), context)
  const [oldestJob] = stuckJobs
  if (oldestJob === undefined) return []
  const failure = oldestJob.failure && { ...oldestJob.failure, reason: truncateReason(oldestJob.failure.reason) }
  return [{ ...oldestJob, kind: 'job-stuck', count: stuckJobs.length, name: truncateReason(oldestJob.name), failure }]
}

/**
 * Checks whether garbage collection is stopped or stuck. A single reading shows a stuck safe point only if the SQL
 * layer says how far it should lag.
 */
async function checkGarbageCollection(
  client: ClusterClient,
  nowMs: number,
  options: OperationOptions,
): Promise<{ readonly found: readonly ClusterCondition[]; readonly safePointMs?: number }> {
  const { gcStop, safePoint } = await client.inspection.safePoint(options)
  if (gcStop) return { found: [{ kind: 'gc-stopped' }] }
  if (safePoint === 0n) return { found: [] }
  const safePointMs = timestampWallMs(safePoint)
  const excessLagMs = nowMs - safePointMs - SAFE_POINT_STUCK_MS
  const keptMs = excessLagMs > 0 ? await client.open(SqlVariables).historyMs(options) : undefined
  return { found: excessLagMs > (keptMs ?? Infinity) ? [{ kind: 'safe-point-stuck', safePointMs }] : [], safePointMs }
}
