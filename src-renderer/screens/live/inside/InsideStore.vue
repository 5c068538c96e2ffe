<script setup lang="ts">
import { useElementSize } from '@vueuse/core'
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useHeartbeatAge } from '../../../services/heartbeat-age'
import { useLiveStore } from '../../../services/live-store'
import StoreMark from '../../../ui/StoreMark.vue'
import { useClientView } from '../use-client-view'
import { useInsideStore } from './inside-store'
import PartBox from './PartBox.vue'
import PathArrows from './PathArrows.vue'
import RawEngineWork from './RawEngineWork.vue'
import RegionLogs from './RegionLogs.vue'
import RegionRanges from './RegionRanges.vue'
import { pathOfVisit } from './request-path'
import SavedRecords from './SavedRecords.vue'
import type { EnginePart, StorePart } from './store-parts'
import { engineParts, rawEngineClass } from './store-parts'
import { useInsideView } from './use-inside-view'
import { usePartLines } from './use-part-lines'
import { useWriteThere } from './use-write-there'

/** The parts of one store at the shown moment, with the path of the request through them. */
const { t } = useI18n()
const live = useLiveStore()
const inside = useInsideStore()
const view = useInsideView()
const { stores, storeId, chosenId, name, contents, engine, step, partOfStep } = view
const lines = usePartLines(view)
const client = useClientView()
const heartbeatAge = useHeartbeatAge()
const writeThere = useWriteThere(view)

const path = computed(() => pathOfVisit(view.visit.value))
const box = (part: StorePart) => ({ part, title: view.titleOf(part), line: lines.value.get(part) })
const isUnused = (part: EnginePart) => view.countOf(part) === 0
/** A lesson chooses its own requests. */
const canWrite = computed(() => live.isNow && live.shown?.lesson === undefined)

function engineNote(part: EnginePart): string | undefined {
  const count = view.countOf(part)
  return count ? t('inside.regions', { store: name.value, of: part, count }, count) : t(`inside.short.${part}`)
}

const rawNote = computed(() => {
  const rawEngine = contents.value?.rawEngine
  if (rawEngine === undefined) return undefined
  const kind = rawEngineClass(rawEngine) === undefined ? 'own' : rawEngine === 'memory' ? 'memory' : 'library'
  return t(`inside.rawNote.${kind}`, { store: name.value, rawEngine })
})

