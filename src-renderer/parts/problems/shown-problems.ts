// The program sends finished problems. This file only translates them, and turns their links into addresses.

import { computed, type ComputedRef } from 'vue'
import { groupBy } from '#base/collections'
import { mapParameters, type TextValue } from '#locales/text'
import { formatEntityParam } from '#renderer/services/entity'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { formatCount, formatDateTime, formatList, formatTime } from '#renderer/ui/format'
import { problemAt, type Problem, type ProblemLink } from '#tools/inspection/diagnosis/common/problem'

/** A problem of the cluster, or a fault that the user has caused, in the user's language. */
export interface ShownProblem {
  readonly id: string
  /** The kind of a problem. A fault has none. */
  readonly kind?: Problem['kind']
  /** The emphasis: `alarm` if the user must act. */
  readonly tone: 'alarm' | 'note'
  readonly isAboutNodes: boolean
  readonly title: string
  readonly effect: string
  readonly details?: readonly string[]
  /** It stays a text, so that its commands get their buttons. */
  readonly advice?: TextValue
  readonly link?: { readonly label: string; readonly address: string } | undefined
  /** Whether the user injected the fault, and can repair it. */
  readonly isFault?: boolean
}

/** A time that is further back is shown with its date. */
const SAME_DAY_MS = 12 * 3_600_000
/** The number of details beside a link, which leads to all of them. */
const MAX_DETAILS_WITH_LINK = 3
/** The states into which only a fault puts a node. */
const faultStates: ReadonlySet<string> = new Set(['killed', 'stopped', 'paused'])
const silenceKinds: ReadonlySet<Problem['kind']> = new Set([
  'store-offline',
  'store-stopped',
  'store-silent',
  'store-not-reached',
  'coordinator-offline',
  'coordinator-not-reached',
])

/** Returns a function that spells out a small number for the beginning of a title, as in "Two stores do not answer". */
export function useSpelledCount(): (count: number) => string {
  const { t, locale } = useClusterI18n()
  return (count) => t('overview.numbers').split(' ')[count - 1] ?? formatCount(count, locale.value)
}

