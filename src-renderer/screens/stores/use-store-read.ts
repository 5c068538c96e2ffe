import { shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { provideCommands } from '#renderer/services/commands/command-registry'
import type { QueryPath } from '#renderer/services/connection/invalidation'
import { useApiQuery, type QueryAt } from '#renderer/services/connection/queries'
import { refreshWhenStale, useHostNowMs } from '#renderer/services/host-age'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { pauseWhenHidden } from '#renderer/ui/in-view'

const LOCAL_REFRESH_MS = 2_000
const REMOTE_REFRESH_MS = 10_000

/**
 * Keeps a tab's data current while it is visible, with at most one request in flight. After a failure, the last data
 * stays.
 * @param isCostly whether this data is too large to read again without the user's request
 */
export function useStoreRead<Path extends QueryPath>(
  path: Path,
  input: () => QueryAt<Path>['input'],
  isCostly: (view: QueryAt<Path>['data']) => boolean = () => false,
) {
  const { t } = useI18n()
  const session = useSessionStore()
  const nowMs = useHostNowMs()
  /** The input of the latest read. A newer one waits until that read has ended. */
  const askedInput = shallowRef(input())
  const {
    data: view,
    error,
    isLoading,
    refresh: load,
  } = useApiQuery(path, {
    input: () => askedInput.value,
    keepsData: true,
    isManual: true,
  })
  let endedAtMs = 0

  function poll(): void {
    const isTooLarge = error.value?.code === 'CLIENT_TOO_LARGE' || (view.value !== undefined && isCostly(view.value))
    if (session.capabilities.live && !isTooLarge) void load()
  }

  watch([input, isLoading], ([newInput, isReading]) => isReading || (askedInput.value = newInput))
  watch(isLoading, () => (endedAtMs = nowMs.value))
  pauseWhenHidden(watch(() => JSON.stringify(askedInput.value), load, { immediate: true }))
  refreshWhenStale(() => endedAtMs, session.remote === undefined ? LOCAL_REFRESH_MS : REMOTE_REFRESH_MS, poll)
  provideCommands(
    [{ id: 'stores.refresh', title: () => t('stores.refresh'), group: 'view', run: load }],
    () => session.capabilities.live,
  )
  return { view, error, load }
}
