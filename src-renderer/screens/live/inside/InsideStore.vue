<script setup lang="ts">
import { useElementSize } from '@vueuse/core'
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { storageEngineNames } from '#database/model/rows/table-description'
import { isRead } from '#database/tracing/common/request-steps'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { formatCount } from '#renderer/ui/format'
import StoreMark from '#renderer/ui/StoreMark.vue'
import { useClientView } from '../use-client-view'
import CustomStages from './CustomStages.vue'
import { useInsideStore } from './inside-store'
import PartBox from './PartBox.vue'
import PathArrows from './PathArrows.vue'
import RawEngineWork from './RawEngineWork.vue'
import RegionLogs from './RegionLogs.vue'
import RegionRanges from './RegionRanges.vue'
import { gapAbove, pathOfVisit } from './request-path'
import SavedRecords from './SavedRecords.vue'
import { partOfEngine, rawEngineClass, textKeyOf, type StorePart } from './store-parts'
import { useInsideView } from './use-inside-view'
import { usePartLines } from './use-part-lines'
import { useWriteToEngine } from './use-write-to-engine'

/** Draws the components of one store at the shown moment, with the request's path through them. */
const { t, locale } = useI18n()
const live = useLiveStore()
const lesson = useLessonStore()
const inside = useInsideStore()
const view = useInsideView()
const { stores, storeId, chosenStoreId, name, contents, engine, engines, enginesOnRaw, step, partOfStep } = view
const partLines = usePartLines(view)
const client = useClientView()
const heartbeatAge = useHeartbeatAge()
const engineWriter = useWriteToEngine(view)

const pathCrossings = computed(() => pathOfVisit(view.visit.value))
/** Whether the lesson `inside-a-store` is running. It hides the metadata, and reveals each box as the write reaches it. */
const isIntroduction = computed(() => (live.shown?.lesson ?? lesson.onLive)?.lessonId === 'inside-a-store')
const isAhead = (part: StorePart) =>
  isIntroduction.value && !isRead(view.request.value?.summary.operation) && !pathCrossings.value[gapAbove(part)].isDown
const WITH_PLAIN_NAME: readonly StorePart[] = ['service', 'storage', 'raft', 'raftNodes', 'raw', 'controller', 'meta']
const boxPropsOf = (part: StorePart) => ({
  part,
  title: view.titleOf(part),
  plainName: WITH_PLAIN_NAME.includes(part) ? t(`inside.plain.${part}`) : undefined,
  line: partLines.value.get(part),
  isAhead: isAhead(part),
})
const isUnused = (part: string) => view.regionCountOf(part) === 0
/** Whether the user can start a write: not at a past moment, nor in a lesson, which sends its own requests. */
const canWrite = computed(() => live.isNow && live.shown?.lesson === undefined)

function engineNote(part: string): string | undefined {
  const count = view.regionCountOf(part)
  return count
    ? t('inside.regions', { store: name.value, of: part, count }, count)
    : t(`inside.short.${textKeyOf(partOfEngine(part))}`)
}

function rowCountTextOf(part: string): string | undefined {
  const rowCount = view.rowCountOf(part)
  if (rowCount === undefined) return undefined
  const { rows, isComplete } = rowCount
  const params = { store: name.value, of: part, count: formatCount(rows, locale.value) }
  return t(isComplete ? 'inside.rows' : 'inside.rowsAtLeast', params, rows)
}

const rawEngineNote = computed(() => {
  const rawEngine = contents.value?.rawEngine
  if (rawEngine === undefined) return undefined
  const kind = rawEngineClass(rawEngine) === undefined ? 'own' : rawEngine === 'memory' ? 'memory' : 'library'
  return t(`inside.rawNote.${kind}`, { store: name.value, rawEngine })
})

/** A text with the store's last engine calls. It is shown only for a user's own engine. */
const recentCallsText = computed(() => {
  const { rawEngine = '', calls = [] } = contents.value ?? {}
  if (rawEngineClass(rawEngine) !== undefined || calls.length === 0) return undefined
  return t('inside.calls', {
    store: name.value,
    calls: calls
      .slice(-3)
      .map(({ kind }) => `${kind}()`)
      .join(', '),
  })
})

