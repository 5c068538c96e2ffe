// Lints scripts. Components and style sheets are left to ESLint, because oxlint reads neither templates nor CSS.
import { fileURLToPath } from 'node:url'
import { commonRules, electron25Rules, envRules, nodeRules, pageRules } from './test/lint/rules.js'

/** Only these may use the real clock, randomness, disk and network (docs/architecture.md, rule 2). */
const REAL_ENVIRONMENT_FILES = [
  'src-main/env/{real/**,real-clock.ts,turns.ts}',
  'src-main/{browser,electron}/**',
  'src-main/{cli,server,launcher}/**',
]

// oxlint lacks this rule, and needs none: its parser refuses octal numbers in modules.
const rules = { ...commonRules }
delete rules['no-octal']

export default {
  ignorePatterns: ['**/*.vue', 'src-main/rpc/generated/**'],
  options: { typeAware: true, reportUnusedDisableDirectives: 'error' },
  plugins: ['typescript'],
  jsPlugins: [fileURLToPath(new URL('test/lint/local-plugin.js', import.meta.url))],
  categories: { correctness: 'off' },
  env: { builtin: true, node: true, browser: true },
  rules,
  overrides: [
    {
      files: ['src-main/**/*.ts', './*.ts', 'test/**/*.ts'],
      excludeFiles: ['test/{browser,renderer}/**', 'src-main/electron/preload/**', 'src-main/browser/**'],
      rules: {
        '@typescript-eslint/no-floating-promises': 'error',
        '@typescript-eslint/no-misused-promises': 'error',
        '@typescript-eslint/await-thenable': 'error',
        '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      },
    },
    { files: ['src-main/**/*.ts'], excludeFiles: REAL_ENVIRONMENT_FILES, rules: envRules },
    {
      files: [
        'src-main/{raft,engine,store,coordinator,client,rpc,tracing,simulation,vector-index}/**/*.ts',
        'src-main/{env/simulated,cluster/node}/**/*.ts',
      ],
      rules: nodeRules,
    },
    { files: ['src-renderer/**/*.ts'], rules: pageRules },
    {
      files: [
        'src-main/env/real/**/*.ts',
        'src-main/electron/**/*.ts',
        'src-main/{cli,server,launcher}/**/*.{ts,mjs,cjs}',
      ],
      rules: electron25Rules,
    },
    {
      files: ['test/**', './*.{js,ts,cjs,mjs}'],
      rules: { 'no-console': 'off', '@typescript-eslint/no-non-null-assertion': 'off' },
    },
    { files: ['src-main/{cli,server,launcher}/**', 'installer/**'], rules: { 'no-console': 'off' } },
  ],
}
