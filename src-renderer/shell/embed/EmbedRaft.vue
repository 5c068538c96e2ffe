<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RaftRecording } from '../../../src-main/tools/own-raft/story/raft-recording'
import { foldedPositions } from '../../parts/own-raft/raft-picture'
import RaftStage from '../../parts/own-raft/RaftStage.vue'
import { lastPosition } from '../../parts/own-raft/raft-branch'
import { textWords } from '../../services/words/text-words'
import EmbedFrame from './EmbedFrame.vue'
import EmbedStage from './EmbedStage.vue'
import EmbedSteps from './EmbedSteps.vue'

/** A recorded run of a user's Raft. */
const { recording, opening = undefined } = defineProps<{
  recording: RaftRecording
  /** Replaces the text of the first position. */
  opening?: string | undefined
}>()
const position = defineModel<number>({ required: true })

const { t } = useI18n()
const stops = computed(() => [
  ...new Set([0, ...foldedPositions(recording).map(([first = 0]) => first), lastPosition(recording)]),
])
const text = computed(() => {
  const { violation, moments } = recording
  if (violation?.at === position.value) return t(`ownRaft.title.${violation.check}`)
  return (position.value === 0 ? opening : undefined) ?? textWords(t, moments[position.value]?.text ?? '')
})
</script>

<template>
  <EmbedFrame :text>
    <EmbedStage><RaftStage :recording :position is-fitted /></EmbedStage>
    <template #buttons><EmbedSteps v-model="position" :stops /></template>
  </EmbedFrame>
</template>
