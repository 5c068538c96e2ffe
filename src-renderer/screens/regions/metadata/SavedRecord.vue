<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '#base/bytes/hex'
import { formatEpoch } from '#database/model/epoch'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatBytes, formatDateTime } from '#renderer/ui/format'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import TabStrip from '#renderer/ui/TabStrip.vue'
import HexView from '#renderer/ui/values/HexView.vue'
import JsonView from '#renderer/ui/values/JsonView.vue'
import { isReplicaMissing } from '#tools/inspection/regions/common/region-metadata'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import { useMetadataFormatters } from './use-region-metadata'

/** The record that one store has saved about a region, and how it changed. */
const { detail } = defineProps<{ detail: RegionDetail }>()
const storeId = defineModel<number | undefined>('storeId', { required: true })

const { t, locale } = useI18n()
const overview = useOverviewStore()
const formatters = useMetadataFormatters()
const replica = computed(() => detail.replicas.find((each) => each.storeId === storeId.value))
const record = computed(() => replica.value?.record)
const store = computed(() => overview.storeName(storeId.value ?? 0))
const storeOptions = computed(() =>
  detail.replicas.map((each) => ({ value: String(each.storeId), label: overview.storeName(each.storeId) })),
)
const displayMode = ref<'fields' | 'bytes'>('fields')
const tabs = computed(() => [
  { id: 'fields' as const, label: t('regions.record.fields') },
  { id: 'bytes' as const, label: t('regions.record.bytes') },
])
const isFullRecordOpen = ref(false)

const rangeText = computed(() => {
  const { fields, keys, hasNoKeys = false } = replica.value ?? {}
  return fields && (hasNoKeys ? t('regionMetadata.noKeys') : formatters.keys(keys, fields))
})
const lines = computed(() => {
  if (replica.value?.fields === undefined) return []
  const { fields, recordEpoch } = replica.value
  return [
    `state: ${fields.state}`,
    ...(recordEpoch === undefined ? [] : [`record epoch: ${recordEpoch}`]),
    'definition:',
    `  range: ${rangeText.value ?? ''}`,
    `  epoch: ${formatEpoch(fields)}`,
  ]
})
const samenessNote = computed(() => {
  const all = detail.replicas.flatMap((each) => (each.record === undefined ? [] : [bytesToHex(each.record.bytes)]))
  if (all.length < 2) return ''
  return t(new Set(all).size === 1 ? 'regions.record.same' : 'regions.record.notSame')
})

/** The record's states, newest first. Each state change increments the record epoch. */
const stateHistory = computed(() => {
  if (replica.value?.fields === undefined) return []
  const { fields, earlierStates = [], recordEpoch = earlierStates.length } = replica.value
  return [fields.state, ...earlierStates.toReversed()].map((state, age) => ({ state, epoch: recordEpoch - age }))
})
const changeEvents = computed(() => detail.changes.filter((change) => change.storeId === storeId.value).toReversed())
</script>

<template>
  <div class="saved stack gap-3 one-column">
    <SegmentedControl
      v-if="storeOptions.length > 1"
      class="stores wrap self-start"
      :label="t('regions.record.store')"
      :options="storeOptions"
      :model-value="String(storeId)"
      @update:model-value="storeId = Number($event)"
    />
    <header class="row spread gap-2 wrap">
      <h2 class="heavy text-large">{{ t(record ? 'regions.record.saved' : 'regions.record.reported', { store }) }}</h2>
      <TabStrip v-if="record" v-model="displayMode" :tabs :label="t('regions.bytes.showAs')" />
    </header>
    <p v-if="replica?.fields === undefined" class="quiet">
      {{ t(replica && isReplicaMissing(replica) ? 'regions.record.missing' : 'regions.record.silent', { store }) }}
    </p>
    <template v-else>
      <div class="record canvas small copyable" data-place="saved-record">
        <strong v-if="record" class="mono">{{ record.key }}</strong>
        <HexView v-if="record && displayMode === 'bytes'" :bytes="record.bytes" :label="t('regions.record.bytes')" />
        <pre v-else class="mono breaks pre-wrap">{{ lines.join('\n') }}</pre>
      </div>
      <p v-if="!record" class="small quiet">{{ t('regions.record.none') }}</p>
      <p v-else-if="displayMode === 'bytes'" class="small quiet">
        {{ formatBytes(record.bytes.length, locale) }} · {{ samenessNote || 'store_internal.Region' }}
      </p>
      <button v-else class="link small medium" type="button" @click="isFullRecordOpen = true">
        {{ t('regions.record.whole') }}
      </button>

      <template v-if="record || stateHistory.length > 1">
        <h3 class="heavy text-large mt-3">{{ t('regions.record.changes', { store }) }}</h3>
        <ol class="stack gap-1" data-place="record-epochs">
          <li v-for="{ state, epoch } in stateHistory" :key="epoch" class="row spread gap-3">
            <span>{{ state }}</span>
            <span v-if="replica.recordEpoch !== undefined" class="small numbers quiet"
              >{{ t('jobPicture.recordEpoch') }} {{ epoch }}</span
            >
          </li>
        </ol>
      </template>
      <p v-if="record && replica.recordEpoch !== undefined" class="small quiet">{{ t('regions.record.onlyLatest') }}</p>
    </template>
    <details v-if="changeEvents.length > 0" class="small">
      <summary class="link medium">
        {{ t('regions.record.steps', { count: changeEvents.length, store }, changeEvents.length) }}
      </summary>
      <ol>
        <li v-for="({ atMs, event, content, jobId }, at) in changeEvents" :key="at" class="step breaks">
          <p class="row spread gap-2 quiet">
            <time>{{ atMs === undefined ? '–' : formatDateTime(atMs, locale) }}</time>
            <EntityChip v-if="jobId > 0" :entity="{ kind: 'job', jobId }" />
          </p>
          <p>{{ event }}</p>
          <p class="quiet">{{ content }}</p>
        </li>
      </ol>
    </details>
    <ModalDialog
      v-if="record"
      v-model:open="isFullRecordOpen"
      wide
      :title="t('regions.record.wholeTitle', { key: record.key, store })"
    >
      <p v-if="rangeText" class="quiet mb-3">{{ t('regions.record.wholeRange', { keys: rangeText }) }}</p>
      <JsonView :json="record.json" label="store_internal.Region" :depth="4" />
    </ModalDialog>
  </div>
</template>

<style scoped>
.saved {
  padding-left: var(--space-2);
}

.record {
  padding: var(--space-3);
  border-radius: var(--radius-large);
}

.link {
  justify-self: start;
  min-height: 24px;
  color: var(--color-accent);
}

.step {
  padding: var(--space-2) 0;
  border-top: 1px solid var(--color-line);
}
</style>
