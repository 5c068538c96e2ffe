<script setup lang="ts">
import { Columns3, FileUp, KeyRound, Waypoints } from '@lucide/vue'
import { watchDebounced } from '@vueuse/core'
import { computed, onMounted, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRouter, useRoute } from 'vue-router'
import { MAX_REPLICAS } from '#database/model/rows/table-description'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useOwnRequestRoute } from '#renderer/parts/requests/own-request'
import { isReplicated, useTableDraftStore } from '#renderer/parts/requests/table-draft-store'
import { hiddenFieldProblems, problemsByPath } from '#renderer/parts/tables/draft-problems'
import EngineCards from '#renderer/parts/tables/EngineCards.vue'
import RegionFields from '#renderer/parts/tables/RegionFields.vue'
import { useReplicaCounts } from '#renderer/parts/tables/use-replica-counts'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CopyButton from '#renderer/ui/CopyButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import ChoiceCards from '#renderer/ui/fields/ChoiceCards.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { useInView } from '#renderer/ui/in-view'
import { useDataRoute } from '../data-route'
import { useReadOnlyReason } from '../use-read-only-reason'
import ColumnsEditor from './ColumnsEditor.vue'
import JobProgress from './JobProgress.vue'
import VectorFields from './VectorFields.vue'

/** The form that creates a table of any kind. Only the name is required. */
const emit = defineEmits<{ created: [tableId: number]; fromFile: []; cancel: [] }>()

const { t } = useI18n()
const router = useRouter()
const store = useTableDraftStore()
const jobs = useTableJobsStore()
const tables = useTablesStore()
const session = useSessionStore()
const own = useOwnRequestRoute()
const replicas = useReplicaCounts(store.form)
const name = useTemplateRef<InstanceType<typeof TextField>>('name')
const isInView = useInView()
const route = useRoute()
const { updateQuery } = useDataRoute()
/** The job is in the address, so that a user who returns gets its progress or its table, and not the form again. */
const job = computed(() => jobs.jobsById.get(String(route.query['job'])))

const isSql = computed(() => store.form.kind === 'sql')
const hasVectors = computed(() => store.form.kind === 'vectors')
const icons = { keyValue: KeyRound, sql: Columns3, vectors: Waypoints }
const kindChoices = computed(() =>
  (['keyValue', 'sql', 'vectors'] as const).map((value) => ({
    value,
    icon: icons[value],
    name: t(`newTable.kind.${value}`),
    text: t(`newTable.kindHint.${value}`),
  })),
)
const readOnlyReason = useReadOnlyReason()
const problemLookup = computed(() => problemsByPath(t, store.problems))
/** Returns the error message of a field. An empty name is not reported before the user has typed. */
const problemOf = (path: string) => (path === 'name' && !store.isTouched ? undefined : problemLookup.value(path))
const hiddenProblems = computed(() =>
  hiddenFieldProblems(t, store.problems, (path) => /^(name|schema|replicas|partitions|columns(\..*)?)$/.test(path)),
)
const schemaOptions = computed(() => {
  const names = tables.schemas?.filter(({ tenant }) => tenant === undefined).map(({ name }) => name) ?? []
  return [...new Set([store.form.schema, ...names])].map((value) => ({ value, label: value }))
})
const areMoreOptionsOpen = ref(false)
// Expand the further options if one of them has a problem.
watch(
  () => problemOf('schema') ?? problemOf('replicas'),
  (problem) => (areMoreOptionsOpen.value ||= problem !== undefined),
  { immediate: true },
)
const canStep = computed(() => session.capabilities.control && own.unavailableReason() === undefined)
const hasLowerCaseLetters = computed(() => store.form.name !== store.form.name.toUpperCase())
const error = computed(() => store.createError ?? store.error)

