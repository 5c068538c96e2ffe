<script setup lang="ts">
import { computed, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import ReplicaDialog from '#renderer/parts/regions/ReplicaDialog.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useRovingTabindex } from '#renderer/ui/move-focus'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'

/** Shows which stores have a replica of a region. A replica can be moved to a free store by dragging or keyboard. */
const { detail } = defineProps<{ detail: RegionDetail }>()

const { t } = useI18n()
const overview = useOverviewStore()
const list = useTemplateRef<HTMLElement>('list')
useRovingTabindex(list, 'button')

const stores = computed(() =>
  overview.storesLike(detail.replicas.map(({ storeId }) => storeId)).map(({ storeId }) => {
    const replica = detail.replicas.find((each) => each.storeId === storeId)
    const role = storeId === detail.row.leaderStoreId ? ('leader' as const) : replica?.role
    return { storeId, role }
  }),
)
const hasFreeStore = computed(() => stores.value.some(({ role }) => role === undefined))
/** The store whose replica is being moved. */
const from = ref<number>()
const to = ref<number>()
const isConfirming = ref(false)

const helpText = computed(() => {
  if (from.value !== undefined) return t('regions.change.places.choose', { store: overview.storeName(from.value) })
  return t(hasFreeStore.value ? 'regions.change.places.help' : 'regions.change.noFreeStore')
})

function selectStore(storeId: number): void {
  const isFree = stores.value.find((store) => store.storeId === storeId)?.role === undefined
  if (!isFree) from.value = from.value === storeId || !hasFreeStore.value ? undefined : storeId
  else if (from.value !== undefined) {
    to.value = storeId
    isConfirming.value = true
  }
}

const cancel = createEscapeHandler(
  () => from.value !== undefined,
  () => (from.value = undefined),
)

function endDrag(): void {
  // After a drop, the dialog still needs the source store.
  if (!isConfirming.value) from.value = undefined
}
watch(isConfirming, (isOpen) => {
  if (!isOpen) from.value = undefined
})
</script>

<template>
  <section :aria-label="t('regions.change.places.title')">
    <ul ref="list" class="flex gap-2 wrap" @keydown.esc="cancel">
      <li v-for="{ storeId, role } in stores" :key="storeId">
        <button
          class="row gap-2"
          type="button"
          :aria-pressed="from === storeId"
          :class="{ free: role === undefined, target: from !== undefined && role === undefined }"
          :draggable="role !== undefined && hasFreeStore"
          @click="selectStore(storeId)"
          @dragstart="from = storeId"
          @dragend="endDrag"
          @dragenter="role === undefined && $event.preventDefault()"
          @dragover="role === undefined && $event.preventDefault()"
          @drop.prevent="selectStore(storeId)"
        >
          <StoreBadge :store-id plain />
          {{ t(`regions.change.places.role.${role ?? 'none'}`) }}
        </button>
      </li>
    </ul>
    <p class="quiet pt-2" role="status">{{ helpText }}</p>
    <ReplicaDialog v-model:open="isConfirming" :detail action="move" :suggested="{ from, to }" />
  </section>
</template>

<style scoped>
button {
  min-width: 132px;
  height: 40px;
  padding: 0 var(--space-3);
  border: 1px solid var(--color-line-strong);
  border-radius: var(--radius);
  background: var(--color-surface);
  color: var(--color-text);
}

button[draggable='true'] {
  cursor: grab;
}

button[aria-pressed='true'] {
  border-color: var(--color-accent);
  box-shadow: inset 0 0 0 1px var(--color-accent);
}

.free {
  border-style: dashed;
  background: none;
  color: var(--color-text-muted);
}

.target {
  border-color: var(--color-accent);
}
</style>
