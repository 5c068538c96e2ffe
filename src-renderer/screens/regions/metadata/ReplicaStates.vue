<script setup lang="ts">
import { MoveHorizontal, MoveRight } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import type { RegionMetadata } from '#tools/inspection/regions/common/region-metadata'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import { stateDiagram } from './state-diagram'

/** A state diagram with each store on its replica's current state, and the region's state on the coordinators. */
const { detail, metadata } = defineProps<{ detail: RegionDetail; metadata: RegionMetadata }>()

const { t } = useI18n()
const diagram = computed(() => {
  const currentStates = metadata.stores.flatMap(({ state }) => state ?? [])
  const pastStates = detail.replicas.flatMap(({ earlierStates = [] }) => earlierStates)
  return stateDiagram([...currentStates, ...pastStates], detail.row.hasRaft)
})
const storesIn = (name: string) => metadata.stores.filter(({ state }) => state === name)

function describeNextStates(state: string): string | undefined {
  const isDrawn = (stateName: string) => diagram.value.states.some(({ name }) => name === stateName)
  const nextStates = detail.peerStates.moves.filter(({ from, to }) => from === state && isDrawn(to)).map(({ to }) => to)
  return nextStates.length === 0 ? undefined : t('regions.states.next', { states: nextStates.join(', ') })
}
</script>

<template>
  <section class="states canvas stack gap-2 small" data-place="replica-states" :aria-label="t('regions.states.label')">
    <header class="row spread wrap quiet">
      <h3>{{ t('regions.states.ofStores') }}</h3>
      <p v-if="metadata.coordinatorState" class="row gap-2">
        {{ t('regions.states.ofCoordinators') }}<strong>{{ metadata.coordinatorState }}</strong>
      </p>
    </header>
    <ul class="quiet stack" :aria-label="t('regions.states.ofStores')">
      <li
        v-for="{ name, gridArea } in diagram.states"
        :key="name"
        class="box row wrap"
        :style="{ gridArea }"
        :title="describeNextStates(name)"
        :aria-current="storesIn(name).length > 0 || undefined"
      >
        <span class="state">{{ name }}</span>
        <EntityChip v-for="{ storeId } in storesIn(name)" :key="storeId" :entity="{ kind: 'store', storeId }" />
      </li>
      <li
        v-for="{ gridArea, radians, isTwoWay } in diagram.arrows"
        :key="gridArea"
        class="arrow flex"
        :style="{ gridArea, rotate: `${radians}rad` }"
        aria-hidden="true"
      >
        <component :is="isTwoWay ? MoveHorizontal : MoveRight" :size="18" :stroke-width="1.6" />
      </li>
    </ul>
  </section>
</template>

<style scoped>
.states {
  container-type: inline-size;
  padding: var(--space-3) var(--space-4) var(--space-4);
}

header {
  column-gap: var(--space-4);
}

h3 {
  font: inherit;
}

ul {
  grid-template-columns: repeat(3, auto minmax(16px, 5cqw)) auto;
  align-items: center;
  max-width: 760px;
}

.box {
  gap: 2px;
  justify-content: center;
  min-height: 28px;
  padding: 3px 4px;
  border-radius: var(--radius-large);
  box-shadow: inset 0 0 0 1px color-mix(in srgb, var(--color-line-strong) 40%, transparent);
}

.box[aria-current] {
  padding-block: 7px;
  background: var(--color-surface);
  box-shadow: inset 0 0 0 1.5px var(--color-text);
}

.state {
  padding: 0 4px;
}

strong,
[aria-current] .state {
  color: var(--color-text);
  font-weight: 650;
}

.arrow {
  justify-self: center;
  margin: 2px 0;
}

@container (max-width: 400px) {
  .state {
    padding: 0;
  }
}
</style>
