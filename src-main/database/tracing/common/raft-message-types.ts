/** The types of Raft messages that a breakpoint can name. */
export const breakpointMessageTypes: readonly string[] = [
  'AppendEntries',
  'AppendEntriesReply',
  'Heartbeat',
  'HeartbeatReply',
  'RequestVote',
  'RequestVoteReply',
  'PreVote',
  'PreVoteReply',
  'InstallSnapshot',
  'TimeoutNow',
]
