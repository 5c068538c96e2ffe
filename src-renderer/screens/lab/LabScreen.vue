<script setup lang="ts">
import { Bug, ChevronDown, ChevronRight, Link, Search } from '@lucide/vue'
import { useMediaQuery } from '@vueuse/core'
import { computed, onActivated, onDeactivated, onMounted, onUnmounted, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import LiveDiagram from '#renderer/parts/diagram/LiveDiagram.vue'
import { NARROW_WINDOW_QUERY } from '#renderer/parts/frame/narrow'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import LessonAside from '#renderer/parts/lessons/LessonAside.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import RunCommand from '#renderer/parts/notices/RunCommand.vue'
import { usePlayback } from '#renderer/parts/steps/use-playback'
import { nextStepCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import { runAction, runCommand } from '#renderer/services/commands/run-command'
import { openForLesson } from '#renderer/services/lessons'
import { translateText } from '#renderer/services/messages/translate-text'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatDurationMs } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import ChallengeCard from './ChallengeCard.vue'
import CompareView from './CompareView.vue'
import LabNotes from './LabNotes.vue'
import LabTools from './LabTools.vue'
import OpenRunDialog from './OpenRunDialog.vue'
import { firstIndexReuse, trackOf } from './region-timeline'
import { requestChartOf } from './requests/request-chart'
import { useTimeView } from './requests/use-time-view'
import RunMenu from './RunMenu.vue'
import RunPanel from './RunPanel.vue'
import SearchState from './SearchState.vue'
import BranchList from './tabs/BranchList.vue'
import LabIntro from './tabs/LabIntro.vue'
import RunTabs from './tabs/RunTabs.vue'
import StoryTab from './tabs/StoryTab.vue'
import { useLabTabs } from './tabs/use-lab-tabs'
import { useStoryProgress } from './tabs/use-story-progress'
import TimeBar from './TimeBar.vue'
import { useComparison } from './use-comparison'
import { useLabAddress } from './use-lab-address'
import { useLabMenus } from './use-lab-menus'
import { isTestRun, useLabMessages } from './use-lab-messages'
import { useLabScene } from './use-lab-scene'

/** The Lab screen: replays a recorded run of a simulated cluster. */
const { t, locale } = useI18n()
const lab = useLabStore()
const lesson = useLessonStore()
const { branchLabel } = useLabMessages()
const isDrawerOpen = ref(false)
const isOpenDialogShown = ref(false)
const { tab, tabs, asideWidth } = useLabTabs()

const {
  branch,
  isSimulating,
  timeline,
  notableEvents,
  startEvent,
  stopEvents,
  event,
  diagram,
  headline,
  violationDetails,
  plantedBugText,
} = useLabScene()
const { storyUntil, isUnplayed } = useStoryProgress(
  () => startEvent.value,
  () => stopEvents.value.at(-1) ?? 0,
)
const lastRecordedEvent = computed(() => (isSimulating.value ? branch.value?.fromEvent : branch.value?.lastEvent) ?? 0)
const tracks = computed(() =>
  [...(timeline.value?.byStore ?? [])].map(([storeId, moments]) => ({
    storeId,
    parts: trackOf(storeId, moments, lab.recording?.clusters ?? [], lastRecordedEvent.value),
  })),
)
const msAt = (eventNumber: number) => lab.recording?.timesMs[eventNumber - lab.recording.firstEvent]
const atMs = computed(() => msAt(event.value) ?? 0)

let wasShown = false
function setShown(isShown: boolean): void {
  // Ignore errors: a lost connection is reported elsewhere, and the server then stops shrinking by itself.
  if (isShown !== wasShown) void lab.setShown(isShown).catch(() => undefined)
  wasShown = isShown
}
// Mounting counts, too, because `LabGuard` can show this screen after it was activated.
for (const onShown of [onMounted, onActivated]) onShown(() => setShown(true))
for (const onHidden of [onUnmounted, onDeactivated]) onHidden(() => setShown(false))

const begin = useLabAddress()
openForLesson(isDrawerOpen, () => lesson.inLab)

/** The event at which a lesson waits, or undefined if none waits in the shown branch. */
const lessonEvent = computed(() => {
  const position = lesson.inLab?.position
  return position?.branch === lab.position.branch ? position.event : undefined
})
const isAtLesson = computed(() => lessonEvent.value === event.value)
const isSplitting = ref(false)
const stopSplitting = createEscapeHandler(
  () => isSplitting.value,
  () => (isSplitting.value = false),
)

const playback = usePlayback({
  at: () => event.value,
  range: () => branch.value,
  stops: () =>
    lessonEvent.value === undefined
      ? stopEvents.value
      : [...stopEvents.value, lessonEvent.value].sort((one, other) => one - other),
  goTo: (to) => lab.goTo({ event: to }),
})
const { seek, onKey } = playback
// Once a lesson's panel is open, its own command takes the lesson's steps.
function step(): void {
  if (isAtLesson.value) isDrawerOpen.value = true
  else seek(playback.nextStop())
}
provideCommands([{ ...nextStepCommand, title: () => t('live.next'), run: step }])
const timeView = useTimeView({
  run: () => lab.view?.runId,
  whole: () => ({ from: branch.value?.firstEvent ?? 0, to: maxOf(lab.branches.map((each) => each.lastEvent)) }),
  event: () => event.value,
  chart: () =>
    lab.comparedBranch
      ? undefined
      : lab.recording && requestChartOf(lab.recording.requests, lab.recording.clusters, lastRecordedEvent.value),
  focus() {
    const { story = [], firstEvent = 0, state } = branch.value ?? {}
    const to = story.at(-1)?.event
    if (lab.view?.isFinding !== true || state !== 'done' || to === undefined) return undefined
    return { from: story.find((each) => each.isReason === true && each.event > firstEvent)?.event ?? to, to }
  },
  seek,
})
const hasCalls = computed(() => lab.branches.slice(0, 1).some(isTestRun))
/** Whether the time bar also shows the clients and the stores. Findings, tests and comparisons are read from these rows. */
const isTimelineOpen = ref(false)
watch(
  [() => lab.view?.isFinding === true || hasCalls.value, () => lab.comparedBranch !== undefined],
  ([isFinding, isComparing]) => (isTimelineOpen.value = isFinding || isComparing),
  { immediate: true },
)
/** Whether a lesson is asking for a prediction, which the run's title and the time bar would give away. */
const isGuessing = computed(() => lesson.inLab !== undefined && lesson.isGuessing)

/** Whether an example still waits at its start, where its title says more than its first event. */
const isOpening = computed(() => isUnplayed.value && event.value === startEvent.value && lesson.inLab === undefined)
const indexReusedAt = computed(() => firstIndexReuse(lab.region?.replicas ?? []))
const panel = useTemplateRef<{ focusPlay(): void }>('panel')
function playFromIntro(): void {
  // The story replaces the pressed button.
  panel.value?.focusPlay()
  if (!playback.isPlaying.value) playback.toggle()
}

const subline = computed(() => {
  // A lesson explains the run itself, and must not give its answers away.
  if (lesson.inLab !== undefined) return undefined
  if (lab.comparedBranch !== undefined) return ''
  if (isUnplayed.value) return plantedBugText.value ?? ''
  const outcome = branch.value?.writeOutcome
  return violationDetails.value ?? (outcome === undefined ? (plantedBugText.value ?? '') : translateText(t, outcome))
})
const isNarrow = useMediaQuery(NARROW_WINDOW_QUERY)
const isStoryHidden = computed(() => isNarrow.value && !isDrawerOpen.value && lesson.inLab === undefined)
function showStory(): void {
  tab.value = 'story'
  isDrawerOpen.value = true
}

const { title, runItems, inspectItems, searchItems, regionItems, regionLabel } = useLabMenus(
  () => (isOpenDialogShown.value = true),
)
const tableName = computed(
  () => lab.recording?.regions.find(({ regionId }) => regionId === lab.region?.regionId)?.tableName ?? '',
)

const comparison = useComparison(() => ({
  branch: branch.value,
  notableEvents: notableEvents.value,
  event: event.value,
  atMs: atMs.value,
}))
const sides = computed(() => {
  const endedSuffix = comparison.hasEnded.value ? ` ${t('lab.endedBefore')}` : ''
  const bothSides = [
    { title: branchLabel(branch.value?.name ?? ''), stores: diagram.stores.value },
    { title: branchLabel(comparison.name.value ?? '') + endedSuffix, stores: comparison.stores.value },
  ]
  return comparison.isFirst.value ? bothSides.toReversed() : bothSides
})
/** Compares the current branch with another. The longer one gets the cursor, to reach all differences. */
const compare = (name: string | undefined) =>
  runAction(t('lab.compare'), async () => {
    const currentBranch = branch.value
    const other = lab.branches.find((candidate) => candidate.name === name)
    const isOtherLonger = currentBranch !== undefined && other !== undefined && other.lastMs > currentBranch.lastMs
    if (isOtherLonger) lab.goTo({ branch: other.name })
    await lab.compare(isOtherLonger ? currentBranch.name : name)
  })
const endComparison = () => void lab.compare(undefined)
const seekNextDifference = () => seek(comparison.differences.value.find((each) => each.atMs > atMs.value)?.event)
/** The last difference before the cursor. */
const differenceText = computed(() => {
  const lastDifference = comparison.differences.value.findLast((candidate) => candidate.atMs <= atMs.value)
  return lastDifference === undefined
    ? t('lab.equalSoFar')
    : t('lab.onlyIn', { branch: branchLabel(lastDifference.branch), text: lastDifference.text })
})
function onKeyDown(key: KeyboardEvent): void {
  const isPlainKey = !key.ctrlKey && !key.altKey && !key.metaKey && !(key.target as Element).closest('input, textarea')
  if (lab.comparedBranch !== undefined && isPlainKey && key.key === 'd') seekNextDifference()
  else if (lab.comparedBranch !== undefined && key.key === 'Escape' && !key.defaultPrevented) endComparison()
  else onKey(key)
}

/** The search that is shown instead of the earlier run, until the user opens its finding or ends it. */
const search = computed(() =>
  lab.view?.isRunBeforeSearch === true && lab.view.search?.opened === undefined ? lab.view.search : undefined,
)
const error = computed(() => lab.error ?? lab.view?.error)
/** Repeats a failed search, keeping the run open. After any other failure, starts the Lab again. */
const retry = () =>
  lab.error === undefined && lab.view?.run !== undefined ? runAction(t('lab.search'), lab.searchAgain) : begin()
</script>

<template>
  <ScreenFrame v-model:drawer="isDrawerOpen" :title="t('screen.lab')" :aside-label="t('lab.tools')" :aside-width flush>
    <template #cluster><span /></template>
    <template #about>
      <RunMenu :label="search ? t('lab.search') : isGuessing ? t('lab.run') : title" :items="runItems" />
      <span
        v-if="plantedBugText && !search && !lesson.inLab"
        class="planted inline-row gap-1 small medium nowrap"
        :title="plantedBugText"
      >
        <Bug :size="13" aria-hidden="true" />{{ t('lab.plantedMark') }}
      </span>
    </template>
    <template v-if="!search" #commands>
      <RunMenu v-if="!lab.view?.search" :label="t('lab.search')" :items="searchItems">
        <Search :size="14" aria-hidden="true" />{{ t('lab.search') }}
      </RunMenu>
      <RunCommand
        :label="t('lab.copyLink')"
        :icon="Link"
        :disabled="!lab.view?.run"
        @click="runCommand('view.copyLink')"
      />
    </template>
    <ErrorCard v-if="error" class="error" :error :retry />
    <section v-if="search" class="loading stack gap-3">
      <h2 class="headline">
        {{ search.bug ? t('lab.searchWithBug', { bug: t(`lab.bug.${search.bug}`) }) : t('lab.searchAsIs') }}
      </h2>
      <p class="quiet">{{ t('lab.searchText') }}</p>
      <SearchState :search />
    </section>
    <LabNotes v-else-if="!branch || !timeline" class="loading" />
    <LoadingNote
      v-if="!error && !search && (!branch || !timeline) && lab.view?.run?.pausedAfter === undefined"
      class="loading"
      :text="t('lab.simulating', { events: branch?.lastEvent ?? 0 })"
    />
    <RunPanel
      v-if="branch && timeline && !search"
      ref="panel"
      :headline="lab.comparedBranch ? differenceText : isOpening ? title : headline"
      :subline
      :class="{ 'has-outcome': branch.writeOutcome && !isUnplayed }"
      :is-changing="isSimulating"
      :playback
      :is-unplayed="isUnplayed && !lesson.inLab"
      :is-at-lesson
      :is-play-primary="isUnplayed && isStoryHidden"
      :time-view="isTimelineOpen && !isGuessing ? timeView : undefined"
      @keydown="onKeyDown"
    >
      <template #notes><LabNotes /></template>
      <template v-if="lab.comparedBranch" #place>
        {{ t('lab.comparing', { one: sides[0]?.title, other: sides[1]?.title }) }} ·
        {{ formatDurationMs(atMs, locale) }}
      </template>
      <template v-else #place>
        <span v-if="lab.branches.length > 1" class="branch-name one-line"
          >{{ t('lab.branch') }} <strong>{{ branchLabel(branch.name) }}</strong></span
        >
        {{
          isOpening
            ? t('lab.intro.place')
            : t('lab.at', { event, last: branch.lastEvent, time: formatDurationMs(atMs, locale) })
        }}
      </template>
      <template v-if="lab.comparedBranch" #beside>
        <ActionButton @click="endComparison">{{ t('lab.endCompare') }}</ActionButton>
      </template>
      <template v-else-if="isStoryHidden" #beside>
        <ActionButton @click="showStory">{{ t('lab.tab.story') }}</ActionButton>
      </template>
      <template #default="{ isFitted }">
        <CompareView v-if="lab.comparedBranch" :class="{ muted: isSimulating }" :inert="isSimulating" :sides />
        <LiveDiagram
          v-else
          :class="{ muted: isSimulating }"
          :inert="isSimulating"
          :stores="diagram.stores.value"
          :replicas="diagram.replicas.value"
          :links="diagram.links.value"
          :messages="diagram.messages.value"
          :request="diagram.request.value"
          :own-index="undefined"
          :is-splitting
          :is-fitted
          @split="(diagram.split($event), (isSplitting = false))"
          @keydown.esc="stopSplitting"
        >
          <LabTools v-model:splitting="isSplitting" :scene="diagram.scene.value" />
        </LiveDiagram>
      </template>
      <template #controls>
        <ActionButton v-if="lab.comparedBranch" quiet @click="seekNextDifference">
          {{ t('lab.nextDifference') }}<kbd>D</kbd>
        </ActionButton>
        <ActionButton
          v-else-if="!isGuessing"
          quiet
          :aria-expanded="isTimelineOpen"
          @click="isTimelineOpen = !isTimelineOpen"
        >
          <component :is="isTimelineOpen ? ChevronDown : ChevronRight" :size="14" aria-hidden="true" />
          {{ t('lab.timeline') }}
        </ActionButton>
        <RunMenu
          v-if="regionItems.length > 1"
          :label="regionLabel(tableName, lab.region?.regionId ?? 0)"
          :items="regionItems"
        />
      </template>
      <template #time>
        <TimeBar
          :class="{ hidden: isGuessing }"
          v-bind="isTimelineOpen ? { view: timeView, tracks, msAt } : { tracks: [] }"
          :branches="lab.branches"
          :shown="branch"
          :event
          :compared="
            lab.comparedBranch && {
              names: sides.map(({ title }) => title),
              tracks: comparison.tracks.value,
              forkedAt: comparison.forkedAt.value,
              isFirst: comparison.isFirst.value,
            }
          "
          @seek="seek"
          @choose="lab.goTo({ branch: $event })"
        />
      </template>
    </RunPanel>
    <template v-if="lesson.inLab" #aside>
      <LessonAside :progress="lesson.inLab" :can-continue="isAtLesson" />
    </template>
    <template v-else-if="branch && timeline && !search" #aside>
      <RunTabs v-model="tab" :tabs>
        <template #above><ChallengeCard /></template>
        <template v-if="tab === 'story'">
          <LabIntro v-if="isUnplayed" @play="playFromIntro" />
          <StoryTab v-else :branch :event :until="storyUntil" @seek="seek">
            <RunMenu v-if="!isSimulating" :label="t('lab.look')" :items="inspectItems" />
            <p v-if="event >= indexReusedAt" class="full-width small quiet">{{ t('lab.sameIndex') }}</p>
          </StoryTab>
        </template>
        <BranchList
          v-else
          :shown="branch.name"
          :compared="lab.comparedBranch?.name"
          :differences="comparison.differences.value"
          :at-ms="atMs"
          @seek="seek"
          @compare="compare"
        />
      </RunTabs>
    </template>
    <OpenRunDialog v-model:open="isOpenDialogShown" />
  </ScreenFrame>
</template>

<style scoped>
.muted {
  opacity: 0.5;

  /* Most branches are done before. */
  transition: opacity var(--motion) 300ms;
}

.branch-name {
  display: block;
}

.planted {
  height: 22px;
  padding: 0 9px;
  border-radius: 11px;
  background: var(--color-done-by-person-surface);
  color: var(--color-done-by-person);
}

/* A row gets a second line before it is cut off. */
:deep(.stage .log .entry > .one-line) {
  max-height: 26px;
  line-height: 13px;
  white-space: normal;
}

.has-outcome :deep(.subline) {
  color: var(--color-done-by-person);
  font-weight: 550;
}

.hidden {
  visibility: hidden;
}

.error,
.loading {
  margin: 0 24px;
}
</style>
