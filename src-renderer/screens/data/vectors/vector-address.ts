import { computed } from 'vue'
import { useRoute } from 'vue-router'
import { isVectorId, vectorIdOf } from '#database/model/keys/vector-key'
import { MAX_SIMILAR_RESULTS } from '#database/model/vector-row'
import { useDataRoute } from '../data-route'

/** A search query as the user typed it: a row's id or name, or a list of numbers. */
export interface VectorQueryInput {
  readonly by: 'row' | 'numbers'
  readonly text: string
}

const PARAMETERS = { row: 'like', numbers: 'vector' } as const
const DEFAULT_RESULT_COUNT = 5

/** Parses a vector id. Returns undefined if the text is not a valid id. */
export const parseVectorIdParam = (param = ''): bigint | undefined =>
  /^\d{1,19}$/.test(param) && isVectorId(BigInt(param)) ? BigInt(param) : undefined

/** Keeps a vector table's selection and query in the URL: `/data/60001?id=7`, `?view=search&like=teal&count=10`. */
export function useVectorAddress() {
  const route = useRoute()
  const { key, updateQuery } = useDataRoute()
  const param = (name: string) => {
    const value = route.query[name]
    return typeof value === 'string' && value !== '' ? value : undefined
  }
  /** The id of the selected row. Links from other screens give the row's key instead. */
  const selectedId = computed(() => parseVectorIdParam(param('id') ?? (key.value && String(vectorIdOf(key.value)))))
  /** The search query. An unchanged query keeps its object, so other URL changes start no search. */
  const subject = computed<VectorQueryInput | undefined>((previousQuery) => {
    const by = (['row', 'numbers'] as const).find((kind) => param(PARAMETERS[kind]) !== undefined)
    const now = by && { by, text: param(PARAMETERS[by]) ?? '' }
    return now?.by === previousQuery?.by && now?.text === previousQuery?.text ? previousQuery : now
  })
  const count = computed(() => {
    const value = Number(param('count'))
    return Number.isInteger(value) && value >= 1 ? Math.min(value, MAX_SIMILAR_RESULTS) : DEFAULT_RESULT_COUNT
  })

  const select = (id: bigint | undefined) => updateQuery({ id: id?.toString(), key: undefined })

  function search({ by, text }: VectorQueryInput, resultCount = count.value) {
    const query = { like: undefined, vector: undefined, [PARAMETERS[by]]: text }
    return updateQuery({
      view: 'search',
      ...query,
      count: resultCount === DEFAULT_RESULT_COUNT ? undefined : String(resultCount),
    })
  }

  const findSimilar = (id: bigint) => search({ by: 'row', text: String(id) })

  return { selectedId, subject, count, select, search, findSimilar }
}
