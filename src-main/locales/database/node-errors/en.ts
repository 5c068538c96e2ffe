/** Errors of a node's start, RPCs, Raft log and transport. */
export const en = {
  invalidTimeout: 'Invalid timeout: {timeoutMs}. Use 0 ms or more.',
  onlyWorker: '{file} cannot be started as a program. It runs as a worker thread.',
  noLinkDirection: 'SetLink needs a link with a direction. Give LINK_DIRECTION_OUTGOING or LINK_DIRECTION_INCOMING.',
  negativeLinkDelay: 'SetLink does not accept delay_ms {delayMs}. Give 0 or more.',
  noRecord: 'This node has no record {key}: the region has no replica here.',
  noColumnFamily:
    'This node has no column family "{columnFamily}". Name one of {columnFamilies}, or none for all of them.',
  notStore: 'This node is a coordinator, which has no regions. Ask a store.',
  noEntry: 'The log has no entry {index}. Give an index from {firstIndex} to {lastIndex}.',
  keepVersions:
    '--keep-versions takes off or a time from 10s to 365d, such as 30s, 10m, 6h or 7d, not "{given}". See --help.',
  invalidTraceCommand: 'The tracing command is not valid JSON.',
  unknownFrame: 'The client has sent an unknown frame. Send only commands.',
  threadCount: 'Nodes cannot run in {threadCount} threads. Give a whole number from 1.',
  noProgramPath: 'Nodes of kind "{kind}" need the path of their bundled program.',
  entryRange: 'Invalid range of entries: it starts at {low} and ends at {high}.',
  compactionIndex: 'Cannot delete the entries up to {lastIndexToDrop}: an index must be a safe integer.',
  logUpdate: 'Invalid update of the Raft log: {reason}. Nothing was changed.',
  node: '{Node nodeId}',
  noHello: 'The first frame has no hello.',
  namedCluster: 'another cluster (id {tag})',
  unnamedCluster: 'another cluster (without an id, like DingoDB)',
  callOfOtherCluster: 'This node of cluster {own} has refused a call that was meant for {other}.',
  addressOfOtherCluster: 'The address {address} belongs to a node of {other}.',
  coordinatorIdInUse: '{Coordinator coordinator} is already running at {address}.',
  coordinatorIdInUseAdvice: 'Check the nodeId in the configuration, or stop the other process first.',
  storeIdInUse: '{Store store} is already running at {address}.',
  storeIdInUseAdvice: 'Give this store another nodeId and an empty folder, or stop the other process first.',
  helloOfOtherCluster:
    '{Node fromNodeId} of cluster {fromClusterId} called {node nodeId} of cluster {clusterId}: check its configuration.',
  helloForOtherNode:
    '{Node fromNodeId} called {node toNodeId}, but this is {node nodeId}: its list of addresses is outdated.',
  helloWithWrongId: 'A node with the id {fromNodeId} called {node nodeId}: each node needs a unique id from 1.',
  fromPeer: '{reason} It came from {peer}.',
  transportClosed: 'The transport is closed.',
  raftMessageTooLarge:
    'A message of {bytes} bytes of region {regionId} to {node toNodeId} exceeds the limit of {maxMessageBytes} bytes: use smaller entries or snapshot chunks.',
  invalidPeerData: 'Invalid data from another node: {reason}.',
  rangeVersion:
    'The exported range has version {version}, but this program reads version {rangeStreamVersion}: export it with this program.',
  noIngest: 'There is no incomplete ingest {id}: it was repeated or discarded, or is still running.',
  ingestOutside: 'The exported range is outside the range that may be replaced.',
  ingestOverlaps: 'Another ingest into an overlapping range is running: await it first.',
  noCoordinatorAddress: 'At least one coordinator address is needed.',
  linkDelay: 'The delay of a link must be a finite number of ms from 0, not {delayMs} ms.',
  answerTooLarge: 'The answer of {address} to {method} is too large for this connection. Request less data.',
  invalidResponse: 'Cannot decode the response of {address} to {method} ({bytes} bytes) as {typeName}: {reason}.',
  noMethod: 'The node has no method {path}.',
  numberTooLarge: '{fieldName} is {value}, but this program supports only 53 bits.',
  invalidNumber: '{field} is {value}. Give a whole number, 0 or more.',
  otherCommandRequest: '{type} {id} for region {regionId} has {request} instead of {requiredCase}.',
  needsSecret:
    '{typeName} needs this node\'s secret as metadata {secretHeader}. It is the second word of the file "{secretFile}" in the node\'s folder.',
  onlyLocal: 'This node accepts {typeName}.{method} only from its own machine. {remedy}.',
  onlyOwnAccount: 'This node serves only the account that started it.',
  refusedAccount: 'A client of another account (user id {account}) was refused.',
  allowOtherAccounts:
    'To admit other accounts, start with --allow-other-accounts, or set allowOtherAccounts in startCluster or in the configuration of the node.',
  handlerExists: '{path} already has a handler: add each service once.',
  invalidTraceId: 'Invalid trace id "{traceId}": it must have 1 to 64 of the digits 0 to 9 and a to f.',
  tooManyElements: 'The request of {method} has more than {max} elements. Send fewer in one request.',
  tooManyInFlight:
    'The requests of {method} in flight would have more than {max} elements. Try again when they are answered.',
  invalidRequest: 'Cannot decode the request of {name} ({bytes} bytes) as {typeName}: {reason}.',
  notServed: 'This node does not serve {name}.',
  unprintableError: 'The handler of {method} threw a value that cannot be converted to text.',
  noRequest: 'no request',
  callLocally: 'Call it there',
  allowRemote:
    'To allow others, add "{permission}" to "remoteAccess" in its configuration, or start its cluster with --remote-access {permission}',
  unknownReason: 'unknown reason',
  onlyErrno: 'The node returned the error {errno}.',
  unknownErrno: 'The node returned the error {errno}, which this program does not know.',
  nodeSays: 'Its message: “{message}”.',
  ECHANGE_PEER_FAILURE_DOMAIN_WORSE: {
    what: 'The coordinators refuse the new replica, because too many replicas of the region would be on one host.',
    advice:
      'Choose a store on a host that has fewer of them. To move a replica within its host, move it to another host first.',
  },
  EREGION_NOT_ORPHAN: {
    what: 'The coordinators refuse to forget the region, because a store may still have a replica of it.',
    advice: 'To delete the region with its rows, call DropRegion instead.',
  },
  ETXN_LT_GC_SAFE_POINT: {
    what: 'The store refuses the timestamp, because the safe point of garbage collection has reached it.',
    advice: 'Start again, which takes a newer timestamp. If the work needs longer, keep old versions for longer.',
  },
  tooLarge: {
    request:
      'The request of {method} has {bytes} bytes, but the limit is {max}: request less data, or raise the limit on both sides.',
    response:
      'The response of {method} has {bytes} bytes, but the limit is {max}: request less data, or raise the limit on both sides.',
  },
  baidu: {
    notServed: 'This node does not serve {name}.',
    compressed: 'This node does not accept compressed requests: send them uncompressed.',
    needsSecret: "{name} needs this node's secret: call it with gRPC.",
  },
} as const
