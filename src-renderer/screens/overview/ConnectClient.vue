<script setup lang="ts">
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { shellJoin } from '#base/strings/shell-words'
import { PROGRAM } from '#locales/text'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { onWebsite } from '#renderer/services/commands/platform'
import { useApiQuery } from '#renderer/services/connection/queries'
import { programCommand } from '#renderer/services/messages/translate-text'
import { useSessionStore } from '#renderer/services/stores/session-store'
import CopyButton from '#renderer/ui/CopyButton.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import { pythonExample } from './python-example'

/** Shows how another program reaches the cluster. */
const { addresses } = defineProps<{
  /** The `host:port` of each coordinator. */
  addresses: readonly string[]
}>()

const { t } = useI18n()
const session = useSessionStore()

const clients = ['terminal', 'python', 'java', 'addresses'] as const
const selectedClient = ref<(typeof clients)[number]>('terminal')
const options = computed(() => clients.map((value) => ({ value, label: t(`overview.connect.${value}`) })))

const isPython = computed(() => selectedClient.value === 'python')
const tree = useApiQuery('tables.tree', {
  isEnabled: () => isPython.value,
  // Other programs create tables, too. Listing those of a remote cluster costs too much to repeat.
  pollMs: () => (session.remote ? undefined : 3_000),
})
const tables = computed(() =>
  (tree.data.value ?? [])
    .flatMap((schema) => schema.tables)
    .filter(({ rowFormat }) => rowFormat === 'key-value')
    .map(({ tableId, schema, name }) => ({ value: tableId, label: `${schema}.${name}` })),
)
const chosenId = ref<number>()
/** Only its details say that a table is transactional, so the tables are tried in turn. */
const unsuitableIds = reactive(new Set<number>())
const defaultTable = computed(() => tables.value.find(({ value }) => !unsuitableIds.has(value)))
const tableId = computed({
  get: () => (tables.value.find(({ value }) => value === chosenId.value) ?? defaultTable.value)?.value,
  set: (value) => (chosenId.value = value),
})
const detail = useApiQuery('tables.detail', {
  input: () => (isPython.value && tableId.value !== undefined ? { tableId: tableId.value } : undefined),
})
watch(detail.data, (loaded) => {
  if (loaded !== undefined && loaded.rawPrefixes === undefined) unsuitableIds.add(loaded.table.tableId)
})
const prefixes = computed(() => detail.data.value?.rawPrefixes)
const error = computed(() => tree.error.value ?? detail.error.value)
const hasLoaded = computed(() => (tableId.value === undefined ? tree.data.value : detail.data.value) !== undefined)

/** The code snippet for the chosen client, split at the places where a line may break. */
const snippetParts = computed(() => {
  const addressList = addresses.join(',')
  // The addresses that a remote cluster announces may lead nowhere from here.
  const route = session.view?.remote?.commandOptions ?? ['--coordinators', addressList]
  const snippetByClient = {
    terminal: `${programCommand.value ?? PROGRAM} status ${shellJoin(route)}`,
    python: pythonExample(addressList, prefixes.value ?? []),
    java: `new MetaServiceClient("${addressList}")`,
    addresses: addressList,
  }
  const snippet = snippetByClient[selectedClient.value]
  // A program has its own lines.
  return isPython.value ? [snippet] : snippet.split(/(?<=[, ])/)
})
</script>

<template>
  <section class="connect stack gap-2" :aria-label="t('overview.connect.title')">
    <h3 class="heavy">{{ t('overview.connect.title') }}</h3>
    <p v-if="onWebsite()" class="quiet">{{ t('overview.connect.inTab') }}</p>
    <template v-else>
      <p class="quiet">{{ t(session.remote ? 'overview.connect.remote' : 'overview.connect.own') }}</p>
      <SegmentedControl v-model="selectedClient" class="self-start" :label="t('overview.connect.title')" :options />
      <SelectField
        v-if="isPython && tableId !== undefined"
        v-model="tableId"
        :label="t('overview.connect.table')"
        :hint="t('overview.connect.prefix')"
        :options="tables"
      />
      <template v-if="isPython && !prefixes">
        <ErrorCard v-if="error" :error />
        <p v-else-if="hasLoaded" class="quiet">{{ t('overview.connect.noTable') }}</p>
      </template>
      <div v-else class="code canvas row wrap">
        <code class="mono small copyable" :class="{ 'program scroll': isPython }" :tabindex="isPython ? 0 : undefined">
          <span v-for="(part, at) in snippetParts" :key="at" class="breaks">{{ part }}</span>
        </code>
        <CopyButton :text="snippetParts.join('')" :label="t('action.copy')" :done-label="t('action.copied')" />
      </div>
    </template>
  </section>
</template>

<style scoped>
.connect {
  grid-template-columns: minmax(0, 1fr);
  margin-top: var(--space-6);
}

h3 {
  font-size: var(--text-large);
  line-height: 24px;
}

p {
  font-size: 12.5px;
  line-height: 18px;
}

.code {
  justify-content: end;
  padding: 4px 4px 4px 12px;
  border-radius: 10px;
}

code {
  flex: 1 1 240px;
  padding: 6px 0;
}

code span {
  display: inline-block;
  max-width: 100%;
  white-space: pre-wrap;
}

/* Python's indentation has a meaning, so its lines do not wrap. */
.program {
  min-width: 0;
}

.program span {
  max-width: none;
  white-space: pre;
}
</style>
