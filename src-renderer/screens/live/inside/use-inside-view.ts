import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { engineOfRequest } from '#database/tracing/common/request-engine'
import { tableJobOf } from '#database/tracing/common/table-job'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useLiveStore } from '#renderer/services/live/live-store'
import { isAfterRequest } from '#renderer/services/live/moment'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import type { RegionInStore } from '#tools/inspection/engines/store-contents'
import { useLiveView } from '../live-view'
import { useInsideStore } from './inside-store'
import {
  engineParts,
  partNames,
  partOfStage,
  rawEngineClass,
  storeEngineOfPart,
  type EnginePart,
  type StorePart,
} from './store-parts'
import { isStageOfStore, stageOfStep, storeOfRequest, storeVisitOf } from './store-visit'

/** The store that the view shows at the shown moment, what it holds, and where the request is in it. */
export type InsideView = ReturnType<typeof useInsideView>

/** Provides the state of the view inside a store. It follows the step's store, unless the user picks one. */
export function useInsideView() {
  const { t } = useI18n()
  const live = useLiveStore()
  const inside = useInsideStore()
  const overview = useOverviewStore()
  const { storeId: chosenStoreId } = useLiveView()
  const { nameOf } = useLiveMessages()

  const request = computed(() => (isAfterRequest(live.shown) ? undefined : live.shown?.request))
  const step = computed(() => stageOfStep(request.value))
  const stores = computed(() => overview.overview?.stores ?? [])
  const tile = computed(() => overview.overview?.tiles.find(({ regionId }) => regionId === live.regionId))
  const storeId = computed(() => {
    const requestStoreId = request.value && storeOfRequest(request.value)
    const leader = [...(live.shown?.replicas.values() ?? [])].find(({ role }) => role === 'leader')
    const wanted = [chosenStoreId.value, requestStoreId, leader?.storeId, tile.value?.storeIds[0]]
    return wanted.find((id) => stores.value.some((store) => store.storeId === id)) ?? stores.value[0]?.storeId ?? 0
  })
  const isRunning = computed(() => (live.shown?.nodes.get(storeId.value) ?? 'running') === 'running')
  const sample = computed(() => inside.shownSampleOf(storeId.value))
  const contents = computed(() => (isRunning.value ? sample.value?.contents : undefined))
  const visit = computed(() => storeVisitOf(isRunning.value ? request.value : undefined, storeId.value))
  const regionId = computed(() => visit.value.regionId ?? live.regionId)
  const region = computed(() => contents.value?.regions.find(({ id }) => id === regionId.value))

  /** The region, if the request creates or deletes it. The store has no record before the creation or after the deletion. */
  const jobRegion = computed(() => {
    const { stages = [], pausedIds = [] } = request.value ?? {}
    return tableJobOf(stages, pausedIds, step.value)?.regions.find((each) => each.regionId === regionId.value)
  })

  const engine = computed<EnginePart>(() => {
    const tracedEngine = engineOfRequest(visit.value.reachedStages)
    if (tracedEngine !== undefined) return tracedEngine
    const storeEngine = region.value?.storeEngine ?? jobRegion.value?.storeEngine
    return engineParts.find((part) => storeEngineOfPart[part] === storeEngine) ?? 'raft'
  })
  /** The box in which the shown step happens, or undefined if the step is on another store. */
  const partOfStep = computed(() => {
    const stage = step.value
    return stage && (!isStageOfStore(stage) || stage === visit.value.now) ? partOfStage(stage, engine.value) : undefined
  })

  function titleOf(part: StorePart): string {
    if (part === 'client' || part === 'coordinators' || part === 'stateMachine') return t(`inside.name.${part}`)
    if (part !== 'raw') return partNames[part]
    const name = contents.value?.rawEngine
    return name === undefined ? 'RawEngine' : (rawEngineClass(name) ?? name)
  }

  return {
    request,
    step,
    stores,
    storeId,
    chosenStoreId,
    name: computed(() => nameOf(storeId.value)),
    isRunning,
    /** Whether the store runs, but did not answer. */
    isSilent: computed(() => sample.value !== undefined && sample.value.contents === undefined),
    contents,
    visit,
    regionId,
    region,
    jobRegion,
    engine,
    partOfStep,
    titleOf,
    /** Whether the store leads a region. Prefers the moment's role, which can be newer than the store's sample. */
    leads: ({ id, isLeader }: RegionInStore) => {
      const replica = live.shown?.replicas.get(storeId.value)
      return replica?.regionId === id ? replica.role === 'leader' : isLeader
    },
    /** Returns the number of regions in an engine, or undefined if the store's contents are unknown. */
    regionCountOf: (part: EnginePart) => contents.value && (contents.value.regionCounts[storeEngineOfPart[part]] ?? 0),
    regionsOf: (...parts: readonly EnginePart[]) =>
      (contents.value?.regions ?? []).filter(({ storeEngine }) =>
        parts.some((part) => storeEngineOfPart[part] === storeEngine),
      ),
  }
}
