<script setup lang="ts">
import { ChevronRight } from '@lucide/vue'
import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import type { ConnectionColour } from '#app/session/connections/connection'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { nodeNamesOf } from '#database/model/node-names'
import ConnectionDot from '#renderer/parts/frame/ConnectionDot.vue'
import ReadOnlyMark from '#renderer/parts/frame/ReadOnlyMark.vue'
import ScreenFrame from '#renderer/parts/frame/ScreenFrame.vue'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { useClusterCloseWarning } from '#renderer/services/cluster-close-warning'
import { runAction } from '#renderer/services/commands/run-command'
import { toApiError } from '#renderer/services/connection/api-client'
import { useRemoteConnectionsStore } from '#renderer/services/stores/remote-connections-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import TextField from '#renderer/ui/fields/TextField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { onShownAgain } from '#renderer/ui/in-view'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import AddressRules from './AddressRules.vue'
import { draftOf, hostOf, lacksPort, settingsOf, withRule, findInvalidAddress } from './connection-draft'
import ConnectionTest from './ConnectionTest.vue'
import OpenFoldersDialog from './OpenFoldersDialog.vue'
import { useConnectionTest } from './use-connection-test'

/** Sets up and tests a remote cluster's connection: `/connect` for a new one, `/connect?connection=…` for a saved one. */
const { t } = useI18n()
const route = useRoute()
const router = useRouter()
const connections = useRemoteConnectionsStore()
const closeWarning = useClusterCloseWarning()

const connectionId = computed(() => {
  const id = route.query['connection']
  return typeof id === 'string' ? id : undefined
})
const saved = computed(() => connections.savedConnections?.find((each) => each.connectionId === connectionId.value))
const draft = reactive(draftOf(saved.value))
const unsavedInput = useUnsavedInput(() => draft)
const settings = computed(() => settingsOf(draft))
const isThroughSsh = computed(() => draft.route === 'ssh')
/** Whether the user has accepted that another cluster has replaced the known one. */
const isReplacementAccepted = ref(false)
const connectionTest = useConnectionTest(
  () => settings.value,
  () => (isReplacementAccepted.value ? undefined : saved.value?.connectionId),
)
const error = shallowRef<SerializedSandboxError>()
const isConnecting = ref(false)
const isChoosingFolders = ref(false)

void connections.load()
onShownAgain(connections.load)
// Refill the form when the saved connections have loaded, or when the user chooses another one.
watch(
  () => saved.value?.connectionId,
  () => {
    Object.assign(draft, draftOf(saved.value))
    unsavedInput.markSaved()
    isReplacementAccepted.value = false
    error.value = undefined
  },
)

const routes = computed(() =>
  (['direct', 'ssh'] as const).map((value) => ({ value, label: t(`connect.route.${value}`) })),
)
const connectionColours: readonly ConnectionColour[] = ['grey', 'red', 'orange', 'green', 'blue', 'violet']
const colourOptions = computed(() => connectionColours.map((value) => ({ value, label: t(`remote.colour.${value}`) })))
const savedItems = computed(() =>
  (connections.savedConnections ?? []).map(({ connectionId: id, name }) => ({
    id,
    label: name,
    run: () => void router.replace({ path: '/connect', query: { connection: id } }),
  })),
)
const invalidAddress = computed(() => findInvalidAddress(draft))
const namePlaceholder = computed(() => hostOf(draft.coordinators.trim().split(/[\s,;]+/)[0] ?? ''))

async function connect(): Promise<void> {
  if (settings.value === undefined || !connectionTest.canConnect.value || isConnecting.value) return
  isConnecting.value = true
  error.value = undefined
  try {
    const { connectionId: id } = await connections.save(settings.value, saved.value?.connectionId)
    unsavedInput.markSaved()
    if (await connections.open(id, isReplacementAccepted.value)) await router.replace('/overview')
    // These settings were saved before. The test of that connection offers to accept the other cluster.
    else if (connections.error?.code === 'CLUSTER_NOT_THE_SAME' && id !== connectionId.value)
      await router.replace({ path: '/connect', query: { connection: id } })
    else error.value = connections.error
  } catch (thrown) {
    error.value = toApiError(thrown)
  } finally {
    isConnecting.value = false
  }
}

async function removeConnection(): Promise<void> {
  const id = saved.value?.connectionId
  if (id === undefined) return
  if (await runAction(t('connect.remove'), () => connections.remove(id))) await router.replace('/connect')
}
</script>

