/** The kinds of faults that a node reports about itself, the most serious first. */
export const nodeFaultKinds = [
  'node-diverged',
  'node-damaged',
  'node-failed',
  'node-disk-hangs',
  'node-cut-off',
  'node-outdated',
  'node-lost-writes',
  'node-engine-failed',
  'node-refuses-version',
  'node-refuses-cluster',
  'node-disk-slow',
  'node-links-slow',
  'node-errors',
  'node-internal-error',
  'node-restored',
  'node-was-outdated',
  'node-recovered',
  'node-unchecked',
] as const

/** A kind of fault; docs/reference/problems.md describes each. */
export type NodeFaultKind = (typeof nodeFaultKinds)[number]

/** A fault that a node knows of, although it still answers. */
export interface NodeFault {
  readonly kind: NodeFaultKind
  /** The error, in English. */
  readonly reason: string
  /** For `node-engine-failed`: the regions whose requests fail on this store, at most {@link MAX_FAULT_REGIONS}. */
  readonly regionIds?: readonly number[]
}

/** The number of regions that a fault names. The Overview screen asks for faults every few seconds. */
export const MAX_FAULT_REGIONS = 1_000
