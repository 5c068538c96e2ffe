<script setup lang="ts">
import { computed, onBeforeUnmount, useTemplateRef } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { entityAddress, formatEntityParam, type Entity } from '#renderer/services/entity'
import { hideHoverCard, showHoverCard } from '#renderer/services/hover-card'
import { entityLabel } from '#renderer/services/messages/entity-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import StoreBadge from '../nodes/StoreBadge.vue'

/**
 * A link to an entity such as a store or region. Hovering shows a card, a click opens the inspector, and Ctrl or Cmd +
 * click opens the entity's screen. A store opens its screen at any click, as its badge does.
 */
const { entity, label } = defineProps<{
  entity: Entity
  label?: string | undefined
}>()

const router = useRouter()
const route = useRoute()
const overview = useOverviewStore()
const link = useTemplateRef<HTMLElement>('link')

const text = computed(() => label ?? entityLabel(entity, overview.overview))
const address = computed(() => router.resolve(entityAddress(entity)).href)

function onClick(event: MouseEvent): void {
  // Do not select the surrounding row.
  event.stopPropagation()
  if (link.value) hideHoverCard(link.value)
  if (event.ctrlKey || event.metaKey || entity.kind === 'store') void router.push(entityAddress(entity))
  else void router.push({ path: route.path, query: { ...route.query, inspect: formatEntityParam(entity) } })
}

onBeforeUnmount(() => {
  if (link.value) hideHoverCard(link.value)
})
</script>

<template>
  <a
    ref="link"
    class="chip mono one-line inline-row small"
    :class="entity.kind"
    :href="address"
    :aria-current="route.query['inspect'] === formatEntityParam(entity) || undefined"
    @click.prevent="onClick"
    @dblclick.stop
    @pointerenter="link && showHoverCard(entity, link)"
    @pointerleave="link && hideHoverCard(link)"
  >
    <StoreBadge v-if="entity.kind === 'store' && label === undefined" :store-id="entity.storeId" plain />
    <template v-else>{{ text }}</template>
  </a>
</template>

<style scoped>
.chip {
  justify-self: start;
  max-width: 100%;
  height: 20px;
  padding: 0 5px;
  border: 1px solid var(--color-line);
  border-radius: var(--radius-small);
  background: var(--color-surface);
  color: var(--color-text);
  line-height: 18px;
  vertical-align: middle;
  cursor: default;
}

.chip:has(> .store-mark) {
  padding: 0;
  overflow: visible;
  border-color: transparent;
  background: none;
}

.chip:hover {
  border-color: var(--color-line-strong);
}

.chip[aria-current] {
  border-color: var(--color-accent);
}
</style>
