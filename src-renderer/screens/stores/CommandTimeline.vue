<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import EntityChip from '#renderer/parts/frame/EntityChip.vue'
import { translateText } from '#renderer/services/messages/translate-text'
import { formatCount } from '#renderer/ui/format'
import type { StoreCommand, TimelineEvent } from '#tools/inspection/stores/store-commands'

/** Explains a command, and lists the events that the store has recorded for its job. */
defineProps<{ command: StoreCommand; events: readonly TimelineEvent[] }>()

const { t, locale } = useI18n()
</script>

<template>
  <div class="stack one-column gap-3 breaks copyable">
    <h2 class="heavy text-large">{{ translateText(t, command.description) }}</h2>
    <p class="row wrap gap-2">
      <EntityChip :entity="{ kind: 'region', regionId: command.regionId }" />
      <EntityChip v-if="command.jobId > 0" :entity="{ kind: 'job', jobId: command.jobId }" />
      <span class="mono small quiet">{{ command.type }} {{ command.commandId }}</span>
    </p>
    <p v-if="command.status === 'failed'" class="alarm">{{ command.error ?? t('stores.noReason') }}</p>
    <p v-else-if="command.status === 'replicated'">{{ t('stores.replicated') }}</p>
    <h3 class="heavy text-large mt-2">{{ t('stores.timeline') }}</h3>
    <template v-if="events[0]">
      <p class="small quiet">{{ t('storeView.began', { time: events[0].time }) }}</p>
      <ol class="stack small">
        <li v-for="({ time, afterMs, event }, at) in events" :key="at" class="stack all-columns">
          <span class="after quiet numbers nowrap" :title="time">{{
            afterMs === undefined ? '–' : `+${formatCount(afterMs, locale)} ms`
          }}</span>
          <span class="event">{{ event }}</span>
        </li>
      </ol>
    </template>
    <p v-else class="quiet">{{ t('stores.noTimeline') }}</p>
  </div>
</template>

<style scoped>
ol {
  grid-template-columns: auto minmax(0, 1fr);
}

li {
  grid-template-columns: subgrid;
}

.after {
  padding: var(--space-1) var(--space-2) 0 0;
  text-align: end;
}

.event {
  padding: var(--space-1) 0 var(--space-1) var(--space-2);
  border-left: 2px solid var(--color-line);
}
</style>
