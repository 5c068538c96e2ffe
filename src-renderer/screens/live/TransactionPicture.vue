<script setup lang="ts">
import { ArrowRight, Check, Crown, Eye, Lock, X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import ClientCard from '#renderer/parts/diagram/ClientCard.vue'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import VoteChips from '#renderer/ui/VoteChips.vue'
import type { TransactionView } from './use-transaction'

/** Draws a transaction's rows with their old value, new value and lock, and what other clients would read. */
const { cards, columns, second } = defineProps<{
  title: string
  cards: TransactionView['cards']
  keys: TransactionView['keys']
  columns: TransactionView['columns']
  second: TransactionView['second']
  /** The state of the request. */
  state: string
  /** Whether the shown step is the client's. */
  isMarked?: boolean
}>()

const { t } = useI18n()
const hasSum = computed(() => columns.some(({ sum }) => sum !== undefined))
/** The class that points the client's arrow at the row of its call. Other rows only get a border. */
const arrow = computed(() => {
  if (cards[0]?.isCalled === true) return 'to-first'
  return cards.length === 2 && cards[1]?.isCalled === true && second === undefined ? 'to-second' : 'no-arrow'
})
</script>

<template>
  <div class="picture scroll grow relative" :class="{ two: second }">
    <ClientCard
      class="you"
      :class="arrow"
      :name="second && t('live.program.first')"
      :text="title"
      :state
      :data-marked="isMarked || undefined"
    />
    <ol class="stack">
      <li
        v-for="card in cards"
        :key="card.key"
        class="relative"
        :class="{ pointing: card.pointsToPrimary && cards.length === 2, called: card.isCalled }"
      >
        <RouterLink :to="card.regionId === undefined ? {} : `/regions/${card.regionId}`">
          <header class="row gap-2 nowrap">
            <template v-if="card.leader">
              <StoreBadge :store-id="card.leaderId ?? 0" is-past />
              <Crown class="quiet rigid" :size="15" aria-hidden="true" />
            </template>
            <strong class="one-line">{{ card.region }}</strong>
            <VoteChips
              v-if="card.saved.length > 0"
              class="at-end small quiet"
              :label="t('live.transaction.savedOn')"
              :chips="card.saved"
              needs=""
            />
          </header>
          <p class="amounts row nowrap numbers wrap">
            <b class="one-line heavy">{{ card.key }}</b>
            <template v-if="card.after !== undefined">
              <template v-if="card.before !== undefined">
                <component :is="card.isReplaced ? 'del' : 'span'" class="before one-line">{{ card.before }}</component>
                <ArrowRight class="quiet rigid" :size="18" aria-hidden="true" />
              </template>
              <del v-if="card.state === 'undone'" class="after one-line">{{ card.after }}</del>
              <ins v-else class="after one-line by-user" :class="card.state">{{ card.after }}</ins>
            </template>
            <span v-else class="one-line">{{ card.before }}</span>
            <em v-if="card.state !== 'open'" class="inline-row at-end bold" :class="card.state">
              <component
                :is="card.state === 'locked' ? Lock : card.state === 'undone' ? X : Check"
                :size="13"
                aria-hidden="true"
              />{{ t(`live.transaction.state.${card.state}`) }}
            </em>
          </p>
          <p v-if="card.refusal" class="refusal row gap-1">
            <X class="rigid" :size="14" aria-hidden="true" />{{ card.refusal }}
          </p>
          <p>{{ card.about }}</p>
        </RouterLink>
      </li>
    </ol>
    <ClientCard v-if="second" class="second" :name="t('live.program.second')" v-bind="second" />
    <table v-if="columns.length > 0" class="numbers full-width">
      <caption class="heavy">
        <Eye :size="15" aria-hidden="true" />{{ t('live.transaction.others') }}
      </caption>
      <thead>
        <tr>
          <td />
          <th v-for="{ title: name, isNow } in columns" :key="name" scope="col" :class="{ now: isNow }">{{ name }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(key, at) in keys" :key="key">
          <th scope="row">{{ key }}</th>
          <td
            v-for="column in columns"
            :key="column.title"
            :class="{
              now: column.isNow,
              later: column.isLater,
              changed: column.isNow && column.values[at] !== columns[0]?.values[at],
            }"
          >
            {{ column.values[at] }}
          </td>
        </tr>
        <tr v-if="hasSum" class="quiet">
          <th scope="row">{{ t('live.transaction.together') }}</th>
          <td v-for="column in columns" :key="column.title" :class="{ now: column.isNow, later: column.isLater }">
            {{ column.sum }}
          </td>
        </tr>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
/* It scrolls by itself, so that a new row does not push the toolbar out of the window. */
.picture {
  flex-basis: 0;
  min-height: 300px;
  container-type: inline-size;
  padding: 16px 24px 0;
}

.you {
  width: 240px;
  margin: 0 auto;
}

/* Violet is for the user's own request. */
.second {
  --color-done-by-person: var(--color-text);
  --color-done-by-person-surface: var(--color-surface);

  position: absolute;
  top: 16px;
  right: 24px;
  width: min(260px, 50% - 156px);
  box-shadow: var(--shadow-card);
}

/* From the user's card to the first row. */
.you::before {
  position: absolute;
  top: 44px;
  right: calc(50% + 120px);
  left: 25%;
  height: 62px;
  border: 2px solid var(--color-done-by-person);
  border-width: 2px 0 0 2px;
  border-top-left-radius: 40px;
  content: '';
}

ol {
  grid-template-columns: repeat(auto-fit, minmax(300px, 1fr));
  gap: 16px 84px;
  margin-top: 16px;
}

.you::after {
  position: absolute;
  top: 106px;
  left: calc(25% - 4.5px);
  width: 11px;
  height: 11px;
  background: var(--color-done-by-person);
  clip-path: polygon(0 0, 100% 0, 50% 100%);
  content: '';
}

.to-second::before {
  right: 25%;
  left: calc(50% + 120px);
  transform: scaleX(-1);
}

.to-second::after {
  left: calc(75% - 6.5px);
}

.no-arrow::before,
.no-arrow::after {
  display: none;
}

.called a {
  box-shadow: 0 0 0 1px var(--color-done-by-person);
}

/* From the lock to the row that decides. */
.pointing::before,
.pointing::after {
  position: absolute;
  top: 50%;
  right: calc(100% + 2px);
  width: 76px;
  height: 2px;
  background: var(--color-text);
  content: '';
  pointer-events: none;
}

.pointing::after {
  right: calc(100% + 72px);
  width: 11px;
  height: 11px;
  clip-path: polygon(0 50%, 100% 0, 100% 100%);
  transform: translateY(-4.5px);
}

/* One row below the other. */
@container (max-width: 731px) {
  .to-second::before,
  .to-second::after {
    display: none;
  }

  .second {
    position: static;
    width: auto;
    margin-top: 16px;
  }

  .you::before {
    top: 106px;
    left: 50%;
    height: 4px;
    border-top: 0;
    border-radius: 0;
  }

  .you::after {
    left: calc(50% - 4.5px);
  }

  .pointing::before,
  .pointing::after {
    top: -16px;
    right: auto;
    left: 34px;
    width: 2px;
    height: 16px;
  }

  .pointing::after {
    left: 29.5px;
    width: 11px;
    height: 11px;
    clip-path: polygon(50% 0, 100% 100%, 0 100%);
    transform: none;
  }
}

/* Both programs still fit side by side. */
@container (min-width: 516px) and (max-width: 731px) {
  .two .you {
    margin-left: 0;
  }

  .two .you::before {
    left: 25%;
  }

  .two .you::after {
    left: calc(25% - 4.5px);
  }

  .two .second {
    position: absolute;
    width: 260px;
    margin-top: 0;
  }
}

a {
  display: block;
  height: 100%;
  padding: 6px 16px;
  border-radius: var(--radius-panel);
  background: var(--color-surface);
  box-shadow: var(--shadow-card);
  color: inherit;
}

a header {
  height: 22px;
}

a p:last-child,
.refusal {
  font-size: 12.5px;
}

.refusal {
  font-weight: 650;
}

.amounts {
  gap: 0 6px;
  font-size: 22px;
  line-height: 34px;
}

.amounts b {
  min-width: 40px;
  font-size: 15px;
}

span.before {
  font-weight: 680;
}

del {
  color: var(--color-text-muted);
  font-weight: 450;
}

ins {
  padding: 0 8px;
  border: 1.5px dashed;
  border-radius: 8px;
  font-weight: 680;
  line-height: 31px;
  text-decoration: none;
}

ins.committed {
  border-color: transparent;
  background: var(--color-done-by-person-surface);
}

em {
  gap: 6px;
  padding: 0 10px 0 8px;
  border-radius: 12px;
  background: var(--color-hover);
  font-size: 12px;
  font-style: normal;
  line-height: 24px;
}

em.committed {
  background: var(--color-text);
  color: var(--color-surface);
}

table {
  margin-top: 6px;
  border-spacing: 0;
  table-layout: fixed;
}

caption {
  padding-left: 16px;
  line-height: 24px;
  text-align: start;
}

caption svg {
  margin-right: 8px;
  vertical-align: -3px;
}

th,
td {
  height: 22px;
  padding: 0 14px;
  font-weight: 500;
  text-align: start;
}

thead th {
  color: var(--color-text-muted);
  font-size: 12px;
}

th[scope='row'] {
  padding-left: 16px;
  font-weight: 600;
}

.now {
  background: var(--color-surface);
}

thead .now {
  border-radius: 10px 10px 0 0;
  color: var(--color-accent);
  font-weight: 650;
}

tbody tr:last-child .now {
  border-radius: 0 0 10px 10px;
}

.changed {
  color: var(--color-done-by-person);
  font-weight: 700;
}

.later {
  color: var(--color-stale);
}

@container (max-width: 440px) {
  .picture {
    padding: 12px 8px;
  }
}
</style>
