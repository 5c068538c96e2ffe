<script setup lang="ts">
import { Check } from '@lucide/vue'
import { useElementSize, useMediaQuery } from '@vueuse/core'
import { computed, ref, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import ClientCard from '#renderer/parts/diagram/ClientCard.vue'
import type { DiagramStore } from '#renderer/parts/diagram/diagram-view'
import { logColumns } from '#renderer/parts/diagram/log-columns'
import StoreCard from '#renderer/parts/diagram/StoreCard.vue'
import type { JobPictureView, JobStep } from './job-view'
import JobArrows from './JobArrows.vue'
import JobCoordinatorCard from './JobCoordinatorCard.vue'
import JobFacts from './JobFacts.vue'
import JobRegionMarks from './JobRegionMarks.vue'
import JobStoreCard from './JobStoreCard.vue'

/** Draws the creation or deletion of a table: the user, the leading coordinator, and one region's stores. */
const { view, usualStores, isOver } = defineProps<{
  view: JobPictureView
  /** The region's regular store cards, which replace the steps once the region has a leader. */
  usualStores: readonly DiagramStore[]
  /** Whether the job has ended. A job opened after its end shows its steps first. */
  isOver: boolean
}>()
defineEmits<{ choose: [regionId: number]; open: [storeId: number, kind: JobStep['kind']] }>()

/** The widths of cards and their gap, in px. */
const CARD_PX = { narrow: 156, wide: 220, max: 300, gap: 8, minLarge: 240 }
const TABLE_PX = { names: 220, minColumn: 150 }

const { t } = useI18n()
const { width } = useElementSize(useTemplateRef<HTMLElement>('room'))
const isShortWindow = useMediaQuery('(max-height: 819px)')
const showsSteps = ref(isOver)

/** The number of cards per row: all of them if narrow cards fit, otherwise as many wide cards as fit. */
const columnCount = computed(() => {
  const cardsThatFit = (minWidth: number) => Math.floor((width.value + CARD_PX.gap) / (minWidth + CARD_PX.gap))
  // The width is 0 until the element has been measured.
  const hasOneRow = width.value === 0 || cardsThatFit(CARD_PX.narrow) >= view.stores.length
  return Math.max(1, hasOneRow ? view.stores.length : cardsThatFit(CARD_PX.wide))
})
const rowWidth = computed(() => {
  const maxRowWidth = columnCount.value * (CARD_PX.max + CARD_PX.gap) - CARD_PX.gap
  return columnCount.value < view.stores.length ? width.value : Math.min(width.value, maxRowWidth)
})
const cardWidth = computed(() => (rowWidth.value + CARD_PX.gap) / columnCount.value - CARD_PX.gap)
const hasSmallCards = computed(() => cardWidth.value < CARD_PX.minLarge)
/** The arrows to the stores. With several rows there are none, because they would cross the first row. */
const arrows = computed(() => (columnCount.value < view.stores.length ? [] : view.stores.map(({ arrow }) => arrow)))

const arrowHeight = computed(() => {
  if (columnCount.value < view.stores.length) return CARD_PX.gap
  return isShortWindow.value ? 32 : 68
})
/** The store to keep in view. In a single column, the current step's store would be hidden below the others. */
const activeStoreId = computed(() => {
  const activeStore = view.stores.find(({ steps }) => steps.some(({ progress }) => progress === 'now'))
  return columnCount.value === 1 ? activeStore?.storeId : undefined
})

const cards = computed(() =>
  view.stores.map((store) => {
    const usual = usualStores.find(({ storeId, card }) => storeId === store.storeId && card.replica !== undefined)
    return { store, usual: store.isServing ? usual?.card : undefined }
  }),
)
/** Whether to draw the stores as columns of one table, which is possible while all show their steps. */
const usesTableLayout = computed(() => {
  const count = view.stores.length
  const fits = count > 1 && columnCount.value === count && rowWidth.value >= TABLE_PX.names + count * TABLE_PX.minColumn
  return fits && (showsSteps.value || cards.value.every(({ usual }) => usual === undefined))
})
/** Whether no store has begun its steps. Until then, the rows about its record have nothing to show. */
const hasNoStoreStarted = computed(() =>
  view.stores.every(({ steps }) => steps.every(({ progress }) => progress === 'ahead')),
)
const gap = computed(() => (usesTableLayout.value ? 0 : CARD_PX.gap))
const inset = computed(() => (usesTableLayout.value ? TABLE_PX.names : 0))
const logColumnLayout = computed(() => {
  const replicas = cards.value.flatMap(({ usual }) => usual?.replica ?? [])
  return logColumns(replicas, cardWidth.value - (hasSmallCards.value ? 24 : 32))
})
</script>

<template>
  <div
    class="table-job canvas"
    :class="{ low: isShortWindow }"
    :data-region="view.regionId"
    role="group"
    :aria-label="t('jobPicture.label')"
  >
    <div ref="room" class="room">
      <div class="top">
        <div class="asker row">
          <ClientCard class="grow" :text="view.you.text" :state="view.you.state" />
          <i class="call rigid relative" :class="view.you.arrow" />
        </div>
        <JobCoordinatorCard class="coordinator" data-place="job-coordinator" :coordinator="view.coordinator" />
        <JobRegionMarks
          v-if="view.marks.length > 0"
          class="regions"
          :marks="view.marks"
          @choose="$emit('choose', $event)"
        />
      </div>
      <div class="below" :style="{ maxWidth: width > 0 && cards.length > 0 ? `${rowWidth}px` : undefined }">
        <JobArrows :arrows :width="rowWidth" :height="arrowHeight" :gap :inset />
        <p v-if="cards.length === 0" class="no-stores quiet stack">{{ t('jobPicture.noStores') }}</p>
        <div
          v-else
          class="stores stack"
          data-place="job-stores"
          :class="{ table: usesTableLayout, untouched: usesTableLayout && hasNoStoreStarted }"
          :style="{ '--columns': columnCount, '--names': `${inset}px`, gap: `${gap}px` }"
        >
          <div v-if="usesTableLayout" class="names" aria-hidden="true">
            <p v-for="({ text }, at) in view.stores[0]?.steps" :key="text" class="step one-line">
              <small class="quiet numbers small">{{ at + 1 }}</small>{{ text }}
            </p>
            <div class="facts stack small quiet">
              <p v-for="{ label } in view.stores[0]?.facts" :key="label" class="one-line">{{ label }}</p>
            </div>
          </div>
          <template v-for="{ store, usual } in cards" :key="store.storeId">
            <div v-if="usual && !showsSteps" class="usual column gap-2">
              <StoreCard
                v-bind="usual"
                :class="hasSmallCards ? 'small-card' : 'large-card'"
                :columns="logColumnLayout"
                :own-index="undefined"
                :group="undefined"
                :is-small="hasSmallCards"
              />
              <div class="kept" :data-store="store.name">
                <JobFacts :facts="store.facts" />
                <button class="switch inline-row gap-1 small" type="button" @click="showsSteps = true">
                  <Check :size="13" aria-hidden="true" />{{ t('jobPicture.showSteps') }}
                </button>
              </div>
            </div>
            <JobStoreCard
              v-else
              :store
              :is-column="usesTableLayout"
              :is-folded="activeStoreId !== undefined && activeStoreId !== store.storeId"
              @open="$emit('open', store.storeId, $event)"
            >
              <button v-if="usual" class="switch small" type="button" @click="showsSteps = false">
                {{ t('jobPicture.showLog') }}
              </button>
            </JobStoreCard>
          </template>
        </div>
      </div>
    </div>
  </div>
</template>

<style scoped>
.table-job {
  --card-padding: 14px 16px 12px;
  --line-height: 26px;
  --card-height: 314px;

  display: grid;
  flex: 1 0 auto;
  grid-template-columns: minmax(0, 1fr);
  align-content: center;
  container: job / inline-size;
  padding: 18px 20px;
}

.low {
  --card-padding: 10px 12px 6px;
  --line-height: 22px;
  --card-height: 276px;

  padding: 12px;
}

.room {
  width: 100%;
  max-width: 1100px;
  margin: 0 auto;
}

/* The coordinator stays in the middle, where the lines to the stores begin. */
.top {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, min(320px, 46%)) minmax(0, 1fr);
  align-items: center;
}

