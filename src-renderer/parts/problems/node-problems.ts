import type { ProblemKind } from '#locales/tools/problems'
import { text } from '#renderer/locales/text'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatCount, formatList, formatTime } from '#renderer/ui/format'
import type { StoreView } from '#tools/inspection/overview/overview'
import { useProblemHeadings, type ProblemTexts } from './problem-messages'

const MAX_NAMED_NODES = 3

/** Returns functions that describe the problems of stores and coordinators. */
export function useNodeProblemMessages() {
  const { t, locale } = useClusterI18n()
  const overview = useOverviewStore()
  const heartbeatAge = useHeartbeatAge()
  const { headingOf } = useProblemHeadings()
  const joinNames = (names: readonly string[]) => formatList(names, locale.value)

  function describeHeartbeat(store: StoreView): string {
    const heartbeatAgeMs = overview.heartbeatAgeOf(store)
    const host = store.serverAddress.replace(/:\d+$/, '')
    if (heartbeatAgeMs === undefined) return t('overview.silent.never', { host })
    return t('overview.silent.text', { age: heartbeatAge(heartbeatAgeMs), host })
  }

  /** Describes since when a store has not responded, and which regions it led. */
  function describeLastResponse({ lastAnswer }: StoreView): string[] {
    if (lastAnswer === undefined) return []
    const { atMs, leaderCount, led } = lastAnswer
    const since = t('overview.silent.lastAnswer', { time: formatTime(atMs, locale.value) })
    if (leaderCount === 0) return [since]
    const regionNames = led.map(({ regionId: region, tableName: table }) =>
      table === undefined ? String(region) : t('overview.silent.region', { region, table }),
    )
    const more = t('overview.silent.moreRegions', { count: formatCount(leaderCount - led.length, locale.value) })
    const regions = joinNames(leaderCount > led.length ? [...regionNames, more] : regionNames)
    return [since, t('overview.silent.led', { count: formatCount(leaderCount, locale.value), regions }, leaderCount)]
  }

  function describeStore(kind: ProblemKind, storeView: StoreView): ProblemTexts {
    const { storeId: store, silence } = storeView
    const { title, effect, advice } = headingOf(kind, 1, { storeId: store })
    const withLastResponse = (sentence: string) => translateText(t, [...describeLastResponse(storeView), sentence])
    if (kind === 'store-stopped') {
      return { title: t('overview.silent.stopped', { store }), effect: withLastResponse(effect), advice }
    }
    if (kind === 'disk-full') {
      const share = Math.floor(100 * (1 - (storeView.freeBytes ?? 0) / (storeView.totalBytes ?? 1)))
      return { title: t('overview.fullDisk', { store, share }), effect, advice }
    }
    if (kind === 'store-not-reached') return { title: t('overview.unreached', { store }), effect, advice }
    if (kind !== 'store-offline') return { title, effect: `${storeView.name}. ${effect}`, advice }
    const silent = t('overview.silent.title', { store })
    return {
      title: silence ? t('overview.silent.how', { title: silent, how: t(`overview.silent.${silence}`) }) : silent,
      effect: withLastResponse(describeHeartbeat(storeView)),
      advice,
    }
  }

  function describeStores(kind: ProblemKind, storeIds: readonly number[]): ProblemTexts {
    const affectedStores = storeIds.flatMap((storeId) => overview.storesById.get(storeId) ?? [])
    const advice = new Set(storeIds.map((storeId) => headingOf(kind, 1, { storeId }).advice))
    const messages = { ...headingOf(kind, affectedStores.length), advice: translateText(t, [...advice]) }
    const [firstStore, ...otherStores] = affectedStores
    if (firstStore !== undefined && otherStores.length === 0) {
      const { storeId, regionCount } = firstStore
      const label = t('overview.show.regions', { count: formatCount(regionCount, locale.value) }, regionCount)
      return {
        ...describeStore(kind, firstStore),
        link: { label, address: `/regions?view=table&store=${storeId}` },
      }
    }
    if (affectedStores.length > MAX_NAMED_NODES || (kind !== 'store-offline' && kind !== 'store-stopped')) {
      return { ...messages, effect: `${joinNames(affectedStores.map(({ name }) => name))}. ${messages.effect}` }
    }
    const stores = text.node(affectedStores.map(({ storeId }) => storeId))
    const storeSentences = affectedStores.flatMap((store) =>
      store.lastAnswer ? [`${store.name}:`, ...describeLastResponse(store)] : [],
    )
    return {
      ...messages,
      title: t('overview.silent.several', { stores }),
      effect: translateText(t, [messages.effect, ...storeSentences]),
    }
  }

  function describeCoordinators(kind: ProblemKind, addresses: readonly string[]): ProblemTexts {
    const coordinators = overview.overview?.coordinators ?? []
    const messages = headingOf(kind, addresses.length)
    const address = coordinators.find(({ isLeader }) => isLeader)?.serverAddress
    const counts = { answering: coordinators.length - addresses.length, count: coordinators.length }
    const leaderSentences = address === undefined ? [] : [t('overview.silent.leader', { address, ...counts })]
    const effect = translateText(t, [...leaderSentences, messages.effect])
    const formerLeaderAddress = coordinators.find(({ wasLeader }) => wasLeader)?.serverAddress
    if (addresses.length === 1 && addresses[0] === formerLeaderAddress) {
      return { ...messages, effect, title: t('overview.silent.leadingCoordinator', { address: formerLeaderAddress }) }
    }
    const unnamed = coordinators.flatMap(({ serverAddress }, index) =>
      serverAddress === '' ? t('overview.silent.unnamedCoordinator', { name: `C${index + 1}` }) : [],
    )
    return { ...messages, effect: `${joinNames([...addresses.filter(Boolean), ...unnamed])}. ${effect}` }
  }

  return { describeStores, describeCoordinators }
}
