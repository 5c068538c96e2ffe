<script setup lang="ts">
import { Check, Crown, HardDrive, Lock, Snail, X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterNodeState } from '#database/cluster/cluster-events'
import type { StepMark } from '#renderer/services/live/request-moment'
import { formatCount } from '#renderer/ui/format'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import { storeHue } from '#renderer/ui/store-hue'
import VoteChips, { type VoteChip } from '#renderer/ui/VoteChips.vue'
import type { ReplicaMoment, RowText } from '#tools/inspection/regions/live-region'
import type { CardMark } from './event-mark'
import type { LogColumn } from './log-columns'
import LogEntries from './LogEntries.vue'
import StoreLink from './StoreLink.vue'
import StoreMenu from './StoreMenu.vue'

/** The status line of a store's card, which says in a few words what the store is doing. */
export interface StoreLine {
  readonly text: string
  readonly mark?: 'disk' | 'yes' | 'no'
}

/** The card of one store with the two places where a write lives: the Raft log and the raw engine. */
const {
  ordinal,
  replica,
  hasRaft,
  state,
  reason,
  votes,
  engine,
  isSmall = false,
} = defineProps<{
  storeId: number
  name: string
  ordinal: number
  /** The last known state of the replica, or undefined if the store has not responded yet. */
  replica: ReplicaMoment | undefined
  hasRaft: boolean
  state: ClusterNodeState
  /** The reason why the store does not run. By default, it follows from `state`. */
  reason?: string | undefined
  diskDelayMs?: number | undefined
  /** The region's epoch, given only where it matters. */
  epoch?: string | undefined
  diskFault?: 'hang' | 'fail' | undefined
  line: StoreLine
  /** The stores that have voted, or that have saved the entry. */
  votes:
    | { readonly label?: string; readonly chips: readonly VoteChip[]; readonly needs: string; readonly all?: number }
    | undefined
  /** Whether to highlight the term, because an election has just raised it. */
  isTermNew?: boolean
  actions: readonly MenuItem[]
  columns: readonly LogColumn[]
  ownIndex: number | undefined
  ownTerm?: number | undefined
  /** The store's raw engine, with the row of the user's request. */
  engine?: { readonly name: string | undefined; readonly row: RowText | undefined } | undefined
  /** The part that the shown step has changed. In the log, that is the entry `markedIndex`, by default the last one. */
  mark?: StepMark['part'] | undefined
  markedIndex?: number | undefined
  news?: CardMark['news']
  /** Whether the row is marked in addition to that part, because the same step has changed it. */
  isRowChanged?: boolean
  /** Whether the replica of a store that is down is only its last report, and was not read from its disk. */
  isLastReport?: boolean
  isSmall?: boolean
  /** The side that the store is on, while the user draws a line through the network. */
  group: 0 | 1 | undefined
}>()

const { t, locale } = useI18n()
const markIcons = { disk: HardDrive, yes: Check, no: X }
const hue = computed(() => storeHue(ordinal))
const isDown = computed(() => !['running', 'paused'].includes(state))
const isLeader = computed(() => !isDown.value && replica?.role === 'leader')
const isCandidate = computed(
  () => !isDown.value && (replica?.role === 'candidate' || replica?.role === 'pre-candidate'),
)
const role = computed(() => {
  if (reason !== undefined) return reason
  if (state !== 'running') return t(`live.state.${state}`)
  if (!hasRaft) return t('live.role.only')
  return t(`live.role.${replica?.role ?? 'unknown'}`)
})
const rowText = computed(() => {
  // The raw engine is not synced, so only its next start shows what it has kept.
  if (isDown.value || engine?.row === undefined) return undefined
  const { key, value } = engine.row
  return t(value === undefined ? 'live.engine.noRow' : 'live.engine.row', { key, value })
})
/** The dash pattern of the ring that shows a candidate's share of the votes. The ring's circumference is 107. */
const ringDashArray = computed(() => {
  const grantedCount = votes?.chips.filter((vote) => vote.state === 'yes').length ?? 0
  const voterCount = votes?.all ?? 3
  return `${((grantedCount / voterCount) * 107).toFixed(1)} 107`
})
</script>

