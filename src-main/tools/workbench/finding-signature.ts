import { isList, isText, type TextValue } from '#locales/text'
import { english } from '#locales/tools/workbench-text'
import { isWrongAnswer } from './common/finding-steps'
import { conformanceRuleOf } from './finding-file'
import type { Failure, Finding, RunName } from './run-events'

/** Describes a defect without the seed, keys and times of the run that found it. */
interface DefectSignature {
  /** The broken rule, or the error without its keys and numbers. */
  readonly symptom: string
  /** The kinds of operations in the shortest run that shows the defect, such as `delete`. */
  readonly needs: readonly string[]
}

/** The kinds of operation that a list can do without. It always needs `put`. */
const optionalKinds = ['delete', 'get', 'scan', 'snapshot', 'flush', 'compact', 'reopen', 'kill']

/** Returns the optional kinds of operation in a text with the format of docs/reference/file-formats.md. */
const kindsInText = (operations: string): readonly string[] =>
  optionalKinds.filter((kind) => new RegExp(`^(?:[a-z].*; )?${kind}\\b`, 'm').test(operations))

/** Returns the first line of a message with its keys, values, paths and numbers replaced by `…`. */
export const normalizeMessage = (message: string): string =>
  (message.split('\n', 1)[0] ?? '')
    .slice(0, 500)
    .replace(/'[^']*'|"[^"]*"|[^\s“]*[/\\][^\s”]*|\b(?:0x)?[\da-f]*\d(?:[\da-f]|[,.]\d)*|\d+/g, '…')

function maskOperation(message: TextValue): TextValue {
  if (!isText(message)) return isList(message) ? message.map(maskOperation) : message
  const parameters = Object.entries(message.parameters).map(([name, value]): readonly [string, TextValue] => [
    name,
    name === 'operation' ? '…' : maskOperation(value),
  ])
  return { ...message, parameters: Object.fromEntries(parameters) }
}

/** Returns the symptom of a failure. All wrong answers share one symptom, while errors differ by their message. */
export function symptomOfFailure({ title, actual }: Pick<Failure, 'title' | 'actual'>): string {
  const parts = isWrongAnswer({ title }) && typeof actual === 'object' ? [title, actual] : [title]
  return parts.map((part) => normalizeMessage(english(maskOperation(part)))).join(' ')
}

/** Returns the signature of a finding. Findings of a run with the same signature count as one defect. */
export function signatureOfFinding(run: RunName, finding: Finding): DefectSignature {
  const { crash, operations = '' } = finding
  const rule = conformanceRuleOf(run, finding)
  if (crash === undefined) return { symptom: rule ?? symptomOfFailure(finding), needs: kindsInText(operations) }
  const exitReason = crash.end ?? 'no answer'
  if (rule !== undefined) return { symptom: `${exitReason}: ${rule}`, needs: [] }
  if (typeof crash.doing === 'string') return { symptom: exitReason, needs: kindsInText(crash.doing) }
  return { symptom: `${exitReason}: ${normalizeMessage(english(crash.doing))}`, needs: [] }
}
