// The import table of docs/contributing/architecture.md, which `npm run lint` enforces.

/** Each group imports only from itself and from the groups before it. Its texts are in `locales/`, under the same name. */
const groups = ['base', 'database', 'tools', 'app']

/** Code that needs no Node, so that the page can import it, too. Every folder may import it. */
const common = ['^src-main/(locales|base(?!/env/)|database/model)/', '^src-main/.*/common/']

/**
 * A folder may import itself, common code, `base/env`, and what its row lists. Rows are ordered by layer, lowest first.
 * A name that ends with `*` means only the files at the top of that folder.
 *
 * @type {Record<string, Record<string, {mayImport?: string[], mayImportTypes?: string[]}>>}
 */
const table = {
  base: { env: {} },
  database: {
    tracing: {},
    rpc: {},
    'raft/core': {},
    'raft/log': { mayImportTypes: ['raft/core'] },
    'raft/transport': { mayImport: ['rpc'], mayImportTypes: ['raft/core'] },
    'raft/node': { mayImport: ['tracing', 'raft'] },
    'raw-engines': {},
    // These three know only the interface of raw engines. `cluster` chooses the implementations.
    engine: {
      mayImport: ['rpc', 'tracing', 'raw-engines/*', 'raft/node/*'],
      mayImportTypes: ['raft/core', 'raft/transport'],
    },
    store: {
      mayImport: ['rpc', 'tracing', 'raw-engines/*', 'raft/node/*', 'engine/*', 'engine/(mvcc|transactions)/*'],
    },
    coordinator: {
      mayImport: ['rpc', 'tracing', 'raw-engines/*', 'raft/node/*', 'engine/*'],
      mayImportTypes: ['raft/core', 'raft/transport'],
    },
    client: { mayImport: ['rpc'] },
    cluster: { mayImport: ['rpc', 'tracing', 'raft', 'raw-engines', 'engine', 'store', 'coordinator', 'client'] },
  },
  tools: {
    inspection: {
      mayImport: ['rpc', 'raw-engines/operations', 'engine/(mvcc|transactions)', 'client'],
      mayImportTypes: ['raft/core', 'tracing', 'cluster'],
    },
    folders: {
      mayImport: [
        'rpc',
        'raft/log',
        'raw-engines',
        'engine',
        'store',
        'coordinator',
        'client',
        'cluster',
        'inspection',
      ],
    },
    'row-files': { mayImport: ['rpc', 'client', 'inspection'] },
    operations: { mayImport: ['rpc', 'client', 'inspection', 'row-files'] },
    'library-api': {
      mayImport: ['rpc', 'client', 'cluster', 'inspection', 'row-files', 'operations/*', 'stepping'],
      mayImportTypes: ['tracing'],
    },
    simulation: {
      mayImport: [
        'library-api',
        'operations/*',
        'rpc',
        'tracing',
        'raft',
        'raw-engines',
        'engine',
        'store',
        'coordinator',
        'client',
        'cluster',
        'inspection',
      ],
    },
    lab: {
      mayImport: ['rpc', 'inspection', 'coordinator/meta', 'cluster/node', 'simulation'],
      mayImportTypes: ['raft', 'cluster'],
    },
    workbench: {
      mayImport: [
        'rpc',
        'tracing',
        'raw-engines',
        'engine',
        'cluster/*',
        'cluster/(engines|workspace)',
        'simulation/linearizability',
      ],
    },
    stepping: { mayImport: ['rpc', 'tracing', 'client', 'cluster', 'inspection', 'row-files', 'operations/*'] },
    faults: { mayImport: ['rpc', 'cluster'] },
    lessons: { mayImport: ['rpc', 'tracing', 'cluster', 'stepping'], mayImportTypes: ['client', 'lab'] },
  },
  app: {
    options: { mayImport: ['cluster'] },
    session: {
      mayImport: [
        'rpc',
        'client',
        'inspection',
        'folders',
        'row-files',
        'operations/*',
        'cluster',
        'workbench',
        'stepping',
        'faults',
        'lessons',
        'lab',
      ],
      mayImportTypes: ['tracing', 'simulation', 'options'],
    },
    api: {
      mayImport: ['tracing', 'inspection', 'row-files', 'operations/*', 'cluster', 'lessons', 'session'],
      mayImportTypes: ['simulation'],
    },
    launcher: { mayImport: ['options'] },
    files: {},
    cli: {
      mayImport: [
        'rpc',
        'client',
        'inspection',
        'folders',
        'row-files',
        'operations/*',
        'cluster',
        'stepping',
        'faults',
        'simulation',
        'lab',
        'workbench',
        'options',
        'launcher',
        'files',
        'session/connections',
      ],
      mayImportTypes: ['tracing'],
    },
    library: {
      mayImport: [
        'rpc',
        'client',
        'inspection',
        'row-files',
        'operations/*',
        'cluster',
        'stepping',
        'server',
        'library-api',
        'simulation',
        'lab',
        'workbench/*',
        'cli',
      ],
      mayImportTypes: ['tracing'],
    },
    server: { mayImport: ['cluster', 'options', 'session', 'api'], mayImportTypes: ['tracing'] },
    electron: { mayImport: ['cluster', 'options', 'session', 'api', 'files'] },
    browser: {
      mayImport: ['rpc', 'raw-engines', 'cluster', 'lab', 'workbench', 'session', 'api'],
    },
  },
}

