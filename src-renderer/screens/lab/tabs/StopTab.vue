<script setup lang="ts">
import { ChevronLeft, ChevronRight } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import IconButton from '#renderer/ui/IconButton.vue'
import type { NotableEvent } from '../region-timeline'

/** The tab that jumps to the next or previous event of a kind, such as an election. */
const { notableEvents, event } = defineProps<{ notableEvents: readonly NotableEvent[]; event: number }>()
const emit = defineEmits<{ seek: [event: number] }>()

const { t } = useI18n()

const eventFilters = {
  action: ({ kind }: NotableEvent) => kind === 'action',
  committed: ({ kind }: NotableEvent) => kind === 'committed',
  candidate: ({ replica }: NotableEvent) => replica?.event?.kind === 'votes-requested' && !replica.event.isPreVote,
  elected: ({ replica }: NotableEvent) => replica?.event?.kind === 'elected',
  refused: ({ replica }: NotableEvent) => replica?.event?.kind === 'vote-refused',
  replaced: ({ replica }: NotableEvent) => replica?.event?.kind === 'entries-replaced',
  lost: ({ isLost }: NotableEvent) => isLost === true,
  broken: ({ kind }: NotableEvent) => kind === 'violation',
} as const

const rows = computed(() =>
  (Object.keys(eventFilters) as Array<keyof typeof eventFilters>).map((name) => {
    const events = notableEvents.filter(eventFilters[name]).map((each) => each.event)
    return {
      name,
      count: events.length,
      before: events.findLast((each) => each < event),
      after: events.find((each) => each > event),
    }
  }),
)

function seek(targetEvent: number | undefined): void {
  if (targetEvent !== undefined) emit('seek', targetEvent)
}
</script>

<template>
  <ul class="stack gap-1">
    <li v-for="{ name, count, before, after } in rows" :key="name" class="stack" :class="{ none: count === 0 }">
      <span>{{ t(`lab.stop.${name}`) }}</span>
      <small class="small numbers">{{ count }}</small>
      <IconButton
        :label="t('lab.lastTime')"
        :icon="ChevronLeft"
        :disabled="before === undefined"
        @click="seek(before)"
      />
      <IconButton
        :label="t('lab.nextTime')"
        :icon="ChevronRight"
        :disabled="after === undefined"
        @click="seek(after)"
      />
    </li>
  </ul>
</template>

<style scoped>
li {
  grid-template-columns: minmax(0, 1fr) auto 28px 28px;
  align-items: center;
  gap: 6px;
  min-height: 36px;
}

small,
.none {
  color: var(--color-text-muted);
}
</style>
