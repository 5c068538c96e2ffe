<script setup lang="ts">
import { computedAsync } from '@vueuse/core'
import { useId, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { readFirstLines } from '#tools/row-files/common/detect-dialect'
import type { DialectOverrides } from '#tools/row-files/common/dialect'
import { previewOfCell } from '../values/value-preview'
import { toPeekableFile } from './chosen-file'

/** Shows the first lines of a CSV file. A click on a line makes it the header. */
const { file, dialect, columnNames, hasHeader } = defineProps<{
  file: File
  dialect: DialectOverrides
  columnNames: readonly string[] | undefined
  /** Undefined while the user still has to decide. No line is chosen then. */
  hasHeader: boolean | undefined
}>()
const emit = defineEmits<{ choose: [skippedLines: number] }>()

const MAX_FIELDS = 30

const { t } = useI18n()
const id = useId()
const frame = useTemplateRef<HTMLElement>('frame')
// The dialog reads the file, too, and reports its errors.
const head = computedAsync(() => readFirstLines(toPeekableFile(file), dialect, columnNames).catch(() => undefined))
const isChosen = (linesAbove: number) => hasHeader !== undefined && linesAbove === head.value?.skippedLines

// Many comments can be above the header.
watch(head, () => frame.value?.querySelector('.chosen')?.scrollIntoView({ block: 'nearest' }), { flush: 'post' })
</script>

<template>
  <div v-if="head" class="stack gap-1" role="radiogroup" :aria-labelledby="id">
    <p :id class="small quiet">{{ t('data.files.chooseHeader') }}</p>
    <div ref="frame" class="frame framed scroll">
      <table class="small full-width">
        <tbody>
          <tr
            v-for="{ linesAbove, fields } in head.rows"
            :key="linesAbove"
            :class="{
              quiet: linesAbove < head.skippedLines,
              chosen: isChosen(linesAbove),
              bold: isChosen(linesAbove) && hasHeader,
            }"
            @click="emit('choose', linesAbove)"
          >
            <th scope="row" class="quiet regular">
              <label class="row gap-2">
                <input type="radio" :name="id" :checked="isChosen(linesAbove)" />
                {{ t('data.files.lineNumber', { line: linesAbove + 1 }) }}
              </label>
            </th>
            <td v-if="linesAbove < head.skippedLines" :colspan="MAX_FIELDS">
              <s>{{ previewOfCell(fields.join(head.delimiter)) }}</s>
            </td>
            <template v-else>
              <td v-for="(field, index) in fields.slice(0, MAX_FIELDS)" :key="index">
                {{ previewOfCell(field ?? '') }}
              </td>
              <td :colspan="MAX_FIELDS" class="full-width">{{ fields.length > MAX_FIELDS ? '…' : '' }}</td>
            </template>
          </tr>
        </tbody>
      </table>
    </div>
  </div>
</template>

<style scoped>
.frame {
  max-height: 140px;
}

tr {
  scroll-margin-block: 48px;
  cursor: pointer;
}

tr:hover {
  background: var(--color-hover);
}

tr.chosen {
  background: var(--color-selected);
}

th,
td {
  padding: 2px var(--space-2);
  text-align: left;
  white-space: nowrap;
}
</style>
