<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import type { RequestMoment } from '../../services/request-moment'
import { hasEnded } from '../../services/request-moment'
import type { MenuItem } from '../../ui/menu-item'
import { formatBytes } from '../../ui/format'
import TabStrip from '../../ui/TabStrip.vue'
import StageDatumView from '../debugger/variables/StageDatumView.vue'
import { useStageDetail } from '../debugger/variables/use-stage-detail'
import { useLiveWords } from './live-words'
import SuggestionList from './SuggestionList.vue'

/** Explains the step of the shown moment. The slot is for the times of the request. */
const { request, suggestions } = defineProps<{ request: RequestMoment; suggestions: readonly MenuItem[] }>()

const { t, locale } = useI18n()
const { nameOf } = useLiveWords()
const tab = ref<'why' | 'data'>('why')
const tabs = computed(() => (['why', 'data'] as const).map((id) => ({ id, label: t(`live.tab.${id}`) })))
const detail = useStageDetail(() => request.stage)
const data = computed(() => [...(detail.value?.before ?? []), ...(detail.value?.after ?? [])])
const kind = computed(() => {
  const { step, stages } = request
  if (step === undefined) return hasEnded(request) ? 'done' : 'running'
  return step.kind === 'leader-applies' && !stages.some(({ stage }) => stage === 'raftNode.propose')
    ? 'no-log'
    : step.kind
})
const facts = computed(() => {
  const { stage } = request
  if (stage === undefined) return []
  const { entry } = stage
  const size = data.value[0]?.length ?? 0
  return [
    { term: t('live.fact.stage'), text: stage.stage },
    { term: t('live.fact.node'), text: nameOf(stage.nodeId) },
    ...(entry ? [{ term: t('live.fact.entry'), text: t('live.fact.entryText', { ...entry }) }] : []),
    ...(size > 0 ? [{ term: t('live.fact.size'), text: formatBytes(size, locale.value) }] : []),
  ]
})
/** The nodes whose storage engines took part in the request. */
const engineNodes = computed(() => [
  ...new Set(
    request.stages.flatMap(({ stage: name, nodeId }) => (/^rawEngine\.(?:write|get)$/.test(name) ? [nodeId] : [])),
  ),
])
</script>

<template>
  <div class="aside column">
    <TabStrip v-model="tab" :tabs="tabs" :label="t('live.explanation')" />
    <template v-if="tab === 'why'">
      <h2>{{ t(`live.why.${kind}.title`) }}</h2>
      <p>{{ t(`live.why.${kind}.text`) }}</p>
      <slot />
      <SuggestionList v-if="suggestions.length > 0" :suggestions="suggestions" />
      <template v-if="facts.length > 0">
        <h2>{{ t('live.inTheCode') }}</h2>
        <dl>
          <div v-for="{ term, text } in facts" :key="term">
            <dt class="quiet">{{ term }}</dt>
            <dd class="mono breaks">{{ text }}</dd>
          </div>
          <div v-if="engineNodes.length > 0">
            <dt class="quiet">{{ t('live.fact.engineCalls') }}</dt>
            <dd class="nodes breaks flex wrap">
              <RouterLink
                v-for="nodeId in engineNodes"
                :key="nodeId"
                :to="{ name: 'workbench', query: { view: 'calls', node: nodeId, trace: request.summary.traceId } }"
                >{{ nameOf(nodeId) }}</RouterLink
              >
            </dd>
          </div>
        </dl>
      </template>
    </template>
    <template v-else>
      <p v-if="data.length === 0">{{ t('live.noData') }}</p>
      <StageDatumView v-for="(datum, at) in data" :key="at" :datum="datum" :traced-key="undefined" :before="[]" />
    </template>
    <RouterLink class="all" :to="{ query: { ...$route.query, view: 'debugger' } }">{{
      t('live.allStages', { count: request.stages.length }, request.stages.length)
    }}</RouterLink>
  </div>
</template>

<style scoped>
.aside {
  gap: 14px;
  min-height: 100%;
}

h2 {
  font-size: var(--text-large);
  font-weight: 620;
  line-height: 21px;
}

p {
  line-height: 21px;
}

dl {
  display: grid;
  gap: 5px;
  font-size: 12.5px;
}

dl div {
  display: grid;
  grid-template-columns: 88px minmax(0, 1fr);
  gap: 10px;
}

.nodes {
  gap: 10px;
}

a {
  color: var(--color-accent);
  font-weight: 550;
}

.all {
  margin-top: auto;
}
</style>
