<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { TextValue } from '../../../src-main/words/text'
import type { RunName } from '../../../src-main/tools/workbench/run-events'
import type { RunView } from '../../../src-main/app/session/workbench/workbench-view'
import { onWebsite } from '../../services/commands/platform'
import AdviceText from '../../parts/notices/AdviceText.vue'
import { formatCount, formatDurationMs, formatList } from '../../ui/format'
import { useEngineWords } from './use-engine-words'

interface Total {
  readonly checks: number
  readonly tookMs: number
  /** Sentences, such as the most keys. */
  readonly tried: readonly TextValue[]
  readonly skipped: readonly RunName[]
  readonly partial: readonly RunName[]
}

/** A test without bugs, or one that has not ended. The slot has the buttons. */
defineProps<{
  /** The name of the engine. */
  name: string
  run: RunView
  /** The totals of all tests, once they have passed. */
  total: Total | undefined
}>()

const { t, locale } = useI18n()
const engineWords = useEngineWords()
/** Tests without bugs do not show that there is none. */
function coverageWords({ tried, skipped, partial }: Total): string {
  const nameOf = (run: RunName) => t(`workbench.run.${run}.name`)
  const about = (id: string, runs: readonly RunName[]) =>
    runs.length === 0 ? [] : [t(id, { tests: formatList(runs.map(nameOf), locale.value) })]
  const others = [...about('workbench.notRun', skipped), ...about('workbench.endedEarly', partial)]
  return [...tried.map(engineWords), t('workbench.notTried'), ...others].join(' ')
}
const figures = ({ checks, tookMs }: { readonly checks: number; readonly tookMs: number }) => ({
  count: formatCount(checks, locale.value),
  time: formatDurationMs(tookMs, locale.value),
})
</script>

<template>
  <section>
    <template v-if="total && total.skipped.length > 0">
      <h2 class="headline">{{ t('workbench.someSkipped', total.skipped.length) }}</h2>
      <p>{{ t('workbench.someSkippedText', { name }) }}</p>
      <p>{{ coverageWords(total) }}</p>
    </template>
    <template v-else-if="total">
      <h2 class="headline">{{ t('workbench.allPassed', figures(total), total.checks) }}</h2>
      <p>{{ t(onWebsite() ? 'workbench.allPassedInTab' : 'workbench.allPassedText', { name }) }}</p>
      <p>{{ coverageWords(total) }}</p>
    </template>
    <template v-else>
      <p>{{ t(`workbench.run.${run.run}.name`) }}</p>
      <h2 class="headline">
        {{
          run.state === 'running'
            ? t('workbench.running', { name })
            : run.result === undefined
              ? t('workbench.waits')
              : run.result.skipped === undefined
                ? t(run.result.endedEarly ? 'workbench.partial' : 'workbench.passed', { name })
                : t('workbench.skipped')
        }}
      </h2>
      <p>
        <AdviceText
          :text="run.result?.skipped ? engineWords(run.result.skipped) : t(`workbench.run.${run.run}.text`)"
        />
      </p>
      <p v-for="(note, at) in run.result?.notes" :key="at"><AdviceText :text="engineWords(note)" /></p>
      <p v-if="run.result && run.result.checks > 0">
        {{ t('workbench.checks', figures(run.result), run.result.checks) }}
      </p>
    </template>
    <div class="flex gap-2"><slot /></div>
  </section>
</template>

<style scoped>
p {
  color: var(--color-text-muted);
}

p:lang(en)::first-letter {
  text-transform: uppercase;
}

div {
  margin-top: 20px;
}
</style>
