import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { verdictNameOf } from '#tools/lab/common/lab-verdicts'
import { failingEventOf, notableEventsOf, upperBound, RegionTimeline, type NotableEvent } from './region-timeline'
import { changeBeforeAction, subjectOf } from './step-changes'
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
  /** Returns the described events with one number, the most important first. */
  function describedAt(eventNumber: number): readonly NotableEvent[] {
    const countUntil = (last: number) => upperBound(describedEvents.value, last, (item) => item.event)
    return describedEvents.value.slice(countUntil(eventNumber - 1), countUntil(eventNumber))
  }
  /** The event that the headline describes first, if it happens at the cursor. */
  const step = computed(() => {
    const ofEvent = describedAt(event.value)
    const tellsViolation = mistake.value === event.value || branch.value?.violation?.event === event.value + 1
    return tellsViolation || isSimulating.value ? undefined : (changeBeforeAction(ofEvent) ?? ofEvent[0])
  })
  const previousStop = computed(() => {
    const index = upperBound(stopEvents.value, event.value - 1, (stop) => stop)
    return stopEvents.value[index] === event.value && !isSimulating.value ? stopEvents.value[index - 1] : undefined
  })
  const diagram = useLabDiagram(() => ({
    branch: branch.value?.name ?? '',
    timeline: timeline.value,
    clusters: lab.recording?.clusters ?? [],
    actions: branch.value?.actions ?? [],
    wrong: wrongRequest.value,
    event: event.value,
    step: step.value,
    previousEvent: previousStop.value,
  }))

  /** Describes an event. At the cursor, it adds the new row of the event's store, unless the sentence is about applying. */
  function describeStep(item: NotableEvent): string {
    const first = describeLabEvent(item, branch.value?.violation) ?? ''
    const row = item === step.value ? diagram.newRows.value?.get(subjectOf(item) ?? 0) : undefined
    const { kind, replica } = item
    const saysApplied =
      kind === 'applied' || (kind === 'committed' && replica?.appliedIndex === replica?.committedIndex)
    if (row === undefined || saysApplied) return first
    const { key, value } = row
    return t('lab.twoSentences', {
      first,
      second: t(value === undefined ? 'lab.nowNoRow' : 'lab.nowRow', { key, value }),
    })
  }

  const headline = computed(() => {
    const { violation, lastEvent = 0 } = branch.value ?? {}
    if (isSimulating.value && lab.view?.run?.pausedAfter !== undefined) return t('lab.waiting')
    if (isSimulating.value) return t('lab.simulating', { events: lastEvent })
    if (violation !== undefined && mistake.value === event.value) return t(`lab.broken.${verdictNameOf(violation)}`)
    if (violation?.event === event.value + 1)
      return t('lab.soon', { news: t(`lab.broken.${verdictNameOf(violation)}`) })
    const last = describedEvents.value[upperBound(describedEvents.value, event.value, (item) => item.event) - 1]
    const ofEvent = last === undefined ? [] : describedAt(last.event)
    if (ofEvent[0] === undefined) return t('lab.started')
    if (ofEvent[0].kind !== 'action') return describeStep(ofEvent[0])
    const actions = ofEvent.filter(({ kind }) => kind === 'action').map(({ text = '' }) => actionLabel(text))
    const youDid = t('lab.youDid', { action: actions.join(' · ') })
    const change = changeBeforeAction(ofEvent)
    return change === undefined ? youDid : t('lab.twoSentences', { first: describeStep(change), second: youDid })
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
