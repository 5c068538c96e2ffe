import { defineStore } from 'pinia'
import { computed, shallowRef } from 'vue'
import type { TracingState, PausedOperation } from '#database/tracing/tracing-views'
import { useApiClient } from '../connection/api-client'
import { LatestRequest } from '../connection/latest-request'

/** The debugger's state, kept current by events. */
export const useTracingStore = defineStore('tracing', () => {
  const client = useApiClient()
  const state = shallowRef<TracingState>()
  const pauses = computed<readonly PausedOperation[]>(() => state.value?.pauses ?? [])
  const stateRequest = new LatestRequest()

  function receive(newState: TracingState): void {
    stateRequest.reset()
    state.value = newState
  }

  const load = () => stateRequest.load(client.tracing.state.query(), receive)

  /** Returns the time between two wall times, excluding periods in which the nodes' clocks were paused. */
  function runningMs(fromMs: number, toMs: number): number {
    const pauseOverlapsMs = (state.value?.frozenTimes ?? []).map(
      (frozen) => Math.min(frozen.toMs ?? toMs, toMs) - Math.max(frozen.fromMs, fromMs),
    )
    return pauseOverlapsMs.reduce((remainingMs, ms) => remainingMs - Math.max(0, ms), toMs - fromMs)
  }

  function clear(): void {
    stateRequest.reset()
    state.value = undefined
  }

  return { state, error: stateRequest.error, pauses, runningMs, receive, load, clear }
})
