<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { bytesToHex } from '#base/bytes/hex'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import type { ShownRow } from '#renderer/parts/tables/row-store'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import CopyButton from '#renderer/ui/CopyButton.vue'
import { partFill } from '#renderer/ui/values/key-parts'
import type { KeyPart } from '#tools/inspection/keys/key-view'

/** Shows where a row is stored: the bytes of its key, its region, its stores, and whether it is in memory or in a file. */
const { row, regions, regionId } = defineProps<{
  row: ShownRow
  regions: TableRegions
  regionId: number | undefined
}>()

const MAX_SHOWN_PART_BYTES = 8
const { t } = useI18n()
const client = useApiClient()
const session = useSessionStore()
const overview = useOverviewStore()
/** Whether the nodes can report where they keep a key. DingoDB's nodes cannot. */
const canLocate = computed(() => session.capabilities.inspect && !session.folders)
const segment = computed(() => (regionId === undefined ? undefined : regions.segmentOf(regionId)))
const isInMemEngine = computed(() => regions.detail.value?.table.engine === 'memory')
const keyHex = computed(() => bytesToHex(row.key.bytes))

/** The region's stores, sorted by id so that they keep their positions when the leader changes. */
const storeIds = computed(() => [...(segment.value?.storeIds ?? [])].sort((left, right) => left - right))
/** The row's location in each store's engine. It is undefined for a store that is down, or cannot report one. */
const { data: locations } = useCustomQuery(
  ['inspection.locate'],
  ({ hex, nodeIds }) =>
    Promise.all(
      nodeIds.map(async (nodeId) => {
        const location = await client.inspection.locate
          .query({ nodeId, key: { kind: 'raw', hex } })
          .catch(() => undefined)
        return [nodeId, location?.places.find(({ value }) => value !== undefined)] as const
      }),
    ),
  {
    input: () => (row.value && canLocate.value ? { hex: keyHex.value, nodeIds: storeIds.value } : undefined),
    reloadOn: () => row,
    keepsData: (previous, next) => previous.hex === next.hex,
  },
)

function hexOf({ kind, start, end }: KeyPart): string {
  const bytes = Array.from(row.key.bytes.subarray(start, end), (byte) => byte.toString(16).padStart(2, '0'))
  if (kind === 'partition') return `00 … ${bytes.slice(-2).join(' ')}`
  return bytes.length > MAX_SHOWN_PART_BYTES ? `${bytes.slice(0, MAX_SHOWN_PART_BYTES).join(' ')} …` : bytes.join(' ')
}

const partText = (kind: KeyPart['kind']) => row.key.parts.find((part) => part.kind === kind)?.text
const keySentence = computed(() => {
  const namespace = partText('namespace')
  if (namespace === undefined) return t('data.place.rawKey')
  const key = partText('user') ?? ''
  return t(/[tx]/.test(namespace) ? 'data.place.transactionKey' : 'data.place.tableKey', { key })
})

/** The file in which each store has the row's newest version. `file` is undefined if that version is in memory. */
const storeLocations = computed(() =>
  (locations.value ?? []).flatMap(([storeId, location]) => {
    const lastStep = location?.path.at(-1)
    return lastStep === undefined ? [] : [{ store: overview.storeName(storeId), file: lastStep.file }]
  }),
)
const locationsInFiles = computed(() => storeLocations.value.filter(({ file }) => file !== undefined))
const locationTitle = computed(() => {
  if (locationsInFiles.value.length === 0) return t('data.place.memory')
  return t(locationsInFiles.value.length === storeLocations.value.length ? 'data.place.files' : 'data.place.mixed')
})
</script>

<template>
  <section>
    <h3 class="heavy">{{ t('data.place.title') }}</h3>
    <ol class="stack relative">
      <li>
        <div class="copied row spread">
          <strong>{{ t('data.place.bytes') }}</strong>
          <CopyButton :text="keyHex" :label="t('action.copy')" :done-label="t('action.copied')" />
        </div>
        <div class="bytes mono row wrap" :title="keyHex" data-bytes>
          <span
            v-for="part in row.key.parts"
            :key="part.start"
            class="nowrap"
            :style="{ background: partFill(part.kind) }"
            >{{ hexOf(part) }}</span
          >
        </div>
        <small>{{ keySentence }}</small>
      </li>
      <li v-if="segment">
        <strong
          ><RouterLink :to="`/regions/${segment.regionId}`">{{
            t('data.region', { region: segment.regionId })
          }}</RouterLink></strong
        >
        <small>{{ [row.key.tableName, regions.keysSentence(segment, false)].filter(Boolean).join(', ') }}</small>
      </li>
      <li v-if="segment">
        <strong>{{ t('data.place.stores', { count: storeIds.length }, storeIds.length) }}</strong>
        <div class="stores row wrap">
          <StoreBadge v-for="id in storeIds" :key="id" :store-id="id" />
          <small>{{ regions.storeSentence(segment) }}</small>
        </div>
      </li>
      <li v-if="isInMemEngine">
        <strong>{{ t('data.place.memEngine') }}</strong>
        <small>{{ t('data.place.untilRestart') }}</small>
      </li>
      <li v-else-if="storeLocations.length > 0">
        <strong>{{ locationTitle }}</strong>
        <small v-if="locationsInFiles.length === 0">{{ t('data.place.nextFlush') }}</small>
        <small v-for="{ store: name, file } in locationsInFiles" :key="name" class="mono">{{ name }} {{ file }}</small>
      </li>
    </ol>
    <RouterLink
      v-if="segment && canLocate && !isInMemEngine"
      class="storage medium accent"
      :to="{ name: 'stores', query: { store: segment.leaderStoreId ?? storeIds[0], view: 'files', key: keyHex } }"
      >{{ t('data.place.storage') }}</RouterLink
    >
  </section>
</template>

<style scoped>
h3 {
  padding: 26px 0 14px;
  font-size: var(--text-large);
}

ol {
  gap: 17px;
}

ol::before {
  position: absolute;
  top: 10px;
  bottom: 12px;
  left: 4px;
  width: 2px;
  background: var(--color-line);
  content: '';
}

li {
  position: relative;
  min-width: 0;
  padding-left: 24px;
}

li::before {
  position: absolute;
  top: 5px;
  left: 0;
  width: 10px;
  height: 10px;
  border: 2.5px solid var(--color-text);
  border-radius: 5px;
  background: var(--color-surface);
  content: '';
}

strong a:hover {
  text-decoration: underline;
}

small {
  display: block;
  color: var(--color-text-muted);
  font-size: var(--text-small);
  line-height: 18px;
  overflow-wrap: anywhere;
}

.bytes,
.stores {
  gap: 3px;
}

.stores {
  gap: 6px;
  padding-top: 6px;
}

.bytes > span {
  padding: 3px 6px;
  border-radius: 5px;
  font-size: max(11.5px, var(--text-least));
  line-height: 16px;
}

.copied > button {
  height: 20px;
  padding: 0 6px;
  font-size: var(--text-small);
  font-weight: 500;
}

.bytes {
  padding-top: 6px;
}

.storage {
  display: inline-block;
  margin-top: var(--space-5);
}
</style>
