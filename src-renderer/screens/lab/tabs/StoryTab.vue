<script setup lang="ts">
import { ChevronDown, ChevronRight } from '@lucide/vue'
import { computed, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { runAction } from '#renderer/services/commands/run-command'
import { translateText } from '#renderer/services/messages/translate-text'
import { useLabStore } from '#renderer/services/stores/lab-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import type { ListedSentence } from '#renderer/ui/listed-sentence'
import SentenceList from '#renderer/ui/SentenceList.vue'
import type { LabBranch } from '#tools/lab/lab-view'
import { isTestRun, useLabMessages } from '../use-lab-messages'
import { foldStory } from './fold-story'

/** The tab that narrates a branch, and says whether it violates a rule. The slot follows its buttons. */
const { branch, event, until } = defineProps<{
  branch: LabBranch
  event: number
  /** The last event whose sentences are shown. With Infinity, the result of the branch follows them. */
  until: number
}>()
const emit = defineEmits<{ seek: [event: number] }>()

/** The number of sentences of a test that users read in one go. Any of its calls can be the cause. */
const MAX_UNFOLDED_TEST = 45

const { t } = useI18n()
const lab = useLabStore()
const { violationText } = useLabMessages()
const story = computed(() => branch.story ?? [])
/** Whether a user's test has failed. Without its code, the Lab can neither shorten the run nor look for the cause. */
const isTest = computed(() => branch.violation?.check === 'application')
const isLong = computed(
  () =>
    branch.violation !== undefined &&
    !isTest.value &&
    story.value.filter(({ step }) => step !== undefined).length < branch.actions.length,
)
const isShrinking = computed(() => lab.view?.search?.opened !== undefined && !lab.view.search.isDone)
const isWhole = computed(() => until === Infinity && branch.state === 'done')
const hasFinished = computed(() => branch.actions.some(({ text }) => text === 'finish'))

/** A test is abridged, and so is a run that is too long to list all its actions. */
const abridgedStory = computed(() =>
  isLong.value || (isTest.value && story.value.length > MAX_UNFOLDED_TEST) ? foldStory(story.value) : story.value,
)
const showsAll = ref(false)
const listedSentences = computed(() =>
  (showsAll.value ? story.value : abridgedStory.value).filter((each) => each.event <= until),
)
const sentences = computed(() =>
  listedSentences.value.map(
    ({ event: sentenceEvent, step, text, pending, broken, isReason = false }): ListedSentence => ({
      text: translateText(t, pending !== undefined && until < (pending.until ?? Infinity) ? pending.text : text),
      position: sentenceEvent,
      number: step === undefined ? undefined : t('lab.step', { step }),
      isAlarm: broken !== undefined,
      isReason,
      detail: broken === 'unexplained' && branch.violation !== undefined ? violationText(branch.violation) : undefined,
      hint: t('lab.cursor', { event: sentenceEvent }),
    }),
  ),
)
/** Whether to offer shrinking. It must not replace a running search, or the offer of a shorter run. */
const canShrink = computed(() => lab.view?.search === undefined && (isLong.value || lab.view?.isFinding !== true))
const shrinkRun = () => runAction(t('lab.shorten'), () => lab.shrink(branch.name))
const runFinalCheck = () => runAction(t('lab.finish'), () => lab.act(['finish'], { event: branch.lastEvent }))

const root = useTemplateRef<HTMLElement>('root')
watch(
  () => event,
  () => [...(root.value?.querySelectorAll('ol [aria-current]') ?? [])].at(-1)?.scrollIntoView({ block: 'nearest' }),
  { flush: 'post' },
)

function goToSentence(sentenceEvent: number, index: number): void {
  const regionId = listedSentences.value[index]?.regionId
  emit('seek', sentenceEvent)
  if (regionId !== undefined && regionId !== lab.region?.regionId) lab.showRegion(regionId)
}
</script>

<template>
  <div ref="root" class="story-tab column shrinkable-height">
    <p v-if="isLong" class="long row rigid gap-2 spread quiet">
      {{ t(isShrinking ? 'lab.beingShortened' : 'lab.isLong') }}
      <ActionButton v-if="canShrink" primary @click="shrinkRun">{{ t('lab.shorten') }}</ActionButton>
    </p>
    <button
      v-if="abridgedStory.length < story.length"
      type="button"
      class="fold row rigid gap-2 quiet"
      :aria-expanded="showsAll"
      @click="showsAll = !showsAll"
    >
      <component :is="showsAll ? ChevronDown : ChevronRight" :size="14" aria-hidden="true" />
      {{ t(showsAll ? 'lab.fold' : 'lab.unfold') }}
    </button>
    <SentenceList :sentences :position="event" :label="t('lab.tab.story')" @seek="goToSentence">
      <template v-if="isWhole && branch.cause">
        <ActionButton
          class="result"
          :title="t('lab.causeText')"
          :disabled="branch.cause?.event === undefined"
          @click="emit('seek', branch.cause?.event ?? event)"
          >{{ t(branch.cause?.event === undefined ? 'lab.findingCause' : 'lab.goToCause') }}</ActionButton
        >
        <ActionButton v-if="canShrink && !isLong" @click="shrinkRun">{{ t('lab.shorten') }}</ActionButton>
      </template>
      <p v-else-if="isWhole && !branch.violation && isTestRun(branch)" class="result full-width quiet">
        {{ t('application.unknownResult') }}
      </p>
      <template v-else-if="isWhole && !branch.violation">
        <p class="result full-width quiet">{{ t(hasFinished ? 'lab.allHold' : 'lab.noneFound') }}</p>
        <ActionButton v-if="!hasFinished" @click="runFinalCheck">{{ t('lab.finish') }}</ActionButton>
      </template>
      <slot />
    </SentenceList>
  </div>
</template>

<style scoped>
p.result {
  margin-top: 8px;
}

.fold {
  height: 28px;
  padding-left: 9px;
}

.fold:hover {
  color: var(--color-text);
}

.story-tab :deep(.reason .sentence) {
  font-weight: 550;
}

/* The same height with and without its button. */
.long {
  height: 40px;
}
</style>
