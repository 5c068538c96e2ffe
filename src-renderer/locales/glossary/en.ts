/** The words that the search explains. */
export const glossary = {
  put: {
    name: 'Put (KvPut)',
    text: 'Writes one key. It passes through StoreService, Storage and an engine, and ends in the raw engine.',
  },
  get: {
    name: 'Get (KvGet)',
    text: "Reads one key. It passes through StoreService, Storage and the engine's reader, which asks the raw engine.",
  },
  createTable: {
    name: 'Create a table or region (CreateTable, CreateRegion)',
    text: 'The coordinators plan the regions. Each store then creates its replica in seven steps.',
  },
  dropTable: {
    name: 'Delete a table or region (DropTable, DropRegion)',
    text: "Each store deletes its replica in seven steps. The table is deleted when more than half of each region's replicas have reported.",
  },
  region: {
    name: 'Region',
    text: 'A range of keys. It is the unit that the cluster replicates, moves, splits and merges.',
  },
  partition: {
    name: 'Partition',
    text: 'A part of a table, chosen by range or by hash when the table is created. It begins as one region, and can split into more.',
  },
  peer: { name: 'Peer', text: "A member of a region's Raft group. Each store with a replica of the region has one." },
  regionState: {
    name: 'Region state (RegionState, StoreRegionState)',
    text: 'The coordinators keep the state of the whole region. Each store keeps the state of its own replica.',
  },
  coordinator: {
    name: 'Coordinator',
    text: 'Knows all tables and regions, and decides what the stores create, move and delete. It has no rows.',
  },
  storeService: {
    name: 'StoreService',
    text: 'The gRPC service of a store. It checks the region, epoch and key of each request.',
  },
  storage: { name: 'Storage (class)', text: "Passes each request to the engine of the request's region." },
  engine: {
    name: 'Engine',
    text: 'The upper of two layers in a store: RaftKvEngine, RocksEngine, MemEngine, or one that you add. It decides whether rows are replicated.',
  },
  raftKvEngine: {
    name: 'RaftKvEngine (STORE_ENG_RAFT_STORE)',
    text: 'The engine that replicates each write with Raft before it applies it.',
  },
  rocksEngine: {
    name: 'RocksEngine (STORE_ENG_MONO_STORE)',
    text: 'The engine with one replica and no Raft log. It writes directly to the raw engine.',
  },
  memEngine: {
    name: 'MemEngine (STORE_ENG_MEMORY)',
    text: 'The engine with one replica in memory. After a restart, its regions exist but are empty.',
  },
  rawEngine: {
    name: 'RawEngine (RawRocksEngine)',
    text: "The lower of two layers in a store. It keeps sorted keys for the store's regions, usually in one RocksDB.",
  },
  raftNodeManager: {
    name: 'RaftNodeManager',
    text: 'Has one Raft node, with its own log, for each replicated region of a store.',
  },
  stateMachine: { name: 'State machine', text: "Applies the committed entries of a region's log to the raw engine." },
  storeMetaManager: {
    name: 'StoreMetaManager (StoreServerMeta, StoreRegionMeta)',
    text: "Holds the store's own state, which is not saved, and the saved metadata of its regions.",
  },
  regionRecord: {
    name: 'META_REGION (saved metadata)',
    text: "A store saves the latest metadata of each region under META_REGION_ and the region's id, at each change of state.",
  },
  design: { name: 'DingoDB’s design document', text: 'A tour shows its statements in your cluster, with their code.' },
  recordEpoch: {
    name: 'Record epoch',
    text: "The version of a region's saved metadata on one store. It begins at 0, and grows with each change of state.",
  },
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
    text: 'Two numbers of a region, such as 1-2. Moves raise the first (not in DingoDB); splits and merges raise the second. Stores use them to spot outdated clients.',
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
    name: 'Vector index',
    text: 'Lets DingoDB find similar vectors without comparing all, which is fast, but may miss some. This program builds none, and compares all.',
  },
  memtable: {
    name: 'Memtable',
    text: 'The newest writes of a raw engine, sorted in memory. A flush writes them to an SST file.',
  },
  wal: {
    name: 'Write-ahead log (WAL)',
    text: 'A file to which a raw engine appends writes, so that it can restore its memtable after a crash.',
  },
  compaction: { name: 'Compaction', text: 'Merges SST files, and drops values that were overwritten or deleted.' },
  tombstone: {
    name: 'Tombstone',
    text: 'Marks a key as deleted. It hides older values until a compaction drops them.',
  },
  deleteKey: {
    name: 'Delete a key',
    text: 'Adds a version that marks the key as deleted. Garbage collection removes the older versions later.',
  },
  scan: {
    name: 'Scan (KvScanBegin, KvScanContinue)',
    text: 'Reads a range of keys in order, one region after the other.',
  },
  conditionalWrite: {
    name: 'Conditional write (KvPutIfAbsent, KvCompareAndSet)',
    text: 'Writes a key only if it is missing, or if it has the expected value.',
  },
  table: {
    name: 'Table (schema)',
    text: 'A named set of rows in a schema. The coordinators keep its definition, and its regions keep the rows.',
  },
  store: { name: 'Store', text: 'A node that keeps replicas of regions, and answers reads and writes.' },
  regionMap: {
    name: 'Region map (GetRegionMap, ScanRegions)',
    text: "The coordinators' list of all regions. Clients use it to find the store for a key.",
  },
  job: {
    name: 'Job',
    text: "The coordinators' plan for one change, such as a split. They send its commands to the stores, step by step.",
  },
  scheduling: {
    name: 'Scheduling',
    text: 'The coordinators split, merge and move regions to keep the stores balanced.',
  },
  leader: {
    name: 'Leader (TransferLeaderRegion)',
    text: 'The replica that answers the requests for a region. It can hand this role to a follower.',
  },
  raftGroup: { name: 'Raft group', text: 'The replicas of one region. They elect a leader and agree on one log.' },
  move: {
    name: 'Move a replica (ChangePeerRegion)',
    text: 'Adds a replica on one store, and then removes one from another.',
  },
  lock: {
    name: 'Lock',
    text: 'Marks a row that a transaction is changing, until the transaction commits or rolls back.',
  },
  timestamp: {
    name: 'Timestamp (TSO)',
    text: 'A number from the coordinators that only grows. Each version of a row has one.',
  },
  safePoint: {
    name: 'Safe point (garbage collection, GC)',
    text: 'Stores may remove versions that were replaced before this timestamp.',
  },
  columnFamily: {
    name: 'Column family',
    text: 'A separate set of sorted keys in a raw engine, such as one for rows and one for locks.',
  },
  sst: { name: 'SST file', text: 'A file of sorted keys that never changes. A flush or a compaction writes it.' },
  latency: { name: 'Latency (p99)', text: 'How long a request takes. Only 1 request in 100 takes longer than p99.' },
}
