<script setup lang="ts">
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatCount } from '#renderer/ui/format'
import { useFolderDamage } from '../use-folder-damage'
import WaitReason from '../WaitReason.vue'
import type { FilterScan } from './use-filter-scan'

/** Says how far the filter has got, and why its matches may not be all. */
const { scan, lacksRegions } = defineProps<{
  scan: FilterScan
  /** Whether the list has only some regions of the table. */
  lacksRegions: boolean
  /** Whether the user has changed the conditions since, so that the numbers do not belong to them. */
  isEdited: boolean
}>()

const { t, locale } = useI18n()
const counted = (id: 'data.where.matches' | 'data.rows' | 'data.where.unread' | 'filter.undecided', count: number) =>
  t(id, { count: formatCount(count, locale.value) }, count)
const overview = useOverviewStore()
const gaps = computed(() => [
  ...(scan.unreadRegions.value > 0 ? [counted('data.where.unread', scan.unreadRegions.value)] : []),
  ...(scan.undecidedRows.value > 0 ? [counted('filter.undecided', scan.undecidedRows.value)] : []),
  ...(lacksRegions ? [t('data.where.someRegions')] : []),
  ...(overview.overview?.folders?.every(({ role }) => role === 'store') ? [t('folders.otherPartitions')] : []),
])
const rowsStore = useRowsStore()
const folderDamage = useFolderDamage(() => rowsStore.filter?.tableId)
/** Whether the source may have lost rows. MissingRows says why. */
const lacksRows = computed(
  () => folderDamage.value !== undefined || rowsStore.regions.some(({ check }) => check?.outcome === 'incomplete'),
)
const state = computed(() => {
  if (scan.hasMore.value) return scan.pause.value ?? 'running'
  return gaps.value.length > 0 || lacksRows.value ? 'incomplete' : 'done'
})
const sentence = computed(() =>
  t(`data.where.state.${state.value}`, {
    matches: counted('data.where.matches', scan.matches.value),
    rows: counted('data.rows', scan.rowsRead.value),
  }),
)

const root = useTemplateRef<HTMLElement>('root')
// The button goes when the scan ends, and would take the focus with it.
watch(scan.hasMore, (hasMore) => {
  if (!hasMore && root.value?.contains(document.activeElement)) root.value.focus()
})
</script>

<template>
  <div ref="root" class="filter-status row gap-2 at-end" tabindex="-1">
    <WaitReason v-if="state === 'running'" />
    <p v-if="isEdited" role="status">{{ t('data.where.notApplied') }}</p>
    <!-- A screen reader would read each number of a running scan. -->
    <p v-else role="status" :aria-busy="state === 'running'" class="numbers" :class="{ quiet: state === 'done' }">
      {{ sentence }} <span v-if="gaps.length > 0" class="alarm">{{ gaps.join(' ') }}</span>
    </p>
    <ActionButton v-if="scan.hasMore.value" class="rigid" @click="state === 'running' ? scan.stop() : scan.resume()">{{
      t(state === 'running' ? 'data.where.stop' : 'data.where.resume')
    }}</ActionButton>
  </div>
</template>
