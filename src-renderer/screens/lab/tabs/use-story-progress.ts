import { computed, ref, watch } from 'vue'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { labChallenges } from '#tools/lab/common/lab-challenges'

/**
 * Lets the story of an example grow while the user plays it. Challenges and all other runs show their whole story.
 * @param startEvent The event at which an example opens.
 * @param lastStop The event at which Play ends.
 */
export function useStoryProgress(startEvent: () => number, lastStop: () => number) {
  const lab = useLabStore()
  /** Going back must not hide sentences, because a click on one goes back. */
  const furthestEvent = ref(lab.position.event)
  watch([() => lab.view?.runId, () => lab.position.event], ([runId, event], [oldRunId]) => {
    furthestEvent.value = runId === oldRunId ? Math.max(furthestEvent.value, event) : event
  })

  /** The last event whose sentences are shown, or Infinity for the whole story. */
  const storyUntil = computed(() => {
    const { exampleId } = lab.view ?? {}
    const isExample = exampleId !== undefined && labChallenges.every((each) => each.exampleId !== exampleId)
    const lastSentence = lab.branch?.story?.at(-1)
    const storyEnd = Math.min(lastStop(), lastSentence?.pending?.until ?? lastSentence?.event ?? 0)
    return isExample && lab.branches.length === 1 && furthestEvent.value < storyEnd ? furthestEvent.value : Infinity
  })
  return { storyUntil, isUnplayed: computed(() => storyUntil.value <= startEvent()) }
}
