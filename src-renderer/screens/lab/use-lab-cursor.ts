import { computed, watch, watchEffect } from 'vue'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { openingEventOf } from '#tools/lab/common/lab-challenges'
import type { LinkedPosition } from '#tools/lab/common/links'
import { resolveLinkAnchor, linkAnchorAt, type ShownBranch } from './link-anchor'
import { failingEventOf, type NotableEvent } from './region-timeline'

/**
 * Places the cursor when a run opens, and records what the cursor shows for use in links.
 * @param notableEvents The current branch's events that have a headline.
 * @param startEvent The event of the first action after the region has a leader. There is little to see before it.
 */
export function useLabCursor(notableEvents: () => readonly NotableEvent[], startEvent: () => number): void {
  const lab = useLabStore()
  const lesson = useLessonStore()
  const shownBranch = computed((): ShownBranch | undefined => {
    const { branch, recording, isLoaded } = lab
    if (!isLoaded || branch === undefined || recording === undefined) return undefined
    return {
      branch,
      notableEvents: notableEvents(),
      timeAt: (event) => recording.timesMs[event - recording.firstEvent] ?? 0,
    }
  })

  /** Puts the cursor at the start of an example or challenge. Any other run opens at its mistake, if it has one. */
  function goToInitialEvent({ branch }: ShownBranch): void {
    const { exampleId } = lab.view ?? {}
    const openingEvent = exampleId === undefined ? failingEventOf(branch) : openingEventOf(exampleId, branch)
    const lessonPosition = lesson.inLab?.lab === exampleId ? lesson.inLab?.position : undefined
    lab.goTo(lessonPosition ?? { event: openingEvent ?? startEvent() })
  }

  /** Moves the cursor to a link's position, and records if this run no longer has what the link showed. */
  function goToLinkedPosition(currentBranch: ShownBranch, linked: LinkedPosition): void {
    const { name, firstEvent, lastEvent, isDifferent = false } = currentBranch.branch
    const anchorEvent = linked.sight && resolveLinkAnchor(currentBranch, linked.sight, linked.event)
    const isMissed = name !== linked.branch || (linked.sight === undefined ? isDifferent : anchorEvent === undefined)
    lab.goTo({ branch: name, event: Math.min(lastEvent, Math.max(firstEvent, anchorEvent ?? linked.event)) })
    lab.missedLink = isMissed ? { linked, instead: lab.position } : undefined
  }

  watch(
    () => [shownBranch.value, lab.linkTarget] as const,
    ([currentBranch, target]) => {
      if (currentBranch === undefined) return
      if (target !== undefined && target.runId === lab.view?.runId) goToLinkedPosition(currentBranch, target.position)
      else if (target !== undefined) return
      else if (lab.position.event === 0) goToInitialEvent(currentBranch)
      const { branch, position } = lab
      if (branch?.state !== 'done') return
      const clampedEvent = Math.min(branch.lastEvent, Math.max(branch.firstEvent, position.event))
      if (clampedEvent !== position.event) lab.goTo({ event: clampedEvent })
    },
    { immediate: true },
  )
  watch(
    () => lesson.inLab?.position,
    (position) => {
      if (position !== undefined) lab.goTo(position)
    },
  )
  watchEffect(() => (lab.sight = shownBranch.value && linkAnchorAt(shownBranch.value, lab.position.event)))
}
