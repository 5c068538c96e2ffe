<script setup lang="ts">
import { X, Zap } from '@lucide/vue'
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatList } from '#renderer/ui/format'
import { useRovingTabindex } from '#renderer/ui/move-focus'
import type { ComparedRow } from '#tools/workbench/run-events'
import { entryText, parseBytesLiteral } from '../operation-text'
import { firstDifferentStep, isRowDifferent, type CaseStep } from './case-steps'
import { useCaseMessages } from './use-case-messages'

/** Lists the operations that reproduce a bug, with the engine's rows beside those of a correct engine. */
const { name, isUpper, steps } = defineProps<{
  /** The name of the engine. */
  name: string
  /** Whether it is an Engine of the upper layer. Its cache can contain rows that a scan does not find. */
  isUpper: boolean
  steps: readonly CaseStep[]
  chosen: number
  /** Whether the replay that gives each step its result is still running. */
  isReplaying: boolean
  /** The engine's output, by the position of the step. */
  printed: ReadonlyMap<number, string>
}>()
const emit = defineEmits<{ choose: [step: number] }>()

const { t, locale } = useI18n()
const { describeStep, formatResult, formatMismatch } = useCaseMessages()
const list = useTemplateRef<HTMLElement>('list')
useRovingTabindex(list, 'button')

type Side = 'actual' | 'expected'

function rowText({ family, key }: ComparedRow, value: string): string {
  const text = entryText({ key: parseBytesLiteral(key), value: parseBytesLiteral(value) })
  return family === 'default' || family === 'region-1' ? text : t('engines.about', { what: family, detail: text })
}

interface SideContent {
  readonly chips: ReadonlyArray<{ readonly text: string; readonly look: string }>
  readonly texts: readonly string[]
  readonly isAnswer?: boolean
  readonly isWrong?: boolean
}

/** Returns one cell of a step: its result as text, or the stored rows after it as chips. */
function contentOf({ parts, replayed, isWrong, noted, answers, difference }: CaseStep, side: Side): SideContent {
  if (answers !== undefined) {
    return { chips: [], texts: [formatMismatch(answers, parts)[side]], isAnswer: true, isWrong: side === 'actual' }
  }
  if (noted?.answer !== undefined && side === 'actual') return { chips: [], texts: [formatResult(noted.answer, parts)] }
  const rows = replayed?.rows
  if (rows === undefined) return { chips: [], texts: [] }
  const isGet = parts.some(({ kind }) => kind === 'get')
  const isRead = isGet || parts.some(({ kind }) => kind === 'scan')
  // A wrong step that is not a read has thrown an error, because only reads return data.
  if (side === 'actual' && (!rows.isReadable || (isWrong && !isRead && replayed?.breaksRule !== true)))
    return { chips: [], texts: [t('workbench.unreadable')], isWrong: true }
  // The compared rows have each key once, and in order, so they cannot show duplicates or a wrong order.
  const hasRightRows = difference && [...difference.missing, ...difference.extra, ...difference.changed].length === 0
  if (replayed?.expected !== undefined && hasRightRows && !difference.isPartial) {
    const answer = formatMismatch({ expected: replayed.expected, actual: replayed.answer }, parts)[side]
    const texts = [t('workbench.returns', { rows: answer.replaceAll('\n', ', ') })]
    return { chips: [], texts, isAnswer: true, isWrong: side === 'actual' }
  }
  const more = rows.more === 0 ? [] : [t(rows.isMoreEqual ? 'workbench.equalRows' : 'workbench.moreRows', rows.more)]
  const chips = rows.shown.flatMap((row) => {
    const value = row[side] ?? (side === 'actual' ? row.expected : undefined)
    const look = side === 'expected' || !isRowDifferent(row) ? '' : row.actual === undefined ? 'missing' : 'wrong'
    return value === undefined ? [] : [{ text: rowText(row, value), look }]
  })
  const emptyText = t(isUpper ? 'workbench.scanFindsNothing' : 'workbench.empty')
  if (!isRead) return { chips, texts: chips.length + more.length === 0 ? [emptyText] : more }
  const returned = [...chips.flatMap(({ text, look }) => (look === 'missing' ? [] : [text])), ...more]
  const nothingText = t(isGet ? 'workbench.returnsNoValue' : 'workbench.returnsNoRows')
  return {
    chips: [],
    texts: [returned.length === 0 ? nothingText : t('workbench.returns', { rows: returned.join(', ') })],
    isAnswer: true,
    isWrong: side === 'actual' && rows.shown.some(isRowDifferent),
  }
}

const differenceOf = ({ actual, expected }: ComparedRow) =>
  actual === undefined ? 'missing' : expected === undefined ? 'extra' : 'changed'

/** Describes how the rows differ after a step, such as `z is missing`. */
function describeDifferences({ replayed }: CaseStep): string {
  const rows = replayed?.rows?.isReadable === true ? replayed.rows.shown.filter(isRowDifferent) : []
  const texts = (['missing', 'extra', 'changed'] as const).flatMap((difference) => {
    const keys = rows.filter((row) => differenceOf(row) === difference).map(({ key }) => parseBytesLiteral(key).text)
    return keys.length === 0
      ? []
      : [t(`workbench.${difference}`, { keys: formatList(keys, locale.value) }, keys.length)]
  })
  return texts.join('; ')
}

