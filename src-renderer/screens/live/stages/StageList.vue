<script setup lang="ts">
import { ChevronRight } from '@lucide/vue'
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { stageId } from '#database/tracing/common/trace-order'
import { axisTicks, formatStageMs } from '#renderer/parts/debugger/stage-times'
import { useSelectedStage } from '#renderer/parts/debugger/use-selected-stage'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import type { RequestMoment } from '#renderer/services/live/request-moment'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { moveFocus } from '#renderer/ui/move-focus'
import { storeHue } from '#renderer/ui/store-hue'
import { useStageRows, type StageRow } from './use-stage-rows'

/** A waterfall chart of a request's stages up to the shown moment, each nested under its cause. */
const { request } = defineProps<{ request: RequestMoment }>()
const emit = defineEmits<{ select: [] }>()

const { t, locale } = useI18n()
const overview = useOverviewStore()
const { nameOf } = useLiveMessages()
const { selected, select } = useSelectedStage()
const { rows, gap, endMs, filter, hasCriticalPath, setOpen } = useStageRows(
  () => request,
  () => selected.value,
)
const list = useTemplateRef<HTMLElement>('list')
/** The id of the stage that the right column explains. After the request ends, only a selected stage counts. */
const shownId = computed(() => {
  const stage = selected.value ?? (request.step && request.stage)
  return stage && stageId(stage)
})
const tabStopId = computed(() => (rows.value.find(({ id }) => id === shownId.value) ?? rows.value[0])?.id)

const share = (ms: number) => `${(100 * ms) / (endMs.value || 1)}%`
const barStyleOf = (fromMs: number, toMs: number) => ({ left: share(fromMs), width: share(Math.max(0, toMs - fromMs)) })

const ticks = computed(() => axisTicks(endMs.value))

function hueOf({ event: { nodeId } }: StageRow): string {
  const store = overview.storesById.get(nodeId)
  if (store !== undefined) return storeHue(store.ordinal).line
  return nodeId === 0 ? 'var(--color-done-by-person)' : 'var(--color-line-strong)'
}

function noteOf({ event, isPaused }: StageRow): string | undefined {
  if (isPaused) return t('tracing.state.held')
  if (event.error !== undefined) return t('tracing.state.failed')
  return event.fate && t(`tracing.fate.${event.fate}`)
}

/** Selects a stage, or deselects it on a second click, which returns to the moment's explanation. */
async function toggleSelection({ id, event }: StageRow): Promise<void> {
  const isSelected = event === selected.value
  await select(isSelected ? undefined : id)
  if (!isSelected) emit('select')
}

function onKey(event: KeyboardEvent, row: StageRow): void {
  if (event.altKey || event.ctrlKey || event.metaKey) return
  if (event.key === 'Enter' || event.key === ' ') {
    event.preventDefault()
    void toggleSelection(row)
  } else if (event.key === 'ArrowLeft' || event.key === 'ArrowRight') {
    // Stop the event, because the Live screen uses the arrow keys to move between moments.
    event.stopPropagation()
    if (row.isOpen !== undefined) setOpen(row.id, event.key === 'ArrowRight')
  } else moveFocus(event, [...(list.value?.querySelectorAll<HTMLElement>('[role=treeitem]') ?? [])])
}

watch([shownId, list], () => list.value?.querySelector('[aria-selected=true]')?.scrollIntoView({ block: 'nearest' }), {
  flush: 'post',
})
</script>