<template>
  <article
    class="column raised"
    :class="{
      leader: isLeader,
      candidate: isCandidate,
      asking: replica?.role === 'pre-candidate',
      down: isDown,
      left: group === 0,
      right: group === 1,
      tight: isSmall,
    }"
    :style="{ '--hue': hue.line, '--soft': hue.fill }"
  >
    <header class="row">
      <StoreLink :store-id :aria-label="name">
        <svg v-if="isCandidate" class="ring" viewBox="0 0 40 40" aria-hidden="true">
          <circle cx="20" cy="20" r="17" />
          <circle class="won" cx="20" cy="20" r="17" transform="rotate(-90 20 20)" :stroke-dasharray="ringDashArray" />
          <text x="20" y="24.5">{{ name }}</text>
        </svg>
        <span v-else class="badge stack">{{ name }}</span>
      </StoreLink>
      <Crown v-if="isLeader" class="crown quiet" :size="16" aria-hidden="true" />
      <strong :class="{ person: state === 'killed' || state === 'stopped' || state === 'paused' }">{{ role }}</strong>
      <span v-if="replica?.term !== undefined" class="term quiet at-end small" :class="{ changed: isTermNew }">{{
        t(isDown && replica.role === 'leader' ? 'live.ledTerm' : 'live.term', { term: replica.term })
      }}</span>
      <StoreMenu :name :actions />
    </header>
    <div class="about-log row small quiet">
      <b
        v-if="replica"
        class="rigid"
        :class="{ crowded: isDown || votes || news || line.mark === 'yes' || line.mark === 'no' }"
        >{{ t('live.raftLog') }}</b
      >
      <footer class="shrinkable" :data-marked="mark === 'status' || undefined">
        <VoteChips v-if="votes" v-bind="votes" />
        <p v-else-if="news" class="one-line">{{ t(`live.line.${news}`) }}</p>
        <p v-else class="row" :class="{ refusal: line.mark === 'no' }" :title="line.text">
          <component
            :is="markIcons[line.mark]"
            v-if="line.mark"
            :class="line.mark"
            :size="14"
            aria-hidden="true"
          /><span class="one-line">{{ line.text }}</span>
        </p>
      </footer>
    </div>
    <LogEntries
      v-if="replica"
      class="log"
      :replica
      :columns
      :own-index="ownIndex"
      :own-term="ownTerm"
      :may-have-saved="isDown && isLastReport"
      :marked-index="mark === 'log' ? (markedIndex ?? replica.lastIndex) : undefined"
    />
    <div
      v-if="replica || !hasRaft"
      class="engine row small quiet"
      :data-marked="mark === 'row' || isRowChanged || undefined"
    >
      <b class="one-line">{{ engine?.name ?? t('live.engine.name') }}</b>
      <span
        v-if="rowText"
        class="stored one-line"
        :class="{ absent: engine?.row?.value === undefined }"
        :title="rowText"
        >{{ rowText }}</span
      >
      <span
        v-if="rowText && engine?.row?.isLocked"
        class="locked flex rigid by-user"
        role="img"
        :aria-label="t('live.engine.locked')"
        ><Lock :size="13"
      /></span>
      <span v-if="replica && !isDown" class="applied at-end rigid nowrap">{{
        t('live.engine.applied', { index: replica.appliedIndex })
      }}</span>
    </div>
    <span v-if="epoch !== undefined" class="epoch nowrap">{{ t('live.client.epoch', { epoch }) }}</span>
    <span v-if="diskFault" class="slow-disk person inline-row gap-1 nowrap">
      <HardDrive :size="13" aria-hidden="true" />{{ t(`live.brokenDisk.${diskFault}`) }}
    </span>
    <span v-else-if="diskDelayMs !== undefined" class="slow-disk person inline-row gap-1 nowrap">
      <Snail :size="13" aria-hidden="true" />{{ t('live.slowDisk', { delay: formatCount(diskDelayMs, locale) }) }}
    </span>
  </article>
</template>

<style scoped src="./node-badge.css"></style>
<style scoped>
article {
  container: card / inline-size;
  padding: 14px 16px 13px;
  border-radius: var(--radius-panel);
  transition: box-shadow var(--motion);
}

.leader,
.candidate {
  box-shadow:
    0 0 0 2px var(--hue),
    0 8px 24px rgb(20 22 28 / 10%);
}

.down {
  --hue: var(--color-stale) !important;
  --soft: var(--color-hover) !important;

  outline: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 60%, transparent);
  outline-offset: -1px;
  background: transparent;
  box-shadow: none;
}

.down ol.log {
  opacity: 0.7;
}

.left {
  outline: 2px solid var(--color-done-by-person);
}

.right {
  outline: 2px dashed var(--color-done-by-person);
}

header {
  gap: 9px;
  height: 28px;
  font-size: 13.5px;
}

