<script setup lang="ts">
// The dialog that creates a cluster: its size, its raw engine, and where its data is kept.

import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import FolderField from '#renderer/parts/frame/FolderField.vue'
import { useClusterCloseWarning } from '#renderer/services/cluster-close-warning'
import { onWebsite } from '#renderer/services/commands/platform'
import { useSystemStore } from '#renderer/services/stores/system-store'
import { useWorkspacesStore } from '#renderer/services/stores/workspaces-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import ChoiceCards from '#renderer/ui/fields/ChoiceCards.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import {
  validateClusterForm,
  defaultClusterForm,
  MAX_COORDINATORS,
  MAX_STORES,
  clusterLocations,
  clusterSizes,
  toleratedFailures,
  toOpenRequest,
  topologyOf,
  type ClusterFormProblem,
} from './cluster-form'

const { t } = useI18n()
const system = useSystemStore()
const workspaces = useWorkspacesStore()
const closeWarning = useClusterCloseWarning()
const router = useRouter()

const open = defineModel<boolean>('open', { required: true })
const engines = computed(() => system.info?.engines ?? [])
const form = reactive(defaultClusterForm())
watch(open, (isOpen) => isOpen && Object.assign(form, defaultClusterForm(engines.value[0]?.name)))
const unsavedInput = useUnsavedInput(() => form, open)
// The dialog can open before the list of engines has loaded, so set the default engine when it arrives.
watch(engines, ([firstEngine], previousEngines) => {
  if (firstEngine === undefined || previousEngines.length > 0) return
  form.engine = firstEngine.name
  unsavedInput.markSaved()
})
/** Whether the folder field was visited or the form submitted. Only then is an empty folder reported. */
const isFolderTouched = ref(false)

const problems = computed(() => validateClusterForm(form, engines.value))
const request = computed(() => toOpenRequest(form, engines.value))
const topology = computed(() => topologyOf(form))

const describeProblem = (problem: ClusterFormProblem | undefined) =>
  problem === undefined
    ? undefined
    : t(`newCluster.problem.${problem}`, { coordinators: MAX_COORDINATORS, stores: MAX_STORES })

const directoryError = computed(() =>
  problems.value.directory === 'directoryEmpty' && !isFolderTouched.value
    ? undefined
    : describeProblem(problems.value.directory),
)

const sizeChoices = computed(() =>
  clusterSizes.map((value) => ({
    value,
    name: t(`newCluster.size.${value}.name`),
    text: t(`newCluster.size.${value}.text`),
  })),
)
const engineChoices = computed(() =>
  engines.value.map(({ name: value, error }) => ({
    value,
    name: t(`rawEngine.${value}.name`),
    text: t(`newCluster.engineMeaning.${value}`),
    disabledReason: error === null ? undefined : t('newCluster.problem.engine'),
  })),
)
const browserStorageText = computed(() =>
  system.info?.notKept === undefined
    ? t('newCluster.place.inTab')
    : t('overview.sentence', { text: t('error.known.BROWSER_DATA_NOT_KEPT.what') }),
)
const locationChoices = computed(() =>
  clusterLocations
    .filter((value) => value !== 'directory' || !onWebsite())
    .map((value) => ({
      value,
      name: t(`newCluster.place.${value}.name`),
      text: value === 'new' && onWebsite() ? browserStorageText.value : t(`newCluster.place.${value}.text`),
    })),
)

/** A sentence on how many failures the cluster tolerates. It is empty while the numbers are invalid. */
const faultToleranceText = computed(() => {
  const { coordinators, stores } = topology.value
  if (coordinators === undefined || stores === undefined) return ''
  if (problems.value.coordinators !== undefined || problems.value.stores !== undefined) return ''
  return t('newCluster.meaning', {
    coordinators: t('newCluster.coordinatorCount', coordinators),
    stores: t('newCluster.storeCount', stores),
    tolerated: toleratedFailures(coordinators),
  })
})

function submit(): void {
  isFolderTouched.value = true
  if (request.value === undefined) return
  open.value = false
  void workspaces.open(request.value)
  form.name = ''
  void router.push('/learn')
}

/** Submits the form on Enter, which browsers do only for forms with a submit button. */
function submitOnEnter(event: KeyboardEvent): void {
  if (!(event.target instanceof HTMLInputElement) || event.isComposing) return
  event.preventDefault()
  submit()
}
</script>

<template>
  <ModalDialog v-model:open="open" :title="t('newCluster.title')" wide outlasts-cluster>
    <form
      class="stack gap-4"
      :aria-label="t('newCluster.title')"
      novalidate
      @submit.prevent
      @keydown.enter="submitOnEnter"
    >
      <ChoiceCards v-model="form.size" :label="t('newCluster.size.label')" :choices="sizeChoices" />
      <div v-if="form.size === 'custom'" class="counts stack gap-3">
        <NumberField
          v-model="form.coordinators"
          :label="t('newCluster.coordinators')"
          :min="1"
          :max="MAX_COORDINATORS"
          :error="describeProblem(problems.coordinators)"
          :hint="t('newCluster.coordinatorsHint', { most: MAX_COORDINATORS })"
        />
        <NumberField
          v-model="form.stores"
          :label="t('newCluster.stores')"
          :min="1"
          :max="MAX_STORES"
          :error="describeProblem(problems.stores)"
          :hint="t('newCluster.storesHint', { most: MAX_STORES })"
        />
      </div>
      <ChoiceCards
        v-if="engineChoices.length > 1"
        v-model="form.engine"
        :label="t('newCluster.engine')"
        :choices="engineChoices"
      />
      <p v-if="form.engine === 'memory' && form.place !== 'ephemeral' && !onWebsite()" class="small quiet">
        {{ t('newCluster.memoryNote') }}
      </p>
      <ChoiceCards v-model="form.place" :label="t('newCluster.folder')" :choices="locationChoices" />
      <TextField
        v-if="form.place === 'new'"
        v-model="form.name"
        :label="t('newCluster.name')"
        :hint="onWebsite() ? undefined : t('newCluster.nameHint')"
        :error="describeProblem(problems.name)"
        placeholder="cluster-1"
      />
      <FolderField
        v-if="form.place === 'directory'"
        v-model="form.directory"
        required
        :label="t('newCluster.chosenFolder')"
        :hint="t('newCluster.chosenFolderHint')"
        :error="directoryError"
        @focusout="isFolderTouched = true"
      />
      <p v-if="closeWarning" class="small quiet">{{ closeWarning }}</p>
    </form>
    <template #footer>
      <span class="meaning small quiet">{{ faultToleranceText }}</span>
      <ActionButton @click="open = false">{{ t('action.cancel') }}</ActionButton>
      <ActionButton primary :disabled="request === undefined" @click="submit">
        {{ t('newCluster.create') }}
      </ActionButton>
    </template>
  </ModalDialog>
</template>

<style scoped>
form {
  padding: var(--space-3) var(--space-4) var(--space-4);
  container: form / inline-size;
}

.counts {
  grid-template-columns: repeat(2, minmax(0, 1fr));
}
</style>
