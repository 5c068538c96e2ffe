import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isList, type TextValue } from '#locales/text'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import {
  compareRegionMetadata,
  type MetadataCell,
  type MetadataFormatters,
  type MetadataRow,
} from '#tools/inspection/regions/common/region-metadata'
import type { RegionDetail, ReplicaFields } from '#tools/inspection/regions/region-detail'
import type { FieldRow } from '../field-row'

/** Returns the formatters for a region's stores, key range and raw engine. */
export function useMetadataFormatters(): MetadataFormatters {
  const overview = useOverviewStore()
  const session = useSessionStore()
  const formatKeys = useRegionKeysText()
  const engineName = useEngineName()
  return {
    store: overview.storeName,
    keys: (keys, { startKey, endKey }) => formatKeys(keys ?? { from: startKey, to: endKey }, 'short'),
    get rawEngine() {
      // One name is used for all replicas, so give none if stores can have different engines.
      if (session.view?.nodes.some(({ engine }) => engine !== undefined)) return undefined
      // DingoDB runs the engine named in a region's definition. Our own nodes in another program do not report theirs.
      const title = !session.capabilities.ownNodes ? 'rocksdb' : session.view?.engine
      return title === undefined ? undefined : engineName(title)
    },
  }
}

/** Compares the nodes' reports about a region, and translates its fields into the user's language. */
export function useRegionMetadata(detail: () => RegionDetail) {
  const { t } = useI18n()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const formatters = useMetadataFormatters()
  const heartbeatAge = useHeartbeatAge()
  const metadata = computed(() => compareRegionMetadata(detail(), formatters))

  /** Translates a cell's value. A list names peers rather than sentences, so it is joined with commas. */
  function formatValue(value: TextValue): string {
    return isList(value) ? value.map(formatValue).join(', ') : translateText(t, value)
  }
  function cellOf({ field }: MetadataRow, cell: MetadataCell | undefined, fields: ReplicaFields | undefined) {
    const storeId = field === 'leader' ? fields?.leaderStoreId : undefined
    return cell && { text: formatValue(cell.value), differs: cell.differs, storeId }
  }

  function sharedOf({ field, shared }: MetadataRow): FieldRow['shared'] {
    if (shared === undefined) return undefined
    const { stores, leaderStoreId } = metadata.value
    if (field === 'leader' && leaderStoreId !== undefined) return { text: '', storeIds: [leaderStoreId] }
    if (field === 'peers' && !session.folders && stores.every(({ role }) => role === 'voter')) {
      const text = stores.length > 1 ? t('regions.fields.allVote') : ''
      return { text, storeIds: stores.map(({ storeId }) => storeId) }
    }
    return { text: formatValue(shared) }
  }

  function lastReportOf(storeId: number) {
    const store = overview.storesById.get(storeId)
    const ageMs = overview.heartbeatAgeOf(store)
    if (ageMs === undefined) return undefined
    return { text: heartbeatAge(ageMs), differs: store?.state !== 'STORE_NORMAL' }
  }

  const rows = computed<readonly FieldRow[]>(() => {
    const { coordinator, replicas } = detail()
    const comparedRows = metadata.value.fields.map((row) => ({
      label: translateText(t, row.label),
      shared: sharedOf(row),
      coordinator: cellOf(row, row.coordinator, coordinator),
      stores: row.stores.map((cell, index) => cellOf(row, cell, replicas[index]?.fields)),
    }))
    if (session.folders) return comparedRows
    return [
      ...comparedRows,
      { label: t('regions.fields.lastReport'), stores: replicas.map(({ storeId }) => lastReportOf(storeId)) },
    ]
  })
  return { metadata, rows }
}