/** Only for the user's own engine, whose author wants to see them. */
const ownCalls = computed(() => {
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
const isCommanded = computed(() => view.visit.value.reached.some(({ stage }) => stage.startsWith('region.validate')))

const you = computed(() => (view.request.value === undefined ? undefined : client.request.value))
const answer = computed(() => you.value?.calls.find((call) => call.storeId === storeId.value)?.answer?.text)
const trouble = computed(() => {
  if (!view.isRunning.value) return t('inside.notRunning', { store: name.value })
  return view.isSilent.value ? t('inside.silent', { store: name.value }) : undefined
})

const MARGIN_PX = 8
const picture = useTemplateRef<HTMLElement>('picture')
// In a small window, the marked box can be out of sight. Only the picture scrolls, so that the buttons stay in place.
watch(
  [step, partOfStep, () => inside.selected, useElementSize(picture).width],
  () => {
    const frame = picture.value?.getBoundingClientRect()
    const shown = picture.value
      ?.querySelector(inside.selected ? '.selected' : '[aria-current]')
      ?.getBoundingClientRect()
    if (picture.value === null || frame === undefined || shown === undefined) return
    const below = Math.max(0, shown.bottom + MARGIN_PX - frame.bottom)
    picture.value.scrollTop += Math.min(below, shown.top - MARGIN_PX - frame.top)
  },
  { flush: 'post' },
)
</script>

<template>
  <div ref="picture" class="inside column canvas scroll" role="group" :aria-label="t('inside.label', { store: name })">
    <div class="parts stack" :class="[`on-${engine}`, { down: trouble }]">
      <div class="stores row wrap" role="group" :aria-label="t('inside.stores')">
        <button
          v-for="store in stores"
          :key="store.storeId"
          type="button"
          :class="{ busy: store.storeId === step?.nodeId }"
          :aria-pressed="store.storeId === storeId"
          @click="chosenId = store.storeId"
        >
          <StoreMark :ordinal="store.ordinal" />
        </button>
        <button v-if="chosenId !== undefined" type="button" class="link small medium" @click="chosenId = undefined">
          {{ t('inside.follow') }}
        </button>
      </div>
      <div class="edge row gap-2">
        <p v-if="trouble" class="medium" role="status">{{ trouble }}</p>
        <button
          v-else
          type="button"
          class="you one-line heavy small"
          :class="{ idle: !you, now: partOfStep === 'client' }"
          data-part="client"
          :aria-current="partOfStep === 'client' ? 'step' : undefined"
          @click="inside.selected = 'client'"
        >
          {{ you ? t('inside.you', { request: you.text }) : view.titleOf('client') }}
        </button>
        <span v-if="answer" class="answer one-line heavy small">{{ answer }}</span>
      </div>

      <span
        v-for="layer in ['Service', 'Storage', 'Engine', 'RawEngine']"
        :key="layer"
        class="layer"
        :style="{ gridRow: layer }"
      >
        {{ layer }}
      </span>

      <PathArrows class="to-service" :crossing="path.service" />
      <PartBox class="service" v-bind="box('service')" :note="t('inside.short.service')" />
      <PathArrows class="to-storage" :crossing="path.storage" />
      <PartBox class="storage" v-bind="box('storage')" :note="t('inside.short.storage')" />

      <div class="engines stack">
        <div v-for="part in engineParts" :key="part" class="lane column" :class="{ used: part === engine }">
          <PathArrows :crossing="part === engine ? path.engine : undefined" />
          <PartBox
            v-bind="box(part)"
            class="grow"
            :note="engineNote(part)"
            :is-dashed="isUnused(part)"
            :is-stacked="part !== engine"
          >
            <button
              v-if="isUnused(part) && canWrite"
              type="button"
              class="link medium"
              :disabled="writeThere.busy.value !== undefined"
              @click.stop="writeThere.write(part)"
            >
              {{ t(writeThere.busy.value === part ? 'inside.creating' : 'inside.writeThere') }}
            </button>
            <template v-if="part === 'raft'">
              <PartBox
                v-bind="box('raftNodes')"
                class="contained grow"
                :note="engine === 'raft' ? t('inside.short.raftNodes') : undefined"
                is-inner
                is-stacked
              >
                <RegionLogs :view="view" :has-entries="engine === 'raft'" />
              </PartBox>
              <PathArrows :crossing="path.stateMachine" />
              <PartBox
                v-bind="box('stateMachine')"
                :note="engine === 'raft' ? t('inside.short.stateMachine') : undefined"
                is-inner
              />
            </template>
            <p v-else-if="part === 'rocks' && engine === 'rocks'" class="contained">{{ t('inside.noLog') }}</p>
            <PartBox
              v-else-if="part === 'memory' && engine === 'memory'"
              v-bind="box('ownRaw')"
              class="contained grow"
              :note="t('inside.short.ownRaw')"
              is-inner
              is-stacked
            >
              <RawEngineWork class="in-memory" :view="view" />
              <RegionRanges :view="view" :engines="['memory']" />
            </PartBox>
          </PartBox>
          <PathArrows :class="{ absent: part === 'memory' }" :crossing="part === engine ? path.raw : undefined" />
        </div>
      </div>

      <PartBox class="raw" v-bind="box('raw')" :note="rawNote">
        <RawEngineWork :view="view" is-shared />
        <p v-if="ownCalls">{{ ownCalls }}</p>
        <RegionRanges :view="view" :engines="['raft', 'rocks']" />
      </PartBox>

      <PartBox class="coordinators" v-bind="box('coordinators')" :note="reportNote" is-dashed is-stacked />
      <div class="commands column">
        <PathArrows :crossing="{ isDown: isCommanded, isUp: false }" />
        <PartBox class="grow" v-bind="box('controller')" :note="t('inside.short.controller')" is-stacked />
        <PathArrows :crossing="{ isDown: isCommanded, isUp: false }" />
      </div>
      <i class="reports" :class="{ taken: isReporting }" aria-hidden="true" />
      <i class="saves" :class="{ taken: partOfStep === 'regionMeta' && !isReporting }" aria-hidden="true" />
      <PartBox class="meta" v-bind="box('meta')">
        <PartBox v-bind="box('serverMeta')" is-inner is-stacked>
          <p v-if="contents">
            {{
              t('inside.server', {
                store: name,
                id: String(storeId),
                state: contents.state?.replace('STORE_', '') ?? 'NEW',
              })
            }}
          </p>
          <p>{{ t('inside.short.serverMeta') }}</p>
        </PartBox>
        <PartBox class="grow" v-bind="box('regionMeta')" :note="t('inside.short.regionMeta')" is-inner is-stacked>
          <SavedRecords :view="view" />
        </PartBox>
      </PartBox>
    </div>
  </div>
</template>

<style scoped>
.inside {
  --gap: 14px;
  --log-row: 26px;
  --box-padding: 7px;

  flex: 1 0 auto;
  max-height: max(300px, 100vh - 186px);
}

.parts {
  flex: 1 0 auto;
  grid-template:
    'stores stores . coordinators' auto
    '. to-service . commands' auto
    'Service service . commands' auto
    '. to-storage . commands' auto
    'Storage storage . commands' auto
    '. engines . commands' var(--gap)
    'Engine engines . meta' auto
    'RawEngine raw saves meta' minmax(min-content, 1fr)
    / 72px minmax(0, 1fr) 16px 192px;
  padding: 10px 14px 12px;
}

.stores {
  z-index: 1;
  grid-area: stores;
  gap: 0 3px;
  justify-self: start;
  max-width: 38%;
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
  grid-area: 1 / 2;
  grid-template-columns: minmax(0, 1fr) fit-content(44%) minmax(0, 1fr);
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
  color: var(--color-done-by-person);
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
  color: var(--color-done-by-person);
}

.layer {
  grid-column: 1;
  padding-top: calc(var(--box-padding) + 1px);
  color: var(--color-text-muted);
  font-size: max(11.5px, var(--text-least));
  font-weight: 600;
  line-height: 17px;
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

/* The engine of the region gets the room. */
.engines {
  grid-area: engines;
  grid-template-columns: minmax(0, 1fr) 102px 102px;
  column-gap: 7px;
}

.on-rocks .engines {
  grid-template-columns: 160px minmax(0, 1fr) 102px;
}

.on-memory .engines {
  grid-template-columns: 160px 102px minmax(0, 1fr);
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
}

.raw {
  grid-area: raw;
  gap: 5px;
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

@media (max-height: 799px) {
  .inside {
    --gap: 11px;
    --log-row: 24px;
    --box-padding: 4px;
  }
}

@container (max-width: 799px) {
  .parts {
    grid-template-columns: 0 minmax(0, 1fr) 14px 192px;
  }

  .layer {
    display: none;
  }

  .stores {
    max-width: 28%;
  }
}

@container (max-width: 699px) {
  .inside {
    max-height: max(300px, 100vh - 240px);
  }

  .parts {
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

  .stores {
    max-width: none;
  }

  .edge {
    grid-area: edge;
  }

  .saves {
    justify-self: center;
    height: 100%;
    border-width: 0 0 0 2px;
  }

  .commands > .arrows {
    transform: scaleY(-1);
  }
}

/* The engine of the region gets a row of its own, next to the raw engine. */
@container (max-width: 479px) {
  .parts .engines {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }

  .used {
    grid-area: 2 / 1 / auto / -1;
  }

  .lane:not(.used) :is(.inner, .box .arrows, .arrows:last-child) {
    display: none;
  }
}
</style>
