<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { StageEvent } from '#database/tracing/stage-event'
import { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import { tracedKeyOf, writtenValueOf } from '#renderer/services/live/traced-values'
import { parseJsonTree } from '#renderer/ui/values/json-tree'
import { readableJsonOf } from './readable-data'
import StageDatumView from './StageDatumView.vue'
import { tracedKey } from './traced-key'
import { useStageDetail } from './use-stage-detail'

/** Shows the input and output data of a stage, as fields or bytes. */
const { stage, stages } = defineProps<{
  stage: StageEvent | undefined
  /** All stages of the request. */
  stages: readonly StageEvent[]
}>()

const { t } = useI18n()
const stageDetail = useStageDetail(() => stage)
/** The request's key, which is highlighted in the data. */
const requestKey = computed(() => tracedKey(stages))
const rowFormatter = useTracedRows()
/** The request's first row, which the data of many stages does not contain. */
const rowLabel = computed(() => {
  const rowKey = tracedKeyOf(stages)
  if (rowKey === undefined) return undefined
  const keyText = rowFormatter.keyOf(rowKey)
  const value = writtenValueOf(stages)
  return value === undefined ? keyText : t('logEntry.row', { key: keyText, value: rowFormatter.textOf(rowKey, value) })
})
function dataOf(id: 'before' | 'after') {
  const event = stageDetail.value
  const rowKey = tracedKeyOf(stages)
  return event?.[id].map((datum) => ({ datum, json: readableJsonOf(datum, event, rowKey, rowFormatter) })) ?? []
}
const treesBefore = computed(() =>
  dataOf('before').flatMap(({ json }) => (json === undefined ? [] : (parseJsonTree(json) ?? []))),
)
const sections = computed(() =>
  (['before', 'after'] as const).map((id) => ({ id, data: dataOf(id) })).filter(({ data }) => data.length > 0),
)
</script>

<template>
  <section class="variables stack gap-3" :aria-label="t('tracing.variables.label')">
    <p v-if="sections.length === 0">{{ t('live.noData') }}</p>
    <p v-else-if="rowLabel" class="one-line heavy copyable" :title="rowLabel">{{ rowLabel }}</p>
    <div v-for="{ id, data } in sections" :key="id" class="shrinkable">
      <h3 class="small quiet">{{ t(`tracing.variables.${id}`, { count: data.length }) }}</h3>
      <StageDatumView
        v-for="({ datum, json }, at) in data"
        :key="`${stage?.nodeId}.${stage?.sequence}-${id}-${at}`"
        :datum
        :readable-json="json"
        :traced-key="requestKey"
        :before="id === 'after' ? treesBefore : []"
      />
    </div>
  </section>
</template>

<style scoped>
h3 {
  padding-bottom: var(--space-1);
}
</style>
