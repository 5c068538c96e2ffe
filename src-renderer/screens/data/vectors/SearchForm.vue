<script setup lang="ts">
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { MAX_SIMILAR_RESULTS } from '#database/model/vector-row'
import ActionButton from '#renderer/ui/ActionButton.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import NumbersField from './NumbersField.vue'
import { useVectorMessages } from './use-vector-messages'
import { parseSearchSubject } from './use-vector-search'
import type { VectorQueryInput } from './vector-address'
import type { VectorTableInfo } from './vector-text'

/** The form of a vector search. It mirrors the query in the URL, and emits only valid queries. */
const { table, subject, count } = defineProps<{
  table: VectorTableInfo
  subject: VectorQueryInput | undefined
  count: number
}>()
const emit = defineEmits<{ search: [subject: VectorQueryInput, count: number]; refuse: [] }>()

const { t } = useI18n()
const messages = useVectorMessages()
const queryKindOptions = computed(() =>
  (['row', 'numbers'] as const).map((value) => ({ value, label: t(`vectorData.search.by.${value}`) })),
)
const queryKind = ref<VectorQueryInput['by']>('row')
const inputsByKind = reactive({ row: '', numbers: '' })
const typedCount = ref<number>()
/** Whether a query has been submitted. Validation errors are hidden until then. */
const wasSubmitted = ref(false)
const enteredQuery = computed(() => ({ by: queryKind.value, text: inputsByKind[queryKind.value].trim() }))

const queryProblem = computed(() => {
  if (queryKind.value === 'row' && enteredQuery.value.text === '') return t('vectorData.search.noRow')
  return messages.tryParse(() => parseSearchSubject(table, enteredQuery.value)).problem
})
const countProblem = computed(() => {
  const resultCount = typedCount.value ?? 0
  if (Number.isInteger(resultCount) && resultCount >= 1 && resultCount <= MAX_SIMILAR_RESULTS) return undefined
  return t('vectorData.search.countRange', { most: MAX_SIMILAR_RESULTS })
})

function syncFromProps(): void {
  typedCount.value = count
  wasSubmitted.value = subject !== undefined
  if (subject === undefined) inputsByKind.row = inputsByKind.numbers = ''
  else {
    queryKind.value = subject.by
    inputsByKind[subject.by] = subject.text
  }
}
watch([() => subject, () => count], syncFromProps, { immediate: true })

function submit(): void {
  wasSubmitted.value = true
  if (queryProblem.value ?? countProblem.value) {
    emit('refuse')
    return
  }
  const { text: queryText } = enteredQuery.value
  // Use commas, because spaces would be escaped in the URL.
  const compactText = queryKind.value === 'numbers' ? queryText.replace(/\s*,\s*|\s+/g, ',') : queryText
  emit('search', { by: queryKind.value, text: compactText }, typedCount.value ?? count)
}

/** Submits on Enter in a text field. The button handles Enter itself. */
function submitFromField(event: KeyboardEvent): void {
  if (event.isComposing || !(event.target as Element).matches('textarea, [type=text]')) return
  event.preventDefault()
  submit()
}
</script>

<template>
  <div
    class="stack gap-2 one-column"
    role="search"
    :aria-label="t('vectorData.search.title')"
    @keydown.enter.exact="submitFromField"
  >
    <h3 class="heavy text-large">{{ t('vectorData.search.title') }}</h3>
    <SegmentedControl
      v-model="queryKind"
      :label="t('vectorData.search.title')"
      :options="queryKindOptions"
      @update:model-value="wasSubmitted = false"
    />
    <div class="fields flex wrap gap-3">
      <TextField
        v-if="queryKind === 'row'"
        v-model="inputsByKind.row"
        class="wide"
        :label="t('vectorData.search.row')"
        :error="wasSubmitted ? queryProblem : undefined"
      />
      <NumbersField
        v-else
        v-model="inputsByKind.numbers"
        class="wide"
        :label="t('vectorData.vector')"
        :hint="messages.numbersHint(table.index)"
        :error="wasSubmitted ? queryProblem : undefined"
      />
      <NumberField
        v-model="typedCount"
        class="count"
        :label="t('vectorData.search.count')"
        :error="countProblem"
        :min="1"
        :max="MAX_SIMILAR_RESULTS"
      />
      <ActionButton @click="submit()">{{ t('vectorData.search.run') }}</ActionButton>
    </div>
  </div>
</template>

<style scoped>
.segmented {
  justify-self: start;
}

.fields {
  align-items: flex-start;
}

.wide {
  flex: 1 1 240px;
}

.count {
  width: 88px;
}

/* Beside the controls, below their labels. */
button {
  margin-top: 22px;
}
</style>
