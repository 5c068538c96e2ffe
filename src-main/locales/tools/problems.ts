import type { NodeFaultKind } from '#database/model/node-fault'
import type { RegionConcern } from '#database/model/region-choices'
import type { DifferenceKind } from '#tools/inspection/comparison/common/region-differences'
import { problemsZhCN } from './problems-zh-cn'

/** The kinds of problems that concern nodes, transactions or the inspection itself, rather than a region. */
export type NodeProblem =
  | 'no-coordinator'
  | 'stores-alone'
  | 'store-silent'
  | 'store-not-read'
  | 'disk-full'
  | 'store-offline'
  | 'store-stopped'
  | 'store-not-reached'
  | 'store-not-compared'
  | 'leaders-unconfirmed'
  | 'other-node'
  | 'coordinator-offline'
  | 'coordinator-cut-off'
  | 'coordinator-not-reached'
  | 'versions-differ'
  | 'tables-unreadable'
  | 'regions-left-out'
  | 'not-checked'
  | 'deadlock'
  | 'old-locks'
  | 'blocking-locks'
  | 'locks-hold-gc'
/** The problems of a whole cluster. Their texts are in `conditions`. */
export type ConditionKind =
  | NodeFaultKind
  | 'files-damaged'
  | 'rows-not-in-folders'
  | 'only-folders'
  | 'coordinator-outage'
  | 'read-only'
  | 'forced-read-only'
  | 'timestamps-stalled'
  | 'timestamps-ahead'
  | 'job-stuck'
  | 'rows-differ'
  | 'gc-stopped'
  | 'safe-point-stuck'
  | 'switched-off'
export type RegionProblem = DifferenceKind | RegionConcern
export type ProblemKind = RegionProblem | NodeProblem

/**
 * The messages about one kind of problem, in vue-i18n's format: ` | ` separates singular and plural.
 *
 * `{jobs}`, `{route}`, `{locks}` and `{drop}` say where the command line or the window shows the jobs, the addresses of
 * nodes and the locks, and how to drop a region. `{region}` and `{store}` name an affected replica. `adviceFor`
 * provides `{command}`, and can replace the advice by one that fits the state of the cluster.
 */
interface ProblemMessages {
  /** The headline, in which `{count}` is the number of affected regions, key ranges or nodes. */
  readonly title: string
  readonly effect: string
  readonly advice: string
}
interface RegionProblemMessages extends ProblemMessages {
  /** A short label for a column or a filter. */
  readonly label: string
}
type ProblemCatalogue = Readonly<Record<RegionProblem, RegionProblemMessages> & Record<NodeProblem, ProblemMessages>>