const reportNote = computed(() => {
  const ageMs = contents.value?.reportAgeMs
  if (ageMs === undefined) return contents.value && t('inside.noReport', { store: name.value })
  return t('inside.lastReport', { store: name.value, age: heartbeatAge(ageMs) })
})
const isReporting = computed(() => view.visit.value.now?.stage.startsWith('region.report') === true)
const hasRegionCommand = computed(() =>
  view.visit.value.reachedStages.some(({ stage }) => stage.startsWith('region.validate')),
)

/** Whether the metadata boxes show only their names, as they do for row requests outside lessons. */
const isFolded = computed(() => {
  const stages = view.request.value?.stages
  if (stages === undefined || live.shown?.lesson !== undefined) return false
  return view.jobRegion.value === undefined && !stages.some(({ stage }) => /^(region|coordinator)\./.test(stage))
})

const request = computed(() => (view.request.value === undefined ? undefined : client.request.value))
/** The request on the user's card. It is undefined on a follower, which gets the request from its leader. */
const clientCardRequest = computed(() => {
  const { reachedStages } = view.visit.value
  const isIndirect = reachedStages.length > 0 && !reachedStages.some(({ stage }) => stage === 'service.validate')
  return isIndirect && partOfStep.value !== 'client' ? undefined : request.value
})
const responseText = computed(() => request.value?.calls.find((call) => call.storeId === storeId.value)?.answer?.text)
const faultText = computed(() => {
  if (!view.isRunning.value) return t('inside.notRunning', { store: name.value })
  return view.isSilent.value ? t('inside.silent', { store: name.value }) : undefined
})

const MARGIN_PX = 8
const picture = useTemplateRef<HTMLElement>('picture')
// It begins wide: the narrow layout is taller, and its scroll bar would take the room that the wide one needs.
const { width: widthPx } = useElementSize(picture, { width: Infinity, height: 0 }, { box: 'border-box' })
const LANE_PX = 112
const MIN_WIDE_PX = 700
const addedWidthPx = computed(() => LANE_PX * (engines.value.length - storageEngineNames.length))
/** Whether the metadata goes below the engines. A container query could not count the added ones. */
const isNarrow = computed(() => widthPx.value < MIN_WIDE_PX + addedWidthPx.value)
// Scroll the marked box into view. Only the diagram scrolls, so that the buttons stay in place.
watch(
  [step, partOfStep, () => inside.selected, widthPx],
  () => {
    const viewportRect = picture.value?.getBoundingClientRect()
    const boxRect = picture.value
      ?.querySelector(inside.selected ? '.selected' : '[aria-current]')
      ?.getBoundingClientRect()
    if (picture.value === null || viewportRect === undefined || boxRect === undefined) return
    const overflowPx = Math.max(0, boxRect.bottom + MARGIN_PX - viewportRect.bottom)
    picture.value.scrollTop += Math.min(overflowPx, boxRect.top - MARGIN_PX - viewportRect.top)
  },
  { flush: 'post' },
)
</script>

