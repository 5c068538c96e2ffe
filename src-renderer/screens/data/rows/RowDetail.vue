<script setup lang="ts">
import { Eye, Pencil, Trash2, X } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useStepRequests } from '#renderer/parts/requests/step-request'
import { isTransactionalKeyView, keyName } from '#renderer/parts/tables/key-ranges'
import { rawKey, useRowStore, type ShownRow } from '#renderer/parts/tables/row-store'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { runAction } from '#renderer/services/commands/run-command'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import ClusterIcon from '#renderer/ui/ClusterIcon.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatDateTime } from '#renderer/ui/format'
import IconButton from '#renderer/ui/IconButton.vue'
import { saveFile } from '#renderer/ui/save-file'
import ColumnValues from '../ColumnValues.vue'
import { safeFileName } from '../file-name'
import { usePendingChanges } from '../pending-changes'
import { useOpenOnLive } from '../use-open-on-live'
import ValueView from '../values/ValueView.vue'
import RowLocation from './RowLocation.vue'
import VersionList from './VersionList.vue'

/** Shows the selected row: its value, and where it is stored. */
defineProps<{
  regions: TableRegions
  regionId: number | undefined
  canWrite: boolean
}>()
const emit = defineEmits<{ edit: []; remove: []; close: [] }>()

const { t, locale } = useI18n()
const prepareLive = useOpenOnLive()
const pending = usePendingChanges()
const session = useSessionStore()
const rowStore = useRowStore()
const rowsStore = useRowsStore()
const stepRequests = useStepRequests()

/** The definition of the row's table, or undefined for a pair without columns. */
const table = computed(() => rowsStore.tables.get(rowStore.selectedRow?.row?.tableId ?? 0))
/** The start of the title, such as `id = `. The names of several key columns would leave no room for their values. */
const keyLabel = computed(() => {
  const [first, second] = table.value?.columns.filter(({ keyPosition }) => keyPosition !== undefined) ?? []
  return first === undefined || second !== undefined ? '' : `${first.name} = `
})
const valueDisplay = ref<'columns' | 'bytes'>('columns')
const valueDisplayOptions = computed(() =>
  (['columns', 'bytes'] as const).map((value) => ({ value, label: t(`data.column.${value}`) })),
)

// The file name is taken first, because the user may select another row while a long value loads.
async function saveValueToFile(): Promise<void> {
  const name = safeFileName(rowStore.selectedRow?.key.text ?? '')
  const value = await rowStore.loadFullValue()
  if (value !== undefined) saveFile(name, value)
}

/** Starts a request for this row, paused at its first stage, and opens it on the Live screen. */
async function watchRequest(title: string, run: (row: ShownRow) => Promise<string | undefined>): Promise<void> {
  const row = rowStore.selectedRow
  if (row === undefined) return
  const openOnLive = prepareLive()
  await runAction(title, async () => {
    const trace = await run(row)
    if (trace !== undefined) await openOnLive(trace)
  })
}

const startSteppedRead = ({ key }: ShownRow) => stepRequests.get(key.bytes)

async function startSteppedRewrite({ key }: ShownRow): Promise<string | undefined> {
  const value = await rowStore.loadFullValue()
  if (value === undefined) return undefined
  const trace = await stepRequests.replace(rawKey(key.bytes), value, value)
  // Without a trace, another client has changed the row, so load it again.
  if (trace === undefined) await rowStore.show(key.bytes)
  return trace
}
</script>

<template>
  <article v-if="rowStore.selectedRow">
    <header class="row gap-1">
      <h2 class="mono grow clipped" :title="rowStore.selectedRow.key.text">
        {{ keyLabel }}{{ keyName(rowStore.selectedRow.key) }}
      </h2>
      <template v-if="canWrite && rowStore.selectedRow.value">
        <IconButton :label="t('data.edit')" :icon="Pencil" :size="15" @click="emit('edit')" />
        <IconButton :label="t('data.delete', 1)" :icon="Trash2" :size="15" @click="emit('remove')" />
      </template>
      <IconButton :label="t('action.close')" :icon="X" :size="16" @click="emit('close')" />
    </header>
    <ErrorCard
      v-if="rowStore.error"
      :error="rowStore.error"
      :retry="() => rowStore.selectedRow && rowStore.show(rowStore.selectedRow.key.bytes)"
    />
    <template v-if="rowStore.selectedRow.value">
      <SegmentedControl
        v-if="table"
        v-model="valueDisplay"
        class="reading"
        :label="t('data.column.showAs')"
        :options="valueDisplayOptions"
      />
      <ColumnValues
        v-if="table && rowStore.selectedRow.row && valueDisplay === 'columns'"
        :row="rowStore.selectedRow.row"
        :table
        :is-loading="rowStore.isLoading"
        @load-whole="rowStore.loadFullValue()"
      />
      <ValueView
        v-else
        :bytes="rowStore.selectedRow.value"
        :value-bytes="rowStore.selectedRow.valueBytes"
        :is-loading="rowStore.isLoading"
        @load-whole="rowStore.loadFullValue()"
        @save="saveValueToFile"
      />
      <p v-if="rowStore.selectedRow.isLocked" class="quiet">
        {{ t('data.locked') }}
        <RouterLink class="accent" :to="`/data/${rowStore.selectedRow.key.tableId ?? 'all'}?view=locks`">{{
          t('data.showLocks')
        }}</RouterLink>
      </p>
      <p v-if="typeof rowStore.selectedRow.expiresAtMs === 'number'" class="quiet">
        {{ t('data.expires', { time: formatDateTime(rowStore.selectedRow.expiresAtMs, locale) }) }}
      </p>
      <div v-if="canWrite && session.capabilities.control" class="watch stack gap-2">
        <ActionButton @click="watchRequest(t('data.watchRead'), startSteppedRead)"
          ><Eye :size="15" aria-hidden="true" />{{ t('data.watchRead') }}</ActionButton
        >
        <ActionButton @click="watchRequest(t('data.watchWrite'), startSteppedRewrite)"
          ><ClusterIcon :size="15" aria-hidden="true" />{{ t('data.watchWrite') }}</ActionButton
        >
      </div>
    </template>
    <p v-else-if="pending.isSaving(rowStore.selectedRow.key)" class="quiet">{{ t('data.grid.saving') }}</p>
    <p v-else-if="!rowStore.isLoading && !rowStore.error" class="quiet">
      {{ t(isTransactionalKeyView(rowStore.selectedRow.key) ? 'data.notCommitted' : 'data.noSuchKey') }}
    </p>
    <VersionList v-if="isTransactionalKeyView(rowStore.selectedRow.key)" :key-view="rowStore.selectedRow.key" :table />
    <RowLocation :row="rowStore.selectedRow" :regions :region-id />
  </article>
  <ErrorCard v-else-if="rowStore.error" :error="rowStore.error" />
</template>

<style scoped>
header {
  min-height: 28px;
  margin-bottom: 14px;
}

h2 {
  font-size: 19px;
  font-weight: 650;
  line-height: 28px;
  text-overflow: ellipsis;
  white-space: pre;
}

.reading {
  margin-bottom: var(--space-2);
}

.watch {
  grid-template-columns: repeat(2, minmax(0, 1fr));
  padding-top: var(--space-3);
}

.watch > button {
  padding: 0 var(--space-1);
}

.quiet {
  padding-top: var(--space-2);
  font-size: var(--text-small);
}
</style>
