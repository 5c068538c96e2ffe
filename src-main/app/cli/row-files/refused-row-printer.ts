import { SandboxError } from '#base/errors/sandbox-error'
import { shellJoin } from '#base/strings/shell-words'
import { english } from '#locales/app/text'
import type { RefusedRow } from '#tools/operations/import-rows'
import { mayMeanNull } from '#tools/row-files/common/infer-type'
import type { FileRow } from '#tools/row-files/common/read-rows'
import { describeRefusedLines, RefusedRowGroups } from '#tools/row-files/common/refused-row-groups'
import { formatError, jsonLine, type Output } from '../command'
import { withOptionHint } from './dialect-options'

/** Lists the rows that an import refuses: each reason once as text, or each row immediately as JSON. */
export class RefusedRowPrinter {
  readonly #output: Output
  readonly #isJson: boolean
  readonly #refusals = new RefusedRowGroups()
  #nullWord: string | undefined

  constructor(output: Output, isJson: boolean) {
    this.#output = output
    this.#isJson = isJson
  }

  /** Records a refused row, or prints it as JSON. Rows must be added in the order of the file. */
  async add({ line, error }: RefusedRow): Promise<void> {
    const { code, message, details } = error
    if (this.#isJson) await this.#output.write(jsonLine({ line, error: { code, message, details } }))
    else this.#refusals.add(line, error.serialize())
  }

  /** Remembers whether the first refused row of a batch has a word such as NA instead of its value. */
  lookForNullWord(rows: readonly FileRow[], [first]: readonly RefusedRow[]): void {
    const cell = first && rows.find(({ line }) => line === first.line)?.cells?.[Number(first.error.details['column'])]
    if (typeof cell === 'string' && mayMeanNull(cell)) this.#nullWord ??= cell
  }

  /** Prints the collected reasons. Call it once, at the end, with the values of `--null`. */
  flush(nullWords: readonly string[]): void {
    const { list } = this.#refusals
    for (const refusal of list) {
      const error = withOptionHint(SandboxError.deserialize(refusal.error))
      this.#output.note(`${english(describeRefusedLines(refusal))} ${formatError(error, false)}`)
    }
    if (list.some(({ more }) => more > 0)) this.#output.note('With --json, every refused line is listed.')
    if (this.#nullWord !== undefined && !this.#isJson) this.#output.note(nullAdvice(this.#nullWord, nullWords))
  }
}

/** Suggests `--null` for a word that may mean a missing value, or explains why the option had no effect. */
export const nullAdvice = (word: string, nullWords: readonly string[]): string =>
  nullWords.includes(word)
    ? `In quotes, ${word} is text, even with --null. If it means a missing value, remove its quotes.`
    : `If ${word} means a missing value, add ${shellJoin(['--null', word])}`
