import { groupBy } from '#base/collections'
import { pluralize } from '#base/strings/pluralize'
import { addressOf, type ClusterClient } from '#database/client/cluster-client'
import { namesCoordinators } from '#database/client/common/coordinator-outage'
import { roleOfStore, storeRoleNouns, storeRoles, type Store } from '#database/model/store'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseOutage } from '#tools/inspection/diagnosis/diagnose'
import { quickCheckCluster, QUICK_CHECK_NOTE } from '#tools/inspection/diagnosis/examine'
import { formatProblem, verdictJson } from '#tools/inspection/diagnosis/findings'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import { missingStores } from '#tools/inspection/regions/region-jobs'
import { defineCommand, exitStatus, printResult, type CommandContext } from '../command'
import { withDiagnosticClient } from '../connection'
import { clusterOptions } from '../options'
import { stateName, textTable } from '../output/format'
import { describeBlockedJob } from '../regions/jobs-command'
import { readRegions } from '../regions/read-regions'

/** The `status` command, which prints the nodes, a summary of the regions, and obvious problems. */
export const statusCommand = defineCommand({
  options: clusterOptions,
  async run(options, context) {
    options.expectPositionals()
    return withDiagnosticClient(context, options, 'reads', async (client, { reader }) => {
      const { status, named } = await readStatus(client, reader, context)
      await printResult(context, options, status, (width) => formatStatus(status, named, context.program, width))
      return client.outage !== undefined && namesCoordinators(client.outage) ? exitStatus.failed : exitStatus.ok
    }).catch(async (thrown: unknown) => {
      const outage = diagnoseOutage(thrown, context.env.clock.wallTimeMs())
      const { program } = context
      const { verdict, findings } = verdictJson(outage, program)
      await printResult(context, options, { verdict, findings }, () =>
        outage.problems.map((problem) => formatProblem(problem, { program })).join('\n'),
      )
      return exitStatus.failed
    })
  },
})

/** Reads the cluster's `status`, which `--json` prints, and in `named` the node names for the text output. */
async function readStatus(client: ClusterClient, reader: ClusterReader, context: CommandContext) {
  const { signal, output, program } = context
  const [{ overview, versions, verdict }, { maps, regions }, jobs] = await Promise.all([
    quickCheckCluster(reader, signal),
    readRegions(reader, output),
    // DingoDB 1.0 has no jobs that can be read. Without coordinators, a finding says that they are unknown.
    client.inspection.jobs({ signal }).catch((thrown: unknown) => {
      if (isUnknownMethod(thrown) || client.outage !== undefined || reader.folders !== undefined) return []
      throw thrown
    }),
  ])
  const { stores } = maps
  const replicaCounts = countBy(
    regions.flatMap(({ storeIds }) => storeIds),
    String,
  )
  const leaderCounts = countBy(reader.folders ? [] : regions, ({ leaderStoreId }) => String(leaderStoreId))
  const jobSummaries = jobs.map((job) => ({
    jobId: job.id,
    name: job.name,
    missingStoreIds: missingStores(job, stores),
  }))
  const versionAt = new Map(versions.map(({ address, version }) => [address, version]))
  const storeViews = new Map(overview.stores.map((view) => [view.storeId, view]))
  const ownReport = (address: string) => ({ version: versionAt.get(address), faults: faultsAt(overview, address) })
  const engines =
    reader.capabilities.ownNodes && !reader.folders ? await differingEngines(client, overview, signal) : undefined
  const status = {
    // The findings of `doctor`, except those that need a comparison of replicas or a scan of locks.
    ...verdictJson(verdict, program),
    coordinators: overview.coordinators.map(({ serverAddress: address, isLeader, answers }) => ({
      address,
      leader: isLeader,
      away: !answers,
      ...ownReport(address),
    })),
    ...(overview.folders && { folders: overview.folders }),
    blockedJobs:
      (maps.outage ?? overview.folders)
        ? null
        : jobSummaries.filter(({ missingStoreIds }) => missingStoreIds.length > 0),
    stores: stores.map((store) => {
      const { answers = false, silence, isOtherNode = false, serverAddress = '' } = storeViews.get(store.id) ?? {}
      const status = { ...storeStatus(store, replicaCounts, leaderCounts), engine: engines?.get(store.id) }
      const state =
        overview.folders !== undefined || (maps.outage !== undefined && (!answers || isOtherNode))
          ? 'UNKNOWN'
          : status.state
      return { ...status, state, away: !answers, silence, otherNode: isOtherNode, ...ownReport(serverAddress) }
    }),
    regions: {
      total: regions.length,
      ...(Boolean(maps.regionsLeftOut) && { leftOut: maps.regionsLeftOut }),
      withoutLeader: regions.filter(({ concerns }) => concerns.includes('no-leader')).length,
      degraded: regions.filter(({ concerns }) => concerns.includes('degraded')).length,
      states: countBy(regions, ({ entry }) => stateName(entry.state)),
    },
  }
  const nodes = reader.nodeNames
  const coordinators = overview.coordinators.map(({ nodeId }) =>
    reader.capabilities.ownNodes ? [nodes.short(nodeId)] : [],
  )
  return { status, named: { problems: verdict.problems, nodes, coordinators } }
}

