import { useI18n } from 'vue-i18n'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useEventMessages } from '#renderer/services/messages/event-messages'
import { formatCount, formatMeasurement } from '#renderer/ui/format'
import type { HeatGroup, HeatMap, HeatMark, HeatMeasure } from '#tools/inspection/heat-map/common/heat-map'

/** Provides functions that describe the rows, rates and marks of a heat map. */
export function useHeatMessages() {
  const { t, locale } = useI18n()
  const describeEvent = useEventMessages()
  const keysText = useRegionKeysText()
  const formatNumber = (value: number) =>
    (Number.isInteger(value) ? formatCount : formatMeasurement)(value, locale.value)
  const groupOf = ({ groups }: HeatMap, row: number) =>
    groups.find(({ firstRow, rowCount }) => row >= firstRow && row < firstRow + rowCount)
  const tableNameOf = (group: HeatGroup | undefined) =>
    group === undefined || group.tableName === '' ? t('heatMap.noTable') : group.tableName
  const regionsText = (regionId: number, count: number) =>
    count > 1 ? t('heatMap.regions', { region: regionId, count: formatNumber(count - 1) }) : `R${regionId}`

  return {
    formatNumber,
    /** Returns a short name for the axis, such as `people +2`. */
    table: (group: HeatGroup | undefined) =>
      group !== undefined && group.tableCount > 1
        ? `${tableNameOf(group)} +${formatNumber(group.tableCount - 1)}`
        : tableNameOf(group),
    tableOfRow(map: HeatMap, row: number): string {
      const group = groupOf(map, row)
      // Only a group's last row can hold other tables, because a row that starts in another table starts a new group.
      const otherTableCount = group === undefined || group === groupOf(map, row + 1) ? 0 : group.tableCount - 1
      return otherTableCount > 0
        ? t('heatMap.moreTables', { table: tableNameOf(group), count: formatNumber(otherTableCount) }, otherTableCount)
        : tableNameOf(group)
    },
    /** Names the region whose load a row shows, or says that it is the busiest of several. */
    regionOfRow(map: HeatMap, row: number): string {
      const { regionId = 0, regionCount = 1 } = map.rows[row] ?? {}
      return regionCount > 1 ? t('heatMap.busiestOf', { count: formatNumber(regionCount) }) : regionsText(regionId, 1)
    },
    /** Formats a rate, such as `12 writes per second`. A negative value means unknown. */
    rate: (measure: HeatMeasure, value: number) =>
      value < 0
        ? t('heatMap.unknown')
        : t(`heatMap.rate.${measure}`, { figure: formatNumber(value) }, value === 1 ? 1 : 2),
    /** Describes the keys of a row, such as `m to p`. */
    keysOfRow(map: HeatMap, row: number): string {
      const { label: from = '', isHotKey = false, regionId = 0, regionCount = 1 } = map.rows[row] ?? {}
      if (isHotKey) return t('heatMap.oneKey', { key: from })
      const group = groupOf(map, row)
      const end = row === map.rows.length - 1 && group?.tableCount === 1 ? map.endLabel : ''
      const to = group === groupOf(map, row + 1) ? (map.rows[row + 1]?.label ?? '') : end
      // Hash partitions have no boundaries to name.
      return from === '' && to === '' ? regionsText(regionId, regionCount) : keysText({ from, to }, 'short')
    },
    regionsText,
    /** Describes a change of a region, with the reason, if the cluster reports it. */
    mark(mark: HeatMark): string {
      const sentence = describeEvent(mark)
      return mark.changeCount > 1
        ? t('heatMap.andMore', { sentence, count: formatNumber(mark.changeCount - 1) })
        : sentence
    },
  }
}
