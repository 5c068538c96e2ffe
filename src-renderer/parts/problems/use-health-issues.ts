import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { groupBy } from '#base/collections'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatDurationMs, formatList } from '#renderer/ui/format'
import { useClusterProblems, useSpelledCount, type ShownProblem } from './shown-problems'

/** Returns the issues that need attention. Causes come before their effects, so the user's faults are first. */
export function useHealthIssues(): ComputedRef<readonly ShownProblem[]> {
  const { t, locale } = useI18n()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const problems = useClusterProblems()
  const spellCount = useSpelledCount()

  const nameOf = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? ''
  const listText = (names: readonly string[]) => formatList(names, locale.value)
  const delayText = (delayMs: number) => formatDurationMs(delayMs, locale.value)
  const faultIssue = (id: string, title: string, effect: string): ShownProblem => ({
    id,
    tone: 'note',
    isAboutNodes: true,
    title,
    effect,
    isFault: true,
  })

  function nodeIssues(): readonly ShownProblem[] {
    const byState = groupBy(session.view?.nodes ?? [], ({ state }) => state)
    return (['failed', 'killed', 'stopped', 'paused'] as const).flatMap((state) => {
      const names = (byState.get(state) ?? []).map(({ nodeId }) => nameOf(nodeId))
      if (names.length === 0) return []
      const title = t(`overview.fault.${state}`, { nodes: listText(names) }, names.length)
      const issue = faultIssue(state, title, t('overview.fault.majority'))
      return state === 'failed' ? { ...issue, tone: 'alarm', isFault: false } : issue
    })
  }

  /** Describes the cut or delayed links. Both directions count as one if they have the same fault. */
  function linkIssues(kind: 'cut' | 'delayed', ways: ReadonlyArray<{ from: number; to: number; delayMs?: number }>) {
    const names = ways.flatMap(({ from, to, delayMs }) => {
      const isBidirectional = ways.some((back) => back.from === to && back.to === from && back.delayMs === delayMs)
      if (isBidirectional && from > to) return []
      const link = `${nameOf(from)}\u00a0${isBidirectional ? '↔' : '→'}\u00a0${nameOf(to)}`
      return delayMs === undefined ? link : `${link} (${delayText(delayMs)})`
    })
    const count = names.length
    return count === 0
      ? []
      : [faultIssue(kind, t(`overview.fault.${kind}`, { count: spellCount(count) }, count), names.join(', '))]
  }

  /** Lists what the user has done to a local cluster. The verdict has the problems that result. */
  function faultIssues(): readonly ShownProblem[] {
    const { cutLinks = [], delayedLinks = [], slowDisks = [] } = session.view ?? {}
    const found = [...nodeIssues(), ...linkIssues('cut', cutLinks), ...linkIssues('delayed', delayedLinks)]
    for (const { nodeId, delayMs } of slowDisks) {
      const title = t('overview.fault.slowDisk', { node: nameOf(nodeId) })
      found.push(faultIssue(`disk-${nodeId}`, title, t('overview.fault.sync', { delay: delayText(delayMs) })))
    }
    return found
  }

  return computed(() => [...faultIssues(), ...problems.value])
}
