<script setup lang="ts">
import { Pause } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRoute } from 'vue-router'
import { stepPositionOf } from '#database/tracing/common/request-phases'
import { hasLostLeader } from '#database/tracing/common/request-steps'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useTableJobMessages } from '#renderer/screens/live/use-table-job-messages'
import { nextStepCommand, type PageCommand } from '#renderer/services/commands/command'
import { findCommand, provideCommands } from '#renderer/services/commands/command-registry'
import { describeError } from '#renderer/services/messages/describe-error'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { usePausedRequest } from './use-paused-request'

/**
 * The bar that shows on every screen what is paused, and lets the user resume it. It is hidden while the Live screen
 * shows the paused request itself.
 */
const { t } = useI18n()
const route = useRoute()
const tracing = useTracingStore()
const session = useSessionStore()
const lesson = useLessonStore()
const overview = useOverviewStore()
const { nameOf, requestText, stepText } = useLiveMessages()
const { aboutText } = useTableJobMessages()

const shouldTrackPauses = computed(() => {
  if (session.remote !== undefined) return false
  if (route.name !== 'live') return true
  const shownTraceId = route.query['trace']
  const { operation } = tracing.state?.traces.find(({ traceId }) => traceId === shownTraceId) ?? {}
  // In a cluster without regions, the Live screen can draw only the creation or deletion of a table.
  const canDraw = overview.overview?.tiles.length !== 0 || operation === 'CreateTable' || operation === 'DropTable'
  const isShownOnLive = canDraw && tracing.pauses.some(({ traceId }) => traceId === shownTraceId)
  return tracing.pauses.length > 0 && !isShownOnLive && lesson.onLive === undefined
})
const request = usePausedRequest(() => shouldTrackPauses.value)
const { traceId, moment, error } = request
const isShown = computed(() => shouldTrackPauses.value && (traceId.value !== undefined || tracing.pauses.length > 0))
/** Whether the bar offers "Next step". A lesson advances only with its own button. */
const hasSteps = computed(() => isShown.value && traceId.value !== undefined && lesson.onLive === undefined)

const requestLabel = computed(() => {
  if (moment.value === undefined) return undefined
  const { step, summary, stages, keeping = 'replicated' } = moment.value
  const name = aboutText(moment.value) ?? requestText(moment.value)
  const counted = step && stepPositionOf(step, summary.operation, keeping, request.region.value?.storeIds.length ?? 0)
  return counted && !hasLostLeader(stages) ? t('live.aboutStep', { request: name, ...counted }) : name
})

const sentence = computed(() => {
  if (error.value !== undefined) return describeError(t, error.value).what
  if (moment.value?.step !== undefined) return stepText(moment.value.step, moment.value)
  const [pause] = tracing.pauses
  if (pause === undefined) return t('frame.waiting')
  return traceId.value === undefined ? t('tracing.standsAt', { node: nameOf(pause.nodeId), stage: pause.stage }) : ''
})

const isFrozen = computed(() => tracing.state?.isFrozen === true || request.isStepping.value)
const liveRoute = computed(() => ({
  name: 'live',
  query: hasSteps.value ? { trace: traceId.value, region: request.followedRegionId.value } : {},
}))

const nextCommand: PageCommand = { ...nextStepCommand, title: () => t('live.next'), run: request.advance }
provideCommands([nextCommand], () => hasSteps.value)
/** Whether the shortcut runs this bar's command. A screen with its own steps takes priority. */
const ownsShortcut = computed(() => findCommand(nextCommand.id) === nextCommand)
</script>

<template>
  <section v-if="isShown" class="pause-bar row wrap rigid by-user" :aria-label="t('frame.pausedRequest')">
    <Pause class="rigid" :size="18" :stroke-width="2.5" aria-hidden="true" />
    <div class="words shrinkable">
      <p class="small one-line">{{ [requestLabel, isFrozen && t('frame.paused')].filter(Boolean).join(' · ') }}</p>
      <p class="step bold one-line" :title="sentence">{{ sentence }}</p>
    </div>
    <div class="row gap-2">
      <RouterLink v-if="traceId || lesson.onLive" class="medium nowrap" :to="liveRoute">{{
        t(lesson.onLive ? 'frame.toLesson' : 'frame.toLive')
      }}</RouterLink>
      <ActionButton v-if="hasSteps" primary :disabled="!request.isPaused.value" @click="request.advance">
        {{ t('live.next') }}<kbd v-if="ownsShortcut">F10</kbd>
      </ActionButton>
      <ActionButton v-if="!lesson.onLive" class="finish" @click="request.finish">{{ t('live.finish') }}</ActionButton>
    </div>
  </section>
</template>

<style scoped>
.pause-bar {
  gap: var(--space-2) var(--space-3);
  min-height: 56px;
  padding: var(--space-2) var(--space-4) var(--space-2) var(--space-6);
  background: var(--color-done-by-person-surface);
}

.words {
  flex: 1 1 220px;
}

.step {
  color: var(--color-text);
}

a {
  margin-right: var(--space-2);
}

a:hover {
  text-decoration: underline;
}

.pause-bar .finish:not(:hover) {
  background: var(--color-surface);
}
</style>
