import type { OptionHelp } from './help-layout'

/** Of the program with its screens. Not beside the code that reads the options, because the help of commands shows them, too. */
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
    name: 'base-port',
    placeholder: 'PORT',
    help: 'coordinators listen above this port, stores 200 above them, Raft 100 above each; 0 for free ports (default: the ports of DingoDB)',
  },
  {
    name: 'keep-versions',
    placeholder: 'TIME',
    help: 'how long old versions of keys are kept: 30s, 10m, 7d, or off to keep them forever (default: 10m)',
  },
]
