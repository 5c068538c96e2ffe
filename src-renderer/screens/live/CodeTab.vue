<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { lastPathSegment } from '#base/strings/command-name'
import { stageTitle } from '#database/tracing/common/stages'
import { causingStage, stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import { useSelectedStage } from '#renderer/parts/debugger/use-selected-stage'
import { useStageSentence } from '#renderer/parts/diagram/stage-sentence'
import CodePanel from './code/CodePanel.vue'
import { useStageCode } from './code/use-stage-code'

/** Shows and explains the function that does the work of a stage. */
const { stage } = defineProps<{ stage: StageEvent }>()

const { t } = useI18n()
const { select } = useSelectedStage()
const { stageHeadline } = useStageSentence()
const { stages, code, driver, dingoDbSource } = useStageCode(() => stage)
const caller = computed(() => causingStage(stage, stages.value))
</script>

<template>
  <section class="code-tab column">
    <template v-if="code">
      <h2 class="breaks subheading" translate="no">{{ code.name }}</h2>
      <p class="prose">{{ t('stageCode.sentence', { headline: stageHeadline(stage, stages) }) }}</p>
      <p v-if="driver" class="prose">{{ t('stageCode.driver', { name: driver.name }) }}</p>
    </template>
    <CodePanel :stage />
    <dl class="stack">
      <dt class="quiet">{{ t('live.fact.stage') }}</dt>
      <dd class="mono breaks">{{ stageTitle(stage) }}</dd>
      <template v-if="caller">
        <dt class="quiet">{{ t('stageCode.causedBy') }}</dt>
        <dd>
          <button type="button" class="breaks medium accent" @click="select(stageId(caller))">
            {{ stageTitle(caller) }}
          </button>
        </dd>
      </template>
      <template v-if="dingoDbSource">
        <dt class="quiet">{{ t('stageCode.inDingoDb') }}</dt>
        <dd class="mono breaks copyable" :title="dingoDbSource">{{ lastPathSegment(dingoDbSource) }}</dd>
      </template>
    </dl>
  </section>
</template>

<style scoped>
.code-tab {
  flex: 1;
  gap: 10px;
}

dl {
  grid-template-columns: 88px minmax(0, 1fr);
  gap: 5px 10px;
  font-size: 12.5px;
}
</style>
