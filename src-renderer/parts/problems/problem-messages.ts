import type { ConditionKind, ProblemKind } from '#locales/tools/problems'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { formatCount, formatList } from '#renderer/ui/format'
import { adviceFor, firstCommandOf, type ProblemPlace } from '#tools/inspection/diagnosis/common/advice'
import type { FoundProblem } from '#tools/inspection/diagnosis/common/verdict'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { useComparisonStore } from './comparison-store'

/** A problem of the cluster, with its texts in the user's language. */
export interface ClusterProblem {
  readonly id: string
  readonly kind: ProblemKind | ConditionKind
  /** The emphasis of the problem: `alarm` if the user must act. */
  readonly tone: 'alarm' | 'note'
  readonly about: FoundProblem['about']
  readonly title: string
  readonly effect: string
  readonly advice?: string
  /** The sentences of effect and advice, if they are about several separate things. */
  readonly lines?: { readonly effect: readonly string[]; readonly advice: readonly string[] }
  readonly link?: { readonly label: string; readonly address: string }
}

export type ProblemTexts = Pick<ClusterProblem, 'title' | 'effect' | 'advice' | 'lines' | 'link'>

/** The place that a problem's advice names. The default is the first region that has the problem. */
export interface ProblemLocation extends ProblemPlace {
  /** The region itself, which the overview of a large cluster may lack. */
  readonly region?: Pick<RegionTile, 'regionId' | 'state' | 'storeIds' | 'concerns'>
}

/** Returns a function that gives the title, effect and advice of a problem. `doctor` prints the same texts. */
export function useProblemMessages() {
  const { t, locale } = useClusterI18n()
  const session = useSessionStore()
  const tracing = useTracingStore()
  const overview = useOverviewStore()
  const comparison = useComparisonStore()

  function placeOf(kind: ProblemKind, location: ProblemLocation): ProblemPlace {
    const { leaderless, tiles = [] } = overview.overview ?? {}
    if (kind === 'no-leader' && location.voters === undefined) return leaderless ?? location
    const tableOf = (id: number | undefined) => tiles.find(({ regionId }) => regionId === id)?.tableId
    const hasRescue = kind === 'no-leader' || kind === 'region-replaced'
    if (hasRescue && tableOf(location.regionId) === (tableOf(leaderless?.regionId) ?? NaN))
      return { ...location, rescue: leaderless?.rescue }
    const firstAffected = tiles.find(({ concerns }) => concerns.some((concern) => concern === kind))
    return { ...location, regionId: location.regionId ?? firstAffected?.regionId }
  }

  function adviceText(kind: ProblemKind, location: ProblemLocation): string {
    const { stores = [], conditions = [], tiles = [] } = overview.overview ?? {}
    const place = placeOf(kind, location)
    const regions = location.region === undefined ? tiles : [...tiles, location.region]
    const advice = adviceFor(kind, place, {
      hasOwnNodes: overview.overview !== undefined && overview.overview.hasOwnNodes !== false,
      stores,
      conditions,
      regions: new Map(regions.map((region) => [region.regionId, region])),
      differences: comparison.comparison?.differences ?? [],
      names: overview.names,
      list: (items) => formatList(items, locale.value),
    })
    const couldElect = kind === 'no-leader' && advice.steps[0]?.action === 'repair-network'
    if (couldElect && tracing.state?.isFrozen === true) return t('frame.noElection')
    if (advice.sentences !== undefined) return translateText(t, advice.sentences)
    if (kind === 'store-offline' && overview.storesById.get(place.storeId ?? 0)?.silence === 'timeout')
      return t('overview.silent.timeoutAdvice')
    return t(`problem.${kind}.advice`, {
      jobs: t('problem.place.jobs'),
      route: t(session.capabilities.recorded ? 'problem.place.routeOfSaved' : 'problem.place.route'),
      locks: t('problem.place.locks'),
      drop: t('problem.place.drop'),
      // The overview of a large cluster may not know which region has a broken index.
      command: firstCommandOf(advice) ?? 'dingo-sandbox region rebuild-index REGION',
      region: place.regionId ?? '',
      store: place.storeId ?? '',
    })
  }

  /** Describes a problem that affects `count` regions or nodes. */
  return (kind: ProblemKind, count = 1, problemLocation: ProblemLocation = {}) => {
    const effect = t(`problem.${kind}.effect`)
    const advice = adviceText(kind, problemLocation)
    return {
      title: t(`problem.${kind}.title`, { count: formatCount(count, locale.value) }, count),
      effect,
      advice,
      /** The effect and the advice in one text. */
      text: [effect, advice].join(locale.value.startsWith('zh') ? '' : ' '),
    }
  }
}

/**
 * Returns a variant of {@link useProblemMessages} for the list of problems, whose titles spell out small numbers: "Two
 * stores do not answer".
 */
export function useProblemHeadings() {
  const { t, locale } = useClusterI18n()
  const describeProblem = useProblemMessages()
  const spellCount = (count: number) => t('overview.numbers').split(' ')[count - 1] ?? formatCount(count, locale.value)
  const headingOf = (kind: ProblemKind, count = 1, problemLocation?: ProblemLocation) => {
    const { effect, advice } = describeProblem(kind, count, problemLocation)
    return { effect, advice, title: t(`problem.${kind}.title`, { count: spellCount(count) }, count) }
  }
  return { spellCount, headingOf }
}
