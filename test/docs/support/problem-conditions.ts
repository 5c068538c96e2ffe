// When each kind of problem is reported. Only docs/reference/problems.md needs these sentences, so the program does not load
// them. What follows from a problem, and what to do, are the program's own texts.

import { MAX_REGIONS, MEBIBYTE } from '#base/budget'
import { HANG_MS, SLOW_MS } from '#database/cluster/node/disk-watchdog'
import type { TextId } from '#locales/text'
import type { problemTexts } from '#locales/tools/problem-text'
import type { Check } from '#tools/inspection/diagnosis/check'
import { connectionCheck, coordinatorsCheck } from '#tools/inspection/diagnosis/checks/coordinators'
import { disksCheck, LOW_SPACE_BYTES } from '#tools/inspection/diagnosis/checks/disks'
import { foldersCheck } from '#tools/inspection/diagnosis/checks/folders'
import { garbageCollectionCheck } from '#tools/inspection/diagnosis/checks/garbage-collection'
import { jobsCheck } from '#tools/inspection/diagnosis/checks/jobs'
import { deadlocksCheck, locksCheck } from '#tools/inspection/diagnosis/checks/locks'
import { nodeFaultsCheck } from '#tools/inspection/diagnosis/checks/node-faults'
import {
  EPOCH_MISMATCH_GRACE_MS,
  indexesCheck,
  regionsCheck,
  replicasCheck,
  tablesCheck,
} from '#tools/inspection/diagnosis/checks/regions'
import { rowsCheck } from '#tools/inspection/diagnosis/checks/rows'
import { storesCheck } from '#tools/inspection/diagnosis/checks/stores'
import { switchesCheck } from '#tools/inspection/diagnosis/checks/switches'
import { MAX_TSO_LAG_MS, MAX_TSO_LEAD_MS, timestampsCheck } from '#tools/inspection/diagnosis/checks/timestamps'
import { versionsCheck } from '#tools/inspection/diagnosis/checks/versions'
import { writesCheck } from '#tools/inspection/diagnosis/checks/writes'
import type { ProblemKind } from '#tools/inspection/diagnosis/common/problem'
import { MAX_COPYING_JOB_MS, MAX_FAILING_MS, MAX_JOB_MS } from '#tools/inspection/diagnosis/open-jobs'
import { HEARTBEAT_LATE_MS } from '#tools/inspection/nodes/read-stores'
import { FULL_DISK_RATIO } from '#tools/inspection/overview/common/full-disk'
import { LAG_THRESHOLD_ENTRIES } from '#tools/inspection/regions/common/region-metadata'
import { BLOCKING_LOCK_AGE_MS, OLD_LOCK_AGE_MS, SAFE_POINT_STUCK_MS } from '#tools/inspection/transactions/old-locks'

/** What the reference says about one kind of problem. */
export interface ProblemCondition {
  /** The check that reports it. It is undefined if the verdict itself does. */
  readonly check: Check | undefined
  readonly when: string
  /** The messages that replace the standard effect of the kind. There are none if `when` says it already. */
  readonly effect?: readonly TextId[]
  /** The messages that replace the standard advice of the kind. */
  readonly advice?: readonly TextId[]
  /** A link to the steps in the manual. */
  readonly more?: string
}

/** A kind whose texts lack a standard effect or advice must name other messages. */
type Conditions = {
  readonly [Kind in ProblemKind]: ProblemCondition &
    Required<Pick<ProblemCondition, Exclude<'effect' | 'advice', keyof (typeof problemTexts.problem)[Kind]>>>
}

/** Formats a duration in ms as `30 seconds` or `10 minutes`. */
export const duration = (ms: number): string =>
  ms > 60_000 && ms % 60_000 === 0 ? `${ms / 60_000} minutes` : `${ms / 1_000} seconds`

const LAG = `${LAG_THRESHOLD_ENTRIES.toLocaleString('en')} or more`
const rescue = (title: string, anchor: string) => `[${title}](../use/rescue-data.md#${anchor})`
const inspect = (title: string, anchor: string) => `[${title}](../use/inspect-a-cluster.md#${anchor})`
const ADDRESSES = inspect('If the nodes announce other addresses', 'if-the-nodes-announce-other-addresses')
const DAMAGED_FILES = rescue('Damaged files', 'damaged-files')
const RESTORES = rescue('Restoring single nodes', 'restoring-single-nodes')
const LOCKS = inspect('Locks', 'locks')

