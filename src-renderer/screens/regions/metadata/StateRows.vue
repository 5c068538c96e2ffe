<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RegionDetail, StateMachineView } from '../../../../src-main/tools/inspection/regions/region-detail'
import type { RegionMetadata } from '../../../../src-main/tools/inspection/regions/common/region-metadata'
import EntityChip from '../../../parts/frame/EntityChip.vue'
import type { Entity } from '../../../services/entity'
import { entityWord } from '../../../services/entity'
import { useOverviewStore } from '../../../services/stores/overview-store'
import { useViewSwitch } from './use-view-switch'

/** The state of a region in the coordinators and on each store. Each node is shown beside its state. */
const { detail, metadata } = defineProps<{ detail: RegionDetail; metadata: RegionMetadata }>()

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
  const names = new Set([...(showsAll.value ? machine.states.map(short) : []), ...current])
  const states = [...names].map((name) => ({
    name,
    isCurrent: current.includes(name),
    entities: nodes.filter(({ state }) => state === name).map(({ entity }) => entity),
    next: machine.moves.filter(({ from }) => short(from) === name).map(({ to }) => short(to)),
  }))
  return { title, states }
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
  <section class="states canvas flex wrap" :class="{ all: showsAll }" :aria-label="t('regions.states.label')">
    <div v-for="{ title, states } in rows" :key="title" class="line">
      <h3 class="small quiet">{{ title }}</h3>
      <ul :aria-label="title">
        <li v-for="{ name, isCurrent, entities, next } in states" :key="name" :aria-current="isCurrent || undefined">
          <span class="state quiet">{{ name }}</span>
          <span class="flex gap-1 wrap">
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
        {{ t(showsAll ? 'regions.states.showCurrent' : 'regions.states.showAll') }}
      </button>
    </footer>
  </section>
</template>

<style scoped>
.states {
  gap: var(--space-3) var(--space-8);
  padding: var(--space-3) var(--space-4);
}

h3 {
  margin-bottom: var(--space-1);
  font-weight: 400;
}

li {
  display: flex;
  gap: var(--space-2);
  align-items: center;
  min-height: 26px;
}

.state {
  font-size: var(--text-small);
}

[aria-current] .state {
  color: var(--color-text);
  font-weight: 650;
}

footer {
  flex: 1 1 auto;
  align-self: end;
}

.all .line {
  width: 100%;
}

.all li {
  display: grid;
  grid-template-columns: 96px 104px minmax(0, 1fr);
}

button {
  min-height: 26px;
  color: var(--color-accent);
}
</style>