const rows = Object.values(table).flatMap((group) => Object.entries(group))
const pathOf = (folder) => `^src-main/[^/]+/${folder.endsWith('*') ? folder.replace('*', '[^/]+$') : `${folder}/`}`
const ownCode = '^src-(main|renderer)/'

const tableRules = rows.flatMap(([folder, { mayImport = [], mayImportTypes = [] }]) => {
  const allowed = [...common, ...[folder, 'env', ...mayImport].map(pathOf)]
  const name = `layer-${folder.replace('/', '-')}`
  const rule = {
    severity: 'error',
    comment: `Besides base/ and common code, ${folder} may import ${mayImport.join(', ') || 'nothing'}`,
    from: { path: pathOf(folder) },
  }
  return [
    { ...rule, name, to: { path: ownCode, pathNot: allowed, dependencyTypesNot: ['type-only'] } },
    {
      ...rule,
      name: `${name}-types`,
      to: { path: ownCode, pathNot: [...allowed, ...mayImportTypes.map(pathOf)], dependencyTypes: ['type-only'] },
    },
  ]
})

/** Returns the rules that keep each of these folders from importing those that follow it. */
const orderRules = (root, folders) =>
  folders.slice(0, -1).map((folder, level) => ({
    name: `${folder}-imports-nothing-above-it`,
    severity: 'error',
    comment: `docs/contributing/architecture.md: ${folder} must not import higher layers`,
    from: { path: `^${root}/${folder}/` },
    to: { path: folders.slice(level + 1).map((higher) => `^${root}/${higher}/`) },
  }))

/** Those of electron.vite.config.ts and src-renderer/index.html, and what npm runs. */
const entryPoints = [
  '^src-main/app/(cli|electron|server)/main\\.ts$',
  '^src-main/app/electron/preload/preload\\.ts$',
  '^src-main/database/cluster/node/(index|containers/process|containers/worker)-entry\\.ts$',
  '^src-main/app/library/(library|library-worker|simulate-worker|declaration-files)\\.ts$',
  '^src-main/tools/lab/lab-worker\\.ts$',
  '^src-main/app/browser/(worker|engine-worker|collect-stage-code|compile-documents|link-preview|node/[^/]+)\\.ts$',
  '^src-main/tools/workbench/process/engine-process\\.ts$',
  '^src-renderer/shell/main\\.ts$',
  '^src-renderer/public/frame-notice\\.js$',
  '^src-main/app/(cli/dingo-sandbox\\.cjs|launcher/(start|built-commit|generate|prepack|prepare|protoc-plugin|website|observe-download)\\.mjs)$',
]