<template>
  <ScreenFrame :title="t('screen.connect')" flush>
    <template #cluster><ReadOnlyMark /></template>
    <template #commands>
      <ActionButton quiet @click="isChoosingFolders = true">{{ t('openFolders.command') }}</ActionButton>
      <DropdownMenu v-if="savedItems.length > 0" :label="t('connect.saved')" :items="savedItems" />
      <!-- An X icon would look like the window's close button beside it. -->
      <ActionButton quiet @click="router.back()">{{ t('action.cancel') }}</ActionButton>
    </template>
    <div class="connect stack">
      <form class="stack shrinkable" @submit.prevent="connect">
        <header>
          <h2 class="headline">{{ t('connect.title') }}</h2>
          <p class="quiet">{{ t('connect.lead') }}</p>
        </header>
        <TextField v-model="draft.name" :label="t('connect.name')" :placeholder="namePlaceholder" />
        <div class="field stack">
          <span aria-hidden="true">{{ t('connect.route.label') }}</span>
          <SegmentedControl v-model="draft.route" class="wide" :label="t('connect.route.label')" :options="routes" />
        </div>
        <TextField
          v-if="isThroughSsh"
          v-model="draft.sshHost"
          mono
          :label="t('connect.sshHost')"
          :hint="t('connect.sshHint')"
          placeholder="bastion.example.com"
        />
        <TextField
          v-model="draft.coordinators"
          mono
          required
          :label="t('connect.coordinators')"
          :error="invalidAddress && t(`connect.wrong.${invalidAddress.part}`, { address: invalidAddress.address })"
          :hint="t(lacksPort(draft) ? 'connect.portHint' : 'connect.coordinatorsHint')"
          placeholder="10.0.0.5:22001"
        />
        <details>
          <summary class="row medium"><ChevronRight :size="14" aria-hidden="true" />{{ t('connect.more') }}</summary>
          <div class="more stack">
            <AddressRules v-model="draft.addressRules" />
            <NumberField
              v-model="draft.timeoutS"
              :label="t('connect.timeout')"
              :hint="t('connect.timeoutHint')"
              :min="1"
              unit="s"
            />
            <TextField
              v-model="draft.timeZone"
              :label="t('connect.timeZone')"
              :hint="t('connect.timeZoneHint')"
              placeholder="Asia/Shanghai"
            />
            <TextField
              v-model="draft.secretFile"
              mono
              :label="t('connect.secretFile')"
              :hint="t('connect.secretFileHint')"
            />
            <div class="field stack">
              <span aria-hidden="true">{{ t('connect.colour') }}</span>
              <SegmentedControl v-model="draft.colour" :label="t('connect.colour')" :options="colourOptions">
                <template #option="{ option }">
                  <ConnectionDot :colour="option.value" :title="option.label" /><span class="unseen">{{
                    option.label
                  }}</span>
                </template>
              </SegmentedControl>
            </div>
          </div>
        </details>
        <!-- Its nodes are not those of the open cluster, so they keep their ids. -->
        <ErrorCard v-if="error" :error :names="nodeNamesOf(undefined)" />
        <p v-if="closeWarning" class="closing quiet">{{ closeWarning }}</p>
        <footer class="flex gap-2 mt-2">
          <ActionButton large primary type="submit" :disabled="!connectionTest.canConnect.value || isConnecting">
            {{ t(isConnecting ? 'connect.connecting' : 'connect.connect') }}
          </ActionButton>
          <ActionButton v-if="settings && connectionTest.hasRun.value" large @click="connectionTest.run()">{{
            t('connect.testAgain')
          }}</ActionButton>
          <ActionButton v-if="saved" class="remove at-end" large quiet @click="removeConnection">{{
            t('connect.remove')
          }}</ActionButton>
        </footer>
      </form>
      <ConnectionTest
        :steps="connectionTest.steps.value"
        :error="connectionTest.error.value"
        :is-through-ssh
        :took-ms="connectionTest.tookMs.value"
        @rule="draft.addressRules = withRule(draft.addressRules, $event)"
        @accept="isReplacementAccepted = true"
        @own="router.push('/live')"
      />
    </div>
    <OpenFoldersDialog v-if="isChoosingFolders" v-model:open="isChoosingFolders" />
  </ScreenFrame>
</template>

<style scoped>
.connect {
  grid-template-columns: 460px minmax(0, 1fr);
  gap: 56px;
  padding: 20px 40px 40px 24px;
}

form {
  align-content: start;
  gap: 20px;
}

header p {
  margin: 4px 0 2px;
  line-height: 21px;
}

form :deep(.field) {
  gap: 6px;
}

form :deep(.field > label),
.field > span {
  color: var(--color-text);
  font-size: var(--text);
  font-weight: 600;
}

form :deep(.control) {
  height: 38px;
  padding: 0 12px;
  border-color: color-mix(in srgb, var(--color-line-strong) 70%, transparent);
  border-radius: 9px;
}

form :deep(.control.mono),
form :deep(.hint) {
  font-size: 12.5px;
}

.wide {
  display: grid;
  grid-template-columns: 1fr 1fr;
}

.wide :deep(label) {
  justify-content: center;
  height: 32px;
}

summary {
  gap: 6px;
  width: fit-content;
  color: var(--color-accent);
  list-style: none;
}

summary::-webkit-details-marker {
  display: none;
}

details[open] summary svg {
  transform: rotate(90deg);
}

.more {
  gap: 20px;
  padding-top: 20px;
}

.closing {
  margin-bottom: -12px;
}

@media (max-width: 1099px) {
  .connect {
    grid-template-columns: minmax(280px, 400px) minmax(0, 1fr);
    gap: 28px;
    padding-right: 24px;
  }
}

@media (max-width: 799px) {
  .connect {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
