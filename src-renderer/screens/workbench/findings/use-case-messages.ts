import { useI18n } from 'vue-i18n'
import type { TextValue } from '#locales/text'
import { isWrongAnswer } from '#tools/workbench/common/finding-steps'
import type { Finding } from '#tools/workbench/run-events'
import { entryText, parseOperationLine, parseReadResult, type OperationPart, type TextRange } from '../operation-text'
import { useEngineMessages } from '../use-engine-messages'
import { caseSteps, isKeyInRange, type CaseStep, type ResultMismatch } from './case-steps'

const DIFF_CONTEXT_CHARS = 24
const MAX_TITLE_PARTS = 2

/** Provides functions that describe the operations and the bug of a test case. */
export function useCaseMessages() {
  const { t } = useI18n()
  const engineText = useEngineMessages()

  function describeRange({ start, end }: TextRange): string {
    if (start !== undefined && end !== undefined) return t('workbench.op.between', { from: start.text, to: end.text })
    if (start !== undefined) return t('workbench.op.from', { from: start.text })
    return end === undefined ? t('workbench.op.allKeys') : t('workbench.op.before', { to: end.text })
  }

  function describePart(part: OperationPart): string {
    switch (part.kind) {
      case 'put':
        return t('workbench.op.put', { row: entryText(part) })
      case 'delete':
        return t('workbench.op.delete', { key: part.key.text })
      case 'clear':
        return t('workbench.op.clear', { range: describeRange(part.range) })
      case 'put-many':
      case 'delete-many':
        return t(`workbench.op.${part.kind}`, { from: part.from, to: part.to })
      case 'get':
        return t('workbench.op.get', { keys: part.keys.map(({ text }) => text).join(', ') })
      case 'scan':
        return t('workbench.op.scan', { range: describeRange(part.range) })
      case 'count':
        return t('workbench.upper.count', { range: describeRange(part.range) })
      case 'upper': {
        const [first, second, third] = part.operands
        return t(`workbench.upper.${part.word}`, { first, second, third })
      }
      case 'other':
        return part.text
      case 'snapshot':
      case 'release':
        return t(`workbench.op.${part.kind}`, { number: part.number })
      case 'reopen':
      case 'kill':
      case 'flush':
      case 'compact':
      case 'sync':
        return t(`workbench.op.${part.kind}`)
    }
  }

  function detailsOf(part: OperationPart): readonly string[] {
    if (part.kind === 'reopen' && part.adding !== undefined) return [t('workbench.op.adding', { name: part.adding })]
    const family =
      'family' in part && part.family !== 'default' ? [t('workbench.op.family', { name: part.family })] : []
    if ('step' in part && part.step > 1) return [...family, t('workbench.op.step', { step: part.step })]
    if (part.kind !== 'get' && part.kind !== 'scan') return family
    return [
      ...family,
      ...(part.at === undefined || part.at === 'now' ? [] : [t('workbench.op.at', { number: part.at })]),
      ...(part.kind === 'scan' && part.reverse ? [t('workbench.op.reverse')] : []),
      ...(part.kind === 'scan' && part.limit !== undefined ? [t('workbench.op.limit', { count: part.limit })] : []),
      ...(part.kind === 'scan' && part.compacting ? [t('workbench.op.compacting')] : []),
    ]
  }

  const describeParts = (parts: readonly OperationPart[]): string =>
    parts
      .map((part) =>
        detailsOf(part).reduce((text, detail) => t('workbench.op.detail', { text, detail }), describePart(part)),
      )
      .join('; ')

  /** Describes an operation line. Returns undefined if the text is not an operation. */
  function describeOperation(text: string): string | undefined {
    const parts = parseOperationLine(text)
    return parts.some(({ kind }) => kind === 'other') ? undefined : describeParts(parts)
  }

  /** Translates a finding's title, including the operation that it mentions. */
  function translateTitle(title: TextValue): string {
    if (typeof title !== 'object' || !('id' in title)) return engineText(title)
    const { operation } = title.parameters
    const description = typeof operation === 'string' ? describeOperation(operation) : undefined
    return engineText(
      description === undefined ? title : { ...title, parameters: { ...title.parameters, operation: description } },
    )
  }

  /** Returns one sentence that names the bug. */
  function headline(name: string, finding: Finding, steps: readonly CaseStep[]): string {
    const { crash } = finding
    if (crash !== undefined)
      return t(crash.end === undefined ? 'workbench.bug.silent' : 'workbench.bug.crashed', { name })
    const wrongIndex = steps.findIndex(({ isWrong }) => isWrong)
    const step = steps[wrongIndex]
    if (step === undefined || step.replayed?.breaksRule === true) return translateTitle(finding.title)
    if (step.answers !== undefined) {
      // The replay has passed, but the test has recorded the wrong answer.
      return isWrongAnswer(finding)
        ? headline(name, finding, caseSteps(finding, undefined))
        : translateTitle(finding.title)
    }
    if (step.difference === undefined) {
      const isError = typeof (step.replayed?.answer ?? finding.actual) === 'object'
      if (!isError || (step.replayed === undefined && !isWrongAnswer(finding))) return translateTitle(finding.title)
      return t('workbench.bug.cannot', { name, operation: describeParts(step.parts.slice(0, MAX_TITLE_PARTS)) })
    }
    const { missing, extra, changed, hasDuplicates, isPartial } = step.difference
    if (hasDuplicates) return t('workbench.bug.twice', { name })
    const describeRows = (id: string, { length }: readonly unknown[]) =>
      isPartial ? t(id, { name, count: `${length}+` }, 2) : t(id, { name }, length)
    const before = steps.slice(0, wrongIndex).flatMap(({ parts }) => parts)
    const [firstMissingRow] = missing
    if (firstMissingRow !== undefined) {
      const isEnd = before.some((part) => part.kind === 'clear' && part.range.end?.text === firstMissingRow.key.text)
      if (isEnd && missing.length === 1) return t('workbench.bug.clearsEnd', { name })
      if (before.some(({ kind }) => kind === 'kill')) return describeRows('workbench.bug.losesAfterKill', missing)
      const wasReopened = before.some(({ kind }) => kind === 'reopen')
      return describeRows(wasReopened ? 'workbench.bug.losesAfterOpening' : 'workbench.bug.loses', missing)
    }
    const [first] = extra
    if (first !== undefined) {
      const scan = step.parts.find((part) => part.kind === 'scan')
      if (scan !== undefined && !isKeyInRange(scan.range, first.key.bytes)) return t('workbench.bug.outside', { name })
      const isDeleted = before.some(
        (part) =>
          (part.kind === 'delete' && part.key.text === first.key.text) ||
          (part.kind === 'clear' && isKeyInRange(part.range, first.key.bytes)) ||
          (part.kind === 'delete-many' && part.from <= Number(first.key.text) && Number(first.key.text) <= part.to),
      )
      return describeRows(isDeleted ? 'workbench.bug.deleted' : 'workbench.bug.extra', extra)
    }
    return t(changed.length > 0 ? 'workbench.bug.changed' : 'workbench.bug.order', { name })
  }

  /** Describes a step, including any operation embedded in its sentence. */
  function describeStep({ parts, noted }: CaseStep): string {
    if (noted === undefined) return describeParts(parts)
    const { operation } = noted
    return (typeof operation === 'string' ? describeOperation(operation) : undefined) ?? translateTitle(operation)
  }

  /** Formats a result with one row per line. `parts` are the operations of the step that returned it. */
  function formatResult(answer: TextValue, parts: readonly OperationPart[]): string {
    if (typeof answer !== 'string') return engineText(answer)
    const keys = parts.flatMap((part) => (part.kind === 'get' ? part.keys : []))
    const formatRows = (rows: string) => {
      const entries = parseReadResult(rows || 'nothing', keys)
      if (entries?.length === 0) return t(keys.length > 0 ? 'workbench.noValue' : 'workbench.noRows')
      return entries?.map(entryText).join('\n')
    }
    // A result can list several column families, such as `default: 'a'='1'; meta: nothing`.
    const families = answer.split('; ').map((part) => {
      const [, name = '', rows] = /^([\w.-]+): (.*)$/s.exec(part) ?? []
      const description = rows === undefined ? undefined : formatRows(rows)
      return description && (name === 'default' ? description : t('engines.about', { what: name, detail: description }))
    })
    return formatRows(answer) ?? (families.includes(undefined) ? engineText(answer) : families.join('\n'))
  }

  /** Formats the expected and actual results, eliding a long common prefix. */
  function formatMismatch({ expected, actual }: ResultMismatch, parts: readonly OperationPart[]) {
    const expectedText = formatResult(expected, parts)
    const actualText = formatResult(actual, parts)
    let same = 0
    while (same < expectedText.length && expectedText[same] === actualText[same]) same += 1
    const elidePrefix = (answer: string) =>
      same > 2 * DIFF_CONTEXT_CHARS ? `…${answer.slice(same - DIFF_CONTEXT_CHARS)}` : answer
    return { expected: elidePrefix(expectedText), actual: elidePrefix(actualText) }
  }

  return {
    describeStep,
    formatResult,
    formatMismatch,
    headline,
  }
}
