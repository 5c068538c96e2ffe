<script setup lang="ts">
import { useElementSize } from '@vueuse/core'
import { computed, ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRovingTabindex } from '#renderer/ui/move-focus'
import { storeHue } from '#renderer/ui/store-hue'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import {
  CARD,
  layOutFittedDiagram,
  layOutDiagram,
  linkBetween,
  storesOnOneSide,
  withBadges,
  type Point,
} from './diagram-layout'
import type { DiagramHeartbeat, DiagramMessageView, DiagramRequest, DiagramStore, DiagramLink } from './diagram-view'
import DiagramClient from './DiagramClient.vue'
import DiagramLinkMenu from './DiagramLinkMenu.vue'
import DiagramMessage from './DiagramMessage.vue'
import HeartbeatMark from './HeartbeatMark.vue'
import { logColumns } from './log-columns'
import { placeMessages, clearanceBoxOf, wrapsMessages } from './message-placement'
import StoreCard from './StoreCard.vue'

/** Draws a region's stores at fixed positions, with links and messages. Drawing a line partitions the network. */
const {
  stores,
  replicas,
  links,
  messages,
  heartbeats = [],
  request,
  isFitted = false,
} = defineProps<{
  stores: readonly DiagramStore[]
  /** The replicas on those stores, from which the log columns are aligned. */
  replicas: readonly ReplicaMoment[]
  links: readonly DiagramLink[]
  messages: readonly DiagramMessageView[]
  heartbeats?: readonly DiagramHeartbeat[]
  request: DiagramRequest | undefined
  ownIndex: number | undefined
  isSplitting: boolean
  /** Whether the diagram shrinks instead of scrolling. */
  isFitted?: boolean
}>()
const emit = defineEmits<{ split: [storeIds: readonly number[]] }>()

/** The height in px that the client's card gains when its state needs a second line. */
const STATE_LINE_PX = 18

const { t } = useI18n()
const room = useTemplateRef<HTMLElement>('room')
useRovingTabindex(room, 'a, button, .link-hit')
const { width, height } = useElementSize(useTemplateRef<HTMLElement>('scroller'))
const layout = computed(() => {
  const storeIds = stores.map(({ storeId }) => storeId)
  return (isFitted ? layOutFittedDiagram : layOutDiagram)(storeIds, { width: width.value, height: height.value })
})
const storeBoxes = computed(() => layout.value.storeBoxes)
const isSmall = computed(() => (storeBoxes.value[0]?.height ?? 0) < CARD.height)
const logWidth = computed(() => (storeBoxes.value[0]?.width ?? 0) - (isSmall.value ? 24 : 32))
const columns = computed(() => logColumns(replicas, logWidth.value))
const canvasStyle = computed(() => {
  const { scale, ...size } = layout.value
  const centringOffset = (available: number, length: number) => `${Math.max(0, (available - length * scale) / 2)}px`
  return {
    top: centringOffset(height.value, size.height),
    left: centringOffset(width.value, size.width),
    width: `${size.width}px`,
    height: `${size.height}px`,
    transform: scale === 1 ? undefined : `scale(${scale})`,
  }
})
const boxOf = (storeId: number) => storeBoxes.value.find((box) => box.storeId === storeId)
/** The layout of the cards including their badges, at whose edges arrows begin and end. */
const layoutWithBadges = computed(() =>
  stores.some(({ card }) => (card.epoch ?? card.diskFault ?? card.diskDelayMs) !== undefined)
    ? withBadges(layout.value)
    : layout.value,
)
const boxWithBadgesOf = (storeId: number) => layoutWithBadges.value.storeBoxes.find((box) => box.storeId === storeId)

const cardStyleOf = (storeId: number) => {
  const { x = 0, y = 0, width: cardWidth = 0, height: cardHeight = 0 } = boxOf(storeId) ?? {}
  return { width: `${cardWidth}px`, height: `${cardHeight}px`, transform: `translate(${x}px, ${y}px)` }
}

