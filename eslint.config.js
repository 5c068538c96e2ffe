// Lints components and style sheets. All other code is left to oxlint, which is many times faster.
import css from '@eslint/css'
import pluginVue from 'eslint-plugin-vue'
import globals from 'globals'
import typescript from 'typescript-eslint'
import vueParser from 'vue-eslint-parser'
import local from './test/lint/local-plugin.js'
import { commonRules, pageRules } from './test/lint/rules.js'

export default typescript.config(
  { ignores: ['**/*.{js,mjs,cjs}', 'out/**', 'dist/**', 'test-results/**'] },
  { linterOptions: { reportUnusedDisableDirectives: 'error' }, plugins: { local } },
  {
    files: ['**/*.vue'],
    extends: [typescript.configs.base, ...pluginVue.configs['flat/recommended']],
    languageOptions: {
      parser: vueParser,
      parserOptions: { parser: typescript.parser, extraFileExtensions: ['.vue'] },
      globals: globals.browser,
    },
    rules: {
      ...commonRules,
      // oxfmt formats templates.
      'vue/max-attributes-per-line': 'off',
      'vue/singleline-html-element-content-newline': 'off',
      'vue/html-self-closing': 'off',
      'vue/html-indent': 'off',
      'vue/html-closing-bracket-newline': 'off',
      'vue/multiline-html-element-content-newline': 'off',
      'vue/multi-word-component-names': 'off',
      // The type of an optional prop already says that it can be undefined.
      'vue/require-default-prop': 'off',
      'vue/no-v-html': 'error',
      'vue/block-lang': ['error', { script: { lang: 'ts' } }],
      'vue/component-api-style': ['error', ['script-setup']],
    },
  },
  { files: ['src-renderer/**/*.vue'], rules: { ...pageRules, 'local/error-texts': 'error' } },
  {
    files: ['src-renderer/**/*.css'],
    plugins: { css },
    language: 'css/css',
    rules: {
      'css/no-duplicate-imports': 'error',
      'css/no-empty-blocks': 'error',
      'css/no-invalid-properties': ['error', { allowUnknownVariables: true }],
    },
  },
)
