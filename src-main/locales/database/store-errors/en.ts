/** Why a store or a coordinator refuses a request. */
export const en = {
  otherLeader: 'This store does not lead region {region}. Ask {store store}.',
  otherLeaderAt: 'This store does not lead region {region}. Ask {store store} ({address}).',
  unknownLeader: 'This store does not lead region {region}, and does not know its leader yet.',
  exists: 'This store already has a replica of region {region}, or one is being added or removed.',
  versionsRemoved: 'Reads at timestamp {timestamp} are not possible: old versions are removed up to {safePoint}.',
  commitForgotten:
    'The store no longer knows whether the transaction of timestamp {timestamp} was committed: records are removed up to {safePoint}.',
  tooOld:
    'The transaction of timestamp {timestamp} is too old to write: records of other transactions are removed up to {safePoint}.',
  closed: 'This store does not accept requests now.',
  DISK_FULL:
    'Region {region} accepts no writes on this store, because its disk is full. Free at least 100 MB, then try again after some seconds.',
  DISK_OPEN_FILE_LIMIT:
    'Region {region} accepts no writes on this store, because its process has reached the limit of open files. Raise the limit (ulimit -n), then restart the store.',
  memoryFull:
    'The write to region {region} does not fit: MemEngine can use at most {most} MiB on each store, for all its rows and their old versions. Delete a table on MemEngine, or use a table with another engine.',
  longKey: 'The key {key} has {bytes} bytes. Use at most {most}.',
  longValue: 'A value has {bytes} bytes. Use at most {most}.',
  longLock: 'A lock would have {bytes} bytes of keys or extra data. Use at most {most}.',
  invalidChange:
    'The split or merge of region {region} does not fit the regions on this store. Request it from the coordinators.',
  longAnswer: 'The answer would have {bytes} bytes of values, but the limit is {most}. Ask for fewer keys.',
  longWrite: 'The write has {bytes} bytes of keys and values, but this store accepts at most {most}. Split it.',
  state: 'Region {region} is {state} on this store and accepts no requests.',
  range: '[{start}, {end})',
  otherRange: '{keys} is not in region {region}, which has {range}.',
  otherEpoch: 'Region {region} has the epoch {epoch}, but the request has {given}.',
  readOnly: 'The cluster is read-only. Free disk space or end the read-only state, then try again.',
  merging: 'Region {region} accepts no requests while it is merged with its neighbour.',
  applying: 'The new leader of region {region} is still applying earlier entries.',
  leaderChanged: 'Region {region} changed its leader while a transaction was to be committed.',
  receiving: 'This store is still receiving the data of region {region}.',
  full: 'Region {region} has too many requests in flight.',
  changing: 'Region {region} is being changed already.',
  outcomeUnknown: 'The outcome of the write to region {region} is unknown; it may still take effect.',
  noEntries: 'Region {region} has no applied entries on this store yet, so there is no snapshot to save.',
  notSaved: 'The snapshot of region {region} could not be saved. Check the warnings of the store.',
  notStarted: 'The replica of region {region} could not start: {reason}',
  withoutRaft: 'This is not possible with region {region}: its engine works without Raft, and has a single replica.',
  commitInFlight: 'Another transaction is committing a row that this read needs. Repeat the read.',
  indexRegion: 'Region {region} has vectors, so it does not accept {method}. Write with VectorAdd and VectorDelete.',
  onlyTransactions:
    'Region {region} has rows of transactions, which do not see what {method} writes. Use the Txn methods.',
  noTransactions:
    'Region {region} has raw pairs, which transactions would not see. Use the Kv methods, or keys that begin with t or x.',
  coordinator: 'This coordinator is not the leader.',
  notTransferred: '{Store store} has not taken over the leadership of region {region}.',
  noTimestamp: 'The coordinators returned no usable timestamp within {time} ms: {reason}.',
  missingKey: 'A key does not exist, but a value was expected. Nothing was set.',
  stopping: 'the store is stopping',
  lowTimestamps: 'their timestamps are not above {timestamp}, which the region has already applied',
} as const
