import { schedulerModes } from '../shared/scheduling'
import type { Command } from './command'

/** A command as the overview of `--help` shows it. */
export interface ListedCommand {
  /** Such as `['table', 'create']`. */
  readonly path: readonly string[]
  /** Arguments for the help: `NAME`. */
  readonly words: string
  /** One line, without a full stop. */
  readonly summary: string
  /** Loads its code, which takes longer than most commands run. */
  load(): Promise<Command>
}

/** In the order of the help. */
export const commands: readonly ListedCommand[] = [
  {
    path: ['cluster'],
    words: '',
    summary: 'start a cluster on this machine and run it until interrupted',
    load: async () => (await import('./cluster-command')).clusterCommand,
  },
  {
    path: ['store'],
    words: '',
    summary: 'run one store in this process until interrupted',
    load: async () => (await import('./cluster-command')).nodeCommand('store'),
  },
  {
    path: ['coordinator'],
    words: '',
    summary: 'run one coordinator in this process until interrupted',
    load: async () => (await import('./cluster-command')).nodeCommand('coordinator'),
  },
  {
    path: ['shell'],
    words: '',
    summary: 'type commands at a prompt that stays connected',
    load: async () => (await import('./shell/shell-command')).shellCommand,
  },
  {
    path: ['status'],
    words: '',
    summary: 'show the nodes of the cluster and the state of its regions',
    load: async () => (await import('./status-command')).statusCommand,
  },
  {
    path: ['doctor'],
    words: '',
    summary: 'find problems of a cluster, and what to do about them',
    load: async () => (await import('./doctor/doctor-command')).doctorCommand,
  },
  {
    path: ['store', 'add'],
    words: '',
    summary: 'add a store to a running cluster on this machine',
    load: async () => (await import('./store-commands')).storeCommands.add,
  },
  {
    path: ['store', 'remove'],
    words: 'STORE',
    summary: 'remove a store and its data from a running cluster on this machine',
    load: async () => (await import('./store-commands')).storeCommands.remove,
  },
  {
    path: ['drain'],
    words: 'STORE',
    summary: 'move all replicas away from a store, so that it can be removed',
    load: async () => (await import('./scheduling-commands')).schedulingCommands.drain,
  },
  {
    path: ['schedulers'],
    words: `[${schedulerModes.join('|')}]`,
    summary: 'show why regions were split, merged or moved automatically, or turn that on or off',
    load: async () => (await import('./scheduling-commands')).schedulingCommands.schedulers,
  },
  {
    path: ['table', 'create'],
    words: 'NAME',
    summary: 'create a table and wait until it can be used',
    load: async () => (await import('./table-commands')).tableCommands.create,
  },
  {
    path: ['table', 'list'],
    words: '',
    summary: 'list the tables, also those of the SQL layer of DingoDB',
    load: async () => (await import('./table-commands')).tableCommands.list,
  },
  {
    path: ['table', 'show'],
    words: 'NAME',
    summary: 'show a table with its columns and regions',
    load: async () => (await import('./table-commands')).tableCommands.show,
  },
  {
    path: ['table', 'drop'],
    words: 'NAME',
    summary: 'drop a table with all its data',
    load: async () => (await import('./table-commands')).tableCommands.drop,
  },
  {
    path: ['table', 'export'],
    words: 'NAME',
    summary: 'write all rows of a table as CSV, JSON lines or INSERT statements',
    load: async () => (await import('./row-file-commands')).rowFileCommands.export,
  },
  {
    path: ['table', 'import'],
    words: 'NAME FILE',
    summary: 'write the rows of a CSV, JSON lines or .npy file to a table',
    load: async () => (await import('./row-file-commands')).rowFileCommands.import,
  },
  {
    path: ['region', 'list'],
    words: '',
    summary: 'list the regions',
    load: async () => (await import('./region-commands')).regionCommands.list,
  },
  {
    path: ['region', 'show'],
    words: 'ID',
    summary: 'show a region with its peers',
    load: async () => (await import('./region-commands')).regionCommands.show,
  },
  {
    path: ['region', 'create'],
    words: 'NAME START END',
    summary: 'create a region outside of any table and wait until it has a leader',
    load: async () => (await import('./region-commands')).regionCommands.create,
  },
  {
    path: ['region', 'drop'],
    words: 'ID',
    summary: 'drop a region with all its data',
    load: async () => (await import('./region-commands')).regionCommands.drop,
  },
  {
    path: ['region', 'split'],
    words: 'KEY | --middle REGION',
    summary: 'split a region in two',
    load: async () => (await import('./region-change-commands')).regionChangeCommands.split,
  },
  {
    path: ['region', 'merge'],
    words: 'REGION [TARGET]',
    summary: 'merge a region into a neighbour',
    load: async () => (await import('./region-change-commands')).regionChangeCommands.merge,
  },
  {
    path: ['region', 'move'],
    words: 'REGION',
    summary: 'move a replica of a region to another store, or add or remove one',
    load: async () => (await import('./region-change-commands')).regionChangeCommands.move,
  },
  {
    path: ['region', 'transfer'],
    words: 'REGION STORE',
    summary: 'make the replica on a store the leader of its region',
    load: async () => (await import('./region-change-commands')).regionChangeCommands.transfer,
  },
  {
    path: ['region', 'rebuild-index'],
    words: 'REGION',
    summary: 'rebuild the vector index of a region from its stored vectors',
    load: async () => (await import('./rebuild-index-command')).rebuildIndexCommand,
  },
  {
    path: ['region', 'compare'],
    words: '[ID]',
    summary: 'compare what the coordinators and the stores say about regions',
    load: async () => (await import('./compare-command')).compareCommand,
  },
  {
    path: ['put'],
    words: 'KEY VALUE | ROW',
    summary: 'write a value or a row',
    load: async () => (await import('./kv-commands')).kvCommands.put,
  },
  {
    path: ['get'],
    words: 'KEY',
    summary: 'read a value or a row',
    load: async () => (await import('./kv-commands')).kvCommands.get,
  },
  {
    path: ['delete'],
    words: 'KEY',
    summary: 'delete a value or a row',
    load: async () => (await import('./kv-commands')).kvCommands.delete,
  },
  {
    path: ['scan'],
    words: '[START] [END]',
    summary: 'list the pairs or rows from START up to but not including END',
    load: async () => (await import('./scan-command')).scanCommand,
  },
  {
    path: ['search'],
    words: 'TABLE',
    summary: 'find the vectors of a table that are nearest to a given one',
    load: async () => (await import('./search-command')).searchCommand,
  },
  {
    path: ['txn'],
    words: '[FILE]',
    summary: 'read and write several rows in transactions',
    load: async () => (await import('./txn-command')).txnCommand,
  },
  {
    path: ['lock', 'list'],
    words: '',
    summary: 'list the rows that transactions have locked, and who waits for them',
    load: async () => (await import('./lock-commands')).lockCommands.list,
  },
  {
    path: ['lock', 'resolve'],
    words: 'KEY',
    summary: 'end the transaction that has locked a row, and remove its locks',
    load: async () => (await import('./lock-commands')).lockCommands.resolve,
  },
  {
    path: ['jobs'],
    words: '',
    summary: 'list the jobs of the coordinators, and what they wait for',
    load: async () => (await import('./jobs-command')).jobCommands.list,
  },
  {
    path: ['jobs', 'cancel'],
    words: 'JOB',
    summary: 'cancel a job of the coordinators',
    load: async () => (await import('./jobs-command')).jobCommands.cancel,
  },
  {
    path: ['trace', 'put'],
    words: 'KEY VALUE | ROW',
    summary: 'write a value, and print the stages of the write on all nodes',
    load: async () => (await import('./trace/trace-command')).traceCommands.put,
  },
  {
    path: ['trace', 'get'],
    words: 'KEY',
    summary: 'read a value, and print the stages of the read on all nodes',
    load: async () => (await import('./trace/trace-command')).traceCommands.get,
  },
  {
    path: ['trace', 'create'],
    words: 'NAME',
    summary: 'create a table, and print the stages on the coordinator and stores',
    load: async () => (await import('./trace/trace-command')).traceCommands.create,
  },
  {
    path: ['trace', 'drop'],
    words: 'NAME',
    summary: 'drop a table, and print the stages on the coordinator and stores',
    load: async () => (await import('./trace/trace-command')).traceCommands.drop,
  },
  {
    path: ['lab', 'open'],
    words: 'FILE',
    summary: 'open a run in the Lab, in the window or a browser',
    load: async () => (await import('./lab-commands')).labCommands.open,
  },
  {
    path: ['lab', 'run'],
    words: 'FILE',
    summary: 'replay a run of a simulated cluster',
    load: async () => (await import('./lab-commands')).labCommands.run,
  },
  {
    path: ['lab', 'search'],
    words: '',
    summary: 'find a run of a simulated cluster in which a check fails',
    load: async () => (await import('./lab-commands')).labCommands.search,
  },
  {
    path: ['lab', 'shrink'],
    words: 'FILE',
    summary: 'print a shorter run that fails the same check',
    load: async () => (await import('./lab-commands')).labCommands.shrink,
  },
  {
    path: ['engine', 'new'],
    words: '[FILE]',
    summary: 'write a small storage engine to start from, or an adapter for a well-known one',
    load: async () => (await import('./engine/new-command')).newCommand,
  },
  {
    path: ['engine', 'test'],
    words: '[ENGINE]',
    summary: 'find defects of a storage engine',
    load: async () => (await import('./engine/test-command')).testCommand,
  },
  {
    path: ['engine', 'replay'],
    words: 'FILE',
    summary: 'repeat a defect, or run the operations of a file on a storage engine',
    load: async () => (await import('./engine/replay-command')).replayCommand,
  },
  {
    path: ['engine', 'shrink'],
    words: 'FILE',
    summary: 'shorten the list of operations that shows a defect of a storage engine',
    load: async () => (await import('./engine/shrink-command')).shrinkCommand,
  },
  {
    path: ['engine', 'compare'],
    words: 'ENGINE',
    summary: 'find operations that two storage engines answer differently',
    load: async () => (await import('./engine/compare-command')).compareEnginesCommand,
  },
  {
    path: ['engine', 'bench'],
    words: 'ENGINE',
    summary: 'measure a storage engine beside others, or beside its older version',
    load: async () => (await import('./engine/bench-command')).benchCommand,
  },
  {
    path: ['raft', 'new'],
    words: '[FILE]',
    summary: 'write a small Raft to start from, or an adapter for existing code',
    load: async () => (await import('./raft/new-raft-command')).newRaftCommand,
  },
  {
    path: ['raft', 'test'],
    words: '[FILE]',
    summary: 'find the shortest run that breaks your Raft',
    load: async () => (await import('./raft/test-raft-command')).testRaftCommand,
  },
  {
    path: ['raft', 'replay'],
    words: 'FILE',
    summary: 'repeat a run with your Raft, also step by step',
    load: async () => (await import('./raft/replay-raft-command')).replayRaftCommand,
  },
  {
    path: ['raft', 'view'],
    words: 'FILE',
    summary: 'find the first broken rule in the log of a real run',
    load: async () => (await import('./raft/view-raft-command')).viewRaftCommand,
  },
  {
    path: ['mcp'],
    words: '',
    summary: 'run an MCP server for AI assistants',
    load: async () => (await import('./mcp/mcp-command')).mcpCommand,
  },
  {
    path: ['snapshot', 'save'],
    words: 'FILE',
    summary: 'save the state of the cluster to a file',
    load: async () => (await import('./snapshot-commands')).snapshotCommands.save,
  },
  {
    path: ['snapshot', 'open'],
    words: 'FILE',
    summary: 'show a saved cluster in the window, or in a browser',
    load: async () => (await import('./snapshot-commands')).snapshotCommands.open,
  },
  {
    path: ['snapshot', 'diff'],
    words: 'FILE FILE',
    summary: 'compare two saved clusters: nodes, tables, regions',
    load: async () => (await import('./snapshot-commands')).snapshotCommands.diff,
  },
  {
    path: ['completion'],
    words: '[bash|zsh|fish]',
    summary: 'print the tab completion script for bash, zsh or fish',
    load: async () => (await import('./completion/completion-command')).completionCommand,
  },
]
