<script setup lang="ts">
import { CircleCheck, Grid3x3, RefreshCw, Server, TriangleAlert, Unplug } from '@lucide/vue'
import { useMediaQuery } from '@vueuse/core'
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { roleOfStore } from '#database/model/store'
import { NARROW_WINDOW_QUERY } from '#renderer/parts/frame/narrow'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import AddStoreButton from '#renderer/parts/nodes/AddStoreButton.vue'
import { buildClusterPicture, damagedStoreIds } from '#renderer/parts/nodes/cluster-picture'
import NodeFailures from '#renderer/parts/nodes/NodeFailures.vue'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useComparisonStore } from '#renderer/parts/problems/comparison-store'
import type { ShownProblem } from '#renderer/parts/problems/shown-problems'
import { useHealthIssues } from '#renderer/parts/problems/use-health-issues'
import WriteLoadMenu from '#renderer/parts/requests/WriteLoadMenu.vue'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { useHostNowMs, usePastMoment } from '#renderer/services/host-age'
import { useStoreFaults } from '#renderer/services/store-faults'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTimelineStore } from '#renderer/services/stores/timeline-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CopyButton from '#renderer/ui/CopyButton.vue'
import { formatCount, formatList, formatTime, formatExactAge } from '#renderer/ui/format'
import IconButton from '#renderer/ui/IconButton.vue'
import { useInView } from '#renderer/ui/in-view'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'
import { useAffectedTables, useUnlistedTablesNote } from './affected-tables'
import ConnectClient from './ConnectClient.vue'
import FolderTable from './FolderTable.vue'
import LastHour from './LastHour.vue'
import NodeTable from './NodeTable.vue'
import RegionCards from './RegionCards.vue'
import RegionMap from './RegionMap.vue'
import { useRemoteOverviewStore } from './remote-overview-store'
import { useHealthHeadline } from './use-headline'
import { useReport } from './use-report'

/** Shows at a glance whether a cluster is healthy, which nodes and regions it has, and how a client connects. */
const MAX_TABLES = 5
/** The maximum number of regions drawn as cards. More are drawn as squares. */
const MAX_CARDS = 12
const { t, locale } = useI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const store = useRemoteOverviewStore()
const comparison = useComparisonStore()
const isInView = useInView()
const selectedStoreId = ref<number>()

