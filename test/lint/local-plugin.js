import { builtinRules } from 'eslint/use-at-your-own-risk'
import errorTexts from './error-texts.js'
import noFoldedCode from './no-folded-code.js'
import operationsOnly from './operations-only.js'

/** Our own rules, and the ESLint rule that oxlint lacks. */
export default {
  meta: { name: 'local' },
  rules: {
    'error-texts': errorTexts,
    'no-folded-code': noFoldedCode,
    'operations-only': operationsOnly,
    'no-restricted-syntax': builtinRules.get('no-restricted-syntax'),
  },
}