const rows = computed(() => {
  const firstWrongIndex = firstDifferentStep(steps)
  return steps.map((step, index) => {
    const what = index === firstWrongIndex ? describeDifferences(step) : ''
    const hasNoResult = step.noted !== undefined && step.noted.answer === undefined && step.answers === undefined
    return {
      text: describeStep(step),
      isFault: step.noted?.isFault === true,
      sides: hasNoResult ? [] : [contentOf(step, 'actual'), contentOf(step, 'expected')],
      isFirst: index === firstWrongIndex,
      difference:
        what === ''
          ? t(step.answers ? 'workbench.goesWrong' : 'workbench.differs')
          : t('workbench.differsIn', { what }),
    }
  })
})
const columnTitles = computed(() => {
  if (steps[0]?.noted !== undefined) return [t('workbench.returned', { name }), t('workbench.expected')]
  return isUpper
    ? [t('workbench.answers', { name }), t('workbench.shouldAnswer')]
    : [t('workbench.contains', { name }), t('workbench.shouldContain')]
})
</script>

<template>
  <div class="case canvas">
    <p v-if="isReplaying" class="line stack small quiet" role="status">
      <span class="alone">{{ t('workbench.replaying') }}</span>
    </p>
    <p v-else class="line stack small quiet" aria-hidden="true">
      <span />
      <span>{{ t('workbench.step') }}</span>
      <span v-for="column in columnTitles" :key="column" class="breaks">{{ column }}</span>
    </p>
    <ol ref="list" :aria-label="t('workbench.steps')">
      <li v-for="(row, index) in rows" :key="index">
        <button
          class="line stack full-width"
          type="button"
          :class="{ first: row.isFirst }"
          :aria-current="index === chosen ? 'step' : undefined"
          @click="emit('choose', index)"
          @focus="emit('choose', index)"
        >
          <span class="position small quiet numbers">{{ index + 1 }}</span>
          <span class="words breaks medium" :class="{ alone: row.sides.length === 0, 'row gap-2': row.isFault }">
            <Zap v-if="row.isFault" class="fault rigid alarm" :size="14" aria-hidden="true" />{{ row.text }}
          </span>
          <span v-for="(side, n) in row.sides" :key="n" class="content flex wrap breaks shrinkable gap-1">
            <span class="unseen">{{ columnTitles[n] }}</span>
            <span v-if="isUpper && side.chips.length > 0" class="quiet">{{ t('workbench.scanFinds') }}</span>
            <span v-for="chip in side.chips" :key="chip.text" class="chip bold" :class="chip.look">{{
              chip.text
            }}</span>
            <span
              v-for="text in side.texts"
              :key="text"
              :class="side.isWrong ? 'alarm heavy' : side.isAnswer ? 'bold' : 'quiet'"
              >{{ text }}</span
            >
          </span>
          <span v-if="row.isFirst" class="difference row gap-2 alarm heavy">
            <X class="rigid" :size="13" :stroke-width="2.6" aria-hidden="true" />{{ row.difference }}
          </span>
        </button>
        <pre v-if="printed.has(index)" class="printed" tabindex="0">{{ printed.get(index) }}</pre>
      </li>
    </ol>
  </div>
</template>

<style scoped src="../output.css"></style>
<style scoped>
.case {
  margin-top: 14px;
  padding: 6px 8px 8px;
}

.line {
  grid-template-columns: 22px minmax(0, 1fr) minmax(0, 1fr) minmax(0, 1fr);
  gap: 0 12px;
  align-items: center;
  min-height: 40px;
  padding: 6px 12px 6px 8px;
  border-radius: 10px;
  text-align: start;
}

p.line {
  min-height: 34px;
}

button:hover,
[aria-current] {
  background: var(--color-hover);
}

.position {
  border-radius: 50%;
  line-height: 22px;
  text-align: center;
}

[aria-current] .position {
  background: var(--color-accent);
  color: var(--color-on-accent);
  font-weight: 600;
}

.alone {
  grid-column: 2 / -1;
}

button.first {
  padding-block: 10px;
  background: var(--color-surface);
  box-shadow: var(--shadow-card);
}

.printed {
  margin: 4px 12px 8px 42px;
  padding-inline-start: 10px;
  border-inline-start: 2px solid var(--color-term-1);
}

.content {
  align-items: baseline;
  white-space: pre-line;
}

.chip {
  padding: 4px 10px;
  border: 1.5px solid transparent;
  border-radius: 7px;
  background: var(--color-term-1);
}

.missing {
  border-color: var(--color-alarm);
  border-style: dashed;
  background: none;
  color: var(--color-alarm);
}

.wrong {
  border-color: var(--color-alarm);
  color: var(--color-alarm);
}

.difference {
  grid-column: 2 / -1;
  padding-top: 6px;
}
</style>
