/** The kinds of faults that a node reports about itself, the most serious first. */
export const nodeFaultKinds = ['node-damaged', 'node-failed', 'node-errors', 'node-restored'] as const

/** A node has damaged files, a part that has stopped, recent errors of its storage, or has replaced damaged files. */
export type NodeFaultKind = (typeof nodeFaultKinds)[number]

/** A fault that a node knows of, although it still answers. */
export interface NodeFault {
  readonly kind: NodeFaultKind
  /** The error, in English. */
  readonly reason: string
}
