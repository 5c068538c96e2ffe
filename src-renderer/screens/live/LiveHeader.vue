<script setup lang="ts">
import { computed, onActivated, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useOwnRequestRoute } from '#renderer/parts/requests/own-request'
import StepButtons from '#renderer/parts/steps/StepButtons.vue'
import StepHeader from '#renderer/parts/steps/StepHeader.vue'
import { findCommand } from '#renderer/services/commands/command-registry'
import { formatBinding } from '#renderer/services/commands/key-binding'
import { keyBindingsOf } from '#renderer/services/commands/keyboard'
import { onMac } from '#renderer/services/commands/platform'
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
const { canStep, hasVectors } = defineProps<{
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
 * The step buttons. "Next step" needs refocusing, because the button that started the request is gone, and it is itself
 * disabled during each step.
 */
const buttons = useTemplateRef<{ focusNext(): void }>('buttons')
const hasNextButton = computed(() => !lesson.onLive || !live.isNow)
function focusNext(): void {
  if (canStep && document.activeElement === document.body) buttons.value?.focusNext()
}
// The button appears only once the region is known.
watch([() => canStep, buttons, hasNextButton], focusNext, { flush: 'post' })
onActivated(focusNext)
// The request form keeps the focus until it is removed, so refocus only after the next paint.
watch(useOwnRequestRoute().kind, () => afterPaint(focusNext))

/** Starts a new request. Ignores the second click of a double click on "Finish", which was in this place. */
function beginRequest({ detail: clicks }: MouseEvent): void {
  if (clicks > 1) return
  if (hasVectors) emit('write')
  else emit('own')
}
</script>

<template>
  <StepHeader
    :class="{ 'in-lesson': lesson.onLive && live.isNow }"
    :headline="headline || t('regions.loadingRegion')"
    :has-steps="hasSteps || breakpointText !== undefined"
  >
    <template #about>
      <p v-if="breakpointText" class="breakpoint medium">{{ breakpointText }}</p>
      <p v-else>
        <span v-if="!live.isNow && !live.isFollowing" class="age">{{ t('live.ago', { time: age }) }}</span>{{ about }}
      </p>
    </template>
    <template v-if="hasSteps || breakpointText" #default>
      <StepButtons
        ref="buttons"
        :can-go-back="live.canGoBack"
        :can-go-on="canStep"
        :is-secondary="Boolean(breakpointText)"
        :without-next="!hasNextButton"
        @back="live.move(-1)"
        @next="emit('step')"
      />
      <ActionButton v-if="!live.isNow" class="last" large @click="live.show(undefined)">{{
        t('live.toNow')
      }}</ActionButton>
      <ActionButton v-else-if="breakpointText" large primary @click="emit('finish')">
        {{ t('tracing.resume') }}<kbd>{{ resumeKey }}</kbd>
      </ActionButton>
      <ActionButton v-else-if="!lesson.onLive && isOver" class="last" large primary @click="beginRequest">{{
        t('tracing.own.title')
      }}</ActionButton>
      <ActionButton v-else-if="!lesson.onLive" class="last" large :disabled="!canStep" @click="emit('finish')">{{
        t('live.finish')
      }}</ActionButton>
    </template>
    <template v-else #default>
      <StepButtons v-if="live.canGoBack" can-go-back :can-go-on="false" without-next @back="live.move(-1)" />
      <template v-if="!lesson.onLive">
        <ActionButton v-if="lastVote" large @click="live.show(lastVote.id)">{{ t('live.watchVote') }}</ActionButton>
        <ActionButton v-else-if="hasVectors" large @click="emit('search')">{{ t('indexState.search') }}</ActionButton>
        <ActionButton v-else large @click="emit('own')">{{ t('tracing.own.title') }}</ActionButton>
        <ActionButton large primary @click="emit('write')">{{ t('learn.write') }}</ActionButton>
      </template>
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

/* A lesson leaves only "Back" here, which needs no line of its own. */
@media (min-width: 600px) {
  header.in-lesson {
    align-items: flex-start;
    min-height: 70px;
    padding-bottom: 4px;
  }

  header.in-lesson :deep(.say) {
    flex-basis: 0;
  }

  header.in-lesson :deep(button) {
    margin-top: 10px;
  }
}

@media (max-width: 599px), (max-height: 479px) {
  /* The lesson has its own words and button, and needs the room. */
  header.in-lesson :deep(:is(.say p, .buttons)) {
    display: none;
  }
}

/* The buttons move to the next line together. */
@media (min-width: 600px) {
  header:not(.steps) :deep(.buttons) {
    display: flex;
    flex-wrap: wrap;
    gap: inherit;
  }
}

/* Keeps "Next step" in place when the request ends. */
.last {
  min-width: min(146px, 30vw);
}

header .say .breakpoint {
  color: var(--color-done-by-person);
}

.age {
  margin-right: 8px;
  padding: 2px 9px;
  border-radius: 10px;
  background: var(--color-accent);
  color: var(--color-on-accent);
  font-size: var(--text-small);
  font-weight: 600;
}
</style>
