import type { LessonWatch } from '../../src-main/lessons/lesson'
import { colourRows } from '../../src-main/shared/colour-rows'
import { COLOUR_INDEX, COLOUR_SEED, vectorOfColour } from '../../src-main/shared/colour-vector'
import type { RecordedSearch } from '../../src-main/shared/model/watched-search'
import { createVectorIndex } from '../../src-main/vector-index/create-index'
import { recordSearch } from '../../src-main/vector-index/record-search'
import type { LessonClaims } from '../renderer/claims/live/lesson-check'
import { EXPLAINS } from '../renderer/claims/live/lesson-check'

const rows = colourRows()
const nameOf = (id: string | undefined) => rows[Number(id) - 1]?.scalars?.['name']

/** The record of the search that a lesson shows. */
export class SearchTruth {
  readonly watch: LessonWatch
  readonly record: RecordedSearch

  constructor(watch: LessonWatch) {
    const index = createVectorIndex({ ...COLOUR_INDEX, seed: COLOUR_SEED })
    for (const { id, values } of rows) index.add(id, values as Float32Array)
    this.watch = watch
    this.record = recordSearch(index, vectorOfColour(watch.colour)!, { k: watch.count, ef: watch.efSearch }).record
  }

  hasCompared(name: string): boolean {
    return this.record.steps.some(({ compared }) => compared.some((id) => nameOf(id) === name))
  }

  toString(): string {
    const { comparedCount, exact } = this.record
    return JSON.stringify({ ...this.watch, comparedCount, missed: exact.missed.map(nameOf) })
  }
}

/** For the lessons with the picture `search`. */
export const searchLessonClaims: Readonly<Record<string, LessonClaims<SearchTruth>>> = {
  'find-what-is-similar': {
    'This table has 139': (_named, { record }) => record.levelCounts[0] === 139 && record.dimension === 3,
    'You want': (_named, { record }) => record.count === 5,
    'Comparing with all would': (_named, { record }) => Math.round(139 / record.comparedCount) === 5,
    'Click "Next step"': (_named, { watch }) => !watch.isCompared,
    'Comparing with all 139': (_named, { record, watch }) =>
      watch.isCompared && record.exact.missed.length === 0 && record.comparedCount === 27,
    'This search missed': (_named, truth) => {
      const { exact, efSearch, steps } = truth.record
      const last = steps.at(-1)
      const stoppedEarly = last?.kind === 'stop' && last.reason === 'no-nearer'
      const isSecond = nameOf(exact.answer[1]?.id) === 'yellowgreen'
      return isSecond && efSearch === 5 && stoppedEarly && !truth.hasCompared('yellowgreen')
    },
    'With ten candidates': (_named, { record, watch }) =>
      record.efSearch === 10 &&
      record.answer.some(({ id }) => nameOf(id) === 'yellowgreen') &&
      record.comparedCount > new SearchTruth({ ...watch, efSearch: 5 }).record.comparedCount,
    'An index is fast': EXPLAINS,
  },
}
