<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { formatCount } from '#renderer/ui/format'

/** Shows a one-line warning if tables of the SQL layer may be missing from the list. */
const { t, locale } = useI18n()
const tables = useTablesStore()
const reason = computed(() => {
  const { sqlError, unreadableEntries = 0 } = tables.completeness ?? {}
  if (sqlError !== undefined) return t('data.incomplete.unread', { why: errorMessageOf(t, sqlError) })
  if (unreadableEntries === 0) return undefined
  return t('data.incomplete.entries', { count: formatCount(unreadableEntries, locale.value) }, unreadableEntries)
})
</script>

<template>
  <p v-if="reason" class="incomplete quiet" role="status">{{ reason }}</p>
</template>

<style scoped>
p {
  padding: 0 28px var(--space-2);
}
</style>
