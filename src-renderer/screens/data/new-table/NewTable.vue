<script setup lang="ts">
import { watchDebounced } from '@vueuse/core'
import { computed, onMounted, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from '../../../services/session-store'
import { useTableDraftStore } from '../../../services/table-draft-store'
import { useTableJobsStore } from '../../../services/table-jobs-store'
import ActionButton from '../../../ui/ActionButton.vue'
import CheckField from '../../../ui/CheckField.vue'
import CopyButton from '../../../ui/CopyButton.vue'
import ErrorCard from '../../../services/ErrorCard.vue'
import { useInView } from '../../../ui/in-view'
import SegmentedControl from '../../../ui/SegmentedControl.vue'
import TextField from '../../../ui/TextField.vue'
import TryColours from '../TryColours.vue'
import { otherProblems, problemsByPath } from './draft-problems'
import JobProgress from './JobProgress.vue'
import RegionsPreview from './RegionsPreview.vue'
import SqlTableFields from './SqlTableFields.vue'
import VectorFields from './VectorFields.vue'

/** A key-value table needs only a name. Columns are asked for if the user chooses an SQL table. */
const emit = defineEmits<{ created: [tableId: number]; cancel: [] }>()

const { t } = useI18n()
const store = useTableDraftStore()
const jobs = useTableJobsStore()
const session = useSessionStore()
const name = useTemplateRef<InstanceType<typeof TextField>>('name')
const isInView = useInView()
const jobId = ref('')
const job = computed(() => jobs.byId.get(jobId.value))

const isSql = computed(() => store.form.kind === 'sql')
const hasVectors = computed(() => store.form.kind === 'vectors')
const kinds = computed(() =>
  (['keyValue', 'sql', 'vectors'] as const).map((value) => ({ value, label: t(`newTable.kind.${value}`) })),
)
const refusal = computed(() => (session.view?.capabilities.write === true ? undefined : t('data.readOnly')))
const problems = computed(() => problemsByPath(t, store.problems))
/** Do not report an empty name too early. */
const problemOf = (path: string) => (path === 'name' && !store.isTouched ? undefined : problems.value(path))
const others = computed(() =>
  otherProblems(t, store.problems, (path) =>
    (isSql.value ? /^(name|schema|replicas|engine|columns|partitions)(\.|$)/ : /^name$/).test(path),
  ),
)
const nameHint = computed(() =>
  isSql.value && store.form.name !== store.form.name.toUpperCase() ? t('newTable.form.capitalsHint') : undefined,
)
const error = computed(() => store.createError ?? store.error)

void store.check()
watchDebounced(
  () => store.description,
  () => void store.check(),
  { debounce: 150, maxWait: 600 },
)
onMounted(() => name.value?.focus())
// The user may watch another screen meanwhile.
watch([job, isInView], ([now, isShown]) => {
  if (isShown && now?.state === 'done' && now.tableId !== undefined) emit('created', now.tableId)
})

async function create(): Promise<void> {
  store.isTouched = true
  // Wait for the check of the latest input.
  await store.check()
  if (store.preview?.requestJson === undefined || store.isCreating || refusal.value !== undefined) return
  if (hasVectors.value && !store.hasValidDimension) return
  jobId.value = (await store.create())?.jobId ?? ''
}
</script>

<template>
  <template v-if="job">
    <JobProgress :job />
    <ActionButton v-if="job.state === 'failed' || job.state === 'given-up'" class="again" @click="jobId = ''">{{
      t(job.state === 'failed' ? 'action.retry' : 'data.newTable')
    }}</ActionButton>
  </template>
  <form v-else :class="{ sql: isSql, vectors: hasVectors }" @submit.prevent="create">
    <div class="fields shrinkable">
      <h2 class="headline">{{ t('data.newTable') }}</h2>
      <SegmentedControl v-model="store.form.kind" :label="t('newTable.kind.label')" :options="kinds" />
      <div v-if="hasVectors && !refusal" class="example canvas row wrap gap-3">
        <p class="grow">{{ t('vectorData.coloursHint') }}</p>
        <TryColours />
      </div>
      <TextField
        ref="name"
        v-model="store.form.name"
        :label="t('newTable.form.name')"
        :error="problemOf('name')"
        :hint="nameHint"
        mono
        required
        @update:model-value="store.isTouched = true"
      />
      <SqlTableFields v-if="isSql" :problem-of />
      <VectorFields v-else-if="hasVectors" />
      <TextField
        v-else
        v-model="store.form.splitKeys"
        :label="t('newTable.form.splitKeys')"
        :hint="t('newTable.form.splitKeysHint')"
        placeholder="g m"
        mono
      />
      <CheckField
        v-if="!hasVectors"
        v-model="store.form.isTransactional"
        :label="t('newTable.form.transactional')"
        :hint="t('newTable.form.transactionalHint')"
      />
      <p v-for="problem in others" :key="problem" class="error alarm">{{ problem }}</p>
      <ErrorCard v-if="error" :error />
      <div class="row gap-2">
        <ActionButton primary :disabled="refusal !== undefined || store.isCreating" type="submit">{{
          t('newTable.form.create')
        }}</ActionButton>
        <ActionButton quiet @click="(store.reset(), emit('cancel'))">{{ t('action.cancel') }}</ActionButton>
        <span v-if="refusal" class="quiet">{{ refusal }}</span>
      </div>
    </div>
    <div v-if="isSql && store.preview" class="shrinkable">
      <RegionsPreview :preview="store.preview" />
      <details v-if="store.preview.requestJson">
        <summary class="quiet">{{ t('newTable.preview.request') }}</summary>
        <CopyButton :text="store.preview.requestJson" :label="t('action.copy')" :done-label="t('action.copied')" />
        <pre class="mono scroll small copyable" tabindex="0" :aria-label="t('newTable.preview.request')">{{
          store.preview.requestJson
        }}</pre>
      </details>
    </div>
  </form>
</template>

<style scoped>
form,
.fields {
  display: grid;
  align-content: start;
  gap: var(--space-5);
}

form {
  max-width: 440px;
  padding-bottom: var(--space-6);
}

form.vectors {
  max-width: 640px;
}

form.sql {
  grid-template-columns: minmax(380px, 2fr) minmax(280px, 1fr);
  gap: var(--space-8);
  max-width: 1200px;
}

@media (max-width: 1000px) {
  form.sql {
    grid-template-columns: minmax(0, 1fr);
  }
}

.segmented {
  justify-self: start;
}

.example {
  padding: var(--space-3) var(--space-4);
}

.example p {
  min-width: 200px;
}

.again {
  margin-top: var(--space-4);
}

details {
  padding-top: var(--space-4);
}

pre {
  max-height: 420px;
  line-height: 18px;
}
</style>
