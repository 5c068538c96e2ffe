import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { TextId } from '#locales/text'

const INVARIANT: TextId = 'argumentErrors.invariant'

/**
 * Whether a node has failed because of a defect in the program, which no faulty disk can explain. The log and the state
 * machine wrap such errors in their own, and only the quoted text reaches the host of a cluster.
 */
export const isFailedAssertion = ({ code, text }: SerializedSandboxError): boolean =>
  code === 'INTERNAL' || code === 'RAFT_INVARIANT_VIOLATED' || JSON.stringify(text ?? []).includes(`"${INVARIANT}"`)
