// The one table that says which problem explains which other, so that the user is sent to the cause.

import type { CheckName } from './check'
import type { Problem, ProblemKind } from './common/problem'

/** Where a cause hides an effect: anywhere, or only if it has all nodes or all regions of the effect. */
type Reach = 'anywhere' | 'same-nodes' | 'same-regions'

interface Cause {
  /** The kinds of problems that are not listed beside it. */
  readonly hides?: Readonly<Partial<Record<ProblemKind, Reach>>>
  /** The checks that cannot be complete while it lasts. They then need no warning of their own. */
  readonly blocks?: readonly CheckName[] | 'all'
}

const SILENT_STORE = ['replicas', 'switches', 'versions'] as const
/** The leader does not reach a coordinator that cannot work. A restored one is different: it rejoins as soon as it is reached. */
const BROKEN_NODE: Cause = { hides: { 'coordinator-cut-off': 'same-nodes' } }

const causes: Readonly<Partial<Record<ProblemKind, Cause>>> = {
  'coordinator-outage': { blocks: 'all' },
  'no-coordinator': { blocks: 'all' },
  'stores-alone': { blocks: 'all' },
  'only-folders': { blocks: 'all' },
  'coordinator-offline': { blocks: ['switches', 'versions'] },
  'coordinator-not-reached': { blocks: ['switches', 'versions'] },

  'store-offline': { blocks: SILENT_STORE },
  // Until its heartbeat is late, only a few leaders have noticed the loss, so any count of regions would be too low.
  'store-stopped': { blocks: SILENT_STORE, hides: { degraded: 'same-regions' } },
  'store-not-reached': { blocks: [...SILENT_STORE, 'regions'] },
  'other-node': { blocks: [...SILENT_STORE, 'regions'] },
  'store-not-compared': { blocks: ['replicas'] },
  'leaders-unconfirmed': { blocks: ['regions'] },

  'node-diverged': BROKEN_NODE,
  'node-damaged': BROKEN_NODE,
  'node-failed': BROKEN_NODE,
  'node-disk-hangs': BROKEN_NODE,
  'node-lost-writes': BROKEN_NODE,
  'node-refuses-version': BROKEN_NODE,
  // The store's own report also has the reason.
  'node-engine-failed': { hides: { 'engine-failed': 'anywhere' } },
  'read-only': { hides: { 'disk-full': 'same-nodes' } },

  // Advice about elections would be wrong for a region without replicas.
  'region-on-no-store': { hides: { 'no-leader': 'same-regions' } },
  'region-replaced': { hides: { 'no-leader': 'same-regions' } },
  'regions-left-out': { blocks: ['regions', 'tables', 'replicas', 'indexes', 'locks', 'deadlocks'] },
  'tables-unreadable': { blocks: ['tables'] },

  'locks-hold-gc': { hides: { 'safe-point-stuck': 'anywhere', 'old-locks': 'anywhere' } },
  deadlock: { hides: { 'blocking-locks': 'anywhere' } },
}

/**
 * Leaves out the problems that others explain.
 * @param regionsOf returns the ids of the regions that a problem affects, which for a store are those of its replicas
 */
export function withoutEffects(
  problems: readonly Problem[],
  regionsOf: (problem: Problem) => readonly number[],
): readonly Problem[] {
  const nodesOf = ({ storeIds, addresses }: Problem) => [...storeIds, ...addresses]
  return problems.filter((effect) => {
    const causesWith = (reach: Reach) => problems.filter(({ kind }) => causes[kind]?.hides?.[effect.kind] === reach)
    const areAllPlacesOf = (reach: Reach, placesOf: (problem: Problem) => ReadonlyArray<number | string>) => {
      const explained = new Set(causesWith(reach).flatMap(placesOf))
      return explained.size > 0 && placesOf(effect).every((place) => explained.has(place))
    }
    return !(
      causesWith('anywhere').length > 0 ||
      areAllPlacesOf('same-nodes', nodesOf) ||
      areAllPlacesOf('same-regions', regionsOf)
    )
  })
}

/** Returns the first problem that keeps a check from being complete. */
export const findObstacle = (problems: readonly Problem[], check: CheckName): Problem | undefined =>
  problems.find(({ kind }) => {
    const blocks = causes[kind]?.blocks
    return blocks === 'all' || blocks?.includes(check)
  })