/** Returns the raw engine of each store that reports one, by store id, or undefined if all use the same. */
async function differingEngines(client: ClusterClient, { stores }: ClusterOverview, signal: AbortSignal) {
  const engines = new Map<number, string>()
  // A store on another machine refuses the call.
  await Promise.allSettled(
    stores
      .filter(({ answers }) => answers)
      .map(async ({ storeId, serverAddress }) => {
        engines.set(storeId, (await client.inspection.node(serverAddress).storeContents(0, { signal })).rawEngine)
      }),
  )
  return new Set(engines.values()).size > 1 ? engines : undefined
}

/** Returns the faults that the node at an address reports about itself, or undefined if there are none. */
function faultsAt(overview: ClusterOverview, address: string) {
  const faults = overview.faults
    .filter((fault) => fault.address === address)
    .map(({ kind, reason }) => ({ kind, reason }))
  return faults.length === 0 ? undefined : faults
}

type StatusResult = Awaited<ReturnType<typeof readStatus>>
type ClusterStatus = StatusResult['status']

type CountsByStore = Readonly<Record<string, number>>

function storeStatus(store: Store, replicaCounts: CountsByStore, leaderCounts: CountsByStore) {
  const storeId = String(store.id)
  return {
    id: storeId,
    role: roleOfStore(store),
    state: store.isUnheard === true ? 'OFFLINE' : store.state.replace('STORE_', ''),
    /** Whether the store is being drained, or has been drained if it has no regions. */
    leaving: store.inState === 'STORE_OUT',
    server: addressOf(store.serverLocation) ?? null,
    raft: addressOf(store.raftLocation) ?? null,
    regions: replicaCounts[storeId] ?? 0,
    leaders: leaderCounts[storeId] ?? 0,
  }
}

function countBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const item of items) counts[keyOf(item)] = (counts[keyOf(item)] ?? 0) + 1
  return counts
}

function formatStatus(
  { coordinators, stores, regions, blockedJobs, folders }: ClusterStatus,
  displayNames: StatusResult['named'],
  program: string,
  width: number | undefined,
): string {
  const { problems, nodes } = displayNames
  const findingLines = problems.flatMap((problem) => [formatProblem(problem, { nodes, program }), ''])
  if (folders !== undefined) {
    const rows = folders.map(({ path, role, nodeId }) => [path, role, nodeId === undefined ? '' : nodes.short(nodeId)])
    const table = textTable(['FOLDER', 'ROLE', 'NODE'], rows, width)
    return [...findingLines, table, '', `Regions: ${regions.total}. Only "doctor" checks the files.`].join('\n')
  }
  const coordinatorRows = coordinators.map(({ address, leader, away }, index) => [
    ...(displayNames.coordinators[index] ?? []),
    address || 'address unknown',
    away ? 'not reached' : leader ? 'leader' : '',
  ])
  const coordinatorHeadings = ['COORDINATOR', ...(displayNames.coordinators.flat().length > 0 ? ['SERVER'] : []), '']
  const storeRow = (store: (typeof stores)[number]) => [
    nodes.short(Number(store.id)),
    store.state,
    store.server ?? '',
    store.raft ?? '',
    String(store.regions),
    String(store.leaders),
    [
      store.engine && `on ${store.engine}`,
      store.leaving ? (store.regions > 0 ? 'being drained' : 'drained') : '',
      describeReachability(store),
    ]
      .filter(Boolean)
      .join(', '),
  ]
  const storeTables = storeRoles.flatMap((role) => {
    const rows = stores.filter((store) => store.role === role).map(storeRow)
    const headings = [storeRoleNouns[role].toUpperCase(), 'STATE', 'SERVER', 'RAFT', 'REGIONS', 'LEADERS', '']
    return role === 'store' || rows.length > 0 ? [textTable(headings, rows, width), ''] : []
  })
  const states = Object.entries(regions.states).map(([state, count]) => `${count} ${state}`)
  return [
    ...findingLines,
    ...(coordinators.length === 0 ? [] : [textTable(coordinatorHeadings, coordinatorRows, width), '']),
    ...storeTables,
    ...versionLines([...coordinators, ...stores]),
    `Regions: ${states.join(', ') || 'none'}; ${regions.withoutLeader} without a leader, ${regions.degraded} degraded`,
    ...(blockedJobs ?? []).map((job) => describeBlockedJob(job, nodes, program)),
    ...(problems.some(({ kind }) => kind === 'stores-alone') ? [] : [QUICK_CHECK_NOTE]),
  ].join('\n')
}

const describeReachability = ({ away, otherNode }: ClusterStatus['stores'][number]): string =>
  otherNode ? 'another node answers' : away ? 'not reached' : ''

/** Formats the nodes' version, or each version with its node count if they differ, as during an upgrade. */
function versionLines(nodes: ReadonlyArray<{ readonly version: string | undefined }>): readonly string[] {
  const versions = groupBy(
    nodes.flatMap(({ version }) => version ?? []),
    (version) => version,
  )
  if (versions.size <= 1) return [...versions.keys()]
  return [[...versions].map(([version, { length }]) => `${version} on ${pluralize(length, 'node')}`).join(', ')]
}
