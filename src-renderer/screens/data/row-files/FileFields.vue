<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { DELIMITERS, dialectFromFileName } from '#tools/row-files/common/detect-dialect'
import type { Dialect, DialectOverrides } from '#tools/row-files/common/dialect'
import FirstLines from './FirstLines.vue'

/** Lets the user choose a file, and describe its format. */
const { detected, columnNames } = defineProps<{
  detected?: Dialect | undefined
  /** The columns of the table, if it exists. */
  columnNames?: readonly string[]
}>()
const file = defineModel<File | undefined>('file', { required: true })
const dialect = defineModel<DialectOverrides>('dialect', { required: true })

const { t } = useI18n()
const input = useTemplateRef<HTMLInputElement>('input')
const isCsv = computed(() => ((detected ?? dialectFromFileName(file.value?.name ?? '')).format ?? 'csv') === 'csv')
const hasHeader = computed(() => dialect.value.hasHeader ?? detected?.hasHeader ?? true)
/** Whether neither the file nor the user has decided yet. The list then shows no answer, so that both can be chosen. */
const isHeaderOpen = computed(() => (columnNames ?? detected ?? dialect.value.hasHeader) === undefined)
const fileDialect = computed(() => ({ ...dialectFromFileName(file.value?.name ?? ''), ...dialect.value }))
const delimiterOptions = computed(() =>
  (['detect', 'comma', 'tab', 'semicolon', 'bar'] as const).map((name) => ({
    value: name === 'detect' ? '' : (DELIMITERS[name] as string),
    label: t(`data.files.delimiters.${name}`),
  })),
)
const firstLineOptions = computed(() =>
  (['headings', 'firstRow'] as const).map((value) => ({ value, label: t(`data.files.${value}`) })),
)
/** The questions that most files answer themselves. An error asks the user for the others. */
const choices = computed(() => [
  ...(isCsv.value ? (['hasQuotes', 'skipsComments'] as const) : []),
  'isDayFirst' as const,
])
const answers = { detect: undefined, yes: true, no: false }
const answerNames = ['detect', 'yes', 'no'] as const
const encodingOptions = [
  'UTF-8',
  'GB18030',
  'Big5',
  'Shift_JIS',
  'EUC-KR',
  'Windows-1250',
  'Windows-1251',
  'Windows-1252',
].map((value) => ({
  value,
  label: { GB18030: 'GB18030 (GBK)', 'Windows-1252': 'Windows-1252 (Latin-1)' }[value] ?? value,
}))

const updateDialect = (overrides: DialectOverrides) => (dialect.value = { ...dialect.value, ...overrides })

/** Clears the file input. Otherwise, browsers ignore the same file when it is chosen again, such as after a correction. */
function clearFileInput({ target }: Event): void {
  ;(target as HTMLInputElement).value = ''
}

function selectFile(files: FileList | null | undefined): void {
  const [pickedFile] = files ?? []
  if (pickedFile === undefined) return
  if (pickedFile.name !== file.value?.name) dialect.value = {}
  file.value = pickedFile
}
</script>

<template>
  <div
    class="row gap-3"
    data-drop-zone
    @dragenter.prevent
    @dragover.prevent
    @drop.prevent="selectFile($event.dataTransfer?.files)"
  >
    <!-- The browser's own button would be in the language of the system. -->
    <input
      ref="input"
      type="file"
      hidden
      accept=".csv,.tsv,.tab,.txt,.dat,.data,.json,.jsonl,.ndjson,.gz,.xlsx"
      @click="clearFileInput"
      @change="selectFile(input?.files)"
    />
    <ActionButton class="rigid" :primary="!file" @click="input?.click()">{{ t('data.files.choose') }}</ActionButton>
    <span class="breaks" :class="{ quiet: !file }">{{ file?.name ?? t('data.files.kinds') }}</span>
  </div>
  <div v-if="file" class="dialect stack gap-3">
    <slot />
    <SelectField
      :model-value="dialect.encoding ?? 'UTF-8'"
      :label="t('data.files.encoding')"
      :options="encodingOptions"
      @update:model-value="updateDialect({ encoding: $event })"
    />
    <template v-if="isCsv">
      <SelectField
        :model-value="dialect.delimiter ?? detected?.delimiter ?? ''"
        :label="t('data.files.delimiter')"
        :options="delimiterOptions"
        @update:model-value="updateDialect({ delimiter: $event || undefined })"
      />
      <SelectField
        :model-value="isHeaderOpen ? undefined : hasHeader ? 'headings' : 'firstRow'"
        :label="t('data.files.firstLine')"
        :options="firstLineOptions"
        @update:model-value="updateDialect({ hasHeader: $event === 'headings' })"
      />
    </template>
    <SelectField
      v-for="choice in choices"
      :key="choice"
      :model-value="answerNames.find((name) => answers[name] === dialect[choice])"
      :label="t(`data.files.${choice}.label`)"
      :options="answerNames.map((value) => ({ value, label: t(`data.files.${choice}.${value}`) }))"
      @update:model-value="updateDialect({ [choice]: answers[$event ?? 'detect'] })"
    />
    <TextField
      :model-value="dialect.nullWords?.[0] ?? ''"
      :label="t('data.files.nullWord')"
      :placeholder="t('data.files.nullExample')"
      @update:model-value="updateDialect({ nullWords: $event === '' ? [] : [$event] })"
    />
    <CheckField
      v-if="isCsv"
      class="exact"
      :model-value="dialect.isExact ?? false"
      :label="t('data.files.exact')"
      :hint="t('data.files.exactImportHint')"
      @update:model-value="updateDialect({ isExact: $event })"
    />
  </div>
  <FirstLines
    v-if="file"
    :file
    :dialect="fileDialect"
    :column-names
    :has-header="isHeaderOpen ? undefined : hasHeader"
    @choose="updateDialect({ skippedLines: $event, hasHeader: true })"
  />
</template>

<style scoped>
.dialect {
  grid-template-columns: repeat(auto-fill, minmax(140px, 1fr));
  align-items: start;
}

.exact {
  grid-column: span 3;
  align-self: end;
}
</style>