<template>
  <div ref="picture" class="inside column canvas scroll" role="group" :aria-label="t('inside.label', { store: name })">
    <div
      class="parts stack"
      :class="{
        down: faultText,
        folded: isFolded,
        introduction: isIntroduction,
        crowded: addedWidthPx > 0,
        narrow: isNarrow,
      }"
      :style="{ '--added-width': `${addedWidthPx}px` }"
    >
      <div class="stores row wrap" role="group" :aria-label="t('inside.stores')">
        <button
          v-for="store in stores"
          :key="store.storeId"
          type="button"
          :class="{ busy: store.storeId === step?.nodeId }"
          :aria-pressed="store.storeId === storeId"
          @click="chosenStoreId = store.storeId"
        >
          <StoreMark :ordinal="store.ordinal" :label="store.name" />
        </button>
        <button
          v-if="chosenStoreId !== undefined"
          type="button"
          class="link small medium"
          @click="chosenStoreId = undefined"
        >
          {{ t('inside.follow') }}
        </button>
      </div>
      <div class="edge row gap-2">
        <p v-if="faultText" class="medium" role="status">{{ faultText }}</p>
        <button
          v-else
          type="button"
          class="you one-line heavy small by-user"
          :class="{ idle: !clientCardRequest, now: partOfStep === 'client' }"
          data-part="client"
          :aria-current="partOfStep === 'client' ? 'step' : undefined"
          @click="inside.selected = 'client'"
        >
          {{ clientCardRequest ? t('inside.you', { request: clientCardRequest.text }) : view.titleOf('client') }}
        </button>
        <span v-if="responseText" class="answer one-line heavy small by-user">{{ responseText }}</span>
      </div>

      <PathArrows class="to-service" :crossing="pathCrossings.service" />
      <PartBox class="service" v-bind="boxPropsOf('service')" :note="t('inside.short.service')" />
      <PathArrows class="to-storage" :crossing="pathCrossings.storage" />
      <PartBox class="storage" v-bind="boxPropsOf('storage')" :note="t('inside.short.storage')" />

      <div class="engines">
        <div
          v-for="part in engines"
          :key="part"
          class="lane column"
          :class="{ used: part === engine, 'with-raft': part === 'raft' }"
        >
          <PathArrows :crossing="part === engine ? pathCrossings.engine : undefined" />
          <PartBox
            v-bind="boxPropsOf(partOfEngine(part))"
            :class="{ grow: part === engine }"
            :note="engineNote(part)"
            :rows="rowCountTextOf(part)"
            :is-dashed="isUnused(part)"
            :is-stacked="part !== engine"
          >
            <button
              v-if="isUnused(part) && canWrite"
              type="button"
              class="link medium"
              :disabled="engineWriter.busy.value !== undefined"
              @click.stop="engineWriter.write(part)"
            >
              {{ t(engineWriter.busy.value === part ? 'inside.creating' : 'inside.writeThere') }}
            </button>
            <template v-if="part === 'raft'">
              <PartBox
                v-bind="boxPropsOf('raftNodes')"
                class="contained grow"
                :note="engine === 'raft' ? t('inside.short.raftNodes') : undefined"
                is-inner
                is-stacked
              >
                <RegionLogs :view :has-entries="engine === 'raft'" />
              </PartBox>
              <PathArrows :crossing="pathCrossings.stateMachine" />
              <PartBox
                v-bind="boxPropsOf('stateMachine')"
                :note="engine === 'raft' ? t('inside.short.stateMachine') : undefined"
                is-inner
              />
            </template>
            <p v-else-if="part === 'rocks' && engine === 'rocks'" class="contained">{{ t('inside.noLog') }}</p>
            <PartBox
              v-else-if="part === 'memory' && engine === 'memory'"
              v-bind="boxPropsOf('ownRaw')"
              class="contained grow"
              :note="t('inside.short.ownRaw')"
              is-inner
              is-stacked
            >
              <RawEngineWork class="in-memory" :view />
              <RegionRanges :view :engines="['memory']" />
            </PartBox>
            <CustomStages v-else-if="part === engine" class="contained" :view />
          </PartBox>
          <PathArrows
            :class="{ absent: part === 'memory', long: part !== engine }"
            :crossing="part === engine ? pathCrossings.raw : undefined"
          />
        </div>
      </div>

      <PartBox class="raw" v-bind="boxPropsOf('raw')" :note="rawEngineNote">
        <RawEngineWork :view is-shared :is-folded="isFolded || engine === 'memory'" />
        <p v-if="recentCallsText">{{ recentCallsText }}</p>
        <RegionRanges data-place="region-ranges" :view :engines="enginesOnRaw" />
      </PartBox>

      <template v-if="!isIntroduction">
        <PartBox class="coordinators" v-bind="boxPropsOf('coordinators')" :note="reportNote" is-dashed is-stacked />
        <div class="commands column">
          <PathArrows :crossing="{ isDown: hasRegionCommand, isUp: false }" />
          <PartBox v-bind="boxPropsOf('controller')" :note="t('inside.short.controller')" is-stacked />
          <PathArrows class="long" :crossing="{ isDown: hasRegionCommand, isUp: false }" />
        </div>
        <i class="reports" :class="{ taken: isReporting }" aria-hidden="true" />
        <i class="saves" :class="{ taken: partOfStep === 'regionMeta' && !isReporting }" aria-hidden="true" />
        <PartBox class="meta" v-bind="boxPropsOf('meta')">
          <PartBox :class="{ grow: isFolded }" v-bind="boxPropsOf('serverMeta')" is-inner is-stacked>
            <p v-if="contents && !isFolded">
              {{
                t('inside.server', {
                  store: name,
                  id: String(storeId),
                  state: contents.state?.replace('STORE_', '') ?? 'NEW',
                })
              }}
            </p>
            <p v-if="!isFolded">{{ t('inside.short.serverMeta') }}</p>
          </PartBox>
          <PartBox
            class="grow"
            v-bind="boxPropsOf('regionMeta')"
            :note="isFolded ? undefined : t('inside.short.regionMeta')"
            is-inner
            is-stacked
          >
            <SavedRecords v-if="!isFolded" :view />
          </PartBox>
        </PartBox>
      </template>
    </div>
  </div>
