// The options with which the screens start. The launcher reads them before there is a build, so this file is JavaScript,
// and imports nothing. A test compares its limits with those of the cluster.

/** The options that shape a new cluster. A running program cannot apply them to its open one. */
export const newClusterOptions = /** @type {const} */ ({
  coordinators: {
    placeholder: 'N',
    range: [1, 5],
    help: 'number of coordinators in a new cluster, 1 to 5 (default: 3)',
  },
  stores: { placeholder: 'N', range: [1, 9], help: 'number of stores in a new cluster, 1 to 9 (default: 3)' },
  engine: {
    placeholder: 'rocksdb|level|memory|MODULE',
    help: 'the raw engine, which stores the bytes of a new cluster (default: rocksdb). The Lab also uses a module of your own, which runs with your permissions',
  },
  'add-engine': {
    placeholder: 'MODULE',
    repeatable: true,
    help: 'add an Engine of your own, the layer that serves regions, to all stores and to the Lab. It runs with your permissions; repeatable',
  },
  'base-port': {
    placeholder: 'PORT',
    range: [0, 65_225],
    help: 'coordinators listen above this port, stores 200 above them, Raft 100 above each; 0 for free ports (default: the ports of DingoDB)',
  },
  'keep-versions': {
    placeholder: 'TIME',
    help: 'how long old versions of keys are kept: 30s, 10m, 7d, or off to keep them forever (default: 10m)',
  },
  isolation: {
    choices: ['inline', 'worker', 'process'],
    help: 'run the nodes in worker threads, in one process each, or inline in the main thread (default: worker)',
  },
})

/** The options that say what the program opens, in a window or for a browser. */
export const startOptions = /** @type {const} */ ({
  workspace: {
    placeholder: 'DIR',
    help: 'the workspace folder; also: DINGO_SANDBOX_WORKSPACE (default: the one used last)',
  },
  ephemeral: { help: 'use a temporary cluster, whose data is deleted at the end' },
  'no-cluster': { help: 'start without a cluster' },
  ...newClusterOptions,
  'allow-other-accounts': {
    help: 'let the other accounts of this machine and its containers connect, and so read and change all data; for this start only',
  },
})

/** The options that matter when a browser shows the screens. In the window, users choose their code in a file dialog. */
export const serverOptions = /** @type {const} */ ({
  'user-data-dir': { placeholder: 'DIR', help: 'where preferences and the default workspace are stored' },
  port: {
    placeholder: 'N',
    range: [0, 65_535],
    help: 'in a browser: the port of the screens (default: any free port)',
  },
  host: {
    placeholder: 'ADDRESS',
    help: 'in a browser: the address to listen on (default: 127.0.0.1). With another address, other machines can open the screens, and everyone with the printed address has full access',
  },
  json: { help: 'in a browser: print the address as one line of JSON' },
  'test-engine': {
    placeholder: 'FILE',
    repeatable: true,
    help: 'in a browser: your own raw engine, which stores bytes, or Engine, which serves regions, for the Workbench. It runs with your permissions; repeatable',
  },
})

/** All options of the program without a command. */
export const screenOptions = /** @type {const} */ ({
  headless: { help: 'serve the screens and print their address, but open nothing' },
  ...startOptions,
  ...serverOptions,
  chromium: {
    placeholder: 'SWITCH',
    help: 'in a window: a switch for Chromium, as in --chromium --disable-gpu; repeatable',
  },
})
