import type { NodeId } from '#database/raft/core/model/node-id'
import type { TextValue } from '#locales/text'
import type { CheckName } from './common/rules'

/** A broken invariant that a checker has found during a simulation. */
export interface Violation {
  readonly check: CheckName
  readonly message: string
  /** The message as a text that can be translated. */
  readonly text: TextValue
  /** The node that broke the invariant, or 0 if the violation concerns the whole group. */
  readonly nodeId: NodeId
}
