<script setup lang="ts">
// This bar leads the user through the design document. It stays below each screen that the tour opens.

import { ChevronLeft, ChevronRight, Code, X } from '@lucide/vue'
import { computed, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink, useRouter } from 'vue-router'
import { designStatements } from '#app/browser/common/design-statements'
import { useLiveStore } from '#renderer/services/live/live-store'
import { describeError } from '#renderer/services/messages/describe-error'
import { TOUR_ADDRESS, useTourStore } from '#renderer/services/stores/tour-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import IconButton from '#renderer/ui/IconButton.vue'
import StatementCode from './StatementCode.vue'
import { usePointer } from './use-pointer'
import { useTourPlaces } from './use-tour-places'

const { t } = useI18n()
const router = useRouter()
const tour = useTourStore()
const tracing = useTracingStore()
const { isPreparing, error } = useTourPlaces()
const count = designStatements.length
const number = computed(() => tour.statement?.number ?? 0)

const readyPlace = computed(() => (isPreparing.value ? undefined : tour.statement?.place))
const pointed = usePointer(() => (error.value === undefined ? readyPlace.value : undefined))
watch(pointed, (element) => element && tour.statement && tour.markSeen(tour.statement))

const nextText = computed(() => t(number.value === count ? 'tour.finish' : 'tour.next'))
function next(): void {
  if (number.value === count) void router.push(TOUR_ADDRESS)
  tour.show(number.value + 1)
}

// Enter leads through the whole tour, even past a screen that focuses a field of its own.
const nextButton = useTemplateRef<{ readonly $el: HTMLElement }>('nextButton')
watch(readyPlace, () => readyPlace.value && nextButton.value?.$el.focus(), { flush: 'post' })
// When a flow ends, "Next step" is disabled and loses the focus.
const live = useLiveStore()
watch(
  () => live.shown?.trigger?.kind === 'result',
  (hasEnded) => hasEnded && document.activeElement?.matches('body, main, :disabled') && nextButton.value?.$el.focus(),
  { flush: 'post' },
)
</script>

<template>
  <section v-if="tour.statement" class="tour-bar row wrap rigid" :aria-label="t('tour.title')" :aria-busy="isPreparing">
    <div class="words shrinkable" aria-live="polite">
      <p class="bold">{{ t(`tour.statement.${tour.statement.id}.says`) }}</p>
      <p v-if="error" class="alarm" role="alert">{{ describeError(t, error).why }}</p>
      <p v-else class="quiet">{{ t(isPreparing ? 'tour.preparing' : `tour.statement.${tour.statement.id}.look`) }}</p>
    </div>
    <div class="controls stack gap-1">
      <div class="row gap-3 small">
        <RouterLink class="accent medium grow nowrap" :to="TOUR_ADDRESS">
          {{ t('tour.position', { number, count }) }}
        </RouterLink>
        <button v-if="readyPlace && !pointed" class="again accent medium" type="button" @click="tour.show(number)">
          {{ t(error ? 'action.retry' : 'tour.show') }}
        </button>
        <IconButton :icon="X" :label="t('tour.end')" @click="tour.end" />
      </div>
      <div class="row gap-2">
        <ActionButton @click="tour.showCode(tour.statement)">
          <Code :size="14" aria-hidden="true" />{{ t('tour.code') }}
        </ActionButton>
        <ActionButton :disabled="number === 1" :aria-label="t('tour.previous')" @click="tour.show(number - 1)">
          <ChevronLeft :size="14" aria-hidden="true" />
        </ActionButton>
        <ActionButton ref="nextButton" class="grow" :primary="tracing.pauses.length === 0" @click="next">
          {{ nextText }}<ChevronRight :size="14" aria-hidden="true" />
        </ActionButton>
      </div>
    </div>
  </section>
  <StatementCode v-if="tour.codeStatement" :statement="tour.codeStatement" @close="tour.codeStatement = undefined">
    <ActionButton v-if="tour.codeStatement === tour.statement" primary autofocus @click="next">{{
      nextText
    }}</ActionButton>
  </StatementCode>
</template>

<style scoped>
.tour-bar {
  gap: 0 var(--space-6);
  min-height: var(--tour-height);
  padding: var(--space-1) var(--space-4) var(--space-2) var(--space-6);
  border-top: 2px solid var(--color-accent);
}

.words {
  flex: 1 1 280px;
  line-height: 18px;
}

.words .bold {
  margin-bottom: 2px;
  font-size: 14px;
}

.controls {
  width: 280px;
}

.controls a,
.again {
  line-height: 24px;
}

:global([data-pointed]) {
  outline: 2px solid var(--color-accent) !important;
  outline-offset: 4px !important;
  scroll-margin: var(--space-4);
}

/* The boxes inside a store are close to each other. */
:global([data-part][data-pointed]) {
  outline-offset: 1px !important;
}

:global(:where([data-pointed])) {
  border-radius: var(--radius-large);
}
</style>
