<script setup lang="ts">
import { ChevronLeft } from '@lucide/vue'
import { computed, nextTick, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { nextStepCommand } from '../../services/commands/command'
import { provideCommands } from '../../services/commands/command-registry'
import ActionButton from '../../ui/ActionButton.vue'
import StepHeader from '../stage/StepHeader.vue'
import type { SearchMoment } from './search-moments'
import type { WatchWords } from './watch-words'

/** The headline of a step of a search, and the buttons that lead to the others. */
const { moments, words } = defineProps<{
  moments: readonly SearchMoment[]
  words: WatchWords
  /** Another button of the screen is the main one. */
  isSecondary?: boolean
}>()
const at = defineModel<number>({ required: true })

const { t } = useI18n()
const answerAt = computed(() => moments.length - 2)
const headline = computed(() =>
  moments
    .slice(at.value, at.value + 1)
    .map((moment) => words.tell(moment)[0])
    .join(''),
)

const back = useTemplateRef<{ readonly $el: HTMLElement }>('back')
const next = useTemplateRef<{ readonly $el: HTMLElement }>('next')
/** A button that becomes disabled would lose the keyboard's focus. */
async function go(to: number): Promise<void> {
  at.value = to
  await nextTick()
  if (to > answerAt.value) back.value?.$el.focus({ preventScroll: true })
  else if (to === 0 || to === answerAt.value) next.value?.$el.focus({ preventScroll: true })
}

provideCommands([
  {
    ...nextStepCommand,
    title: () => t('live.next'),
    unavailable: () => (at.value <= answerAt.value ? undefined : words.say('lastStep')),
    run: () => void (at.value += 1),
  },
])
</script>

<template>
  <StepHeader :headline has-steps>
    <template #about>
      <p>{{ words.about(at + 1, moments.length) }}</p>
    </template>
    <ActionButton ref="back" large :disabled="at === 0" @click="go(at - 1)">
      <ChevronLeft :size="15" aria-hidden="true" />{{ t('live.back') }}
    </ActionButton>
    <ActionButton ref="next" large :primary="!isSecondary" :disabled="at > answerAt" @click="go(at + 1)">
      {{ t('live.next') }}<kbd>F10</kbd>
    </ActionButton>
    <ActionButton large :disabled="at >= answerAt" @click="go(answerAt)">{{ t('live.finish') }}</ActionButton>
  </StepHeader>
</template>
