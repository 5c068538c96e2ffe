import type { Topic, TopicData } from '#app/api/events/topics'
import { useLiveStore } from '../live/live-store'
import { useEngineCallsStore } from '../stores/engine-calls-store'
import { useLabStore } from '../stores/lab-store'
import { useLessonStore } from '../stores/lesson-store'
import { useMetricsStore } from '../stores/metrics-store'
import { useOverviewStore } from '../stores/overview-store'
import { usePreferencesStore } from '../stores/preferences-store'
import { useSessionStore } from '../stores/session-store'
import { useSystemStore } from '../stores/system-store'
import { useTableJobsStore } from '../stores/table-jobs-store'
import { useTimelineStore } from '../stores/timeline-store'
import { useTracingStore } from '../stores/tracing-store'
import { useWorkbenchStore } from '../stores/workbench-store'

/** The routing of the server's events to the page's Pinia stores. */
export interface EventReceivers {
  /** The topics that have a receiver. The page subscribes only to these. */
  readonly topics: readonly Topic[]
  /** Passes an event to the stores that need it. */
  readonly deliver: <T extends Topic>(event: { readonly topic: T; readonly data: TopicData[T] }) => void
  /** Reads the state that events keep current. Resolves to whether the server has answered. */
  readonly readState: () => Promise<boolean>
}

/**
 * Routes each topic's events to its Pinia store, and reloads the stores' state when events were missed.
 * @param onStop Called when the server announces its shutdown.
 */
export function useEventReceivers(onStop: () => void): EventReceivers {
  const system = useSystemStore()
  const preferences = usePreferencesStore()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const timeline = useTimelineStore()
  const metrics = useMetricsStore()
  const tableJobs = useTableJobsStore()
  const tracing = useTracingStore()
  const lesson = useLessonStore()
  const live = useLiveStore()
  const workbench = useWorkbenchStore()
  const engineCalls = useEngineCallsStore()
  const lab = useLabStore()
  let preferenceEventCount = 0

  const receivers: { readonly [T in Topic]?: (data: TopicData[T]) => void } = {
    host: onStop,
    preferences: (data) => {
      preferenceEventCount += 1
      preferences.receive(data)
    },
    openedItem: (data) => (system.openedItem = data),
    session: (data) => {
      session.receive(data)
      if (data.phase !== 'running') tracing.clear()
    },
    overview: overview.receive,
    timeline: timeline.receive,
    metrics: metrics.receive,
    fastMetrics: metrics.receive,
    tableJob: tableJobs.receive,
    tracing: tracing.receive,
    lesson: lesson.receive,
    live: live.receive,
    workbench: workbench.receive,
    engineCalls: engineCalls.receive,
    callRecording: engineCalls.receiveRecording,
    lab: lab.receive,
  }

  async function readState(): Promise<boolean> {
    const eventsBefore = preferenceEventCount
    const [hasResponded] = await Promise.all([system.load(), session.load()])
    // Keep preferences that arrived by event in the meantime, because they are newer than this response.
    if (hasResponded && system.info !== undefined && preferenceEventCount === eventsBefore) {
      preferences.receive(system.info.preferences)
    }
    if (session.isRunning) {
      void tracing.load()
      void lesson.load()
      void live.load()
      timeline.load()
    } else {
      // The page may have missed that the cluster closed.
      tracing.clear()
      lesson.receive(undefined)
    }
    if (workbench.view !== undefined) void workbench.load()
    if (lab.view !== undefined) void lab.load()
    if (engineCalls.recording !== undefined) void engineCalls.loadRecording()
    return hasResponded
  }

  return {
    topics: Object.keys(receivers) as Topic[],
    deliver: ({ topic, data }) => receivers[topic]?.(data),
    readState,
  }
}
