<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useApiClient } from '#renderer/services/connection/api-client'
import { translateText } from '#renderer/services/messages/translate-text'
import { notice } from '#renderer/services/notice'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import AddStoreButton from '../nodes/AddStoreButton.vue'
import ChangeButtons from './ChangeButtons.vue'
import { useRegionChangeStore } from './region-change-store'
import type { ReplicaAction } from './use-change-menu'

/** The dialog that moves, adds or removes a replica of a region, or transfers its leadership. */
const {
  detail,
  action,
  suggested = {},
} = defineProps<{
  detail: RegionDetail
  action: ReplicaAction | undefined
  /** The stores that are preselected when the dialog opens. */
  suggested?: { readonly from?: number | undefined; readonly to?: number | undefined }
}>()
const open = defineModel<boolean>('open', { required: true })

const { t } = useI18n()
const client = useApiClient()
const overview = useOverviewStore()
const session = useSessionStore()
const regionChanges = useRegionChangeStore()

/** The action shown. It keeps its last value, so that the dialog does not change while it closes. */
const shownAction = computed<ReplicaAction>((previousAction) => action ?? previousAction ?? 'move')
const regionId = computed(() => detail.row.regionId)
const present = computed(() => detail.replicas.map(({ storeId }) => storeId))
const followerStoreIds = computed(() => present.value.filter((storeId) => storeId !== detail.row.leaderStoreId))
const freeStoreIds = computed(() =>
  overview
    .storesLike(present.value)
    .map(({ storeId }) => storeId)
    .filter((storeId) => !present.value.includes(storeId)),
)
const needsSource = computed(() => shownAction.value === 'move' || shownAction.value === 'remove')
const needsTarget = computed(() => shownAction.value !== 'remove')
const targetStoreIds = computed(() => (shownAction.value === 'lead' ? followerStoreIds.value : freeStoreIds.value))
const hasNoTarget = computed(() => needsTarget.value && targetStoreIds.value.length === 0)

const from = ref<number>()
const to = ref<number>()
const force = ref(false)
useUnsavedInput(() => [from.value, to.value], open)
watch(
  [open, targetStoreIds],
  ([isOpen], [wasOpen]) => {
    if (!isOpen) return
    if (!wasOpen) force.value = false
    // Prefer a follower, because clients do not notice when one moves.
    if (!wasOpen) from.value = suggested.from ?? followerStoreIds.value.at(-1) ?? present.value[0]
    if (!wasOpen || !targetStoreIds.value.includes(to.value ?? 0)) to.value = suggested.to ?? targetStoreIds.value[0]
  },
  { immediate: true },
)

const optionsOf = (storeIds: readonly number[]) =>
  storeIds.map((storeId) => ({ value: storeId, label: overview.storeName(storeId) }))
const move = computed(() => ({
  regionId: regionId.value,
  ...(needsSource.value && { from: from.value }),
  ...(needsTarget.value && shownAction.value !== 'lead' && { to: to.value }),
}))
const consequence = computed(() => {
  const count = present.value.length - Number('from' in move.value) + Number('to' in move.value)
  return t(`regions.change.${shownAction.value}.text`, { count, majority: Math.floor(count / 2) + 1 })
})

function transferLeader(nodeId: number): Promise<void> {
  const input = { regionId: regionId.value, storeId: nodeId, force: force.value }
  return regionChanges.attempt(t('regions.change.failed.lead'), async (forceOption) => {
    const warnings = await client.regions.transfer.mutate({ ...input, ...forceOption })
    const done = t('regions.change.lead.doneText', { store: overview.storeName(nodeId), region: input.regionId })
    const isProblem = warnings.length > 0
    notice.value = {
      kind: 'reason',
      isProblem,
      title: t(isProblem ? 'regions.change.lead.unchecked' : 'regions.change.lead.done'),
      text: isProblem ? t('sentences', { first: done, second: translateText(t, warnings) }) : done,
    }
    void overview.load()
  })
}

function confirmInSteps(): void {
  open.value = false
  const failureTitle = t(`regions.change.failed.${shownAction.value}`)
  void regionChanges.step(
    failureTitle,
    shownAction.value === 'lead'
      ? { kind: 'leader', regionId: regionId.value, storeId: to.value ?? 0 }
      : { kind: 'move', ...move.value },
  )
}

function confirm(): void {
  if (hasNoTarget.value) return
  open.value = false
  if (shownAction.value === 'lead') {
    void transferLeader(to.value ?? 0)
    return
  }
  const input = move.value
  void regionChanges.begin(t(`regions.change.failed.${shownAction.value}`), (forceOption) =>
    client.regions.move.mutate({ ...input, ...forceOption }),
  )
}
</script>

<template>
  <ModalDialog v-model:open="open" :title="t(`regions.change.${shownAction}.title`, { region: regionId })">
    <form v-if="!hasNoTarget" @submit.prevent="confirm">
      <SelectField v-if="needsSource" v-model="from" :label="t('regions.change.from')" :options="optionsOf(present)" />
      <SelectField
        v-if="needsTarget"
        v-model="to"
        :label="t(shownAction === 'lead' ? 'regions.change.leader' : 'regions.change.to')"
        :options="optionsOf(targetStoreIds)"
      />
      <p>{{ consequence }}</p>
      <p v-if="shownAction === 'move' && session.remote">{{ t('regions.change.move.twoJobs') }}</p>
      <p v-if="shownAction === 'add' && !session.capabilities.ownNodes">{{ t('regions.change.add.stay') }}</p>
      <CheckField
        v-if="shownAction === 'lead' && session.remote"
        v-model="force"
        :label="t('regions.change.lead.force')"
        :hint="t('regions.change.lead.forceHint')"
      />
    </form>
    <p v-else>{{ t('regions.change.noFreeStore') }}</p>
    <template #footer>
      <template v-if="hasNoTarget">
        <ActionButton @click="open = false">{{ t('action.cancel') }}</ActionButton>
        <AddStoreButton />
      </template>
      <ChangeButtons
        v-else
        :confirm-label="t(`regions.change.${shownAction}.confirm`)"
        @cancel="open = false"
        @confirm="confirm"
        @step="confirmInSteps"
      />
    </template>
  </ModalDialog>
</template>

<style scoped src="./change-form.css"></style>
