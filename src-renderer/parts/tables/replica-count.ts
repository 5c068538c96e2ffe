import { useI18n } from 'vue-i18n'
import { actualReplicasOf } from '#tools/inspection/common/actual-replicas'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'

/** Returns a function that describes a table's replicas if its regions do not have the number that it asks for. */
export function useActualReplicas(): (detail: TableDetail) => string | undefined {
  const { t } = useI18n()
  return ({ table: { replicas: wanted }, partitions }) => {
    const counts = partitions.map(({ storeIds }) => storeIds.length)
    const actual = actualReplicasOf(wanted, counts)
    if (actual === undefined) return undefined
    const { min, max } = actual
    const replicas = t('data.structure.replicaCount', { count: min === max ? max : `${min}–${max}` }, max)
    return wanted < 1 ? replicas : t('data.structure.wantedReplicas', { replicas, wanted })
  }
}
