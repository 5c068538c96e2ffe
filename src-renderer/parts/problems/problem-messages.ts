import { useI18n } from 'vue-i18n'
import { isIndexConcern } from '#database/model/region-choices'
import { leaderlessAdvice, type ConditionKind, type ProblemKind, type Voter } from '#locales/tools/problems'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { formatCount, formatList } from '#renderer/ui/format'
import type { FoundProblem } from '#tools/inspection/health/common/verdict'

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

/** The affected replica that a problem's advice names. */
export interface ProblemLocation {
  readonly regionId?: number | undefined
  readonly storeId?: number | undefined
  /** The voters of a region without a leader. Default: the first such region of the cluster. */
  readonly voters?: readonly Voter[] | undefined
}

/** Returns a function that gives the title, effect and advice of a problem. `doctor` prints the same texts. */
export function useProblemMessages() {
  const { t, locale } = useI18n()
  const session = useSessionStore()
  const tracing = useTracingStore()
  const overview = useOverviewStore()

  function adviceFor(kind: ProblemKind, place: ProblemLocation): string {
    const { regionId, voters } = place.voters === undefined ? (overview.overview?.leaderless ?? place) : place
    if (kind === 'no-leader' && regionId !== undefined && voters !== undefined) {
      const { advice, stores, storeText, parameters } = leaderlessAdvice(regionId, voters)
      if (advice === 'connect' && tracing.state?.isFrozen === true) return t('frame.noElection')
      const storeNames = stores.map(({ storeId, raftAddress }) =>
        t(`problem.leaderless.${storeText}`, { store: storeId, address: raftAddress }),
      )
      return t(`problem.leaderless.${advice}`, { ...parameters, stores: formatList(storeNames, locale.value) })
    }
    return t(`problem.${kind}.advice`, {
      jobs: t('problem.place.jobs'),
      route: t(session.isSaved ? 'problem.place.routeOfSaved' : 'problem.place.route'),
      locks: t('problem.place.locks'),
      drop: t('problem.place.drop'),
      region: place.regionId ?? (isIndexConcern(kind) || kind === 'under-replicated' ? 'REGION' : ''),
      store: place.storeId ?? '',
    })
  }

  /** Describes a problem that affects `count` regions or nodes. */
  return (kind: ProblemKind, count = 1, problemLocation: ProblemLocation = {}) => {
    const effect = t(`problem.${kind}.effect`)
    const advice = overview.names.inText(adviceFor(kind, problemLocation))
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
  const { t, locale } = useI18n()
  const describeProblem = useProblemMessages()
  const spellCount = (count: number) => t('overview.numbers').split(' ')[count - 1] ?? formatCount(count, locale.value)
  const headingOf = (kind: ProblemKind, count = 1, problemLocation?: ProblemLocation) => {
    const { effect, advice } = describeProblem(kind, count, problemLocation)
    return { effect, advice, title: t(`problem.${kind}.title`, { count: spellCount(count) }, count) }
  }
  return { spellCount, headingOf }
}
