import type { Texts } from '../messages'
import type { glossary as en } from './en'

export const glossary: Texts<typeof en> = {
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
    name: '版本（epoch）',
    text: 'Region 的版本。分裂、合并和迁移都会使它增大，Store 据此发现路由已过期的客户端。',
  },
  split: { name: '分裂（split）', text: '把一个 Region 的 key 分给两个 Region。' },
  merge: { name: '合并（merge）', text: '把 key 相邻的两个 Region 合成一个。' },
  transaction: {
    name: '事务（transaction）',
    text: '修改多行数据，要么全部生效，要么都不生效。它先锁定这些行，再提交。',
  },
  vector: { name: '向量（vector）', text: '描述某个事物（如颜色或文本）的一串数。相似的事物，数值也相近。' },
  vectorIndex: {
    name: '向量索引（HNSW）',
    text: '把每个向量与几个相似的向量连接起来。搜索沿着连接前进，而不是逐个比较，所以很快，但可能有遗漏。',
  },
  memtable: { name: '内存表（memtable）', text: '存储引擎在内存中排好序的最新写入。刷盘时把它们写成 SST 文件。' },
  wal: { name: '预写日志（WAL）', text: '存储引擎追加记录写入的文件，崩溃后用它恢复 memtable。' },
  compaction: { name: '压实（compaction）', text: '合并 SST 文件，并丢弃已被覆盖或删除的值。' },
  tombstone: { name: '删除标记（tombstone）', text: '表示某个 key 已被删除。它屏蔽旧值，直到旧值在压实时被丢弃。' },
  latency: { name: '延迟（latency、p99）', text: '一个请求所需的时间。每 100 个请求中只有 1 个比 p99 更慢。' },
}