/* A taller card must not move the stores away from the coordinator. */
.asker {
  margin-block: -8px;
}

/* The card is too narrow for a table's name on the same line. */
.asker :deep(.one-line) {
  display: -webkit-box;
  overflow-wrap: anywhere;
  white-space: normal;
  -webkit-box-orient: vertical;
  -webkit-line-clamp: 2;
}

.call {
  width: clamp(16px, 5cqw, 56px);
  height: 2px;
  margin: 0 2px;
  background: var(--color-done-by-person);
}

.call::after {
  position: absolute;
  top: -4px;
  right: -1px;
  width: 9px;
  height: 10px;
  background: inherit;
  clip-path: polygon(0 0, 100% 50%, 0 100%);
  content: '';
}

.answer {
  transform: scaleX(-1);
}

.regions {
  /* Half a mark shows that there are more. */
  max-height: 116px;
  margin-left: clamp(8px, 2cqw, 24px);
}

.below {
  margin: 0 auto;
}

.stores {
  grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
}

.table {
  grid-template-columns: var(--names) repeat(var(--columns), minmax(0, 1fr));
  border-radius: var(--radius-panel);
  background: var(--color-surface);
  box-shadow: var(--shadow-card);
}

.names {
  padding: var(--card-padding);
  padding-inline: 0;
}

/* Level with the steps of the stores, which begin below their headers. */
.step:first-child {
  margin-top: 36px;
}

.step,
.facts {
  padding-left: 16px;
  border-top: 1px solid var(--color-line);
}

.step {
  height: var(--line-height);
  line-height: calc(var(--line-height) - 1px);
}

.step small {
  margin-right: 10px;
}

.facts {
  gap: 2px;
  padding-top: 8px;
  line-height: 20px;
}

.stores > *,
.no-stores {
  min-height: var(--card-height);
}

.no-stores {
  place-items: center;
  padding: 16px;
  border: 1.5px dashed color-mix(in srgb, var(--color-line-strong) 40%, transparent);
  border-radius: var(--radius-panel);
  text-align: center;
}

/* Keeps the room of the hidden rows, so that nothing moves when they appear. */
.untouched {
  margin-bottom: 70px;
}

.untouched > * {
  min-height: calc(var(--card-height) - 70px);
}

.untouched .facts,
.untouched :deep(footer) {
  display: none;
}

.large-card {
  height: 200px;
}

.small-card {
  height: 134px;
}

.kept {
  padding: 4px 12px;
}

.switch {
  min-height: 24px;
  color: var(--color-accent);
  font-weight: 550;
}

@container job (max-width: 700px) {
  .room {
    --card-padding: 10px 10px 6px;
  }
}

@container job (max-width: 540px) {
  .stores {
    --card-padding: 8px 6px 6px;
  }

  .top {
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
  }

  /* The header names the request, and the present step needs the room. */
  .asker {
    display: none;
  }

  .regions {
    order: -1;
    margin-left: -3px;
  }
}
</style>
