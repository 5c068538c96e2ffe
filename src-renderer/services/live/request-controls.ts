import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch, type ComputedRef, type Ref } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { MessageAction } from '#database/tracing/breakpoint'
import type { InsideStops } from '#database/tracing/common/inside-stops'
import { toApiError, useApiClient } from '../connection/api-client'
import { useTracingStore } from '../stores/tracing-store'

/** The user's choices on the Live screen that affect the next step. They also apply on other screens. */
export const useStepChoicesStore = defineStore('step-choices', () => ({
  /** The pause ids of the messages that the user is delaying. */
  keptIds: shallowRef<readonly string[]>([]),
  followed: shallowRef<{ readonly traceId: string | undefined; readonly regionId: number | undefined }>(),
}))

/** The controls of a stepped request. Their promises never reject; a failure appears in `error`. */
export interface RequestControls {
  /** The region whose steps are followed while a table is created or deleted. */
  readonly followedRegionId: ComputedRef<number | undefined>
  readonly error: Ref<SerializedSandboxError | undefined>
  /** Whether a call of these controls is in flight. */
  readonly isStepping: Readonly<Ref<boolean>>
  /** Whether there is a next step. */
  readonly isPaused: ComputedRef<boolean>
  /** Runs the request to its next step. */
  readonly advance: () => Promise<void>
  /** Resumes everything that is paused. */
  readonly finish: () => Promise<void>
  /** Resumes a paused message with the user's choice. */
  readonly act: (pauseId: string, action: MessageAction) => Promise<void>
  /** Keeps a message paused during the next steps, as long as something else is paused. */
  readonly keep: (pauseId: string) => void
}

/**
 * Provides the controls for stepping through a request.
 * @param inside Returns undefined unless the view "Inside a store" is shown.
 */
export function useRequestControls(
  traceId: () => string | undefined,
  inside: () => InsideStops | undefined = () => undefined,
): RequestControls {
  const { tracing: api } = useApiClient()
  const tracing = useTracingStore()
  const choices = useStepChoicesStore()
  const error = shallowRef<SerializedSandboxError>()
  const isStepping = ref(false)
  const paused = computed(() =>
    tracing.pauses.filter((pause) => pause.traceId !== undefined && pause.traceId === traceId()),
  )
  const followedRegionId = computed(() =>
    choices.followed?.traceId === traceId() ? choices.followed?.regionId : undefined,
  )

  watch(traceId, () => (error.value = undefined))

  let queue = Promise.resolve()
  let inFlightCount = 0
  /** Queues a call behind the earlier ones, so that no click is lost during a step. */
  function enqueue(work: () => Promise<unknown>): Promise<void> {
    inFlightCount += 1
    isStepping.value = true
    queue = queue.then(async () => {
      try {
        await work()
        error.value = undefined
      } catch (thrown) {
        error.value = toApiError(thrown)
      }
      inFlightCount -= 1
      isStepping.value = inFlightCount > 0
    })
    return queue
  }

  /** Whether the user requested another step while one was running. */
  let isStepQueued = false
  async function advance(): Promise<void> {
    if (isStepping.value) {
      isStepQueued = true
      return
    }
    isStepQueued = false
    await enqueue(async () => {
      const id = traceId()
      const keptIds = [...choices.keptIds]
      if (id !== undefined)
        await api.advance.mutate({ traceId: id, keptIds, regionId: followedRegionId.value, inside: inside() })
    })
    if (isStepQueued) await advance()
  }

  return {
    error,
    followedRegionId,
    isStepping,
    isPaused: computed(() => paused.value.length > 0 || isStepping.value),
    advance,
    finish: () => enqueue(() => api.continueAll.mutate()),
    act: (pauseId: string, action: MessageAction) => enqueue(() => api.release.mutate({ pauseId, action })),
    keep: (pauseId: string) => void (choices.keptIds = [...choices.keptIds, pauseId]),
  }
}
