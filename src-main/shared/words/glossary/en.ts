/** The words that the search explains. */
export const glossary = {
  snapshot: {
    name: 'Snapshot',
    text: "A copy of a region's rows up to one log entry. A replica gets one if the leader no longer has the entries that the replica needs.",
  },
  log: {
    name: 'Raft log',
    text: "The numbered list of a region's changes. All replicas apply its entries in the same order.",
  },
  term: { name: 'Term', text: 'A number that grows with each election. A region has at most one leader in a term.' },
  election: {
    name: 'Election',
    text: 'A follower that no longer hears from a leader asks for votes. If a majority votes for it, it becomes the leader.',
  },
  heartbeat: {
    name: 'Heartbeat',
    text: 'A small message that shows its sender is still running. Leaders send them to followers, and stores to the coordinators.',
  },
  majority: {
    name: 'Majority (quorum)',
    text: 'More than half of the voting replicas, such as two of three. Elections and writes need one.',
  },
  commit: {
    name: 'Commit',
    text: 'A leader commits an entry of its term, and all before it, when a majority has saved it. No later leader can replace them.',
  },
  replica: { name: 'Replica', text: "One store's copy of a region." },
  learner: { name: 'Learner', text: 'A replica that receives entries, but has no vote.' },
  epoch: {
    name: 'Epoch',
    text: 'The version of a region. Splits, merges and moves raise it, so that stores notice clients with an old map.',
  },
  split: { name: 'Split', text: 'Divides the keys of a region between two regions.' },
  merge: { name: 'Merge', text: 'Joins two regions with neighbouring keys into one.' },
  transaction: {
    name: 'Transaction',
    text: 'Changes several rows together: all of them, or none. It locks them first, and then commits.',
  },
  vector: {
    name: 'Vector',
    text: 'A list of numbers that describes something, such as a colour or a text. Similar things have similar numbers.',
  },
  vectorIndex: {
    name: 'Vector index (HNSW)',
    text: 'Links each vector to a few similar ones. A search follows the links instead of comparing with all, so it is fast, but may miss some.',
  },
  memtable: {
    name: 'Memtable',
    text: 'The newest writes of a storage engine, sorted in memory. A flush writes them to an SST file.',
  },
  wal: {
    name: 'Write-ahead log (WAL)',
    text: 'A file to which a storage engine appends writes, so that it can restore its memtable after a crash.',
  },
  compaction: { name: 'Compaction', text: 'Merges SST files, and drops values that were overwritten or deleted.' },
  tombstone: {
    name: 'Tombstone',
    text: 'Marks a key as deleted. It hides older values until a compaction drops them.',
  },
  latency: { name: 'Latency (p99)', text: 'How long a request takes. Only 1 request in 100 takes longer than p99.' },
}
