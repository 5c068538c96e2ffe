<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import SelectField from '#renderer/ui/fields/SelectField.vue'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { formatCount, formatDurationMs } from '#renderer/ui/format'
import ModalDialog from '#renderer/ui/overlays/ModalDialog.vue'
import { allNodes } from './cluster-picture'
import { allLinks, isDisconnectedEitherWay, isDelayedEitherWay } from './links'
import { useClusterPicture } from './use-cluster-picture'

/** The dialog that disconnects, delays or repairs the link between two nodes. The URL names the link: `link=20001-20002`. */
const picture = useClusterPicture()

/** The maximum delay of a link. It must match src-main/database/cluster/cluster-host.ts. */
const MAX_DELAY_MS = 60_000

const { t, locale } = useI18n()
const route = useRoute()
const router = useRouter()
const session = useSessionStore()
const control = useNodeControlStore()

const linkInRoute = computed(() => {
  const parameter = route.query['link']
  const [, first, second] = /^(\d{1,15})(?:-(\d{1,15}))?$/.exec(typeof parameter === 'string' ? parameter : '') ?? []
  return first === undefined
    ? undefined
    : { first: Number(first), second: second === undefined ? undefined : Number(second) }
})
const isOpen = computed({
  get: () => linkInRoute.value !== undefined && session.capabilities.control,
  set: (open) => {
    if (!open) close()
  },
})

const firstNodeId = ref<number>()
const secondNodeId = ref<number>()
const way = ref<'both' | 'forth' | 'back'>('both')
const delayMs = ref<number>()
const wasDelaySubmitted = ref(false)
const unsavedInput = useUnsavedInput(() => delayMs.value, isOpen)
const nodes = computed(() => allNodes(picture.value))
const nameOf = (nodeId: number | undefined) => nodes.value.find((node) => node.nodeId === nodeId)?.mark ?? ''

watch(
  linkInRoute,
  (link) => {
    if (link === undefined) return
    firstNodeId.value = link.first
    secondNodeId.value = link.second ?? nodes.value.find(({ nodeId }) => nodeId !== link.first)?.nodeId
    way.value = 'both'
    delayMs.value = undefined
    wasDelaySubmitted.value = false
  },
  { immediate: true },
)

const options = computed(() => nodes.value.map(({ nodeId, mark }) => ({ value: nodeId, label: mark })))
const ends = computed(() =>
  firstNodeId.value === undefined || secondNodeId.value === undefined || firstNodeId.value === secondNodeId.value
    ? undefined
    : ([firstNodeId.value, secondNodeId.value] as const),
)
const link = computed(() =>
  ends.value ? allLinks(ends.value, session.view?.cutLinks ?? [], session.view?.delayedLinks ?? [])[0] : undefined,
)
const endNames = computed(() => ({ from: nameOf(firstNodeId.value), to: nameOf(secondNodeId.value) }))
const stateMessage = computed(() => {
  if (link.value === undefined) return ''
  const { isCutForth, isCutBack } = link.value
  if (isCutForth && isCutBack) return t('cluster.link.isCutBoth')
  const { from, to } = endNames.value
  if (isCutForth) return t('cluster.link.isCutOneWay', { from, to })
  if (isCutBack) return t('cluster.link.isCutOneWay', { from: to, to: from })
  return isDelayedEitherWay(link.value) ? '' : t('cluster.link.isWhole')
})

const delayMessages = computed(() => {
  const { delayForthMs = 0, delayBackMs = 0 } = link.value ?? {}
  const { from, to } = endNames.value
  const directionDelays = [
    { from, to, ms: delayForthMs },
    { from: to, to: from, ms: delayBackMs },
  ]
  return directionDelays
    .filter(({ ms }) => ms > 0)
    .map(({ ms, ...ends }) => t('cluster.link.isLate', { ...ends, delay: formatDurationMs(ms, locale.value) }))
})
const isDelayValid = computed(() => {
  const ms = delayMs.value
  return ms !== undefined && ms > 0 && ms <= MAX_DELAY_MS
})
const delayError = computed(() => {
  const showsError = wasDelaySubmitted.value || delayMs.value !== undefined
  return showsError && !isDelayValid.value
    ? t('cluster.link.wrongDelay', { most: formatCount(MAX_DELAY_MS, locale.value) })
    : undefined
})