/** The English messages. Their order is the sort order of problems: causes before their effects, then by severity. */
const en = {
  'no-coordinator': {
    title: 'The coordinators do not answer, or have no leader',
    effect: 'All other information may be out of date.',
    advice: 'Check that more than half of them are running and can be reached from here.',
  },
  'stores-alone': {
    title: 'Only the stores were checked',
    effect: 'Timestamps, jobs, old locks, and regions on stores that were not found are unknown.',
    advice: 'For a full check, give the address of a running coordinator.',
  },
  'store-silent': {
    title: '{count} store does not answer | {count} stores do not answer',
    effect: 'Without the coordinators, no heartbeat shows whether a store is down or only out of reach from here.',
    advice:
      'Check whether its process is running. If it is, give an address that works from here, or use a tunnel: {route}.',
  },
  'store-not-read': {
    title: 'The records of {count} store could not be read | The records of {count} stores could not be read',
    effect: 'Regions that no other store has are missing here.',
    advice: 'Try again when the store is less busy, and check its log.',
  },
  'store-offline': {
    title: '{count} store does not answer | {count} stores do not answer',
    effect: 'The coordinators receive no heartbeats.',
    advice: 'Start what has stopped, and check the log for the reason.',
  },
  'store-stopped': {
    title: '{count} store stopped answering | {count} stores stopped answering',
    effect: 'The next heartbeats will show whether it is down, or only out of reach from here.',
    advice: 'Check whether its process is running, and read its log.',
  },
  'coordinator-offline': {
    title: '{count} coordinator does not answer | {count} coordinators do not answer',
    effect: 'The others continue, as long as they are a majority.',
    advice: 'Start what has stopped, and check the log for the reason.',
  },
  'coordinator-cut-off': {
    title:
      '{count} coordinator is running, but its leader does not reach it | {count} coordinators are running, but their leader does not reach them',
    effect: 'The others continue, as long as they are a majority.',
    advice: "Check the network and the firewalls between the coordinators' Raft addresses, in both directions.",
  },
  'other-node': {
    title: '{count} address of a store leads to another node | {count} addresses of stores lead to other nodes',
    effect: 'Nothing is known about the replicas of this store.',
    advice: 'Give an address that leads to it from here, or use a tunnel: {route}.',
  },
  'store-not-reached': {
    title: '{count} store cannot be reached from here | {count} stores cannot be reached from here',
    effect: 'The coordinators have just received a heartbeat, but this program cannot read its replicas and rows.',
    advice: 'If others reach it, give an address that works from here, or use a tunnel: {route}.',
  },
  'region-on-no-store': {
    label: 'on no store',
    title:
      '{count} region is known to the coordinators, but no store has it | {count} regions are known to the coordinators, but no store has them',
    effect: 'Reads and writes of these keys fail, and there is no replica to copy the rows from.',
    advice:
      'Check whether the stores were started with their own data folders. If the data is lost, no command brings it back: restore the table from a backup. If the region was never created, {jobs} has the error.',
  },
  'region-replaced': {
    label: 'replaced on the stores',
    title:
      '{count} region was replaced on the stores, and the coordinators do not know it | {count} regions were replaced on the stores, and the coordinators do not know it',
    effect:
      'The coordinators have missed splits and merges, as after a restore. Reads and writes of these keys fail, although the stores have them in other regions.',
    advice:
      'If you have the newest folders of the coordinators, put them back. Otherwise stop the stores, and save the rows with "`dingo-sandbox table export NAME --folder FOLDER`".',
  },
  'no-leader': {
    label: 'no leader',
    title: '{count} region has no leader | {count} regions have no leader',
    effect: 'Reads and writes of these keys fail.',
    advice: 'A majority of its replicas must have their data, run, and reach each other at their Raft addresses.',
  },
  'disk-full': {
    title: 'The disk of {count} store is nearly full | The disks of {count} stores are nearly full',
    effect: 'A store that cannot write its log stops.',
    advice: 'Free up disk space, or move regions to other stores.',
  },
  'regions-left-out': {
    title: '{count} region was not read | {count} regions were not read',
    effect: 'This program reads at most 200,000 regions. Lists, totals and checks leave out the others.',
    advice: 'No command of this program checks the others.',
  },
  'unknown-region': {
    label: 'unknown to the coordinators',
    title:
      '{count} region is on a store, but the coordinators do not know it | {count} regions are on stores, but the coordinators do not know them',
    effect: 'Clients cannot reach these rows, and they take up space.',
    advice:
      'If region {region} was dropped, its replicas disappear within minutes: see {jobs}. Otherwise, no command repairs this. Check whether the coordinators were restored from an old backup, or {store store} came from another cluster. Keep its data until you know. To get the rows, stop that store, and run "`dingo-sandbox table export NAME --folder FOLDER`" with its folder.',
  },
  hole: {
    label: 'keys without a region',
    title: '{count} range of keys belongs to no region | {count} ranges of keys belong to no region',
    effect: 'Reads and writes of these keys fail.',
    advice:
      'A region may have been dropped by mistake. No command brings its rows back. Restore the table from a backup.',
  },
  overlap: {
    label: 'keys in two regions',
    title: '{count} region has keys of another region | {count} regions have keys of other regions',
    effect: 'Clients can read old rows.',
    advice:
      'No command repairs this. Stop writing to the table, and find out which of the two regions is the right one.',
  },
  'missing-replica': {
    label: 'replica missing',
    title: '{count} region has a missing replica | {count} regions have missing replicas',
    effect: 'A store that should have one does not. Another failure can stop the region.',
    advice: 'Check whether the store has lost its disk.',
  },
  'other-range': {
    label: 'other key range',
    title: '{count} region has a replica with another key range | {count} regions have replicas with other key ranges',
    effect: 'The replica is damaged: its epoch is right, so it has missed no split or merge.',
    advice: 'Replace the replica.',
  },
  'rows-missing': {
    label: 'Rows missing',
    title: '{count} region lacks rows | {count} regions lack rows',
    effect: 'Their files are damaged, or they are in no open folder.',
    advice: 'Open the folder of another store that has them.',
  },
  'engine-failed': {
    label: 'Engine failed',
    title: 'The added Engine of {count} region does not work | The added Engines of {count} regions do not work',
    effect: 'Reads and writes fail with the reason. The rows are kept.',
    advice: 'Correct or restore the file of the Engine. Then start the cluster again, with --add-engine and that file.',
  },
  'index-failed': {
    label: 'index build failed',
    title: '{count} region could not build its vector index | {count} regions could not build their vector indexes',
    effect: 'Searches and writes fail, unless an older index still answers.',
    advice:
      'Look for the reason in the log of the store that leads the region, and check its free memory. Then run "{command}".',
  },
  'index-not-ready': {
    label: 'index not ready',
    title:
      '{count} region has a vector index that is not ready | {count} regions have vector indexes that are not ready',
    effect: 'Searches and writes fail until the leader has loaded or built it. Reads by id work.',
    advice:
      'Wait: a large index takes minutes after a leader change. If it is still not ready, read the log of the store that leads the region, and run "{command}".',
  },
  'index-incomplete': {
    label: 'index lacks vectors',
    title:
      '{count} region has vectors that are not in its index | {count} regions have vectors that are not in their indexes',
    effect:
      'They are stored, but searches do not find them. DingoDB can lose vectors from an index after a restart or a leader change.',
    advice:
      'To add them to the index, run "{command}". If a stored vector has a missing or wrong "dimension" field, the command names it: delete that vector, and run the command again.',
  },
  'apply-lag': {
    label: 'entries not applied',
    title:
      '{count} region has a replica that has not applied its log | {count} regions have replicas that have not applied their logs',
    effect: 'The store writes more slowly than it receives.',
    advice: 'Check the disk and CPU of the store.',
  },
  'replication-lag': {
    label: 'behind its leader',
    title:
      '{count} region has a replica far behind its leader | {count} regions have replicas far behind their leaders',
    effect: 'The store was down, or it is slow.',
    advice: 'Wait until it has caught up. If it does not, check its disk, and its network to the leader.',
  },
  'other-state': {
    label: 'other state',
    title: '{count} region has a replica in another state | {count} regions have replicas in other states',
    effect: 'A split, merge or deletion may have stopped halfway.',
    advice: 'See {jobs} for the error.',
  },
  'other-epoch': {
    label: 'epochs differ',
    title: '{count} region has a replica with another epoch | {count} regions have replicas with other epochs',
    effect: 'The older one has missed a split, a merge or a change of peers.',
    advice:
      'Check whether the store reaches the leader of the region. If the coordinators have the older epoch, check whether they were restored from a backup: some keys may then be unreachable.',
  },
  'other-leader': {
    label: 'other leader',
    title:
      '{count} region has a replica that follows another leader | {count} regions have replicas that follow other leaders',
    effect: 'The store does not reach the leader, or the coordinators.',
    advice: 'Check the network between this store, the leader and the coordinators.',
  },
  'extra-replica': {
    label: 'unexpected replica',
    title: '{count} region has an unexpected replica | {count} regions have unexpected replicas',
    effect: 'The coordinators do not know of it. It does no harm, but takes up space.',
    advice: 'A change of peers may have failed: see {jobs}. No command of this program deletes such a replica.',
  },
  'orphan-region': {
    label: 'left by a split',
    title:
      '{count} empty region is left over from a split that was cancelled or failed | {count} empty regions are left over from splits that were cancelled or failed',
    effect: 'No rows are lost: the region that was to be split still has all its keys.',
    advice: 'Drop the empty region: {drop}.',
  },
  degraded: {
    label: 'replica down',
    title: '{count} region has a replica that is down | {count} regions have replicas that are down',
    effect: 'The other replicas continue. Another failure can stop them.',
    advice: "Check the network between the region's stores, and whether each of them still has its replica.",
  },
  'under-replicated': {
    label: 'too few replicas',
    title:
      '{count} region has fewer replicas than its table asks for | {count} regions have fewer replicas than their tables ask for',
    effect: 'Fewer failures are enough to stop such a region, or to lose its rows.',
    advice: 'Add a replica on a store that has none of this region. If there is no such store, add one first.',
  },
  deadlock: {
    title: '{count} transaction is in a deadlock | {count} transactions are in a deadlock',
    effect: 'They wait for each other, until one of them reaches its time limit.',
    advice: 'To end one of them at once: {locks}. Programs avoid deadlocks if they lock rows in the same order.',
  },
  'locks-hold-gc': {
    title:
      '{count} old transaction holds back garbage collection with its locks | {count} old transactions hold back garbage collection with their locks',
    effect: 'No old version is removed in the whole cluster, and others cannot write these rows.',
    advice: 'If its client is gone, end the transaction: {locks}.',
  },
  'old-locks': {
    title:
      '{count} transaction has locked rows for more than 10 minutes | {count} transactions have locked rows for more than 10 minutes',
    effect: 'Others cannot write these rows, and old versions of rows are not removed.',
    advice: 'If its client is gone, end the transaction: {locks}.',
  },
  'blocking-locks': {
    title: '{count} transaction keeps rows locked | {count} transactions keep rows locked',
    effect: 'Others cannot write these rows, and the locks have not expired.',
    advice: 'Wait if its client is still working. Otherwise, end the transaction: {locks}.',
  },
  'leaders-unconfirmed': {
    title: '{count} store does not say which regions it leads | {count} stores do not say which regions they lead',
    effect: 'It is unknown whether reads and writes of these regions work.',
    advice: 'Try again when the store is less busy, and check its log.',
  },
  'store-not-compared': {
    title:
      '{count} store stopped answering during the comparison | {count} stores stopped answering during the comparison',
    effect: 'Not all replicas were compared.',
    advice: 'Try again when the store is less busy, and check its log.',
  },
  'coordinator-not-reached': {
    title: '{count} coordinator cannot be reached from here | {count} coordinators cannot be reached from here',
    effect: 'Without a majority of them, tables cannot be created, and regions cannot move.',
    advice: 'Start it. If it runs, give an address that works from here, or use a tunnel: {route}.',
  },
  'versions-differ': {
    title: 'The nodes run different versions',
    effect: 'New features work only when all nodes have them.',
    advice: 'Complete the upgrade.',
  },
  'tables-unreadable': {
    title: "The SQL layer's list of tables could not be read completely",
    effect: 'Keys without a region may have been missed.',
    advice: 'Make sure that the stores with this list can be reached.',
  },
  'not-checked': {
    title: '{count} check is incomplete | {count} checks are incomplete',
    effect: 'The cluster may have problems that were not found.',
    advice:
      'Examine the running cluster again when it is less busy. If a call keeps failing, check the log of that node.',
  },
} satisfies ProblemCatalogue

