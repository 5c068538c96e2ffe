import { computed } from 'vue'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { shortNodeName } from '#database/model/node-number'
import type { TextValue } from '#locales/text'
import { useClusterProblems } from '#renderer/parts/problems/shown-problems'
import { entityAddress, type Entity } from '#renderer/services/entity'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { explainError } from '#renderer/services/messages/describe-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** An entry of the Problems panel. */
export interface PanelEntry {
  readonly id: string
  /** The severity. `alarm` means that the user must act. */
  readonly tone: 'alarm' | 'note'
  readonly title: string
  readonly why: TextValue
  readonly next: TextValue
  /** The wall time of a warning in ms, or undefined for a current problem. */
  readonly atMs: number | undefined
  /** The route of the screen with more details. */
  readonly address: string | undefined
}

/** Collects the cluster's current problems, followed by its warnings, newest first. */
export function useProblems() {
  const { t } = useClusterI18n()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const clusterProblems = useClusterProblems()

  function problemFromError(
    id: string,
    error: SerializedSandboxError,
    overrides: Partial<PanelEntry> & Pick<PanelEntry, 'tone'>,
  ): PanelEntry {
    const description = explainError(t, error, overview.names)
    return {
      id,
      title: description.what,
      why: description.why,
      next: description.next,
      atMs: undefined,
      address: undefined,
      ...overrides,
    }
  }

  const currentProblems = computed<readonly PanelEntry[]>(() => {
    const foundProblems: PanelEntry[] = []
    const view = session.view
    if (view?.error) foundProblems.push(problemFromError('session', view.error, { tone: 'alarm', address: '/learn' }))
    for (const { nodeId, role, name, lastError } of view?.nodes ?? []) {
      if (lastError === undefined) continue
      const entity: Entity = role === 'store' ? { kind: 'store', storeId: nodeId } : { kind: 'coordinator', nodeId }
      const title = t('panelProblem.node', { node: shortNodeName(name) })
      foundProblems.push({
        ...problemFromError(`node-${nodeId}`, lastError, { tone: 'alarm' }),
        title,
        address: entityAddress(entity),
      })
    }
    for (const { id, tone, title, effect, details = [], advice = '', link } of clusterProblems.value) {
      foundProblems.push({
        id,
        tone,
        title,
        why: [effect, ...details].join('\n'),
        next: advice,
        atMs: undefined,
        address: link?.address,
      })
    }
    return foundProblems
  })

  const warnings = computed<readonly PanelEntry[]>(() =>
    [...(session.view?.warnings ?? [])].reverse().map(({ atMs, nodeId, warning }, index) => {
      const node = session.view?.nodes.find((each) => each.nodeId === nodeId)
      // Warnings need no action.
      return {
        id: `warning-${atMs}-${index}`,
        tone: 'note',
        title: node === undefined ? t('panelProblem.warning') : shortNodeName(node.name),
        why: SandboxError.deserialize(warning).fullText,
        next: '',
        atMs,
        address: undefined,
      }
    }),
  )

  const problems = computed(() => [...currentProblems.value, ...warnings.value])
  const currentProblemCount = computed(() => currentProblems.value.length)
  const needsAttention = computed(() => currentProblems.value.some(({ tone }) => tone === 'alarm'))
  /** Whether all checks of the open cluster are clean. */
  const isChecked = computed(() => {
    if (session.view === undefined) return false
    if (!session.isRunning) return true
    return overview.overview?.verdict.outcome === 'healthy' && !overview.isVerdictOld
  })
  return { problems, currentProblemCount, needsAttention, isChecked }
}