.down .badge {
  color: var(--color-text-muted);
}

.ring {
  width: 40px;
  height: 40px;
  margin: -6px 0 -6px -4px;
  fill: none;
  stroke: var(--soft);
  stroke-width: 3.5;
}

.won {
  stroke: var(--hue);
  stroke-linecap: round;
  transition: stroke-dasharray var(--motion);
}

.ring text {
  fill: var(--color-text);
  font-size: 13px;
  font-weight: 650;
  stroke: none;
  text-anchor: middle;
}

.person {
  color: var(--color-done-by-person);
}

/* On the edge, because small cards have no room left. */
.slow-disk,
.epoch {
  position: absolute;
  top: -10px;
  right: 12px;
  height: 20px;
  padding: 0 8px;
  border-radius: 10px;
  background: var(--color-surface);
  box-shadow: 0 0 0 1.5px var(--color-done-by-person);
  font-size: max(11.5px, var(--text-least));
  font-weight: 620;
}

.epoch {
  right: auto;
  left: 56px;
  box-shadow: 0 0 0 1.5px var(--hue);
}

.changed {
  color: var(--color-text);
  font-weight: 620;
}

.about-log b,
.engine b {
  color: var(--color-text);
  font-weight: 600;
}

/* A large card has a line for the name of the log, and one below it for its status. */
.about-log {
  display: contents;
}

.about-log b {
  margin-top: 7px;
  line-height: 16px;
}

/* Outside of these lines, a mark would strike through the terms or the indexes of the log. */
footer,
.engine {
  --mark-offset: -2px;
}

footer {
  order: 1;
  margin: 4px -6px 0;
  padding: 0 6px;
  border-radius: 6px;
  line-height: 20px;
}

.engine {
  order: 2;
  gap: 8px;
  margin: auto -8px -5px;
  padding: 0 8px;
  border-radius: 7px;
  background: var(--color-canvas);
  line-height: 26px;
}

.engine b {
  flex: none;
  max-width: 45%;
}

.stored:not(.absent) {
  color: var(--color-done-by-person);
  font-weight: 650;
}

footer p {
  gap: 6px;
}

footer svg {
  flex: none;
}

.refusal {
  color: var(--color-text);
  font-weight: 650;
}

.tight {
  --term-height: 15px;
  --entry-height: 29px;
  --index-gap: 2px;
  --mark-offset: 1px;

  padding: 7px 12px 6px;
}

.tight header {
  gap: 7px;
  height: 22px;
  font-size: 13px;
}

.tight .badge {
  min-width: 26px;
  height: 20px;
  padding: 0 3px;
  border-radius: 6px;
  box-shadow: inset 0 0 0 1.5px var(--hue);
  font-size: max(11.5px, var(--text-least));
}

.tight .ring {
  width: 32px;
  height: 32px;
  margin: -7px 0 -3px -3px;
}

.tight :is(.slow-disk, .epoch) {
  top: -13px;
}

.tight :deep(.chip) {
  height: 17px;
}

.tight .about-log {
  display: flex;
  gap: 8px;
  min-height: 20px;
  margin-top: 1px;
}

.tight .about-log > * {
  margin-top: 0;
}

.tight footer {
  flex: 1;
}

.tight :is(.crowded, .disk) {
  display: none;
}

.tight .engine {
  margin: auto -6px -1px;
  padding: 0 6px;
  line-height: 20px;
}

.tight :is(.about-log, .engine) {
  font-size: max(11.5px, var(--text-least));
}

@container card (max-width: 240px) {
  .stored ~ .applied {
    display: none;
  }
}

header strong {
  margin-right: auto;
}

/* Mostly in the card's padding, because small cards have no room left. */
header :deep(.menu-button) {
  margin: 0 -11px 0 -8px;
}

/* Fingers need more room than the badge and the icon have. */
@media (pointer: coarse) {
  header .store-link {
    justify-content: center;
    min-width: 40px;
    min-height: 40px;
    margin: 0 -7px;
  }

  header :deep(.menu-button) {
    min-width: 40px;
    margin: 0 -16px 0 -19px;
  }
}

@container card (max-width: 200px) {
  .tight header {
    gap: 5px;
    white-space: nowrap;
  }

  .slow-disk {
    right: 0;
    padding: 0 5px;
  }

  .crown,
  .slow-disk svg,
  :is(.down, .asking) .term {
    display: none;
  }
}

@container card (max-width: 165px) {
  .candidate .term {
    display: none;
  }
}
</style>
