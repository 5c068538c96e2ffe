<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRoute } from 'vue-router'
import { groupBy } from '#base/collections'
import { healthOf } from '#renderer/parts/nodes/cluster-picture'
import { useEngineNodes, type EngineNode } from '#renderer/parts/nodes/engine-nodes'
import NodeConditionBadge from '#renderer/parts/nodes/NodeConditionBadge.vue'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { useClusterPicture } from '#renderer/parts/nodes/use-cluster-picture'
import { formatCount } from '#renderer/ui/format'
import { moveFocusInList } from '#renderer/ui/move-focus'
import { sameViewOn } from './store-tabs'

/** Lists the nodes by role. The whole list is a single tab stop. */
const { selectedId } = defineProps<{ selectedId: number | undefined }>()

const { t, locale } = useI18n()
const route = useRoute()
const { stores, coordinators } = useEngineNodes()
const picture = useClusterPicture()

function rowOf(node: EngineNode) {
  const isSame = ({ nodeId }: { nodeId: number }) => nodeId === node.nodeId
  const store = picture.value.stores.find(isSame)
  const pictured = store ?? picture.value.coordinators.find(isSame)
  const condition = pictured === undefined ? 'unknown' : healthOf(pictured, picture.value)
  const count = condition === 'unknown' ? undefined : store?.view?.regionCount
  const regions = count === undefined ? '' : t('stores.regions', { count: formatCount(count, locale.value) }, count)
  return { ...node, condition, regions }
}

const groups = computed(() => groupBy([...stores.value, ...coordinators.value].map(rowOf), ({ role }) => role))
const tabStopId = computed(() => selectedId ?? stores.value[0]?.nodeId)
</script>

<template>
  <nav class="stack one-column gap-half rigid scroll" :aria-label="t('storage.nodes')" @keydown="moveFocusInList">
    <template v-for="[role, nodes] in groups" :key="role">
      <p class="row spread small quiet">
        {{ t(`stores.group.${role}`) }} <span class="numbers">{{ nodes.length }}</span>
      </p>
      <RouterLink
        v-for="{ nodeId, label, condition, regions } in nodes"
        :key="nodeId"
        class="row spread wrap nowrap"
        :to="sameViewOn(nodeId, route.query)"
        :aria-current="nodeId === selectedId ? 'page' : undefined"
        :tabindex="nodeId === tabStopId ? 0 : -1"
      >
        <span v-if="role === 'coordinator'" class="medium">{{ label }}</span>
        <StoreBadge v-else :store-id="nodeId" plain />
        <NodeConditionBadge class="small" :condition />
        <span v-if="regions" class="full-width small quiet numbers">{{ regions }}</span>
      </RouterLink>
    </template>
  </nav>
</template>

<style scoped>
nav {
  align-content: start;
  width: 152px;
  padding: 0 0 20px 15px;
}

p {
  padding: 8px 10px 4px;
}

a {
  gap: 2px var(--space-1);
  padding: 6px 10px;
  border-radius: var(--radius-large);
  outline-offset: -2px;
}

a:hover {
  background: var(--color-hover);
}

a[aria-current] {
  background: var(--color-selected);
}
</style>
