import type { SourceLine, SourceStatement, StatementCoverage } from '#base/user-source'
import { COUNTERS_GLOBAL, type CountedPlace } from './add-counters'

/** The time for which a loop must run to be reported. */
const LONG_LOOP_MS = 1_000

/** A file as the user has written it. */
export interface OriginalSource {
  readonly path: string
  readonly lines: readonly string[]
  /** Maps a position in compiled code to this file, if it has a source map. Lines and columns begin at 1. */
  readonly originalPosition?: (line: number, column: number) => { line: number; column: number } | undefined
}

/** The part of `Clock` that the counters need. Code that a browser shares may not import `env/`. */
interface MonotonicClock {
  monotonicMs(): number
}

interface CountedFile {
  readonly counts: Uint32Array
  readonly places: ReadonlyArray<{ readonly statement: SourceStatement; readonly loopOf: number | undefined }>
}

/** Counts how often each statement runs in the code that `addCounters` has rewritten. Create it before that code is imported. */
export class StatementCounters implements StatementCoverage {
  readonly #files: CountedFile[] = []
  readonly #clock: MonotonicClock
  readonly #sourceOf: (url: string) => OriginalSource
  readonly #onLongLoops: (loops: readonly SourceLine[]) => void
  #lastLook = { atMs: -Infinity, counts: this.#copyCounts() }

  /**
   * @param sourceOf returns the file for a URL that `addCounters` got
   * @param onLongLoops is called from inside a loop, each second for as long as it runs
   */
  constructor(
    clock: MonotonicClock,
    sourceOf: (url: string) => OriginalSource,
    onLongLoops: (loops: readonly SourceLine[]) => void,
  ) {
    this.#clock = clock
    this.#sourceOf = sourceOf
    this.#onLongLoops = onLongLoops
    Reflect.set(globalThis, COUNTERS_GLOBAL, { add: this.#add.bind(this), onRounds: this.#lookForLongLoops.bind(this) })
  }

  neverRan(): Readonly<Record<string, readonly SourceStatement[]>> {
    return Object.fromEntries(
      this.#files.flatMap((file) =>
        file.places
          .slice(0, 1)
          .map(({ statement }) => [statement.path, statementsOf(file, (at) => file.counts[at] === 0)]),
      ),
    )
  }

  watch(): () => readonly SourceStatement[] {
    const before = this.#copyCounts()
    return () =>
      this.#files.flatMap((file) => statementsOf(file, (at) => file.counts[at] !== (before.get(file)?.[at] ?? 0)))
  }

  #add(url: string, json: string): Uint32Array {
    const { path, lines, originalPosition } = this.#sourceOf(url)
    const original = ([line, column]: CountedPlace['start']) =>
      originalPosition?.(line, column + 1) ?? { line, column: column + 1 }
    const places = (JSON.parse(json) as readonly CountedPlace[]).map(({ start, end, functionId, loopOf }) => {
      const { line, column } = original(start)
      const last = original(end)
      const lineText = lines[line - 1] ?? ''
      // A source map has no entry for the end of a statement.
      const endsInLine = end[0] === start[0] && last.line === end[0] && last.column === end[1] + 1
      const code = lineText.slice(column - 1, endsInLine ? end[1] : undefined).trim()
      const beginsLine = lineText.slice(0, column - 1).trim() === ''
      const endLine = Math.max(line, last.line)
      return {
        statement: {
          path,
          line,
          column: beginsLine ? 0 : column,
          endLine,
          code,
          wholeLine: lineText.trim(),
          functionId,
        },
        loopOf,
      }
    })
    const counts = new Uint32Array(places.length + 1)
    this.#files.push({ counts, places })
    return counts
  }

  /**
   * Reports the loops and recursions that have made rounds since the last look, without beginning again. Loops inside
   * them do begin again. All are reported, because a harmless timer can run beside the faulty loop.
   */
  #lookForLongLoops(): void {
    const atMs = this.#clock.monotonicMs()
    if (atMs - this.#lastLook.atMs < LONG_LOOP_MS) return
    const loops = [...this.#lastLook.counts].flatMap(([{ counts, places }, before]) =>
      places.flatMap(({ loopOf }, at) =>
        loopOf !== undefined && counts[at] !== before[at] && counts[loopOf] === before[loopOf]
          ? (places[loopOf]?.statement ?? [])
          : [],
      ),
    )
    if (loops.length > 0) this.#onLongLoops([...new Set(loops)])
    this.#lastLook = { atMs, counts: this.#copyCounts() }
  }

  #copyCounts(): ReadonlyMap<CountedFile, Uint32Array> {
    return new Map(this.#files.map((file) => [file, file.counts.slice()]))
  }
}

const statementsOf = ({ places }: CountedFile, isWanted: (index: number) => boolean): readonly SourceStatement[] =>
  places.filter(({ loopOf }, at) => loopOf === undefined && isWanted(at)).map(({ statement }) => statement)
