<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import type { FolderView } from '#tools/inspection/folder-source'

/** Lists the open folders of stopped nodes, in place of the nodes of a running cluster. */
defineProps<{ folders: readonly FolderView[] }>()

const { t } = useI18n()
const overview = useOverviewStore()

function regionsText({ nodeId = 0 }: FolderView): string {
  const { leaderCount = 0, regionCount = 0 } = overview.storesById.get(nodeId) ?? {}
  return t('openFolders.givesRows', { used: leaderCount, count: regionCount }, regionCount)
}
</script>

<template>
  <table class="numbers full-width">
    <thead>
      <tr>
        <th scope="col">{{ t('openFolders.first') }}</th>
        <th scope="col">{{ t('openFolders.node') }}</th>
        <th scope="col">{{ t('openFolders.gives') }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="folder in folders" :key="folder.path">
        <td class="mono breaks copyable">{{ folder.path }}</td>
        <template v-if="folder.role === 'store'">
          <td>
            <RouterLink class="accent" :to="`/stores?store=${folder.nodeId}`">{{
              overview.storeName(folder.nodeId ?? 0)
            }}</RouterLink>
          </td>
          <td>{{ regionsText(folder) }}</td>
        </template>
        <template v-else>
          <td>{{ t('openFolders.coordinator') }}</td>
          <td>{{ t('openFolders.givesTables') }}</td>
        </template>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  margin-top: var(--space-6);
  border-spacing: 0;
}

th,
td {
  height: 34px;
  padding: 0 8px;
  text-align: start;
}

th {
  border-bottom: 1px solid var(--color-line);
  color: var(--color-text-muted);
  font-size: var(--text-small);
  font-weight: 400;
}
</style>
