// The import table of docs/architecture.md, enforced by the build: each folder may import itself and what its row lists.
// Rows are ordered by layer, lowest first.

/** @type {Array<{folder: string, mayImport: string[], mayImportTypes?: string[]}>} */
const table = [
  { folder: 'shared', mayImport: [] },
  { folder: 'env', mayImport: ['shared'] },
  { folder: 'raft/core', mayImport: [] },
  { folder: 'tracing', mayImport: ['shared', 'env'] },
  { folder: 'rpc', mayImport: ['shared', 'env'] },
  { folder: 'raft/log', mayImport: ['shared', 'env'], mayImportTypes: ['raft/core'] },
  { folder: 'raft/transport', mayImport: ['shared', 'env', 'rpc'], mayImportTypes: ['raft/core'] },
  { folder: 'raft/node', mayImport: ['shared', 'env', 'tracing', 'raft/'] },
  { folder: 'raw-engines', mayImport: ['shared', 'env'] },
  { folder: 'vector-index', mayImport: ['shared'] },
  // Only the interface; `cluster` chooses the implementations.
  {
    folder: 'engine',
    mayImport: ['shared', 'env', 'rpc', 'tracing', 'raw-engines/[^/]+$', 'raft/node/[^/]+$'],
    mayImportTypes: ['raft/core', 'raft/transport'],
  },
  {
    folder: 'store',
    mayImport: [
      'shared',
      'env',
      'rpc',
      'tracing',
      'engine/[^/]+$',
      'engine/(mvcc|transactions|vectors)/[^/]+$',
      'vector-index',
      'raw-engines/[^/]+$',
      'raft/node/[^/]+$',
    ],
  },
  {
    folder: 'coordinator',
    mayImport: ['shared', 'env', 'rpc', 'tracing', 'engine/[^/]+$', 'raw-engines/[^/]+$', 'raft/node/[^/]+$'],
    mayImportTypes: ['raft/core', 'raft/transport'],
  },
  { folder: 'client', mayImport: ['shared', 'env', 'rpc'] },
  {
    folder: 'inspection',
    mayImport: ['shared', 'env', 'rpc', 'vector-index', 'client'],
    mayImportTypes: ['raft/core'],
  },
  {
    folder: 'cluster',
    mayImport: ['shared', 'env', 'rpc', 'tracing', 'raft/', 'raw-engines', 'engine/', 'store', 'coordinator', 'client'],
  },
  {
    folder: 'simulation',
    mayImport: [
      'shared',
      'env',
      'rpc',
      'tracing',
      'raft/',
      'raw-engines',
      'engine/',
      'store',
      'coordinator',
      'client',
      'cluster',
    ],
  },
  {
    folder: 'lab',
    mayImport: ['shared', 'env', 'rpc', 'inspection', 'coordinator/meta', 'cluster/node', 'simulation'],
    mayImportTypes: ['raft/', 'cluster'],
  },
  { folder: 'workbench', mayImport: ['shared', 'env', 'raw-engines', 'cluster/[^/]+$', 'simulation/linearizability'] },
  { folder: 'own-raft', mayImport: ['shared', 'env', 'simulation'], mayImportTypes: ['raft/core'] },
  { folder: 'stepping', mayImport: ['shared', 'env', 'rpc', 'tracing', 'client', 'cluster'] },
  {
    folder: 'lessons',
    mayImport: ['shared', 'env', 'rpc', 'tracing', 'cluster', 'stepping'],
    mayImportTypes: ['client', 'lab'],
  },
  {
    folder: 'session',
    mayImport: [
      ...['shared', 'env', 'rpc', 'client', 'inspection', 'cluster', 'workbench', 'stepping', 'lessons', 'lab'],
      ...['own-raft/process', 'own-raft/log'],
    ],
    mayImportTypes: ['tracing', 'simulation', 'own-raft'],
  },
  {
    folder: 'api',
    mayImport: ['shared', 'tracing', 'inspection', 'cluster', 'lessons', 'session'],
    mayImportTypes: ['env', 'simulation'],
  },
  { folder: 'launcher', mayImport: [] },
  {
    folder: 'cli',
    mayImport: [
      ...['shared', 'env', 'rpc', 'client', 'inspection', 'cluster', 'stepping', 'simulation', 'lab', 'workbench'],
      'launcher',
      'own-raft',
      'session/connections',
    ],
    mayImportTypes: ['tracing'],
  },
  { folder: 'server', mayImport: ['shared', 'env', 'cluster', 'session', 'api'] },
  { folder: 'electron', mayImport: ['shared', 'env', 'cluster', 'session', 'api'] },
  {
    folder: 'browser',
    mayImport: ['shared', 'env', 'rpc', 'raw-engines', 'cluster', 'lab', 'workbench', 'own-raft', 'session', 'api'],
  },
]

