import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { engineNameOf } from '#database/model/region'
import { storageEngineNames } from '#database/model/rows/table-description'
import { engineOfRequest } from '#database/tracing/common/request-engine'
import { tableJobOf } from '#database/tracing/common/table-job'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useLiveStore } from '#renderer/services/live/live-store'
import { isAfterRequest } from '#renderer/services/live/moment'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import type { RegionInStore } from '#tools/inspection/engines/store-contents'
import { useLiveView } from '../live-view'
import { useInsideStore } from './inside-store'
import { engineOfPart, isAddedPart, partNames, partOfStage, rawEngineClass, type StorePart } from './store-parts'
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

  /** The name of the engine that has the shown region. */
  const engine = computed(() => {
    const { storeEngine = 'STORE_ENG_RAFT_STORE', addedEngine } = jobRegion.value ?? {}
    return (
      engineOfRequest(visit.value.reachedStages) ?? region.value?.engine ?? engineNameOf({ storeEngine, addedEngine })
    )
  })
  /** The names of the store's engines, from left to right. An added one that has regions is listed even if it is not loaded. */
  const engines = computed(() => {
    const loaded = stores.value.find((store) => store.storeId === storeId.value)?.addedEngines ?? []
    const names = [...loaded, ...(contents.value?.engines ?? [])].map(({ name }) => name)
    return [...new Set([...storageEngineNames, ...[...names, engine.value].sort()])]
  })
  const contentsOf = (name: string) => contents.value?.engines.find((each) => each.name === name)
  /** The box in which the shown step happens, or undefined if the step is on another store. */
  const partOfStep = computed(() => {
    const stage = step.value
    return stage && (!isStageOfStore(stage) || stage === visit.value.now) ? partOfStage(stage, engine.value) : undefined
  })

  function titleOf(part: StorePart): string {
    if (part === 'client' || part === 'coordinators' || part === 'stateMachine') return t(`inside.name.${part}`)
    if (isAddedPart(part)) return engineOfPart(part)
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
    engines,
    /** The engines above the store's raw engine. MemEngine has its own. */
    enginesOnRaw: computed(() => engines.value.filter((name) => name !== 'memory')),
    partOfStep,
    titleOf,
    /** Whether the store leads a region. Prefers the moment's role, which can be newer than the store's sample. */
    leads: ({ id, isLeader }: RegionInStore) => {
      const replica = live.shown?.replicas.get(storeId.value)
      return replica?.regionId === id ? replica.role === 'leader' : isLeader
    },
    /** Returns the number of regions in an engine, or undefined if the store's contents are unknown. */
    regionCountOf: (name: string) => contents.value && (contentsOf(name)?.regionCount ?? 0),
    rowCountOf: (name: string) => contentsOf(name)?.rowCount,
    regionsOf: (...names: readonly string[]) =>
      (contents.value?.regions ?? []).filter((each) => names.includes(each.engine)),
  }
}
