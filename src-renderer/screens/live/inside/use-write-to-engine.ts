import { until } from '@vueuse/core'
import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { rowOfKeyText } from '#database/model/keys/store-key'
import { useStepRequests } from '#renderer/parts/requests/step-request'
import { useTableCreation } from '#renderer/parts/requests/table-creation'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { RequestMoment } from '#renderer/services/live/request-moment'
import { writtenValueOf } from '#renderer/services/live/traced-values'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import type { InsideView } from './use-inside-view'

const EXAMPLE_ROW = { key: 'ada', value: 'blue' }

/** Returns the row of a plain-text put, or else an example row: a trace has other rows only in escaped form. */
function rowToRepeat(request: RequestMoment | undefined): typeof EXAMPLE_ROW {
  const key = rowOfKeyText(request?.summary.key ?? '')
  const value = writtenValueOf(request?.stages ?? [])
  const isPlain = request?.summary.operation === 'KvPut' && value !== undefined && !/[\\…]/.test(key + value)
  return isPlain ? { key, value } : EXAMPLE_ROW
}

/** Provides "Write there", which repeats the shown write step by step in a small table on another engine. */
export function useWriteToEngine(view: InsideView) {
  const { t } = useI18n()
  const router = useRouter()
  const client = useApiClient()
  const live = useLiveStore()
  const overview = useOverviewStore()
  const tables = useTablesStore()
  const tracing = useTracingStore()
  const creation = useTableCreation()
  const requests = useStepRequests()
  /** The engine whose table is being prepared. */
  const busyEngine = ref<string>()

  async function ensureTableOn(engine: string): Promise<number> {
    const name = `try_${engine.replaceAll('-', '_')}_${view.name.value.toLowerCase()}`
    const description = { name, engine, replicas: 1, storeId: view.storeId.value }
    await tables.load()
    const tableId =
      tables.defaultTenantTables.find((table) => table.name === name)?.tableId ?? (await creation.create(description))
    // Load the new region now, because its engine decides which phases the write's first step shows.
    await overview.load()
    return tableId
  }

  const showTrace = (trace: string | undefined) =>
    router.replace({ name: 'live', query: { view: 'inside', store: view.chosenStoreId.value, trace } })

  async function write(engine: string): Promise<void> {
    if (busyEngine.value !== undefined) return
    busyEngine.value = engine
    const { key, value } = rowToRepeat(live.shown?.request)
    await runAction(t('inside.writeThere'), async () => {
      // No table can be created while time is paused.
      if (tracing.pauses.length > 0) await client.tracing.continueAll.mutate()
      await until(() => tracing.pauses.length).toBe(0)
      await showTrace(undefined)
      const tableId = await ensureTableOn(engine)
      const traceId = await requests.put({ kind: 'table', tableId, text: key }, new TextEncoder().encode(value))
      await showTrace(traceId)
    })
    busyEngine.value = undefined
  }

  return { busy: busyEngine, write }
}
