import { en as advice } from '#locales/base/advice/en'
import { en as requestErrors } from '#locales/database/request-errors/en'
import { en as folders } from '#locales/tools/folders/en'
import { en as sessionErrors } from '#locales/tools/session-errors/en'

/** The folder may be the only copy: of a cluster with one store, or of a region with one replica. */
const copyOrRestore =
  'If two other nodes have the same data, stop this node, move its folder away and start it again: it copies the data ' +
  'from them. Otherwise, stop the cluster and restore the folder from a backup.'

/** What happened and what to do next. The reason is mostly the server's message. */
export const en = {
  inCluster: 'Cluster',
  onPage: 'This page',
  where: 'Where',
  why: 'Why',
  next: 'What to do',
  more: 'Read more in the documentation',
  copyDetails: 'Copy details',
  onHost: 'This program',
  betweenPageAndHost: 'Connection between this page and the program',
  unreachable: {
    message: 'The program does not answer.',
    what: 'The program does not answer',
    why: 'It has stopped, or the connection to it is interrupted.',
    nextInBrowser: 'Start it again and open the address that it prints.',
    nextInWindow: 'Quit the program and start it again.',
    nextOnWebsite: 'Reload the page.',
  },
  accessDenied: {
    what: 'This page has no access to the program',
    why: 'This address has already been used, the program was restarted, or this browser belongs to another account.',
    next: 'Open the address that the program printed last in its terminal. To use a browser under another account, start the program with --headless.',
  },
  versionMismatch: {
    what: 'This page and the program have different versions',
    next: 'Reload the page.',
  },
  other: {
    what: 'The program could not do this',
    next: 'Try again. If it fails again, copy the details into a bug report.',
  },
  dingodb: {
    notLeader: {
      what: 'Another replica leads this region',
      why: 'Only the leader accepts writes and consistent reads.',
      next: 'This is not a fault. Send the request to the leader, as clients do automatically.',
    },
    regionVersion: {
      what: 'The region has changed since it was looked up',
      why: 'Each split or merge increases its epoch, and stores refuse requests with an old one.',
      next: 'This is not a fault. Look the region up again and repeat the request, as clients do automatically.',
    },
    regionNotFound: {
      what: 'This store does not have the region',
      why: 'It was moved or deleted, or is still being created.',
      next: 'Look the region up again.',
    },
    outOfRange: {
      what: 'The key is outside the range of this region',
      why: 'The key may belong to another region now.',
      next: 'Look up the region of the key, then try again.',
    },
    regionUnavailable: {
      what: 'The region is not available now',
      why: 'It has no leader, or its state is changing.',
      next: 'Wait a moment, then try again. If it fails again, check the replicas of the region.',
    },
    keyNotFound: {
      what: 'The row does not exist',
      why: 'The store has found no row with this key.',
      next: 'Read the row again, or write it without a condition.',
    },
    unconfirmed: {
      what: 'The write was not confirmed',
      why: 'The leader has added it to its log, but has not seen it committed.',
      next: 'Wait until there is a leader, and check whether the write has taken effect.',
    },
    other: { what: 'DingoDB refused the request', next: 'If the reason is temporary, try again.' },
  },
  known: {
    COORDINATOR_NOT_REACHED: { what: 'No coordinator answers', next: 'Is the port open, or do you need SSH?' },
    CLUSTER_NOT_THE_SAME: {
      what: 'This is not the same cluster as last time',
      next: sessionErrors.adviceFor.CLUSTER_NOT_THE_SAME,
    },
    CLUSTER_IS_OWN: { what: 'This is your own cluster', next: sessionErrors.adviceFor.CLUSTER_IS_OWN },
    COORDINATORS_DIFFER: {
      what: 'These are coordinators of different clusters',
      next: sessionErrors.adviceFor.COORDINATORS_DIFFER,
    },
    NODE_NOT_THE_SAME: {
      what: 'Another node answers',
      next: requestErrors.otherNodeAdvice,
    },
    CLUSTER_TOO_OLD: {
      what: 'This version of DingoDB is too old',
      next: sessionErrors.adviceFor.CLUSTER_TOO_OLD,
    },
    SSH_FAILED: {
      what: 'The SSH connection failed',
      next: advice.trySshInTerminal,
    },
    CLUSTER_NOT_RUNNING: {
      what: 'No cluster is running',
      next: 'Open a cluster from the menu at the top of the sidebar. If one is starting, wait until it is running.',
    },
    TRACE_NOT_FOUND: {
      what: 'This trace no longer exists',
      next: 'Choose another trace, or step through the request again.',
    },
    PAUSED_REQUEST_NOT_FOUND: {
      what: 'The request is no longer paused',
      next: 'Pause it again, or step through a new request.',
    },
    BREAKPOINT_NOT_FOUND: { what: 'The breakpoint no longer exists', next: 'Set it again.' },
    BREAKPOINT_CONDITION_INVALID: {
      what: 'The condition is not valid',
      next: 'Correct it at the position in the message.',
    },
    CLUSTER_ALREADY_OPEN: { what: 'Another cluster is open', next: sessionErrors.adviceFor.CLUSTER_ALREADY_OPEN },
    CLUSTER_OF_TEST: { what: 'The cluster belongs to a test', next: sessionErrors.adviceFor.CLUSTER_OF_TEST },
    CLUSTER_IS_REMOTE: {
      what: 'Not possible on a remote cluster',
      next: 'To stop nodes or pause requests, open a cluster of your own.',
    },
    SECRETS_NOT_ENCRYPTED: {
      what: 'The secrets of the nodes travel unencrypted',
      next: 'Connect through SSH, unless you trust the whole network.',
    },
    CONNECTION_NOT_FOUND: { what: 'This connection is no longer saved', next: 'Enter it again.' },
    CONNECTIONS_DAMAGED: {
      what: 'The saved connections cannot be read',
      next: 'Enter them again. The old file is kept beside the new one.',
    },
    FILE_UNKNOWN: { what: 'This file cannot be opened', next: 'Choose another file.' },
    SAVED_CLUSTER_UNKNOWN: {
      what: 'This file is not a saved cluster',
      next: sessionErrors.adviceFor.SAVED_CLUSTER_UNKNOWN,
    },
    SAVED_CLUSTER_DAMAGED: {
      what: 'The saved cluster is damaged or incomplete',
      next: sessionErrors.adviceFor.SAVED_CLUSTER_DAMAGED,
    },
    SAVED_CLUSTER_VERSION: {
      what: 'A newer version of this program saved this cluster',
      next: sessionErrors.adviceFor.SAVED_CLUSTER_VERSION,
    },
    NOT_SAVED: {
      what: 'The saved data does not contain this',
      next: sessionErrors.adviceFor.NOT_SAVED,
    },
    FOLDER_UNKNOWN: { what: 'This folder cannot be read', next: folders.whichFolder },
    FOLDER_IN_USE: { what: 'The node of this folder is running', next: folders.connect },
    FOLDER_CHANGED: { what: 'The folder has changed', next: folders.connect },
    FOLDERS_DIFFER: { what: 'These folders do not belong together', next: folders.openOne },
    FOLDER_ROWS_MISSING: { what: 'Rows are missing in the folders', next: folders.otherStore },
    FOLDER_MAY_BE_OLD: { what: 'The rows may be old', next: folders.preferCluster },
    DISK_LOCKED: { what: 'The folder is in use', next: 'Close the program that uses it, then try again.' },
    DISK_FULL: {
      what: 'The disk is full',
      next: 'Free some space, or use a folder on another disk. Then try again.',
    },
    DISK_OPEN_FILE_LIMIT: {
      what: 'The program cannot open more files',
      next: advice.raiseFileLimit,
    },
    DISK_IO: {
      what: 'The disk reports an error',
      next: 'Check the disk and the permissions of the folder, then try again.',
    },
    NETWORK_ADDRESS_IN_USE: {
      what: 'A port is already in use',
      next: 'Try again. The program then chooses free ports.',
    },
    ENGINE_OPEN_FAILED: {
      what: 'The raw engine does not open',
      next: `See the details for the reason. If the folder is damaged: ${copyOrRestore}`,
    },
    ENGINE_LOCKED: {
      what: 'The folder of the raw engine is in use',
      next: 'Close the program that uses it, then start the node again.',
    },
    ENGINE_NOT_SUPPORTED: {
      what: 'This raw engine does not support this',
      next: 'Use a cluster with another raw engine.',
    },
    ENGINE_CORRUPTION: {
      what: 'Data on disk is damaged',
      next: copyOrRestore,
    },
    RAFT_LOG_DAMAGED: {
      what: 'The Raft log is damaged',
      next: copyOrRestore,
    },
    RAFT_LOG_FAILED: {
      what: 'The Raft log cannot be written',
      next: 'Check that the disk works and has free space, then restart the node.',
    },
    BROWSER_DATA_IN_USE: {
      what: 'Your cluster is open in another tab',
      next: 'This tab has a temporary one. To use yours here, close the other tab, then reload this one.',
    },
    BROWSER_DATA_NOT_KEPT: {
      what: 'This cluster ends with the tab',
      next: 'To keep a cluster, use a normal browser window or the desktop program.',
    },
    BROWSER_DATA_UNREADABLE: {
      what: 'Your cluster cannot be read',
      next: 'This tab has a temporary one. To keep clusters in this browser again, delete the old data.',
    },
    WORKSPACE_NOT_USABLE: {
      what: 'This folder cannot be used for a cluster',
      next: 'Choose another folder, or make this one writable.',
    },
    WORKSPACE_VERSION: {
      what: 'Another version of this program wrote this cluster',
      next: 'Create a new cluster in another folder.',
    },
    WORKSPACE_DAMAGED: {
      what: 'The description of the cluster is damaged',
      next: 'Restore workspace.json from a backup, or create a cluster in another folder.',
    },
    WORKSPACE_MISMATCH: {
      what: 'The folder contains a different cluster',
      next: 'Open it from the cluster menu, or choose another folder.',
    },
    WORKSPACE_RUNS_CODE: {
      what: 'The cluster uses a raw engine of its own, which can do anything on this machine',
      next: 'If you trust it, open the cluster again in the desktop window and choose “Run”, or use “--engine” or “--store-engine” and its path on the command line.',
    },
    NODE_NOT_FOUND: {
      what: 'The cluster has no such node',
      next: 'Choose one of the nodes on the Overview screen.',
    },
    NODE_WRONG_STATE: {
      what: 'The node cannot do this in its current state',
      next: 'Wait until its state changes, then try again.',
    },
    NODE_FAILED: { what: 'The node failed', next: 'Restart it. Its last error and its log contain the reason.' },
    NODE_NOT_SUPPORTED: {
      what: 'This node does not support this',
      next: 'Open the cluster with its nodes in threads.',
    },
    STORE_IN_USE: {
      what: 'Regions still have replicas on this store',
      next: 'Move them to other stores first, or drop their tables.',
    },
    STORE_LIMIT: { what: 'A cluster has 1 to 9 stores', next: 'Add or remove another store first.' },
    CLUSTER_NOT_READY: {
      what: 'The cluster did not start in time',
      next: 'Try again. If it fails again, the logs of the nodes contain the reason.',
    },
    CLUSTER_NOT_STOPPED: {
      what: 'The cluster did not stop in time',
      next: 'Wait a moment, then close it again. Confirmed writes are safe.',
    },
    NOT_SUPPORTED_IN_BROWSER: {
      what: 'A browser cannot do this',
      next: 'Use the program in its own window.',
    },
    RPC_UNAVAILABLE: {
      what: 'A node cannot be reached',
      next: 'Check that the node is running and not disconnected, then try again.',
    },
    RPC_DEADLINE_EXCEEDED: {
      what: 'A node did not answer in time',
      next: 'Try again. If it was a write, read the row first: the write may have happened.',
    },
    RPC_UNAUTHENTICATED: {
      what: 'The node does not accept this program',
      next: 'Give the file with the secrets in the settings of the connection. For the cluster of a test, use cluster.watch().',
    },
    RPC_FAILED: {
      what: 'A node refused the request',
      next: 'Copy the details into a bug report.',
    },
    CLIENT_OUTCOME_UNKNOWN: {
      what: 'The write may have happened',
      next: 'Read the row, then decide whether to write again.',
    },
    CLIENT_NEEDS_COORDINATORS: {
      what: 'The stores alone are not enough',
      next: 'Try again when a coordinator answers.',
    },
    CLIENT_READ_ONLY: {
      what: 'This cluster is read-only',
      next: 'Allow changes to it for this session, or open a cluster of your own.',
    },
    CLIENT_INCOMPLETE_READ: {
      what: 'Not all rows could be read',
      next: 'Check the regions and locks of the table, and try again.',
    },
    CLIENT_NO_REGION: {
      what: 'No region contains this key',
      next: 'Create a table for the key, or choose a key of an existing table.',
    },
    CLIENT_NOT_FOUND: {
      what: 'The cluster does not have this',
      next: 'It may have been deleted. Refresh the list.',
    },
    CLIENT_TIMED_OUT: {
      what: 'The cluster did not accept the request in time',
      next: 'Check whether the region has a leader. To elect one, a majority of its replicas must be running.',
    },
    CLIENT_TOO_LARGE: {
      what: 'The cluster sends more than this program can read',
      next: 'Ask for less, such as one table or range of keys. If the cluster is not that large, one of its nodes is defective.',
    },
    CLIENT_CONFLICT: {
      what: 'Another client has changed the same rows',
      next: 'Nothing was written. Open the rows again, and repeat your change.',
    },
    CLIENT_KEY_EXISTS: {
      what: 'This row exists already',
      next: 'Nothing was written. Choose another key, or change the row.',
    },
    CLIENT_STILL_LOCKED: {
      what: 'Some rows are still locked',
      next: 'The transaction is committed. Remove its locks.',
    },
    CLIENT_ROWS_LOST: { what: 'Imported rows may be lost', next: 'Import the whole file again.' },
    CLIENT_UNSAFE_MOVE: { what: 'A replica could lack rows', next: 'Leave the replicas where they are for now.' },
    CLIENT_TRANSACTION_ENDED: { what: 'The transaction has ended', next: 'Begin another one.' },
    CLIENT_CLOSED: { what: 'The cluster was closed', next: 'Open it again, then repeat the action.' },
    INVALID_ARGUMENT: { what: 'The input is not valid', next: 'Correct what the message names, then try again.' },
    WORKSPACE_GONE: {
      what: 'The folder of the cluster is missing',
      next: advice.openMovedFolder,
    },
    CANCELLED: {
      what: 'The action was cancelled',
      next: 'Start it again if you still need it.',
    },
    DISK_NOT_FOUND: {
      what: 'A file or folder is missing',
      next: 'Restore it, or choose another folder.',
    },
    DISK_ALREADY_EXISTS: {
      what: 'A file or folder with this name already exists',
      next: 'Choose another name or folder, or remove the existing one.',
    },
    ENGINE_ACCESS_DENIED: {
      what: 'The test has stopped the engine',
      next: 'Correct the code, or allow the access if it is intended.',
    },
    ENGINE_NOT_AVAILABLE: {
      what: 'The raw engine does not load on this machine',
      next: 'Use a cluster with another raw engine. “About this program” shows what is missing.',
    },
    ENGINE_INVALID_KEY: {
      what: 'The raw engine does not accept this key',
      next: 'Use a key that is not empty and not too long.',
    },
    ENGINE_INVALID_VALUE: {
      what: 'The value is too long for the raw engine',
      next: 'Store a shorter value, or split it over several rows.',
    },
    ENGINE_IO: {
      what: 'The raw engine reports an error',
      next: 'Check the disk of the node, then restart the node.',
    },
    RAFT_LOG_COMPACTED: {
      what: 'These log entries no longer exist',
      next: 'They were applied and then removed from the log. Choose later entries.',
    },
    RAFT_SNAPSHOT_DAMAGED: {
      what: 'A snapshot is damaged',
      next: copyOrRestore,
    },
    RAFT_SNAPSHOT_MISSING: {
      what: 'A snapshot is missing',
      next: copyOrRestore,
    },
    RAFT_STATE_AHEAD_OF_LOG: {
      what: 'The Raft log lacks entries that were already applied',
      next: copyOrRestore,
    },
    RAFT_STATE_MACHINE_FAILED: {
      what: 'A replica could not apply an entry',
      next: 'Restart the node. If it fails again, copy the details into a bug report.',
    },
    RAFT_INVARIANT_VIOLATED: {
      what: 'A rule of Raft was violated',
      next: 'Copy the details into a bug report, and keep the folder of the cluster unchanged.',
    },
    RAFT_NODE_NOT_FOUND: {
      what: 'This store has no replica of the region',
      next: 'Choose another store. The Regions screen shows which stores have a replica.',
    },
    RAFT_NODE_STOPPED: {
      what: 'The replica is not running',
      next: 'Start its node. If the node failed, its log contains the reason.',
    },
    CLUSTER_LOCAL_ONLY: {
      what: 'Other machines can no longer connect to this cluster',
      next: 'To allow this, start the cluster on the command line with --host ADDRESS.',
    },
    NODE_FOLDER_MISMATCH: { what: 'The folder belongs to another node', next: advice.ownFolder },
    METADATA_OUTDATED: { what: 'The coordinators have lost their latest changes', next: advice.afterOlderMetadata },
    NODE_ID_IN_USE: {
      what: 'This node is already running',
      next: 'Stop one of the two processes, or give it another id and an empty folder.',
    },
    NODE_FOLDER_OUTDATED: {
      what: 'A node has started from an older copy of its folder',
      next: 'Open Overview to see whether it has caught up.',
    },
    NODE_DATA_LOST: {
      what: 'A node has lost its data',
      next: 'If two other nodes have the same data, wait until it is copied from them. Otherwise, stop the cluster and restore the folder from a backup.',
    },
    REPLICAS_DIFFER: {
      what: 'The replicas of a region have different rows',
      next: 'Open Overview to see the first key that differs.',
    },
    REPLICA_LOST: {
      what: 'A replica is permanently lost',
      next: advice.restoreStore,
    },
    STORE_RECORD_DAMAGED: {
      what: 'A record of the store is damaged',
      next: copyOrRestore,
    },
    TRACE_STAGE_NOT_FOUND: { what: 'The trace has no such stage', next: 'Choose a stage of this trace.' },
    TRACING_BUSY: {
      what: 'Another program is debugging this cluster',
      next: 'Wait until it has finished, or close it.',
    },
    RUN_IS_OVER: { what: 'It is too late to change anything here', next: sessionErrors.adviceFor.RUN_IS_OVER },
    LINK_INVALID: { what: 'This link cannot be opened', next: 'Copy the whole link again.' },
    RUN_FILE_INVALID: { what: 'The run file is not valid', next: 'Correct the line in the message.' },
    LESSON_SYNTAX: { what: 'The lesson file is not valid', next: 'Correct the line in the message.' },
    LESSON_FAILED: {
      what: 'The lesson has stopped',
      next: 'Start it again.',
    },
    LESSON_NOT_FOUND: { what: 'There is no such lesson', next: 'Choose a lesson from the list.' },
    LESSON_NOT_WAITING: {
      what: 'The lesson is not waiting for you',
      next: sessionErrors.adviceFor.LESSON_NOT_WAITING,
    },
    INTERNAL: {
      what: 'The program has a defect',
      next: 'Copy the details into a bug report. The cluster continues to run.',
    },
  },
} as const
