<script setup lang="ts">
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { toApiError } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useReportedStats } from '#renderer/services/reported-stats'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { formatCount } from '#renderer/ui/format'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import type { Definition } from '#renderer/ui/values/definition'
import DefinitionTable from '#renderer/ui/values/DefinitionTable.vue'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import ErrorCard from '../notices/ErrorCard.vue'
import { useStepRequests } from '../requests/step-request'

/** The dialog that deletes a table. If the table has keys, the user must type its name to confirm. */
const { table } = defineProps<{ table: TableNode }>()
const open = defineModel<boolean>('open', { required: true })
const emit = defineEmits<{ deleted: [] }>()

const { t, locale } = useI18n()
const router = useRouter()
const session = useSessionStore()
const stepRequests = useStepRequests()
const tables = useTablesStore()
const reportedStats = useReportedStats()
const {
  data: preview,
  error: previewError,
  load: loadPreview,
} = useApiQuery('tables.dropPreview', {
  input: () => (open.value ? { tableId: table.tableId } : undefined),
  staysFresh: true,
})
const typedName = ref('')
const isDropping = ref(false)
const dropError = shallowRef<SerializedSandboxError>()
const error = computed(() => dropError.value ?? previewError.value)

const definitions = computed<Definition[]>(() => {
  const dropPreview = preview.value
  if (dropPreview === undefined) return []
  return [
    { term: t('data.deleteTable.regions'), value: formatCount(dropPreview.regionIds.length, locale.value) },
    {
      term: t('data.deleteTable.keys'),
      value: reportedStats.keys(dropPreview),
    },
    {
      term: t('data.deleteTable.bytes'),
      value: reportedStats.bytes(dropPreview.sizeBytes),
    },
  ]
})
/** Whether the table has keys, or their number is unknown. */
const holdsKeys = computed(() => preview.value !== undefined && preview.value.keyCount !== 0)
const isConfirmed = computed(() => preview.value !== undefined && (!holdsKeys.value || typedName.value === table.name))

// The field appears only with the preview, after the dialog has placed the focus.
watch(useTemplateRef<{ focus: () => void }>('nameField'), (field) => field?.focus(), { flush: 'post' })

watch(open, () => {
  typedName.value = ''
  dropError.value = undefined
})

async function runIfConfirmed(work: () => Promise<void>): Promise<void> {
  if (!isConfirmed.value || isDropping.value) return
  isDropping.value = true
  dropError.value = undefined
  try {
    await work()
  } catch (thrown) {
    dropError.value = toApiError(thrown)
  } finally {
    isDropping.value = false
  }
}

const drop = () =>
  runIfConfirmed(async () => {
    await tables.drop(table.tableId)
    open.value = false
    emit('deleted')
  })

const dropInSteps = () =>
  runIfConfirmed(async () => {
    const trace = await stepRequests.dropTable(table.tableId)
    open.value = false
    await router.push({ name: 'live', query: { trace } })
  })
</script>

<template>
  <ModalDialog v-model:open="open" :title="t('data.deleteTable.title', { table: table.name })">
    <div class="drop stack gap-3">
      <template v-if="preview">
        <p>{{ t('data.deleteTable.lead', { table: `${table.schema}.${table.name}` }) }}</p>
        <DefinitionTable :definitions />
        <TextField
          v-if="holdsKeys"
          ref="nameField"
          v-model="typedName"
          :label="t('data.deleteTable.typeName', { table: table.name })"
          mono
          @keydown.enter="drop"
        />
      </template>
      <LoadingNote v-else-if="!error" :text="t('data.deleteTable.looking')" />
      <ErrorCard v-if="error" :error>
        <ActionButton v-if="!preview" @click="loadPreview">{{ t('action.retry') }}</ActionButton>
      </ErrorCard>
    </div>
    <template #footer>
      <ActionButton @click="open = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton v-if="session.capabilities.control" :disabled="!isConfirmed || isDropping" @click="dropInSteps">{{
        t('data.deleteTable.inSteps')
      }}</ActionButton>
      <ActionButton danger :disabled="!isConfirmed || isDropping" @click="drop">{{
        t('data.deleteTable.do')
      }}</ActionButton>
    </template>
  </ModalDialog>
</template>
