<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { roleOfStore } from '../../../src-main/shared/model/store'
import { useOverviewStore } from '../../services/overview-store'
import { useTablesStore } from '../../services/tables-store'
import { formatCount } from '../../ui/format'

/** One line if tables of the SQL layer may be missing from the list, and one if "All keys" leaves out vectors or documents. */
const { showsAllKeys } = defineProps<{ showsAllKeys: boolean }>()
const { t, locale } = useI18n()
const tables = useTablesStore()
const reason = computed(() => {
  const { sqlError, unreadableEntries = 0 } = tables.completeness ?? {}
  if (sqlError !== undefined) return t('data.incomplete.unread', { why: sqlError.message })
  if (unreadableEntries === 0) return undefined
  return t('data.incomplete.entries', { count: formatCount(unreadableEntries, locale.value) }, unreadableEntries)
})
const overview = useOverviewStore()
const lacksIndexes = computed(
  () => showsAllKeys && overview.overview?.stores.some((store) => roleOfStore(store) !== 'store') === true,
)
</script>

<template>
  <div v-if="reason || lacksIndexes" class="incomplete quiet" role="status">
    <p v-if="reason">{{ reason }}</p>
    <p v-if="lacksIndexes">{{ t('data.withoutIndexes') }}</p>
  </div>
</template>

<style scoped>
p {
  padding: 0 28px var(--space-2);
}
</style>
