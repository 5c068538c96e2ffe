import { outputExcerpt } from '#base/strings/output-excerpt'
import { isList, isText, type TextValue } from '#locales/text'
import { english } from '#locales/tools/workbench-text'

/** Text that an engine has printed. */
export interface EngineOutput {
  readonly printed: string
  /** The operation that was running. It is undefined for a module's native code, whose output arrives separately. */
  readonly during?: TextValue | undefined
  /** The number of operations that came before that operation in the same attempt. */
  readonly at?: number | undefined
}

/** The limit on the collected output, because an engine can print in an endless loop. */
const MAX_OUTPUT_CHARACTERS = 64 * 1024 * 1024
const MAX_EXCERPTS = 40
/** Limits the shown outputs that belong to no listed operation. The last ones are kept, as they show the failure. */
const MAX_UNASSIGNED_OUTPUTS = 2

/** Whether two pieces of output belong to the same operation. */
export const isSameOperation = (left: EngineOutput, right: EngineOutput): boolean =>
  left.at === right.at && english(left.during ?? '') === english(right.during ?? '')

/** Collects the output of an engine by operation. Beyond 64 MiB, it drops the older half. */
export class OutputLog {
  #parts: EngineOutput[] = []
  #characterCount = 0
  #isTruncated = false

  /** Appends output, and joins it to the previous piece if both belong to the same operation. */
  add(output: EngineOutput): void {
    const lastPart = this.#parts.at(-1)
    if (lastPart === undefined || !isSameOperation(lastPart, output)) this.#parts.push(output)
    else this.#parts[this.#parts.length - 1] = { ...lastPart, printed: lastPart.printed + output.printed }
    this.#characterCount += output.printed.length
    if (this.#characterCount > MAX_OUTPUT_CHARACTERS) this.#dropOlderHalf()
  }

  /** The full output, as the engine printed it. */
  get printed(): string {
    return this.#parts.map(({ printed }) => printed).join('')
  }

  /** The important lines of the last 40 operations that have printed something. */
  get excerpts(): readonly EngineOutput[] {
    return this.#parts
      .slice(-MAX_EXCERPTS)
      .map((part) => ({ ...part, printed: outputExcerpt(part.printed) }))
      .filter(({ printed }) => printed !== '')
  }

  /** The full output for a file, with a line before the output of each operation. */
  get fileText(): string {
    const parts = this.#parts.map(({ during, printed }) => {
      const heading = during === undefined ? '' : `--- during: ${english(during)}\n`
      return `${heading}${printed}${printed.endsWith('\n') ? '' : '\n'}`
    })
    return `${this.#isTruncated ? '--- Earlier output is missing: there was more than 64 MiB.\n' : ''}${parts.join('')}`
  }

  #dropOlderHalf(): void {
    let charactersToDrop = this.#characterCount - MAX_OUTPUT_CHARACTERS / 2
    this.#parts = this.#parts.flatMap((part) => {
      const printed = part.printed.slice(Math.max(0, charactersToDrop))
      charactersToDrop -= part.printed.length
      return printed === '' ? [] : [{ ...part, printed }]
    })
    this.#characterCount = MAX_OUTPUT_CHARACTERS / 2
    this.#isTruncated = true
  }
}

/** The output of a finding, grouped by operation for display. */
export interface OutputByOperation {
  /** The output beside each operation, by the operation's index. */
  readonly beside: ReadonlyMap<number, string>
  /** The last output that belongs to none of the operations. */
  readonly others: readonly EngineOutput[]
}

/**
 * Assigns each piece of output to the operation that caused it.
 * @param lines the operations of a finding, without comments between them
 */
export function groupOutputByOperation(
  lines: readonly string[],
  output: readonly EngineOutput[] = [],
): OutputByOperation {
  const beside = new Map<number, string>()
  const unassignedOutputs: EngineOutput[] = []
  for (const part of output) {
    const { at, during, printed } = part
    const equal = [...lines.keys()].filter((index) => typeof during === 'string' && lines[index]?.startsWith(during))
    // `at` only breaks ties, because some runs also count other work, or repeat the operations.
    const index = equal.length === 1 ? equal[0] : equal.find((each) => each === at)
    if (index === undefined) unassignedOutputs.push(part)
    else beside.set(index, printed)
  }
  return { beside, others: unassignedOutputs.slice(-MAX_UNASSIGNED_OUTPUTS) }
}

/** Removes the engine's last messages from the errors of a finding, for views that show its output anyway. */
export function withoutDuplicateOutput<ShownFinding extends FindingWithOutput>(finding: ShownFinding): ShownFinding {
  const { title, actual, output } = finding
  if (output === undefined) return finding
  return { ...finding, title: withoutLastMessages(title), actual: actual && withoutLastMessages(actual) }
}

interface FindingWithOutput {
  readonly title: TextValue
  readonly actual?: TextValue | undefined
  readonly output?: readonly EngineOutput[] | undefined
}

/** Removes the engine's last messages from an error. */
export function withoutLastMessages(message: TextValue): TextValue {
  if (!isText(message)) return isList(message) ? message.map(withoutLastMessages) : message
  if (message.id === 'engineErrors.lastMessages') return message.parameters['what'] ?? message
  const parameters = Object.entries(message.parameters).map(
    ([name, value]) => [name, withoutLastMessages(value)] as const,
  )
  return { ...message, parameters: Object.fromEntries(parameters) }
}
