import type { RefusedRow } from '../../../tools/inspection/row-files/import-rows'
import type { CommandWorld } from '../command'
import { errorLine } from '../command'

/** Lists the rows that an import refuses. Consecutive lines with the same reason share one note, because one mistake often affects all lines. */
export class RefusedLines {
  readonly #output: CommandWorld['output']
  #open: { readonly first: number; last: number; readonly reason: string } | undefined

  constructor(output: CommandWorld['output']) {
    this.#output = output
  }

  add({ line, error }: RefusedRow): void {
    const reason = errorLine(error, false)
    if (this.#open?.last !== line - 1 || this.#open.reason !== reason) this.flush()
    this.#open ??= { first: line, last: line, reason }
    this.#open.last = line
  }

  /** Prints the last note. */
  flush(): void {
    if (this.#open === undefined) return
    const { first, last, reason } = this.#open
    this.#open = undefined
    const lines = first === last ? `Line ${String(first)}` : `Lines ${String(first)} to ${String(last)}`
    this.#output.note(`${lines}: ${reason}`)
  }
}
