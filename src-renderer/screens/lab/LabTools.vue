<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { nodeNameOf, shortNodeName } from '#database/model/node-number'
import FaultToolbar from '#renderer/parts/steps/FaultToolbar.vue'
import { runAction } from '#renderer/services/commands/run-command'
import { isRunningIn, leaderIn } from '#renderer/services/live/scene'
import { SLOW_DISK_MS } from '#renderer/services/store-faults'
import { useLabStore } from '#renderer/services/stores/lab-store'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { RegionFrame } from './region-timeline'
import { useLabMessages } from './use-lab-messages'

/** The toolbar of faults for a recorded run. Each tool starts a branch at the cursor. */
const { scene } = defineProps<{ scene: RegionFrame & { readonly storeIds: readonly number[] } }>()
const isSplitting = defineModel<boolean>('splitting', { required: true })

const { t } = useI18n()
const lab = useLabStore()
const { actionLabel } = useLabMessages()
const fork = (label: string, ...actions: readonly string[]) => void runAction(label, () => lab.act(actions))

const stores = computed(() =>
  scene.storeIds.map((storeId) => ({
    storeId,
    name: shortNodeName(storeId),
    isRunning: isRunningIn(scene, storeId),
    isLeader: leaderIn(scene)?.storeId === storeId,
  })),
)

function diskItem(storeId: number): MenuItem {
  const isSlow = scene.slowDisks.some(({ nodeId }) => nodeId === storeId)
  const label = t(isSlow ? 'live.tool.diskNormal' : 'live.tool.diskSlow', {
    store: shortNodeName(storeId),
    delay: SLOW_DISK_MS,
  })
  const speed = isSlow ? 'sound' : `slow ${SLOW_DISK_MS}`
  return { id: String(storeId), label, run: () => fork(label, `disk ${nodeNameOf(storeId)} ${speed}`) }
}

/** The actions that end the faults at the cursor. There are no needless ones, because challenges count them. */
const repairs = computed(() => {
  const { cutLinks, delayedLinks, slowDisks, brokenDisks = [], nodes } = scene
  return [
    ...(cutLinks.length + delayedLinks.length > 0 ? ['reconnect'] : []),
    ...new Set([...slowDisks, ...brokenDisks].map(({ nodeId }) => `disk ${nodeNameOf(nodeId)} sound`)),
    ...[...nodes]
      .filter(([, state]) => state !== 'running' && state !== 'starting')
      .map(([nodeId, state]) => `${state === 'paused' ? 'resume' : 'start'} ${nodeNameOf(nodeId)}`),
  ]
})

/** The actions at the cursor. Leaving one out forks one event earlier, so such an event must exist. */
const omissions = computed((): readonly MenuItem[] => {
  const { actions = [], firstEvent = 0 } = lab.branch ?? {}
  return actions
    .filter(({ event }) => event === lab.position.event && event > firstEvent)
    .map(({ text }, index) => ({
      id: String(index),
      label: actionLabel(text),
      run: () => fork(t('lab.leaveOut'), `without ${text}`),
    }))
})
</script>

<template>
  <FaultToolbar
    v-model:splitting="isSplitting"
    :stores
    :disk-item
    :needs-repair="repairs.length > 0"
    @kill="fork(t('live.tool.kill'), `kill ${nodeNameOf($event)}`)"
    @isolate="fork(t('live.tool.split'), `disconnect ${nodeNameOf($event)}`)"
    @repair="fork(t('live.tool.repairAll'), ...repairs)"
  >
    <DropdownMenu
      :label="t('lab.leaveOut')"
      :items="omissions"
      :disabled="omissions.length === 0"
      :title="omissions.length === 0 ? t('lab.leaveOutHint') : undefined"
      >{{ t('lab.leaveOut') }}</DropdownMenu
    >
  </FaultToolbar>
</template>
