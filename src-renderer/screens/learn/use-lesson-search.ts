import { computed } from 'vue'
import { vectorOfColour } from '../../../src-main/shared/colour-vector'
import { useLessonStore } from '../../services/lesson-store'
import { useWatchedSearch } from '../data/watch/use-watched-search'

/** Records the search that the lesson shows now. */
export function useLessonSearch(isInView: () => boolean) {
  const lesson = useLessonStore()
  const watched = computed(() => lesson.onSearch?.scene?.watch)
  const input = computed(() => {
    if (watched.value === undefined) return undefined
    const { tableId, colour, count, efSearch } = watched.value
    return { tableId, like: { values: [...(vectorOfColour(colour) ?? [])] }, count, efSearch }
  })
  return { watched, ...useWatchedSearch(() => input.value, isInView) }
}
