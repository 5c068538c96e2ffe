<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRoute } from 'vue-router'
import { groupBy } from '#base/collections'
import { useEngineNodes } from '#renderer/parts/nodes/engine-nodes'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { moveFocusInList } from '#renderer/ui/move-focus'
import { sameViewOn } from './store-tabs'

/** Lists the nodes by role. The whole list is a single tab stop. */
const { selectedId } = defineProps<{ selectedId: number | undefined }>()

const { t } = useI18n()
const route = useRoute()
const { stores, coordinators } = useEngineNodes()
const groups = computed(() => groupBy([...stores.value, ...coordinators.value], ({ role }) => role))
const tabStopId = computed(() => selectedId ?? stores.value[0]?.nodeId)
</script>

<template>
  <nav class="stack one-column gap-half rigid scroll" :aria-label="t('storage.nodes')" @keydown="moveFocusInList">
    <template v-for="[role, nodes] in groups" :key="role">
      <p class="row spread small quiet">
        {{ t(`stores.group.${role}`) }} <span class="numbers">{{ nodes.length }}</span>
      </p>
      <RouterLink
        v-for="{ nodeId, label, isDown } in nodes"
        :key="nodeId"
        class="row spread gap-2 medium nowrap"
        :to="sameViewOn(nodeId, route.query)"
        :aria-current="nodeId === selectedId ? 'page' : undefined"
        :tabindex="nodeId === tabStopId ? 0 : -1"
      >
        <template v-if="role === 'coordinator'">{{ label }}</template>
        <StoreBadge v-else :store-id="nodeId" plain />
        <span v-if="isDown" class="small alarm">{{ t('stores.down') }}</span>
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
  height: 32px;
  padding: 0 10px;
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
