<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import type { Definition } from '#renderer/ui/values/definition'
import DefinitionTable from '#renderer/ui/values/DefinitionTable.vue'
import IndexList from './IndexList.vue'
import { useVectorMessages } from './use-vector-messages'
import type { VectorTableInfo } from './vector-text'

/** Shows the definition of a vector table, which replaces the columns in the Structure view. */
const { table, regions } = defineProps<{ table: VectorTableInfo; regions: TableRegions }>()

const { t } = useI18n()
const messages = useVectorMessages()
const definitions = computed(() => {
  const { index } = table
  const { metric, type, hnsw, scalarSchema } = index
  const typeExplanation = type === 'hnsw' || type === 'flat' ? ` · ${t(`vectorData.type.${type}.text`)}` : ''
  const scalarColumnsText = scalarSchema.map((column) => `${column.key} ${column.type}`).join(', ')
  // This program's stores build no index, whichever the table declares.
  const hasIndex = regions.segments.value.every((segment) => segment.index !== undefined)
  const indexText = hasIndex ? messages.formatIndexType(index) + typeExplanation : t('vectorData.structure.noIndex')
  const hnswDefinitions: Definition[] =
    hnsw && hasIndex
      ? [
          { term: t('vectorData.structure.links'), value: t('vectorData.structure.linksText', { count: hnsw.nlinks }) },
          { term: t('vectorData.structure.candidates'), value: String(hnsw.efConstruction) },
        ]
      : []
  return [
    { term: t('vectorData.dimension'), value: messages.formatDimension(index) },
    {
      term: t('vectorData.distance'),
      value: `${t(`vectorData.metric.${metric}.name`)} · ${t(`vectorData.metric.${metric}.text`)}`,
    },
    { term: t('vectorData.index'), value: indexText },
    ...hnswDefinitions,
    { term: t('vectorData.scalars'), value: scalarColumnsText || t('vectorData.structure.anyScalars') },
  ]
})
</script>

<template>
  <div class="stack gap-3">
    <DefinitionTable :definitions />
    <p class="quiet">{{ t('vectorData.structure.regions') }}</p>
    <IndexList :regions :segments="regions.segments.value" />
  </div>
</template>
