<script setup lang="ts">
import { Crown } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { DiagramStore } from '#renderer/parts/diagram/diagram-view'
import { logColumns } from '#renderer/parts/diagram/log-columns'
import LogEntries from '#renderer/parts/diagram/LogEntries.vue'
import StoreLink from '#renderer/parts/diagram/StoreLink.vue'
import StoreMark from '#renderer/ui/StoreMark.vue'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'

/** Compares two branches, with one line per branch for each store. Only the differences are coloured. */
const { sides } = defineProps<{
  sides: ReadonlyArray<{ readonly title: string; readonly stores: readonly DiagramStore[] }>
}>()

const { t } = useI18n()

/** The width that a log has in a narrow window. */
const LOG_WIDTH_PX = 330

type Card = DiagramStore['card']
const entryOf = (replica: ReplicaMoment | undefined, index: number) =>
  replica?.entries.find((entry) => entry.index === index)

/** The log columns, which align entries across stores and branches. */
const columns = computed(() =>
  logColumns(
    sides.flatMap(({ stores }) => stores.flatMap(({ card }) => card.replica ?? [])),
    LOG_WIDTH_PX,
  ),
)

/** Returns a string for comparing everything that a line shows except its log entries. */
function summaryOf(card: Card | undefined): string {
  const { firstIndex, lastIndex, savedIndex, committedIndex } = card?.replica ?? {}
  return [card && roleOf(card), card?.line.text, firstIndex, lastIndex, savedIndex, committedIndex].join()
}

const rows = computed(() => {
  const storeIds = [...new Set(sides.flatMap(({ stores }) => stores.map(({ storeId }) => storeId)))]
  return storeIds.map((storeId) => {
    const cards = sides.map(({ stores }) => stores.find((store) => store.storeId === storeId)?.card)
    const [firstCard, secondCard] = cards
    const equalIndexes = columns.value.flatMap(({ index }) => {
      const left = entryOf(firstCard?.replica, index)
      const right = entryOf(secondCard?.replica, index)
      const isEqual = left?.term === right?.term && left?.key === right?.key && left?.value === right?.value
      return isEqual ? [index] : []
    })
    const lines = cards.map((card, sideIndex) => ({ title: sides[sideIndex]?.title ?? '', card }))
    const isEqual = summaryOf(firstCard) === summaryOf(secondCard) && equalIndexes.length === columns.value.length
    return {
      storeId,
      name: firstCard?.name ?? secondCard?.name ?? '',
      ordinal: firstCard?.ordinal ?? secondCard?.ordinal ?? 0,
      equal: new Set(equalIndexes),
      isEqual,
      lines: isEqual ? [{ title: t('lab.inBoth'), card: firstCard }] : lines,
    }
  })
})

function roleOf(card: Card): string {
  if (card.reason !== undefined) return card.reason
  return card.state === 'running' ? t(`live.role.${card.replica?.role ?? 'unknown'}`) : t(`live.state.${card.state}`)
}
</script>

<template>
  <div class="compare stack scroll canvas gap-2">
    <section
      v-for="{ storeId, name, ordinal, equal, isEqual, lines } in rows"
      :key="storeId"
      class="row gap-4"
      :class="{ equal: isEqual }"
    >
      <StoreLink :store-id><StoreMark :ordinal :label="name" /></StoreLink>
      <div class="grow stack lines">
        <div v-for="{ title, card } in lines" :key="title" class="line stack" :title="card?.line.text">
          <span class="one-line title" :title>{{ title }}</span>
          <template v-if="card">
            <span class="inline-row gap-1 role">
              <Crown v-if="card.state === 'running' && card.replica?.role === 'leader'" :size="13" aria-hidden="true" />
              {{ roleOf(card) }}
            </span>
            <LogEntries v-if="card.replica" :replica="card.replica" :columns :own-index="undefined" :equal />
            <span class="quiet small">{{ card.line.text }}</span>
          </template>
          <span v-else class="quiet">{{ t('lab.noReplica') }}</span>
        </div>
      </div>
    </section>
  </div>
</template>

<style scoped>
.compare {
  flex: 1 1 240px;
  align-content: start;
  min-height: 240px;
  padding: 12px;
  container-type: inline-size;
}

section {
  padding: 12px 14px;
  border-radius: 12px;
  background: var(--color-surface);
  box-shadow: 0 0 0 1px var(--color-line);
}

.lines {
  gap: 6px;
}

.line {
  grid-template-columns: 84px 88px minmax(0, 330px) minmax(0, 1fr);
  gap: 10px;
  align-items: start;
}

.line > span {
  line-height: 34px;
}

.line > .small {
  line-height: 17px;
  padding-top: 8px;
}

.line:last-child > .title {
  font-weight: 620;
}

.equal .title,
.equal .role {
  color: var(--color-text-muted);
  font-weight: 400;
}

@container (max-width: 740px) {
  .line {
    grid-template-columns: 70px 80px minmax(0, 1fr);
  }

  .line > .small {
    display: none;
  }
}

/* Each index once. */
.line:not(:last-child) :deep(small) {
  display: none;
}
</style>