</template>

<style scoped>
.inside {
  --gap: 18px;
  --log-row: 26px;
  --box-padding: 7px;

  flex: 1 1 0;
  min-height: 300px;
}

.parts {
  flex: 1 0 auto;
  grid-template:
    'stores . coordinators' auto
    'to-service . commands' auto
    'service . commands' auto
    'to-storage . commands' auto
    'storage . commands' auto
    'engines . commands' var(--gap)
    'engines . meta' auto
    'raw saves meta' minmax(min-content, 1fr)
    / minmax(0, 1fr) 24px 208px;
  padding: 10px 14px 12px;
}

.stores {
  z-index: 1;
  grid-area: stores;
  gap: 0 3px;
  justify-self: start;
  max-width: 32%;
}

.stores button {
  padding: 2px;
  border-radius: 8px;
  line-height: 0;
}

.stores [aria-pressed='true'] :deep(.store-mark) {
  min-width: 34px;
  height: 28px;
  border-radius: 8px;
  font-size: var(--text);
}

.stores [aria-pressed='false'] :deep(.store-mark) {
  background: none;
  color: var(--color-text-muted);
}

.stores .busy[aria-pressed='false'] {
  box-shadow: 0 0 0 2px var(--color-done-by-person);
}

.link,
.stores .link {
  align-self: flex-start;
  padding: 0;
  color: var(--color-accent);
  line-height: 17px;
}

.stores .link {
  align-self: center;
}

.link:hover {
  text-decoration: underline;
}

.edge {
  display: grid;
  grid-area: stores;
  grid-template-columns: minmax(0, 1fr) fit-content(36%) minmax(0, 1fr);
  align-self: end;
}

.edge > :first-child {
  grid-column: 2;
}

.you,
.answer {
  padding: 0 11px;
  border-radius: 13px;
  line-height: 26px;
}

.you {
  background: var(--color-done-by-person-surface);
}

.you.now {
  background: var(--color-done-by-person);
  box-shadow: 0 3px 10px color-mix(in srgb, var(--color-done-by-person) 35%, transparent);
  color: var(--color-surface);
}

.you.idle {
  outline: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 50%, transparent);
  outline-offset: -1px;
  background: none;
  color: var(--color-text-muted);
}

.answer {
  justify-self: start;
  max-width: 100%;
  box-shadow: inset 0 0 0 1.5px var(--color-done-by-person);
}

.to-service {
  grid-area: to-service;
}

.service {
  grid-area: service;
}

.to-storage {
  grid-area: to-storage;
}

.storage {
  grid-area: storage;
}

.engines {
  display: flex;
  grid-area: engines;
  column-gap: 10px;
}

.lane {
  flex: 0 0 102px;
  min-width: 0;
}

.with-raft {
  flex-basis: 160px;
}

/* The engine of the region gets the room. */
.used {
  flex: 1 1 0;
}

.lane > [data-part^='added:'] {
  overflow-wrap: anywhere;
}

