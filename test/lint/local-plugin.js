import { builtinRules } from 'eslint/use-at-your-own-risk'
import noFoldedCode from './no-folded-code.js'

/** Our own rule, and the ESLint rule that oxlint lacks. */
export default {
  meta: { name: 'local' },
  rules: {
    'no-folded-code': noFoldedCode,
    'no-restricted-syntax': builtinRules.get('no-restricted-syntax'),
  },
}