const shownLinks = computed(() =>
  links.flatMap((link) => {
    const from = boxOf(link.from)
    const to = boxOf(link.to)
    return from === undefined || to === undefined ? [] : [{ ...link, ...linkBetween(from, to) }]
  }),
)
/** The area for message labels. It is undefined until the size is known. */
const messageArea = computed(() => {
  if (width.value === 0) return undefined
  const { you, storeBoxes: cards } = layoutWithBadges.value
  const clientBoxes = request === undefined ? [] : [{ ...you, y: 0, height: you.y + you.height + STATE_LINE_PX }]
  return { ...layoutWithBadges.value, taken: [...cards, ...clientBoxes].map(clearanceBoxOf) }
})
const responseArea = computed(() => {
  const area = messageArea.value
  return area && { ...area, taken: [...area.taken, ...shownMessages.value.map(({ box }) => box)] }
})
const shownMessages = computed(() => {
  const linkedMessages = messages.flatMap((message) => {
    const from = boxWithBadgesOf(message.from)
    const to = boxWithBadgesOf(message.to)
    return from === undefined || to === undefined ? [] : [{ ...message, link: linkBetween(from, to) }]
  })
  return placeMessages(linkedMessages, width.value, messageArea.value).map(({ message, text, share, box }) => ({
    ...message,
    fullText: message.text,
    text,
    share,
    box,
    path: message.link.path,
    colour: colourOf(message.from),
  }))
})
/** Returns the colour of a store, which the messages that it sends share. */
const colourOf = (storeId: number) =>
  storeHue(stores.find((store) => store.storeId === storeId)?.card.ordinal ?? 1).line
const arrows = computed(() => [
  { name: 'you', colour: 'var(--color-done-by-person)' },
  ...stores.map(({ storeId }) => ({ name: String(storeId), colour: colourOf(storeId) })),
])
const arrowShape = {
  viewBox: '0 0 8 8',
  refX: 7,
  refY: 4,
  markerWidth: 11,
  markerHeight: 11,
  orient: 'auto',
  markerUnits: 'userSpaceOnUse',
} as const
const shownHeartbeats = computed(() =>
  heartbeats.flatMap((heartbeat) => {
    const from = boxOf(heartbeat.from)
    const to = boxOf(heartbeat.to)
    return from === undefined || to === undefined ? [] : [{ ...heartbeat, link: linkBetween(from, to) }]
  }),
)

const line = ref<readonly [Point, Point]>()
const group = computed(() => (line.value === undefined ? [] : storesOnOneSide(storeBoxes.value, line.value)))
const groupOf = (storeId: number) => (group.value.length === 0 ? undefined : group.value.includes(storeId) ? 0 : 1)

function pointOf(event: PointerEvent): Point {
  if (room.value === null) return { x: 0, y: 0 }
  const { left, top } = room.value.getBoundingClientRect()
  const { scale } = layout.value
  return { x: (event.clientX - left) / scale, y: (event.clientY - top) / scale }
}

function beginPartitionLine(event: PointerEvent): void {
  if (event.button !== 0 || (event.target as Element).closest('article,button,[role=menu],.link-hit')) return
  const start = pointOf(event)
  line.value = [start, start]
  if (event.currentTarget instanceof Element) event.currentTarget.setPointerCapture(event.pointerId)
}

function movePartitionLine(event: PointerEvent): void {
  if (line.value !== undefined) line.value = [line.value[0], pointOf(event)]
}

function endPartitionLine(): void {
  if (group.value.length > 0) emit('split', group.value)
  line.value = undefined
}
</script>

