<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { rowOfKeyText } from '#database/model/keys/store-key'
import { isRead } from '#database/tracing/common/request-steps'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { isDeletion } from '#renderer/parts/diagram/traced-values'
import { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import { votePhaseOf } from '#renderer/parts/diagram/vote-phases'
import { useHostNowMs } from '#renderer/services/host-age'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { Moment } from '#renderer/services/live/moment'
import { useHistoryMessages } from '#renderer/services/messages/history-messages'
import { formatAge } from '#renderer/ui/format'
import { transactionOf } from './use-transaction'

/** A timeline of the region's latest events, with a mark for each moment. Clicking a mark shows that moment. */
defineProps<{ text: string }>()

/** The margin kept beside the current mark's group, in px. */
const SCROLL_MARGIN_PX = 12
/** The width over which the oldest label fades out, in px. */
const FADE_PX = 48

interface MomentGroup {
  readonly id: string
  readonly label: string
  readonly moments: Moment[]
}

const { t, locale } = useI18n()
const live = useLiveStore()
const rowText = useTracedRows()
const nowMs = useHostNowMs()
const historyText = useHistoryMessages()
const { changeText, eventText, listOf, nameOf } = useLiveMessages()
const bar = useTemplateRef<HTMLElement>('bar')
const isScrolled = ref(false)

const groups = computed<readonly MomentGroup[]>(() => {
  const momentGroups: MomentGroup[] = []
  for (const moment of live.moments) {
    const { trigger, request } = moment
    if (trigger === undefined) continue
    const last = momentGroups.at(-1)
    if (trigger.kind === 'raft') {
      const { replica } = trigger
      // Do not name the winner in the label before the slow-motion replay has reached that moment.
      const isAhead = live.isFollowing && moment.id > (live.shown?.id ?? 0)
      const electionLabel =
        !isAhead &&
        replica.event?.kind === 'elected' &&
        t('history.leader-elected.one', { node: nameOf(replica.storeId), term: replica.term })
      if (last?.id.startsWith('vote') === true)
        momentGroups.splice(-1, 1, { ...last, label: electionLabel || last.label, moments: [...last.moments, moment] })
      // Other consequences of a fault join its group.
      else if (last?.id.startsWith('fault') === true && votePhaseOf(replica) === undefined) last.moments.push(moment)
      else if (votePhaseOf(replica) === undefined)
        momentGroups.push({ id: `log-${moment.id}`, label: eventText(replica) ?? '', moments: [moment] })
      else momentGroups.push({ id: `vote-${moment.id}`, label: electionLabel || t('live.vote'), moments: [moment] })
    } else if (trigger.kind === 'fault') {
      momentGroups.push({ id: `fault-${trigger.event.id}`, label: historyText(trigger.event), moments: [moment] })
    } else {
      const { traceId = '', operation } = request?.summary ?? {}
      const id = `request-${traceId}`
      const verb = t(isRead(operation) ? 'live.read' : request && isDeletion(request) ? 'live.delete' : 'live.write')
      const { rows = [] } = (request && transactionOf(request, rowText)) ?? {}
      const ofRows = rows.length > 0 && t('live.transaction.change', { rows: listOf(rows.map((row) => row.key)) })
      const label = changeText(operation) || ofRows || `${verb} ${rowOfKeyText(request?.summary.key ?? '')}`
      // Update the label: a transaction's rows are known only once it has requested them.
      if (last?.id === id) momentGroups.splice(-1, 1, { id, label, moments: [...last.moments, moment] })
      else momentGroups.push({ id, label, moments: [moment] })
    }
  }
  return momentGroups
})
const marks = computed(() => groups.value.flatMap(({ moments }) => moments))
const at = computed(() => marks.value.findLastIndex(({ id }) => id <= (live.shown?.id ?? 0)))

const ageOf = ({ moments }: MomentGroup) =>
  t('live.ago', { time: formatAge(nowMs.value - (moments.at(-1)?.atMs ?? 0), locale.value) })

/** Shows the moment under the pointer, also while it is dragged along the marks. */
function showMomentUnderPointer({ buttons, clientX, clientY }: PointerEvent): void {
  const id = buttons === 1 && document.elementFromPoint(clientX, clientY)?.getAttribute('data-moment')
  if (typeof id === 'string') live.show(Number(id))
}

function onKey(event: KeyboardEvent): void {
  const first = groups.value.find(({ moments }) => moments.some(({ id }) => id >= (live.shown?.id ?? 0)))
  const targetGroup = groups.value[groups.value.findIndex((each) => each === first) + (event.key === 'PageUp' ? -1 : 1)]
  if (event.key === 'End') live.show(undefined)
  else if (event.key === 'Home') live.show(marks.value[0]?.id)
  else if (/^Page/.test(event.key) && targetGroup !== undefined) live.show(targetGroup.moments[0]?.id)
  else return
  event.preventDefault()
}

watch(
  () => [live.shown?.id, marks.value.length],
  async () => {
    await nextTick()
    const { offsetLeft = 0, parentElement: group } = bar.value?.querySelector<HTMLElement>('.now') ?? {}
    const groupEndPx = (group?.offsetLeft ?? 0) + (group?.offsetWidth ?? 0)
    const { scrollLeft = 0, clientWidth = 0 } = bar.value ?? {}
    // scrollIntoView would scroll the screen, too.
    bar.value?.scrollTo({
      left: Math.min(offsetLeft - FADE_PX, Math.max(scrollLeft, groupEndPx + SCROLL_MARGIN_PX - clientWidth)),
    })
  },
)
</script>

<template>
  <div class="moments flex rigid">
    <div
      v-if="marks.length > 0"
      ref="bar"
      class="bar flex relative"
      :class="{ scrolled: isScrolled }"
      :style="{ '--fade': `${FADE_PX}px` }"
      :title="t('live.clickMark')"
      role="slider"
      tabindex="0"
      :aria-label="t('live.moments')"
      aria-valuemin="1"
      :aria-valuemax="marks.length"
      :aria-valuenow="at + 1"
      :aria-valuetext="text"
      @scroll="isScrolled = (bar?.scrollLeft ?? 0) > 0"
      @keydown="onKey"
      @pointerdown="showMomentUnderPointer"
      @pointermove="showMomentUnderPointer"
    >
      <div
        v-for="group in groups"
        :key="group.id"
        class="rigid nowrap"
        :class="{ own: /^(request|fault)/.test(group.id) }"
      >
        <i
          v-for="{ id, trigger } in group.moments"
          :key="id"
          class="relative"
          :data-moment="id"
          :class="{ now: id === marks[at]?.id, passed: id <= (live.shown?.id ?? 0), fault: trigger?.kind === 'fault' }"
        />
        <small class="quiet"><b class="bold">{{ group.label }}</b> {{ ageOf(group) }}</small>
      </div>
    </div>
    <RouterLink
      v-if="live.regionId && !live.shown?.lesson"
      class="history small medium nowrap at-end accent"
      :to="`/regions/${live.regionId}?view=history`"
      >{{ t('live.seeHistory') }}</RouterLink
    >
  </div>
</template>

<style scoped>
.moments {
  gap: 22px;
  height: 56px;
}

.bar {
  flex: 1;
  gap: 22px;
  padding: 14px 2px 0;
  overflow: auto hidden;
  scrollbar-width: none;
  touch-action: pan-y;
}

/* A mask would also hide the focus ring. */
.scrolled:not(:focus-visible) {
  mask-image: linear-gradient(to right, transparent, var(--color-text) var(--fade));
}

i {
  display: inline-block;
  width: 6px;
  height: 14px;
  margin-right: 2px;
  border-radius: 2px;
  background: var(--color-line-strong);
  opacity: 0.5;
  cursor: pointer;
}

/* Fingers are not exact. */
i::before {
  position: absolute;
  inset: -14px -1px -28px;
  content: '';
}

.passed {
  opacity: 1;
}

.fault {
  background: var(--color-done-by-person);
}

.now {
  background: var(--color-accent);
  box-shadow: 0 0 0 2px var(--color-accent-surface);
}

small {
  display: block;
  font-size: max(11.5px, var(--text-least));
}

.history {
  align-self: end;
  line-height: 24px;
}

b {
  color: var(--color-text);
}

.own b {
  color: var(--color-done-by-person);
}
</style>
