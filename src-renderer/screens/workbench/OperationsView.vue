<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { OperationsFileView } from '#app/session/workbench/operations-file'
import type { EngineChoice } from '#app/session/workbench/workbench-view'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import { runAction } from '#renderer/services/commands/run-command'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatCount } from '#renderer/ui/format'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import AccessDenied from './AccessDenied.vue'
import { caseSteps } from './findings/case-steps'
import ReplayResult from './findings/ReplayResult.vue'
import { useCaseMessages } from './findings/use-case-messages'

/** Shows an opened file of operations, such as a defect that a test found, and replays it on an engine. */
const { file, engines } = defineProps<{ file: OperationsFileView; engines: readonly EngineChoice[] }>()

const { t, locale } = useI18n()
const workbench = useWorkbenchStore()
const engineName = useEngineName()
const { describeStep } = useCaseMessages()

const subtitle = computed(() => {
  if (file.foundBy === undefined) return t('workbench.file.operations')
  const { run, seed, rule } = file.foundBy
  const name = rule ?? t(`workbench.run.${run}.name`)
  return t('workbench.file.defect', { test: seed === undefined ? name : t('workbench.seed', { run: name, seed }) })
})
const steps = computed(() => caseSteps({ title: '', operations: file.beginning }, undefined).map(describeStep))
const more = computed(() => file.count - steps.value.length)
const isRunning = computed(() => file.replay !== undefined && (file.replay.result ?? file.replay.error) === undefined)
const engineMenuItems = computed(() =>
  engines.map(({ engineId, title }) => ({
    id: engineId,
    label: engineName(title),
    run: () => void runAction(t('workbench.file.run'), () => workbench.runFile(engineId)),
  })),
)
</script>

<template>
  <article>
    <p class="quiet">{{ subtitle }}</p>
    <h2 class="headline breaks">{{ file.name }}</h2>
    <div class="tools row gap-3 wrap">
      <DropdownMenu :label="t('workbench.file.run')" :items="engineMenuItems" />
      <ActionButton v-if="isRunning" @click="runAction(t('workbench.file.stop'), workbench.stopFile)">{{
        t('workbench.file.stop')
      }}</ActionButton>
      <span class="quiet">{{ t('workbench.file.safe') }}</span>
    </div>
    <AccessDenied
      v-if="file.replay?.error?.code === 'ENGINE_ACCESS_DENIED'"
      :name="file.replay.title"
      :error="file.replay.error"
      stopped="file"
    />
    <ReplayResult v-else-if="file.replay" :replay="file.replay" :is-test="file.foundBy !== undefined" />
    <p v-if="file.expected !== undefined" class="breaks">
      {{ t('workbench.file.answers', { expected: file.expected, actual: file.actual ?? '' }) }}
    </p>
    <ol v-if="steps.length > 0" class="canvas">
      <li v-for="(step, at) in steps" :key="at" class="breaks stack">
        <span class="quiet numbers">{{ at + 1 }}</span>{{ step }}
      </li>
    </ol>
    <p v-if="more > 0" class="quiet">{{ t('workbench.file.more', { count: formatCount(more, locale) }, more) }}</p>
  </article>
</template>

<style scoped>
article {
  padding: 6px 24px 24px;
}

.tools {
  margin: 14px 0;
}

ol {
  margin: 14px 0;
  padding: 10px 16px;
}

li {
  grid-template-columns: 36px minmax(0, 1fr);
  padding: 5px 0;
}
</style>
