/** Identifies a member of a group, which the paper calls a server. It is a positive safe integer. */
export type NodeId = number

/** Takes the place of an id where there is no leader or no vote. */
export const NO_NODE: NodeId = 0
