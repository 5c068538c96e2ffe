/** All error codes, with their meanings. Screens, scripts and tests compare the codes: never rename or reuse one. */
export const errorCodes = {
  INVALID_ARGUMENT: 'an argument is invalid in any state of the program',
  INTERNAL: 'an invariant is broken: a bug in the program',
  CANCELLED: 'the caller cancelled the operation',

  DISK_NOT_FOUND: 'no such file or directory',
  DISK_ALREADY_EXISTS: 'the file or directory already exists',
  DISK_FULL: 'no space left',
  DISK_OPEN_FILE_LIMIT: 'the limit of open files is reached; raise it (ulimit -n) and start again',
  DISK_IO: 'the device reports an error',
  DISK_CLOSED: 'the handle is closed',
  DISK_LOCKED: 'the directory is in use by another holder',

  NETWORK_ADDRESS_IN_USE: 'the address is taken',
  NETWORK_MESSAGE_TOO_LARGE: 'the message is too large',

  ENGINE_CLOSED: 'the engine is closed',
  ENGINE_OPEN_FAILED: 'the engine cannot open its directory: damaged, or of an unknown version',
  ENGINE_LOCKED: 'the directory of the engine is in use',
  ENGINE_NOT_AVAILABLE: 'the native library of the engine does not load on this machine',
  ENGINE_UNKNOWN_COLUMN_FAMILY: 'no such column family',
  ENGINE_INVALID_KEY: 'the key is empty or too long',
  ENGINE_INVALID_VALUE: 'the value is too long',
  ENGINE_INVALID_RANGE: 'the range ends before it starts',
  ENGINE_NOT_SUPPORTED: 'the engine does not support this operation',
  ENGINE_HANDLE_CLOSED: 'the snapshot or iterator is closed',
  ENGINE_CORRUPTION: 'stored bytes are damaged',
  ENGINE_IO: 'the storage library reports an error',

  RAFT_LOG_COMPACTED: 'the entries were compacted',
  RAFT_LOG_OUT_OF_RANGE: 'the entries are not in the log yet',
  RAFT_LOG_DAMAGED: 'durable bytes of the log are damaged',
  RAFT_LOG_FAILED: 'an earlier write or sync failed; the log accepts no writes until it is reopened',
  RAFT_LOG_CLOSED: 'the log is closed',

  RAFT_SNAPSHOT_DAMAGED: 'the snapshot is damaged',
  RAFT_SNAPSHOT_MISSING: 'the log was compacted and its snapshot is missing',
  RAFT_STATE_AHEAD_OF_LOG: 'the state machine has applied entries that the log lacks',
  RAFT_STATE_MACHINE_FAILED: 'the state machine failed',
  RAFT_INVARIANT_VIOLATED: 'an invariant of Raft does not hold',
  RAFT_NODE_EXISTS: 'the region already has a Raft node here',
  RAFT_NODE_NOT_FOUND: 'the region has no Raft node here',
  RAFT_NODE_STOPPED: 'the Raft node is stopped',

  BROWSER_DATA_IN_USE: 'another tab uses the data that the browser keeps for the page',
  BROWSER_DATA_NOT_KEPT: 'the browser keeps no data for the page',
  BROWSER_DATA_UNREADABLE: 'the data that the browser keeps is damaged, or of a newer version',

  WORKSPACE_NOT_USABLE: 'the workspace folder cannot be used',
  WORKSPACE_GONE: 'the workspace folder is gone',
  WORKSPACE_VERSION: 'the workspace has the format of another version of the program',
  WORKSPACE_DAMAGED: 'the description of the workspace is damaged',
  WORKSPACE_MISMATCH: 'the workspace holds another cluster',
  WORKSPACE_RUNS_CODE: 'the workspace uses an engine of its own, which was not allowed to run',

  NODE_DATA_LOST: 'the folder of a node is gone',
  NODE_FOLDER_MISMATCH: 'the folder of a node belongs to another node or cluster',
  METADATA_OUTDATED: 'the coordinators have started with an older copy of their metadata',
  REPLICA_LOST: 'a replica is lost, and too few others remain to restore it',
  REPLICAS_DIFFER: 'the replicas of a region have different rows',
  STORE_RECORD_DAMAGED: 'a record of the store is damaged',

  NODE_NOT_FOUND: 'the cluster has no such node',
  NODE_WRONG_STATE: 'the node is in a state that does not allow this',
  NODE_FAILED: 'the node failed to start, or ended unexpectedly',
  STORE_IN_USE: 'the store has replicas of regions',
  STORE_LIMIT: 'the cluster cannot have more or fewer stores',
  NODE_NOT_SUPPORTED: 'not possible in the way the node runs (inline, worker thread or child process)',
  CLUSTER_NOT_READY: 'the cluster is not ready',
  CLUSTER_LOCAL_ONLY: 'only this machine can connect to the cluster now; others could before',
  CLUSTER_NOT_STOPPED: 'the cluster did not stop in time',
  NOT_SUPPORTED_IN_BROWSER: 'not available in a browser, only in the desktop window',
  CLUSTER_NOT_RUNNING: 'no cluster is open, or it is still starting',
  CLUSTER_ALREADY_OPEN: 'another cluster is open',

  CLUSTER_IS_REMOTE: 'not possible on a remote cluster, because this program does not run its nodes',
  CLUSTER_NOT_THE_SAME: 'the connection leads to another cluster than expected',
  CLUSTER_IS_OWN: 'the connection leads to the open cluster of this program',
  COORDINATORS_DIFFER: 'the given coordinators belong to different clusters',
  NODE_NOT_THE_SAME: 'another node answers at the address of a node',
  CLUSTER_TOO_OLD: 'the cluster runs a version of DingoDB before 0.8',
  /** No coordinator could be contacted. `details.reason` is a ContactFailure. */
  COORDINATOR_NOT_REACHED: 'no coordinator answers',
  SSH_FAILED: 'the SSH connection failed',
  SECRETS_NOT_ENCRYPTED: 'the secrets of the nodes travel unencrypted',
  CONNECTION_NOT_FOUND: 'no such saved connection',
  CONNECTIONS_DAMAGED: 'the list of saved connections cannot be read',

  FILE_UNKNOWN: 'the program does not open such files',
  SAVED_CLUSTER_UNKNOWN: 'the file is not a saved cluster',
  SAVED_CLUSTER_DAMAGED: 'the file of a saved cluster is damaged or incomplete',
  SAVED_CLUSTER_VERSION: 'another version of the program saved the cluster',
  NOT_SAVED: 'a saved cluster does not contain this',

  BREAKPOINT_CONDITION_INVALID: 'the condition cannot be read',
  TRACE_NOT_FOUND: 'no such trace, or it was dropped to make room for newer ones',
  TRACE_STAGE_NOT_FOUND: 'no such stage in the trace',
  TRACING_BUSY: 'another client is stepping through the cluster',
  PAUSED_REQUEST_NOT_FOUND: 'no such paused operation; it may have been resumed',
  BREAKPOINT_NOT_FOUND: 'no such breakpoint',

  LESSON_SYNTAX: 'the lesson cannot be read',
  LESSON_FAILED: 'the cluster did not reach the state that the lesson expects',
  LESSON_NOT_FOUND: 'no such lesson',
  LESSON_NOT_WAITING: 'no lesson is waiting for its next step',

  RUN_IS_OVER: 'nothing can be changed at this event of the run',
  RUN_FILE_INVALID: 'the run file cannot be read',
  LINK_INVALID: 'the link cannot be opened',

  API_UNREACHABLE: 'the page cannot reach the program',
  API_ACCESS_DENIED: 'the request has no valid access token, or comes from another origin',
  API_UNKNOWN_PROCEDURE: 'no such procedure: page and program are of different versions',

  /** The node was not reached, or the connection was lost before it answered. */
  RPC_UNAVAILABLE: 'the node cannot be reached',
  /** No answer came in time; the call may have taken effect. */
  RPC_DEADLINE_EXCEEDED: 'no answer in time',
  /** The node refused the call with a gRPC status: unknown method, malformed or oversized message. */
  RPC_FAILED: 'the call was refused',
  /** Control, stepping and inspection of a node need its secret, which was missing or wrong. */
  RPC_UNAUTHENTICATED: 'only the account that runs the node may do this',
  /** An error of DingoDB's protocol; its details name the errno. */
  DINGODB_ERROR: "an error of DingoDB's protocol",

  CLIENT_OUTCOME_UNKNOWN: 'it is unknown whether the write took effect',
  CLIENT_NEEDS_COORDINATORS: 'the client reads from the stores alone, and they cannot do this',
  CLIENT_READ_ONLY: 'the client is read-only',
  CLIENT_NO_REGION: 'no region contains the key',
  CLIENT_INCOMPLETE_READ: 'a read cannot return all rows of one moment',
  CLIENT_NOT_FOUND: 'the cluster has no table, schema, region or node of that name or id',
  CLIENT_TIMED_OUT: 'the cluster did not accept the call before the deadline',
  CLIENT_TOO_LARGE: 'the cluster sends more than this program can read',
  CLIENT_CLOSED: 'the client is closed',
  CLIENT_CONFLICT: 'another transaction has changed the same rows',
  CLIENT_KEY_EXISTS: 'a row that a transaction inserts exists already',
  CLIENT_STILL_LOCKED: 'the transaction is committed, but some of its rows are still locked',
  CLIENT_ROWS_LOST: 'a store without replication has lost rows of an import, or may have',
  CLIENT_UNSAFE_MOVE: 'a replica in DingoDB lacks rows of its region, or might lack them',
  CLIENT_TRANSACTION_ENDED: 'the transaction has ended',
} as const

export type ErrorCode = keyof typeof errorCodes