<template>
  <header class="row wrap rigid spread">
    <input
      v-model="filter"
      type="search"
      :placeholder="t('tracing.stages.filter')"
      :aria-label="t('tracing.stages.filter')"
    />
    <p class="small quiet">{{ t(hasCriticalPath ? 'tracing.stages.legend' : 'tracing.stages.withoutPauses') }}</p>
  </header>
  <div class="line axis rigid small quiet numbers" aria-hidden="true">
    <div class="track">
      <span v-for="tick in ticks" :key="tick" class="nowrap" :style="{ left: share(tick) }">{{
        tick === 0 ? 0 : formatStageMs(tick, locale)
      }}</span>
    </div>
  </div>
  <p v-if="rows.length === 0 && filter !== ''" class="none quiet" role="status">{{ t('tracing.stages.noMatch') }}</p>
  <div v-if="rows.length > 0" ref="list" class="list scroll" role="tree" :aria-label="t('live.view.stages')">
    <div
      v-for="row in rows"
      :key="row.id"
      class="line"
      :class="{
        critical: row.isCritical === true,
        beside: row.isCritical === false,
        paused: row.isPaused,
        failed: row.event.error,
      }"
      :style="{ '--hue': hueOf(row), '--tick': share(ticks[1] ?? endMs) }"
      role="treeitem"
      :aria-level="row.depth + 1"
      :aria-expanded="row.isOpen"
      :aria-selected="row.id === shownId"
      :tabindex="row.id === tabStopId ? 0 : -1"
      @click="toggleSelection(row)"
      @keydown="onKey($event, row)"
    >
      <StoreBadge
        v-if="overview.storesById.has(row.event.nodeId)"
        class="node"
        :store-id="row.event.nodeId"
        is-past
        nested
      />
      <b v-else class="node small nowrap" :class="{ you: row.event.nodeId === 0 }">{{ nameOf(row.event.nodeId) }}</b>
      <span class="says relative" :style="{ '--depth': row.depth }">
        <span v-if="row.isOpen !== undefined" class="fold stack quiet" @click.stop="setOpen(row.id, !row.isOpen)">
          <ChevronRight :size="13" aria-hidden="true" />
        </span>
        {{ row.sentence }}
        <span v-if="row.foldedCount > 0" class="quiet nowrap"
          >· {{ t('tracing.stages.more', { count: row.foldedCount }, row.foldedCount) }}</span
        >
        <span v-if="noteOf(row)" class="note nowrap medium"> · {{ noteOf(row) }}</span>
        <span v-if="row.isCritical" class="unseen"> · {{ t('tracing.stages.waitedFor') }}</span>
      </span>
      <span class="track row">
        <span
          v-if="gap?.rowId === row.id"
          class="gap small quiet numbers one-line"
          :style="barStyleOf(gap.fromMs, gap.toMs)"
        >
          {{ t('tracing.stages.gap', { time: formatStageMs(gap.toMs - gap.fromMs, locale) }) }}
        </span>
        <span v-if="row.isCritical && row.nextMs" class="wait" :style="barStyleOf(row.toMs, row.nextMs)" />
        <i :style="barStyleOf(row.fromMs, row.toMs)" />
      </span>
      <span class="time small quiet numbers nowrap">{{
        row.isPaused ? '' : formatStageMs(row.toMs - row.fromMs, locale)
      }}</span>
    </div>
  </div>
</template>

<style scoped>
header {
  gap: 4px 16px;
  padding: 0 14px 6px;
}

input {
  width: 220px;
  height: 28px;
  padding: 0 10px;
  border: 1px solid var(--color-line-strong);
  border-radius: 8px;
  background: var(--color-surface);
  color: inherit;
  font: inherit;
}

.none {
  padding: 0 14px;
}

/* Both keep room for the scrollbar, so that the bars stay below their times. */
.list,
.axis {
  overflow-x: hidden;
  scrollbar-gutter: stable;
}

.list {
  flex: 1 1 0;
  min-height: 0;
}

.line {
  display: grid;
  grid-template-columns: 30px minmax(0, 43%) minmax(0, 1fr) 64px;
  align-items: center;
  min-height: 30px;
  padding: 0 6px 0 14px;
  outline-offset: -2px;
}

.axis {
  overflow-y: hidden;
}

[role='treeitem'] {
  cursor: pointer;
}

[role='treeitem']:hover {
  background: var(--color-hover);
}

[role='treeitem'][aria-selected='true'] {
  background: var(--color-selected);
}

.line .node {
  justify-self: start;
  min-width: 24px;
  height: 18px;
  line-height: 18px;
  text-align: center;
}

.you,
.note {
  color: var(--color-done-by-person);
}

.says {
  margin-left: calc(var(--depth) * 16px);
  padding: 4px 10px 4px 18px;
  font-size: 12.5px;
  line-height: 18px;
}

.beside .says {
  color: var(--color-text-muted);
}

.fold {
  position: absolute;
  top: 0;
  left: -5px;
  place-items: center;
  width: 24px;
  height: 26px;
}

[aria-expanded='true'] .fold {
  rotate: 90deg;
}

.track {
  position: relative;
  grid-column: 3;
  margin-right: 4px;
}

.list .track {
  align-self: stretch;
  background: linear-gradient(to right, var(--color-line) 1px, transparent 1px) 0 0 / var(--tick) 100%;
}

.gap {
  position: absolute;
  border-radius: 4px;
  background: var(--color-hover);
  line-height: 20px;
  text-align: center;
}

.axis .track {
  height: 18px;
}

.wait {
  position: absolute;
  height: 2px;
  background: var(--color-line-strong);
}

.axis span {
  position: absolute;
  translate: -50%;
}

i {
  position: absolute;
  min-width: 5px;
  height: 14px;
  border-radius: 3px;
  background: var(--hue);
}

.beside i {
  background: none;
  box-shadow: inset 0 0 0 1.3px var(--hue);
}

.paused i {
  background: var(--hue);
  box-shadow: none;
}

.failed i {
  background: var(--color-alarm);
  box-shadow: none;
}

.failed .note {
  color: var(--color-alarm);
}

.time {
  text-align: end;
}

@container (max-width: 760px) {
  .axis span:nth-child(even):not(:nth-child(2):last-child) {
    display: none;
  }
}

@container (max-width: 500px) {
  .line {
    grid-template-columns: 30px minmax(0, 1fr) 18% 58px;
    padding-left: 8px;
  }

  .says {
    margin-left: calc(var(--depth) * 8px);
  }

  .axis span:not(:first-child) {
    display: none;
  }

  .line.axis span:last-child {
    display: block;
  }
}
</style>
