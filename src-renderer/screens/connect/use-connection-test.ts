import type { Unsubscribable } from '@trpc/server/observable'
import { watchDebounced } from '@vueuse/core'
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import type { TestStepName } from '#app/session/common/connection-test-steps'
import type { ConnectionSettings, ConnectionTestStep } from '#app/session/connections/connection'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'

/** The delay between a change and the next test, because the user may still be typing. */
const DEBOUNCE_MS = 500

/**
 * Tests a connection, and again after each change of its settings.
 * @param settings returns undefined while the address is incomplete
 * @param connectionId returns the saved connection whose cluster the test must find, if any
 */
export function useConnectionTest(
  settings: () => ConnectionSettings | undefined,
  connectionId: () => string | undefined,
) {
  const client = useApiClient()
  const steps = shallowRef<ReadonlyMap<TestStepName, ConnectionTestStep>>(new Map())
  /** The error that prevented the test, such as an invalid address. */
  const error = shallowRef<SerializedSandboxError>()
  const hasRun = ref(false)
  let subscription: Unsubscribable | undefined

  function stop(): void {
    subscription?.unsubscribe()
    subscription = undefined
  }

  function forget(): void {
    stop()
    steps.value = new Map()
    error.value = undefined
  }

  function run(): void {
    forget()
    const testedSettings = settings()
    if (testedSettings === undefined) return
    hasRun.value = true
    subscription = client.connections.test.subscribe(
      { ...testedSettings, connectionId: connectionId() },
      {
        onData: (step) => {
          steps.value = new Map([...steps.value, [step.step, step]])
        },
        onError: (thrown) => {
          error.value = toApiError(thrown)
        },
      },
    )
  }

  const subject = () => JSON.stringify([settings(), connectionId()])
  // A result belongs to the settings that were tested. Otherwise Enter right after a typo would save the typo.
  watch(subject, forget, { flush: 'sync' })
  watchDebounced(subject, run, { debounce: DEBOUNCE_MS })
  run()
  onScopeDispose(stop)

  const tookMs = computed(() => [...steps.value.values()].reduce((sum, step) => sum + (step.tookMs ?? 0), 0))
  const stepError = computed(() => [...steps.value.values()].find(({ state }) => state === 'failed')?.error)
  const isOtherCluster = computed(() => stepError.value?.code === 'CLUSTER_NOT_THE_SAME')
  /** Whether the user can connect, which needs only one coordinator of the right cluster to have responded. */
  const canConnect = computed(
    () =>
      steps.value.get('coordinator')?.state === 'done' &&
      !isOtherCluster.value &&
      stepError.value?.code !== 'CLUSTER_TOO_OLD',
  )
  return { steps, error, hasRun, tookMs, canConnect, run }
}
