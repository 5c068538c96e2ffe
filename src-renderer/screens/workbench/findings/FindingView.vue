<script setup lang="ts">
// Shows one bug that a test found: a headline, the steps that reproduce it, and the engine's output.

import { ChevronLeft, ChevronRight, Copy } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CopyButton from '#renderer/ui/CopyButton.vue'
import { formatCount } from '#renderer/ui/format'
import IconButton from '#renderer/ui/IconButton.vue'
import {
  groupOutputByOperation,
  withoutLastMessages,
  withoutDuplicateOutput,
} from '#tools/workbench/common/engine-output'
import { describeFailureRate } from '#tools/workbench/common/failure-rate'
import { explainFinding } from '#tools/workbench/common/finding-steps'
import { formatFindingTest, type EngineOfTest } from '#tools/workbench/common/finding-test'
import type { Finding, RunName } from '#tools/workbench/run-events'
import CrashCard from '../CrashCard.vue'
import { operationLines } from '../operation-text'
import { useEngineMessages } from '../use-engine-messages'
import { isRowDifferent, type CaseStep } from './case-steps'
import CaseSteps from './CaseSteps.vue'
import { useCaseMessages } from './use-case-messages'

const { name, engineOfTest, run, finding, isOutdated, steps, step } = defineProps<{
  /** The name of the engine. */
  name: string
  /** Whether it is an Engine of the upper layer. */
  isUpper: boolean
  /** The engine as the command line names it. Undefined if no debugger can attach to it. */
  engineArgument: string | undefined
  engineOfTest: EngineOfTest
  run: RunName
  finding: Finding
  /** Whether the finding is about the code before the last change. */
  isOutdated: boolean
  /** Whether the replay that gives each step its result is still running. */
  isReplaying: boolean
  /** The finding's index among the `count` findings of this run. */
  at: number
  count: number
  steps: readonly CaseStep[]
  /** The position of the chosen step. */
  step: number
}>()
const emit = defineEmits<{ choose: [finding: number]; step: [step: number]; next: []; again: [] }>()

const { t, locale } = useI18n()
const { headline, formatMismatch } = useCaseMessages()
const engineText = useEngineMessages()

const isRuleViolation = computed(() => run === 'conformance' && finding.crash === undefined)
const rule = computed(() => engineText(finding.rule ?? finding.title))
const title = computed(() =>
  isRuleViolation.value ? t('workbench.bug.rule', { name }) : headline(name, withoutDuplicateOutput(finding), steps),
)
const subtitle = computed(() => {
  if (isOutdated) return t('workbench.outdated')
  const runName = t(`workbench.run.${run}.name`)
  const textId = finding.replayedFile === undefined ? 'workbench.foundWith' : 'workbench.foundEarlierWith'
  return finding.seed === undefined ? runName : t(textId, { run: runName, seed: finding.seed })
})
const shrinkSummary = computed(() => {
  const { left = 0, all = 0 } = finding.shortened ?? {}
  // Omit the summary if some steps cannot be replayed, because the count would cover only part of the list.
  return left === 0 || left === all || steps.some(({ noted }) => noted !== undefined)
    ? undefined
    : t('workbench.enough', { left, all: formatCount(all, locale.value) }, left)
})

const explanation = computed(() => explainFinding(finding))
/** The expected and the actual result, or undefined if the steps already show them. */
const mismatch = computed(() => {
  const { replayed, parts = [], answers: stepMismatch } = steps.find(({ isWrong }) => isWrong) ?? {}
  const expected = replayed?.expected ?? explanation.value.expected
  const isShownInRows = replayed?.rows?.isReadable === true && replayed.rows.shown.some(isRowDifferent)
  if (expected === undefined || stepMismatch !== undefined || isShownInRows) return undefined
  const actualResult = (replayed === undefined ? explanation.value.actual : replayed.answer) ?? ''
  return formatMismatch(
    { expected, actual: finding.output === undefined ? actualResult : withoutLastMessages(actualResult) },
    parts,
  )
})

const settings = computed(() =>
  Object.entries(finding.settings ?? {})
    .map((setting) => setting.join('='))
    .join(' '),
)
/** Whether a note is output of the crashed engine, rather than this program's sentence about a power loss. */
const isCrashOutput = (note: unknown): note is string => finding.crash !== undefined && typeof note === 'string'
const crashOutput = computed(() => explanation.value.notes.filter(isCrashOutput).join('\n'))
const notes = computed(() => explanation.value.notes.filter((note) => !isCrashOutput(note)).map(engineText))

const output = computed(() => groupOutputByOperation(operationLines(finding.operations ?? ''), finding.output))

const testCode = computed(() => formatFindingTest(engineOfTest, run, finding))

const isLong = computed(() => Math.max(mismatch.value?.expected.length ?? 0, mismatch.value?.actual.length ?? 0) > 60)
</script>

