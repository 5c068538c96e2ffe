<script setup lang="ts">
import { Check } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { textOfBytes } from '#base/strings/visible-text'
import { rowOfKeyText } from '#database/model/keys/store-key'
import { caseOf } from '#database/tracing/common/stage-case'
import type { StageEvent } from '#database/tracing/stage-event'
import { batchOfStage, type BatchOperation } from '#renderer/parts/debugger/variables/raw-batch'
import { truncateValue } from '#renderer/parts/diagram/live-messages'
import { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import { tracedKeyOf } from '#renderer/services/live/traced-values'
import type { InsideView } from './use-inside-view'

/** The batch that a raw engine writes for the request, or the row that it reads. */
const { view, isShared } = defineProps<{
  view: InsideView
  /** Whether this is the raw engine of the store, and not that of MemEngine. */
  isShared?: boolean
  /** Whether to show nothing while the request has no work for the raw engine. */
  isFolded?: boolean
}>()

const { t } = useI18n()
const rowFormatter = useTracedRows()
const MAX_LINES = 3

const stage = computed(() => {
  if (isShared && view.engine.value === 'memory') return undefined
  const { reachedStages, passedStages, now } = view.visit.value
  const hasBegun = (event: StageEvent) => passedStages.includes(event) || now?.stage.startsWith('rawEngine.') === true
  return reachedStages.findLast((event) => /^rawEngine\.(write|get)$/.test(event.stage) && hasBegun(event))
})
const isDone = computed(() =>
  view.visit.value.passedStages.some((event) => event === stage.value && event.error === undefined),
)
const isNow = computed(() => !isDone.value || view.visit.value.now === stage.value)

function withTableName(row: string): string {
  const table = view.region.value?.tableName
  return table === undefined ? truncateValue(row) : `${table}/${truncateValue(row)}`
}

function operationLine({ family, kind, key, value = '' }: BatchOperation) {
  // Without Raft, this record counts batches instead of log entries.
  const meaning = kind === 'appliedIndex' && view.engine.value !== 'raft' ? 'saved' : kind
  const text = t(`inside.operation.${meaning}`, {
    store: view.name.value,
    region: view.regionId.value,
    key: family === 'meta' ? key : withTableName(rowFormatter.keyOf(key)),
    value: truncateValue(rowFormatter.textOf(key, value)),
  })
  const { now } = view.visit.value
  const isWaiting = now?.stage === 'rawEngine.columnFamily' && now.cause.parameters['family'] !== family
  return { family, text, isMarked: isNow.value && !isWaiting }
}

function describeWrite(writeStage: StageEvent) {
  const { operations, count } = batchOfStage(writeStage)
  // Always show the last operation: it writes the region's record, and is the most informative.
  const shown = count > MAX_LINES ? [...operations.slice(0, MAX_LINES - 1), ...operations.slice(-1)] : operations
  return { title: t('inside.batch', { store: view.name.value, count }, count), lines: shown.map(operationLine) }
}

function describeRead({ after: [found], cause }: StageEvent) {
  const { summary, stages = [] } = view.request.value ?? {}
  if (caseOf({ cause }) === 'transactional') {
    const lines = (['lock', 'write'] as const).map((family) => ({
      family,
      text: t(`inside.lookUp.${family}`),
      isMarked: isNow.value,
    }))
    return { title: t('inside.snapshot'), lines }
  }
  const key = withTableName(rowOfKeyText(summary?.key ?? ''))
  const value = found?.type === 'bytes' ? rowFormatter.textOf(tracedKeyOf(stages), textOfBytes(found.bytes)) : undefined
  const outcome = !isDone.value || found === undefined ? 'seeks' : value === undefined ? 'missing' : 'found'
  const text = t(`inside.read.${outcome}`, {
    store: view.name.value,
    region: view.regionId.value,
    key,
    value: truncateValue(value ?? ''),
  })
  return { title: t('inside.newest'), lines: [{ family: 'default', text, isMarked: true }] }
}

/** Describes the raw engine's column families, for when the request has no work for it. */
function describeFamilies() {
  const families = isShared ? (['default', 'meta'] as const) : (['default'] as const)
  const lines = families.map((family) => ({ family, text: t(`inside.family.${family}`), isMarked: false }))
  return { title: t('inside.families'), lines }
}

const workDescription = computed(() => {
  if (stage.value === undefined) return describeFamilies()
  return stage.value.stage === 'rawEngine.get' ? describeRead(stage.value) : describeWrite(stage.value)
})
</script>

<template>
  <div v-if="stage || !isFolded" class="work" :class="{ idle: !stage, narrow: !isShared }">
    <p class="row gap-1 heavy">
      <Check v-if="isDone" class="rigid" :size="12" :stroke-width="2.6" aria-hidden="true" />{{ workDescription.title }}
    </p>
    <dl class="stack">
      <template v-for="({ family, text, isMarked }, at) in workDescription.lines" :key="at">
        <dt>{{ family }}</dt>
        <dd class="breaks" :class="{ marked: isMarked }">{{ text }}</dd>
      </template>
    </dl>
  </div>
</template>

<style scoped>
.work {
  padding: calc(var(--box-padding) - 1px) 9px;
  border-radius: 9px;
  background: var(--color-canvas);
}

p,
dd {
  color: var(--color-text);
}

dl {
  grid-template-columns: auto 1fr;
  gap: 1px 10px;
  margin-top: 2px;
}

/* Two columns would break the keys inside their words. */
.narrow dl {
  display: block;
}

.narrow dt {
  float: left;
  clear: left;
  margin-right: 6px;
}

.idle p,
.idle dd {
  color: inherit;
}

.marked {
  color: var(--color-done-by-person);
  font-weight: 620;
}
</style>
