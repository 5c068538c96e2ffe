/** The types of Raft messages, in the order of the enum RaftMessageType in `proto/sandbox/peer.proto`. */
export const raftMessageTypes = [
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
] as const
