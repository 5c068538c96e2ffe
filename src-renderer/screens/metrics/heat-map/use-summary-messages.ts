import { useI18n } from 'vue-i18n'
import { formatAge, formatCount, formatPeriod, formatList, formatTime } from '#renderer/ui/format'
import { contiguousRangeOf, heatFinding } from '#tools/inspection/heat-map/common/heat-finding'
import type { HotRegion, HeatMap } from '#tools/inspection/heat-map/common/heat-map'

const MAX_NAMES = 3

/** Provides the sentences about a heat map: where the load goes, and when. */
export function useHeatSummaryMessages() {
  const { t, locale } = useI18n()
  const percent = (share: number) => `${formatCount(share * 100, locale.value)}\u00a0%`
  const nameOf = ({ tableName, regionId }: Pick<HotRegion, 'tableName' | 'regionId'>) =>
    tableName === '' ? t('heatSummary.place.region', { region: regionId }) : tableName

  function place(regions: readonly HotRegion[]): string {
    const names = [...new Set(regions.map(nameOf))].sort()
    const { from = '', to = '' } = (names.length === 1 ? contiguousRangeOf(regions) : undefined) ?? {}
    const parameters = { table: names[0], from, to }
    if (from !== '') return t(to === '' ? 'heatSummary.place.from' : 'heatSummary.place.between', parameters)
    if (to !== '') return t('heatSummary.place.before', parameters)
    const moreNames = names.length > MAX_NAMES ? [t('heatSummary.place.more', { count: names.length - MAX_NAMES })] : []
    return formatList([...names.slice(0, MAX_NAMES), ...moreNames], locale.value)
  }

  function describeFinding({ judged: { totals }, measure, source, columns }: HeatMap, isZoomed: boolean): string {
    const finding = heatFinding(totals)
    if (finding.kind === 'too-little' && source === 'remote' && columns.length === 0) return t('heatSummary.noFigures')
    const what = t(`heatSummary.what.${measure}`)
    const commonParameters = {
      what: isZoomed ? t('heatSummary.inView', { what }) : what,
      all: formatCount(totals.regionCount, locale.value),
    }
    if (!('share' in finding)) return t(`heatSummary.finding.${finding.kind}`, commonParameters)
    const share = percent(finding.share)
    if (finding.kind === 'hot-key') {
      const key = t('heatSummary.place.key', { table: nameOf(finding.key), key: finding.key.label })
      return t('heatSummary.finding.hot-key', { ...commonParameters, share, place: key })
    }
    const kind = finding.kind === 'uneven' && finding.count > 1 ? 'hot-regions' : finding.kind
    const where = finding.regions.length > 0 ? place(finding.regions) : formatList(totals.tablesWithHalf, locale.value)
    return t(where === '' ? 'heatSummary.finding.unnamed' : `heatSummary.finding.${kind}`, {
      ...commonParameters,
      share: kind === 'hot-regions' && share === percent(0.5) ? t('heatSummary.half') : share,
      count: formatCount(finding.count, locale.value),
      place: where,
    })
  }

  /** Describes the judged period. A remote cluster gets times of day, as its newest column may be minutes old. */
  function describePeriod({ judged: { fromMs, toMs, isCurrent }, source }: HeatMap): string {
    if (isCurrent && source === 'own') {
      const format = toMs - fromMs < 60_000 ? formatAge : formatPeriod
      return t('heatSummary.recent', { span: format(toMs - fromMs, locale.value) })
    }
    return t('heatSummary.between', { from: formatTime(fromMs, locale.value), to: formatTime(toMs, locale.value) })
  }

  return { describeFinding, describePeriod }
}
