/** Errors about the data of nodes: Raft logs, snapshots, records, and replicas that cannot be restored. */
export const en = {
  logDamaged: 'The Raft log file {path} is damaged at offset {offset}: {reason}.',
  setAside:
    'The data of {node} is damaged, so it is copied from other stores. {reason} The old files are in {directory}. You can delete them.',
  fileDamaged: 'The file {path} is damaged at offset {offset}.',
  noWritesWithLostKeys: 'This store accepts no writes, because some of its rows were in a damaged block.',
  keysLost: 'LevelDB in {directory} cannot read these keys, because some of them were in a damaged block.',
  fileMissing: 'The file {path} is missing.',
  fileShort: 'The file {path} is truncated at offset {offset}.',
  logCut:
    '{reason} The node continues with the writes before the damage. Overview and "doctor" name the tables that may have lost rows.',
  regionList: 'region {ids} | regions {ids}',
  outdated: {
    asking: 'It has not compared {groups} with the other nodes yet.',
    silent: 'For {groups}, it needs an answer from {node nodes}.',
    rejoining: 'For {groups}, it must reach the other nodes, so that they elect a leader without it.',
    minority: 'For {groups}, later writes are on {node nodes}, but the nodes with current data are no majority.',
    kept: 'No node had newer data for {groups}. If there were writes after this copy was made, they are lost.',
  },
  diverged:
    'For {groups}, the committed data of this node differs from that of the others, so it keeps its replica unchanged.',
  divergedAdvice: 'Run "doctor", which explains how to choose between the two histories.',
  oldFiles: 'The old files are in {directory}.',
  mayLackRows: 'These tables may have lost rows: {tables}.',
  logNotChecked: '{engine} does not declare reportsDamagedLog. These tables have no other copy: {tables}.',
  diskWaits: 'An operation on {path} has not finished after {seconds} s.',
  diskWaited: 'An operation on {path} took {seconds} s.',
  diskHangs: 'The disk does not answer, so this store sends no heartbeats. Check the disk.',
  logFailed: 'The Raft log in {directory} cannot be written, so its state on disk is unknown: {reason}',
  logClosed: 'The Raft log in {directory} is closed.',
  compacted: 'Entry {index} was deleted from the Raft log after it was applied. The log starts at {first}.',
  noEntry: 'The Raft log has no entry {index}. It ends at {last}.',
  snapshotDamaged: 'The snapshot {path} is damaged: {reason}.',
  stateDamaged: 'The state in a snapshot is damaged: {reason}.',
  snapshotMissing:
    'The log of region {region} starts after entry {mark}, but only entries up to {applied} are applied. The snapshot in between is missing.',
  aheadOfLog:
    'Region {region} has applied entry {index} of term {term}, but its log ends at {last} and does not contain it. The log was lost or replaced.',
  recordDamaged: 'The record {record} of this store cannot be read: {reason}.',
  dataDamaged: 'Stored data is damaged, or another program wrote it: {what}.',
  entryDamaged: 'A log entry is damaged, or another program wrote it: {reason}.',
  entryNewer: 'A newer version of this program wrote a log entry that this one cannot apply: {what}.',
  stateMachineFailed:
    'The state machine failed: {reason} The replica stopped, because it must not skip a committed entry.',
  wrongResultCount: 'The state machine returned {found} results for {expected} entries, so the replica stopped.',
  nodeFailed: 'The Raft node of region {region} failed: {reason}',
  needsFounders:
    'The Raft node of region {region} has not applied any entry yet. Open it with its initial members again.',
  coreStopped: 'The Raft core of region {region} has stopped: {reason}',
  droppedMessage:
    'Region {region} has dropped a message of type {type} from {node node}, because it breaks the rules of Raft. Check that the sender belongs to the cluster and has its own folder.',
  longCommand: 'The write has {bytes} bytes, but a log entry can have at most {most}. Split it.',
  stopped: 'The replica is stopped.',
  noReplica: 'This store has no replica of region {region}.',
  fewVoters:
    'This node has lost its replica of {name} and needs {majority} other voters to restore it, but only {answered} answered with a replica. It will try again.',
  noNewLeader:
    'This node cannot restore its replica of {name} yet: the other voters had no new leader within {time} ms. It will try again.',
  metadataOutdated:
    'The metadata of the coordinators is older than {file}, probably because their folders were restored. They do not know about later tables. The stores keep those rows, and their ids are not reused.',
  usedIdsFailed: 'The coordinator cannot use {file}, which keeps it from reusing ids after a restore: {reason}',
  startRecordFailed: 'The node cannot use {file}, without which it does not notice a restore of its folder: {reason}',
  foreignFolder:
    '{directory} belongs to {node ownerNode} of cluster {ownerCluster}, but this is {node node} of cluster {cluster}.',
  coordinatorLost:
    'The data of this coordinator is lost. The other coordinators are not a majority, so they cannot restore it.',
  replicaLost:
    'This store has lost its replica of region {region}. The other replicas are not a majority, so they cannot restore it.',
  region: 'region {region}',
  metadata: 'the metadata',
} as const
