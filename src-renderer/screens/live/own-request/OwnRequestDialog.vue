<script setup lang="ts">
import { computed, nextTick, ref, shallowRef, useId, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useRegionNames } from '#renderer/parts/regions/use-region-names'
import { ownRequestKinds, useOwnRequestRoute } from '#renderer/parts/requests/own-request'
import ColumnFields from '#renderer/parts/tables/ColumnFields.vue'
import DeleteTableDialog from '#renderer/parts/tables/DeleteTableDialog.vue'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import BytesField from '#renderer/ui/fields/BytesField.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import { submitOnEnter } from '#renderer/ui/fields/submit-on-enter'
import TextField from '#renderer/ui/fields/TextField.vue'
import { protectStoredInput } from '#renderer/ui/fields/unsaved-input'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import NewTableFields from './NewTableFields.vue'
import { useBankTable } from './use-bank-table'
import { useRegionTable } from './use-region-table'
import { useRowForm } from './use-row-form'
import { useTableForms } from './use-table-forms'
import { transferObstacle, useTransferForm } from './use-transfer-form'

/** A dialog for a custom request: write, read, delete or transfer in the shown region's table, or create or delete a table. */
const { tile, isEmpty } = defineProps<{
  /** The shown region, or undefined until it is known. */
  tile: RegionTile | undefined
  /** Whether the cluster has no regions. */
  isEmpty: boolean
}>()
const emit = defineEmits<{ sent: [traceId: string] }>()

const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const api = useApiClient()
const tracing = useTracingStore()
const dialogRoute = useOwnRequestRoute()
const ensureBankRegion = useBankTable()
const { titleOf } = useRegionNames()
const formId = useId()
const form = useTemplateRef<HTMLFormElement>('form')

const isOpen = computed({ get: () => dialogRoute.kind() !== undefined, set: () => void dialogRoute.close() })
const kind = computed({ get: () => dialogRoute.kind() ?? 'write', set: (newKind) => void dialogRoute.open(newKind) })
const kinds = computed(() => ownRequestKinds.map((value) => ({ value, label: t(`tracing.own.kind.${value}`) })))

const {
  table,
  error: tableError,
  load,
} = useRegionTable(
  () => tile,
  () => isOpen.value,
)
const isTableRequest = computed(() => kind.value === 'create' || kind.value === 'drop')
const tableForms = useTableForms(
  () => isOpen.value && isTableRequest.value,
  () => tile?.tableId,
)
const { newTableForm, tableIdToDelete, tableToConfirm } = tableForms
const canSend = computed(() => {
  if (isTableRequest.value) return kind.value === 'create' || tableIdToDelete.value !== ''
  return obstacle.value !== undefined || table.value !== undefined
})
/** The reason why this kind of request cannot be entered here, if any. */
const obstacle = computed(() => {
  if (isTableRequest.value) return undefined
  if (isEmpty) return 'empty'
  return kind.value === 'transfer' && table.value ? transferObstacle(table.value) : undefined
})
const rowForm = useRowForm(
  () => table.value,
  () => (kind.value === 'read' || kind.value === 'delete' ? kind.value : 'write'),
)
const { key, value, cells } = rowForm
const transfer = useTransferForm(() => (kind.value === 'transfer' && !obstacle.value ? table.value : undefined))
const { inputs, from, to } = transfer

const regionHint = computed(() => {
  const targetRegion = kind.value === 'transfer' || isTableRequest.value ? undefined : rowForm.targetRegion.value
  if (targetRegion !== undefined && targetRegion.regionId !== tile?.regionId) {
    return t('tracing.own.elsewhere', { region: titleOf(targetRegion) })
  }
  return tile && t('tracing.own.shown', { region: titleOf(tile) })
})

/**
 * The number of user edits, for tracking unsaved input. The fields keep their text while the dialog is closed, and
 * suggested values do not count.
 */
const editCount = ref(0)
const unsavedInput = protectStoredInput(() => editCount.value)

const isBusy = ref(false)
const error = shallowRef<SerializedSandboxError>()
watch([kind, isOpen], () => (error.value = undefined))

async function focus(selector: string): Promise<void> {
  await nextTick()
  form.value?.querySelector<HTMLElement>(selector)?.focus()
}
// Focus the first field again once the table has loaded, because the fields appear only then.
watch(
  [() => form.value, () => table.value?.regions[0]?.regionId],
  () => focus('.fields :is(input[type=text], textarea, select):not([data-format])'),
  {
    flush: 'post',
  },
)

/** Resumes paused requests, because the new one would have to wait for them. */
async function resumePausedRequests(): Promise<void> {
  if (tracing.pauses.length > 0) await api.tracing.continueAll.mutate()
}

/** Returns a function that sends the request, or undefined if a field is wrong. */
async function validate() {
  if (kind.value === 'create') return tableForms.check()
  return table.value && (await (kind.value === 'transfer' ? transfer.check() : rowForm.check(table.value)))
}

