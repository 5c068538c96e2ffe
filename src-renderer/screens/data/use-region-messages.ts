import { roleOfStore } from '#database/model/store'
import { isRead, type RegionRows } from '#renderer/parts/tables/region-rows'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount } from '#renderer/ui/format'

/** Returns functions that describe the regions in the list of rows: their headings, row counts, and why rows are missing. */
export function useRegionMessages(regions: () => TableRegions) {
  const { t, locale } = useClusterI18n()
  const rowsStore = useRowsStore()
  const overview = useOverviewStore()
  const session = useSessionStore()

  const segmentOf = ({ regionId }: RegionRows) => regions().segmentOf(regionId)
  const leaderOf = (region: RegionRows) => segmentOf(region)?.leaderStoreId
  const silentStoreOf = (region: RegionRows) => {
    const segment = segmentOf(region)
    return segment && regions().silentStoreOf(segment)
  }

  function headingText(region: RegionRows): string {
    if (session.folders && leaderOf(region) === undefined) return t('folders.why.absent')
    const store = silentStoreOf(region)
    const hasRows = region.rows.length > 0
    if (store !== undefined) {
      if (session.capabilities.recorded) return t('data.storeWasSilent', { store })
      return t(hasRows ? 'data.storeSilentRows' : 'regionErrors.storeSilent', { store })
    }
    const segment = segmentOf(region)
    if (segment === undefined || leaderOf(region) === undefined)
      return t(hasRows ? 'data.noLeaderRows' : 'data.noLeader')
    return regions().keysSentence(segment)
  }

  function restText(region: RegionRows): string {
    if (rowsStore.canRead(region.regionId)) return '…'
    if (session.capabilities.recorded) return t(session.folders ? 'problem.rows-missing.label' : 'data.notSaved')
    return t(silentStoreOf(region) === undefined ? 'data.waitsForLeader' : 'data.waitsForStore')
  }

  function whyNotRead(region: RegionRows, why: string): string {
    const store = silentStoreOf(region)
    return store === undefined ? t('data.notRead', { why }) : t('regionErrors.storeSilent', { store })
  }

  function countText(region: RegionRows): string {
    const role = roleOfStore(overview.storesById.get(segmentOf(region)?.storeIds[0] ?? 0) ?? {})
    if (role === 'index') return t('data.vectorsNotListed')
    if (role === 'document') return t('data.documentsNotListed')
    if (rowsStore.filter !== undefined && !isRead(region)) return ''
    const exact = isRead(region) ? region.rows.length : rowsStore.counts?.get(region.regionId)
    const count = exact ?? (rowsStore.counts ? undefined : segmentOf(region)?.keyCount)
    if (count === undefined) return ''
    return t(exact === undefined ? 'data.aboutRows' : 'data.rows', { count: formatCount(count, locale.value) }, count)
  }

  return { leaderOf, headingText, restText, whyNotRead, countText }
}
