<script setup lang="ts">
import { Crown } from '@lucide/vue'
import { useElementSize } from '@vueuse/core'
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import { groupBy } from '#base/collections'
import { damagedStoreIds, type ClusterPicture, type PictureRegion } from '#renderer/parts/nodes/cluster-picture'
import StoreBadge from '#renderer/parts/nodes/StoreBadge.vue'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'

/** The regions of a small cluster by table, each with its keys and its replicas. */
const { picture, storeId } = defineProps<{
  picture: ClusterPicture
  /** The store whose regions are highlighted. */
  storeId: number | undefined
}>()

/** The minimum width of a card, with its gap. */
const CARD_PX = 220

const { t } = useI18n()
const { width } = useElementSize(useTemplateRef<HTMLElement>('host'))
const columnCount = computed(() => Math.max(1, Math.floor(width.value / CARD_PX)))
const keysText = useRegionKeysText()
const overview = useOverviewStore()

function cardOf({ tile, roles }: PictureRegion) {
  const replicas = picture.stores.flatMap(({ nodeId, mark, isStale }) => {
    const role = roles.get(nodeId)
    if (role === undefined) return []
    const title = t('overview.replicaOn', {
      store: mark,
      role: tile.hasRaft ? t(`cluster.role.${role}`) : t('overview.onlyCopy'),
    })
    return { nodeId, role, isStale, title }
  })
  const problems = tile.concerns.map((concern) => t(`problem.${concern}.label`))
  // The concerns can be older than what the program knows of its own stores. A silent store may only be out of reach.
  const lacksReplica = picture.stores.some(
    ({ nodeId, condition }) => roles.has(nodeId) && !/^(?:running|silent)$/.test(condition),
  )
  if (lacksReplica && problems.length === 0) problems.push(t('problem.degraded.label'))
  if (damagedStoreIds(picture).some((id) => roles.has(id))) problems.unshift(t('overview.damagedStore'))
  if (overview.differingRowIn(tile.regionId) !== undefined) problems.unshift(t('overview.rowsDiffer'))
  return {
    regionId: tile.regionId,
    keys: tile.keys === undefined ? tile.name : keysText(tile.keys, 'sentence'),
    isSentence: tile.keys !== undefined,
    isChanging: tile.isStepped === true && problems.length === 0,
    problems: problems.join(', '),
    hasRaft: tile.hasRaft,
    leader: picture.stores.find(({ nodeId, isStale }) => nodeId === overview.leaderOf(tile) && !isStale)?.mark,
    isElsewhere: storeId !== undefined && !roles.has(storeId),
    replicas,
  }
}

const tables = computed(() =>
  Array.from(
    groupBy(picture.regions, ({ tile }) => tile.tableId),
    ([tableId, regions]) => ({
      tableId,
      name: regions[0]?.tile.tableName ?? t('overview.map.withoutTable'),
      cards: regions.map(cardOf),
    }),
  ),
)
</script>

<template>
  <div ref="host" class="regions canvas stack" :style="{ '--columns': columnCount }">
    <section
      v-for="{ tableId, name, cards } in tables"
      :key="tableId ?? 0"
      :aria-label="name"
      :style="{ '--span': Math.min(columnCount, cards.length) }"
    >
      <p class="one-line">
        <strong>{{ name }}</strong>
        <span class="quiet small">{{ t('overview.regions', { count: cards.length }, cards.length) }}</span>
      </p>
      <ul class="stack">
        <li v-for="card in cards" :key="card.regionId" :class="{ elsewhere: card.isElsewhere }">
          <RouterLink class="column full-height" :to="`/regions/${card.regionId}`">
            <span class="keys bold one-line" :class="{ sentence: card.isSentence }" :title="card.keys">{{
              card.keys
            }}</span>
            <span class="row spread gap-2 small">
              <span class="quiet numbers nowrap">{{ t('overview.region', { region: String(card.regionId) }) }}</span>
              <span v-if="card.isChanging" class="changing medium by-user">{{ t('overview.changing') }}</span>
              <span v-else class="problems medium one-line alarm" :title="card.problems">{{ card.problems }}</span>
            </span>
            <span class="replicas row wrap">
              <span
                v-for="{ nodeId, role, isStale, title } in card.replicas"
                :key="nodeId"
                class="inline-row"
                :class="[role, { stale: isStale }]"
                role="img"
                :aria-label="title"
                :title
              >
                <StoreBadge :store-id="nodeId" nested />
              </span>
              <span v-if="!card.hasRaft" class="at-end quiet small nowrap">{{ t('overview.onlyCopy') }}</span>
              <span v-else-if="card.leader" class="inline-row gap-1 at-end quiet small nowrap">
                <Crown :size="13" aria-hidden="true" />{{ t('overview.leads', { store: card.leader }) }}
              </span>
            </span>
          </RouterLink>
        </li>
      </ul>
    </section>
  </div>
</template>

<style scoped>
.regions {
  grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
  gap: var(--space-4) 10px;
  padding: 14px 16px 16px;
}

/* Small tables share a line. */
section {
  grid-column: span var(--span);
}

ul {
  grid-template-columns: repeat(var(--span), minmax(0, 1fr));
  gap: 10px;
}

p {
  margin-bottom: var(--space-2);
}

p span {
  margin-left: var(--space-2);
}

a {
  padding: 12px 14px 14px;
  border-radius: 10px;
  background: var(--color-raised);
  box-shadow: var(--shadow-card);
  color: var(--color-text);
}

a:hover {
  box-shadow: 0 0 0 1.5px var(--color-accent);
}

/* Names keep their case, and so do Chinese sentences, which can begin with a key. */
.sentence:lang(en)::first-letter {
  text-transform: uppercase;
}

.replicas {
  gap: 6px;
  margin-top: var(--space-3);
}

.stale :deep(.store-mark),
.learner :deep(.store-mark) {
  outline: 1.5px dashed var(--hue);
  outline-offset: -1.5px;
  background: none;
  box-shadow: none;
}

.stale :deep(.store-mark) {
  outline-color: var(--color-stale);
  color: var(--color-text-muted);
}

.elsewhere a {
  background: none;
  box-shadow: none;
}
</style>
