<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { engineTitle } from '#database/tracing/common/request-engine'
import { useActualReplicas } from '#renderer/parts/tables/replica-count'
import { formatCount } from '#renderer/ui/format'
import JsonView from '#renderer/ui/values/JsonView.vue'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'
import ColumnTable from './ColumnTable.vue'
import PartitionGrid from './PartitionGrid.vue'

/** Shows a table's partitions, columns, indexes and definition. For a vector table, the slot replaces the columns. */
const { detail } = defineProps<{ detail: TableDetail }>()

const { t, locale } = useI18n()
const actualReplicas = useActualReplicas()
const hasKeys = computed(() => detail.table.rowFormat !== 'vectors' && detail.table.rowFormat !== 'documents')
const summaryParts = computed(() => {
  const { schema, tableId, partitions, replicas } = detail.table
  return [
    t('data.structure.partitionCount', { count: formatCount(partitions, locale.value) }, partitions),
    actualReplicas(detail) ?? t('data.structure.replicaCount', { count: replicas }, replicas),
    engineTitle(detail.table.engine),
    `${schema} ${tableId}`,
  ]
})
</script>

<template>
  <div class="structure stack scroll grow-down">
    <p class="quiet">{{ summaryParts.join(' · ') }}</p>
    <slot />
    <section class="stack gap-2 one-column">
      <h3 class="heavy text-large">{{ t('data.structure.partitions') }}</h3>
      <p v-if="hasKeys" class="quiet">
        {{ t(`data.structure.spread.${detail.strategy}`, { count: detail.table.partitions }) }}
      </p>
      <PartitionGrid :partitions="detail.partitions" />
    </section>
    <section v-if="hasKeys" class="stack gap-2 one-column">
      <h3 class="heavy text-large">{{ t('newTable.form.columns') }}</h3>
      <ColumnTable :columns="detail.columns" />
    </section>
    <section v-if="detail.table.indexes.length > 0" class="stack gap-2 one-column">
      <h3 class="heavy text-large">{{ t('data.structure.indexes') }}</h3>
      <p class="indexes flex wrap">
        <RouterLink
          v-for="index in detail.table.indexes"
          :key="index.tableId"
          class="accent"
          :to="`/data/${index.tableId}`"
          >{{ index.name }}</RouterLink
        >
      </p>
    </section>
    <section class="stack gap-2 one-column">
      <h3 class="heavy text-large">{{ t('data.structure.definition') }}</h3>
      <JsonView :json="detail.json" :label="t('data.structure.definition')" />
    </section>
  </div>
</template>

<style scoped>
.structure {
  grid-template-columns: minmax(0, 1fr);
  align-content: start;
  gap: var(--space-6);
  padding: 14px 0 var(--space-6);
}

.quiet {
  max-width: 88ch;
}

.indexes {
  gap: var(--space-1) var(--space-4);
}
</style>
