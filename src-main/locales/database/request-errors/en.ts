/** Errors of requests to nodes: no answer, time limits, refusals, reads and writes of keys, transactions. */
export const en = {
  noAnswer: 'No answer from {address} to {method}: {reason}{effect}.',
  noAnswerInTime: 'No answer from {address} to {method} within {time} ms{effect}.',
  cancelledCall: 'The call of {method} to {address} was cancelled by its caller{effect}.',
  hadNoEffect: '; it had no effect',
  mayHaveEffect: '; it may have taken effect',
  noSecret: '{address} refused {method}, because the call lacks the current secret of the node.',
  refusedCall: '{address} refused {method} ({status}): {reason}.',

  nothingListens: 'nothing accepts connections on that port',
  hostUnreachable: 'the host is unreachable ({code})',
  connectionTimedOut: 'the connection timed out ({code})',
  otherProtocol: 'the server there does not speak gRPC without TLS',
  nothingLeft: 'this computer has no file descriptors, ports or memory left ({code})',
  closesConnection: 'the server closes the connection immediately',
  unknownName: 'cannot resolve the name {name}',
  connectionLost: 'the connection was lost',
  callClosed: 'the node closed the call',
  linkDisconnected: 'the link between the nodes is disconnected',
  otherCluster: 'this address now belongs to {other}',
  otherNode: 'The node at {address} is not the one that the coordinators describe.',
  otherNodeAdvice: 'Connect again, and enter the address at which the node can be reached from here.',
  notIdentified: 'the node could not be identified',
  clusterReplaced: 'The cluster at {addresses} is not the one that answered first.',
  clusterReplacedAdvice:
    'Start the first cluster again. To work with the new one, run the command again, or open a new shell.',
  noNode: 'no node serves this address',
  clusterSilent: 'the coordinators do not confirm that it belongs to this cluster',

  needsCoordinators: 'This needs the coordinators, but only the stores are being read.',
  noCopyFromStores:
    'Without the coordinators, a table cannot be exported: regions may be missing, and the rows would not be one snapshot. The command "scan" still reads the rows, as bytes if the columns are unknown.',
  notOnFoundStores: 'None of the stores that were read has a region for the key {key}, so its rows are unknown.',
  noStoreRead: 'No store could be read.',
  noCoordinator: 'Cannot reach any coordinator at {addresses}.',
  noCoordinatorLeader: 'The coordinators have no leader.',
  lastAnswer: 'The last answer was: {reason}',
  leaderNotReached:
    'The coordinators name {address} as their leader, but it does not answer. It may have just stopped, or be out of reach from here.',
  otherAddress: '{address} leads to the {node node}.',

  timedOut: '{what} timed out after {time} ms.',
  wasCancelled: '{what} was cancelled.',
  startTs: 'The transaction has the START_TS {startTs} in "get KEY --versions".',
  mayBeWritten: '{what} failed, but may have been written.',
  mayBeDone: '{what} failed, but the change may have been made.',
  nothingChanged: 'The cluster did not answer in time, and nothing was changed.',
  lastError: 'Last error: {reason}',
  forKey: '{method} for key {key}',
  waitingForChange: 'Waiting for the change of region {region}',
  waitingForLeaders: 'Waiting for the leaders of new regions',
  waitingForStores: 'Waiting for stores',
  reading: 'Reading {key}',
  locking: 'Locking {key}',
  stillLocked:
    'The transaction is committed, but some of its rows are still locked. Some clients do not see their new values yet.',
  rolledBackBecause: 'The transaction was rolled back, because it',

  clientClosed: 'The client is closed.',
  emptyKey: 'The key is empty.',
  emptyValue: 'The value is empty.',
  invalidRange: 'Invalid key range from "{start}" to "{end}". The start must not be empty and must be before the end.',
  noRegionForKey: 'No region contains the key {key}.',
  readingTimestamp: 'Reading the current timestamp',
  missingRegion:
    'The result is incomplete, because the keys from {key} on have no region. Check whether the table or one of its regions was dropped.',
  undecidedRow:
    'The row {key} is locked by a transaction that has neither committed nor rolled back. Try again, or end the transaction with "lock resolve".',
  committedDuringRead:
    'The result is missing a change to {key}, whose transaction committed during the read. Read again.',
  rangeDeleted:
    'The result may lack rows from {key} on: during the read, a range may have been deleted there, or a region was dropped or emptied. Read again.',
  regionDropped: 'Rows may be missing: a region with keys of region {region} was dropped during the read. Try again.',
  noSnapshot:
    'These stores have no snapshots without transactions, so a row that changed during the read may be missing, or newer than the others.',
  collecting:
    'This DingoDB can collect the old version of a row that changes, so a row that was deleted during the read may be missing.',
  changedDuringRead: 'The rows from {key} on changed while other regions were read. Read again.',
  newOracle:
    'The coordinators elected a new leader during the read, so the result may have part of a transaction. Read again.',
  findingMoment: 'Finding one moment of all regions',
  versionsCollected:
    'The safe point of garbage collection has passed the moment of this read, so versions that it needs may be gone. Read again, or let the cluster keep old versions longer.',
  collectionBegan:
    'Garbage collection has begun during the read, and may have removed versions that it needs. Read again.',
  mayBeCollected:
    'The row {key} was written during the read, and this DingoDB may have removed its earlier version. Stop garbage collection or the writes, and read again.',
  notOnStores: {
    index:
      'Region {region} is on index nodes, which store vectors instead of key-value pairs and do not answer {method}. Use its vector table.',
    document:
      'Region {region} is on document nodes, which store documents instead of key-value pairs and do not answer {method}. Use one of DingoDB’s own clients.',
  },
  emptyCompared:
    "Compare-and-set cannot expect or set an empty value: in DingoDB's protocol, an empty value means none.",

  rowLocked: 'Another transaction has locked the row.',
  keyLocked: 'The key {key} is locked by a transaction.',
  rolledBack: 'Another client has rolled back the transaction, because it took too long.',
  cannotCompare:
    'A write of an empty value cannot be watched here, because it would overwrite changes that others make during a pause. Save the row without watching, or enter a value.',
  keyChanged: 'Another transaction has changed the key {key}.',
  keyExists: 'The key {key} exists already.',
  nothingWritten: 'Nothing was written.',
  transactionEnded: 'The transaction is {state} already.',

  linkToNodeDisconnected: 'the link to {node node} is disconnected',
  clusterLost: 'the connection to {name} is lost',
  noRegionLeader: 'Region {region} has no leader that can be reached.',
  awaitsRegion: 'Region {region} has no leader that answers. Waiting up to {seconds} s for an election.',
  awaitsCoordinators: 'The coordinators have no leader that answers. Waiting up to {seconds} s for an election.',
  findingRegion: 'Finding the region of key {key}',
  ending: 'Ending the transaction {transaction}',
  waitingForDeletion: 'Waiting for the deletion',
  lateRequest: 'An earlier request for the key {key} may still arrive, so a commit would not be safe.',
  newerLock: 'A newer transaction has locked the key {key}.',
  notSent: '{method} was not sent. {reason}',
  fatal: {
    refused: '{method} was refused. {reason}',
    withoutRaftAddress: 'A peer without its Raft address would crash a DingoDB store. Give the whole peer.',
    emptyWithTtl:
      'An empty value with a time to live would crash a DingoDB store each time it is read. Give a value, or no time to live.',
    missingWithTtl:
      'Vector {id} has a time to live but no {field}, and reading that would crash a DingoDB index node. Write it with {field}, or neither read nor filter by it.',
    negative: 'Its {field} is {value}, and a negative one can crash a DingoDB node. Use a number from 1 to 2^63 - 1.',
    withoutId:
      'A key of length {bytes} has no vector id, and would crash a DingoDB index node. Use keys of at least 17 bytes.',
    binaryBruteForce:
      'An exact search (use_brute_force) of binary vectors would crash a DingoDB index node. Search with the index.',
    rawEngine:
      'A region with the raw engine {engine} would crash DingoDB’s stores. Use RAW_ENG_ROCKSDB or RAW_ENG_BDB.',
    garbageCollection:
      'It can crash a DingoDB node that has just started. Raise the safe point at the coordinators instead.',
    otherStream: 'Its stream_id belongs to another method, which would crash a DingoDB node. Start a new stream.',
    atCoordinator: 'It would crash a DingoDB coordinator. Send it to a store.',
    maxElements:
      'Such a large max_elements can crash the DingoDB index nodes that load the index. Use 0 for the default.',
    deleteRange: 'It would crash the followers of a DingoDB region. Delete the keys in a transaction.',
  },
  mayChange: 'It may change the cluster, but this client is read-only. {advice}',
  allowWriting: 'Allow writing first.',
  severalRegions: 'Not all of these keys are in region {region}.',
  notComposed: '{method} cannot be called this way.',
  needsKey: 'The request needs at least one key, and no key may be empty.',
  invalidJson: 'Invalid JSON for {type}: {reason}',
  noAmount: 'The row {key} is missing, or its value is not a whole number. Write a whole number to it first.',
  noTransfer: 'A transfer needs two different rows in tables with transactions.',
  notInTransactions: 'A transaction cannot {operation}.',
  emptyAnswer: '{address} returned an empty answer.',
  keysOutOfOrder: 'The store reports more keys from {key} on, but they repeat or are out of order.',
  keysNotAsked: 'The store reports more keys from {key} on, but they are too long or outside of the range.',
  keysNotReturned: 'The store reports more keys from {key} on, but does not return them.',
  defectiveStore: 'Check the log of the store at {address} for region {region}.',
  givenUp: 'The request to region {region} was cancelled before it had any effect.',
  channelsAreClosed: 'the channels are closed',
  channelsWereClosed: 'the channels were closed',
  streamClosed: 'the stream was closed',
  otherEndClosed: 'the other end closed the stream',
  nodeWasClosed: 'the node was closed',
  withoutResponse: 'there was no response',
  leadsNow: '{leader} leads now',
  thisThread: 'this thread',
} as const
