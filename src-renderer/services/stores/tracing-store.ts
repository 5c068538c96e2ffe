import { defineStore } from 'pinia'
import { computed } from 'vue'
import type { TracingState, PausedOperation } from '#database/tracing/tracing-views'
import { useApiQuery } from '../connection/queries'

/** The debugger's state, kept current by events. */
export const useTracingStore = defineStore('tracing', () => {
  const { data: state, error, load } = useApiQuery('tracing.state', { isManual: true, outlastsCluster: true })
  const pauses = computed<readonly PausedOperation[]>(() => state.value?.pauses ?? [])

  function receive(newState: TracingState): void {
    state.value = newState
  }

  /** Returns the time between two wall times, excluding periods in which the nodes' clocks were paused. */
  function runningMs(fromMs: number, toMs: number): number {
    const pauseOverlapsMs = (state.value?.frozenTimes ?? []).map(
      (frozen) => Math.min(frozen.toMs ?? toMs, toMs) - Math.max(frozen.fromMs, fromMs),
    )
    return pauseOverlapsMs.reduce((remainingMs, ms) => remainingMs - Math.max(0, ms), toMs - fromMs)
  }

  function clear(): void {
    state.value = undefined
  }

  return { state, error, pauses, runningMs, receive, load, clear }
})
