const INCARNATION = 2 ** 32

/**
 * The id of a node's replica in a Raft group. A replica that was removed and returns must be a new member: it has
 * forgotten its votes and acknowledgements, and messages to the old one may still be in flight.
 *
 * @param nodeId below 2^32
 * @param incarnation 0 for the first replica on this node, at most 2^21
 */
export const memberIdOf = (nodeId: number, incarnation: number): number => nodeId + incarnation * INCARNATION

/** The node of a member; 0 for none. */
export const nodeOfMember = (memberId: number): number => memberId % INCARNATION

export const incarnationOf = (memberId: number): number => Math.floor(memberId / INCARNATION)
