import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { verdictNameOf } from '#tools/lab/common/lab-verdicts'
import { failingEventOf, notableEventsOf, upperBound, RegionTimeline } from './region-timeline'
import { useLabCursor } from './use-lab-cursor'
import { useLabDiagram } from './use-lab-diagram'
import { useLabMessages } from './use-lab-messages'

/** Provides the diagram and the headline of the open run at its cursor, and places the cursor on opening. */
export function useLabScene() {
  const { t } = useI18n()
  const lab = useLabStore()
  const { actionLabel, describeLabEvent, violationText, riskText } = useLabMessages()

  const branch = computed(() => lab.branch)
  /** Whether the branch is still being simulated. Meanwhile, the diagram shows the previous branch. */
  const isSimulating = computed(() => branch.value?.state === 'running')
  const timeline = computed(() => lab.region && new RegionTimeline(lab.region, lab.recording?.clusters))
  const notableEvents = computed(() =>
    branch.value === undefined || timeline.value === undefined
      ? []
      : notableEventsOf(branch.value, timeline.value, lab.region?.messages ?? [], lab.recording?.clusters ?? []),
  )
  /** The events that have a text for users. */
  const describedEvents = computed(() =>
    notableEvents.value.filter((item) => describeLabEvent(item, branch.value?.violation) !== undefined),
  )
  const mistake = computed(() => branch.value && failingEventOf(branch.value))
  const stopEvents = computed(() => {
    const events = new Set(describedEvents.value.map(({ event }) => event))
    if (mistake.value !== undefined) events.add(mistake.value)
    return [...events].sort((left, right) => left - right)
  })
  const event = computed(() => lab.position.event)
  const wrongRequest = computed(() => lab.recording?.requests.find(({ mark }) => mark === 'wrong'))
  /** The event that the headline tells, if it happens at the cursor. */
  const step = computed(() => {
    const first = describedEvents.value[upperBound(describedEvents.value, event.value - 1, (item) => item.event)]
    const tellsViolation = mistake.value === event.value || branch.value?.violation?.event === event.value + 1
    return first?.event === event.value && !tellsViolation && !isSimulating.value ? first : undefined
  })
  const diagram = useLabDiagram(() => ({
    branch: branch.value?.name ?? '',
    timeline: timeline.value,
    clusters: lab.recording?.clusters ?? [],
    actions: branch.value?.actions ?? [],
    wrong: wrongRequest.value,
    event: event.value,
    step: step.value,
  }))

  const headline = computed(() => {
    const { violation, lastEvent = 0 } = branch.value ?? {}
    if (isSimulating.value && lab.view?.run?.pausedAfter !== undefined) return t('lab.waiting')
    if (isSimulating.value) return t('lab.simulating', { events: lastEvent })
    if (violation !== undefined && mistake.value === event.value) return t(`lab.broken.${verdictNameOf(violation)}`)
    if (violation?.event === event.value + 1)
      return t('lab.soon', { news: t(`lab.broken.${verdictNameOf(violation)}`) })
    const endIndex = upperBound(notableEvents.value, event.value, (item) => item.event)
    for (let index = endIndex - 1; index >= 0; index -= 1) {
      const lastItem = notableEvents.value[index]
      if (lastItem === undefined) break
      // Among the items of one event, the first is the most important.
      const firstIndex = upperBound(notableEvents.value, lastItem.event - 1, (item) => item.event)
      const ofEvent = notableEvents.value.slice(firstIndex, index + 1)
      const actions = ofEvent.filter(({ kind }) => kind === 'action').map(({ text = '' }) => actionLabel(text))
      if (actions.length > 0 && ofEvent[0]?.kind === 'action') return t('lab.youDid', { action: actions.join(' · ') })
      const text = ofEvent
        .map((item) => describeLabEvent(item, branch.value?.violation))
        .find((item) => item !== undefined)
      if (text !== undefined) return text
      index = firstIndex
    }
    return t('lab.started')
  })

  /** The violation's cause and possible harm, or undefined unless the headline reports a violation. */
  const violationDetails = computed(() => {
    const { violation, story } = branch.value ?? {}
    if (violation === undefined || (event.value !== mistake.value && event.value !== violation.event)) return undefined
    const reason = story?.at(-1)?.why
    const first = reason === undefined ? violationText(violation) : translateText(t, reason)
    const second = riskText(violation)
    return second === undefined ? first : t('sentences', { first, second })
  })
  const plantedBugText = computed(() => {
    const bug = lab.view?.run?.bug
    return bug && t('lab.planted', { bug: t(`lab.bug.${bug}`) })
  })

  const startEvent = computed(() => {
    const { actions = [], firstEvent = 0 } = branch.value ?? {}
    const electedAt = notableEvents.value.find(({ replica }) => replica?.role === 'leader')?.event ?? firstEvent
    return actions.find((action) => action.event >= electedAt)?.event ?? electedAt
  })
  useLabCursor(
    () => describedEvents.value,
    () => startEvent.value,
  )
  return {
    branch,
    isSimulating,
    timeline,
    notableEvents,
    startEvent,
    stopEvents,
    event,
    diagram,
    headline,
    violationDetails,
    plantedBugText,
  }
}
