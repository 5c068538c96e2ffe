<script setup lang="ts">
// The Live screen: draws one region's replicas, and lets the user step through requests and elections.

import { createReusableTemplate, useMediaQuery, useSessionStorage } from '@vueuse/core'
import { computed, defineAsyncComponent, onActivated, onDeactivated, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRoute, useRouter } from 'vue-router'
import { isChangeOperation } from '#database/tracing/common/change-steps'
import { isRead } from '#database/tracing/common/request-steps'
import { tableJobKindOf } from '#database/tracing/common/table-steps'
import TraceError from '#renderer/parts/debugger/TraceError.vue'
import { provideBreakpointCommand } from '#renderer/parts/debugger/use-breakpoint'
import { clearSelectionOnStep, useSelectedStage } from '#renderer/parts/debugger/use-selected-stage'
import LiveDiagram from '#renderer/parts/diagram/LiveDiagram.vue'
import RequestPhases from '#renderer/parts/diagram/RequestPhases.vue'
import { explanationTextId } from '#renderer/parts/diagram/step-text-ids'
import { votePhaseOf, votePhases } from '#renderer/parts/diagram/vote-phases'
import { NARROW_WINDOW_QUERY } from '#renderer/parts/frame/narrow'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import LessonAside from '#renderer/parts/lessons/LessonAside.vue'
import { useStepKeys } from '#renderer/parts/steps/step-keys'
import { nextStepCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { openForLesson } from '#renderer/services/lessons'
import { useLiveStore } from '#renderer/services/live/live-store'
import { isAfterRequest } from '#renderer/services/live/moment'
import { hasEnded } from '#renderer/services/live/request-moment'
import { regionOfRequest } from '#renderer/services/live/traced-changes'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import EmptyState from '#renderer/ui/EmptyState.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import CallProgress from './CallProgress.vue'
import ChangePicture from './change/ChangePicture.vue'
import { useKnownRanges } from './change/use-known-ranges'
import IdleAside from './IdleAside.vue'
import { recordStoreContents, useInsideStore } from './inside/inside-store'
import { linkedPart } from './inside/store-parts'
import LessonRanges from './LessonRanges.vue'
import { liveViews, useLiveView, type ExplanationTab } from './live-view'
import LiveHeader from './LiveHeader.vue'
import LiveTools from './LiveTools.vue'
import OwnRequestDialog from './own-request/OwnRequestDialog.vue'
import PausedTime from './PausedTime.vue'
import RequestAside from './RequestAside.vue'
import StagesAside from './stages/StagesAside.vue'
import StagesView from './stages/StagesView.vue'
import TableJobPicture from './table-job/TableJobPicture.vue'
import { useOpenedStep } from './table-job/use-opened-step'
import { useTableJob } from './table-job/use-table-job'
import TransactionPicture from './TransactionPicture.vue'
import { useLiveHeadline } from './use-headline'
import { useLiveDiagram } from './use-live-diagram'
import { useLiveRegion } from './use-live-region'
import { useLiveRequest } from './use-live-request'
import { useRowActions } from './use-row-actions'
import { useShownRequest } from './use-shown-request'
import { useTransaction } from './use-transaction'
import { useVote } from './use-vote'
import VoteTable from './VoteTable.vue'

const InsideStore = defineAsyncComponent(() => import('./inside/InsideStore.vue'))
const PartAside = defineAsyncComponent(() => import('./inside/PartAside.vue'))

const [DefineTools, Tools] = createReusableTemplate()

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const live = useLiveStore()
const lesson = useLessonStore()
const { view: viewMode, storeId: chosenStoreId } = useLiveView()
const viewOptions = computed(() => liveViews.map((value) => ({ value, label: t(`live.view.${value}`) })))
const { stage, selected } = useSelectedStage()
clearSelectionOnStep()
provideBreakpointCommand(() => stage.value)
const isSplitting = ref(false)
const isDrawerOpen = ref(false)
const isNarrow = useMediaQuery(NARROW_WINDOW_QUERY)
/** Whether the diagram still fits beside a wide column of code. */
const isWide = useMediaQuery('(min-width: 1280px)')
const stopSplitting = createEscapeHandler(
  () => isSplitting.value,
  () => (isSplitting.value = false),
)

const traceId = computed(() => {
  const traceParameter = route.query['trace']
  return lesson.onLive?.traceId ?? (typeof traceParameter === 'string' ? traceParameter : undefined)
})
const insideStops = computed(() => (viewMode.value === 'inside' ? { storeId: chosenStoreId.value } : undefined))
const liveRequest = useLiveRequest(
  () => traceId.value,
  () => insideStops.value,
)
/** The request as it was at the shown moment. */
const shownRequest = computed(() => live.shown?.request)
/** The store whose raw engine has read the row of the shown get, once the get has its answer. */
const readerId = computed(() => {
  const request = shownRequest.value
  if (request?.summary.state !== 'done' || !isRead(request.summary.operation)) return undefined
  return request.stages.findLast(({ stage: name }) => name === 'rawEngine.get')?.nodeId
})
const requestNow = computed(() => live.requests.get(traceId.value ?? ''))
const isTableJob = computed(() => tableJobKindOf(requestNow.value?.stages ?? []) !== undefined)
const region = useLiveRegion(
  () =>
    lesson.onLive?.regionId ??
    (route.query['region'] === undefined ? requestNow.value && regionOfRequest(requestNow.value) : undefined),
  // The form for the next request needs a region that exists.
  () => isTableJob.value && route.query['own'] === undefined,
)
const vote = useVote(region)
const view = useLiveDiagram(region, liveRequest, vote)
const transaction = useTransaction(region)
const headline = useLiveHeadline(region)
const about = computed(() => {
  if (transaction.value === undefined) return headline.about.value
  const { title } = transaction.value
  const isCounted = live.shown?.trigger?.kind === 'step' && lesson.onLive === undefined
  return isCounted ? t('live.aboutStop', { request: title, number: shownRequest.value?.stepCount ?? 0 }) : title
})
const job = useTableJob(region)
const openedStep = useOpenedStep()
/** Whether there is nothing to draw. A table being created or dropped is drawn even without a region. */
const isEmpty = computed(() => region.isEmpty.value && job.view.value === undefined)
const regionName = computed(() => job.regionName.value ?? region.name.value)
/** The suggested faults. The Cluster view omits those that its toolbar already offers. */
const faults = computed(
  () =>
    job.suggestions.value ?? view.suggestions.value.filter(({ id }) => id === 'lose' || viewMode.value !== 'cluster'),
)

/** Whether this screen is active. The region is watched only then. */
const isScreenActive = ref(true)
const look = () =>
  live.look(isScreenActive.value ? { regionId: region.regionId.value, traceId: traceId.value } : undefined)
watch([region.regionId, traceId, isScreenActive], look, { immediate: true })
onActivated(() => (isScreenActive.value = true))
onDeactivated(() => {
  isScreenActive.value = false
  look()
})

const knownRanges = useKnownRanges(
  () => liveRequest.isStepping.value,
  () => isScreenActive.value,
)
const showsLogs = ref(false)
watch(traceId, () => (showsLogs.value = false))
/** The key ranges to draw instead of the logs. Drawing a network partition needs the log cards, and hides them. */
const ranges = computed(() => (showsLogs.value || isSplitting.value ? undefined : knownRanges.value))

openForLesson(isDrawerOpen, () => lesson.onLive)

const insideStore = useInsideStore()
recordStoreContents(
  () => liveRequest.isStepping.value,
  () => isScreenActive.value && viewMode.value === 'inside',
)
watch(
  () => insideStore.selected,
  (part) => (isDrawerOpen.value ||= part !== undefined),
)
// A link can select a box. This runs late, because opening the view deselects it.
watch(
  [() => route.query['part'], isScreenActive],
  ([part]) => (insideStore.selected = viewMode.value === 'inside' ? linkedPart(part) : undefined),
  { immediate: true, flush: 'post' },
)

const { showRegion } = useShownRequest(region, traceId, isScreenActive)

/** The lesson's progress as of the shown moment. */
const shownLesson = computed(() => lesson.onLive && (live.shown?.lesson ?? lesson.onLive))
const phases = computed(() => {
  const { trigger, request: at } = live.shown ?? {}
  if (trigger?.kind === 'raft') {
    const phase = votePhaseOf(trigger.replica)
    if (phase) return { names: votePhases.map((each) => t(`live.votePhase.${each}`)), at: votePhases.indexOf(phase) }
  }
  if (job.phases.value !== undefined) return job.phases.value
  // The cards would jump if an event between two steps hid the phases.
  const isBetweenSteps = trigger?.kind === 'raft' && at?.phase !== undefined && !hasEnded(at)
  if (at === undefined || (at.step === undefined && !hasResult.value && !isBetweenSteps)) return undefined
  // A request that has failed without pausing has no phase, which would show all of them as done.
  if (at.summary.error !== undefined && at.phase === undefined) return undefined
  const phaseNames = at.phases
  return {
    names: phaseNames.map((phaseName) => t(`live.phase.${phaseName}`)),
    at:
      at.phase === undefined
        ? phaseNames.length - (transaction.value?.isUnfinished ? 1 : 0)
        : phaseNames.findIndex((phaseName) => phaseName === at.phase),
  }
})

/** The question of the explanation and the first sentence of its answer, while the rest is closed. */
const shortExplanation = computed(() => {
  if (!isNarrow.value || isDrawerOpen.value || shownRequest.value?.step === undefined) return undefined
  const [sentence] = /^.*?(?:[.?](?= |$)|[。？])/.exec(t(explanationTextId(shownRequest.value, 'text'))) ?? []
  return sentence && `${t(explanationTextId(shownRequest.value, 'title'))} ${sentence}`
})

/** Whether the request has just ended. "Next step" then stays in place, but does nothing. */
const hasResult = computed(() => live.shown?.trigger?.kind === 'result')
const hasSteps = computed(
  () =>
    liveRequest.isPaused.value ||
    shownRequest.value?.step !== undefined ||
    job.isInProgress.value ||
    hasResult.value ||
    !live.isNow,
)
const canStep = computed(() => !live.isNow || (liveRequest.isPaused.value && !liveRequest.isStepping.value))
/** Advances the paused request or, at a past moment, moves to the next moment. */
const step = () => (live.isNow ? liveRequest.advance() : live.move(1))

const returnToNow = createEscapeHandler(
  () => !live.isNow,
  () => live.show(undefined),
)
useStepKeys((focused) => focused.closest('.live, .lesson') !== null && focused.closest('.stage') === null, {
  move: live.move,
})

const hasVectors = computed(() => region.tile.value?.hasVectors === true)
const openData = (query: string) => void router.push(`/data/${region.tableId.value ?? ''}?${query}`)
const openSearch = () => openData('view=search')
/** Writes an example row. For a vector table it opens the form, because no example fits every table. */
const writeExample = () => (hasVectors.value ? openData('add') : void rowActions.write())
/**
 * Whether the right column explains the request. Once the request ends, the column follows the cluster instead, unless
 * the user is looking at stages.
 */
const explainsRequest = computed(() => {
  if (viewMode.value === 'stages' || selected.value !== undefined) return true
  return !headline.isElection.value && (job.view.value !== undefined || !isAfterRequest(live.shown))
})
/** The selected explanation tab, kept here because the right column is replaced between requests. A reload keeps it. */
const tab = useSessionStorage<ExplanationTab>('live-tab', 'why')
/** Whether the column has room for code. It keeps that at steps without code, or the buttons would move. */
const showsCode = computed(() => tab.value === 'code' && !shownLesson.value)
/** The explanation in the side panel while no request is shown. */
const idleExplanation = computed(() => {
  if (viewMode.value === 'inside') return { title: t('live.idle.title'), text: t('live.idle.inside') }
  if (viewMode.value === 'stages') return { title: t('live.idle.title'), text: t('tracing.stages.about') }
  if (headline.isElection.value) return vote.explanation.value
  if (ranges.value) return { title: t('live.idle.title'), text: t('changePicture.about') }
  return { title: t('live.idle.title'), text: t(region.hasRaft.value ? 'live.idle.text' : 'live.idle.withoutRaft') }
})

const rowActions = useRowActions(region, () => shownRequest.value)
const followUpActions = computed<readonly MenuItem[]>(() => {
  const { operation } = shownRequest.value?.summary ?? {}
  const item = (id: string, label: string, run: () => unknown): MenuItem => ({ id, label, run: () => void run() })
  if (isChangeOperation(operation)) return []
  if (hasVectors.value) return [item('search', t('indexState.search'), openSearch)]
  const canRead = !isRead(operation) && !operation?.startsWith('Txn')
  return [
    item('data', t('live.openInData'), rowActions.openShownKey),
    ...(canRead ? [item('read', t('live.readIt'), rowActions.readShownKey)] : []),
  ]
})

/** The first moment of the latest vote, unless something else has happened since. */
const lastVote = computed(() => {
  const events = live.moments.filter(({ trigger }) => trigger !== undefined)
  const before = events.findLastIndex(
    ({ trigger }) => trigger?.kind !== 'raft' || votePhaseOf(trigger.replica) === undefined,
  )
  return events[before + 1]
})
/** A suggestion that replaces the header's request button while the header offers to replay an election. */
const displaced = computed<readonly MenuItem[]>(() => {
  if (lastVote.value === undefined || hasSteps.value) return []
  if (hasVectors.value) return [{ id: 'search', label: t('indexState.search'), run: openSearch }]
  return [{ id: 'own', label: t('tracing.own.title'), run: () => void rowActions.openRequestForm() }]
})

const regionMenu = computed(() =>
  region.choices.value.map(({ regionId, name }) => ({
    id: String(regionId),
    label: name,
    run: () => {
      showRegion(regionId)
    },
  })),
)

/** Uncovers the lesson's panel, whose own command then takes the lesson's steps. */
function showLesson(): void {
  insideStore.selected = undefined
  isDrawerOpen.value = true
}

provideCommands([
  {
    ...nextStepCommand,
    title: () => t('live.next'),
    unavailable: () =>
      liveRequest.isPaused.value || !live.isNow || lesson.onLive ? undefined : t('tracing.reason.nothingHeld'),
    run: () => (lesson.onLive && live.isAtPresentStep ? showLesson() : step()),
  },
])
</script>

<template>
  <ScreenFrame
    v-model:drawer="isDrawerOpen"
    class="live-frame"
    :aside-width="showsCode && isWide ? 480 : 300"
    :title="t('screen.live')"
    :aside-label="t('live.explanation')"
    flush
  >
    <template #about>
      <span v-if="regionMenu.length > 1" class="region"><DropdownMenu :label="regionName" :items="regionMenu" /></span>
      <span v-else class="region quiet one-line">{{ regionName }}</span>
    </template>
    <template #commands>
      <PausedTime />
      <span v-if="!live.isNow && live.isFollowing" class="slow">{{
        t(live.isAtEnding ? 'live.moreAfterEnding' : 'live.slowMotion')
      }}</span>
      <SegmentedControl v-model="viewMode" class="views" :label="t('ui.showAs')" :options="viewOptions" />
    </template>
    <EmptyState v-if="isEmpty" :title="t('live.noTable')" :text="shownLesson ? '' : t('live.noTableText')">
      <ActionButton v-if="!shownLesson" primary @click="rowActions.write">{{ t('learn.write') }}</ActionButton>
    </EmptyState>
    <div
      v-else
      class="live"
      :data-moment="live.shown?.id"
      :data-up-to="live.shown?.upTo"
      :class="{ 'in-lesson': lesson.onLive && live.isNow }"
      @keydown.esc="returnToNow"
    >
      <LiveHeader
        :about
        :headline="headline.text.value"
        :has-steps="hasSteps"
        :can-step="canStep"
        :last-vote
        :is-over="hasEnded(shownRequest) && !canStep"
        :has-vectors="hasVectors"
        @step="step"
        @finish="liveRequest.finish()"
        @write="writeExample"
        @own="rowActions.openRequestForm"
        @search="openSearch"
      />
      <p v-if="region.goneRegionId.value && !job.view.value && !ranges" class="gone quiet" role="status">
        {{ t('live.regionGone', { region: String(region.goneRegionId.value), shown: region.name.value }) }}
      </p>
      <DefineTools>
        <LiveTools
          v-if="live.isNow || live.isFollowing"
          v-model:splitting="isSplitting"
          :stores="view.toolStores.value"
          :table-id="region.tableId.value"
          :has-vectors="hasVectors"
          @isolate="view.isolateStores([$event])"
        />
        <p v-else class="looking-back quiet">{{ t('live.lookingBack') }}</p>
      </DefineTools>
      <RequestPhases v-if="phases" class="phases" v-bind="phases" />
      <TraceError v-if="liveRequest.error.value" :error="liveRequest.error.value" />
      <LessonRanges v-if="lesson.onLive?.picture === 'ranges' && !ranges" :table-id="region.tableId.value" />
      <div v-if="knownRanges && viewMode === 'cluster'" class="other-picture">
        <button class="small medium accent" type="button" @click="showsLogs = !showsLogs">
          {{ t(showsLogs ? 'changePicture.showRanges' : 'changePicture.showLogs') }}
        </button>
      </div>
      <StagesView v-if="viewMode === 'stages'" :reader-id @select="isDrawerOpen = true" />
      <InsideStore v-else-if="viewMode === 'inside'" :class="{ past: !live.isNow && !live.isFollowing }" />
      <TableJobPicture
        v-else-if="job.view.value"
        :key="shownRequest?.summary.traceId ?? ''"
        :class="{ past: !live.isNow && !live.isFollowing }"
        :view="job.view.value"
        :usual-stores="job.hasUsualCards.value ? view.stores.value : []"
        :is-over="hasEnded(shownRequest)"
        @choose="job.followRegion"
        @open="(storeId, kind) => (openedStep.open(storeId, kind), (isDrawerOpen = true))"
      />
      <ChangePicture v-else-if="ranges" :class="{ past: !live.isNow && !live.isFollowing }" :ranges>
        <Tools />
      </ChangePicture>
      <LiveDiagram
        v-else
        :class="{ past: !live.isNow && !live.isFollowing }"
        :stores="view.stores.value"
        :replicas="view.replicas.value"
        :links="view.links.value"
        :messages="view.messages.value"
        :heartbeats="view.heartbeats.value"
        :request="view.request.value"
        :own-index="view.ownIndex.value"
        :is-splitting="isSplitting"
        @split="(view.isolateStores($event), (isSplitting = false))"
        @keydown.esc="stopSplitting"
      >
        <template v-if="transaction" #picture>
          <TransactionPicture
            :title="transaction.title"
            :cards="transaction.cards"
            :keys="transaction.keys"
            :columns="transaction.columns"
            :second="transaction.second"
            :state="view.request.value?.state ?? ''"
            :is-marked="view.request.value?.isMarked === true"
          />
          <CallProgress
            v-if="shownRequest && !shownLesson"
            :request="shownRequest"
            :is-step="live.shown?.trigger?.kind === 'step'"
          />
        </template>
        <Tools />
      </LiveDiagram>
      <div class="flex gap-4">
        <p v-if="shortExplanation" class="why quiet">{{ shortExplanation }}</p>
        <button
          v-if="readerId !== undefined && viewMode !== 'stages' && !shownLesson"
          class="history small medium accent"
          type="button"
          @click="viewMode = 'stages'"
        >
          {{ t('storage.readPath.open') }}
        </button>
        <RouterLink
          v-if="live.regionId && !live.shown?.lesson"
          class="history at-end nowrap small medium accent"
          :to="`/regions/${live.regionId}?view=history`"
          >{{ t('live.seeHistory') }}</RouterLink
        >
      </div>
    </div>
    <OwnRequestDialog :tile="region.tile.value" :is-empty="region.isEmpty.value" @sent="rowActions.show" />
    <template v-if="!isEmpty || shownLesson" #aside>
      <PartAside v-if="insideStore.selected" :part="insideStore.selected" />
      <LessonAside
        v-else-if="shownLesson"
        :progress="shownLesson"
        :can-continue="live.isAtPresentStep"
        @proceed="live.show(undefined)"
      >
        <IdleAside v-if="openedStep.explanation.value" v-bind="openedStep.explanation.value" :suggestions="[]" />
      </LessonAside>
      <StagesAside v-else :has-links="viewMode === 'stages'">
        <IdleAside
          v-if="openedStep.explanation.value && viewMode === 'cluster'"
          v-bind="openedStep.explanation.value"
          :suggestions="faults"
        />
        <RequestAside
          v-else-if="shownRequest && explainsRequest"
          v-model:tab="tab"
          :request="shownRequest"
          :why-ids="job.explanationIds.value"
          :suggestions="hasResult ? [...followUpActions, ...faults] : faults"
        />
        <IdleAside v-else v-bind="idleExplanation" :suggestions="[...displaced, ...faults]">
          <VoteTable v-if="vote.title.value" :title="vote.title.value" :ballots="vote.ballots.value" />
        </IdleAside>
      </StagesAside>
    </template>
  </ScreenFrame>
</template>

<style scoped>
.live {
  display: flex;
  flex-direction: column;
  container-type: inline-size;
  min-height: max(100%, 576px - var(--tour-height, 0px));
  padding: 0 16px 14px 24px;
}

/* This picture scrolls by itself. */
.live:has(> .inside) {
  min-height: 100%;
}

/* In the corner of the picture below it. */
.other-picture {
  z-index: 1;
  align-self: end;
  height: 0;
}

.other-picture button {
  height: 24px;
  margin: 10px 22px 0 0;
  padding: 0 6px;
}

.gone {
  margin-bottom: 10px;
  padding: 7px 12px;
  border-radius: 8px;
  background: var(--color-hover);
}

.history {
  align-self: start;
  margin-top: 6px;
  line-height: 24px;
}

.why {
  min-height: 42px;
  margin-bottom: -14px;
  padding-top: 4px;
  line-height: 18px;
}

@media (max-width: 599px), (max-height: 479px) {
  .live {
    min-height: 100%;
    padding: 0 12px;
  }

  /* Otherwise the switch between the views would be under the button of the explanation. */
  .region {
    flex: 0 1 auto !important;
    min-width: 40px;
  }

  .region :deep(.menu-button) {
    max-width: 100%;
    padding: 0;
  }

  .region :deep(.menu-button span) {
    overflow: hidden;
    text-overflow: ellipsis;
  }

  .region :deep(.menu-button svg) {
    flex: none;
  }

  .views :deep(label) {
    padding: 0 6px;
  }

  /* The lesson has its own progress, and needs the room. */
  .in-lesson .phases {
    display: none;
  }
}

/* The title row of a phone has no room for these beside the switch between the views and the sign of a pause. */
@media (max-width: 599px) {
  .live-frame :deep(.title-row) {
    column-gap: 4px;
  }

  .live-frame :deep(h1) {
    position: absolute;
    clip-path: inset(50%);
  }

  .slow {
    display: none;
  }
}

/* A frame marks an earlier moment. */
.past {
  box-shadow: 0 0 0 1.5px var(--color-accent);
}

.looking-back {
  padding: 10px 0 13px;
}

.slow {
  padding: 2px 9px;
  border-radius: 12px;
  background: var(--color-hover);
  color: var(--color-text-muted);
  font-size: var(--text-small);
  font-weight: 550;
  white-space: nowrap;
}

.region :deep(.menu-button) {
  background: none;
  color: var(--color-text-muted);
  font-weight: 550;
}
</style>
