// Lints scripts. Components and style sheets are left to ESLint, because oxlint reads neither templates nor CSS.
import { fileURLToPath } from 'node:url'
import { commonRules, envRules, nodeRules, oldestNodeRules, pageRules } from './test/lint/rules.js'

/** Only these may use the real clock, randomness, disk and network (docs/contributing/architecture.md, rule 2). */
const REAL_ENVIRONMENT_FILES = [
  'src-main/base/env/{real/**,time/real-clock.ts,time/turns.ts}',
  'src-main/app/{browser,electron}/**',
  'src-main/app/{cli,library,files,server,launcher}/**',
]

// oxlint lacks this rule, and needs none: its parser refuses octal numbers in modules.
const rules = { ...commonRules }
delete rules['no-octal']

export default {
  ignorePatterns: ['**/*.vue', 'src-main/database/*/generated/**'],
  options: { typeAware: true, reportUnusedDisableDirectives: 'error' },
  plugins: ['typescript'],
  jsPlugins: [fileURLToPath(new URL('test/lint/local-plugin.js', import.meta.url))],
  categories: { correctness: 'off' },
  env: { builtin: true, node: true, browser: true },
  rules,
  overrides: [
    {
      files: ['src-main/**/*.ts', './*.ts', 'test/**/*.ts'],
      excludeFiles: ['test/{app/browser,renderer}/**', 'src-main/app/electron/preload/**', 'src-main/app/browser/**'],
      rules: {
        '@typescript-eslint/no-floating-promises': 'error',
        '@typescript-eslint/no-misused-promises': 'error',
        '@typescript-eslint/await-thenable': 'error',
        '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      },
    },
    // The command line and the library are English only, so their own errors need no catalogue.
    {
      files: ['src-{main,renderer}/**/*.ts'],
      excludeFiles: ['src-main/app/{cli,options,library}/**', 'src-main/tools/library-api/**'],
      rules: { 'local/error-texts': 'error' },
    },
    {
      files: ['src-main/{app,tools}/**/*.ts'],
      // Simulations and lessons play other clients in clusters of their own. The load writes and deletes only keys of its own.
      excludeFiles: ['src-main/tools/{operations,simulation,lessons}/**', 'src-main/app/session/write-load.ts'],
      rules: { 'local/operations-only': 'error' },
    },
    { files: ['src-main/**/*.ts'], excludeFiles: REAL_ENVIRONMENT_FILES, rules: envRules },
    {
      files: [
        'src-main/database/{raft,engine,store,coordinator,client,rpc,tracing,cluster/node}/**/*.ts',
        'src-main/{base/env/simulated,tools/simulation}/**/*.ts',
      ],
      rules: nodeRules,
    },
    { files: ['src-renderer/**/*.ts'], rules: pageRules },
    {
      files: [
        'src-main/base/env/real/**/*.ts',
        'src-main/app/electron/**/*.ts',
        'src-main/app/{cli,library,files,server,launcher}/**/*.{ts,mjs,cjs}',
      ],
      rules: oldestNodeRules,
    },
    {
      files: ['test/**', './*.{js,ts,cjs,mjs}'],
      rules: { 'no-console': 'off', '@typescript-eslint/no-non-null-assertion': 'off' },
    },
    // Templates stay short, and their types must not add code to the JavaScript that is derived from them.
    {
      files: ['resources/**'],
      rules: {
        '@typescript-eslint/consistent-type-definitions': 'off',
        '@typescript-eslint/no-non-null-assertion': 'off',
      },
    },
    { files: ['src-main/app/{cli,server,launcher}/**', 'installer/**'], rules: { 'no-console': 'off' } },
  ],
}
