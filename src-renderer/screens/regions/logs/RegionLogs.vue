<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RegionDetail } from '../../../../src-main/inspection/region-detail'
import type { HistoryEvent } from '../../../../src-main/session/cluster-history'
import { useHistoryWords } from '../../../services/history-words'
import { useHistoryStore } from '../../../services/history-store'
import { useIndexWords } from '../../../services/index-words'
import { useReportedFigures } from '../../../services/reported-figures'
import { useSessionStore } from '../../../services/session-store'
import { formatCount, formatList } from '../../../ui/format'
import { useDecisionWords } from '../scheduling/use-decision-words'
import { useRegionDecisions } from '../scheduling/use-region-decisions'
import { useRegionNames } from '../use-region-names'
import type { SelectedEntry } from './compare-logs'
import HowThisHappened from './HowThisHappened.vue'
import type { HappenedEvent } from './HowThisHappened.vue'
import LogLanes from './LogLanes.vue'
import type { RegionLogs } from './use-region-logs'
import { useVerdict } from './use-verdict'
import { epochText } from '../../../../src-main/shared/model/epoch'

const { region, detail, selected } = defineProps<{
  region: RegionLogs
  detail: RegionDetail
  selected: SelectedEntry | undefined
}>()
const emit = defineEmits<{ select: [entry: SelectedEntry]; open: [] }>()

const MAX_NUMBERS = 3
const { t, locale } = useI18n()
const session = useSessionStore()
const history = useHistoryStore()
const reported = useReportedFigures()
const indexWords = useIndexWords()
const historyText = useHistoryWords()
const { sentenceOf } = useDecisionWords()
const { headingOf } = useRegionNames()
const verdict = useVerdict(region)
const row = computed(() => detail.row)
const comparison = computed(() => region.comparison.value)
const facts = computed(() => {
  const { regionId, epoch, index } = row.value
  const { version, confVersion } = epoch
  const { leader } = comparison.value
  return [
    ['region', String(regionId)],
    ['leader', leader ? `${leader.name}, ${t('regions.term', { term: leader.term })}` : '–'],
    index === undefined ? ['rows', reported.keys(row.value)] : ['index', indexWords.state(index)],
    ['size', reported.bytes(row.value.sizeBytes)],
    ['epoch', t('regions.fact.epochText', { epoch: epochText(epoch), version, members: confVersion })],
  ] as const
})

/** `12 and 13`, `12–20` */
function entryNumbers(indexes: readonly number[]): string {
  const numbers = indexes.map((index) => formatCount(index, locale.value))
  return numbers.length <= MAX_NUMBERS ? formatList(numbers, locale.value) : `${numbers[0]}–${numbers.at(-1)}`
}

const MOST_EVENTS = 8
/** Events of nodes and links concern all regions that exist. */
const concerns = ({ atMs, regions }: HistoryEvent) =>
  regions.length === 0
    ? atMs >= (row.value.createdAtMs ?? 0)
    : regions.some(({ regionId }) => regionId === row.value.regionId)
const decisions = useRegionDecisions(
  () => row.value.regionId,
  () => [epochText(row.value.epoch), row.value.leaderStoreId].join(),
)
const decided = computed(() =>
  decisions.value
    .slice(-MOST_EVENTS)
    .map((decision) => ({ atMs: decision.atMs, by: 'cluster' as const, text: sentenceOf(decision) })),
)
const past = computed<readonly HappenedEvent[]>(() =>
  [...recent.value, ...decided.value].sort((one, other) => one.atMs - other.atMs),
)
const recent = computed(() =>
  history.events
    .filter(concerns)
    .slice(-MOST_EVENTS)
    .map((event) => ({
      atMs: event.atMs,
      by: event.by,
      text: historyText({ ...event, regions: event.regions.filter(({ regionId }) => regionId === row.value.regionId) }),
    })),
)
const happening = computed<readonly HappenedEvent[]>(() => {
  const { leader, replicas, replacedOf } = comparison.value
  if (leader === undefined) return []
  return replicas.flatMap((replica) => {
    const replaced = replacedOf(replica)
    if (replaced.length === 0) return []
    const isCutOff = session.view?.cutLinks.some(
      ({ from, to }) => [from, to].includes(leader.storeId) && [from, to].includes(replica.storeId),
    )
    const parameters = { leader: leader.name, store: replica.name, entries: entryNumbers(replaced) }
    const text = t(`regions.happened.${isCutOff ? 'willReplace' : 'replaces'}`, parameters, replaced.length)
    return [{ atMs: undefined, by: 'cluster', text }]
  })
})
</script>

<template>
  <div>
    <p class="quiet">{{ headingOf(row) }}</p>
    <h2 class="headline">{{ verdict }}</h2>
    <dl class="flex wrap">
      <div v-for="[name, text] in facts" :key="name" class="flex">
        <dt class="quiet">{{ t(`regions.fact.${name}`) }}</dt>
        <dd>{{ text }}</dd>
      </div>
    </dl>
    <LogLanes :region :selected @select="emit('select', $event)" @open="emit('open')" />
    <HowThisHappened :events="[...past, ...happening]" />
  </div>
</template>

<style scoped>
dl {
  gap: var(--space-1) 28px;
  margin: 14px 0 18px;
  font-size: 12.5px;
}

dl div {
  gap: 6px;
}
</style>
