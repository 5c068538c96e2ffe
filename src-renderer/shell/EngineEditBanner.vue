<script setup lang="ts">
// A banner that says that the file of a user's engine has changed, and offers to restart the nodes with it.

import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { shortNodeName } from '#database/model/node-number'
import { runAction } from '../services/commands/run-command'
import { useApiClient } from '../services/connection/api-client'
import { useApiQuery } from '../services/connection/queries'
import { useOverviewStore } from '../services/stores/overview-store'
import ActionButton from '../ui/ActionButton.vue'
import { formatList } from '../ui/format'

const { t, locale } = useI18n()
const client = useApiClient()
const overview = useOverviewStore()
const isRestarting = ref(false)

// A table on MemEngine can be created while the banner is shown.
const query = useApiQuery('nodes.planRestartWithEdit', { reloadOn: () => overview.overview?.regionCount })

const message = computed(() => {
  const plan = query.data.value
  if (plan === undefined) return undefined
  const list = (names: readonly string[]) => formatList(names, locale.value)
  const change = t('engineEdit.changed', { files: list(plan.files), nodes: list(plan.nodeIds.map(shortNodeName)) })
  if (plan.emptiedTables === undefined) return `${change} ${t('engineEdit.mayEmpty')}`
  return plan.emptiedTables.length === 0
    ? change
    : `${change} ${t('engineEdit.empties', { tables: list(plan.emptiedTables) })}`
})

async function restart(): Promise<void> {
  isRestarting.value = true
  await runAction(t('engineEdit.restart'), () => client.nodes.restartWithEdit.mutate())
  isRestarting.value = false
}
</script>

<template>
  <div v-if="message" class="banner row gap-4 spread" role="status">
    <span class="breaks">{{ message }}</span>
    <ActionButton class="rigid" :disabled="isRestarting" @click="restart">{{ t('engineEdit.restart') }}</ActionButton>
  </div>
</template>

<style scoped>
.banner {
  padding: var(--space-2) var(--space-4);
  border-bottom: 1px solid var(--color-line);
  background: var(--color-hover);
}
</style>