async function askToDelete(): Promise<void> {
  await resumePausedRequests()
  await dialogRoute.close()
  unsavedInput.markSaved()
  tableForms.askToDelete()
}

async function send(): Promise<void> {
  if (kind.value === 'drop') return askToDelete()
  const sender = await validate()
  if (sender === undefined) return focus('[aria-invalid]')
  // The user may have cancelled meanwhile.
  if (!isOpen.value) return
  await resumePausedRequests()
  const traceId = await sender()
  unsavedInput.markSaved()
  emit('sent', traceId)
}

async function openBank(): Promise<void> {
  await resumePausedRequests()
  const region = await ensureBankRegion()
  if (isOpen.value) await router.replace({ query: { view: route.query['view'], own: kind.value, region } })
}

async function submit(): Promise<void> {
  if (isBusy.value) return
  isBusy.value = true
  error.value = undefined
  try {
    await (obstacle.value ? openBank() : send())
  } catch (thrown) {
    error.value = toApiError(thrown)
  }
  isBusy.value = false
}
</script>

<template>
  <ModalDialog v-model:open="isOpen" :title="t('tracing.own.title')">
    <form
      :id="formId"
      ref="form"
      class="stack gap-3"
      @input="editCount += 1"
      @submit.prevent="submit"
      @keydown.enter.exact="submitOnEnter"
    >
      <SegmentedControl
        v-model="kind"
        class="wrap self-start"
        :label="t('tracing.own.request')"
        :options="kinds"
        @input.stop
      />
      <template v-if="obstacle">
        <p>{{ t(`tracing.own.obstacle.${obstacle}`, { table: tile?.tableName ?? '' }) }}</p>
        <p class="quiet">{{ t('tracing.own.aboutBank') }}</p>
      </template>
      <template v-else-if="isTableRequest">
        <p>{{ t(`tracing.own.about.${kind}`) }}</p>
        <NewTableFields v-if="kind === 'create'" v-model="newTableForm" />
        <p v-else-if="tableForms.options.value.length === 0">{{ t('tracing.own.obstacle.empty') }}</p>
        <SelectField
          v-else
          v-model="tableIdToDelete"
          :label="t('tracing.own.table')"
          :options="tableForms.options.value"
        />
      </template>
      <template v-else-if="table">
        <p>
          {{ t(`tracing.own.about.${kind}`) }}
          <template v-if="table.isTransactional && kind !== 'transfer'">{{ t('tracing.own.inTransaction') }}</template>
        </p>
        <div v-if="kind === 'transfer'" class="fields accounts stack gap-3">
          <TextField
            v-model="inputs.from"
            mono
            :label="t('tracing.own.from')"
            :hint="from.hint.value"
            :error="from.error.value"
          />
          <TextField
            v-model="inputs.to"
            mono
            :label="t('tracing.own.to')"
            :hint="to.hint.value"
            :error="to.error.value"
          />
          <TextField
            v-model="inputs.amount"
            mono
            :label="t('tracing.own.amount')"
            :error="transfer.amountError.value"
          />
        </div>
        <div v-else class="fields stack gap-3">
          <ColumnFields
            v-if="rowForm.columns.value"
            v-model="cells"
            :columns="rowForm.columns.value"
            :is-key-fixed="false"
            :wrong="rowForm.wrongColumn.value"
          />
          <template v-else>
            <BytesField v-model="key" :label="t('data.form.key')" :error="rowForm.keyError.value" required />
            <BytesField
              v-if="kind === 'write'"
              v-model="value"
              :label="t('data.value.label')"
              :error="rowForm.valueError.value"
              required
            />
          </template>
        </div>
        <p v-if="kind !== 'transfer'" class="quiet breaks" role="status">{{ regionHint }}</p>
      </template>
      <ErrorCard v-else-if="tableError" :error="tableError" :retry="load" />
      <LoadingNote v-else :text="t('regions.loadingRegion')" />
      <p v-if="tracing.pauses.length > 0 && !isBusy" class="quiet">{{ t('tracing.own.otherPaused') }}</p>
      <ErrorCard v-if="error" :error />
    </form>
    <template #footer>
      <ActionButton quiet @click="isOpen = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton primary type="submit" :form="formId" :aria-busy="isBusy" :disabled="!canSend">
        {{ obstacle ? t(isBusy ? 'tracing.own.openingBank' : 'tracing.own.openBank') : t(`tracing.own.send.${kind}`) }}
      </ActionButton>
    </template>
  </ModalDialog>
  <DeleteTableDialog v-if="tableToConfirm" open :table="tableToConfirm" @update:open="tableToConfirm = undefined" />
</template>

<style scoped>
form,
.fields {
  grid-template-columns: minmax(0, 1fr);
}

.accounts {
  grid-template-columns: repeat(auto-fit, minmax(140px, 1fr));
  align-items: start;
  /* Leaves room for the hints, which arrive later. */
  min-height: 70px;
}
</style>
