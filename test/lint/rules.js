// The rules that oxlint applies to scripts, and ESLint to the scripts of components.
import js from '@eslint/js'
import typescript from 'typescript-eslint'

const presets = [js.configs.recommended, ...typescript.configs.strict, ...typescript.configs.stylistic]
const presetRules = Object.assign({}, ...presets.map((preset) => preset.rules))

/** For all code. */
export const commonRules = {
  ...Object.fromEntries(Object.entries(presetRules).filter(([, level]) => level !== 'off')),
  eqeqeq: ['error', 'always'],
  'no-console': 'error',
  'no-duplicate-imports': 'error',
  'local/no-folded-code': 'error',
  // An empty catch block needs a comment with the reason.
  'no-empty': ['error', { allowEmptyCatch: false }],
  '@typescript-eslint/consistent-type-imports': 'error',
  '@typescript-eslint/array-type': ['error', { default: 'array-simple' }],
  '@typescript-eslint/consistent-type-definitions': ['error', 'interface'],
  '@typescript-eslint/no-non-null-assertion': 'error',
  '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', caughtErrors: 'all' }],
}

const viaEnv = (what) => `Use Env (src-main/base/env) for ${what}, so that the Lab can simulate it.`

const forbiddenGlobals = [
  ...['Date', 'performance'].map((name) => ({ name, message: viaEnv('time') })),
  ...[
    'setTimeout',
    'setInterval',
    'setImmediate',
    'clearTimeout',
    'clearInterval',
    'clearImmediate',
    'requestIdleCallback',
  ].map((name) => ({ name, message: viaEnv('timers') })),
  ...['fetch', 'XMLHttpRequest', 'EventSource', 'WebSocket', 'WebTransport'].map((name) => ({
    name,
    message: viaEnv('the network'),
  })),
]

const forbiddenProperties = [
  { object: 'Math', property: 'random', message: viaEnv('randomness') },
  { object: 'process', property: 'hrtime', message: viaEnv('time') },
  ...forbiddenGlobals.flatMap(({ name, message }) =>
    ['globalThis', 'window', 'self', 'global'].map((object) => ({ object, property: name, message })),
  ),
]

const modules = (names, message) => names.flatMap((name) => [name, `node:${name}`]).map((name) => ({ name, message }))
const forbiddenImports = [
  ...modules(['fs', 'fs/promises'], viaEnv('the disk')),
  ...modules(['net', 'tls', 'dgram', 'http', 'https', 'http2', 'dns', 'dns/promises'], viaEnv('the network')),
  ...modules(['timers', 'timers/promises', 'perf_hooks'], viaEnv('time')),
  ...modules(['crypto'], viaEnv('randomness')),
]

/** Results that differ between machines or versions of V8. */
const VARYING = 'Its result differs between machines, so that simulated runs could not be repeated'
const varyingGlobals = [
  { name: 'crypto', message: viaEnv('randomness') },
  { name: 'Intl', message: `${VARYING}. Format by hand, or use base/strings/pluralize.ts for texts.` },
]
const varyingProperties = [
  { object: 'Math', property: 'log', message: `${VARYING}. Use drawExponential (env/simulated).` },
  { object: 'process', property: 'memoryUsage', message: `${VARYING}. Use Env.memory.` },
]
const varyingImports = modules(['os'], `${VARYING}. Use Env.memory.`)

const LACKING = 'Node 20.19 lacks it, and the build converts syntax only.'
const lackingEverywhere = [
  { object: 'Promise', property: 'withResolvers', message: LACKING },
  { object: 'Promise', property: 'try', message: LACKING },
  { object: 'Object', property: 'groupBy', message: LACKING },
  { object: 'Map', property: 'groupBy', message: LACKING },
  { object: 'Array', property: 'fromAsync', message: LACKING },
  { object: 'AbortSignal', property: 'any', message: 'It leaks memory in Node 20.19. Use LinkedAbortController.' },
]

const spreadLists = {
  selector:
    'CallExpression[callee.property.name=/^(max|min|hypot|push|unshift|splice|toSpliced|concat|of|assign|fromCharCode|fromCodePoint)$/]' +
    ' > SpreadElement',
  message: 'A long list overflows the stack here. Use a loop, or maxOf, minOf or pushAll (base/collections.ts).',
}

const lackingSyntax = [
  { selector: 'VariableDeclaration[kind=/using/]', message: LACKING },
  {
    selector:
      'CallExpression > MemberExpression.callee[property.name=/^(union|intersection|difference|symmetricDifference|isSubsetOf|isSupersetOf|isDisjointFrom)$/]:not([object.name="z"])',
    message: `Set algebra: ${LACKING}`,
  },
]
const lackingInMain = ['WebSocket', 'navigator'].map((name) => ({ name, message: `As a global: ${LACKING}` }))
const lackingImports = modules(['sqlite'], LACKING)

/** Time, randomness, disk and network come in through Env. */
export const envRules = {
  'no-restricted-globals': ['error', ...forbiddenGlobals, ...lackingInMain],
  'no-restricted-properties': ['error', ...forbiddenProperties, ...lackingEverywhere],
  'no-restricted-imports': ['error', { paths: [...forbiddenImports, ...lackingImports] }],
  'local/no-restricted-syntax': ['error', ...lackingSyntax, spreadLists],
}

/** Nodes behave the same on every machine, so that simulated runs can be repeated. */
export const nodeRules = {
  ...envRules,
  'no-restricted-globals': ['error', ...forbiddenGlobals, ...lackingInMain, ...varyingGlobals],
  'no-restricted-properties': ['error', ...forbiddenProperties, ...lackingEverywhere, ...varyingProperties],
  'no-restricted-imports': ['error', { paths: [...forbiddenImports, ...lackingImports, ...varyingImports] }],
}

const VIA_QUERIES = 'Load data with useApiQuery or useCustomQuery (services/connection/queries.ts).'
const ownLoading = [
  { selector: 'Identifier[name=/^(LatestRequest|latestRequest|isLatest)$/]', message: VIA_QUERIES },
  { selector: 'ImportSpecifier[imported.name=/^(use|define)(Query|InfiniteQuery|Mutation)$/]', message: VIA_QUERIES },
]

/** The page has globals that Node lacks, and loads data in one way. */
export const pageRules = {
  ...envRules,
  'no-restricted-globals': ['error', ...forbiddenGlobals],
  'local/no-restricted-syntax': [...envRules['local/no-restricted-syntax'], ...ownLoading],
}

/** Code that may use the real clock runs on the oldest supported Node, too. */
export const oldestNodeRules = {
  'no-restricted-globals': ['error', ...lackingInMain],
  'no-restricted-properties': ['error', ...lackingEverywhere],
  'no-restricted-imports': ['error', { paths: lackingImports }],
  'local/no-restricted-syntax': ['error', ...lackingSyntax, spreadLists],
}
