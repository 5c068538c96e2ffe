// Guesses where a defect is, from the lists that the search and the shrinker have tried (spectrum-based fault localization).
// A statement is suspect if most failing lists have run it, and few passing ones. The measure is Ochiai's, as in Abreu et
// al., "On the Accuracy of Spectrum-based Fault Localization", 2007.
//
// The shrinker's lists alone do not suffice: they are all alike, so everything that prepares the defect looks suspect, too.

import { groupBy } from '#base/collections'
import type { SourceStatement, StatementCoverage } from '#base/user-source'
import type { CodePlace } from '../common/never-ran'

const MAX_SUSPECTS = 5

/** Counts for each statement how many failing and passing lists have run it. */
export class Suspects {
  readonly #coverage: StatementCoverage | undefined
  readonly #counts = new Map<SourceStatement, { failing: number; passing: number }>()
  /** The statements of the last failing list, which is the shortest. The defect needs no others. */
  #candidates: readonly SourceStatement[] = []
  #passingLists = 0

  constructor(coverage: StatementCoverage | undefined) {
    this.#coverage = coverage
  }

  /** Tries one list, and counts the statements that it runs. */
  async count<Result extends { readonly failure?: unknown }>(attempt: () => Promise<Result>): Promise<Result> {
    const statementsSince = this.#coverage?.watch()
    const result = await attempt()
    const statements = statementsSince?.() ?? []
    if (result.failure === undefined) this.#passingLists += 1
    else this.#candidates = statements
    for (const statement of statements) {
      const counts = this.#counts.get(statement) ?? { failing: 0, passing: 0 }
      counts[result.failure === undefined ? 'passing' : 'failing'] += 1
      this.#counts.set(statement, counts)
    }
    return result
  }

  /**
   * Returns at most five places. The most suspect line of each function comes first, because the statements of a function
   * often run together, and would fill all places.
   */
  ranked(): readonly CodePlace[] {
    const scored = this.#candidates.flatMap((statement) => {
      const { failing = 0, passing = 0 } = this.#counts.get(statement) ?? {}
      // Ochiai also divides by the root of all failing lists, which does not change the order.
      return passing < this.#passingLists ? { statement, score: failing / Math.sqrt(failing + passing) } : []
    })
    const statements = scored.sort((left, right) => right.score - left.score).map(({ statement }) => statement)
    const lines = firstOfEach(statements, ({ path, line }) => `${path} ${line}`)
    const chosen = new Set([...firstOfEach(lines, ({ path, functionId }) => `${path} ${functionId}`), ...lines])
    return [...chosen]
      .slice(0, MAX_SUSPECTS)
      .map(({ path, line, wholeLine }) => ({ path, line, endLine: line, code: wholeLine }))
  }
}

const firstOfEach = <Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] =>
  [...groupBy(items, keyOf).values()].flatMap((group) => group.slice(0, 1))
