import { ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { rowOfKeyText } from '../../../../src-main/shared/store-key'
import { runAction } from '../../../services/commands/run-command'
import { useApiClient } from '../../../services/api-client'
import type { RequestMoment } from '../../../services/request-moment'
import { useStepRequests } from '../../../services/step-request'
import { useTableCreation } from '../../../services/table-creation'
import { useTablesStore } from '../../../services/tables-store'
import { useTracingStore } from '../../../services/tracing-store'
import { writtenValueOf } from '../read-answer'
import type { EnginePart } from './store-parts'

const EXAMPLE_ROW = { key: 'ada', value: 'blue' }

/** The row of a put, if it is plain text. A trace has other rows only in an escaped form. */
function rowToRepeat(request: RequestMoment | undefined): typeof EXAMPLE_ROW {
  const key = rowOfKeyText(request?.summary.key ?? '')
  const value = writtenValueOf(request?.stages ?? [])
  const isPlain = request?.summary.operation === 'KvPut' && value !== undefined && !/[\\…]/.test(key + value)
  return isPlain ? { key, value } : EXAMPLE_ROW
}

/** "Write there": steps through the shown write again, in a small table on another engine. */
export function useWriteThere(shown: () => RequestMoment | undefined) {
  const { t } = useI18n()
  const router = useRouter()
  const client = useApiClient()
  const tables = useTablesStore()
  const tracing = useTracingStore()
  const creation = useTableCreation()
  const requests = useStepRequests()
  /** The engine whose table is being prepared. */
  const busy = ref<EnginePart>()

  async function tableOn(engine: EnginePart): Promise<number> {
    const name = `try_${engine}`
    await tables.load()
    return tables.tables.find((table) => table.name === name)?.tableId ?? creation.create({ name, engine })
  }

  async function write(engine: EnginePart): Promise<void> {
    if (busy.value !== undefined) return
    busy.value = engine
    const { key, value } = rowToRepeat(shown())
    await runAction(t('inside.writeThere'), async () => {
      // No table can be created while time is paused.
      if (tracing.pauses.length > 0) await client.tracing.continueAll.mutate()
      const tableId = await tableOn(engine)
      const trace = await requests.put({ kind: 'table', tableId, text: key }, new TextEncoder().encode(value))
      // The coordinators choose the store of the table, so the view follows the request again.
      await router.replace({ name: 'live', query: { view: 'inside', trace } })
    })
    busy.value = undefined
  }

  return { busy, write }
}
