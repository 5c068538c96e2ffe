<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'

/** Warns that the folders of stopped nodes lack rows of the open table. Its list simply continues after them. */
const { tableId } = defineProps<{
  /** The open table, or undefined for all keys. */
  tableId: number | undefined
}>()

const { t } = useI18n()
const overview = useOverviewStore()
const warning = computed(() => {
  const findings = (overview.overview?.conditions ?? []).flatMap((each) => ('lines' in each ? each : []))
  if (findings.some(({ affectsAllRows }) => affectsAllRows)) return t('folders.damaged.anyRow')
  const tableIds = findings.flatMap((finding) => finding.tableIds ?? [])
  return tableIds.some((id) => id === (tableId ?? id)) ? t('openFolders.lacksRows') : undefined
})
</script>

<template>
  <p v-if="warning" class="alarm" role="alert">
    {{ warning }} <RouterLink class="accent" to="/overview">{{ t('openFolders.showMissing') }}</RouterLink>
  </p>
</template>
