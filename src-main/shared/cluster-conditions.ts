import type { CoordinatorOutage } from './coordinator-outage'
import { outageWords } from './coordinator-outage'
import type { NodeFaultKind } from './model/node-fault'
import type { Sentences, Text } from './words/text'
import { text } from './words/text'

/** A store that makes the cluster read-only. */
export interface Shortage {
  readonly storeId: number
  /** The reason as the store has worded it. */
  readonly reason: string
}

/** The nodes that report the same kind of fault about themselves. */
export interface NodeFaultCondition {
  readonly kind: NodeFaultKind
  /** A coordinator has no `storeId`. `reason` is the error as the node has worded it. */
  readonly nodes: ReadonlyArray<{
    readonly storeId: number | undefined
    readonly address: string
    readonly reason: string
  }>
}

/** A state of the whole cluster in which nodes and regions look healthy, and something is wrong. Times are wall times in ms. */
export type ClusterCondition =
  | NodeFaultCondition
  | CoordinatorOutage
  /** `reason` is that of the coordinators. */
  | { readonly kind: 'read-only'; readonly shortages: readonly Shortage[]; readonly reason: string }
  | { readonly kind: 'forced-read-only'; readonly reason: string }
  /** `lastMs` is undefined if they have no leader. */
  | { readonly kind: 'timestamps-stalled'; readonly lastMs: number | undefined }
  | { readonly kind: 'gc-stopped' }
  | { readonly kind: 'safe-point-stuck'; readonly safePointMs: number }

/** How serious each condition is. With an error, requests fail. */
export const conditionSeverity: Readonly<Record<ClusterCondition['kind'], 'error' | 'warning'>> = {
  'coordinator-outage': 'error',
  'node-damaged': 'error',
  'node-failed': 'error',
  'node-errors': 'warning',
  'node-restored': 'warning',
  'read-only': 'error',
  'forced-read-only': 'error',
  'timestamps-stalled': 'error',
  'gc-stopped': 'warning',
  'safe-point-stuck': 'warning',
}

export interface ConditionWords {
  /** Names the cause. */
  readonly title: Text
  readonly effect: Sentences
  readonly advice: Sentences
}

/** Formats values in the reader's language. */
export interface ConditionFormats {
  /** Formats a time with its date. */
  readonly time: (wallTimeMs: number) => string
  readonly list: (items: readonly string[]) => string
}

const MOST_STORES = 3

/** Describes a condition, its effects, and what to do. For Overview, `doctor` and `status`. */
export function conditionWords(condition: ClusterCondition, { time, list }: ConditionFormats): ConditionWords {
  switch (condition.kind) {
    case 'node-damaged':
    case 'node-failed':
    case 'node-errors':
    case 'node-restored':
      return faultWords(condition, list)
    case 'coordinator-outage':
      return outageWords(condition)
    case 'read-only':
      return readOnlyWords(condition.shortages, condition.reason, list)
    case 'forced-read-only': {
      const { reason } = condition
      return {
        title: text('conditions.forced.title'),
        effect: [...(reason ? [text('conditions.forced.reason', { reason })] : []), text('conditions.readOnly.effect')],
        advice: text('conditions.forced.advice'),
      }
    }
    case 'timestamps-stalled': {
      const { lastMs } = condition
      const last = lastMs === undefined ? [] : [text('conditions.timestamps.last', { time: time(lastMs) })]
      return {
        title: text(lastMs === undefined ? 'conditions.timestamps.none' : 'conditions.timestamps.stalled'),
        effect: [...last, text('conditions.timestamps.effect')],
        advice: text('conditions.timestamps.advice'),
      }
    }
    case 'gc-stopped':
      return {
        title: text('conditions.gc.stopped'),
        effect: text('conditions.gc.effect'),
        advice: text('conditions.gc.start'),
      }
    case 'safe-point-stuck':
      return {
        title: text('conditions.gc.stuck'),
        effect: [text('conditions.gc.safePoint', { time: time(condition.safePointMs) }), text('conditions.gc.effect')],
        advice: text('conditions.gc.advance'),
      }
  }
}

function faultWords({ kind, nodes }: NodeFaultCondition, list: ConditionFormats['list']): ConditionWords {
  const named = nodes.slice(0, MOST_STORES).map(({ storeId, address, reason }) => ({
    node: storeId === undefined ? `Coordinator ${address}` : `Store ${String(storeId)}`,
    reason,
  }))
  const names = named.map(({ node }) => node)
  const all = nodes.length > MOST_STORES ? `${names.join(', ')} …` : list(names)
  // A saved cluster with hidden keys has no reasons.
  const reasons = named.filter(({ reason }) => reason !== '').map((each) => text('conditions.nodeReason', each))
  return {
    title: { id: `conditions.${kind}.title`, parameters: { nodes: all, count: nodes.length } },
    effect: [text(`conditions.${kind}.effect`), ...reasons],
    advice: text(`conditions.${kind}.advice`),
  }
}

function readOnlyWords(shortages: readonly Shortage[], reason: string, list: ConditionFormats['list']): ConditionWords {
  const resources = new Set(shortages.map(resourceOf))
  const [resource = 'other'] = resources.size === 1 ? resources : []
  const named = shortages.slice(0, MOST_STORES)
  const ids = named.map(({ storeId }) => String(storeId))
  const stores = shortages.length > MOST_STORES ? `${ids.join(', ')} …` : list(ids)
  const reasons = named.flatMap((each) =>
    each.reason ? text('conditions.reason', { store: String(each.storeId), reason: each.reason }) : [],
  )
  // The coordinators name the store that began it, which may have recovered.
  if (reason !== '' && !shortages.some(({ storeId }) => reason.includes(`[store_id: ${String(storeId)}]`)))
    reasons.push(text('conditions.readOnly.reason', { reason }))
  const advice = { disk: 'freeDisk', memory: 'freeMemory', other: 'lookAtStores' } as const
  return {
    title:
      named.length === 0
        ? text('conditions.readOnly.unknown')
        : { id: `conditions.readOnly.${resource}`, parameters: { stores, count: shortages.length } },
    effect: [text('conditions.readOnly.effect'), ...reasons],
    advice: [text(`conditions.readOnly.${advice[resource]}`), text('conditions.readOnly.resumes')],
  }
}

/** By the beginnings of DingoDB's sentences (store_metrics_manager.cc). */
export const resourceOf = ({ reason }: Shortage) =>
  reason.startsWith('Disk') ? 'disk' : reason.startsWith('Memory') ? 'memory' : 'other'
