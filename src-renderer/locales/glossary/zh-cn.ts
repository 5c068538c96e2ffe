import type { Texts } from '#locales/text'
import type { glossary as en } from './en'

export const glossary: Texts<typeof en> = {
  put: {
    name: '写入（put、KvPut）',
    text: '写入一个 key。请求依次经过 StoreService、Storage 和引擎，最后到达底层引擎。',
  },
  get: {
    name: '读取（get、KvGet）',
    text: '读取一个 key。请求依次经过 StoreService、Storage 和引擎的 reader，再由 reader 查询底层引擎。',
  },
  createTable: {
    name: '创建表或 Region（CreateTable、CreateRegion）',
    text: 'Coordinator 先规划 Region，然后每个 Store 分七步创建自己的副本。',
  },
  dropTable: {
    name: '删除表或 Region（DropTable、DropRegion）',
    text: '每个 Store 分七步删除自己的副本。每个 Region 都有超过半数的副本上报完成后，表才算删除。',
  },
  region: { name: 'Region', text: '一段 key 范围，是集群复制、迁移、分裂和合并的单位。' },
  partition: {
    name: '分区（partition）',
    text: '表的一部分，建表时按范围或按哈希划分。每个分区起初是一个 Region，之后可以分裂成多个。',
  },
  peer: { name: '成员（peer）', text: 'Region 的 Raft 组中的一个成员。持有该 Region 副本的每个 Store 上各有一个。' },
  regionState: {
    name: 'Region 状态（RegionState、StoreRegionState）',
    text: 'Coordinator 维护整个 Region 的状态，每个 Store 维护自己副本的状态。',
  },
  coordinator: {
    name: 'Coordinator',
    text: '掌握所有表和 Region，并指示 Store 创建、迁移或删除副本。它不保存行数据。',
  },
  storeService: { name: 'StoreService', text: 'Store 的 gRPC 服务，负责检查每个请求的 Region、epoch 和 key。' },
  storage: { name: 'Storage（类）', text: '把每个请求交给其 Region 所用的引擎。' },
  engine: {
    name: '引擎（Engine）',
    text: 'Store 内两层引擎中的上层：RaftKvEngine、RocksEngine、MemEngine 或你添加的 Engine。它决定数据是否复制。',
  },
  raftKvEngine: { name: 'RaftKvEngine（STORE_ENG_RAFT_STORE）', text: '先通过 Raft 复制每次写入，再应用它的引擎。' },
  rocksEngine: {
    name: 'RocksEngine（STORE_ENG_MONO_STORE）',
    text: '只有一个副本、没有 Raft 日志的引擎，直接写入底层引擎。',
  },
  memEngine: {
    name: 'MemEngine（STORE_ENG_MEMORY）',
    text: '只在内存中保存一个副本的引擎。重启后 Region 仍在，但数据已清空。',
  },
  rawEngine: {
    name: '底层引擎（RawEngine、RawRocksEngine）',
    text: 'Store 内两层引擎中的下层，为该 Store 的各个 Region 保存有序的 key，通常共用一个 RocksDB。',
  },
  raftNodeManager: {
    name: 'RaftNodeManager',
    text: '为 Store 上每个需要复制的 Region 管理一个 Raft 节点，各节点有自己的日志。',
  },
  stateMachine: { name: '状态机（state machine）', text: '把 Region 日志中已提交的条目应用到底层引擎。' },
  storeMetaManager: {
    name: 'StoreMetaManager（StoreServerMeta、StoreRegionMeta）',
    text: '管理 Store 自身的状态（不落盘）和各 Region 的元数据（落盘）。',
  },
  regionRecord: {
    name: 'META_REGION（已保存的元数据）',
    text: '每次状态变化时，Store 都把 Region 的最新元数据保存在“META_REGION_ 加 Region id”这个 key 下。',
  },
  design: { name: 'DingoDB 设计文档', text: '导览会在你的集群里逐条展示它的要点和代码。' },
  recordEpoch: {
    name: '记录 epoch（record epoch）',
    text: '某个 Store 上已保存的 Region 元数据的版本，从 0 开始，每次状态变化加一。',
  },
  snapshot: {
    name: '快照（snapshot）',
    text: 'Region 的数据截至某个日志条目的一份拷贝。如果 leader 已经没有某个副本缺少的条目，就向它发送快照。',
  },
  log: { name: 'Raft 日志（log）', text: 'Region 的所有更改按顺序编号而成的列表。各副本按相同的顺序应用其中的条目。' },
  term: { name: '任期（term）', text: '随每次选举增大的编号。一个任期内，Region 最多只有一个 leader。' },
  election: { name: '选举（election）', text: 'follower 收不到 leader 的消息时会请求投票，得到多数票就成为 leader。' },
  heartbeat: {
    name: '心跳（heartbeat）',
    text: '表明发送方仍在运行的小消息。leader 发给 follower，Store 发给 Coordinator。',
  },
  majority: { name: '多数派（quorum）', text: '超过半数的有投票权的副本，例如三个中的两个。选举和写入都需要多数派。' },
  commit: {
    name: '提交（commit）',
    text: '多数副本保存了 leader 本任期的某个条目后，leader 就提交它和它之前的所有条目。之后的 leader 都不能替换这些条目。',
  },
  replica: { name: '副本（replica）', text: 'Region 在某个 Store 上的一份拷贝。' },
  learner: { name: '学习者（learner）', text: '接收条目但没有投票权的副本。' },
  epoch: {
    name: 'Epoch',
    text: 'Region 的两个数，例如 1-2。迁移使第一个增大（DingoDB 中不变），分裂和合并使第二个增大，Store 据此发现路由已过期的客户端。',
  },
  split: { name: '分裂（split）', text: '把一个 Region 的 key 分给两个 Region。' },
  merge: { name: '合并（merge）', text: '把 key 相邻的两个 Region 合成一个。' },
  transaction: {
    name: '事务（transaction）',
    text: '修改多行数据，要么全部生效，要么都不生效。它先锁定这些行，再提交。',
  },
  vector: { name: '向量（vector）', text: '描述某个事物（如颜色或文本）的一串数。相似的事物，数值也相近。' },
  vectorIndex: {
    name: '向量索引',
    text: 'DingoDB 用它查找相似向量而无需逐个比较，速度快，但可能有遗漏。本程序不建索引，而是比较所有向量。',
  },
  memtable: { name: '内存表（memtable）', text: '底层引擎在内存中排好序的最新写入。刷盘时把它们写成 SST 文件。' },
  wal: { name: '预写日志（WAL）', text: '底层引擎追加记录写入的文件，崩溃后用它恢复 memtable。' },
  compaction: { name: '压实（compaction）', text: '合并 SST 文件，并丢弃已被覆盖或删除的值。' },
  tombstone: { name: '删除标记（tombstone）', text: '表示某个 key 已被删除。它屏蔽旧值，直到旧值在压实时被丢弃。' },
  deleteKey: { name: '删除 key（delete）', text: '写入一个表示该 key 已删除的版本。旧版本稍后由垃圾回收清除。' },
  scan: { name: '扫描（KvScanBegin、KvScanContinue）', text: '按顺序读取一段 key，逐个 Region 进行。' },
  conditionalWrite: {
    name: '条件写入（KvPutIfAbsent、KvCompareAndSet）',
    text: '仅当 key 不存在，或其值与预期相同时才写入。',
  },
  table: {
    name: '表（table、schema）',
    text: 'Schema 中一组有名称的行。Coordinator 保存表的定义，各 Region 保存数据。',
  },
  store: { name: 'Store', text: '保存 Region 副本并处理读写请求的节点。' },
  regionMap: {
    name: 'Region 映射（GetRegionMap、ScanRegions）',
    text: 'Coordinator 保存的全部 Region 的列表。客户端用它查找 key 所在的 Store。',
  },
  job: { name: '任务（job）', text: 'Coordinator 为一次变更（如分裂）制定的计划。它把其中的命令逐步发给各 Store。' },
  scheduling: { name: '调度（scheduling）', text: 'Coordinator 通过分裂、合并和迁移 Region，使各 Store 保持均衡。' },
  leader: {
    name: 'Leader（TransferLeaderRegion）',
    text: '处理某个 Region 请求的副本。它可以把这个角色交给一个 Follower。',
  },
  raftGroup: {
    name: 'Raft 组（Raft group）',
    text: '一个 Region 的全部副本。它们选出 Leader，并就同一份日志达成一致。',
  },
  move: { name: '迁移副本（ChangePeerRegion）', text: '先在一个 Store 上添加副本，再从另一个 Store 上移除副本。' },
  lock: { name: '锁（lock）', text: '标记事务正在修改的行，直到该事务提交或回滚。' },
  timestamp: { name: '时间戳（timestamp、TSO）', text: '由 Coordinator 发放、只增不减的数。行的每个版本都有一个。' },
  safePoint: { name: '安全点（safe point、垃圾回收、GC）', text: '在此时间戳之前已被替换的版本，Store 可以清除。' },
  columnFamily: {
    name: '列族（column family）',
    text: '底层引擎中一组独立排序的 key，例如存放行的一组和存放锁的一组。',
  },
  sst: { name: 'SST 文件', text: '保存有序 key 且不再更改的文件，由刷盘或压实写出。' },
  latency: { name: '延迟（latency、p99）', text: '一个请求所需的时间。每 100 个请求中只有 1 个比 p99 更慢。' },
}
