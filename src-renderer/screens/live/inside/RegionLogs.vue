<script setup lang="ts">
import { ArrowLeft, Crown } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { nearbyRegions } from '#database/cluster/common/nearby-regions'
import { rowOfKeyText } from '#database/model/keys/store-key'
import { truncateValue } from '#renderer/parts/diagram/live-messages'
import { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { tracedKeyOf, writtenValueOf } from '#renderer/services/live/traced-values'
import { hasRow, useEntryMessages } from '#renderer/services/messages/entry-messages'
import type { RegionInStore } from '#tools/inspection/engines/store-contents'
import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'
import type { InsideView } from './use-inside-view'

/** The regions in RaftNodeManager, each with the end of its own log. */
const { view } = defineProps<{ view: InsideView; hasEntries: boolean }>()

const { t } = useI18n()
const { label } = useEntryMessages()
const rowFormatter = useTracedRows()
const MAX_SHOWN_ENTRIES = 3

/** The request's log entry, and whether this store has appended and synced it. */
const own = computed(() => {
  const { reachedStages, passedStages } = view.visit.value
  const entry = reachedStages.findLast((stage) => stage.entry !== undefined)?.entry ?? view.request.value?.entry
  const isInLog = reachedStages.some(({ stage }) => stage === 'log.append' || stage === 'raft.send')
  return entry && { ...entry, isInLog, isSaved: passedStages.some(({ stage }) => stage === 'log.sync') }
})

/** The text of the row that a put writes. It comes from the trace, which has it earlier than the log, with its columns. */
const requestRowText = computed(() => {
  const { summary, stages = [] } = view.request.value ?? {}
  const writtenValue = summary?.operation === 'KvPut' ? writtenValueOf(stages) : undefined
  if (summary === undefined || writtenValue === undefined) return undefined
  const value = truncateValue(rowFormatter.textOf(tracedKeyOf(stages), writtenValue))
  return t('logEntry.row', { key: rowOfKeyText(summary.key), value })
})

/** The id of the store whose entry arrives in the shown step. */
const senderId = computed(() => {
  const { now } = view.visit.value
  return now?.stage === 'raft.receive' ? now.peerId : undefined
})

/** Returns the chips for the end of a region's log, including the request's entry once it is appended. */
function entryChipsOf({ id, entries }: RegionInStore) {
  const ownEntry = own.value?.regionId === id ? own.value : undefined
  const isOwn = (entry: LogEntrySummary) => entry.index === ownEntry?.index && entry.term === ownEntry.term
  const otherEntries = entries.filter((entry) => !isOwn(entry))
  const shownEntries = otherEntries.some(hasRow) ? otherEntries.filter(hasRow) : otherEntries.slice(-1)
  const chips = shownEntries.map((entry) => ({
    index: entry.index,
    text: label(entry),
    classes: { deleted: hasRow(entry) && entry.value === undefined, own: false, unsaved: false },
  }))
  const loggedEntry = entries.find(isOwn)
  if (ownEntry?.isInLog === true || (ownEntry && loggedEntry && view.visit.value.reachedStages.length === 0)) {
    const { index, isSaved } = ownEntry
    const isDeleted = loggedEntry !== undefined && hasRow(loggedEntry) && loggedEntry.value === undefined
    const text = [index, requestRowText.value ?? (loggedEntry && label(loggedEntry))].filter(Boolean).join(': ')
    const classes = { deleted: isDeleted, own: true, unsaved: ownEntry.isInLog && !isSaved }
    chips.push({ index, text, classes })
  }
  // Sort the newest first, because the chips are laid out in reverse and those that overflow are hidden.
  return chips.toSorted((one, other) => other.index - one.index).slice(0, MAX_SHOWN_ENTRIES)
}

const regions = computed(() => nearbyRegions(view.regionsOf('raft'), view.regionId.value))
const logs = computed(() =>
  regions.value
    .filter(({ hasRaftNode }) => hasRaftNode)
    .map((region) => ({ id: region.id, isLeader: view.leads(region), chips: entryChipsOf(region) })),
)
const more = computed(() => (view.regionCountOf('raft') ?? 0) - regions.value.length)
</script>

<template>
  <ul class="logs">
    <li v-for="{ id, isLeader, chips } in logs" :key="id" class="row" :class="{ other: id !== view.regionId.value }">
      <span class="id row rigid medium numbers">
        {{ id }}
        <span
          v-if="isLeader"
          class="flex"
          role="img"
          :aria-label="t('inside.leads', { store: view.name.value, region: String(id) })"
        >
          <Crown :size="13" />
        </span>
      </span>
      <ol v-if="hasEntries" class="entries flex wrap clipped gap-1">
        <li v-for="chip in chips" :key="chip.index" class="one-line medium" :class="chip.classes" :title="chip.text">
          {{ chip.text }}
        </li>
      </ol>
      <span v-if="hasEntries && id !== view.regionId.value" class="about at-end nowrap rigid">{{
        t('inside.otherRegion')
      }}</span>
      <span v-if="senderId !== undefined && id === own?.regionId" class="arriving row gap-1 rigid heavy by-user">
        <ArrowLeft :size="16" aria-hidden="true" />
        <span v-if="requestRowText && !own.isInLog" class="one-line">{{ requestRowText }}</span>
        <StoreBadge :store-id="senderId" is-past />
      </span>
    </li>
    <li v-if="more > 0">{{ t('inside.more', { store: view.name.value, of: 'raft', count: more }) }}</li>
  </ul>
</template>

<style scoped>
.logs {
  min-height: calc(3 * var(--log-row));
  margin-top: 3px;
  container-type: inline-size;
}

.logs > .row {
  height: var(--log-row);
  color: var(--color-text);
}

.id {
  gap: 4px;
  width: 60px;
}

.entries {
  flex-direction: row-reverse;
  justify-content: flex-end;
  height: 22px;
}

.entries li {
  max-width: 100%;
  height: 22px;
  padding: 0 7px;
  border: 1.5px solid transparent;
  border-radius: 7px;
  background: var(--color-term-1);
  font-size: max(11.5px, var(--text-least));
  line-height: 19px;
}

.logs > .other {
  color: var(--color-text-muted);
}

.other .entries li {
  background: var(--color-hover);
}

.about {
  padding-left: 6px;
}

/* The entries need the room more than this label. */
@container (max-width: 280px) {
  .about {
    display: none;
  }
}

.arriving {
  max-width: 60%;
  margin-left: 6px;
  padding: 1px 1px 1px 5px;
  border-radius: 7px;
  background: var(--color-done-by-person-surface);
}

.deleted {
  text-decoration: line-through;
}

.logs .entries .own {
  border-color: var(--color-done-by-person);
  background: var(--color-done-by-person-surface);
  color: var(--color-done-by-person);
  font-weight: 700;
}

.logs .entries .unsaved {
  border-style: dashed;
  background: none;
}
</style>
