import type { ExpectStatic } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { countLabels } from '../conformance/conformance-context'
import { describeEngineError } from '../operations/engine-error'
import { formatComparedValues } from './compared-values'

/** A failed assertion of a conformance rule: `expect(value, label).matcher(wanted)`. */
export interface FailedCheck {
  /** The value that was checked. After `rejects`, it is the error, and undefined if there was none. */
  readonly value: unknown
  readonly label: string | undefined
  readonly matcher: string
  readonly wanted: unknown
  /** Whether the rule demands an error. */
  readonly wantsError: boolean
}

type Matcher = (expectedValue: unknown) => unknown

/** Wraps `expect` so that it also reports each failure as data. The library's own messages suit only the authors of tests. */
export function reportingExpect(expect: ExpectStatic, onFailure: (check: FailedCheck) => void): ExpectStatic {
  const wrapMatchers = (assertion: object, value: unknown, label: string | undefined, rejects: boolean): object =>
    new Proxy(assertion, {
      get(_assertion, matcher: string) {
        if (matcher === 'rejects') return wrapMatchers(Reflect.get(assertion, matcher) as object, value, label, true)
        const match = (wanted: unknown) => (Reflect.get(assertion, matcher) as Matcher).call(assertion, wanted)
        if (rejects) {
          return async (expectedValue: unknown) => {
            try {
              await match(expectedValue)
            } catch (thrown) {
              const error = await (value as Promise<unknown>).then(
                () => undefined,
                (reason: unknown) => reason,
              )
              onFailure({ value: error, label, matcher, wanted: expectedValue, wantsError: true })
              throw thrown
            }
          }
        }
        return (expectedValue: unknown) => {
          try {
            match(expectedValue)
          } catch (thrown) {
            onFailure({ value, label, matcher, wanted: expectedValue, wantsError: codeIn(expectedValue) !== undefined })
            throw thrown
          }
        }
      },
    })
  return new Proxy(expect, {
    apply: (_expect, _this, [value, label]: [unknown, string | undefined]) =>
      wrapMatchers(expect(value, label), value, label, false),
  })
}

const codeIn = (wanted: unknown): string | undefined =>
  typeof wanted === 'object' && wanted !== null && 'code' in wanted ? String(wanted.code) : undefined

const boundTextIds = {
  toBeGreaterThan: 'engines.moreThan',
  toBeLessThan: 'engines.lessThan',
  toBeLessThanOrEqual: 'engines.atMost',
} as const
const isBoundMatcher = (matcher: string): matcher is keyof typeof boundTextIds => Object.hasOwn(boundTextIds, matcher)

/** Describes what a failed assertion expected and what it got. */
export function describeFailedCheck(check: FailedCheck): { readonly expected: TextValue; readonly actual: TextValue } {
  const { value, label, matcher, wanted, wantsError } = check
  if (wantsError) {
    const actual = value instanceof Error ? describeError(value) : text('engines.noError')
    return { expected: text('engines.step.error', { code: codeIn(wanted) ?? '' }), actual }
  }
  const countTextId = Object.values(countLabels).find((textId) => textId === label)
  const describeCount = (count: unknown): TextValue =>
    typeof count === 'number' ? text(countTextId ?? countLabels.keys, { count }) : 'nothing'
  if (isBoundMatcher(matcher))
    return { expected: text(boundTextIds[matcher], { what: describeCount(wanted) }), actual: describeCount(value) }
  if (matcher === 'toHaveLength') {
    return { expected: describeCount(wanted), actual: describeCount((value as ArrayLike<unknown> | undefined)?.length) }
  }
  if (countTextId !== undefined) return { expected: describeCount(wanted), actual: describeCount(value) }
  if (matcher === 'toBeDefined') return { expected: text('engines.step.anAnswer'), actual: 'nothing' }
  return formatComparedValues(wanted, matcher === 'toMatchObject' ? pickComparedFields(value, wanted) : value)
}

const describeError = (error: unknown): TextValue =>
  text('engines.about', {
    what: text('engines.step.error', { code: SandboxError.from(error).code }),
    detail: describeEngineError(error),
  })

/** Returns only the fields of `value` that `wanted` has, because `toMatchObject` ignores the others. */
function pickComparedFields(value: unknown, wanted: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.keys(wanted as object).map((name) => [name, Reflect.get(value, name) as unknown]))
}
