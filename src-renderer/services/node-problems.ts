import { useI18n } from 'vue-i18n'
import type { StoreView } from '../../src-main/inspection/overview'
import { groupBy } from '../../src-main/shared/collections'
import type { ProblemKind } from '../../src-main/shared/words/problems'
import { formatCount, formatList, formatTime } from '../ui/format'
import { useComparisonStore } from './comparison-store'
import { useHeartbeatAge } from './heartbeat-age'
import { useOverviewStore } from './overview-store'
import type { ClusterProblem } from './problem-words'
import { useProblemHeadings } from './problem-words'
import { textWords } from './text-words'

/** Share of the disk that is used. */
export const FULL_DISK = 0.9
/** The most nodes that a title names. */
const MOST_NAMED = 3

/** Returns a function that lists the problems of the stores and coordinators of a remote cluster. */
export function useNodeProblems(): () => ClusterProblem[] {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  const comparison = useComparisonStore()
  const heartbeatAge = useHeartbeatAge()
  const { wordsOf } = useProblemHeadings()
  const list = (names: readonly string[]) => formatList(names, locale.value)

  function heartbeatOf({ heartbeatAgeMs, serverAddress }: StoreView): string {
    const host = serverAddress.replace(/:\d+$/, '')
    if (heartbeatAgeMs === undefined) return t('overview.silent.never', { host })
    return t('overview.silent.text', { age: heartbeatAge(heartbeatAgeMs), host })
  }

  /** Since when it is silent, and which regions it led. */
  function lastAnswerOf({ lastAnswer }: StoreView): string[] {
    if (lastAnswer === undefined) return []
    const { atMs, leaderCount, led } = lastAnswer
    const since = t('overview.silent.lastAnswer', { time: formatTime(atMs, locale.value) })
    if (leaderCount === 0) return [since]
    const named = led.map(({ regionId: region, tableName: table }) =>
      table === undefined ? String(region) : t('overview.silent.region', { region, table }),
    )
    const more = t('overview.silent.moreRegions', { count: formatCount(leaderCount - led.length, locale.value) })
    const regions = list(leaderCount > led.length ? [...named, more] : named)
    return [since, t('overview.silent.led', { count: formatCount(leaderCount, locale.value), regions }, leaderCount)]
  }

  function wordsOfStore(kind: ProblemKind, view: StoreView): Pick<ClusterProblem, 'title' | 'effect' | 'advice'> {
    const { storeId: store, silence } = view
    const { title, effect, advice } = wordsOf(kind)
    const afterLastAnswer = (rest: string) => textWords(t, [...lastAnswerOf(view), rest])
    if (kind === 'store-stopped') {
      return { title: t('overview.silent.stopped', { store }), effect: afterLastAnswer(effect), advice }
    }
    if (kind === 'store-not-reached') return { title: t('overview.unreached', { store }), effect, advice }
    if (kind !== 'store-offline') return { title, effect: `${store}. ${effect}`, advice }
    const silent = t('overview.silent.title', { store })
    return {
      title: silence ? t('overview.silent.how', { title: silent, how: t(`overview.silent.${silence}`) }) : silent,
      effect: afterLastAnswer(heartbeatOf(view)),
      advice: silence === 'timeout' ? t('overview.silent.timeoutAdvice') : advice,
    }
  }

  function ofStores(kind: ProblemKind, affected: readonly StoreView[]): ClusterProblem {
    const words = wordsOf(kind, affected.length)
    const common = { ...words, tone: kind === 'store-not-compared' ? 'note' : 'alarm', about: 'stores' } as const
    const [first, ...others] = affected
    if (first !== undefined && others.length === 0) {
      const { storeId, regionCount } = first
      const label = t('overview.show.regions', { count: formatCount(regionCount, locale.value) }, regionCount)
      return {
        ...common,
        ...wordsOfStore(kind, first),
        link: { label, address: `/regions?view=table&store=${storeId}` },
      }
    }
    const stores = list(affected.map(({ storeId }) => String(storeId)))
    if (affected.length > MOST_NAMED || (kind !== 'store-offline' && kind !== 'store-stopped')) {
      return { ...common, effect: `${stores}. ${words.effect}` }
    }
    const each = affected.flatMap((store) => (store.lastAnswer ? [`${store.storeId}:`, ...lastAnswerOf(store)] : []))
    return { ...common, title: t('overview.silent.several', { stores }), effect: textWords(t, [words.effect, ...each]) }
  }

  function stores(): ClusterProblem[] {
    const unread = new Map(comparison.comparison?.unread.map(({ storeId, error }) => [storeId, error]))
    const kindOf = ({ storeId, state, answers, lastAnswer }: StoreView): ProblemKind | undefined => {
      const error = unread.get(storeId)
      if (state === 'STORE_OFFLINE') return 'store-offline'
      if (error?.code === 'NODE_NOT_THE_SAME') return 'other-node'
      if (answers || state !== 'STORE_NORMAL') return error && 'store-not-compared'
      return lastAnswer?.hasHeartbeats === false ? 'store-stopped' : 'store-not-reached'
    }
    return [...groupBy(overview.overview?.stores ?? [], kindOf)].flatMap(([kind, affected]) =>
      kind === undefined ? [] : ofStores(kind, affected),
    )
  }

  function coordinators(): ClusterProblem[] {
    const all = overview.overview?.coordinators ?? []
    const away = all.filter(({ answers }) => !answers)
    const [first] = away
    if (first === undefined) return []
    const words = wordsOf(first.isDown ? 'coordinator-offline' : 'coordinator-not-reached', away.length)
    const address = all.find(({ isLeader }) => isLeader)?.serverAddress
    const counts = { answering: all.length - away.length, count: all.length }
    const leads = address === undefined ? [] : [t('overview.silent.leader', { address, ...counts })]
    const effect = textWords(t, [...leads, words.effect])
    const common = { ...words, effect, tone: 'note', about: 'stores' } as const
    if (first.wasLeader && away.length === 1) {
      return [{ ...common, title: t('overview.silent.leadingCoordinator', { address: first.serverAddress }) }]
    }
    return [{ ...common, effect: `${list(away.map(({ serverAddress }) => serverAddress))}. ${effect}` }]
  }

  function fullDisks(): ClusterProblem[] {
    const { stores: all = [], conditions = [] } = overview.overview ?? {}
    const named = new Set(
      conditions.flatMap((each) => ('shortages' in each ? each.shortages : [])).map(({ storeId }) => storeId),
    )
    return all.flatMap(({ storeId, freeBytes, totalBytes }) => {
      if (freeBytes === undefined || totalBytes === undefined || named.has(storeId)) return []
      const used = 1 - freeBytes / totalBytes
      if (used < FULL_DISK) return []
      const title = t('overview.disk.title', { store: storeId, share: Math.floor(100 * used) })
      const common = { kind: undefined, tone: 'alarm', about: 'stores' } as const
      return [{ ...common, id: `disk-${storeId}`, title, effect: t('overview.disk.text') }]
    })
  }

  return () => [...stores(), ...fullDisks(), ...coordinators()]
}
