<script setup lang="ts">
import { Map as MapIcon } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import ClientCard from './ClientCard.vue'
import { pathFromClient, pathToClient, type DiagramLayout } from './diagram-layout'
import type { DiagramRequest } from './diagram-view'
import DiagramMessage from './DiagramMessage.vue'
import { placeMessages, type MessageArea } from './message-placement'

/** Draws the client in the diagram: its card, its calls to stores, their responses, and the coordinator. */
const { request, layout, stageWidth, room } = defineProps<{
  request: DiagramRequest
  layout: DiagramLayout
  /** The visible width of the diagram in px. */
  stageWidth: number
  /** The area for response labels, with the boxes that cards and other messages already occupy. */
  room: MessageArea | undefined
}>()

/** The position of the coordinator's lower edge, in px. */
const COORDINATOR_BOTTOM = 28

const { t } = useI18n()
const calls = computed(() =>
  request.calls.flatMap(({ storeId, answer }) => {
    const place = layout.storeBoxes.find((each) => each.storeId === storeId)
    return place ? [{ storeId, answer, path: pathFromClient(layout, place), back: pathToClient(layout, place) }] : []
  }),
)
const placedResponses = computed(() => {
  const responseLabels = calls.value.flatMap(({ storeId, answer, back: link }) =>
    answer?.text ? [{ storeId, isRefusal: answer.isRefusal, text: answer.text, link, share: link.labelShare }] : [],
  )
  return placeMessages(responseLabels, stageWidth, room)
})
const column = computed(() => ({ left: `${layout.you.x}px`, width: `${layout.you.width}px` }))
const centreX = computed(() => layout.you.x + layout.you.width / 2)
</script>

<template>
  <svg class="lines overlay" :width="layout.width" :height="layout.height">
    <template v-for="{ storeId, answer, path, back } in calls" :key="storeId">
      <template v-if="answer">
        <path class="answer" :d="back.path" marker-end="url(#arrow-you)" />
        <path :d="back.path" pathLength="1" :stroke-dasharray="`${answer.share} 1`" />
      </template>
      <path v-else class="request" :d="path" marker-end="url(#arrow-you)" />
    </template>
    <path
      v-if="request.coordinator === 'asked'"
      :d="`M${centreX} ${COORDINATOR_BOTTOM}V${layout.you.y - 1}`"
      marker-end="url(#arrow-you)"
    />
  </svg>
  <p v-if="request.coordinator" class="coordinator row gap-1 small nowrap" :class="request.coordinator" :style="column">
    <MapIcon class="rigid" :size="13" aria-hidden="true" /><b class="heavy">{{ t('live.client.coordinator') }}</b>
    {{ t(`live.client.${request.coordinator}`) }}
  </p>
  <ClientCard
    class="you"
    :data-marked="request.isMarked || undefined"
    :style="{ ...column, top: `${layout.you.y}px` }"
    :name="request.name"
    :text="request.text"
    :state="request.state"
    :is-wrong="request.isWrong ?? false"
    :epoch="request.epoch"
  />
  <DiagramMessage
    v-for="{ message, text, box } in placedResponses"
    :key="message.storeId"
    class="reply"
    :text
    :box
    :hint="message.text"
    colour="var(--color-done-by-person)"
    :mark="message.isRefusal ? 'no' : 'yes'"
    :is-kept="false"
    :actions="[]"
  />
</template>

<style scoped>
.lines {
  overflow: visible;
  pointer-events: none;
}

path {
  fill: none;
  stroke: var(--color-done-by-person);
  stroke-width: 2;
}

.answer {
  stroke-opacity: 0.3;
}

.you,
.coordinator {
  position: absolute;
}

/* Above the cards of the stores, which it may touch. */
.reply {
  z-index: 1;
}

.coordinator {
  top: 4px;
  justify-content: center;
  height: 24px;
  border-radius: 12px;
  outline: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 60%, transparent);
  outline-offset: -1px;
  color: var(--color-text-muted);
}

.asked {
  outline: 1.5px solid var(--color-done-by-person);
  background: var(--color-surface);
  color: var(--color-text);
}
</style>
