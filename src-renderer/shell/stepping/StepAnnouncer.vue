<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { stageId } from '#database/tracing/common/trace-order'
import { useLiveStore } from '#renderer/services/live/live-store'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { namingNodes, translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { usePausedOperation } from './paused-operation'
import { provideSteppingCommands } from './stepping-commands'

/** Reads each step to screen readers, and offers the commands to step on every screen. */
const { t } = useI18n()
const live = useLiveStore()
const overview = useOverviewStore()
const pause = usePausedOperation()
provideSteppingCommands()

const labelOf = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? t('tracing.client')
const namingT = namingNodes(t, () => ({ short: labelOf }))

const sentence = computed(() => {
  if (pause.value === undefined) return ''
  const { stage, nodeId, traceId, stageId: pausedId } = pause.value
  const locationText = t('tracing.standsAt', { node: labelOf(nodeId), stage })
  const stages = traceId === undefined ? undefined : live.requests.get(traceId)?.stages
  const event = stages?.find((each) => stageId(each) === pausedId)
  return event === undefined ? locationText : `${locationText} ${translateText(namingT, event.cause)}`
})
</script>

<template>
  <p class="unseen" aria-live="polite">{{ sentence }}</p>
</template>
