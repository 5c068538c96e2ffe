<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RegionDetail, StateMachineView } from '../../../../src-main/inspection/region-detail'
import type { RegionMetadata } from '../../../../src-main/shared/region-metadata'
import EntityChip from '../../../services/EntityChip.vue'
import type { Entity } from '../../../services/entity'
import { entityWord } from '../../../services/entity'
import { useOverviewStore } from '../../../services/overview-store'
import { useViewSwitch } from './use-view-switch'

/** The state of a region in the coordinators and on each store. Each node is shown below its state. */
const { detail, metadata } = defineProps<{ detail: RegionDetail; metadata: RegionMetadata }>()

const usualStates = ['NEW', 'NORMAL', 'SPLITTING', 'DELETING', 'DELETED']

const { t } = useI18n()
const overview = useOverviewStore()
const showsAll = useViewSwitch('states')

interface NodeInState {
  readonly entity: Entity
  /** Undefined if the node has not reported one. */
  readonly state: string | undefined
}

const short = (state: string) => state.replace(/^(?:STORE_)?REGION_/, '')

/** @param current the states that nodes are in now */
function rowOf(title: string, machine: StateMachineView, current: readonly string[], nodes: readonly NodeInState[]) {
  const names = new Set([...(showsAll.value ? machine.states.map(short) : usualStates), ...current])
  const states = [...names].map((name) => ({
    name,
    isCurrent: current.includes(name),
    entities: nodes.filter(({ state }) => state === name).map(({ entity }) => entity),
    next: machine.moves.filter(({ from }) => short(from) === name).map(({ to }) => short(to)),
  }))
  // Up to three nodes may be wider than their state, if they have no neighbours.
  return { title, states, isCrowded: nodes.length > 3 || new Set(current).size > 1 }
}

const rows = computed(() => {
  const { coordinatorState, stores } = metadata
  const leading = (overview.overview?.coordinators ?? [])
    .filter(({ isLeader }) => isLeader)
    .map(({ nodeId }): NodeInState => ({ entity: { kind: 'coordinator', nodeId }, state: coordinatorState }))
  const onStores = stores.map(({ storeId, state }): NodeInState => ({ entity: { kind: 'store', storeId }, state }))
  return [
    rowOf(t('regions.states.ofCoordinators'), detail.regionStates, [coordinatorState], leading),
    rowOf(
      t('regions.states.ofStores'),
      detail.peerStates,
      stores.flatMap(({ state }) => state ?? []),
      onStores,
    ),
  ]
})
const unknown = computed(() => metadata.stores.filter(({ state }) => state === undefined))
</script>

<template>
  <section class="states canvas stack gap-3" :class="{ all: showsAll }" :aria-label="t('regions.states.label')">
    <div v-for="{ title, states, isCrowded } in rows" :key="title" class="line">
      <h3 class="small quiet">{{ title }}</h3>
      <ul :aria-label="title">
        <li v-for="{ name, isCurrent, entities, next } in states" :key="name" :aria-current="isCurrent || undefined">
          <span class="state quiet">{{ name }}</span>
          <span class="nodes flex gap-1" :class="{ wrap: isCrowded || showsAll }">
            <EntityChip v-for="entity in entities" :key="entityWord(entity)" :entity />
          </span>
          <span v-if="showsAll" class="next small quiet">{{
            next.length === 0 ? t('regions.states.last') : t('regions.states.next', { states: next.join(', ') })
          }}</span>
        </li>
      </ul>
    </div>
    <footer class="row gap-2 wrap small">
      <template v-if="unknown.length > 0">
        <span class="unknown quiet">{{ t('regions.states.unknown') }}</span>
        <EntityChip v-for="{ storeId } in unknown" :key="storeId" :entity="{ kind: 'store', storeId }" />
      </template>
      <button class="at-end medium" type="button" :aria-expanded="showsAll" @click="showsAll = !showsAll">
        {{ t(showsAll ? 'regions.states.showUsual' : 'regions.states.showAll') }}
      </button>
    </footer>
  </section>
</template>

<style scoped>
.states {
  container-type: inline-size;
  padding: var(--space-4) var(--space-4) var(--space-3);
}

.line {
  display: grid;
  grid-template-columns: 92px minmax(0, 1fr);
  gap: var(--space-2);
}

h3 {
  font-weight: 400;
  line-height: 17px;
}

ul {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(max(88px, 19%), 1fr));
  gap: var(--space-2) 0;
}

li {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 6px;
  align-content: start;
  justify-items: center;
}

.state {
  padding: 3px 9px;
  border-radius: var(--radius-large);
  box-shadow: inset 0 0 0 1px color-mix(in srgb, var(--color-line-strong) 45%, transparent);
  font-size: max(11.5px, var(--text-least));
  font-weight: 550;
}

[aria-current] .state {
  background: var(--color-surface);
  box-shadow: inset 0 0 0 1.5px var(--color-text);
  color: var(--color-text);
  font-weight: 650;
}

.unknown {
  min-width: 92px;
}

.nodes {
  justify-content: center;
}

.all ul {
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-1);
}

.all li {
  grid-template-columns: 96px 104px minmax(0, 1fr);
  place-items: center start;
}

.all .nodes {
  justify-content: start;
}

button {
  min-height: 24px;
  color: var(--color-accent);
}

@container (max-width: 539px) {
  .line {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
