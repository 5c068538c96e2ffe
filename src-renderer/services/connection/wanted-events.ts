import type { Topic } from '#app/api/events/topics'
import { useLiveStore } from '../live/live-store'
import { useEngineCallsStore } from '../stores/engine-calls-store'
import { useMetricsStore } from '../stores/metrics-store'
import { useSessionStore } from '../stores/session-store'
import type { EventFilter } from './event-stream'

export interface WantedEvents {
  /** Selects the topics that the page needs now. */
  readonly choose: (topics: readonly Topic[], isVisible: boolean) => EventFilter
  /** Returns a string that changes whenever the selection may change, except through page visibility. */
  readonly fingerprint: () => string
}

/** Decides which events the page asks for, so that the server does no work for screens that are not shown. */
export function useWantedEvents(): WantedEvents {
  const session = useSessionStore()
  const metrics = useMetricsStore()
  const live = useLiveStore()
  const engineCalls = useEngineCallsStore()
  /** The topics for which the server polls the cluster, each with the condition under which a visible page needs it. */
  const isShown: Readonly<Partial<Record<Topic, () => boolean>>> = {
    overview: () => true,
    metrics: () => !metrics.isDrawn,
    fastMetrics: () => metrics.isDrawn,
    engineCalls: () => engineCalls.nodeId !== undefined,
  }
  /** Whether a remote cluster's last hour is being recorded, which must continue while the page is hidden. */
  const isRecorded = () => session.remote !== undefined && session.capabilities.live

  function choose(allTopics: readonly Topic[], isVisible: boolean): EventFilter {
    const topics = allTopics.filter((topic) => {
      const isNeeded = isShown[topic]
      if (topic === 'overview' && isRecorded()) return true
      return isNeeded === undefined || (isVisible && isNeeded())
    })
    return {
      topics,
      ...(live.regionId === undefined || !isVisible ? {} : { liveRegionId: live.regionId }),
      ...(engineCalls.nodeId === undefined || !topics.includes('engineCalls')
        ? {}
        : { callsNodeId: engineCalls.nodeId }),
    }
  }

  return {
    choose,
    fingerprint: () =>
      [isRecorded(), live.regionId, engineCalls.nodeId, ...Object.values(isShown).map((isNeeded) => isNeeded())].join(),
  }
}
