<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { useSelectedStage } from '#renderer/parts/debugger/use-selected-stage'
import StageData from '#renderer/parts/debugger/variables/StageData.vue'
import StageFacts from '#renderer/parts/debugger/variables/StageFacts.vue'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useStageSentence } from '#renderer/parts/diagram/stage-sentence'
import { explanationTextId } from '#renderer/parts/diagram/step-text-ids'
import SuggestionList from '#renderer/parts/diagram/SuggestionList.vue'
import type { RequestMoment } from '#renderer/services/live/request-moment'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import TabStrip from '#renderer/ui/TabStrip.vue'
import CodeTab from './CodeTab.vue'
import { explanationTabs, useLiveView, type ExplanationTab } from './live-view'

/** Explains the selected stage, or else the step of the shown moment. The slot is for the times of the request. */
const { request, whyIds } = defineProps<{
  request: RequestMoment
  suggestions: readonly MenuItem[]
  /** The ids of an explanation to show instead of the step's. */
  whyIds?: { readonly title: string; readonly text: string } | undefined
}>()
const tab = defineModel<ExplanationTab>('tab', { required: true })

const { t } = useI18n()
const { nameOf } = useLiveMessages()
const { stageHeadline } = useStageSentence()
const { view } = useLiveView()
const { stage, selected } = useSelectedStage()
const tabs = computed(() => explanationTabs.map((id) => ({ id, label: t(`live.tab.${id}`) })))
const why = computed(
  () => whyIds ?? { title: explanationTextId(request, 'title'), text: explanationTextId(request, 'text') },
)
/** The nodes whose raw engines took part in the request. */
const engineNodes = computed(() => [
  ...new Set(
    request.stages.flatMap(({ stage: name, nodeId }) => (/^rawEngine\.(?:write|get)$/.test(name) ? [nodeId] : [])),
  ),
])
</script>

<template>
  <div class="aside column">
    <TabStrip v-model="tab" :tabs :label="t('live.explanation')" />
    <template v-if="tab === 'why'">
      <StageFacts v-if="selected" :stage="selected" :request :title="stageHeadline(selected, request.stages)" />
      <StageFacts v-else-if="stage && request.step" :stage :request :title="t(why.title)" :is-brief="view !== 'stages'">
        <p class="prose">{{ t(why.text) }}</p>
      </StageFacts>
      <template v-else>
        <h2 class="subheading">{{ t(why.title) }}</h2>
        <p class="prose">{{ t(why.text) }}</p>
        <slot />
      </template>
      <SuggestionList v-if="!selected" :suggestions />
    </template>
    <template v-else-if="tab === 'data'">
      <StageData :stage :stages="request.stages" />
      <p v-if="engineNodes.length > 0" class="nodes flex wrap prose">
        <span class="quiet">{{ t('live.fact.engineCalls') }}</span>
        <RouterLink
          v-for="nodeId in engineNodes"
          :key="nodeId"
          :to="{ name: 'workbench', query: { view: 'calls', node: nodeId, trace: request.summary.traceId } }"
          >{{ nameOf(nodeId) }}</RouterLink
        >
      </p>
    </template>
    <CodeTab v-else-if="stage" :stage />
  </div>
</template>

<style scoped>
.aside {
  flex: 1 0 auto;
  gap: 14px;
}

.nodes {
  gap: 10px;
}

a {
  color: var(--color-accent);
  font-weight: 550;
}
</style>