.crowded .with-raft:not(.used) {
  flex-basis: 102px;
}

.crowded .lane:not(.used) :is(.inner, .box .arrows) {
  display: none;
}

.parts .long {
  flex: 1 0 auto;
}

/* MemEngine does not use the shared raw engine. */
.absent {
  visibility: hidden;
}

.contained {
  margin-top: 5px;
}

.contained .in-memory {
  margin: 4px 0;
  padding: 0;
  background: none;
}

/* MemEngine has a batch to show in its lane, and needs the room. */
.parts:not(.crowded) .with-raft:has(~ .used .in-memory) {
  flex-basis: 144px;
}

.lane .contained:has(> .in-memory) {
  margin-inline: -5px;
  padding-inline: 6px;
}

.raw {
  grid-area: raw;
  gap: 5px;
}

/* The regions take the room that is kept for the batch. */
.folded .raw > .ranges {
  flex: 1 0 auto;
}

.folded .meta > .inner {
  justify-content: center;
}

.parts > .coordinators {
  grid-area: coordinators;
  padding-block: 3px;
}

.commands {
  grid-area: commands;
  margin-right: 22px;
}

.parts > .meta {
  grid-area: meta;
  gap: 6px;
  padding-inline: 7px;
}

.folded .meta > .inner :deep(button) {
  color: var(--color-text-muted);
  font-size: var(--text-small);
  font-weight: 400;
}

.meta > :deep(header) {
  padding-left: 4px;
}

.reports,
.saves {
  border: 0 dotted color-mix(in srgb, var(--color-line-strong) 70%, transparent);
}

.reports {
  grid-area: commands;
  justify-self: end;
  margin: 2px 10px;
  border-left-width: 2px;
}

.saves {
  grid-area: saves;
  align-self: center;
  margin: 0 2px;
  border-top-width: 2px;
}

.taken {
  border-color: var(--color-done-by-person);
  border-style: solid;
}

.down > :is(.box, .engines, .commands) {
  filter: grayscale(1);
}

@media (min-height: 880px) {
  .inside {
    --gap: 24px;
    --box-padding: 9px;
  }
}

@media (max-height: 799px) {
  .inside {
    --gap: 11px;
    --log-row: 24px;
    --box-padding: 4px;
  }
}

@container (min-width: 830px) {
  .parts {
    grid-template-columns: minmax(0, 1fr) 20px 224px;
  }

  .with-raft.used ~ .lane:last-child {
    flex-basis: 112px;
  }
}

.parts.introduction:not(.narrow) {
  grid-template-columns: minmax(0, 1fr) 0 0;
}

.folded:not(.narrow) > :is(.commands, .reports) {
  grid-row-end: engines;
}

.folded:not(.narrow) > .meta {
  grid-row-start: raw;
}

.parts.narrow {
  grid-template:
    'stores' auto
    'edge' auto
    'to-service' auto
    'service' auto
    'to-storage' auto
    'storage' auto
    'engines' auto
    'raw' auto
    'saves' var(--gap)
    'meta' auto
    'commands' auto
    'coordinators' auto
    / minmax(0, 1fr);
  padding: 8px 10px;
}

.narrow .stores {
  max-width: none;
}

.narrow .edge {
  grid-area: edge;
  grid-template-columns: minmax(0, 1fr) fit-content(44%) minmax(0, 1fr);
}

.narrow .saves {
  justify-self: center;
  height: 100%;
  border-width: 0 0 0 2px;
}

.narrow .commands > .arrows {
  transform: scaleY(-1);
}

/* With many added Engines, the picture scrolls sideways. In two rows, one engine would seem to call another. */
@container (min-width: 480px) {
  .crowded {
    min-width: calc(440px + var(--added-width));
  }
}

/* The engine of the region gets a row of its own, next to the raw engine. */
@container (max-width: 479px) {
  .parts .engines {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }

  .used {
    grid-column: 1 / -1;
    order: 1;
  }

  .lane:not(.used) :is(.inner, .box .arrows, .arrows:last-child) {
    display: none;
  }
}
</style>