const timeline = useTimelineStore()
const pastMoment = computed(() => timeline.pastCluster)
const returnToNow = createEscapeHandler(() => pastMoment.value !== undefined, timeline.showNow)
const regions = computed(() => store.regions)
const isOwn = computed(() => session.remote === undefined)
/** Whether the screen can be shown. A local cluster always can, to restart nodes while no coordinator responds. */
const isReady = computed(() => isOwn.value || (regions.value !== undefined && overview.overview !== undefined))
const picture = computed(() =>
  buildClusterPicture(
    session.view ?? { nodes: [] },
    pastMoment.value?.overview ?? overview.overview,
    pastMoment.value ? undefined : session.remote?.error,
  ),
)
const addresses = computed(() => picture.value.coordinators.flatMap(({ serverAddress }) => serverAddress || []))
/** Whether the window is narrow. The right column is then closed at first. */
const isNarrow = useMediaQuery(NARROW_WINDOW_QUERY)
const hasCards = computed(() => {
  const count = overview.overview?.regionCount ?? 0
  return isOwn.value && count > 0 && count <= MAX_CARDS
})
const { repair } = useStoreFaults()
const tables = useAffectedTables()
const showsAllTables = ref(false)
const shownTables = computed(() => (showsAllTables.value ? tables.value : tables.value.slice(0, MAX_TABLES)))
const moreTableCount = computed(() => tables.value.length - MAX_TABLES)
const tablesNote = useUnlistedTablesNote()
const clusterName = computed(
  () =>
    session.remote?.name ??
    session.view?.workspace?.name ??
    t(session.isOfTest ? 'clusterMenu.test' : 'overview.temporary'),
)
const writeReport = useReport()
const report = computed(() =>
  writeReport({
    name: clusterName.value,
    headline: headline.value,
    facts: factsText.value,
    problems: problems.value,
    tables: tables.value,
    tablesNote: tablesNote.value,
  }),
)
const error = computed(() => store.error ?? overview.error)
// Measure the age from when the data was read, because a repeated request can return the same data.
const age = computed(() => {
  const olderByMs = Math.max(0, (overview.overview?.takenAtMs ?? 0) - (store.regions?.takenAtMs ?? 0))
  return formatExactAge(overview.ageMs + olderByMs, locale.value)
})
const problems = useHealthIssues()
const headline = useHealthHeadline(
  () => store.regions,
  () => problems.value,
)
const savedAt = usePastMoment()
const heartbeatAge = useHeartbeatAge()
const answeredAtMs = useHostNowMs()
/** The current time. It also follows the last hour's record, which continues while the cluster is silent. */
const nowMs = computed(() => Math.max(answeredAtMs.value, timeline.hour?.untilMs ?? 0))
/** A sentence on whether and when the replicas were compared, so that unchecked ones do not look healthy. */
const comparisonText = computed(() => {
  const last = comparison.comparison
  if (last === undefined) return t(comparison.error ? 'overview.compared.failed' : 'overview.compared.running')
  if (last.onlyMap) return t('overview.compared.onlyMap')
  const age = heartbeatAge(Math.max(0, nowMs.value - last.takenAtMs))
  const first = t(last.unread.length === 0 ? 'overview.compared.all' : 'overview.compared.partly', { age })
  return last.uncountedIndexes ? t('sentences', { first, second: t('overview.compared.uncounted') }) : first
})
const verdict = computed(() => overview.overview?.verdict)
/** Whether the verdict includes a comparison, and is recent. Otherwise an empty list of problems means little. */
const isSettled = computed(() => overview.overview?.comparisonId !== undefined && !overview.isVerdictOld)
/** The checks that have not run, as a list. An empty list of problems says nothing about them. */
const uncheckedNames = computed(() => {
  const unchecked = verdict.value?.checks.filter(({ result }) => result !== 'clean' && result !== 'problem') ?? []
  return formatList(
    unchecked.map(({ name }) => t(`check.${name}`)),
    locale.value,
  )
})
const isStoresAlone = computed(() => session.remote?.state === 'stores-alone')
const isCompared = computed(() => comparison.comparison?.onlyMap === false)
const comparisonLinkText = computed(() => {
  if (!isCompared.value) return t('overview.compared.start')
  const lacksCounts = comparison.comparison?.coverage.indexes === 'skipped'
  return t(lacksCounts && !session.capabilities.recorded ? 'overview.compared.count' : 'overview.compared.show')
})
function iconOf({ id, isAboutNodes, tone }: ShownProblem) {
  if (id === 'cut' || id === 'delayed') return Unplug
  if (isAboutNodes) return Server
  return tone === 'alarm' ? TriangleAlert : Grid3x3
}
const factsText = computed(() => {
  const countText = (
    textKey: 'coordinators' | 'storeCount' | 'indexNodeCount' | 'documentNodeCount' | 'regions',
    count: number,
  ) => t(`overview.${textKey}`, { count: formatCount(count, locale.value) }, count)
  const version = isOwn.value ? clusterName.value : (session.remote?.version ?? 'DingoDB')
  // The regions can arrive before the overview, which has the counts of nodes.
  if (overview.overview === undefined) return version
  if (overview.overview.folders) {
    const regionsText = countText('regions', overview.overview.regionCount)
    return t('overview.twoFacts', { first: version, second: regionsText })
  }
  const roles = overview.overview.stores.map(roleOfStore)
  const countOf = (wantedRole: string) => roles.filter((role) => role === wantedRole).length
  const nodeCountTexts = [countText('storeCount', countOf('store'))]
  if (countOf('index') > 0) nodeCountTexts.push(countText('indexNodeCount', countOf('index')))
  if (countOf('document') > 0) nodeCountTexts.push(countText('documentNodeCount', countOf('document')))
  return t(overview.overview.outage ? 'overview.factsOfStores' : 'overview.facts', {
    version,
    coordinators: countText('coordinators', overview.overview.coordinators.length),
    stores: nodeCountTexts.reduce((first, second) => t('overview.twoFacts', { first, second })),
    regions: countText(
      'regions',
      (regions.value ?? overview.overview).regionCount + (overview.overview.regionsLeftOut ?? 0),
    ),
  })
})

