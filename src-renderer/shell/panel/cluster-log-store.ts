import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import { maxOf } from '../../../src-main/shared/collections'
import { useMetricsStore } from '../../services/metrics-store'
import { useOverviewStore } from '../../services/overview-store'
import { useSessionStore } from '../../services/session-store'
import { STATES_BY_PERSON, isNewCluster, overviewEvents, sessionEvents } from './cluster-event'
import type { PanelEvent } from './cluster-event'

export interface LoggedEvent extends PanelEvent {
  readonly number: number
  /** Server's wall time in ms; undefined if unknown. */
  readonly atMs: number | undefined
}

/** The oldest events are dropped. */
const MAX_EVENTS = 500

/** Events of the open cluster, or the last one. Derived from changes of session and overview, newest first. */
export const useClusterLogStore = defineStore('clusterLog', () => {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const metrics = useMetricsStore()
  const events = shallowRef<readonly LoggedEvent[]>([])
  let lastNumber = 0

  function latestTimeMs(): number | undefined {
    const known = [
      overview.overview?.takenAtMs,
      metrics.samples.at(-1)?.atMs,
      session.view?.warnings.at(-1)?.atMs,
    ].filter((time) => time !== undefined)
    return known.length === 0 ? undefined : maxOf(known)
  }

  function add(happened: readonly PanelEvent[]): void {
    if (happened.length === 0) return
    const atMs = latestTimeMs()
    const logged = happened.map((each) => ({ ...each, number: (lastNumber += 1), atMs }))
    events.value = [...logged.reverse(), ...events.value].slice(0, MAX_EVENTS)
  }

  function isDown(id: number): boolean {
    const node = session.view?.nodes.find(({ nodeId }) => nodeId === id)
    return node !== undefined && STATES_BY_PERSON.includes(node.state)
  }

  watch(
    () => session.view,
    (now, before) => {
      if (now === undefined) return
      if (before !== undefined && isNewCluster(before, now)) events.value = []
      add(sessionEvents(before, now))
    },
    { flush: 'sync' },
  )
  watch(
    () => overview.overview,
    (now, before) => {
      if (now !== undefined && before !== undefined) add(overviewEvents(before, now, isDown))
    },
    { flush: 'sync' },
  )

  return { events }
})
