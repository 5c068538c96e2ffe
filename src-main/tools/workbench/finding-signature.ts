import type { EngineOperation, OperationList } from '#database/raw-engines/operations/operation'
import type { TextValue } from '#locales/text'
import { english } from '#locales/tools/text'
import { isWrongAnswer } from './common/finding-steps'
import { normalizeMessage, type DefectSignature } from './defect-signature'
import { conformanceRuleOf } from './finding-file'
import type { Failure, Finding, RunName } from './run-events'

/** The kinds of operation that a list can do without. It always needs `put`. */
const optionalKinds = ['delete', 'get', 'scan', 'snapshot', 'flush', 'compact', 'reopen', 'kill']

/** Returns the optional kinds of operation in a text with the format of docs/reference/engine-operations.md. */
const kindsInText = (operations: string): readonly string[] =>
  optionalKinds.filter((kind) => new RegExp(`^(?:[a-z].*; )?${kind}\\b`, 'm').test(operations))

/** Returns the optional kinds of operation that a list uses. */
export const kindsOfOperations = ({ operations }: OperationList): readonly string[] =>
  optionalKinds.filter((kind) => operations.some((operation) => withoutKind(operation, kind)[0] !== operation))

/** Returns a list without the operations of one kind. Reads from removed snapshots remain. */
export const withoutOperationKind = (list: OperationList, kind: string): OperationList => ({
  ...list,
  operations: list.operations.flatMap((operation) => withoutKind(operation, kind)),
})

function withoutKind(operation: EngineOperation, kind: string): readonly EngineOperation[] {
  if (operation.kind !== 'write') return operation.kind.startsWith(kind) ? [] : [operation]
  const changes = operation.changes.filter((change) => !change.kind.startsWith(kind))
  if (changes.length === operation.changes.length) return [operation]
  return changes.length === 0 ? [] : [{ ...operation, changes }]
}

function maskOperation(message: TextValue): TextValue {
  if (typeof message !== 'object') return message
  if (!('id' in message)) return message.map(maskOperation)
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