function close(): void {
  void router.replace({ path: route.path, query: { ...route.query, link: undefined } })
}

const directedEnds = () => (way.value === 'back' && ends.value ? ([ends.value[1], ends.value[0]] as const) : ends.value)

function applyDelay(ms: number): void {
  const linkEnds = directedEnds()
  if (linkEnds === undefined) return
  void control.setLinkDelay(ms, ...linkEnds, ms === 0 || way.value === 'both' ? 'both' : 'one-way')
  unsavedInput.markSaved()
  close()
}

function submitDelay(): void {
  wasDelaySubmitted.value = true
  if (isDelayValid.value) applyDelay(delayMs.value ?? 0)
}

function changeLink(action: 'disconnectLink' | 'reconnectLink'): void {
  const linkEnds = directedEnds()
  if (linkEnds === undefined) return
  const [from, to] = linkEnds
  void control.runLinkAction(action, from, to, action === 'reconnectLink' || way.value === 'both' ? 'both' : 'one-way')
  close()
}
</script>

<template>
  <ModalDialog v-model:open="isOpen" :title="t('cluster.link.title')">
    <div class="ends stack gap-3">
      <SelectField v-model="firstNodeId" :label="t('cluster.link.one')" :options />
      <SelectField
        v-model="secondNodeId"
        :label="t('cluster.link.other')"
        :options
        :error="firstNodeId === secondNodeId ? t('cluster.link.sameEnds') : undefined"
      />
    </div>
    <fieldset class="stack gap-1">
      <legend class="quiet">{{ t('cluster.link.direction') }}</legend>
      <label v-for="each in ['both', 'forth', 'back'] as const" :key="each" class="row gap-2">
        <input v-model="way" type="radio" name="way" :value="each" /> {{ t(`cluster.link.${each}`, endNames) }}
      </label>
    </fieldset>
    <form class="delay stack gap-2" @submit.prevent="submitDelay">
      <NumberField
        v-model="delayMs"
        :label="t('cluster.link.delay')"
        :hint="t('cluster.link.delayHint')"
        :error="delayError"
        :min="1"
        :max="MAX_DELAY_MS"
        :step="50"
        unit="ms"
      />
      <ActionButton type="submit" :disabled="!link">{{ t('cluster.link.setDelay') }}</ActionButton>
      <ActionButton :disabled="!link || !isDelayedEitherWay(link)" @click="applyDelay(0)">{{
        t('cluster.link.clearDelay')
      }}</ActionButton>
    </form>
    <p v-if="stateMessage" class="state" :class="{ cut: link && isDisconnectedEitherWay(link) }">{{ stateMessage }}</p>
    <p v-for="text in delayMessages" :key="text" class="cut">{{ text }}</p>
    <p class="quiet">{{ t('cluster.link.note') }}</p>
    <template #footer>
      <ActionButton :disabled="!link || !isDisconnectedEitherWay(link)" @click="changeLink('reconnectLink')">
        {{ t('cluster.link.heal') }}
      </ActionButton>
      <ActionButton danger :disabled="!link" @click="changeLink('disconnectLink')">{{
        t('cluster.link.cut')
      }}</ActionButton>
    </template>
  </ModalDialog>
</template>

<style scoped>
.ends {
  grid-template-columns: repeat(2, minmax(0, 1fr));
}

fieldset {
  margin: var(--space-4) 0;
}

legend {
  margin-bottom: var(--space-1);
}

label {
  min-height: 24px;
}

input {
  margin: 0;
  accent-color: var(--color-accent);
}

.delay {
  grid-template-columns: minmax(0, 1fr) auto auto;
  align-items: start;
  margin-bottom: var(--space-4);
}

/* Align with the field, below its label. */
.delay > button {
  margin-top: 24px;
}

.cut {
  color: var(--color-done-by-person);
}
</style>
