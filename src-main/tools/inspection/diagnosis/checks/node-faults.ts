import { groupBy } from '#base/collections'
import { stepsFor, type ManualAction } from '#database/client/common/advice-steps'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { MAX_FAULT_REGIONS, type NodeFaultKind } from '#database/model/node-fault'
import { text } from '#locales/tools/problem-text'
import type { ReportedFault } from '../../overview/overview'
import type { Check, Evidence } from '../check'
import { createProblem, MAX_NAMED_NODES, standardText, type Impact, type Problem } from '../common/problem'
import { coordinatorNamer } from './coordinators'

interface FaultRule {
  readonly severity: Problem['severity']
  /** The action that ends the fault. There is none if the user must decide what to do. */
  readonly action?: ManualAction
  /** Whether requests that need the node can fail. */
  readonly isUnreliable?: true
}

const rules: Readonly<Record<NodeFaultKind, FaultRule>> = {
  'node-diverged': { severity: 'error', isUnreliable: true },
  'node-damaged': { severity: 'error', action: 'repair-disk', isUnreliable: true },
  'node-failed': { severity: 'error', action: 'restart-node', isUnreliable: true },
  'node-disk-hangs': { severity: 'error', action: 'repair-disk', isUnreliable: true },
  'node-cut-off': { severity: 'error', action: 'repair-network', isUnreliable: true },
  'node-outdated': { severity: 'error', isUnreliable: true },
  'node-lost-writes': { severity: 'error', isUnreliable: true },
  'node-engine-failed': { severity: 'error' },
  'node-refuses-version': { severity: 'error', isUnreliable: true },
  'node-refuses-cluster': { severity: 'warning' },
  'node-disk-slow': { severity: 'warning', action: 'repair-disk', isUnreliable: true },
  'node-links-slow': { severity: 'warning', action: 'repair-network', isUnreliable: true },
  'node-errors': { severity: 'warning' },
  'node-internal-error': { severity: 'warning' },
  'node-restored': { severity: 'warning', action: 'delete-old-files' },
  'node-was-outdated': { severity: 'warning', action: 'delete-old-files' },
  'node-recovered': { severity: 'warning', action: 'delete-old-files' },
  'node-unchecked': { severity: 'warning', action: 'restart-node' },
}

/** A workspace has up to five coordinators and nine stores. */
const MAX_RESTORED_NODES = 14

/** Reports the faults that nodes know of, although they still answer. */
export const nodeFaultsCheck: Check = {
  name: 'nodes',
  judge: (evidence) => ({
    problems: Array.from(
      groupBy(evidence.overview.faults, ({ kind }) => kind),
      ([kind, faults]) => faultProblem(kind, faults, evidence),
    ),
  }),
}

function faultProblem(kind: NodeFaultKind, faults: readonly ReportedFault[], evidence: Evidence): Problem {
  const { overview } = evidence
  const { severity, action, isUnreliable } = rules[kind]
  // Each restored node has its own old files, and may name other regions that have lost writes.
  const limit = kind === 'node-was-outdated' ? MAX_RESTORED_NODES : MAX_NAMED_NODES
  const named = faults.slice(0, limit).map(({ storeId, address, reason }) => ({
    node:
      storeId === undefined
        ? text('repairs.subject.coordinator', { address: text.node(coordinatorNamer(evidence)(address)) })
        : text('repairs.subject.store', { store: text.node(storeId) }),
    reason,
  }))
  const nodes = text.list([...named.map(({ node }) => node), ...(faults.length > limit ? ['…'] : [])])
  const storeIds = faults.flatMap(({ storeId }) => storeId ?? [])
  const addresses = faults.flatMap(({ storeId, address }) => (storeId === undefined ? address : []))
  const hitsLeader = overview.coordinators.some((each) => each.isLeader && addresses.includes(each.serverAddress))
  // All writes need the leading coordinator's timestamps.
  const impact: Impact = hitsLeader ? { state: 'unknown' } : { state: 'weakened', storeIds }
  return createProblem(kind, overview.takenAtMs, {
    severity,
    parameters: { nodes, count: faults.length, restart: text('repairs.place.restart') },
    // A saved cluster with hidden keys has no reasons.
    effect: [
      standardText(kind, 'effect'),
      ...named.filter(({ reason }) => reason !== '').map((each) => text('conditions.nodeReason', each)),
    ],
    steps:
      action === undefined
        ? []
        : stepsFor(
            action,
            faults.map(({ storeId, address }) => storeId ?? address),
          ),
    // The advice for a coordinator moves its folder away.
    hasUnlistedChange: kind === 'node-damaged',
    storeIds,
    addresses,
    impacts: [
      ...(isUnreliable ? [impact] : []),
      ...(kind === 'node-cut-off' ? ledRegionsFail(storeIds, evidence) : []),
      ...(kind === 'node-engine-failed' ? faults.map((fault) => engineImpact(fault, evidence)) : []),
    ],
  })
}

/**
 * Returns the regions whose requests fail whenever this store leads them. Those that it does lead have the concern
 * `engine-failed`. If the store names no regions, or not all, any region of an added Engine may be among them.
 */
function engineImpact({ storeId = 0, regionIds = [] }: ReportedFault, { known }: Evidence): Impact {
  if (regionIds.length > 0 && regionIds.length < MAX_FAULT_REGIONS) return { state: 'unknown', regionIds }
  const suspects = known.facts.filter(
    ({ entry, storeIds }) => entry.addedEngine !== undefined && storeIds.includes(storeId),
  )
  return { state: 'unknown', regionIds: suspects.map(({ entry }) => entry.id) }
}

/**
 * Our stores report themselves that they get no timestamps. For DingoDB's, that is only inferred. A transaction brings
 * its own timestamps, so it may still work.
 */
function ledRegionsFail(storeIds: readonly number[], { known, capabilities }: Evidence): Impact[] {
  const led = known.facts.filter(
    ({ leaderStoreId = 0, entry }) => storeIds.includes(leaderStoreId) && !isTransactionalKey(entry.range.start),
  )
  return capabilities.ownNodes ? [{ state: 'fails', regionIds: led.map(({ entry }) => entry.id) }] : []
}
