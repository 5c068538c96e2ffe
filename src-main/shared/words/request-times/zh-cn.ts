import type { Texts } from '../messages'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  part: {
    lookup: '查找 Region',
    timestamp: '获取时间戳',
    retry: '重试与等待',
    queue: 'Store 队列',
    confirm: '确认 leader',
    read: '读取',
    prepare: '准备',
    commit: '提交',
    applyQueue: '等待应用',
    apply: '应用',
    store: 'Store 内的其他工作',
    unexplained: '无明细的调用',
    outside: '网络与客户端',
  },
  longest: {
    lookup: '查找 Region 用了 {time} ms（共 {total} ms）：客户端需要询问 key 在哪里、谁是 leader。',
    timestamp: '获取时间戳用了 {time} ms（共 {total} ms）：事务要向 Coordinator 的 leader 申请时间戳。',
    retry: '重试用了 {time} ms（共 {total} ms）：这些时间花在失败或遇到其他事务的调用，以及之后的等待上。',
    queue: '请求在 Store 的队列中等了 {time} ms（共 {total} ms），之后才开始处理。',
    confirm: '确认 leader 用了 {time} ms（共 {total} ms）：Store 在读取前要确认自己的数据是最新的。',
    read: 'Store 内部的读取用了 {time} ms（共 {total} ms）。',
    prepare: '准备用了 {time} ms（共 {total} ms）：leader 要检查写入、排队并等待时间戳。',
    commit: '提交用了 {time} ms（共 {total} ms）：多数 Store 必须先保存它。',
    applyQueue: '写入提交后，等了 {time} ms（共 {total} ms）才轮到应用。',
    apply: '应用变更用了 {time} ms（共 {total} ms）：leader 把它写入了存储引擎。',
    store: 'Store 工作了 {time} ms（共 {total} ms），但没有报告用在何处。',
    unexplained: '调用连同网络传输用了 {time} ms（共 {total} ms）：Store 没有报告可用的耗时。',
    outside: '网络与客户端用了 {time} ms（共 {total} ms）：这段时间在 Store 计时的工作之外。',
  },
  commitFor: {
    follower: '提交用了 {time} ms（共 {total} ms）：多数 Store 必须先保存它，{store} 凑齐了多数。',
    leader: '提交用了 {time} ms（共 {total} ms）：leader（{store}）在等自己的磁盘。',
  },
  partlyFor: {
    follower: '其中 {time} ms 用于由 {store} 凑齐多数的提交。',
    leader: '其中 {time} ms 是 leader（{store}）在等自己的磁盘。',
  },
  storeWithId: 'Store {id}',
  usualCauses: '常见原因是磁盘慢，或 Store 之间的网络慢。',
  usualCausesAt: '常见原因是 {store} 的磁盘慢，或到它的网络慢。',
  paused: '集群在这个请求期间暂停过，因此这些耗时不能说明快慢。',
  noTime: '请求的耗时短到无法测量。',
  calls: '{calls} 次调用，依次进行。',
  parallelCalls: '{calls} 次调用。同时进行的调用只计最后结束的那一次。',
  engineStep:
    '{name}：{time} ms。RocksDB：读取与定位 {io} ms；未命中缓存的块 {missedBlocks} 个；跳过版本 {skippedVersions} 个、key {skippedKeys} 个、删除标记 {tombstones} 个。',
}