<template>
  <div class="stage column canvas" :class="{ fitted: isFitted }" role="group" :aria-label="t('live.stage')">
    <slot name="picture">
      <div
        ref="scroller"
        class="scroller relative scroll"
        :style="{ '--min-height': `${layout.minHeight}px` }"
        :class="{ splitting: isSplitting || line, 'wraps-messages': wrapsMessages(width) }"
        @pointerdown="beginPartitionLine"
        @pointermove="movePartitionLine"
        @pointerup="endPartitionLine"
        @pointercancel="line = undefined"
      >
        <div ref="room" class="room" :style="canvasStyle">
          <svg :width="layout.width" :height="layout.height">
            <path
              v-for="link in shownLinks"
              :key="`${link.from}-${link.to}`"
              class="link"
              :pathLength="link.state === 'cut' ? 1 : undefined"
              :class="link.state"
              :d="link.path"
            />
            <defs>
              <marker v-for="{ name, colour } in arrows" :id="`arrow-${name}`" :key="name" v-bind="arrowShape">
                <path d="M0 0L8 4L0 8Z" :fill="colour" />
              </marker>
            </defs>
            <template v-for="{ id, from, path, share, colour } in shownMessages" :key="id">
              <path class="journey" :d="path" :stroke="colour" :marker-end="`url(#arrow-${from})`" />
              <path class="journey passed" :d="path" :stroke="colour" pathLength="1" :stroke-dasharray="`${share} 1`" />
            </template>
            <line v-if="line" class="cut" :x1="line[0].x" :y1="line[0].y" :x2="line[1].x" :y2="line[1].y" />
          </svg>
          <!-- Not in the picture, where Vue would create the menu as invisible SVG elements. -->
          <DiagramLinkMenu
            v-for="link in shownLinks"
            :key="`${link.from}-${link.to}`"
            :link
            :width="layout.width"
            :height="layout.height"
          />
          <HeartbeatMark
            v-for="{ from, to, link, count, isQuiescent } in shownHeartbeats"
            :key="`${from}-${to}`"
            :link
            :colour="colourOf(from)"
            :count
            :is-quiescent="isQuiescent"
            :is-small="stores.length > 3"
          />
          <DiagramClient v-if="request" :request :layout="layoutWithBadges" :stage-width="width" :room="responseArea" />
          <StoreCard
            v-for="store in stores"
            :key="store.storeId"
            class="card"
            :style="cardStyleOf(store.storeId)"
            v-bind="store.card"
            :columns
            :own-index="ownIndex"
            :group="groupOf(store.storeId)"
            :is-small="isSmall"
          />
          <DiagramMessage
            v-for="message in shownMessages"
            :key="message.id"
            :text="message.text"
            :data-marked="message.isMarked || undefined"
            :box="message.box"
            :colour="message.colour"
            :mark="message.mark"
            :is-kept="message.isKept"
            :hint="message.fullText"
            :actions="message.actions"
          />
          <p v-if="isSplitting" class="hint by-user">{{ t('live.splitHint') }}</p>
        </div>
      </div>
    </slot>
    <div class="tools flex rigid"><slot /></div>
  </div>
</template>

<style scoped>
.stage {
  flex: 1;
  user-select: none;
}

/* The one thing that the shown step has changed. */
.stage :deep([data-marked]) {
  outline: 2px solid var(--color-done-by-person);
  outline-offset: var(--mark-offset, 1.5px);
  box-shadow: 0 0 12px 4px color-mix(in srgb, var(--color-done-by-person) 32%, transparent);
}

.scroller {
  flex: 1;

  /* As long as the tools remain visible below it. */
  min-height: min(var(--min-height), 100vh - 260px);
}

@media (max-width: 599px), (max-height: 479px) {
  .scroller {
    min-height: var(--min-height);
  }
}

.fitted .scroller {
  min-height: 0;
  overflow: hidden;
}

.splitting {
  touch-action: none;
  cursor: crosshair;
}

.room {
  position: absolute;
  transform-origin: 0 0;
}

svg {
  position: absolute;
  inset: 0;
  overflow: visible;
}

.link {
  fill: none;
  stroke: var(--color-line-strong);
  stroke-dasharray: 0.1 8;
  stroke-linecap: round;
  stroke-opacity: 0.45;
  stroke-width: 2;
}

/* Its message is drawn instead. */
.busy {
  stroke: none;
}

.journey {
  fill: none;
  stroke-opacity: 0.4;
  stroke-width: 2;
}

.passed {
  stroke-opacity: 1;
}

.slow {
  stroke: var(--color-done-by-person);
  stroke-dasharray: 10 6;
}

.cut {
  stroke: var(--color-done-by-person);
  stroke-dasharray: 2 10;
  stroke-opacity: 0.7;
  stroke-width: 3;
}

/* Only its two ends are left. A whole line would look like traffic. */
.link.cut {
  stroke-dasharray: 0.2 0.6;
}

.card {
  position: absolute;
  top: 0;
  left: 0;
}

.hint {
  position: absolute;
  top: 50%;
  left: 50%;
  padding: var(--space-2) var(--space-4);
  border-radius: var(--radius-panel);
  background: var(--color-raised);
  box-shadow: var(--shadow-card);
  pointer-events: none;
  transform: translate(-50%, -50%);
}

.tools {
  justify-content: center;
  padding: 0 14px 14px;
  container-type: inline-size;
}
</style>
