/** Places in the code that only races and repairs after faults reach. */
export type RarePlace =
  | 'a candidate learns from a voter that an entry is committed'
  | 'a candidate waits for a change of members in its log'
  | 'a group leaves the joint configuration of two changes'
  | 'a leader has cut the entries that a member needs'
  | 'a leader searches for the last entry that a follower shares'
  | 'a leader steps down because no majority answers'
  | 'a leader without a lease asks its followers before a read'
  | 'a member gets entries again after a snapshot'
  | 'a snapshot does not arrive'
  | 'a transfer of the leadership takes too long'
  | 'a voter keeps its promise to the leader, and ignores a candidate'
  | 'a write to the log ends in a later term'
