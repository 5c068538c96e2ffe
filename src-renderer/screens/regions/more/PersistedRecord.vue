<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { bytesToHex } from '../../../../src-main/shared/hex'
import type { RegionDetail } from '../../../../src-main/inspection/region-detail'
import { useOverviewStore } from '../../../services/overview-store'
import Card from '../../../ui/Card.vue'
import { formatBytes } from '../../../ui/format'
import HexView from '../../../ui/HexView.vue'
import JsonView from '../../../ui/JsonView.vue'
import SegmentedControl from '../../../ui/SegmentedControl.vue'
import SilentReplicas from './SilentReplicas.vue'

/** The metadata that each replica stores. */
const { detail } = defineProps<{ detail: RegionDetail }>()

const { t, locale } = useI18n()
const overview = useOverviewStore()

const holders = computed(() => detail.replicas.filter(({ record }) => record !== undefined))
const chosenId = ref<string>()
const chosen = computed(
  () => holders.value.find(({ storeId }) => String(storeId) === chosenId.value) ?? holders.value[0],
)
const options = computed(() =>
  holders.value.map(({ storeId }) => ({
    value: String(storeId),
    label: overview.storeName(storeId),
  })),
)
const isSame = computed(() => {
  const records = new Set(holders.value.map(({ record }) => (record === undefined ? '' : bytesToHex(record.bytes))))
  return records.size <= 1
})
const storeId = computed({
  get: () => String(chosen.value?.storeId ?? ''),
  set: (store) => (chosenId.value = store),
})
</script>

<template>
  <div class="stack gap-3">
    <SilentReplicas
      :replicas="detail.replicas.filter(({ record, error }) => record === undefined && error !== undefined)"
    />
    <p v-if="chosen?.record === undefined" class="quiet">{{ t('regions.more.record.none') }}</p>
    <template v-else>
      <div class="choice row wrap">
        <SegmentedControl v-model="storeId" :label="t('regions.more.record.replica')" :options />
        <span v-if="holders.length > 1" class="quiet">{{
          t(isSame ? 'regions.more.record.same' : 'regions.more.record.notSame')
        }}</span>
      </div>
      <div class="sides stack gap-3">
        <Card :title="t('regions.more.record.decoded')" note="store_internal.Region">
          <div class="padded"><JsonView :key="storeId" :json="chosen.record.json" :depth="4" /></div>
        </Card>
        <Card :title="t('regions.more.record.bytes')" :note="formatBytes(chosen.record.bytes.length, locale)">
          <div class="padded">
            <p class="key row wrap gap-2">
              <span class="quiet">{{ t('regions.more.record.key') }}</span>
              <code class="small copyable">{{ chosen.record.key }}</code>
            </p>
            <HexView :bytes="chosen.record.bytes" :label="t('regions.more.record.bytes')" :most-rows="24" />
          </div>
        </Card>
      </div>
    </template>
  </div>
</template>

<style scoped>
.padded {
  padding: var(--space-2) var(--space-4) var(--space-3);
}

.choice {
  gap: var(--space-2) var(--space-4);
}

.sides {
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 544px), 1fr));
  align-items: start;
}

.key {
  padding-bottom: var(--space-2);
}
</style>