/** The condition of each kind of problem. */
export const problemConditions: Conditions = {
  'coordinator-outage': {
    check: coordinatorsCheck,
    when: 'The coordinators have no leader, or their leader reaches no majority.',
    effect: ['conditions.outage.effect'],
    advice: ['conditions.outage.connect'],
    more: inspect('If the coordinators are down', 'if-the-coordinators-are-down'),
  },
  'no-coordinator': {
    check: connectionCheck,
    when: 'Calls to the coordinators fail for another reason, for example because the leader that they name does not answer.',
  },
  'files-damaged': {
    check: foldersCheck,
    when: 'A file in the folder of a stopped node is damaged or missing.',
    effect: [],
    more: rescue('What an export can lack', 'what-an-export-can-lack'),
  },
  'rows-not-in-folders': {
    check: foldersCheck,
    when: 'None of the folders that you have opened has readable rows for a range of keys. The advice depends on the reason.',
    advice: [
      'folders.absent.advice',
      'folders.absent.addedEngine',
      'folders.absent.inMemory',
      'folders.absent.onlyDingoDb',
    ],
  },
  'only-folders': {
    check: foldersCheck,
    when: 'You have opened the folders of stopped nodes instead of a running cluster.',
    effect: ['folders.limits'],
    advice: ['folders.preferCluster'],
  },
  'read-only': {
    check: writesCheck,
    when: "DingoDB's coordinators refuse all writes, because a store is short of disk space or memory.",
    advice: ['problem.read-only.free.other', 'problem.read-only.advice'],
  },
  'forced-read-only': {
    check: writesCheck,
    when: 'An operator has made the cluster read-only.',
    effect: ['problem.read-only.effect'],
  },
  'node-diverged': {
    check: nodeFaultsCheck,
    when: "A replica has committed writes that its region's leader lacks.",
    more: rescue('A restore that was not noticed', 'a-restore-that-was-not-noticed'),
  },
  'node-damaged': {
    check: nodeFaultsCheck,
    when: 'A node has found damage in its files, and still uses them.',
    more: DAMAGED_FILES,
  },
  'node-failed': { check: nodeFaultsCheck, when: 'An error has stopped a part of a node for good.' },
  'node-disk-hangs': {
    check: nodeFaultsCheck,
    when: `A node has waited ${duration(HANG_MS)} for one operation of its disk. It hands the regions that it leads to other stores.`,
  },
  'node-cut-off': {
    check: nodeFaultsCheck,
    when: 'A running store does not reach the coordinators. A store of this program then hands its regions to followers that do. A store of DingoDB counts as cut off if it answers, while the coordinators keep calling it offline.',
  },
  'node-outdated': {
    check: nodeFaultsCheck,
    when: 'A node has started from an older copy of its folder, and some of its replicas can neither catch up nor continue.',
    more: RESTORES,
  },
  'node-lost-writes': {
    check: nodeFaultsCheck,
    when: 'A node has truncated a damaged write-ahead log, and Raft cannot restore all of its writes.',
    more: DAMAGED_FILES,
  },
  'node-engine-failed': {
    check: nodeFaultsCheck,
    when: 'An Engine that you have added has failed on a store, or is not loaded there.',
    more: '[Write an Engine](../use/write-an-engine.md)',
  },
  'rows-differ': {
    check: rowsCheck,
    when: 'A comparison of rows has found a key at which the replicas of a region differ.',
    advice: ['rowComparison.afterRestore', 'rowComparison.repair'],
    more: inspect('Compare replicas', 'compare-replicas'),
  },
  'node-refuses-version': {
    check: nodeFaultsCheck,
    when: 'A node has refused a node that runs an incompatible version of this program.',
  },
  'node-refuses-cluster': { check: nodeFaultsCheck, when: 'A node has refused a call because of its cluster id.' },
  'node-disk-slow': {
    check: nodeFaultsCheck,
    when: `A node has waited ${duration(SLOW_MS)} for one operation of its disk.`,
  },
  'node-links-slow': {
    check: nodeFaultsCheck,
    when: "A majority needs seconds to answer a leader's heartbeats. The leader keeps leading.",
  },
  'stores-alone': {
    check: coordinatorsCheck,
    when: 'You have named only stores, or no coordinator leads.',
    more: inspect('If the coordinators are down', 'if-the-coordinators-are-down'),
  },
  'store-silent': { check: storesCheck, when: 'A store does not answer while only the stores are read.' },
  'store-not-read': {
    check: storesCheck,
    when: 'While only the stores are read, one of them answers, but does not list its regions.',
  },
  'store-offline': {
    check: storesCheck,
    when: `A store does not answer, and the coordinators call it offline or have had no heartbeat from it for ${duration(HEARTBEAT_LATE_MS)}.`,
    effect: [],
  },
  'store-stopped': {
    check: storesCheck,
    when: 'A store has just stopped answering, and its heartbeat is not late yet.',
  },
  'coordinator-offline': {
    check: coordinatorsCheck,
    when: 'A coordinator answers neither this program nor its leader.',
  },
  'coordinator-cut-off': {
    check: coordinatorsCheck,
    when: 'A coordinator answers this program, but its leader does not reach it.',
  },
  'other-node': { check: storesCheck, when: "Another node answers at a store's address.", more: ADDRESSES },
  'store-not-reached': {
    check: storesCheck,
    when: 'A store does not answer this program, although it seems to run.',
    more: ADDRESSES,
  },
  'timestamps-stalled': {
    check: timestampsCheck,
    when: `The newest timestamp is more than ${duration(MAX_TSO_LAG_MS)} behind the coordinators' clock, or no coordinator hands out timestamps.`,
  },
  'region-on-no-store': {
    check: replicasCheck,
    when: 'All stores of a region answer, and none of them has a replica.',
  },
  'region-replaced': {
    check: replicasCheck,
    when: 'No store has a region, but the stores have its keys in a later region that the coordinators do not know.',
    more: RESTORES,
  },
  'no-leader': {
    check: regionsCheck,
    when: 'No replica of a region says that it leads, or the leader reaches no majority.',
    more: rescue('After a lost majority', 'after-a-lost-majority'),
  },
  'disk-full': {
    check: disksCheck,
    when: `The disk of a DingoDB store is at least ${100 * FULL_DISK_RATIO} % full, or a store of this program has less than ${LOW_SPACE_BYTES / MEBIBYTE} MiB free.`,
    more: rescue('A full disk', 'a-full-disk'),
  },
  'regions-left-out': {
    check: regionsCheck,
    when: `The cluster has more than ${MAX_REGIONS.toLocaleString('en')} regions. Lists, totals and checks leave out the others.`,
    effect: [],
  },
  'unknown-region': { check: replicasCheck, when: 'A store has a region that the coordinators do not have.' },
  hole: { check: tablesCheck, when: "A part of a table's keys belongs to no region." },
  overlap: { check: replicasCheck, when: "Two regions in the coordinators' map have the same keys." },
  'missing-replica': {
    check: replicasCheck,
    when: 'The coordinators list a replica on a store, but the store says that it has none. Another failure can stop the region.',
    effect: [],
  },
  'other-range': { check: replicasCheck, when: "A replica has the coordinators' epoch, but another range of keys." },
  'rows-missing': {
    check: foldersCheck,
    when: 'The screens mark a region in this way if the folders that you have opened lack some of its rows. `doctor` reports `files-damaged` or `rows-not-in-folders` instead.',
    effect: [],
  },
  'engine-failed': {
    check: regionsCheck,
    when: 'The added Engine of a region has failed, and no store reports `node-engine-failed`.',
  },
  'index-failed': { check: indexesCheck, when: "The last build of a leader's vector index has failed." },
  'index-not-ready': { check: indexesCheck, when: 'A leader is loading or building its vector index.' },
  'index-incomplete': { check: indexesCheck, when: 'A leader has more vectors on its disk than in its index.' },
  'apply-lag': { check: replicasCheck, when: `A replica has not applied ${LAG} entries of its own Raft log.` },
  'replication-lag': { check: regionsCheck, when: `A follower lacks ${LAG} entries of its leader's Raft log.` },
  'job-stuck': {
    check: jobsCheck,
    when: `A job of the coordinators, such as a split or a move, has been failing for ${duration(MAX_FAILING_MS)}, or is ${duration(MAX_JOB_MS)} old. A job that copies a replica or builds an index gets ${duration(MAX_COPYING_JOB_MS)}. In a cluster of this program, age counts only while the job waits for a store that is down.`,
    advice: ['problem.job-stuck.advice', 'repairs.place.cancel'],
  },
  'other-state': { check: replicasCheck, when: 'A store reports another state of a region than the coordinators.' },
  'other-epoch': {
    check: replicasCheck,
    when: `A store reports another epoch of a region than the coordinators. The epoch counts the changes of a region's range and replicas, so the side with the older epoch has missed one. For a remote cluster, Overview first waits ${duration(EPOCH_MISMATCH_GRACE_MS)}.`,
    effect: [],
  },
  'other-leader': { check: replicasCheck, when: 'A replica follows another leader than the coordinators name.' },
  'extra-replica': {
    check: replicasCheck,
    when: 'A store has a replica that the coordinators do not list for its region. It does no harm, but takes up space.',
    effect: [],
  },
  'orphan-region': { check: replicasCheck, when: 'A split has prepared a region, and no job finishes it.' },
  degraded: {
    check: regionsCheck,
    when: 'A region has a leader, but the store of another replica is down, or the leader does not reach it.',
  },
  'under-replicated': {
    check: tablesCheck,
    when: 'A region has fewer voting replicas than its table or index asks for. In DingoDB, the SQL catalogue is compared with the system tables, and any other region without that number counts if it has an even number of replicas, and fewer than most tables.',
  },
  deadlock: {
    check: deadlocksCheck,
    when: "Transactions wait for each other's locks, until one of them reaches its time limit. DingoDB's stores cannot report this.",
    effect: [],
    more: LOCKS,
  },
  'locks-hold-gc': {
    check: locksCheck,
    when: 'Garbage collection cannot advance past the start of a transaction that still has locks.',
    more: LOCKS,
  },
  'node-errors': { check: nodeFaultsCheck, when: 'A node has survived an error of its disk or its raw engine.' },
  'node-internal-error': { check: nodeFaultsCheck, when: 'A node has recently survived an unexpected error.' },
  'node-restored': {
    check: nodeFaultsCheck,
    when: 'A store has moved damaged files to the folder `damaged-1`, which still exists.',
    more: DAMAGED_FILES,
  },
  'node-was-outdated': {
    check: nodeFaultsCheck,
    when: 'A node has started from an older copy of its folder, and its folder `outdated-1` still exists.',
    more: RESTORES,
  },
  'node-recovered': {
    check: nodeFaultsCheck,
    when: 'A node has truncated a damaged write-ahead log, and Raft has all of its writes.',
    more: DAMAGED_FILES,
  },
  'node-unchecked': {
    check: nodeFaultsCheck,
    when: 'A store with tables without Raft has crashed, and its raw engine does not declare `reportsDamagedLog`. So it may have skipped a damaged log without an error.',
    effect: [],
  },
  'timestamps-ahead': {
    check: timestampsCheck,
    when: `The newest timestamp is more than ${duration(MAX_TSO_LEAD_MS)} ahead of the coordinators' clock, as after that clock has jumped.`,
  },
  'gc-stopped': {
    check: garbageCollectionCheck,
    when: 'An operator, a backup or a restore has switched garbage collection off.',
  },
  'safe-point-stuck': {
    check: garbageCollectionCheck,
    when: `The safe point, below which old versions may be removed, has not moved for ${duration(SAFE_POINT_STUCK_MS)}, or lags that much more than the SQL layer's \`txn_history_duration\` allows.`,
    effect: ['problem.gc-stopped.effect'],
  },
  'switched-off': {
    check: switchesCheck,
    when: 'Automatic splitting, merging or balancing is off on a node. Only DingoDB 4.0.0 and later report this.',
    effect: [],
    advice: ['repairs.backup.unknown', 'problem.switched-off.startSplits', 'problem.switched-off.startBalancing'],
  },
  'old-locks': {
    check: locksCheck,
    when: `A transaction has had locks for more than ${duration(OLD_LOCK_AGE_MS)}.`,
    more: LOCKS,
  },
  'blocking-locks': {
    check: locksCheck,
    when: `A transaction has had locks for more than ${duration(BLOCKING_LOCK_AGE_MS)}.`,
    more: LOCKS,
  },
  'leaders-unconfirmed': {
    check: storesCheck,
    when: 'A store answers other calls, but does not say which regions it leads.',
  },
  'store-not-compared': { check: storesCheck, when: 'A store answers, but a call for its replicas has failed.' },
  'coordinator-not-reached': {
    check: coordinatorsCheck,
    when: 'A coordinator does not answer this program, and is not known to be down.',
    more: ADDRESSES,
  },
  'versions-differ': { check: versionsCheck, when: 'The nodes report different versions.' },
  'tables-unreadable': {
    check: tablesCheck,
    when: "The list of tables that DingoDB's SQL layer keeps on the stores could not be read completely.",
  },
  'not-checked': { check: undefined, when: 'A check is incomplete, and no other problem explains why.' },
}
