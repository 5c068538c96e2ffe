<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { withoutFolders } from '../../../src-main/base/strings/command-name'
import { keepingOf } from '../../../src-main/database/tracing/common/request-engine'
import type { StageCodes } from '../../../src-main/app/browser/common/stage-code'
import { causingStage, stageId } from '../../../src-main/database/tracing/common/trace-order'
import type { StageEvent } from '../../../src-main/database/tracing/stage-event'
import { useApiClient } from '../../services/connection/api-client'
import { inBrowser } from '../../services/commands/platform'
import { useOverviewStore } from '../../services/stores/overview-store'
import { useSessionStore } from '../../services/stores/session-store'
import LoadingNote from '../../ui/LoadingNote.vue'
import { useSelectedStage } from '../../parts/debugger/use-selected-stage'
import { codeOfDriver, codeOfStage } from './code/code-of-stage'
import CodeExcerpt from './code/CodeExcerpt.vue'
import { dingoDbSourceOf } from './code/dingodb-source'
import { useStageSentence } from './stage-sentence'

/** The source that does the work of a stage. */
const { stage } = defineProps<{ stage: StageEvent }>()

const { t } = useI18n()
const overview = useOverviewStore()
const session = useSessionStore()
const { request, select } = useSelectedStage()
const { stageHeadline } = useStageSentence()

const codes = shallowRef<StageCodes>()
const hasFailed = ref(false)
import('virtual:stage-code').then(
  (loaded) => (codes.value = loaded.default),
  () => (hasFailed.value = true),
)

const hasEditor = ref(false)
if (!inBrowser()) {
  useApiClient()
    .system.hasSources.query()
    .then(
      (hasSources) => (hasEditor.value = hasSources),
      () => {
        // The page reports a lost connection elsewhere. The code is shown without the button.
      },
    )
}

const stages = computed(() => request.value?.stages ?? [])
// The stages of a transaction do not name an engine without Raft.
const keeping = computed(() => {
  const region = overview.overview?.tiles.find(({ regionId }) => regionId === stage.regionId)
  return keepingOf(stages.value, region)
})
const code = computed(() => codes.value && codeOfStage(codes.value, stage, stages.value))
const driver = computed(
  () => codes.value && codeOfDriver(codes.value, stage, keeping.value, session.engineOf(stage.nodeId)),
)
const original = computed(() => dingoDbSourceOf(stage, keeping.value))
const caller = computed(() => causingStage(stage, stages.value))
</script>

<template>
  <section class="code-tab column">
    <p v-if="hasFailed" role="alert">{{ t('stageCode.notLoaded') }}</p>
    <LoadingNote v-else-if="!codes" :text="t('shell.askingSession')" />
    <template v-if="code">
      <h2 class="breaks" translate="no">{{ code.name }}</h2>
      <p>{{ t('stageCode.sentence', { headline: stageHeadline(stage, stages) }) }}</p>
      <CodeExcerpt :code :has-editor />
    </template>
    <dl>
      <dt>{{ t('live.fact.stage') }}</dt>
      <dd class="mono breaks">{{ stage.stage }}</dd>
      <template v-if="caller">
        <dt>{{ t('stageCode.calledBy') }}</dt>
        <dd>
          <button type="button" class="breaks" @click="select(stageId(caller))">{{ caller.stage }}</button>
        </dd>
      </template>
      <template v-if="original">
        <dt>{{ t('stageCode.inDingoDb') }}</dt>
        <dd class="mono breaks copyable" :title="original">{{ withoutFolders(original) }}</dd>
      </template>
    </dl>
    <template v-if="driver">
      <h2 class="breaks" translate="no">{{ driver.name }}</h2>
      <p>{{ t('stageCode.driver') }}</p>
      <CodeExcerpt :code="driver" :has-editor />
    </template>
  </section>
</template>

<style scoped>
.code-tab {
  gap: 14px;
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
  grid-template-columns: 88px minmax(0, 1fr);
  gap: 5px 10px;
  font-size: 12.5px;
}

dt {
  color: var(--color-text-muted);
}

dd button {
  color: var(--color-accent);
  font-weight: 550;
}
</style>
