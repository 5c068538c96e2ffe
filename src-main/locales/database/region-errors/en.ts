/** Errors about regions, their replicas, and the jobs that change them. */
export const en = {
  noRegion: 'The cluster has no region {region}.',
  noStore: 'The cluster has no {store store}.',
  readOnly: 'The cluster is read-only ({reason}).',
  noReason: 'no reason given',
  tooManyRecords: 'The transaction records in this range exceed {size} MiB. Ask for a smaller range.',
  tooManyRegions: 'This request would exceed the limit of {count} regions per cluster.',

  beingChanged: 'Region {region} is being changed by job {job} ({name}).',
  jobError: 'The last error of that job is “{reason}”.',
  beingMerged: 'Regions {first} and {second} are being merged by job {job}.',
  notNow: 'Region {region} cannot be changed now: {reason}.',
  state: 'it is {state}',
  offline: '{store store} is offline',
  noVoter: 'its replica on {store store} is not a voter',
  notNormal: '{store store} has not reported its replica as NORMAL',
  receiving: '{store store} is still receiving a snapshot',
  noLeader: 'no running store has reported that it leads it',

  owner: {
    table: 'Region {region} belongs to the table with the id {id}, which this program cannot list.',
    index: 'Region {region} belongs to the index with the id {id}, which this program cannot list.',
    other: 'Region {region} belongs to an index, a partition or a tenant that this program does not know.',
    sqlLayer: 'Region {region} belongs to DingoDB’s SQL layer, which could lose its tables.',
  },
  emptyRange: 'A region with the same start and end cannot hold any keys. Give an end after the start.',

  splitAtId:
    'Region {region} belongs to an index, so it can only be split at the id of a vector or document: a key of 17 bytes with an id above 0. In DingoDB, any other key can crash a node or block the region.',
  splitKey:
    'Region {region} cannot be split at the key {key}: the key must be inside of its range, and not its first key.',

  notMerged: 'Regions {source} and {target} cannot be merged: {reason}.',
  mergedWithItself: 'A region cannot be merged with itself.',
  otherType: 'they are of different types',
  otherStoreEngine: 'they have different engines',
  otherRawEngine: 'they have different raw engines',
  otherPartition: 'they belong to different partitions',
  otherStores: 'their replicas are on different stores',
  notNeighbours: 'they are not neighbours',
  notLeadingInTime: '{Store store} did not report within {seconds} s that it leads the region.',
  notFrozen: '{Store store} did not freeze region {region} within {seconds} s.',

  notTaken: '{Store store} cannot take a replica of region {region}: {reason}.',
  isOffline: 'it is offline',
  isLeaving: 'it is leaving the cluster',
  stillDeleting: 'it is still deleting an earlier one',
  oneReplicaAtATime:
    'A job can add one replica, remove one, or both. This one would add {added} and remove {removed} of region {region}.',
  notReplicated: 'Region {region} uses the engine {engine}, which does not replicate.',
  oldSnapshot: "The snapshot of region {region} on {store store} is older than the region's last split or merge.",
  noMajority: 'Region {region} would have {replicas}, but only {online} on running stores.',
  incompleteCopy:
    'A new replica of region {region} could lack rows, so nothing was changed. The region was split or merged, but its log on {store store} still begins at index 1. As the leader, that store would send only that log, without the rows that the region inherited.',
  copyNotChecked: 'Cannot check that a new replica of region {region} would get all rows, so nothing was changed.',
  neverWritten:
    'A new replica of region {region} would lack rows, so nothing was changed. DingoDB copies no rows of a region that has had no write since a split created it.',
  couldLoseRows: 'Region {region} was not changed, because it could lose rows.',
  refusedUnchecked: 'Region {region} was not changed, because the rows of its replicas could not be checked.',
  noWorkingMajority:
    'Region {region} would lose its majority, because its replica on {store store} is missing or does not answer its leader.',
  replicaMissing: '{Store store} has no replica of region {region}, although it is a member.',
  removalExpires: 'Once the store has any replica again, DingoDB can no longer change the members of that region.',
  removeMissing: 'Remove it from the region first.',
  deletionWaits: '{Store store} is down, so job {job} deletes its old replica when it returns.',
  deletionBlocks:
    'Until then, DingoDB refuses other changes of the region. If the store is lost for good, run "`dingo-sandbox jobs cancel {job} --force`".',
  rowsNotChecked: 'The rows of region {region} were not checked.',
  newReplicaNotChecked:
    'The new replica of region {region} on {store to} was not checked, and could lack rows. All old replicas stay.',
  badCopy: {
    beingRemoved: 'The change cannot be cancelled now: its new replica differs from the others, and is being removed.',
    removed:
      'The new replica of region {region} on {store to} did not get the same rows as the others, so it was removed again. All old replicas stay.',
    stays:
      'The new replica of region {region} on {store to} did not get the same rows as the others, and its removal has not finished.',
  },
  noEffect:
    'Job {job} has ended, but the coordinators do not show its change of region {region}. Check the region before you try again.',
  newLeaderHangs: '{Store store} cannot lead region {region}, because its disk hangs. Choose another store.',
  oldLeaderDown:
    'The transfer of region {region} was cancelled, because {store store}, which led it, no longer answers. The other stores elect a leader; look at the region again.',
  newLeaderDown: '{Store store} cannot lead region {region}, because it does not answer.',
  replicas: '{count} replica | {count} replicas',
  newReplicaLost: '{Store store} has lost the new replica.',
  offlineBeforeData: '{Store store} went offline before the new replica had its data.',
  tooFewStores:
    'The region needs {stores}, but only {candidates} can take a replica (NORMAL, IN, with the right type and tag).',
  stores: '{count} store | {count} stores',
  stillDeleted: 'Region {region} still has a replica on a store.',

  notTransferred: 'Cannot transfer the leadership of region {region}: it is {state}, not REGION_NORMAL.',
  noReplica: '{Store store} has no replica of region {region}.',
  leadsAlready: '{Store store} already leads region {region}.',
  learner: 'The replica of region {region} on {store store} is a learner, which cannot lead.',
  cannotLead: '{Store store} is not NORMAL, so it cannot lead.',
  installing: '{Store store} is still receiving a snapshot of region {region}.',
  unknownLeader: 'Region {region} has no known leader yet.',

  notCancelled: 'Job {job} ({name}) cannot be cancelled: {reason}.',
  onlyDeletes: 'it only waits until the stores have deleted their replicas',
  maySplit: 'a store may already be splitting the region',
  isMerging: 'the target is already taking over the keys of the source',
  isCancelled: 'it is already being cancelled',
  mayRemove: 'a store may already be removing the replica',
  votes: 'the new replica already votes',

  tooManyChanges: 'Too many changes of the metadata are waiting.',
  coordinatorNotTransferred:
    'The coordinator at {address} has not taken over the leadership. Check that it is running, then try again.',
  metadataChanged: 'The metadata changed during this call.',
  leadershipLost: 'This coordinator lost its leadership during the change, which may have been made.',
  regionsUnknown: 'This coordinator does not know the regions of all stores yet.',

  firstKey: 'Region {region} already begins at the key {key}.',
  noJob: 'The coordinators have no job that changes region {region}.',
  stillChanging: 'Region {region} is still being changed, by job {job}.',
  stillChangingAfter: 'Region {region} is still being changed after {time} ms, by job {job}.',
  continues: 'The cluster continues.',
  busy: 'Region {region} keeps its leader: DingoDB refuses a transfer until the region has had no request for 6 seconds.',
  splitRuns: 'Region {region} is the new region of a split that is still running. Wait for job {job}, or cancel it.',
  noOrphan: 'Region {region} has keys, so it is not left over from a split.',
  mayHaveKeys:
    'Region {region} may have keys: too few of its stores answer to rule that out. Try again when they are back.',
  notDropped: 'Job {job} was cancelled, but region {region} was not dropped. {reason}',
  remains: {
    orphan:
      'DingoDB does not undo a cancelled job. Region {region} keeps all its keys, and the new region {orphan} stays behind, empty and unused.',
    split:
      'DingoDB does not undo a cancelled job. The stores may already be splitting region {region}: they either finish, or the new region stays behind without keys.',
    merge:
      'DingoDB does not undo a cancelled job. The stores may still merge region {region}, and then keep its old replicas.',
    members:
      'DingoDB does not undo a cancelled job. Region {region} can be left with a replica that is not a member, or with one member too many. A new member could lack rows, so compare the rows afterwards.',
    create:
      'DingoDB does not undo a cancelled job. Region {region} stays in the map, although some or all of its replicas are missing.',
    delete: 'DingoDB does not undo a cancelled job. The store keeps its replica of region {region} for now.',
  },
  refused: {
    otherJob: 'Another job is still changing the region. Wait until it has ended, or cancel it.',
    tooFewStores: 'DingoDB has too few running nodes for this many replicas. Start more, or ask for fewer replicas.',
    overlap: 'The range overlaps with that of another region. Choose another range.',
    range: 'Both keys of the range need at least 8 bytes, and must begin with the same byte: r, t, w or x.',
    nameTaken: 'The schema already has a table of this name.',
    tooSoon: 'The stores have not caught up with the last split or merge of the region. Try again later.',
    storeOffline: 'The store is offline. Start it, or choose another one.',
    notReady:
      'DingoDB does not change a region that is in transition, has no leader, or needs a store that is offline.',
    engine: 'DingoDB cannot do this with the engine or index type of the region.',
    merge: 'The regions cannot be merged: {reason}.',
    drain: 'DingoDB cannot drain a store, so nothing was changed. Move its replicas one by one.',
    schedulers: 'This program cannot configure the schedulers of DingoDB, so nothing was changed.',
    undoDrain: 'DingoDB cannot drain a store, so there is nothing to undo.',
  },
  halfMoved: {
    mayAdd:
      'The move has stopped: region {region} keeps its replica on {store from}, and may still get one on {store to}. A new replica could lack rows.',
    adding:
      'The move has stopped halfway: job {job} is still adding a replica of region {region} on {store to}, but the one on {store from} stays. The new replica could lack rows.',
    added:
      'The move has stopped halfway: region {region} has its new replica on {store to}, but the one on {store from} has not been removed.',
  },
  changeFailed: 'Region {region} was not changed: job {job} failed.',
  changeCancelled: 'Region {region} was not changed: job {job} was cancelled.',
  withoutLeader: 'Region {region} has no leader',
  regionsReady: 'the region of table {table} is not ready | {ready} of {count} regions of table {table} are ready',
  beingDeleted: {
    table: 'The table is being deleted: {progress}.',
    region: 'The region is being deleted: {progress}.',
  },
  storesFinished: '{count} of {stores} has finished; {needed} | {count} of {stores} have finished; {needed}',
  storesNeeded: '{count} is needed | {count} are needed',
  deletionUnknown: 'it is unknown how many stores have finished',
  unfinished: '{progress}.',
  unfinishedAfter: '{progress} after {time} ms.',
  notCreated: 'Region {region} cannot be created: {reason}',
  notReady: 'Region {region} is not ready yet: {reason}',
  refusedCreation: '{store store} refused to create it {times} ({errno}): {reason}',
  times: 'once | {count} times',
  settingRefused: 'The coordinators do not accept {name}={value}.',
  noMiddle: 'Region {region} has no middle, because it has fewer than two keys.',

  noSuchJob: 'The coordinators have no job {job}. It never existed, or ended long ago.',
  noNode: 'The cluster has no {node node}, or does not know its address.',
  otherKey: 'Region {region} does not contain this key.',
  noEntry: 'The log of region {region} has no such entry.',
  refuses:
    '{Store store} does not accept a command. The coordinator keeps trying. | {Store store} does not accept {count} commands. The coordinator keeps trying.',
  jobEnded: 'Job {job} has ended with the status {status}.',
  neverStarted: '{Store store} has no address: it has never started.',
  tooManyFiles:
    'No more regions can be created: this process has {count} of at most {limit} files and sockets open. Raise the limit (ulimit -n) and restart it.',
  storeSilent: '{Store store} does not answer.',
} as const
