import { commandOf, stepsFor, type CommandStep } from '#database/client/common/advice-steps'
import { text } from '#locales/tools/problem-text'
import type { ClusterMaps } from '../../cluster-reader'
import type { Check, Probe, ProbeContext } from '../check'
import { createProblem, MAX_NAMED_NODES, standardText, truncateReason, type Problem } from '../common/problem'

/** Finds out whether the cluster refuses writes, for lack of resources or because an operator says so. */
export const writesCheck: Check = { name: 'writes', createProbe: () => probe }

const READ_ONLY = { severity: 'error', impacts: [{ state: 'read-only' }] } as const

const probe: Probe = async (context) => {
  const state = await context.client.inspection.clusterState(context.options)
  const { clusterReadOnlyReason: reason, clusterForceReadOnlyReason: forcedReason } = state
  // This program's coordinators set both flags when an operator forces read-only mode.
  const isOnlyForced = state.clusterIsForceReadOnly && reason === forcedReason
  return {
    problems: [
      ...(state.clusterIsReadOnly && !isOnlyForced ? [readOnly(reason, context)] : []),
      ...(state.clusterIsForceReadOnly ? [forcedReadOnly(truncateReason(forcedReason), context)] : []),
    ],
  }
}

function forcedReadOnly(reason: string, { ownNodes, atMs }: ProbeContext): Problem {
  const step: CommandStep = { action: 'allow-writes' }
  return createProblem('forced-read-only', atMs, {
    ...READ_ONLY,
    parameters: { command: commandOf(step) },
    effect: [
      ...(reason ? [text('problem.forced-read-only.reason', { reason })] : []),
      standardText('read-only', 'effect'),
    ],
    ...(ownNodes ? { advice: [text('repairs.undoInClient', { method: 'ConfigCoordinator' })] } : { steps: [step] }),
  })
}

function readOnly(reason: string, { maps, atMs }: ProbeContext): Problem {
  const shortages = shortagesOf(reason, maps)
  const storeIds = shortages.map(({ storeId }) => storeId)
  const resources = new Set(shortages.map(resourceOf))
  const [resource = 'other'] = resources.size === 1 ? resources : []
  const reasons = shortages
    .slice(0, MAX_NAMED_NODES)
    .filter((shortage) => shortage.reason !== '')
    .map((each) => text('conditions.reason', { store: text.node(each.storeId), reason: truncateReason(each.reason) }))
  // The coordinators name the store that first made the cluster read-only, which may have recovered.
  if (reason !== '' && !storeIds.some((id) => reason.includes(`[store_id: ${id}]`)))
    reasons.push(text('problem.read-only.reason', { reason: truncateReason(reason) }))
  const stores = text.node([...storeIds.slice(0, MAX_NAMED_NODES), ...(storeIds.length > MAX_NAMED_NODES ? ['…'] : [])])
  return createProblem('read-only', atMs, {
    ...READ_ONLY,
    ...(storeIds.length > 0 && {
      title: text(`problem.read-only.lacks.${resource}`, { stores, count: storeIds.length }),
    }),
    effect: [standardText('read-only', 'effect'), ...reasons],
    advice: [text(`problem.read-only.free.${resource}`), standardText('read-only', 'advice')],
    steps: stepsFor('repair-disk', resource === 'disk' ? storeIds : []),
    storeIds,
  })
}

/** A store that makes the cluster read-only, with the reason in its own words. */
interface Shortage {
  readonly storeId: number
  readonly reason: string
}

/** Recognises the scarce resource by the beginning of DingoDB's sentence (store_metrics_manager.cc). */
const resourceOf = ({ reason }: Shortage) =>
  reason.startsWith('Disk') ? 'disk' : reason.startsWith('Memory') ? 'memory' : 'other'

/**
 * Returns the stores whose lack of resources made the cluster read-only. It prefers their own reports: the coordinators
 * name only one store, even while another prolongs the state (DingoDB's UpdateClusterReadOnlyFromStoreMetrics).
 */
function shortagesOf(reason: string, { stores, reports }: ClusterMaps): Shortage[] {
  const reported = stores.flatMap(({ id, state }) => {
    const metrics = reports.get(id)?.own
    return metrics?.isReadyOnly === true && state === 'STORE_NORMAL'
      ? { storeId: id, reason: metrics.readOnlyReason }
      : []
  })
  if (reported.length > 0) return reported
  const [, storeId, storeReason = ''] = /^\[store_id: (\d+)\]\[(.*)\]$/s.exec(reason) ?? []
  return storeId === undefined ? [] : [{ storeId: Number(storeId), reason: storeReason }]
}
