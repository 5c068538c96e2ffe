<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { translateText } from '#renderer/services/messages/translate-text'
import { useFolderDamage } from './use-folder-damage'
import { useVectorRowsStore } from './vectors/vector-rows-store'

/** Says what the list of the open table may lack: rows that are damaged in folders, and what DingoDB does not guarantee. */
const { tableId, hasVectors } = defineProps<{
  /** The open table, or undefined for all keys. */
  tableId: number | undefined
  hasVectors: boolean
}>()

const { t } = useI18n()
const warning = useFolderDamage(() => tableId)
const rows = useRowsStore()
const vectorRows = useVectorRowsStore()
const checks = computed(() => (hasVectors ? [vectorRows] : rows.regions).flatMap(({ check }) => check ?? []))
const notes = computed(
  () => new Set(checks.value.flatMap((check) => check.notes.map((note) => translateText(t, note)))),
)
/** The list shows an error only below the last row, and in one line. */
const damage = computed(() =>
  (hasVectors ? [] : rows.regions)
    .map(({ error }) => error)
    .find((error) => error?.code === 'CLIENT_INCOMPLETE_READ' && error.details['regionIds'] !== undefined),
)
const isDoubtful = computed(() => checks.value.some(({ outcome }) => outcome === 'incomplete'))
</script>

<template>
  <p v-if="warning" class="alarm" role="alert">
    {{ t(warning) }} <RouterLink class="accent" to="/overview">{{ t('openFolders.showMissing') }}</RouterLink>
  </p>
  <ErrorCard v-if="damage" :error="damage" />
  <p v-for="note in notes" :key="note" :class="isDoubtful ? 'alarm' : 'quiet'">{{ note }}</p>
</template>
