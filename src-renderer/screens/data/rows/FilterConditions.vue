<script setup lang="ts">
import { Plus, X } from '@lucide/vue'
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { errorMessageOf } from '#renderer/services/messages/describe-error'
import ActionButton from '#renderer/ui/ActionButton.vue'
import IconButton from '#renderer/ui/IconButton.vue'
import {
  conditionOfField,
  fieldValueOf,
  formatConditions,
  operators,
  parseConditions,
  takesValue,
  type Operator,
} from '#tools/inspection/filter/common/conditions'

/** The conditions of the filter by value, one in each line. They apply when the user says so, because a scan can be long. */
const { where, columns } = defineProps<{
  /** The conditions that apply now, or an empty text. */
  where: string
  columns: readonly string[]
  error: SerializedSandboxError | undefined
}>()
const emit = defineEmits<{ apply: [where: string] }>()

interface Draft {
  column: string
  operator: Operator
  value: string
}

const { t } = useI18n()
const root = useTemplateRef<HTMLElement>('root')
const drafts = ref<Draft[]>([])

function draftsOf(filter: string): Draft[] {
  try {
    return parseConditions(filter).map(({ column, ...condition }) => ({
      column:
        columns.find((name) => name === column) ??
        columns.find((name) => name.toLowerCase() === column.toLowerCase()) ??
        column,
      operator: condition.operator,
      value: fieldValueOf({ column, ...condition }),
    }))
  } catch (thrown) {
    // The list reports the same error.
    if (SandboxError.is(thrown, 'INVALID_ARGUMENT')) return []
    throw thrown
  }
}
const filterOf = (typed: readonly Draft[]): string => formatConditions(typed.map(conditionOfField))
watch([() => where, () => columns.join()], () => (drafts.value = draftsOf(where)), { immediate: true })

/** Adds a condition, and moves the focus to its value. */
async function add(column = columns[0] ?? ''): Promise<void> {
  drafts.value.push({ column, operator: '=', value: '' })
  await nextTick()
  ;[...(root.value?.querySelectorAll('input') ?? [])].at(-1)?.focus()
}

/** Whether the user has changed the conditions, so that the list no longer belongs to them. */
const isEdited = computed(() => filterOf(drafts.value) !== filterOf(draftsOf(where)))
const apply = () => emit('apply', filterOf(drafts.value))

function remove(position: number): void {
  const applied = draftsOf(where)
  const [removed] = drafts.value.splice(position, 1)
  if (drafts.value.length === 0 || applied.some((each) => JSON.stringify(each) === JSON.stringify(removed))) apply()
}

function clear(): void {
  drafts.value = []
  apply()
}

const operatorLabel = (operator: Operator) =>
  /^\w/.test(operator) ? t(`data.where.operator.${operator as 'contains'}`) : operator

defineExpose({ add })
</script>

<template>
  <div
    v-if="drafts.length > 0 || where !== ''"
    ref="root"
    class="conditions stack gap-1"
    role="search"
    :aria-label="t('data.where.title')"
  >
    <div v-for="(draft, position) in drafts" :key="position" class="condition row gap-2">
      <select v-model="draft.column" class="control name" :aria-label="t('data.where.column')">
        <option v-for="name in new Set([...columns, draft.column])" :key="name" :value="name">{{ name }}</option>
      </select>
      <select v-model="draft.operator" class="control operator" :aria-label="t('data.where.operatorLabel')">
        <option v-for="operator in operators" :key="operator" :value="operator">{{ operatorLabel(operator) }}</option>
      </select>
      <input
        v-model="draft.value"
        class="control grow"
        type="text"
        spellcheck="false"
        autocomplete="off"
        :disabled="!takesValue(draft.operator)"
        :aria-label="t('data.where.value', { column: draft.column })"
        @keydown.enter="$event.isComposing || apply()"
      />
      <IconButton :label="t('data.where.remove', { column: draft.column })" :icon="X" @click="remove(position)" />
    </div>
    <p v-if="error" class="alarm breaks" role="alert">
      {{ errorMessageOf(t, error) }}
    </p>
    <div class="row gap-2 wrap">
      <ActionButton v-if="drafts.length > 0" :primary="isEdited" @click="apply">{{
        t('data.where.apply')
      }}</ActionButton>
      <ActionButton quiet @click="add()"><Plus :size="15" aria-hidden="true" />{{ t('data.where.add') }}</ActionButton>
      <ActionButton quiet @click="clear">{{ t('data.where.clear') }}</ActionButton>
      <slot :is-edited />
    </div>
  </div>
</template>

<style scoped>
.conditions {
  padding-bottom: 6px;
}

.name {
  flex: 0 1 180px;
}

.operator {
  flex: 0 1 120px;
}
</style>
