import { computed, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { LatestRequest } from '#renderer/services/connection/latest-request'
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
export function useStoreRead<Input, View>(
  input: () => Input,
  read: (input: Input) => Promise<View>,
  isCostly: (view: View) => boolean = () => false,
) {
  const { t } = useI18n()
  const session = useSessionStore()
  const nowMs = useHostNowMs()
  const request = new LatestRequest()
  const view = shallowRef<View>()
  const inputKey = computed(() => JSON.stringify(input()))
  let endedAtMs = 0

  async function load(): Promise<void> {
    if (request.isLoading.value) return
    const askedKey = inputKey.value
    await request.load(read(input()), (answer) => (view.value = answer))
    endedAtMs = nowMs.value
    if (askedKey !== inputKey.value) await load()
  }

  function poll(): void {
    const isTooLarge =
      request.error.value?.code === 'CLIENT_TOO_LARGE' || (view.value !== undefined && isCostly(view.value))
    if (!session.neverChanges && !isTooLarge) void load()
  }

  pauseWhenHidden(watch(inputKey, load, { immediate: true }))
  refreshWhenStale(() => endedAtMs, session.remote === undefined ? LOCAL_REFRESH_MS : REMOTE_REFRESH_MS, poll)
  provideCommands(
    [{ id: 'stores.refresh', title: () => t('stores.refresh'), group: 'view', run: load }],
    () => !session.neverChanges,
  )
  return { view, error: request.error, load }
}
