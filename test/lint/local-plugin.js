import { builtinRules } from 'eslint/use-at-your-own-risk'
import chrome114Css from './chrome-114-css.js'
import noFoldedCode from './no-folded-code.js'

/** Our own rules, and the one of ESLint that oxlint lacks. */
export default {
  meta: { name: 'local' },
  rules: {
    'chrome-114-css': chrome114Css,
    'no-folded-code': noFoldedCode,
    'no-restricted-syntax': builtinRules.get('no-restricted-syntax'),
  },
}
