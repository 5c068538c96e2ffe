<script setup lang="ts">
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute } from 'vue-router'
import type { Entity } from '../services/entity'
import { hoverTarget } from '../services/hover-card'
import { entityLabel } from '../services/messages/entity-label'
import { useOverviewStore } from '../services/stores/overview-store'
import { formatCount } from '../ui/format'

/** The hover card of an entity chip. It shows only data that is already loaded, and sends no request. */
const { t, locale } = useI18n()
const overview = useOverviewStore()
const route = useRoute()
// Close the card on navigation, because a chip that disappears with its screen gets no `pointerleave` event.
watch(
  () => route.path,
  () => (hoverTarget.value = undefined),
)

const factsOf = (entity: Entity): ReadonlyArray<readonly [string, string]> => {
  const cluster = overview.overview
  switch (entity.kind) {
    case 'store': {
      const store = overview.storesById.get(entity.storeId)
      if (store === undefined) return []
      return [
        [t('inspector.storeId'), String(store.storeId)],
        [t('inspector.serverAddress'), store.serverAddress],
        ['state', store.state],
        [t('inspector.regions'), formatCount(store.regionCount, locale.value)],
        [t('inspector.leaders'), formatCount(store.leaderCount, locale.value)],
      ]
    }
    case 'coordinator': {
      const coordinator = cluster?.coordinators.find(({ nodeId }) => nodeId === entity.nodeId)
      if (coordinator === undefined) return []
      return [
        [t('inspector.nodeId'), String(coordinator.nodeId)],
        [t('inspector.serverAddress'), coordinator.serverAddress],
        [t('inspector.isLeader'), coordinator.isLeader ? t('inspector.yes') : t('inspector.no')],
        ['term', coordinator.term === undefined ? '—' : String(coordinator.term)],
      ]
    }
    case 'region': {
      const tile = cluster?.tiles.find(({ regionId }) => regionId === entity.regionId)
      if (tile === undefined) return []
      const leaderId = overview.leaderOf(tile)
      const store = (storeId: number) => entityLabel({ kind: 'store', storeId }, cluster)
      return [
        ['name', tile.name],
        [t('inspector.table'), tile.tableName ?? '—'],
        ['state', tile.state],
        [t('inspector.leader'), leaderId === undefined ? '—' : store(leaderId)],
        [t('inspector.replicas'), tile.storeIds.map(store).join(' ')],
      ]
    }
    case 'table':
      return [[t('inspector.tableId'), String(entity.tableId)]]
    case 'key':
      return [[t('inspector.key'), `0x${entity.hex}`]]
    case 'entry':
      return [
        [t('inspector.region'), `R${entity.regionId}`],
        [t('inspector.store'), entityLabel({ kind: 'store', storeId: entity.storeId }, cluster)],
      ]
    case 'job':
      return []
  }
}

/** The card's content and place. It is above the chip if there is no room below. */
const card = computed(() => {
  const hoveredChip = hoverTarget.value
  if (hoveredChip === undefined) return undefined
  const chipRect = hoveredChip.element.getBoundingClientRect()
  const isAbove = chipRect.bottom > window.innerHeight - 200
  const left = Math.max(8, Math.min(chipRect.left, window.innerWidth - 328))
  return {
    opensInspector: hoveredChip.entity.kind !== 'store',
    kind: t(`inspector.kind.${hoveredChip.entity.kind}`),
    name: entityLabel(hoveredChip.entity, overview.overview),
    facts: factsOf(hoveredChip.entity),
    style: isAbove
      ? { left: `${left}px`, bottom: `${window.innerHeight - chipRect.top + 6}px` }
      : { left: `${left}px`, top: `${chipRect.bottom + 6}px` },
  }
})
</script>

<template>
  <!-- Screen readers find the same in the inspector. -->
  <div v-if="card" :key="card.name" class="hover-card framed" :style="card.style" aria-hidden="true">
    <p>{{ card.kind }} <strong class="mono">{{ card.name }}</strong></p>
    <dl class="py-1">
      <div v-for="[term, value] in card.facts" :key="term" class="stack gap-2">
        <dt class="small quiet">{{ term }}</dt>
        <dd class="mono one-line small">{{ value }}</dd>
      </div>
    </dl>
    <p v-if="card.opensInspector" class="small quiet">{{ t('shell.chipHelp') }}</p>
  </div>
</template>

<style scoped>
.hover-card {
  position: fixed;
  z-index: 35;
  width: 320px;
  padding: var(--space-2) var(--space-3);
  background: var(--color-raised);
  box-shadow: 0 6px 20px var(--color-shade);
  pointer-events: none;
  animation: appear 1ms 350ms both;
}

@keyframes appear {
  from {
    visibility: hidden;
  }
  to {
    visibility: visible;
  }
}

dl div {
  grid-template-columns: 104px minmax(0, 1fr);
}
</style>
