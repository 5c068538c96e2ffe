/** The checks of a user's Raft (docs/reference/own-raft.md, "Checks"). Scripts compare these names: never rename one. */
export const raftChecks = [
  ...(['linearizability', 'liveness', 'node-failed', 'answered-twice', 'same-answers'] as const),
  ...(['election-safety', 'one-vote', 'log-matching', 'leader-append-only', 'leader-completeness'] as const),
  ...(['committed-on-quorum', 'committed-in-own-term', 'committed-for-good', 'committed-entry-lost'] as const),
] as const

export type RaftCheck = (typeof raftChecks)[number]
