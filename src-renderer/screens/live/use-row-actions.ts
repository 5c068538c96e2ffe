import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { useExampleRow } from '#renderer/parts/requests/example-row'
import { useOwnRequestRoute } from '#renderer/parts/requests/own-request'
import { useStepRequests } from '#renderer/parts/requests/step-request'
import { parseQualifiedKey } from '#renderer/parts/tables/qualified-key'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { entityAddress } from '#renderer/services/entity'
import type { RequestMoment } from '#renderer/services/live/request-moment'
import { tracedKeyOf } from '#renderer/services/live/traced-values'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import type { LiveRegion } from './use-live-region'

/** Returns the reads and writes that the user can start from the Live screen. */
export function useRowActions(region: Pick<LiveRegion, 'tile'>, shownRequest: () => RequestMoment | undefined) {
  const { t } = useI18n()
  const router = useRouter()
  const { keyspace } = useApiClient()
  const stepRequests = useStepRequests()
  const tables = useTablesStore()
  const ownRequestForm = useOwnRequestRoute()
  const exampleRow = useExampleRow()

  let isWriting = false

  /** Shows a traced request on the Live screen, and keeps the chosen view. */
  const show = (trace: string) =>
    router.replace({ name: 'live', query: { view: router.currentRoute.value.query['view'], trace } })

  async function shownKeyBytes(): Promise<Uint8Array> {
    const { summary, stages = [] } = shownRequest() ?? {}
    // Prefer the traced bytes, because the displayed name of a row with columns or a binary key is not its key.
    const tracedKey = tracedKeyOf(stages)
    const bytes = tracedKey?.startsWith('\\x') === true ? hexToBytes(tracedKey) : undefined
    if (bytes !== undefined && region.tile.value?.tableId === undefined) return bytes
    await tables.load()
    const [key] = parseQualifiedKey(summary?.key ?? '', tables.tables)
    if (key === undefined) throw new Error(t('live.tableGone'))
    return bytes ?? (await keyspace.resolve.query({ key })).bytes
  }

  async function writeToRegion(): Promise<void> {
    const tile = region.tile.value
    const trace = await (tile === undefined ? exampleRow.writeToExampleTable() : exampleRow.writeToRegion(tile))
    // If no example row fits the region, open the form for the user's own request.
    await (trace === undefined ? ownRequestForm.open() : show(trace))
  }

  async function write(): Promise<void> {
    // Ignore a second click, because its request would stay paused behind the first one.
    if (isWriting) return
    isWriting = true
    await runAction(t('learn.write'), writeToRegion)
    isWriting = false
  }

  const readShownKey = () =>
    runAction(t('live.readIt'), async () => {
      await show(await stepRequests.get(await shownKeyBytes()))
    })

  return {
    show,
    openRequestForm: () => ownRequestForm.open(),
    write,
    readShownKey,
    openShownKey: () =>
      runAction(t('live.openInData'), async () => {
        await router.push(entityAddress({ kind: 'key', hex: bytesToHex(await shownKeyBytes()) }))
      }),
  }
}
