import { schedulerModes } from '#database/model/scheduling'
import type { DocumentPath } from '../session/common/documents'
import type { Command } from './command'

/** The headings of the groups in `--help`, in their order. */
export const commandGroups = {
  first: 'Start here',
  rows: 'Work with tables and rows',
  trace: 'Follow a request step by step',
  regions: 'Inspect and change regions',
  transactions: 'Use transactions',
  examine: 'Find problems, and save a cluster for later',
  operate: 'Run and maintain nodes',
  lab: 'Find bugs in a simulated cluster',
  engine: 'Build your own raw engine',
  tools: 'Work in a shell or with an assistant',
} as const

const groupPages: Readonly<Record<keyof typeof commandGroups, DocumentPath>> = {
  first: 'docs/reference/command-line.md',
  rows: 'docs/reference/command-line.md',
  trace: 'docs/reference/stepping.md',
  regions: 'docs/reference/command-line.md',
  transactions: 'docs/reference/transactions.md',
  examine: 'docs/reference/saved-clusters.md',
  operate: 'docs/reference/cluster-host.md',
  lab: 'docs/reference/simulation.md',
  engine: 'docs/use/test-an-engine.md',
  tools: 'docs/reference/command-line.md',
}

/** Returns the page that explains a command. */
export const pageOfCommand = ({ page, task }: ListedCommand): DocumentPath => page ?? groupPages[task]

/** A command as the overview of `--help` shows it. */
export interface ListedCommand {
  /** The words that name the command, such as `['table', 'create']`. */
  readonly path: readonly string[]
  /** The group in which the help lists the command. */
  readonly task: keyof typeof commandGroups
  /** The positional arguments as the help shows them, such as `NAME`. */
  readonly words: string
  /** A one-line description, without a full stop. */
  readonly summary: string
  /** The page that explains the command. Default: that of its group. */
  readonly page?: DocumentPath
  /** Whether its results are data, such as values or a file, whose lines must not be broken to fit a terminal. */
  readonly printsData?: true
  /** Imports the command's code. This is lazy, because loading takes longer than most commands run. */
  load(): Promise<Command>
}

