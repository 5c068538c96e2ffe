import { noBytes } from '../../shared/bytes'
import { counted } from '../../shared/counted'
import { bytesToHex } from '../../shared/hex'
import { wallTimeText } from '../../shared/timestamp'
import { isTransactionalKey } from '../../shared/store-key'
import { nodeFaultKinds } from '../../shared/model/node-fault'
import type { MappedRegion } from '../../shared/model/mapped-region'
import { quoted } from '../../shared/shell-words'
import type { ClusterClient } from '../../client/cluster-client'
import type { ClusterReader } from '../../inspection/cluster-reader'
import type { ClusterComparison } from '../../inspection/compare-cluster'
import { budgetOfWaits, readLockWaits } from '../../inspection/lock-waits'
import { readOldLocks } from '../../inspection/old-locks'
import type { TableNames } from '../../inspection/key-view'
import { readConditions } from '../../inspection/read-conditions'
import { factsOfMaps, votersOf } from '../../inspection/region-facts'
import type { Command, CommandWorld } from '../command'
import { exitStatus, printResult } from '../command'
import { compareRegions } from '../compare-command'
import { withClient } from '../connection'
import type { ParsedOptions } from '../options'
import { clusterOptions } from '../options'
import type { DoctorFinding } from './findings'
import {
  adviceForLeaderless,
  bySeriousness,
  conditionFinding,
  finding,
  findingsOf,
  doctorFindingText,
} from './findings'
import { findNodeProblems } from './node-findings'

export const doctorCommand: Command = {
  details: `Checks whether all nodes answer or report faults, and whether the cluster accepts writes, hands out timestamps and collects garbage.
Compares what the coordinators and the stores say about every region. Also finds
deadlocks, and transactions that have locked rows for more than ten minutes, in the first 1,000 regions. Changes nothing.
Asks the leaders of vector regions whether their indexes are ready, and have all stored vectors. For that, each store counts
the keys of at most 200 regions, and stops after two million vectors.
Differences are checked again after ten seconds, because stores report changes late. The exit status is 5 if there are
problems. "region compare" lists them one by one.`,
  options: clusterOptions,
  async run(options, world) {
    options.expectWords()
    return withClient(world, options, 'reads', async (client, { reader }) => {
      const { findings, regionCount, storeCount } = await examineCluster(world, client, reader)
      const extent = `${counted(regionCount, 'region')} on ${counted(storeCount, 'store')}`
      await printResult(world, options, { findings, regionCount, storeCount }, () =>
        findingsText(findings, extent, options),
      )
      return findings.length === 0 ? exitStatus.ok : exitStatus.findings
    })
  },
}

/** All problems of a cluster, the most serious first. @throws the errors of the client */
export async function examineCluster(world: CommandWorld, client: ClusterClient, reader: ClusterReader) {
  const [nodes, comparison, locks, { conditions }] = await Promise.all([
    findNodeProblems(client, reader, world.signal),
    compareRegions(world, reader),
    checkLocks(reader),
    reader.maps().then((maps) => readConditions(client, maps, world.signal)),
  ])
  const isHeldByLocks = locks.some(({ problem }) => problem === 'locks-hold-gc')
  const findings = [
    ...conditions
      .filter(({ kind }) => kind !== 'safe-point-stuck' || !isHeldByLocks)
      .map((condition) => conditionFinding(condition, reader.nowMs)),
    ...nodes,
    ...(await checkTables(reader)),
    ...(await checkSize(reader)),
    ...locks,
    ...unreadStores(comparison, nodes),
    ...(await checkRegions(comparison, nodes, reader)),
  ].sort(bySeriousness)
  return { findings, regionCount: comparison.regionCount, storeCount: comparison.storeCount }
}

/** Without the list of tables, holes in their keys stay unknown. */
async function checkTables(reader: ClusterReader): Promise<readonly DoctorFinding[]> {
  const { sqlError, unreadableEntries } = await reader.catalogue()
  if (sqlError === undefined && unreadableEntries === 0) return []
  const details = [sqlError?.message ?? counted(unreadableEntries, 'unreadable entry', 'unreadable entries')]
  return [finding('tables-unreadable', 'warning', 1, { details })]
}

async function checkSize(reader: ClusterReader): Promise<readonly DoctorFinding[]> {
  const { regionsLeftOut = 0, reports } = await reader.maps()
  const regions = finding('regions-left-out', 'warning', regionsLeftOut, { details: [] })
  return [...(regionsLeftOut > 0 ? [regions] : []), ...answersLeftOut(reports.tooLarge)]
}

const answersLeftOut = (error: Error | undefined): readonly DoctorFinding[] =>
  error === undefined ? [] : [finding('answers-left-out', 'warning', 1, { details: [error.message] })]

