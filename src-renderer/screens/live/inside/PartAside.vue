<script setup lang="ts">
import { X } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { nearbyRegions } from '#database/cluster/common/nearby-regions'
import { engineTitle } from '#database/tracing/common/request-engine'
import SuggestionList from '#renderer/parts/diagram/SuggestionList.vue'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { formatDurationMs } from '#renderer/ui/format'
import IconButton from '#renderer/ui/IconButton.vue'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { Definition } from '#renderer/ui/values/definition'
import type { RegionInStore } from '#tools/inspection/engines/store-contents'
import { useInsideStore } from './inside-store'
import { engineOfPart, isAddedPart, partNames, textKeyOf, type StorePart } from './store-parts'
import { useInsideView } from './use-inside-view'

/** Explains the selected component of a store, and lists its contents at the shown moment. */
const { part } = defineProps<{ part: StorePart }>()

const { t, locale } = useI18n()
const router = useRouter()
const inside = useInsideStore()
const view = useInsideView()
const formatKeys = useRegionKeysText()
const heartbeatAge = useHeartbeatAge()

/** The engines whose regions a box lists. */
const enginesOfPart: Readonly<Partial<Record<StorePart, readonly string[]>>> = {
  raft: ['raft'],
  raftNodes: ['raft'],
  stateMachine: ['raft'],
  rocks: ['rocks'],
  memory: ['memory'],
  ownRaw: ['memory'],
}
const engines = computed(() => {
  if (part === 'raw') return view.enginesOnRaw.value
  if (part === 'regionMeta') return view.engines.value
  return isAddedPart(part) ? [engineOfPart(part)] : (enginesOfPart[part] ?? [])
})
const regions = computed(() => nearbyRegions(view.regionsOf(...engines.value), view.regionId.value))

function regionsText(...selectedEngines: readonly string[]): string {
  const count = selectedEngines.reduce((sum, engine) => sum + (view.regionCountOf(engine) ?? 0), 0)
  return t('inside.regions', { store: view.name.value, of: selectedEngines.join(), count }, count)
}

function regionFact({ id, tableName, keys, state, recordEpoch, entries }: RegionInStore): Definition {
  const parameters = { store: view.name.value, region: String(id) }
  if (part === 'regionMeta') {
    const epoch = t('inside.recordEpoch', { ...parameters, state, epoch: String(recordEpoch) })
    return { term: `META_REGION_${id}`, value: `${state}, ${epoch}` }
  }
  const index = entries.at(-1)?.index
  const range = [tableName, keys && formatKeys(keys, 'sentence')].filter(Boolean).join(', ')
  const value = part === 'raftNodes' && index !== undefined ? t('inside.logEnd', { ...parameters, index }) : range
  return { term: t('inside.fact.region', parameters), value }
}

const facts = computed<readonly Definition[]>(() => {
  const contents = view.contents.value
  if (contents === undefined) return []
  const addressFact = { term: t('inside.fact.address'), value: contents.address }
  const reportFacts = [
    { term: t('inside.fact.interval'), value: formatDurationMs(contents.reportIntervalMs, locale.value) },
    {
      term: t('inside.fact.lastReport'),
      value: contents.reportAgeMs === undefined ? '–' : heartbeatAge(contents.reportAgeMs),
    },
  ]
  const serverFacts = [
    { term: t('inside.fact.id'), value: String(view.storeId.value) },
    addressFact,
    { term: t('inside.fact.state'), value: contents.state ?? 'STORE_NEW' },
  ]
  const regionFacts = [
    { term: t('inside.fact.all'), value: regionsText(...engines.value) },
    ...regions.value.map(regionFact),
  ]
  switch (part) {
    case 'client':
    case 'controller':
      return []
    case 'service':
      return [addressFact]
    case 'storage':
      return view.engines.value.map((engine) => ({ term: engineTitle(engine), value: regionsText(engine) }))
    case 'coordinators':
      return reportFacts
    case 'serverMeta':
      return serverFacts
    case 'meta':
      return [
        { term: partNames.serverMeta, value: contents.address },
        { term: partNames.regionMeta, value: regionsText(...view.engines.value) },
      ]
    case 'regionMeta':
      return [...regionFacts, ...reportFacts]
    default:
      return regionFacts
  }
})

const links = computed<readonly MenuItem[]>(() => {
  const store = String(view.storeId.value)
  const link = (id: 'region' | 'regions' | 'storage' | 'records', address: string, region = '') => ({
    id,
    label: t(`inside.open.${id}`, { store: view.name.value, region }),
    run: () => void router.push(address),
  })
  const region = regions.value.find(({ id }) => id === view.regionId.value) ?? regions.value[0]
  const isMeta = part === 'meta' || part === 'regionMeta'
  return [
    ...(region ? [link('region', `/regions/${region.id}?store=${store}`, String(region.id))] : []),
    link('regions', `/regions?view=table&store=${store}`),
    isMeta
      ? link('records', `/stores?store=${store}&view=files&family=meta`)
      : link('storage', `/stores?store=${store}&view=files`),
  ]
})
</script>

<template>
  <div class="aside stack">
    <header class="row spread">
      <h2 class="subheading">{{ view.titleOf(part) }}</h2>
      <IconButton :icon="X" :label="t('action.close')" @click="inside.selected = undefined" />
    </header>
    <p class="prose">{{ t(`inside.purpose.${textKeyOf(part)}`) }}</p>
    <template v-if="facts.length > 0">
      <h2 class="subheading">{{ t('inside.holds', { store: view.name.value }) }}</h2>
      <dl class="stack gap-2">
        <div v-for="{ term, value } in facts" :key="term" class="flex wrap spread">
          <dt class="quiet">{{ term }}</dt>
          <dd class="breaks copyable">{{ value }}</dd>
        </div>
      </dl>
    </template>
    <SuggestionList :suggestions="links" />
  </div>
</template>

<style scoped>
.aside {
  align-content: start;
  gap: 14px;
}

dl div {
  column-gap: 12px;
}
</style>