const pathOf = (folder) => `^src-main/${folder}${/[/$]$/.test(folder) ? '' : '/'}`

/** Excludes subfolders that have their own row. */
const ownPathOf = (folder) => {
  const nested = table
    .filter((row) => row.folder.startsWith(`${folder}/`))
    .map((row) => row.folder.slice(folder.length + 1))
  return pathOf(folder) + (nested.length > 0 ? `(?!(${nested.join('|')})/)` : '')
}

const tableRules = table.flatMap((row) => {
  const from = { path: ownPathOf(row.folder) }
  const allowed = [ownPathOf(row.folder), ...row.mayImport.map(pathOf)]
  const allowedAsTypes = [...allowed, ...(row.mayImportTypes ?? []).map(pathOf)]
  const name = `layer-${row.folder.replace('/', '-')}`
  const comment = `docs/architecture.md: ${row.folder} may import ${row.mayImport.join(', ') || 'nothing'}`
  const ownCode = '^src-(main|renderer)/'
  return [
    {
      name,
      severity: 'error',
      comment,
      from,
      to: { path: ownCode, pathNot: allowed, dependencyTypesNot: ['type-only'] },
    },
    {
      name: `${name}-types`,
      severity: 'error',
      comment,
      from,
      to: { path: ownCode, pathNot: allowedAsTypes, dependencyTypes: ['type-only'] },
    },
  ]
})

/** Lowest first: each may import the ones before it. */
const pageFolders = ['ui', 'services', 'screens', 'shell']

const pageRules = pageFolders.map((folder, level) => ({
  name: `page-layer-${folder}`,
  severity: 'error',
  comment: `docs/architecture.md: ${folder} must not import higher layers`,
  // The catalogue collects the texts of all screens.
  from: { path: `^src-renderer/${folder}/`, pathNot: '^src-renderer/services/i18n/' },
  to: { path: pageFolders.slice(level + 1).map((higher) => `^src-renderer/${higher}/`) },
}))

/** Those of electron.vite.config.ts and src-renderer/index.html, and what npm runs. */
const entryPoints = [
  '^src-main/(cli|electron|server)/main\\.ts$',
  '^src-main/electron/preload/preload\\.ts$',
  '^src-main/cluster/node/(index|process|worker)-entry\\.ts$',
  '^src-main/lab/lab-worker\\.ts$',
  '^src-main/cli/mcp/sdk-shims\\.ts$',
  '^src-main/browser/(worker|engine-worker|raft-worker|service-worker|emit-service-worker|collect-stage-code|first-download|link-preview|node/[^/]+)\\.ts$',
  '^src-main/workbench/process/engine-process\\.ts$',
  '^src-main/own-raft/process/raft-process\\.ts$',
  '^src-renderer/shell/main\\.ts$',
  '^src-renderer/public/frame-notice\\.js$',
  '^src-main/(cli/dingo-sandbox\\.[cm]js|launcher/(start|generate|website)\\.mjs)$',
]

module.exports = {
  forbidden: [
    ...tableRules,
    ...pageRules.slice(0, -1),
    {
      name: 'every-file-has-a-row',
      severity: 'error',
      comment: 'Every file of src-main needs a row in the import table',
      from: { path: '^src-main/', pathNot: table.map((row) => pathOf(row.folder)) },
      to: {},
    },
    {
      name: 'raft-core-imports-nothing',
      severity: 'error',
      comment: 'The Raft core is a pure state machine that other programs can use on its own',
      from: { path: '^src-main/raft/core/' },
      to: { pathNot: '^src-main/raft/core/' },
    },
    {
      name: 'engine-implementations-are-wired-in-cluster',
      severity: 'error',
      comment: 'Only cluster/ chooses the implementation of the raw engine',
      from: { path: '^src-main/', pathNot: ['^src-main/raw-engines/', '^src-main/(cluster|workbench)/'] },
      to: { path: '^src-main/raw-engines/(rocks|level|memory)/' },
    },
    {
      name: 'renderer-imports-types-of-main-only',
      severity: 'error',
      comment: 'The page calls the main process through api/. It may import types, and shared/, which needs no Node',
      from: { path: '^src-renderer/' },
      to: {
        path: '^src-main/',
        pathNot: '^src-main/(shared/|browser/(engine-|raft-)?worker\\.ts)',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'only-two-files-of-the-page-start-workers',
      severity: 'error',
      comment: 'All other code reaches the program through the API',
      from: { path: '^src-renderer/', pathNot: '^src-renderer/services/(program-in-tab|engine-frame)\\.ts$' },
      to: { path: '^src-main/browser/', pathNot: '/raft-messages\\.ts$' },
    },
    {
      name: 'shared-has-no-node',
      severity: 'error',
      comment: 'The page uses shared/, too',
      from: { path: '^src-main/shared/' },
      to: { dependencyTypes: ['core'] },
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
      from: { pathNot: '^src-main/electron/' },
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