/** All commands, in the order in which the help lists them within each group. */
export const commands: readonly ListedCommand[] = [
  {
    path: ['cluster'],
    task: 'first',
    words: '',
    summary: 'run a cluster on this machine until interrupted',
    printsData: true,
    load: async () => (await import('./cluster/cluster-command')).clusterCommand,
  },
  {
    path: ['store'],
    task: 'operate',
    words: '',
    summary: 'run one store until interrupted',
    page: 'docs/reference/several-machines.md',
    printsData: true,
    load: async () => (await import('./cluster/cluster-command')).nodeCommand('store'),
  },
  {
    path: ['coordinator'],
    task: 'operate',
    words: '',
    summary: 'run one coordinator until interrupted',
    page: 'docs/reference/several-machines.md',
    printsData: true,
    load: async () => (await import('./cluster/cluster-command')).nodeCommand('coordinator'),
  },
  {
    path: ['shell'],
    task: 'tools',
    words: '',
    summary: 'type commands at a prompt that stays connected',
    page: 'docs/reference/shell.md',
    printsData: true,
    load: async () => (await import('./shell/shell-command')).shellCommand,
  },
  {
    path: ['doctor'],
    task: 'examine',
    words: '',
    summary: 'find problems in a cluster, and suggest fixes',
    page: 'docs/reference/inspection.md',
    load: async () => (await import('./doctor/doctor-command')).doctorCommand,
  },
  {
    path: ['slow'],
    task: 'examine',
    words: '',
    summary: 'list the slowest requests, and what they waited for',
    page: 'docs/reference/inspection.md',
    load: async () => (await import('./cluster/slow-command')).slowCommand,
  },
  {
    path: ['store', 'show'],
    task: 'operate',
    words: 'STORE',
    summary: 'show a store with its regions and commands',
    load: async () => (await import('./cluster/store-show-command')).storeShowCommand,
  },
  {
    path: ['store', 'add'],
    task: 'operate',
    words: '',
    summary: 'add a store to a running cluster on this machine',
    load: async () => (await import('./cluster/store-commands')).storeCommands.add,
  },
  {
    path: ['store', 'remove'],
    task: 'operate',
    words: 'STORE',
    summary: 'remove a store and its data from a local cluster',
    load: async () => (await import('./cluster/store-commands')).storeCommands.remove,
  },
  {
    path: ['fault'],
    task: 'operate',
    words: 'FAULT',
    summary: 'kill, pause or disconnect nodes of a local cluster',
    load: async () => (await import('./cluster/fault-command')).faultCommand,
  },
  {
    path: ['drain'],
    task: 'operate',
    words: 'STORE',
    summary: 'move all replicas away from a store',
    page: 'docs/reference/scheduling.md',
    load: async () => (await import('./regions/scheduling-commands')).schedulingCommands.drain,
  },
  {
    path: ['schedulers'],
    task: 'operate',
    words: `[${schedulerModes.join('|')}]`,
    summary: 'explain or control automatic region changes',
    page: 'docs/reference/scheduling.md',
    load: async () => (await import('./regions/scheduling-commands')).schedulingCommands.schedulers,
  },
  {
    path: ['table', 'create'],
    task: 'first',
    words: 'NAME',
    summary: 'create a table and wait until it can be used',
    load: async () => (await import('./tables/table-commands')).tableCommands.create,
  },
  {
    path: ['table', 'list'],
    task: 'rows',
    words: '',
    summary: "list the tables, including DingoDB's SQL tables",
    load: async () => (await import('./tables/table-commands')).tableCommands.list,
  },
  {
    path: ['table', 'show'],
    task: 'rows',
    words: 'NAME',
    summary: 'show a table with its columns and regions',
    load: async () => (await import('./tables/table-commands')).tableCommands.show,
  },
  {
    path: ['table', 'drop'],
    task: 'rows',
    words: 'NAME',
    summary: 'drop a table with all its data',
    load: async () => (await import('./tables/table-commands')).tableCommands.drop,
  },
  {
    path: ['table', 'export'],
    task: 'rows',
    words: 'NAME',
    summary: 'save all rows as CSV or JSON lines',
    printsData: true,
    load: async () => (await import('./row-files/export-command')).exportCommand,
  },
  {
    path: ['table', 'import'],
    task: 'rows',
    words: 'NAME FILE',
    summary: 'load a CSV or JSON file into a new or existing table',
    load: async () => (await import('./row-files/import-command')).importCommand,
  },
  {
    path: ['table', 'fill'],
    task: 'rows',
    words: 'NAME',
    summary: 'write numbered rows, to put the cluster under load',
    load: async () => (await import('./tables/fill-command')).fillCommand,
  },
  {
    path: ['region', 'list'],
    task: 'regions',
    words: '',
    summary: 'list the regions',
    load: async () => (await import('./regions/region-commands')).regionCommands.list,
  },
  {
    path: ['region', 'show'],
    task: 'regions',
    words: 'ID',
    summary: 'show the metadata of a region on all its nodes',
    load: async () => (await import('./regions/region-commands')).regionCommands.show,
  },
  {
    path: ['region', 'create'],
    task: 'regions',
    words: 'NAME START END',
    summary: 'create a region outside any table',
    load: async () => (await import('./regions/region-commands')).regionCommands.create,
  },
  {
    path: ['region', 'drop'],
    task: 'regions',
    words: 'ID',
    summary: 'drop a region with all its data',
    load: async () => (await import('./regions/region-commands')).regionCommands.drop,
  },
  {
    path: ['region', 'split'],
    task: 'regions',
    words: 'KEY | --middle REGION',
    summary: 'split a region in two',
    load: async () => (await import('./regions/region-change-commands')).regionChangeCommands.split,
  },
  {
    path: ['region', 'merge'],
    task: 'regions',
    words: 'REGION [TARGET]',
    summary: 'merge a region into a neighbour',
    load: async () => (await import('./regions/region-change-commands')).regionChangeCommands.merge,
  },
  {
    path: ['region', 'move'],
    task: 'regions',
    words: 'REGION',
    summary: 'move, add or remove a replica of a region',
    load: async () => (await import('./regions/region-change-commands')).regionChangeCommands.move,
  },
  {
    path: ['region', 'transfer'],
    task: 'regions',
    words: 'REGION STORE',
    summary: 'make the replica on a store the leader of its region',
    load: async () => (await import('./regions/region-change-commands')).regionChangeCommands.transfer,
  },
  {
    path: ['region', 'rebuild-index'],
    task: 'regions',
    words: 'REGION',
    summary: 'rebuild the vector index of a region in DingoDB',
    page: 'docs/reference/vectors.md',
    load: async () => (await import('./tables/rebuild-index-command')).rebuildIndexCommand,
  },
  {
    path: ['region', 'compare'],
    task: 'regions',
    words: '[ID]',
    summary: 'list where the coordinators and the stores differ',
    page: 'docs/reference/inspection.md',
    load: async () => (await import('./cluster/compare-command')).compareCommand,
  },
  {
    path: ['put'],
    task: 'first',
    words: 'KEY VALUE | ROW',
    summary: 'write a value or a row',
    load: async () => (await import('./rows/kv-commands')).kvCommands.put,
  },
  {
    path: ['get'],
    task: 'first',
    words: 'KEY',
    summary: 'read a value or a row',
    printsData: true,
    load: async () => (await import('./rows/kv-commands')).kvCommands.get,
  },
  {
    path: ['status'],
    task: 'first',
    words: '',
    summary: 'show the nodes and the state of the regions',
    load: async () => (await import('./cluster/status-command')).statusCommand,
  },
  {
    path: ['delete'],
    task: 'rows',
    words: 'KEY',
    summary: 'delete a value or a row',
    load: async () => (await import('./rows/kv-commands')).kvCommands.delete,
  },
  {
    path: ['scan'],
    task: 'rows',
    words: '[START] [END]',
    summary: 'list the rows from START up to but not including END',
    printsData: true,
    load: async () => (await import('./rows/scan-command')).scanCommand,
  },
  {
    path: ['search'],
    task: 'rows',
    words: 'TABLE',
    summary: 'find the vectors that are nearest to a given one',
    page: 'docs/reference/vectors.md',
    load: async () => (await import('./rows/search-command')).searchCommand,
  },
  {
    path: ['txn'],
    task: 'transactions',
    words: '[FILE]',
    summary: 'read and write several rows in transactions',
    printsData: true,
    load: async () => (await import('./rows/txn-command')).txnCommand,
  },
  {
    path: ['lock', 'list'],
    task: 'transactions',
    words: '',
    summary: 'list the locked rows, and who waits for them',
    load: async () => (await import('./rows/lock-commands')).lockCommands.list,
  },
  {
    path: ['lock', 'resolve'],
    task: 'transactions',
    words: 'KEY',
    summary: 'end the transaction that has locked a row',
    page: 'docs/reference/command-line.md',
    load: async () => (await import('./rows/lock-commands')).lockCommands.resolve,
  },
  {
    path: ['jobs'],
    task: 'operate',
    words: '',
    summary: "list the coordinators' jobs, and what they wait for",
    page: 'docs/reference/coordinator.md',
    load: async () => (await import('./regions/jobs-command')).jobCommands.list,
  },
  {
    path: ['jobs', 'cancel'],
    task: 'operate',
    words: 'JOB',
    summary: 'cancel a job of the coordinators',
    page: 'docs/reference/command-line.md',
    load: async () => (await import('./regions/jobs-command')).jobCommands.cancel,
  },
  {
    path: ['trace', 'put'],
    task: 'trace',
    words: 'KEY VALUE | ROW',
    summary: 'write a value, and print its stages on all nodes',
    load: async () => (await import('./trace/trace-command')).traceCommands.put,
  },
  {
    path: ['trace', 'get'],
    task: 'trace',
    words: 'KEY',
    summary: 'read a value, and print its stages on all nodes',
    load: async () => (await import('./trace/trace-command')).traceCommands.get,
  },
  {
    path: ['trace', 'create'],
    task: 'trace',
    words: 'NAME',
    summary: 'create a table, and print its stages on all nodes',
    load: async () => (await import('./trace/trace-command')).traceCommands.create,
  },
  {
    path: ['trace', 'drop'],
    task: 'trace',
    words: 'NAME',
    summary: 'drop a table, and print its stages on all nodes',
    load: async () => (await import('./trace/trace-command')).traceCommands.drop,
  },
  {
    path: ['lab', 'open'],
    task: 'lab',
    words: 'FILE',
    summary: 'open a run in the Lab, in the window or a browser',
    page: 'docs/reference/lab.md',
    load: async () => (await import('./lab/lab-commands')).labCommands.open,
  },
  {
    path: ['lab', 'run'],
    task: 'lab',
    words: 'FILE',
    summary: 'replay a run of a simulated cluster',
    load: async () => (await import('./lab/lab-commands')).labCommands.run,
  },
  {
    path: ['lab', 'search'],
    task: 'lab',
    words: '',
    summary: 'find a simulated run in which a check fails',
    printsData: true,
    load: async () => (await import('./lab/lab-commands')).labCommands.search,
  },
  {
    path: ['lab', 'shrink'],
    task: 'lab',
    words: 'FILE',
    summary: 'print a shorter run that fails the same check',
    printsData: true,
    load: async () => (await import('./lab/lab-commands')).labCommands.shrink,
  },
  {
    path: ['engine', 'new'],
    task: 'engine',
    words: '[FILE]',
    summary: 'write a small raw engine, or an adapter for one',
    load: async () => (await import('./engine/new-command')).newCommand,
  },
  {
    path: ['engine', 'test'],
    task: 'engine',
    words: '[ENGINE]',
    summary: 'find defects in an Engine or a raw engine',
    load: async () => (await import('./engine/test-command')).testCommand,
  },
  {
    path: ['engine', 'replay'],
    task: 'engine',
    words: 'FILE',
    summary: 'repeat a defect, or run the operations of a file',
    page: 'docs/reference/engine-operations.md',
    load: async () => (await import('./engine/replay-command')).replayCommand,
  },
  {
    path: ['engine', 'shrink'],
    task: 'engine',
    words: 'FILE',
    summary: 'shorten the list of operations that shows a defect',
    printsData: true,
    load: async () => (await import('./engine/shrink-command')).shrinkCommand,
  },
  {
    path: ['engine', 'calls'],
    task: 'engine',
    words: 'STORE KEY_HEX',
    summary: "list the calls of a store's engine that touched a key",
    page: 'docs/reference/engine-operations.md',
    load: async () => (await import('./engine/calls-command')).callsCommand,
  },
  {
    path: ['mcp'],
    task: 'tools',
    words: '',
    summary: 'run an MCP server for AI assistants',
    page: 'docs/reference/assistants.md',
    printsData: true,
    load: async () => (await import('./mcp/mcp-command')).mcpCommand,
  },
  {
    path: ['snapshot', 'save'],
    task: 'examine',
    words: 'FILE',
    summary: 'save the state of the cluster to a file',
    load: async () => (await import('./cluster/snapshot-commands')).snapshotCommands.save,
  },
  {
    path: ['snapshot', 'open'],
    task: 'examine',
    words: 'FILE',
    summary: 'show a saved cluster in the window, or in a browser',
    load: async () => (await import('./cluster/snapshot-commands')).snapshotCommands.open,
  },
  {
    path: ['snapshot', 'diff'],
    task: 'examine',
    words: 'FILE FILE',
    summary: 'compare two saved clusters: nodes, tables, regions',
    load: async () => (await import('./cluster/snapshot-commands')).snapshotCommands.diff,
  },
  {
    path: ['completion'],
    task: 'tools',
    words: '[bash|zsh|fish]',
    summary: 'print the script for tab completion',
    printsData: true,
    load: async () => (await import('./completion/completion-command')).completionCommand,
  },
]

/** Returns the command whose name begins a command line, if any. The longest name wins: `store add` over `store`. */
export function matchCommand(args: readonly string[]): ListedCommand | undefined {
  const matching = commands.filter(({ path }) => path.every((word, index) => args[index] === word))
  return matching.sort((one, other) => other.path.length - one.path.length)[0]
}