async function checkLocks(reader: ClusterReader): Promise<readonly DoctorFinding[]> {
  const { regions, names } = await reader.maps()
  const [holders, deadlocks] = await Promise.all([
    readOldLocks(reader.client(), regions, names),
    checkDeadlocks(reader.client(), regions, names),
  ])
  const [first] = holders
  if (first === undefined) return deadlocks
  const details = holders.flatMap(({ startTs, startedAtMs, rows }) =>
    rows.map(({ key }) => `${key.text}, by transaction ${String(startTs)} since ${wallTimeText(startedAtMs)} (UTC)`),
  )
  const regionIds = [...new Set(holders.flatMap(({ rows }) => rows.map(({ regionId }) => regionId)))]
  const lockedKey = bytesToHex((holders.find((each) => each.holdsSafePoint) ?? first).rows[0]?.key.bytes ?? noBytes)
  const holding = holders.filter(({ holdsSafePoint }) => holdsSafePoint)
  const [problem, { length }] =
    holding.length > 0 ? (['locks-hold-gc', holding] as const) : (['old-locks', holders] as const)
  return [...deadlocks, finding(problem, 'warning', length, { details, regionIds, lockedKey })]
}

async function checkDeadlocks(
  client: ClusterClient,
  regions: readonly MappedRegion[],
  names: TableNames,
): Promise<readonly DoctorFinding[]> {
  const transactional = regions.filter(({ entry }) => isTransactionalKey(entry.range.start))
  const budget = budgetOfWaits()
  const waits = [...((await readLockWaits(client, transactional, names, budget)) ?? [])].flatMap(([holder, waiters]) =>
    waiters.filter(({ isDeadlock }) => isDeadlock).map((waiter) => ({ holder, ...waiter })),
  )
  const [first] = waits
  if (first === undefined) return answersLeftOut(budget.error)
  const details = waits.map(
    ({ startTs, holder, key }) =>
      `transaction ${String(startTs)} waits for ${String(holder)}, which has locked ${key.text}`,
  )
  const count = new Set(waits.map(({ startTs }) => startTs)).size
  return [
    finding('deadlock', 'warning', count, { details, lockedKey: bytesToHex(first.key.bytes) }),
    ...answersLeftOut(budget.error),
  ]
}

/** Problems of regions. For the first one without a leader, says what follows from the stores that answer. */
async function checkRegions(
  { differences }: ClusterComparison,
  nodes: readonly DoctorFinding[],
  reader: ClusterReader,
): Promise<readonly DoctorFinding[]> {
  const findings = findingsOf(differences)
  const { facts, maps } = await factsOfMaps(await reader.maps(), reader.clock)
  const degraded = facts.filter(({ concerns }) => concerns.includes('degraded'))
  const down = finding('degraded', 'warning', degraded.length, {
    details: degraded.map(({ entry, tableName }) => `region ${String(entry.id)}${tableName ? ` (${tableName})` : ''}`),
    regionIds: degraded.map(({ entry }) => entry.id),
  })
  const leaderless = findings.find(({ problem }) => problem === 'no-leader')
  const region = facts.find(({ entry }) => entry.id === leaderless?.regionIds[0])
  const silent = silentStores(nodes)
  const voters = region && votersOf(region, maps.stores, (storeId) => !silent.has(storeId))
  return [
    ...findings.map((found) =>
      voters && found === leaderless ? { ...found, advice: adviceForLeaderless(region.entry.id, voters) } : found,
    ),
    ...(degraded.length > 0 ? [down] : []),
  ]
}

/** A store that reports a fault still answers. */
function silentStores(nodes: readonly DoctorFinding[]): ReadonlySet<number> {
  const silent = nodes.filter(({ problem }) => !nodeFaultKinds.some((kind) => kind === problem))
  return new Set(silent.flatMap(({ storeIds }) => storeIds))
}

/** Stores that answered at first, but not to the end. */
function unreadStores({ unread }: ClusterComparison, nodes: readonly DoctorFinding[]): readonly DoctorFinding[] {
  const known = silentStores(nodes)
  const others = unread.filter(({ storeId }) => !known.has(storeId))
  if (others.length === 0) return []
  const details = others.map(({ storeId, error }) => `${String(storeId)}: ${error.message}`)
  const storeIds = others.map(({ storeId }) => storeId)
  return [finding('store-not-compared', 'warning', others.length, { details, storeIds })]
}

function findingsText(findings: readonly DoctorFinding[], extent: string, options: ParsedOptions): string {
  if (findings.length === 0) return `No problems found in ${extent}.`
  const summary = `${counted(findings.length, 'problem')} found in ${extent}.`
  return [...findings.map(doctorFindingText), ...howToReach(findings, options), summary].join('\n\n')
}

/** Without these options, a suggested command would go to a cluster on this machine. */
export function howToReach(findings: readonly DoctorFinding[], options: ParsedOptions): readonly string[] {
  if (!findings.some(({ advice }) => /"(?:region|lock|jobs) /.test(advice))) return []
  const given = ['coordinators', 'ssh', 'address'].flatMap((name) =>
    options.texts(name).map((value) => `--${name} ${quoted(value)}`),
  )
  if (options.text('connection') !== undefined || options.text('saved') !== undefined) {
    return ['To send the suggested commands to this cluster, name its coordinators with --coordinators.']
  }
  return given.length === 0 ? [] : [`To send the suggested commands to this cluster, add: ${given.join(' ')}`]
}
