/** The refusals and notes of the operations on tables, rows, regions and jobs. */
export const en = {
  noTable: 'There is no table {table}.',
  tableNotFound: 'The table {table} could not be found.',
  noTableOnStores: 'The stores that were read have no table {table}.',
  didYouMean: 'Did you mean {names}?',
  unreadSqlTables: "The SQL layer's list of tables could not be read: {reason}",
  isVectorTable: 'This does not work with vector tables, such as {table}.',
  tableExists: 'There is already a table {table}.',
  otherName: 'Choose another name.',
  fewerStores:
    'The cluster has {count} store, so each region gets {count} replica instead of {usual}. | The cluster has {count} stores, so each region gets {count} replicas instead of {usual}.',
  fewerIndexNodes:
    'The cluster has {count} index node, so each region gets {count} replica instead of {usual}. | The cluster has {count} index nodes, so each region gets {count} replicas instead of {usual}.',
  keyMayExist: 'The key was not found, but it may exist: the columns and partitions of {table} are unknown.',
  needsRow: '{table} has columns, so it needs a row instead of a key and a value.',
  notTransactional: 'The table {table} is not for transactions.',
  useNamespaceX: 'Create a transactional table, which is one in the namespace x.',
  noRegionOnStores: 'The stores that were read have no region {region}.',
  noNeighbour: 'Region {region} has no neighbour in its partition, so it cannot be merged.',
  mergeAfterSplit: 'Only parts of a region that was split can be merged.',
  fromOrTo: 'A move needs the store that gives up its replica, the one that gets one, or both.',
  replicasAreOn:
    'The replica of region {region} is on {store stores}. | The replicas of region {region} are on {stores stores}.',
  onlyReplica: '{Store store} has the only replica of region {region}.',
  addReplicaFirst: 'Add another one first.',
  hasReplica: '{Store store} already has a replica of region {region}.',
  noFreeStore: 'No other store is free. Add one first.',
  freeStores: '{Store stores} has no replica of it yet. | {Stores stores} have no replica of it yet.',
  otherRole: '{Node node} is {role}, but region {region} can only be on {wanted}.',
  aNode: { store: 'a store', index: 'an index node', document: 'a document node' },
  nodes: { store: 'stores', index: 'index nodes', document: 'document nodes' },
  leaderNotConfirmed:
    'The coordinators name {store store} as the leader of region {region}, but the stores do not confirm it.',
  noLeader:
    'Region {region} has had no leader for {time} ms. Check that a majority of its stores run and reach each other.',
  noLocalCluster:
    'No cluster that this account runs on this machine has a coordinator at {addresses}, so nothing was changed.',
  localClustersOnly:
    'Faults need a running cluster of the window or of "`dingo-sandbox cluster`". It must have the same data folder as this command, so give both the same HOME.',
  regionOfTable: 'Region {region} belongs to the table {table}, which could no longer store keys in that range.',
  dropTable: 'Drop the whole table, or force the change.',
  dropWithSql: 'Drop the whole table with SQL, or force the change.',
  dropWithOwner: 'Drop the whole table with the program that created it, or force the change.',
  forceDrop: 'To drop the region with its data, force the change.',
  noJob: 'The cluster has no job {job}.',
  jobEnded: 'Job {job} has ended.',
  notCancelled: 'Job {job} was not cancelled. {remains}',
  forceCancel: 'To cancel it anyway, force it.',
  cleanUpOrForce: 'Drop that region too, or force the cancellation to leave it.',
  noVectorIndex: 'Region {regionId} has no vector index. Only the vector tables of DingoDB have one.',
  noIndexLeader: 'No store leads region {regionId}, and only a leader has an index. Run "doctor".',
  leaderLostInBuild:
    'During the build, {store store} stopped leading region {regionId}. Check the index with "region show {regionId}".',
  buildTimedOut:
    'After {seconds} seconds, {store store} has no new index for region {regionId}. It may still be building: see its log, and "region show {regionId}".',
  drainStuck: '{Store store} still has {left}, because {obstacle}. To stop: `dingo-sandbox drain {word} --undo`',
  noStoreForReplica:
    'no other running store can take a replica. Start one that is offline, or add one: `dingo-sandbox store add`',
  unmovableRegions:
    'regions without a Raft group cannot move: {regions}. To drop one with its data: `dingo-sandbox region drop ID`',
  otherCluster: 'The cluster for which this was meant is no longer open, so nothing was changed.',
} as const
