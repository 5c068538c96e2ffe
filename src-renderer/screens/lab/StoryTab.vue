<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { LabBranch } from '../../../src-main/lab/lab-view'
import { runAction } from '../../services/commands/run-command'
import { useLabStore } from '../../services/lab-store'
import { textWords } from '../../services/text-words'
import ActionButton from '../../ui/ActionButton.vue'
import type { ListedSentence } from '../../ui/listed-sentence'
import SentenceList from '../../ui/SentenceList.vue'
import { useLabWords } from './use-lab-words'

/** What happened in a branch that breaks a rule. */
const { branch, event } = defineProps<{ branch: LabBranch; event: number }>()
const emit = defineEmits<{ seek: [event: number] }>()

const { t } = useI18n()
const lab = useLabStore()
const { violationText } = useLabWords()
const sentences = computed(() =>
  (branch.story ?? []).map(({ event: at, step, text, broken, isReason = false }): ListedSentence => ({
    text: textWords(t, text),
    position: at,
    number: step,
    isAlarm: broken !== undefined,
    isReason,
    detail: broken === 'unexplained' && branch.violation !== undefined ? violationText(branch.violation) : undefined,
    hint: t('lab.cursor', { event: at }),
  })),
)
const isLong = computed(
  () => sentences.value.filter(({ number }) => number !== undefined).length < branch.actions.length,
)
const isShortening = computed(() => lab.view?.search?.opened !== undefined && !lab.view.search.isDone)
/** Shortening would replace a running search, or the offer of a shorter run. */
const mayShorten = computed(() => lab.view?.search === undefined && (isLong.value || lab.view?.isFinding !== true))
const shorten = () => runAction(t('lab.shorten'), () => lab.shorten(branch.name))

function goToSentence(at: number, place: number): void {
  const regionId = branch.story?.[place]?.regionId
  emit('seek', at)
  if (regionId !== undefined && regionId !== lab.region?.regionId) lab.showRegion(regionId)
}
</script>

<template>
  <div class="story-tab column">
    <p v-if="isLong" class="long row rigid gap-2 spread quiet">
      {{ t(isShortening ? 'lab.beingShortened' : 'lab.isLong') }}
      <ActionButton v-if="mayShorten" primary @click="shorten">{{ t('lab.shorten') }}</ActionButton>
    </p>
    <SentenceList :sentences :position="event" :label="t('lab.tab.story')" @seek="goToSentence">
      <ActionButton v-if="mayShorten && !isLong" @click="shorten">{{ t('lab.shorten') }}</ActionButton>
    </SentenceList>
  </div>
</template>

<style scoped>
.story-tab {
  min-height: 0;
}

/* The same height with and without its button. */
.long {
  height: 40px;
}
</style>
