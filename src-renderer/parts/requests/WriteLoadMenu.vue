<script setup lang="ts">
import { ChevronDown, Gauge } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from '#renderer/services/stores/session-store'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { loadChoices, useWriteLoad } from './write-load'

/** The menu that starts, changes and stops the write load. It is hidden for a cluster that this program does not run. */
const { tableId, refusal } = defineProps<{
  /** The table that receives the load. */
  tableId?: number | undefined
  /** The reason why no load can start, if there is one. */
  refusal?: string | undefined
}>()

const { t } = useI18n()
const session = useSessionStore()
const load = useWriteLoad(() => tableId)

const label = computed(() => t('live.loadIs', { rate: t(`live.load.${load.value}`) }))
const hint = computed(() => {
  const table = session.view?.writeLoad?.tableName
  return table === undefined ? t('metrics.loadHint') : t('metrics.loadOn', { table })
})
const items = computed(() =>
  loadChoices.map((choice) => ({
    id: choice,
    label: t(`live.load.${choice}`),
    note: choice === 'off' ? undefined : t(`metrics.loadNote.${choice}`),
    separated: choice === 'steady' || choice === 'even',
    disabledReason: choice === 'off' ? undefined : refusal,
    run: () => (load.value = choice),
  })),
)
</script>

<template>
  <span v-if="!session.remote" class="write-load inline-row" :class="{ on: load !== 'off' }" :title="hint">
    <DropdownMenu :label :items>
      <Gauge :size="15" aria-hidden="true" /><slot :load>{{ label }}<ChevronDown :size="12" aria-hidden="true" /></slot>
    </DropdownMenu>
  </span>
</template>

<style scoped>
.write-load :deep(.menu-button) {
  gap: 7px;
  height: 30px;
  padding: 0 10px;
  background: var(--color-hover);
  font-size: 12.5px;
}

.on :deep(.menu-button) {
  color: var(--color-done-by-person);
}
</style>