void store.check()
watchDebounced(
  () => store.description,
  () => void store.check(),
  { debounce: 150, maxWait: 600 },
)
onMounted(() => name.value?.focus())
// Wait until this screen is in view, because the user may have gone to another one meanwhile.
watch(
  [job, isInView],
  ([currentJob, isShown]) => {
    if (isShown && currentJob?.state === 'done' && currentJob.tableId !== undefined) emit('created', currentJob.tableId)
  },
  { immediate: true },
)

async function create(mode: 'create' | 'createInSteps'): Promise<void> {
  store.isTouched = true
  // Wait for the check of the latest input.
  await store.check()
  if (store.problems.length > 0 || store.preview?.requestJson === undefined) return
  if (store.isCreating || readOnlyReason.value !== undefined || (hasVectors.value && !store.hasValidDimension)) return
  const startedJob = await store.create(mode)
  if (startedJob === undefined) return
  await updateQuery({ job: startedJob.jobId })
  if (mode === 'createInSteps') await router.push({ path: '/live', query: { trace: startedJob.traceId } })
}
</script>

<template>
  <template v-if="job">
    <JobProgress :job />
    <ActionButton
      v-if="job.state === 'failed' || job.state === 'given-up'"
      class="again"
      @click="updateQuery({ job: undefined })"
      >{{ t(job.state === 'failed' ? 'action.retry' : 'data.newTable') }}</ActionButton
    >
  </template>
  <form v-else class="rigid stack" novalidate @submit.prevent="create('create')">
    <div class="heading row spread wrap gap-3">
      <h2 class="headline">{{ t('data.newTable') }}</h2>
      <ActionButton v-if="!readOnlyReason" @click="emit('fromFile')"
        ><FileUp :size="15" aria-hidden="true" />{{ t('data.fromFile.title') }}</ActionButton
      >
    </div>
    <section>
      <header>
        <h3>{{ t('newTable.form.name') }}</h3>
        <p class="small quiet">{{ t('newTable.about.name') }}</p>
      </header>
      <TextField
        ref="name"
        v-model="store.form.name"
        class="table-name"
        :label="t('newTable.form.name')"
        :placeholder="t('newTable.form.nameExample')"
        :error="problemOf('name')"
        required
        @update:model-value="store.isTouched = true"
      />
    </section>
    <section>
      <header>
        <h3>{{ t('newTable.kind.label') }}</h3>
        <p class="small quiet">{{ t('newTable.about.kind') }}</p>
      </header>
      <div class="fields stack gap-4 one-column">
        <ChoiceCards v-model="store.form.kind" :label="t('newTable.kind.label')" :choices="kindChoices" hides-label />
        <div v-if="isSql" class="fields stack gap-2 one-column">
          <ColumnsEditor v-model="store.form.columns" :problem-of />
          <p v-if="hasLowerCaseLetters" class="small quiet">{{ t('newTable.form.capitalsHint') }}</p>
        </div>
        <VectorFields v-else-if="hasVectors" />
      </div>
    </section>
    <section data-place="engines">
      <header>
        <h3>{{ t('newTable.form.engine') }}</h3>
        <p class="small quiet">{{ t('newTable.about.engine') }}</p>
      </header>
      <EngineCards v-model="store.form" :raft-replicas="replicas.raftCount.value" />
      <RouterLink
        v-if="$route.query['view'] === 'own-engine'"
        class="own-engine accent medium mt-2"
        to="/docs/use/write-an-engine.md"
        >{{ t('tour.ownEngine') }}</RouterLink
      >
    </section>
    <section>
      <header>
        <h3>{{ t('newTable.form.regions') }}</h3>
        <p class="small quiet">{{ t('newTable.about.regions') }}</p>
      </header>
      <RegionFields v-model="store.form" :replicas="replicas.plannedCount.value" :problem="problemOf('partitions')" />
    </section>
    <details :open="areMoreOptionsOpen" @toggle="areMoreOptionsOpen = ($event.target as HTMLDetailsElement).open">
      <summary class="medium quiet">{{ t(hasVectors ? 'newTable.form.moreOfVectors' : 'newTable.form.more') }}</summary>
      <div class="more stack gap-3">
        <SelectField
          v-model="store.form.schema"
          :label="t('newTable.form.schema')"
          :options="schemaOptions"
          :error="problemOf('schema')"
        />
        <NumberField
          v-if="isReplicated(store.form)"
          v-model="store.form.replicas"
          :label="t('newTable.form.replicas')"
          :hint="t('newTable.form.replicasHint', { usual: replicas.usual.value })"
          :error="problemOf('replicas')"
          :min="1"
          :max="MAX_REPLICAS"
        />
        <template v-if="!hasVectors">
          <CheckField
            v-model="store.form.isTransactional"
            class="wide all-columns"
            :label="t('newTable.form.transactional')"
            :hint="t('newTable.form.transactionalHint')"
          />
          <div v-if="areMoreOptionsOpen && store.preview?.requestJson" class="wide shrinkable all-columns">
            <p class="row gap-2 small quiet">
              {{ t('newTable.preview.request') }}
              <CopyButton
                :text="store.preview.requestJson"
                :label="t('action.copy')"
                :done-label="t('action.copied')"
              />
            </p>
            <pre class="canvas mono scroll small copyable" tabindex="0" :aria-label="t('newTable.preview.request')">{{
              store.preview.requestJson
            }}</pre>
          </div>
        </template>
      </div>
    </details>
    <footer class="stack gap-2">
      <p v-for="problem in hiddenProblems" :key="problem" class="error alarm">{{ problem }}</p>
      <ErrorCard v-if="error" :error />
      <div class="row wrap gap-2">
        <ActionButton large primary :disabled="readOnlyReason !== undefined || store.isCreating" type="submit">{{
          t('newTable.form.create')
        }}</ActionButton>
        <ActionButton v-if="canStep" large :disabled="store.isCreating" @click="create('createInSteps')">{{
          t('newTable.form.createInSteps')
        }}</ActionButton>
        <ActionButton large quiet @click="(store.reset(), emit('cancel'))">{{ t('action.cancel') }}</ActionButton>
        <span v-if="readOnlyReason" class="quiet">{{ readOnlyReason }}</span>
      </div>
    </footer>
  </form>