const zhCN: ProblemCatalogue = problemsZhCN

/** The messages about a cluster's problems, for `doctor` and the window. Each has a title, an effect and advice. */
export const problemMessages = { en, zhCN } as const

const severityOrder: readonly string[] = [
  // Without the coordinators, all other information may be stale.
  'coordinator-outage',
  'no-coordinator',
  ...([
    'read-only',
    'forced-read-only',
    'node-diverged',
    'node-damaged',
    'node-failed',
    'node-disk-hangs',
    'node-cut-off',
    'node-outdated',
    'node-lost-writes',
    'node-engine-failed',
    'rows-differ',
    'node-refuses-version',
    'node-refuses-cluster',
    'node-disk-slow',
    'node-links-slow',
  ] satisfies ConditionKind[]),
  ...Object.keys(en).flatMap((kind) => {
    const precedingConditions: Readonly<Partial<Record<string, readonly ConditionKind[]>>> = {
      'region-on-no-store': ['timestamps-stalled'],
      'other-state': ['job-stuck'],
      'old-locks': [
        'node-errors',
        'node-internal-error',
        'node-restored',
        'node-was-outdated',
        'node-recovered',
        'node-unchecked',
        'timestamps-ahead',
        'gc-stopped',
        'safe-point-stuck',
        'switched-off',
      ],
    }
    return [...(precedingConditions[kind] ?? []), kind]
  }),
]

/** Compares kinds of problems for sorting: causes and serious problems come first. */
export const compareBySeverity = (left: ProblemKind | ConditionKind, right: ProblemKind | ConditionKind): number =>
  severityOrder.indexOf(left) - severityOrder.indexOf(right)
