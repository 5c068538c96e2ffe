import { computed, type ComputedRef } from 'vue'
import { describeClusterCondition, type ClusterCondition } from '#database/client/common/cluster-conditions'
import { stuckJobReasons, describeStuckJob, type StuckJobCondition } from '#database/client/common/stuck-job'
import { regionConcerns, type RegionConcern } from '#database/model/region-choices'
import { isList, type TextValue } from '#locales/text'
import type { NodeProblem } from '#locales/tools/problems'
import { text } from '#renderer/locales/text'
import { formatEntityParam } from '#renderer/services/entity'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount, formatDateTime, formatList, formatTime } from '#renderer/ui/format'
import { describeUnfinishedCheck, type FoundProblem, type LockedRows } from '#tools/inspection/diagnosis/common/verdict'
import { useNodeProblemMessages } from './node-problems'
import { useProblemHeadings, type ClusterProblem, type ProblemTexts } from './problem-messages'
import { useRemoteOverviewStore } from './remote-overview-store'

/** The most damaged places that a problem lists. `doctor` lists all. */
const MAX_FOLDER_LINES = 10

/** Puts the problems in the overview's verdict into the user's language. All screens show this list. */
export function useClusterProblems(): ComputedRef<readonly ClusterProblem[]> {
  const { t, locale } = useClusterI18n()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const remoteOverview = useRemoteOverviewStore()
  const { headingOf, spellCount } = useProblemHeadings()
  const { describeStores, describeCoordinators } = useNodeProblemMessages()

  const countText = (count: number) => formatCount(count, locale.value)
  const list = (names: readonly string[]) => formatList(names, locale.value)
  const dateTimeText = (atMs: number) => formatDateTime(atMs, locale.value)
  const linkTo = (count: number, query: string) => ({
    label: t(count > 2 ? 'overview.show.all' : count === 2 ? 'overview.show.both' : 'overview.show.one', {
      count: countText(count),
    }),
    address: `/regions?${query}`,
  })

  const concerns = computed(() => overview.overview?.concerns)
  /** The remote overview's details on the regions, or undefined if its counts differ from those of the overview. */
  const regionDetails = computed(() => {
    const regionSummary = remoteOverview.regions
    const isSame = regionConcerns.every((concern) => regionSummary?.concerns[concern] === concerns.value?.[concern])
    return isSame ? regionSummary : undefined
  })

  function effectOfLeaderless(): string | undefined {
    if (regionDetails.value === undefined) return undefined
    const { tableNames, moreTables, keyCount } = regionDetails.value.leaderless
    const moreTablesText = moreTables === 0 ? [] : [t('overview.map.others', { count: moreTables }, moreTables)]
    const tables = list([...tableNames, ...moreTablesText])
    if (tables === '') return undefined
    return keyCount
      ? t('overview.leaderless.keys', { keys: countText(keyCount), tables })
      : t('overview.leaderless.tables', { tables })
  }

  function describeConcern(concern: RegionConcern, count: number): ProblemTexts {
    const messages = { ...headingOf(concern, count), link: linkTo(count, `view=table&concern=${concern}`) }
    if (concern === 'no-leader') return { ...messages, effect: effectOfLeaderless() ?? messages.effect }
    const replicasLeft = concern === 'degraded' ? regionDetails.value?.degraded.replicasLeft : undefined
    if (replicasLeft === undefined) return messages
    const spelledCount = t('regions.numbers').split(' ')[replicasLeft - 1] ?? replicasLeft
    const replicas = t('overview.replicas', { count: spelledCount }, replicasLeft)
    return { ...messages, title: t('overview.degraded', { count: spellCount(count), replicas }, count) }
  }

  const linesOf = (message: TextValue): readonly string[] =>
    isList(message) ? message.flatMap(linesOf) : [translateText(t, message)]

  function describeJobProblem(job: StuckJobCondition): ProblemTexts {
    const { title, effect, advice } = describeStuckJob(job, text('conditions.job.cancelInWindow'))
    return {
      title: translateText(t, title),
      effect: translateText(t, [...stuckJobReasons(job), ...effect]),
      advice: translateText(t, advice),
      link: {
        label: t('overview.openJob'),
        address: `/overview?inspect=${formatEntityParam({ kind: 'job', jobId: job.jobId })}`,
      },
    }
  }

  function describeConditionProblem(condition: ClusterCondition): ProblemTexts {
    if (condition.kind === 'job-stuck') return describeJobProblem(condition)
    const hasOwnNodes = session.capabilities.ownNodes
    const { title, effect, advice } = describeClusterCondition(condition, { time: dateTimeText, list }, hasOwnNodes)
    const seen = overview.overview?.conditions.find(({ kind }) => kind === condition.kind)
    const isWatched = seen !== undefined && session.capabilities.live
    const since = isWatched ? [text('conditions.seenSince', { time: formatTime(seen.seenSinceMs, locale.value) })] : []
    const messages = {
      title: translateText(t, title),
      effect: translateText(t, [...since, effect]),
      advice: translateText(t, advice),
    }
    if (condition.kind === 'rows-differ') {
      return {
        ...messages,
        link: { label: t('regions.rowCheck.show'), address: `/regions/${condition.differences[0].regionId}` },
      }
    }
    if ('lines' in condition && condition.lines.length > 0) {
      const places = condition.lines.slice(0, MAX_FOLDER_LINES).map((line) => translateText(t, line))
      const more = condition.lines.length > places.length ? ['…'] : []
      return { ...messages, lines: { effect: [messages.effect, ...places, ...more], advice: [messages.advice] } }
    }
    if (condition.kind !== 'switched-off') return messages
    return { ...messages, lines: { effect: linesOf([effect, ...since]), advice: linesOf(advice) } }
  }

  function describeClusterProblem(kind: NodeProblem, count: number, lockedRows: LockedRows | undefined): ProblemTexts {
    const messages = headingOf(kind, count)
    const link = { label: t('overview.locks'), address: '/data/all?view=locks' }
    if (kind === 'deadlock') return { ...messages, link }
    if (lockedRows === undefined) return messages
    const sinceText = t('overview.lockedSince', { time: dateTimeText(lockedRows.sinceMs) })
    const rowNames = lockedRows.names.join(', ') + (lockedRows.hasMore ? ', …' : '.')
    return { ...messages, effect: `${rowNames} ${sinceText} ${messages.effect}`, link }
  }

  function describeProblem(problem: FoundProblem): ProblemTexts {
    const { count } = problem
    switch (problem.about) {
      case 'condition':
        return describeConditionProblem(problem.condition)
      case 'stores':
        return describeStores(problem.kind, problem.storeIds)
      case 'coordinators':
        return describeCoordinators(problem.kind, problem.addresses)
      case 'concern':
        return describeConcern(problem.kind, count)
      case 'difference':
        return {
          ...headingOf(problem.kind, count, problem.group),
          link: linkTo(count, `view=compare&problem=${problem.kind}`),
        }
      case 'checks': {
        const { title, effect, advice } = headingOf(problem.kind, count)
        const reasons = problem.checks.map((check) => translateText(t, describeUnfinishedCheck(check)))
        return {
          title,
          effect: translateText(t, [effect, ...reasons]),
          advice,
          lines: { effect: reasons, advice: [advice] },
        }
      }
      case 'cluster':
        return describeClusterProblem(problem.kind, count, problem.lockedRows)
    }
  }

  return computed(() => {
    return (overview.overview?.verdict.findings ?? [])
      .filter((problem) => !isOnlyUnsaved(problem))
      .map((problem) => {
        const { kind, severity, about } = problem
        return {
          ...describeProblem(problem),
          id: `${severity} ${kind}`,
          kind,
          about,
          tone: severity === 'error' ? 'alarm' : 'note',
        }
      })
  })
}

/** Every saved cluster lacks some data. That needs no attention, so Overview only names those checks. */
const isOnlyUnsaved = (problem: FoundProblem): boolean =>
  problem.about === 'checks' && problem.checks.every(({ reason }) => reason.id === 'overview.checks.notSaved')
