<script setup lang="ts">
import { Camera } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { hasRow, useEntryMessages } from '#renderer/services/messages/entry-messages'
import Tooltip from '#renderer/ui/overlays/Tooltip.vue'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { LogColumn } from './log-columns'

/** Draws the newest entries of a replica's log as tiles, aligned with those of the other replicas. */
const { replica, columns, ownIndex, ownTerm, mayHaveSaved } = defineProps<{
  replica: ReplicaMoment
  columns: readonly LogColumn[]
  /** The log index of the user's request. */
  ownIndex: number | undefined
  /** The term of the entry at `ownIndex`. A later leader can put another one at its index. */
  ownTerm?: number | undefined
  /** Whether the store may have saved more entries after its last report. */
  mayHaveSaved?: boolean | undefined
  /** The index of the entry that the shown step has changed. An index before the log's first entry marks the snapshot. */
  markedIndex?: number | undefined
  /** The indexes of the entries that another log has too. They are drawn less prominently. */
  equal?: ReadonlySet<number> | undefined
}>()

const { t } = useI18n()
const { label, describeEntry } = useEntryMessages()

/** The tile that spans the first columns if the replica has a snapshot instead of their entries. */
const snapshotTile = computed(() => {
  const { firstIndex, entries } = replica
  const coveredColumns = columns.filter(({ index }) => index < Math.min(firstIndex, entries[0]?.index ?? Infinity))
  if (coveredColumns.length === 0) return undefined
  const index = firstIndex - 1
  const title = t('live.snapshot.rows', { index })
  const wideColumnCount = coveredColumns.filter(({ isThin }) => !isThin).length
  const text = wideColumnCount > 1 ? title : wideColumnCount === 1 ? t('live.snapshot.short', { index }) : ''
  const number = coveredColumns.at(-1)?.hasNumber === true ? index : ''
  return { count: coveredColumns.length, span: coveredColumns.flatMap(widthsOf).length, number, title, text }
})

const entryAt = (index: number) => replica.entries.find((entry) => entry.index === index)

/** The width in px from which the entries of a term have room for the word "term". */
const TERM_LABEL_PX = 42

/** Returns the label above the first shown entry of a term. A line continues it over the other entries of that term. */
function termLabelOf(index: number, term: number): string {
  const ofTerm = columns.filter((column) => entryAt(column.index)?.term === term)
  if (ofTerm[0]?.index !== index) return ''
  return ofTerm.some(({ width }) => width >= TERM_LABEL_PX) ? t('live.termOfEntries', { term }) : String(term)
}

const tiles = computed(() =>
  columns.slice(snapshotTile.value?.count ?? 0).map(({ index, isThin, hasLabel, hasNumber }) => {
    const number = hasNumber ? index : ''
    const entry = entryAt(index)
    const isOwn = index === ownIndex && (entry === undefined || entry.term === (ownTerm ?? entry.term))
    // The log has this entry, but the store has not reported its content yet.
    if (entry === undefined && index <= replica.lastIndex)
      return { index, isThin, number, state: 'unreported' } as const
    if (entry === undefined)
      return { index, isThin, number, isOwn, state: 'missing', title: t('live.entryState.missing') } as const
    const isSaved = index <= replica.savedIndex
    const unsavedState = mayHaveSaved ? 'unknown' : 'saving'
    const state = isSaved && index <= replica.committedIndex ? 'committed' : isSaved ? 'saved' : unsavedState
    // The dashes of an unsaved entry would hide that the store counts it as committed.
    const word = !isSaved && index <= replica.committedIndex ? 'committed' : isOwn && state
    const showsRow = hasRow(entry) && entry.rowCount === undefined
    return {
      index,
      isThin,
      number,
      isOwn,
      state,
      termLabel: termLabelOf(index, entry.term),
      stateWord: word && !isThin ? t(`live.entryWord.${word}`) : undefined,
      isOdd: entry.term % 2 === 1,
      isDeleted: hasRow(entry) && entry.value === undefined,
      text: !hasLabel ? '' : showsRow ? (entry.key ?? '') : label(entry),
      value: isThin || !showsRow ? undefined : entry.value,
      title: [describeEntry(entry), t(`live.entryState.${state}`)].join(', '),
    } as const
  }),
)
const gridColumns = computed(() => columns.flatMap(widthsOf).join(' '))

function widthsOf({ isThin, width: px, omittedCount }: LogColumn): readonly string[] {
  const width = isThin ? `${px}px` : 'minmax(0, 1fr)'
  return omittedCount > 0 ? [width, '12px'] : [width]
}

/** Returns the label for the entries omitted after this index, or an empty text if there are none. */
function gapLabelAfter(index: number): string {
  const count = columns.find((column) => column.index === index)?.omittedCount ?? 0
  return count === 0 ? '' : t('live.leftOut', { count }, count)
}
</script>

