import { computed } from 'vue'
import type { ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { conditionWords } from '../../src-main/shared/cluster-conditions'
import { text } from '../../src-main/shared/words/text'
import { byProblem } from '../../src-main/shared/words/problems'
import type { RegionConcern } from '../../src-main/shared/region-choices'
import { regionConcerns } from '../../src-main/shared/region-choices'
import { firstIf } from '../../src-main/shared/collections'
import { formatCount, formatDateTime, formatList, formatTime } from '../ui/format'
import { useComparisonStore } from './comparison-store'
import { useNodeProblems } from './node-problems'
import { useOverviewStore } from './overview-store'
import type { ClusterProblem } from './problem-words'
import { useProblemHeadings } from './problem-words'
import { useRemoteOverviewStore } from './remote-overview-store'
import { useSessionStore } from './session-store'
import { textWords } from './text-words'

/** More rows are not named in a problem. */
const MOST_ROWS = 3
/** After a split or merge, DingoDB's stores report the new epoch with their third heartbeat at the latest. */
const EPOCHS_DIFFER_MS = 30_000

/**
 * Problems that the coordinators, the stores and the last comparison report, the most serious first. All screens show this list. The
 * session knows more about the nodes of a local cluster.
 */
export function useClusterProblems(): ComputedRef<readonly ClusterProblem[]> {
  const { t, locale } = useI18n()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const remoteOverview = useRemoteOverviewStore()
  const comparison = useComparisonStore()
  const { wordsOf, countWord } = useProblemHeadings()
  const nodeProblems = useNodeProblems()

  const number = (count: number) => formatCount(count, locale.value)
  const list = (names: readonly string[]) => formatList(names, locale.value)
  const dateTime = (atMs: number) => formatDateTime(atMs, locale.value)
  const linkTo = (count: number, query: string) => ({
    label: t(count > 2 ? 'overview.show.all' : count === 2 ? 'overview.show.both' : 'overview.show.one', {
      count: number(count),
    }),
    address: `/regions?${query}`,
  })

  const concerns = computed(() => overview.overview?.concerns)
  /** Names of tables and numbers of replicas, if they are of the same moment. */
  const details = computed(() => {
    const known = remoteOverview.regions
    const isSame = regionConcerns.every((concern) => known?.concerns[concern] === concerns.value?.[concern])
    return isSame ? known : undefined
  })

  /** Without what a healthy split or merge causes for a moment. The stores of a local cluster report it at once. */
  const lasting = computed(() => {
    const found = concerns.value
    if (found === undefined || session.remote === undefined || session.neverChanges) return found
    const { takenAtMs = 0 } = overview.overview ?? {}
    const differForMs = takenAtMs - (overview.epochsDifferSinceMs ?? takenAtMs)
    return differForMs > EPOCHS_DIFFER_MS ? found : { ...found, 'other-epoch': 0 }
  })

  function effectOfLeaderless(): string | undefined {
    if (details.value === undefined) return undefined
    const { tableNames, moreTables, keyCount } = details.value.leaderless
    const others = moreTables === 0 ? [] : [t('overview.map.others', { count: moreTables }, moreTables)]
    const tables = list([...tableNames, ...others])
    if (tables === '') return undefined
    return keyCount
      ? t('overview.leaderless.keys', { keys: number(keyCount), tables })
      : t('overview.leaderless.tables', { tables })
  }

  /** Whether the regions without a leader are those that no store has. Advice about elections would be wrong. */
  function areOnNoStore(count: number): boolean {
    const kind = 'region-on-no-store'
    const lost = comparison.comparison?.groups.find((group) => group.kind === kind)?.count ?? 0
    return (
      count <= lost && comparison.kindsByRegion.get(overview.overview?.leaderless?.regionId ?? 0)?.has(kind) === true
    )
  }

  function ofConcern(concern: RegionConcern): ClusterProblem[] {
    const found = lasting.value?.[concern] ?? 0
    const { count = found, replicasLeft } = (concern === 'degraded' && details.value?.degraded) || {}
    if (count === 0 || (concern === 'no-leader' && areOnNoStore(count))) return []
    const words = wordsOf(concern, count)
    const link = linkTo(count, `view=table&concern=${concern}`)
    const common = { ...words, about: 'regions', link } as const
    if (concern === 'no-leader') return [{ ...common, tone: 'alarm', effect: effectOfLeaderless() ?? words.effect }]
    if (replicasLeft === undefined) return [{ ...common, tone: 'note' }]
    const replicasWord = t('regions.numbers').split(' ')[replicasLeft - 1] ?? replicasLeft
    const replicas = t('overview.replicas', { count: replicasWord }, replicasLeft)
    return [{ ...common, tone: 'note', title: t('overview.degraded', { count: countWord(count), replicas }, count) }]
  }

  /** Without those that the overview finds itself, which is newer. */
  function differences(): ClusterProblem[] {
    const found: Readonly<Partial<Record<string, number>>> = lasting.value ?? {}
    const groups = comparison.comparison?.groups ?? []
    return groups
      .filter(({ kind }) => kind !== 'no-leader' && (found[kind] ?? 0) === 0)
      .map(({ kind, severity, count, ...place }) => ({
        ...wordsOf(kind, count, place),
        id: `${severity}-${kind}`,
        tone: severity === 'error' ? 'alarm' : 'note',
        about: 'regions',
        link: linkTo(count, `view=compare&problem=${kind}`),
      }))
  }

  function conditions(): ClusterProblem[] {
    const isHeldByLocks = comparison.comparison?.oldLocks.some(({ holdsSafePoint }) => holdsSafePoint) ?? false
    return (overview.overview?.conditions ?? [])
      .filter(({ kind }) => kind !== 'safe-point-stuck' || !isHeldByLocks)
      .map((condition) => {
        const { kind, seenSinceMs } = condition
        const { severity, title, effect, advice } = conditionWords(condition, { time: dateTime, list })
        const time = formatTime(seenSinceMs, locale.value)
        const since = session.isSaved || session.remote === undefined ? [] : [text('conditions.seenSince', { time })]
        return {
          ...{ id: kind, kind, about: 'cluster', tone: severity === 'error' ? 'alarm' : 'note' },
          ...{ title: textWords(t, title), effect: textWords(t, [...since, effect]), advice: textWords(t, advice) },
        }
      })
  }

  function unreadableTables(): ClusterProblem[] {
    if (comparison.comparison?.hasAllTables !== false) return []
    return [{ ...wordsOf('tables-unreadable'), tone: 'note', about: 'regions' }]
  }

  function leftOut(): ClusterProblem[] {
    const { regionsLeftOut = 0, areReportsLeftOut = false } = overview.overview ?? {}
    const problems: ClusterProblem[] = []
    // An alarm, because the cluster must not look healthy.
    if (regionsLeftOut > 0)
      problems.push({ ...wordsOf('regions-left-out', regionsLeftOut), tone: 'alarm', about: 'regions' })
    if (areReportsLeftOut) problems.push({ ...wordsOf('answers-left-out'), tone: 'note', about: 'stores' })
    return problems
  }

  function oldLocks(): ClusterProblem[] {
    const holders = comparison.comparison?.oldLocks ?? []
    if (holders.length === 0) return []
    const { length: holding } = holders.filter(({ holdsSafePoint }) => holdsSafePoint)
    const { effect, ...words } = holding > 0 ? wordsOf('locks-hold-gc', holding) : wordsOf('old-locks', holders.length)
    const since = t('overview.lockedSince', { time: dateTime(holders[0]?.startedAtMs ?? 0) })
    const rows = holders.flatMap((holder) => holder.rows.map(({ key }) => key.text))
    const named = rows.slice(0, MOST_ROWS).join(', ') + (rows.length > MOST_ROWS ? ', …' : '.')
    const link = { label: t('overview.locks'), address: '/data/all?view=locks' }
    return [{ ...words, tone: 'note', about: 'regions', effect: `${named} ${since} ${effect}`, link }]
  }

  return computed(() => {
    const ofRegions = regionConcerns.flatMap(ofConcern)
    const all =
      session.remote === undefined
        ? [...ofRegions, ...conditions().filter(({ kind }) => kind !== 'node-failed')]
        : [
            ...ofRegions,
            ...conditions(),
            ...nodeProblems(),
            ...differences(),
            ...oldLocks(),
            ...unreadableTables(),
            ...leftOut(),
          ]
    // A full disk has done no harm yet, or there is a problem that says so.
    const placeOf = ({ kind = 'store-not-reached' }: ClusterProblem) => kind
    return all
      .sort((left, right) => byProblem(placeOf(left), placeOf(right)))
      .sort(firstIf(({ tone }) => tone !== 'note'))
  })
}
