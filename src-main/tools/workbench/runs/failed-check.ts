import type { ExpectStatic } from 'vitest'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { countLabels } from '../conformance/conformance-context'
import { formatComparedValues } from './compared-values'

/** A failed assertion of a conformance rule: `expect(value, label).matcher(wanted)`. */
export interface FailedCheck {
  readonly value: unknown
  readonly label: string | undefined
  readonly matcher: string
  readonly wanted: unknown
}

type Matcher = (wanted: unknown) => unknown

/** Wraps `expect` so that it also reports each failure as data. The library's own messages suit only the authors of tests. */
export const reportingExpect = (expect: ExpectStatic, onFailure: (check: FailedCheck) => void): ExpectStatic =>
  new Proxy(expect, {
    apply: (_expect, _this, [value, label]: [unknown, string | undefined]) =>
      new Proxy(expect(value, label), {
        get: (assertion, matcher: string) => (wanted: unknown) => {
          try {
            ;(Reflect.get(assertion, matcher) as Matcher).call(assertion, wanted)
          } catch (thrown) {
            onFailure({ value, label, matcher, wanted })
            throw thrown
          }
        },
      }),
  })

const boundTextIds = {
  toBeGreaterThan: 'engines.moreThan',
  toBeLessThan: 'engines.lessThan',
  toBeLessThanOrEqual: 'engines.atMost',
} as const
const isBoundMatcher = (matcher: string): matcher is keyof typeof boundTextIds => Object.hasOwn(boundTextIds, matcher)

/** Describes what a failed assertion expected and what it got. */
export function describeFailedCheck(check: FailedCheck): { readonly expected: TextValue; readonly actual: TextValue } {
  const { value, label, matcher, wanted } = check
  const countTextId = Object.values(countLabels).find((textId) => textId === label)
  const describeCount = (count: unknown): TextValue =>
    typeof count === 'number' ? text(countTextId ?? countLabels.keys, { count }) : 'nothing'
  if (isBoundMatcher(matcher))
    return { expected: text(boundTextIds[matcher], { what: describeCount(wanted) }), actual: describeCount(value) }
  if (matcher === 'toHaveLength') {
    return { expected: describeCount(wanted), actual: describeCount((value as ArrayLike<unknown> | undefined)?.length) }
  }
  if (countTextId !== undefined) return { expected: describeCount(wanted), actual: describeCount(value) }
  return formatComparedValues(wanted, value)
}