</template>

<style scoped>
/* The form's buttons cover its bottom. */
[data-place] {
  scroll-margin-bottom: 96px;
}

.own-engine {
  grid-column: -2;
}

form {
  container: form / inline-size;
  grid-template-columns: minmax(0, 1fr);
  max-width: 940px;
}

.heading {
  padding-bottom: var(--space-4);
}

section,
details {
  padding: var(--space-5) 0;
  border-top: 1px solid var(--color-line);
}

section {
  display: grid;
  grid-template-columns: 168px minmax(0, 1fr);
  gap: var(--space-2) var(--space-6);
}

/* The fields need the whole width. */
@container form (max-width: 780px) {
  section {
    grid-template-columns: minmax(0, 1fr);
  }
}

header p {
  line-height: 18px;
}

form :deep(.control) {
  min-height: 32px;
  border-radius: 8px;
}

.table-name {
  align-content: start;
  max-width: 360px;
}

/* The heading says the same. */
.table-name :deep(label) {
  position: absolute;
  clip-path: inset(50%);
}

.table-name :deep(input) {
  height: 36px;
  padding: 0 11px;
  border-radius: 8px;
}

summary {
  width: fit-content;
  cursor: pointer;
}

.more {
  grid-template-columns: repeat(2, minmax(0, 1fr));
  padding-top: var(--space-3);
}

pre {
  max-height: 260px;
  padding: var(--space-3);
  line-height: 18px;
}

/* The buttons stay in view while a long form scrolls. */
footer {
  position: sticky;
  bottom: 0;
  margin: 0 -4px;
  padding: var(--space-3) 4px var(--space-4);
  background: var(--color-surface);
}

.again {
  margin-top: var(--space-4);
}
</style>
