<script setup lang="ts">
import { computed, onActivated, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useOwnRequestRoute } from '#renderer/parts/requests/own-request'
import StepHeader from '#renderer/parts/steps/StepHeader.vue'
import { nextStepCommand } from '#renderer/services/commands/command'
import { findCommand } from '#renderer/services/commands/command-registry'
import { formatBinding } from '#renderer/services/commands/key-binding'
import { keyBindingsOf } from '#renderer/services/commands/keyboard'
import { onMac } from '#renderer/services/commands/platform'
import { runCommand } from '#renderer/services/commands/run-command'
import { useHostNowMs } from '#renderer/services/host-age'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { Moment } from '#renderer/services/live/moment'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { afterPaint } from '#renderer/ui/after-paint'
import { formatAge } from '#renderer/ui/format'

/** The title of the shown moment, and the buttons that lead to the next one. */
const { canStep, hasSteps, hasVectors } = defineProps<{
  readonly about: string
  readonly headline: string
  readonly hasSteps: boolean
  readonly canStep: boolean
  /** Whether the shown request has ended, so that the user can start another. */
  readonly isOver?: boolean
  /** The first moment of a vote that has just happened. */
  readonly lastVote: Moment | undefined
  readonly hasVectors?: boolean
}>()
const emit = defineEmits<{ step: []; finish: []; write: []; own: []; search: [] }>()

const { t, locale } = useI18n()
const live = useLiveStore()
const lesson = useLessonStore()
const nowMs = useHostNowMs()
const age = computed(() => formatAge(nowMs.value - (live.shown?.atMs ?? 0), locale.value))

const tracing = useTracingStore()
const overview = useOverviewStore()
/** Says where a breakpoint paused a request, preferably the shown one. Undefined in lessons, which have their own button. */
const breakpointText = computed(() => {
  const hits = tracing.pauses.filter(({ breakpointId }) => breakpointId !== undefined)
  const hit = hits.find(({ traceId }) => traceId === live.shown?.request?.summary.traceId) ?? hits[0]
  if (hit === undefined || !live.isNow || lesson.onLive !== undefined) return undefined
  const node = nodeLabel(hit.nodeId, overview.overview) ?? t('tracing.client')
  return t('tracing.atBreakpoint', { node, stage: hit.customName ?? hit.stage })
})
const resumeKey = computed(() => {
  const command = findCommand('tracing.run')
  const [keys] = command === undefined ? [] : keyBindingsOf(command)
  return keys === undefined ? '' : formatBinding(keys, onMac)
})

/**
 * The header. "Next step" needs refocusing, because the button that started the request is gone, and it is itself
 * disabled during each step.
 */
const header = useTemplateRef<{ focusNext(): void }>('header')
/** Whether "Next step" continues the lesson, as the button in its panel does. */
const isAtLesson = computed(() => lesson.onLive !== undefined && live.isAtPresentStep)
function focusNext(): void {
  if (canStep && !isAtLesson.value && document.activeElement === document.body) header.value?.focusNext()
}
// The button appears only once the region is known.
watch([() => canStep, header, isAtLesson], focusNext, { flush: 'post' })
onActivated(focusNext)
// The request form keeps the focus until it is removed, so refocus only after the next paint.
watch(useOwnRequestRoute().kind, () => afterPaint(focusNext))

/** Starts a new request. Ignores the second click of a double click on "Finish" or "Return to now", which was in this place. */
function beginRequest({ detail: clicks }: MouseEvent): void {
  if (clicks > 1) return
  if (hasVectors || !hasSteps) emit('write')
  else emit('own')
}

/** Finishes the request. Ignores the second click of a double click on the button that has started it. */
function finish({ detail: clicks }: MouseEvent): void {
  if (clicks < 2) emit('finish')
}
</script>

<template>
  <StepHeader
    ref="header"
    :class="{ 'in-lesson': isAtLesson }"
    :headline="headline || t('regions.loadingRegion')"
    :can-go-back="live.canGoBack"
    :can-go-on="isAtLesson ? lesson.onLive?.state === 'waiting' : canStep"
    :is-secondary="isAtLesson || Boolean(breakpointText)"
    @back="live.move(-1)"
    @next="isAtLesson ? runCommand(nextStepCommand.id) : emit('step')"
  >
    <template #about>
      <p v-if="breakpointText" class="breakpoint medium">{{ breakpointText }}</p>
      <p v-else>
        <span v-if="!live.isNow && !live.isFollowing" class="age">{{ t('live.ago', { time: age }) }}</span>{{ about }}
      </p>
    </template>
    <ActionButton v-if="!live.isNow || isAtLesson" :disabled="live.isNow" @click="live.show(undefined)">{{
      t('live.toNow')
    }}</ActionButton>
    <ActionButton v-else-if="breakpointText" primary @click="emit('finish')">
      {{ t('tracing.resume') }}<kbd>{{ resumeKey }}</kbd>
    </ActionButton>
    <ActionButton v-else-if="!hasSteps" primary @click="beginRequest">{{ t('learn.write') }}</ActionButton>
    <ActionButton v-else-if="isOver" primary @click="beginRequest">{{ t('tracing.own.title') }}</ActionButton>
    <ActionButton v-else :disabled="!canStep" @click="finish">{{ t('live.finish') }}</ActionButton>
    <template v-if="!hasSteps && !breakpointText && !lesson.onLive" #offer>
      <ActionButton v-if="lastVote" @click="live.show(lastVote.id)">{{ t('live.watchVote') }}</ActionButton>
      <ActionButton v-else-if="hasVectors" @click="emit('search')">{{ t('indexState.search') }}</ActionButton>
      <ActionButton v-else @click="emit('own')">{{ t('tracing.own.title') }}</ActionButton>
    </template>
  </StepHeader>
</template>

<style scoped>
/* The tour scrolls to its place, and asks for "Next step" there. */
.touring header {
  position: sticky;
  top: 0;
  z-index: 2;
  background: var(--color-surface);
}

@media (max-width: 599px), (max-height: 479px) {
  /* The lesson has its own words and button, and needs the room. */
  header.in-lesson :deep(:is(.about, .buttons)) {
    display: none;
  }

  header.in-lesson {
    grid-template-rows: auto;
  }
}

.breakpoint {
  color: var(--color-done-by-person);
}

.age {
  margin-right: 8px;
  padding: 0 9px;
  border-radius: 10px;
  background: var(--color-accent);
  color: var(--color-on-accent);
  font-size: var(--text-small);
  font-weight: 600;
}
</style>
