<script setup lang="ts">
import { Mail } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { callProgressOf } from '#renderer/services/live/call-progress'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { RequestMoment } from '#renderer/services/live/request-moment'
import { isRunningIn } from '#renderer/services/live/scene'
import { useOverviewStore } from '#renderer/services/stores/overview-store'

/** Shows the stores below the rows of a transaction, because most of its steps happen in their logs. */
const { request, isStep } = defineProps<{
  request: RequestMoment
  /** Whether the shown moment is the request's step, and not a later fault or vote. */
  isStep: boolean
}>()

const { t } = useI18n()
const live = useLiveStore()
const overview = useOverviewStore()
const { nameOf } = useLiveMessages()

const stores = computed(() => {
  const { regionId = live.regionId, stateOn } = callProgressOf(request)
  const { part, storeIds: markedIds = [] } = (isStep && request.mark) || {}
  const storeIds = overview.overview?.tiles.find((tile) => tile.regionId === regionId)?.storeIds ?? []
  return storeIds
    .toSorted((one, other) => one - other)
    .map((storeId) => ({
      storeId,
      text:
        live.shown && !isRunningIn(live.shown, storeId)
          ? t('live.line.notRunning')
          : t(`live.call.${stateOn(storeId)}`),
      isMarked: part !== 'messages' && markedIds.includes(storeId),
      messages: request.messages
        .filter(({ to }) => to === storeId)
        .map(({ pauseId, from, content }) => ({
          pauseId,
          text: t(`live.call.message.${content}`, { store: nameOf(from) }),
          isMarked: part === 'messages' && (content === 'commit') === (request.step?.kind === 'announce-commit'),
        })),
    }))
})
</script>

<template>
  <ul v-if="request.step" class="call-progress stack rigid small">
    <li
      v-for="{ storeId, text, isMarked, messages } in stores"
      :key="storeId"
      class="column gap-1"
      :data-store="nameOf(storeId)"
    >
      <p
        v-for="message in messages"
        :key="message.pauseId"
        class="incoming row gap-1 medium"
        :data-marked="message.isMarked || undefined"
      >
        <Mail class="rigid" :size="13" aria-hidden="true" /><span class="one-line">{{ message.text }}</span>
      </p>
      <p class="store row gap-2 raised" :data-marked="isMarked || undefined">
        <StoreBadge :store-id="storeId" is-past /><span class="state">{{ text }}</span>
      </p>
    </li>
  </ul>
</template>

<style scoped>
ul {
  grid-template-columns: repeat(auto-fit, minmax(140px, 1fr));
  gap: 4px 12px;
  padding: 0 24px 10px;
}

/* Two messages have room above each store, so that it does not move. */
li {
  justify-content: end;
  min-height: 80px;
}

.incoming {
  align-self: start;
  max-width: 100%;
  padding: 0 8px;
  border-radius: 10px;
  background: var(--color-surface);
  box-shadow: 0 0 0 1px var(--color-line-strong);
  line-height: 20px;
}

.store {
  min-height: 32px;
  padding: 0 10px;
  border-radius: var(--radius);
  line-height: 16px;
}
</style>