module.exports = {
  forbidden: [
    ...tableRules,
    // These keep base/ and database/ complete without the rest. They count imports of types and of texts, too.
    ...orderRules('src-main(?:/locales|)', groups),
    {
      name: 'the-top-of-locales-imports-no-group',
      severity: 'error',
      comment: 'Every group imports these files, so a node would load their imports, too',
      from: { path: '^src-main/locales/[^/]+$' },
      to: { path: '^src-main/', pathNot: '^src-main/locales/[^/]+$' },
    },
    ...orderRules('src-renderer', ['locales', 'ui', 'services', 'parts', 'screens', 'shell']),
    {
      name: 'screens-do-not-import-each-other',
      severity: 'error',
      comment: 'Move what several screens share to parts/',
      from: { path: '^src-renderer/screens/([^/]+)/' },
      to: { path: '^src-renderer/screens/', pathNot: '^src-renderer/screens/$1/' },
    },
    {
      name: 'api-gets-no-env',
      severity: 'error',
      comment: 'The API leaves I/O to the session',
      from: { path: pathOf('api') },
      to: { path: pathOf('env'), pathNot: common, dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'every-file-has-a-row',
      severity: 'error',
      comment: 'Every file of src-main needs a row in the import table',
      from: { path: '^src-main/', pathNot: [...common, ...rows.map(([folder]) => pathOf(folder))] },
      to: {},
    },
    {
      name: 'raft-core-imports-nothing',
      severity: 'error',
      comment: 'The Raft core is a pure state machine that other programs can use on its own',
      from: { path: '^src-main/database/raft/core/' },
      to: { pathNot: '^src-main/database/raft/core/' },
    },
    {
      name: 'engine-implementations-are-wired-in-cluster',
      severity: 'error',
      comment: 'Only cluster/ chooses the implementation of the raw engine',
      from: {
        path: '^src-main/',
        pathNot: ['^src-main/database/raw-engines/', '^src-main/(database/cluster|tools/workbench)/'],
      },
      to: { path: '^src-main/database/raw-engines/(rocks|level|memory)/', pathNot: '/level-catalog\\.ts$' },
    },
    {
      name: 'renderer-imports-types-of-main-only',
      severity: 'error',
      comment: 'The page calls the main process through api/. It may import types, and common code',
      from: { path: '^src-renderer/' },
      to: {
        path: '^src-main/',
        pathNot: [...common, '^src-main/app/browser/(engine-|raft-)?worker\\.ts'],
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'only-two-files-of-the-page-start-workers',
      severity: 'error',
      comment: 'All other code reaches the program through the API',
      from: {
        path: '^src-renderer/',
        pathNot: '^src-renderer/services/connection/(program-in-tab|engine-frame)\\.ts$',
      },
      to: { path: '^src-main/app/browser/', pathNot: [...common, '/raft-messages\\.ts$'] },
    },
    {
      name: 'common-has-no-node',
      severity: 'error',
      comment: 'The page uses common code, too',
      from: { path: common },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'common-imports-only-common',
      severity: 'error',
      comment: 'The page uses common code, too',
      from: { path: common },
      to: { path: ownCode, pathNot: common },
    },
    {
      name: 'renderer-has-no-node',
      severity: 'error',
      comment: 'A sandboxed page has no Node modules and no Electron',
      from: { path: '^src-renderer/' },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'electron-only-in-its-host',
      severity: 'error',
      comment: 'All other code must run without Electron',
      from: { pathNot: '^src-main/app/electron/' },
      to: { path: '^(electron$|node_modules/electron/)', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'what-ships-imports-no-tests',
      severity: 'error',
      comment: 'The program must not import tests',
      from: { path: '^src-(main|renderer)/' },
      to: { path: '^test/' },
    },
    {
      name: 'used-by-an-entry-point',
      severity: 'error',
      comment: 'The program never uses this file. Delete it, or move it to test/',
      // Without cycles, unused files that import each other have one that nothing imports.
      from: {},
      module: {
        path: '^src-(main|renderer)/',
        pathNot: [...entryPoints, '\\.d\\.ts$', '/generated/'],
        numberOfDependentsLessThan: 1,
      },
    },
    {
      name: 'no-cycles',
      severity: 'error',
      comment: 'Merge the files or move the shared part. Imports of types count, too',
      from: {},
      to: { circular: true },
    },
    {
      name: 'resolvable',
      severity: 'error',
      comment: 'The imported file does not exist',
      from: {},
      to: { couldNotResolve: true, pathNot: '^virtual:' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.base.json' },
    enhancedResolveOptions: {
      extensions: ['.ts', '.vue', '.mjs', '.js', '.cjs', '.json', '.d.ts'],
      conditionNames: ['import', 'node', 'default', 'types'],
      exportsFields: ['exports'],
    },
  },
}