/** Returns a function that puts a problem into the user's language. */
export function useShowProblem(): (problem: Problem) => ShownProblem & { readonly advice: TextValue } {
  const { t, locale } = useClusterI18n()
  const session = useSessionStore()
  const tracing = useTracingStore()
  const overview = useOverviewStore()
  const spellCount = useSpelledCount()
  const countText = (count: number) => formatCount(count, locale.value)

  function withDates(content: TextValue): TextValue {
    const earliestMs = session.capabilities.live ? (overview.overview?.takenAtMs ?? 0) - SAME_DAY_MS : Infinity
    return mapParameters(content, (each) =>
      'timeMs' in each && each.timeMs < earliestMs ? formatDateTime(each.timeMs, locale.value) : each,
    )
  }
  const translate = (content: TextValue) => translateText(t, withDates(content))

  function titleOf({ title }: Problem): string {
    const { count } = title.parameters
    if (typeof count !== 'number') return translate(title)
    const values = Object.entries(title.parameters).map(([name, value]) => [
      name,
      typeof value === 'object' && 'nodes' in value ? value : translate(value),
    ])
    return t(title.id, { ...Object.fromEntries(values), count: spellCount(count) }, count)
  }

  function linkOf(link: ProblemLink, kind: Problem['kind']): ShownProblem['link'] {
    switch (link.to) {
      case 'locks':
        return { label: t('overview.locks'), address: '/data/all?view=locks' }
      case 'job':
        return {
          label: t('overview.openJob'),
          address: `/overview?inspect=${formatEntityParam({ kind: 'job', jobId: link.jobId })}`,
        }
      case 'region':
        return { label: t('regions.rowCheck.show'), address: `/regions/${link.regionId}` }
      case 'store': {
        const label = t('overview.show.regions', { count: countText(link.regionCount) }, link.regionCount)
        return { label, address: `/regions?view=table&store=${link.storeId}` }
      }
      case 'regions':
      case 'comparison': {
        const { count, to } = link
        return {
          label: t(`overview.show.${count > 2 ? 'all' : count === 2 ? 'both' : 'one'}`, { count: countText(count) }),
          address: `/regions?${to === 'regions' ? 'view=table&concern' : 'view=compare&problem'}=${kind}`,
        }
      }
    }
  }

  /** Names the user's faults if they explain why all nodes of a problem are silent. The verdict cannot know them. */
  function faultsBehind({ kind, storeIds, addresses }: Problem): string | undefined {
    // A store that is leaving has its own advice.
    const isLeaving = overview.overview?.stores.some((store) => store.isLeaving && storeIds.includes(store.storeId))
    if (!silenceKinds.has(kind) || isLeaving === true) return undefined
    const nodes = (session.view?.nodes ?? []).filter(
      ({ nodeId, serverAddress, state }) =>
        faultStates.has(state) && (storeIds.includes(nodeId) || addresses.includes(serverAddress)),
    )
    if (nodes.length === 0 || nodes.length < storeIds.length + addresses.length) return undefined
    const faults = Array.from(
      groupBy(nodes, ({ state }) => state),
      ([state, group]) => {
        const names = group.map(({ nodeId }) => nodeLabel(nodeId, overview.overview) ?? '')
        return t(`overview.fault.${state}`, { nodes: formatList(names, locale.value) }, names.length)
      },
    )
    return formatList(faults, locale.value)
  }

  return (received) => {
    // The program judges the age of evidence with each verdict. If none arrives, the last one ages here.
    const problem = overview.isVerdictOld
      ? problemAt(received, (overview.overview?.takenAtMs ?? 0) + overview.ageMs)
      : received
    const { kind, severity, effect, advice, steps, link, seenSinceMs } = problem
    const details = problem.details.slice(
      0,
      link && problem.needsAllDetails !== true ? MAX_DETAILS_WITH_LINK : undefined,
    )
    const moreCount = problem.details.length - details.length + (problem.moreDetails ?? 0)
    // For a store and its regions, the last heartbeat says more.
    const since =
      seenSinceMs === undefined || link?.to === 'store' || link?.to === 'regions'
        ? []
        : [t('overview.seenSince', { time: formatTime(seenSinceMs, locale.value) })]
    const awaitsElection =
      kind === 'no-leader' && steps[0]?.action === 'repair-network' && tracing.state?.isFrozen === true
    const faults = faultsBehind(problem)
    const ofFault = faults !== undefined && {
      // The effects of the other kinds wonder whether the node is down.
      effect: translate([t('overview.fault.expected', { faults }), ...(kind.endsWith('-offline') ? effect : [])]),
      advice: t('overview.fault.undo', { button: t('live.tool.repairAll') }),
    }
    return {
      id: `${severity} ${kind}`,
      kind,
      tone: severity === 'error' ? 'alarm' : 'note',
      isAboutNodes: problem.regionIds.length === 0 && problem.storeIds.length + problem.addresses.length > 0,
      title: titleOf(problem),
      effect: translate([...effect, ...since]),
      details: [
        ...details.map(translate),
        ...(moreCount > 0 ? [t('overview.moreDetails', { count: countText(moreCount) })] : []),
      ],
      advice: awaitsElection ? t('frame.noElection') : withDates(advice),
      link: link && linkOf(link, kind),
      ...ofFault,
    }
  }
}

/** Provides the problems of the open cluster. All screens show this list. */
export function useClusterProblems(): ComputedRef<readonly ShownProblem[]> {
  const overview = useOverviewStore()
  const show = useShowProblem()
  return computed(() => {
    const { problems = [], checks = [] } = overview.overview?.verdict ?? {}
    // Every saved cluster lacks some data. That needs no attention, so Overview only names those checks.
    const lacksOnlyUnsaved = checks.every(
      ({ reason }) => reason === undefined || unremarkableReasons.includes(reason.id),
    )
    return problems.filter(({ kind }) => kind !== 'not-checked' || !lacksOnlyUnsaved).map(show)
  })
}

const unremarkableReasons = ['overview.checks.notSaved', 'overview.checks.explained', 'overview.checks.skipped']