<template>
  <ol class="stack gap-1 items-start" :style="{ gridTemplateColumns: gridColumns }">
    <li v-if="snapshotTile" :style="{ gridColumn: `span ${snapshotTile.span}` }" :aria-label="snapshotTile.title">
      <Tooltip :text="snapshotTile.title">
        <span
          class="entry snapshot stack clipped"
          :data-marked="(markedIndex !== undefined && markedIndex < replica.firstIndex) || undefined"
        >
          <span v-if="snapshotTile.text">{{ snapshotTile.text }}</span>
          <Camera v-else :size="10" aria-hidden="true" />
        </span>
      </Tooltip>
      <small class="quiet">{{ snapshotTile.number }}</small>
    </li>
    <template v-for="tile in tiles" :key="tile.index">
      <li :aria-label="tile.title">
        <span v-if="tile.termLabel !== undefined" class="of-term quiet nowrap" :class="{ first: tile.termLabel }">{{
          tile.termLabel
        }}</span>
        <Tooltip :text="tile.title ?? ''">
          <span
            class="entry stack"
            :data-marked="tile.index === markedIndex || undefined"
            :class="[
              tile.state,
              {
                thin: tile.isThin,
                own: tile.isOwn,
                odd: tile.isOdd,
                deleted: tile.isDeleted,
                equal: equal?.has(tile.index),
                different: equal !== undefined && !equal.has(tile.index),
              },
            ]"
            ><span class="one-line"
              >{{ tile.text
              }}<template v-if="tile.value !== undefined"><i>{{ ' = ' }}</i>{{ tile.value }}</template></span
            ></span
          >
        </Tooltip>
        <small class="quiet nowrap" :data-state="tile.stateWord">{{ tile.number }}</small>
      </li>
      <li v-if="gapLabelAfter(tile.index)" :aria-label="gapLabelAfter(tile.index)">
        <Tooltip :text="gapLabelAfter(tile.index)"><span class="entry gap stack quiet">⋯</span></Tooltip>
        <small />
      </li>
    </template>
  </ol>
</template>

<style scoped>
li {
  position: relative;
  padding-top: var(--term-height, 19px);
  text-align: center;
}

.of-term {
  position: absolute;
  inset: 0 0 auto -4px;
  height: calc(var(--term-height, 19px) - 4px);
  border-bottom: 1px solid color-mix(in srgb, var(--color-line-strong) 60%, transparent);
  font-size: max(10.5px, var(--text-least));
  line-height: calc(var(--term-height, 19px) - 6px);
  text-align: left;
}

.of-term.first {
  left: 1px;
}

.unreported {
  visibility: hidden;
}

.entry {
  place-items: center;
  height: var(--entry-height, 34px);
  padding: 0 1px;
  border: 1.5px solid transparent;
  border-radius: 7px;
  background: var(--color-term-1);
  font-size: max(11.5px, var(--text-least));
  font-weight: 550;
  transition: border-color var(--motion);
}

.entry span {
  max-width: 100%;
  line-height: 16px;
}

i {
  font-style: normal;
  font-weight: 400;
}

.deleted span {
  text-decoration: line-through;
}

.odd {
  background: var(--color-term-2);
}

.gap {
  place-content: center;
  background: none;
}

/* After the colours of terms, which are for rows. */
.thin {
  padding: 0;
  border-radius: 4px;
  background: color-mix(in srgb, var(--color-line-strong) 26%, transparent);
}

.thin span {
  font-size: max(10.5px, var(--text-least));
  font-weight: 450;
  line-height: 13px;
  white-space: normal;
}

.snapshot {
  padding: 0;
  border: 0;
  background: color-mix(in srgb, var(--color-line-strong) 26%, transparent);
}

.snapshot span {
  padding: 0 4px;
  line-height: 14px;
}

.saved {
  border-color: var(--color-line-strong);
  background: none;
}

.saving,
.unknown {
  border: 1.5px dashed var(--color-line-strong);
  background: none;
}

.missing {
  border: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 40%, transparent);
  background: none;
}

.own:not(.missing) {
  border-color: var(--color-done-by-person);
  color: var(--color-done-by-person);
  font-weight: 700;
}

.own.committed {
  background: var(--color-done-by-person);
  color: var(--color-surface);
}

.equal {
  border-color: transparent;
  background: var(--color-hover);
  color: var(--color-text-muted);
}

.different.committed,
.different.saved {
  border-color: var(--color-accent);
  font-weight: 700;
}

/* Centred even if it is wider than its column. */
small {
  display: flex;
  justify-content: center;
  margin-top: var(--index-gap, 4px);
  font-size: max(10.5px, var(--text-least));
  font-variant-numeric: tabular-nums;
  line-height: 12px;
}

small[data-state]::after {
  content: attr(data-state);
  margin-left: 5px;
}
</style>
