<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RunView } from '#app/session/workbench/workbench-view'
import { describeLackingSteps, stepsThatClusterLacks } from '#database/raw-engines/common/capability-names'
import type { TextValue } from '#locales/text'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import { onWebsite } from '#renderer/services/commands/platform'
import { formatCount, formatDurationMs, formatList } from '#renderer/ui/format'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import { describeSteps } from '#tools/workbench/common/tested-steps'
import { uncalledMethods } from '#tools/workbench/common/uncalled-methods'
import type { RunResult, TestedEngineView } from '#tools/workbench/run-events'
import { useEngineMessages } from './use-engine-messages'

/** Shows the outcome of a test that found no bugs or has not ended. The default slot holds the buttons. */
const { name, engine, all } = defineProps<{
  /** The name of the engine. */
  name: string
  engine: TestedEngineView | undefined
  run: RunView
  /** All tests, to show their totals once they have ended without bugs. */
  all: readonly RunView[] | undefined
  isStopped: boolean
}>()

const { t, locale } = useI18n()
const engineText = useEngineMessages()
const results = computed(() =>
  (all ?? []).flatMap(({ run, result }) => (result ? [{ ...result, run, title: t(`workbench.run.${run}.name`) }] : [])),
)
const incompleteResults = computed(() => results.value.filter((result) => runVerdict(result) === 'incomplete'))
const total = computed(() => ({
  checks: results.value.reduce((sum, { checks }) => sum + checks, 0),
  tookMs: results.value.reduce((sum, { tookMs }) => sum + tookMs, 0),
}))
/** A note on what the tests did not cover, because passing tests do not prove that there are no bugs. */
const coverageNote = computed(() => {
  const limitNotes = results.value.flatMap(({ run, notes }) => (run === 'volume' || run === 'resources' ? notes : []))
  const titles = results.value.flatMap((result) => (runVerdict(result) === 'inapplicable' ? result.title : []))
  const notRunNotes = titles.length === 0 ? [] : [t('workbench.notRun', { tests: formatList(titles, locale.value) })]
  return [...limitNotes.map(engineText), t('workbench.notTried'), ...notRunNotes].join(' ')
})
const lackingSteps = computed(() => stepsThatClusterLacks(engine?.missingSteps))
/** The sentences about the steps that were tested, and those that a cluster needs. */
const stepNotes = computed(() => {
  if (engine?.missingSteps === undefined) return []
  const refusal = lackingSteps.value.length === 0 ? [] : [describeLackingSteps(name, lackingSteps.value)]
  return [describeSteps(engine, results.value), ...refusal].map(engineText)
})
const uncalledNames = computed(() => engine && uncalledMethods(engine).join(', '))
function reasonsOf({ skipped, gaps = [], notes }: RunResult): TextValue {
  const reasons = skipped === undefined ? gaps : [skipped]
  return reasons.length > 0 ? reasons : notes
}
const distinctReasons = computed(
  () => new Map(incompleteResults.value.map(reasonsOf).map((reasons) => [engineText(reasons), reasons])),
)
function headlineOf(result: RunResult): string {
  const verdict = runVerdict(result)
  return verdict === 'failed' ? '' : t(`workbench.${verdict}`, { name })
}
const formatTotals = ({ checks, tookMs }: { readonly checks: number; readonly tookMs: number }) => ({
  count: formatCount(checks, locale.value),
  time: formatDurationMs(tookMs, locale.value),
})
</script>

<template>
  <section>
    <template v-if="incompleteResults.length > 0 && total.checks === 0">
      <h2 class="headline">{{ t('workbench.notTested', { name }) }}</h2>
      <p v-for="[key, reasons] in distinctReasons" :key><AdviceText :text="reasons" /></p>
    </template>
    <template v-else-if="incompleteResults.length > 0">
      <h2 class="headline">{{ t('workbench.someIncomplete', incompleteResults.length) }}</h2>
      <p>{{ t('workbench.someIncompleteText', { name }) }}</p>
      <p v-for="note in stepNotes" :key="note">{{ note }}</p>
      <template v-for="result in incompleteResults" :key="result.run">
        <h3>{{ result.title }}</h3>
        <p><AdviceText :text="reasonsOf(result)" /></p>
      </template>
    </template>
    <template v-else-if="all">
      <h2 class="headline">{{ t('workbench.allPassed', formatTotals(total), total.checks) }}</h2>
      <p v-if="lackingSteps.length === 0">
        {{ t(onWebsite() ? 'workbench.allPassedInTab' : 'workbench.allPassedText', { name }) }}
      </p>
      <p v-for="note in stepNotes" :key="note">{{ note }}</p>
      <p>{{ coverageNote }}</p>
      <p v-if="uncalledNames">{{ t('engines.neverCalled', { names: uncalledNames }) }}</p>
    </template>
    <template v-else-if="run.result?.waitsFor && run.state !== 'running'">
      <p>{{ t(`workbench.run.${run.run}.name`) }}</p>
      <h2 class="headline">{{ t('workbench.waits') }}</h2>
      <p>{{ t('workbench.waitsFor', { run: t(`workbench.run.${run.result.waitsFor}.name`) }) }}</p>
    </template>
    <template v-else-if="isStopped && !run.result">
      <p>{{ t(`workbench.run.${run.run}.name`) }}</p>
      <h2 class="headline">{{ t('workbench.stopped') }}</h2>
      <p>{{ t('workbench.stoppedText') }}</p>
    </template>
    <template v-else>
      <p>{{ t(`workbench.run.${run.run}.name`) }}</p>
      <h2 class="headline">
        {{
          run.state === 'running'
            ? t('workbench.running', { name })
            : run.result === undefined
              ? t('workbench.waits')
              : headlineOf(run.result)
        }}
      </h2>
      <p>
        <AdviceText :text="run.result?.skipped ?? t(`workbench.run.${run.run}.text`)" />
      </p>
      <p v-for="(note, at) in [...(run.result?.gaps ?? []), ...(run.result?.notes ?? [])]" :key="at">
        <AdviceText :text="note" />
      </p>
      <p v-if="run.result && run.result.checks > 0 && run.state !== 'running'">
        {{ t('workbench.checks', formatTotals(run.result), run.result.checks) }}
      </p>
    </template>
    <slot name="progress" />
    <div class="flex gap-2 mt-5"><slot /></div>
  </section>
</template>

<style scoped>
p {
  color: var(--color-text-muted);
}

p:lang(en)::first-letter {
  text-transform: uppercase;
}

h3 {
  margin-top: 14px;
}
</style>
