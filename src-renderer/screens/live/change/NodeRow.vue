<script setup lang="ts">
import { Play, Power } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import StoreLink from '#renderer/parts/diagram/StoreLink.vue'
import StoreMenu from '#renderer/parts/diagram/StoreMenu.vue'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { storeHue } from '#renderer/ui/store-hue'
import type { NodeRanges } from '#tools/inspection/changes/known-ranges'
import { useJobFaults } from '../table-job/use-job-faults'
import KnownBar from './KnownBar.vue'

/** A store or the coordinators, with the bar of the regions that they know. */
const { node } = defineProps<{
  node: NodeRanges
  /** Whether the node takes the shown step. */
  isActive: boolean
  /** The column at whose start the shown step cuts or joins the bar. */
  cutAt: number | undefined
}>()

const { t } = useI18n()
const live = useLiveStore()
const overview = useOverviewStore()
const { nameOf } = useLiveMessages()
const { stateOf, actionsOf } = useJobFaults()

const store = computed(() => {
  const { storeId } = node
  if (storeId === undefined) return undefined
  const { line, fill } = storeHue(overview.storesById.get(storeId)?.ordinal ?? 0)
  const actions = actionsOf(storeId)
  return { storeId, name: nameOf(storeId), actions, power: actions[0], colours: { '--hue': line, '--soft': fill } }
})
const state = computed(() => (node.storeId === undefined ? 'running' : stateOf(node.storeId)))
const isStale = computed(() => !node.isCurrent || state.value !== 'running')
const hasCutLink = computed(() => live.shown?.cutLinks.some(({ from, to }) => [from, to].includes(node.storeId ?? 0)))
const merged = computed(() => node.regions?.find(({ span, isJoining }) => span === undefined && isJoining !== true))
</script>

<template>
  <section
    class="node raised stack"
    :class="{ active: isActive, stale: isStale }"
    :style="isStale ? undefined : store?.colours"
    :data-store="store?.name"
  >
    <header>
      <div v-if="store" class="row gap-1">
        <StoreLink :store-id="store.storeId">
          <span class="badge stack">{{ store.name }}</span>
        </StoreLink>
        <StoreMenu :name="store.name" :actions="store.actions" />
        <button
          v-if="store.power"
          class="power inline-row gap-1 small quiet nowrap"
          type="button"
          :aria-label="`${store.power.label} ${store.name}`"
          @click="store.power.run?.()"
        >
          <component :is="store.power.danger ? Power : Play" :size="13" aria-hidden="true" />{{ store.power.label }}
        </button>
      </div>
      <strong v-else>{{ t('changePicture.coordinators') }}</strong>
      <p v-if="state !== 'running'" class="note"><b class="heavy by-user">{{ t(`live.state.${state}`) }}</b></p>
      <p v-else-if="hasCutLink" class="note">
        <b class="heavy by-user">{{ t('changePicture.linkCut') }}</b>
      </p>
      <p v-else-if="merged && !isStale" class="note quiet">{{ merged.id }} {{ merged.state }}</p>
      <p v-else-if="!store" class="note quiet">{{ t('changePicture.map') }}</p>
    </header>
    <KnownBar :node :is-stale :cut-at />
  </section>
</template>

<style scoped src="../../../parts/diagram/node-badge.css"></style>
<style scoped>
.node {
  --hue: var(--color-line-strong);
  --soft: var(--color-hover);
  grid-template-columns: var(--names) minmax(0, 1fr);
  align-self: center;
  height: max(54px, 86%);
  padding: 4px 6px 4px 0;
  border-radius: 12px;
  transition: box-shadow var(--motion);
}

.active {
  box-shadow: 0 0 0 2px var(--color-done-by-person);
}

.stale {
  outline: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 60%, transparent);
  outline-offset: -1px;
  background: transparent;
  box-shadow: none;
}

header {
  align-self: center;
  padding: 0 4px 0 12px;
}

.power {
  height: 28px;
  padding: 0 6px;
  border-radius: 8px;
}

.power:hover {
  background: var(--color-hover);
}

.stale .power {
  color: var(--color-accent);
  font-weight: 550;
}

.note {
  font-size: max(11.5px, var(--text-least));
  line-height: 17px;
}

@container change (max-width: 520px) {
  .node {
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
    height: auto;
    margin: 3px 0;
    padding: 6px;
  }

  header {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 0;
  }
}
</style>
