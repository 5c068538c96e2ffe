import type { OptionHelp } from './help-layout'

/** The option `--base-port`, which the command `cluster` also has. */
export const basePortOption: OptionHelp = {
  name: 'base-port',
  placeholder: 'PORT',
  help: 'coordinators listen above this port, stores 200 above them, Raft 100 above each; 0 for free ports (default: the ports of DingoDB)',
}

/** The option `--isolation`, which the command `cluster` also has. */
export const isolationOption: OptionHelp = {
  name: 'isolation',
  placeholder: 'inline|worker|process',
  help: 'run the nodes in worker threads, in one process each, or inline in the main thread (default: worker)',
}

/** The option `--keep-versions`, which the command `cluster` also has. */
export const keepVersionsOption: OptionHelp = {
  name: 'keep-versions',
  placeholder: 'TIME',
  help: 'how long old versions of keys are kept: 30s, 10m, 7d, or off to keep them forever (default: 10m)',
}

/** The option `--allow-other-accounts`, which the command `cluster` also has. */
export const otherAccountsOption: OptionHelp = {
  name: 'allow-other-accounts',
  help: 'let the other accounts of this machine and its containers connect, and so read and change all data; for this start only',
}

/**
 * The options for starting the program with its screens. They are not beside the code that reads them, because the help
 * of commands shows them, too.
 */
export const startOptionsUsage: readonly OptionHelp[] = [
  {
    name: 'workspace',
    placeholder: 'DIR',
    help: 'the workspace folder; also: DINGO_SANDBOX_WORKSPACE (default: the one used last)',
  },
  { name: 'ephemeral', help: 'use a temporary cluster, whose data is deleted at the end' },
  { name: 'no-cluster', help: 'start without a cluster' },
  { name: 'coordinators', placeholder: 'N', help: 'number of coordinators in a new cluster, 1 to 5 (default: 3)' },
  { name: 'stores', placeholder: 'N', help: 'number of stores in a new cluster, 1 to 9 (default: 3)' },
  { name: 'engine', placeholder: 'rocksdb|level|memory', help: 'the raw engine of a new cluster (default: rocksdb)' },
  {
    name: 'add-engine',
    placeholder: 'MODULE',
    help: 'add an Engine of your own to all stores, which runs with your permissions; repeatable',
  },
  basePortOption,
  keepVersionsOption,
  isolationOption,
  otherAccountsOption,
]

/** The options that matter when a browser shows the screens. In the window, users choose their code in a file dialog. */
export const serverOptionsUsage: readonly OptionHelp[] = [
  { name: 'user-data-dir', placeholder: 'DIR', help: 'where preferences and the default workspace are stored' },
  { name: 'port', placeholder: 'N', help: 'in a browser: the port of the screens (default: any free port)' },
  {
    name: 'host',
    placeholder: 'ADDRESS',
    help: 'in a browser: the address to listen on (default: 127.0.0.1). With another address, other machines can open the screens, and everyone with the printed address has full access',
  },
  { name: 'json', help: 'in a browser: print the address as one line of JSON' },
  {
    name: 'test-engine',
    placeholder: 'FILE',
    help: 'in a browser: a raw engine of your own for the Workbench, which runs with your permissions; repeatable',
  },
]