// Reload the regions with each overview, which the server reads every few seconds.
watch([() => overview.overview, isInView], () => isInView.value && void store.load(), { immediate: true })

function refresh(): void {
  void overview.refresh()
  void store.load()
}
</script>

<template>
  <ScreenFrame :title="t('screen.overview')" :aside-label="t('overview.attention')">
    <template #commands>
      <span v-if="savedAt" class="nowrap numbers quiet">{{ savedAt }}</span>
      <AddStoreButton v-else-if="isOwn" class="add" quiet />
      <template v-else>
        <span v-if="regions" class="nowrap numbers quiet">{{ t('overview.updated', { age }) }}</span>
        <IconButton :label="t('overview.refresh')" :icon="RefreshCw" :size="15" @click="refresh" />
      </template>
      <CopyButton v-if="regions" :text="report" :label="t('overview.report')" :done-label="t('action.copied')" />
    </template>
    <template v-if="!isReady">
      <!-- After a reload, the rest takes long if the coordinators do not answer. -->
      <LastHour v-if="timeline.hour?.events.length" :hour="timeline.hour" />
      <ErrorCard v-if="error && !regions" :error :retry="refresh" />
      <LoadingNote v-else :text="t('overview.loading')" />
    </template>
    <template v-else>
      <header class="stack">
        <p class="quiet all-columns">{{ factsText }}</p>
        <h2 v-if="headline || !error" class="headline" aria-live="polite">{{ headline || t('overview.loading') }}</h2>
        <ActionButton v-if="session.view?.needsRepair" class="repair" primary @click="repair">{{
          t('live.tool.repairAll')
        }}</ActionButton>
      </header>
      <div v-if="session.hasMixedEngines" class="mixed-engines row gap-3 spread mb-3">
        <p class="quiet">{{ t('overview.mixedEngines') }}</p>
        <WriteLoadMenu class="nowrap" />
      </div>
      <NodeFailures class="failures-of-nodes" />
      <LastHour v-if="timeline.hour" :hour="timeline.hour" />
      <p v-if="pastMoment" class="past row gap-2 bold accent pb-3" @keydown.esc="returnToNow">
        {{ t('overview.hour.past', { time: formatTime(pastMoment.overview.takenAtMs, locale) }) }}
        <ActionButton @click="timeline.showNow">{{ t('live.toNow') }}</ActionButton>
      </p>
      <RegionCards v-if="hasCards" :picture :store-id="selectedStoreId" />
      <RegionMap
        v-else-if="regions && regions.regionCount > 0"
        :regions="pastMoment?.regions ?? regions"
        :damaged-ids="damagedStoreIds(picture)"
        :differences="pastMoment ? undefined : comparison.kindsByRegion"
        :store-id="selectedStoreId"
      />
      <ErrorCard v-if="isOwn && store.error && problems.length === 0" :error="store.error" :retry="refresh" />
      <FolderTable v-if="overview.overview?.folders" :folders="overview.overview.folders" />
      <NodeTable v-else v-model:selected="selectedStoreId" :picture />
      <ConnectClient v-if="!session.capabilities.recorded && !isStoresAlone && isNarrow" :addresses />
    </template>
    <template v-if="isReady" #aside>
      <h3>{{ t('overview.attention') }}</h3>
      <p v-if="problems.length === 0 && isSettled" class="nothing row gap-2 quiet pt-2">
        <CircleCheck v-if="verdict?.outcome === 'healthy'" :size="15" aria-hidden="true" />{{ t('overview.nothing') }}
      </p>
      <ul v-else>
        <li
          v-for="(problem, at) in problems"
          :key="problem.id"
          :data-problem="problem.id"
          class="stack"
          :class="{ urgent: problem.tone === 'alarm', fault: problem.isFault }"
        >
          <component :is="iconOf(problem)" :size="15" aria-hidden="true" />
          <strong>{{ problem.title }}</strong>
          <p class="quiet">{{ problem.effect }}</p>
          <p v-for="line in problem.details" :key="line" class="point quiet breaks">{{ line }}</p>
          <details v-if="problem.advice" :open="at === 0">
            <summary class="medium quiet">{{ t('overview.whatToDo') }}</summary>
            <p class="advice"><AdviceText :text="problem.advice" /></p>
          </details>
          <RouterLink v-if="problem.link" :to="problem.link.address">{{ problem.link.label }}</RouterLink>
        </li>
      </ul>
      <p v-if="problems.length === 0 && uncheckedNames && isSettled" class="quiet small pt-2">
        {{ t('overview.checks.skippedHere', { names: uncheckedNames }) }}
      </p>
      <template v-if="tables.length > 0 || tablesNote">
        <h3>{{ t('overview.affected.title') }}</h3>
        <ul class="tables">
          <li v-for="({ name: table, state, keys, isAlarming }, at) in shownTables" :key="at" class="row spread">
            <span class="shrinkable">
              <span class="bold breaks">{{ table }}</span>
              <span v-if="keys" class="quiet small breaks">{{ keys }}</span>
            </span>
            <span :class="isAlarming ? 'fails' : 'quiet'">{{ state }}</span>
          </li>
        </ul>
        <button
          v-if="moreTableCount > 0"
          class="more text-button small"
          type="button"
          :aria-expanded="showsAllTables"
          @click="showsAllTables = !showsAllTables"
        >
          {{
            showsAllTables
              ? t('overview.affected.fewer')
              : t('overview.map.others', { count: moreTableCount }, moreTableCount)
          }}
        </button>
        <p v-if="tablesNote" class="quiet small">{{ tablesNote }}</p>
      </template>
      <p v-if="!isOwn && !isStoresAlone && !session.isDisconnected && !session.folders" class="compared">
        {{ comparisonText }}
        <RouterLink v-if="overview.overview?.comparisonId !== undefined" to="/regions?view=compare">{{
          comparisonLinkText
        }}</RouterLink>
      </p>
      <p v-if="!isOwn && !comparison.comparison?.oldLocks.length" class="compared">
        <template v-if="!session.capabilities.rows">{{ t('savedCluster.noLocks') }}</template>
        <RouterLink v-else to="/data/all?view=locks">{{ t('overview.locks') }}</RouterLink>
      </p>
      <ConnectClient v-if="!session.capabilities.recorded && !isStoresAlone && !isNarrow" :addresses />
    </template>
  </ScreenFrame>