<template>
  <article>
    <header class="row gap-2 spread">
      <p :class="isOutdated ? 'bold' : 'quiet'">{{ subtitle }}</p>
      <span v-if="count > 1" class="others row gap-2 small quiet">
        <IconButton
          :label="t('workbench.previous')"
          :icon="ChevronLeft"
          :disabled="at === 0"
          @click="emit('choose', at - 1)"
        />
        {{ t('workbench.bugOf', { at: at + 1, all: count }) }}
        <IconButton
          :label="t('workbench.next')"
          :icon="ChevronRight"
          :disabled="at === count - 1"
          @click="emit('choose', at + 1)"
        />
      </span>
    </header>
    <h2 class="headline breaks">{{ title }}</h2>
    <p v-if="isRuleViolation" class="quiet rule">{{ t('workbench.ruleText', { rule }) }}</p>
    <p v-if="shrinkSummary" class="quiet">{{ shrinkSummary }}</p>
    <p v-for="rate in describeFailureRate(finding.rate)" :key="rate.id">{{ engineText(rate) }}</p>
    <p v-if="settings" class="quiet breaks copyable">{{ t('workbench.withSettings', { settings }) }}</p>
    <p v-if="finding.replayedFile" class="quiet breaks copyable">
      {{ t('workbench.replayedFile', { file: finding.replayedFile }) }}
    </p>
    <p v-if="finding.sameAs" class="quiet">
      {{ t('workbench.sameAs', { run: t(`workbench.run.${finding.sameAs}.name`) }) }}
    </p>

    <CrashCard v-if="finding.crash" v-bind="finding.crash" :output="crashOutput" />

    <CaseSteps
      v-if="steps.length > 0"
      :name
      :steps
      :chosen="step"
      :is-replaying
      :is-upper
      :printed="output.beside"
      @choose="emit('step', $event)"
    />

    <div v-if="mismatch" class="answers stack gap-3">
      <div class="canvas shrinkable">
        <h3 class="small quiet regular">{{ t('workbench.expected') }}</h3>
        <p class="scroll breaks copyable" tabindex="0" :class="isLong ? 'long' : 'mono'">{{ mismatch.expected }}</p>
      </div>
      <div class="wrong canvas shrinkable">
        <h3 class="small quiet regular">{{ t('workbench.returned', { name }) }}</h3>
        <p class="scroll breaks copyable" tabindex="0" :class="isLong ? 'long' : 'mono alarm'">{{ mismatch.actual }}</p>
      </div>
    </div>
    <ul v-if="notes.length > 0" class="notes quiet breaks copyable">
      <li v-for="(note, index) in notes" :key="index">{{ note }}</li>
    </ul>
    <section v-for="({ during, printed }, index) in output.others" :key="index" class="details canvas">
      <h3 class="small quiet breaks regular">
        {{
          during === undefined ? t('workbench.printed') : t('workbench.printedDuring', { doing: engineText(during) })
        }}
      </h3>
      <pre tabindex="0">{{ printed }}</pre>
    </section>

    <div class="actions row gap-2 wrap mt-5">
      <ActionButton v-if="steps.length > 1" primary large @click="emit('next')">
        {{ t('workbench.stepThrough') }}<kbd aria-hidden="true">F10</kbd>
      </ActionButton>
      <ActionButton large @click="emit('again')">{{ t('workbench.testAgain') }}</ActionButton>
      <CopyButton large :text="testCode" :label="t('workbench.copy')" :done-label="t('action.copied')">
        <Copy :size="15" aria-hidden="true" />
      </CopyButton>
      <CopyButton
        v-if="finding.operations"
        large
        :text="finding.operations"
        :label="t('workbench.copyOperations')"
        :done-label="t('action.copied')"
      >
        <Copy :size="15" aria-hidden="true" />
      </CopyButton>
    </div>
    <details v-if="engineArgument && finding.operations" class="debug small quiet">
      <summary>{{ t('workbench.debug') }}</summary>
      {{ t('workbench.debugHint', { button: t('workbench.copyOperations') }) }}
      <AdviceText :text="{ command: [`dingo-sandbox engine replay case.ops --engine ${engineArgument} --wait`] }" />
    </details>
  </article>
</template>

<style scoped src="../output.css"></style>
<style scoped>
header {
  min-height: 20px;
}

.others {
  margin: -4px 0;
}

h2 + .quiet {
  margin-top: 4px;
}

.notes {
  margin-top: 14px;
  line-height: 20px;
  white-space: pre-wrap;
}

.answers {
  grid-template-columns: 1fr 1fr;
  margin-top: 14px;
}

.answers > div {
  padding: var(--space-3) var(--space-4);
}

.answers > .wrong {
  background: var(--color-alarm-surface);
}

.answers p {
  max-height: 170px;
  margin-top: 3px;
  font-size: 17px;
  font-weight: 620;
  line-height: 24px;
  white-space: pre-wrap;
}

.answers .long {
  font-size: var(--text);
  font-weight: 400;
  line-height: 20px;
}

.details {
  margin-top: 14px;
  padding: 14px 16px;
}

.debug {
  margin-top: 14px;
}

summary {
  width: fit-content;
  cursor: pointer;
}

.debug code {
  display: block;
}

kbd {
  margin-left: 2px;
  font: 500 11px/16px var(--font-ui);
  opacity: 0.85;
}
</style>
