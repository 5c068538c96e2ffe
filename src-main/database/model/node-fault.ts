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
}
