import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { IndexConcern } from './region-choices'

/**
 * The state of a replica's vector index in DingoDB; this program's stores have none. Searches work in the first three states.
 * - `rebuilding`: the index from before a split, or one with many deleted vectors, still answers.
 * - `incomplete`: the store calls the index ready, but it lacks stored vectors.
 * - `not-ready`: the store is loading or building the index.
 * - `absent`: the replica is a follower, which has no index.
 */
export type IndexCondition =
  | 'ready'
  | 'rebuilding'
  | 'rebuild-failed'
  | 'incomplete'
  | 'not-ready'
  | 'failed'
  | 'unreported'
  | 'leaderless'
  | 'absent'

/** The vector index of a region or replica, as screens and commands show it. */
export interface IndexSummary {
  readonly state: IndexCondition
  /** The number of vectors that a search can find, if counted. Only the states `ready` and `incomplete` have it. */
  readonly count?: number | undefined
  /** The number of vectors on disk, if counted. Only the state `incomplete` has it. */
  readonly stored?: number | undefined
  /** The first ids of stored vectors whose field `dimension` is missing or wrong, if that was checked. */
  readonly invalidIds?: readonly string[] | undefined
}

/** Whether the index is known to answer searches. */
export const isIndexSearchable = ({ state }: IndexSummary): boolean =>
  state === 'ready' || state === 'rebuilding' || state === 'rebuild-failed'

/** Returns the problem that makes searches fail or miss vectors, or undefined if none is known. */
export function indexProblemOf({ state }: IndexSummary): IndexConcern | undefined {
  if (state === 'failed') return 'index-failed'
  if (state === 'incomplete') return 'index-incomplete'
  return state === 'not-ready' ? 'index-not-ready' : undefined
}

/** Returns the message that names the vectors that keep DingoDB from building a complete index. */
export function invalidVectorsText(ids: readonly string[]): Text {
  return text('indexSummary.invalidVectors', { ids: ids.join(', '), count: ids.length })
}

type FormatCount = (count: number) => string

const formatEnglishCount: FormatCount = (count) => count.toLocaleString('en')

/** Returns a message such as `139 vectors`. */
export function vectorCountText(count: number, format = formatEnglishCount): Text {
  return text('indexSummary.vectors', { number: format(count), count })
}

/** Describes an index, as in `ready, 139 vectors` or `not ready: searches fail`. */
export function describeIndexSummary({ state, count, stored }: IndexSummary, format = formatEnglishCount): Text {
  if (state === 'incomplete') {
    if (stored === undefined) return text('indexSummary.state.incomplete')
    return text('indexSummary.state.incompleteWith', { indexed: format(count ?? 0), stored: format(stored) })
  }
  if (count !== undefined) return text('indexSummary.state.readyWith', { vectors: vectorCountText(count, format) })
  return text(`indexSummary.state.${state}`)
}