</template>

<style scoped>
header {
  grid-template-columns: minmax(0, 1fr) auto;
  align-items: start;
  column-gap: var(--space-4);
  padding-bottom: var(--space-4);
}

/* Without changing the height of the header. */
.repair {
  margin-top: -4px;
}

.failures-of-nodes {
  margin-bottom: var(--space-4);
}

h3 {
  font-size: var(--text-large);
  font-weight: 620;
  line-height: 24px;
}

li:not(.row) {
  grid-template-columns: 15px minmax(0, 1fr);
  gap: 2px 10px;
  padding: 14px 0;
  border-bottom: 1px solid var(--color-line);
}

li:last-child {
  border: 0;
}

li svg {
  margin-top: 2px;
  color: var(--color-text-muted);
}

.urgent svg {
  color: var(--color-alarm);
}

.fault svg {
  color: var(--color-done-by-person);
}

.point {
  display: list-item;
  margin-left: 14px;
  list-style: disc;
}

details {
  margin-top: 2px;
}

details p {
  margin: 4px 0;
}

strong {
  line-height: 19px;
}

li p,
li details,
li a {
  grid-column: 2;
  font-size: 12.5px;
  line-height: 18px;
}

li .advice {
  color: var(--color-text);
}

li a {
  margin-top: 2px;
}

li a,
.compared a {
  color: var(--color-accent);
  font-weight: 550;
}

li a:hover,
.compared a:hover {
  text-decoration: underline;
}

.tables {
  padding: 6px 0 var(--space-2);
}

.tables li {
  gap: var(--space-3);
  padding: 3px 0;
}

.tables li > span:first-child {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  column-gap: var(--space-2);
}

.tables li > span:last-child {
  flex: none;
}

.fails {
  color: var(--color-alarm);
  font-size: var(--text-small);
}

.compared {
  padding: var(--space-3) 0;
  color: var(--color-text-muted);
  font-size: 12.5px;
  line-height: 18px;
}

@media (max-width: 599px) {
  /* The title row has no room for it, and Live has it, too. */
  button.add {
    display: none;
  }

  header {
    grid-template-columns: minmax(0, 1fr);
  }

  .repair {
    justify-self: start;
    margin-top: var(--space-2);
  }
}
</style>
