import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  title: 'DingoDB 设计文档',
  about: '本程序按照它实现。用大约 15 分钟，在你自己的集群里看完它的 {count} 个要点。',
  open: '开始导览',
  start: '从目标开始',
  resume: '从第 {number} 条继续',
  done: '继续学习课程',
  seenOf: '已看 {seen}/{count}',
  seen: '已看',
  toLessons: '返回课程',
  needsCluster: '打开一个本机集群，才能在其中查看这些要点。代码随时可以看。',
  show: '带我去看',
  code: '代码',
  ofStatement: '{action}：第 {number} 条',
  position: '第 {number} 条，共 {count} 条',
  preparing: '正在准备集群……',
  previous: '上一条',
  next: '下一条',
  finish: '完成导览',
  end: '结束导览',
  notReached: '集群没有运行到这一步。请在“概览”中确认所有节点都在运行，然后重试。',
  section: { goal: '目标', architecture: '架构', flows: '四个流程', metadata: '元数据' },
  ownEngine: '添加你自己的 Engine（英文）',
  statement: {
    components: {
      title: '组件可以替换',
      says: '各组件互不直接依赖，每个组件都可以有多种实现。',
      look: '这些卡片是同一个接口 Engine 的不同实现。每张表选用一种，Store 的其余部分不变。',
    },
    storage: {
      title: 'Storage 与两层引擎',
      says: 'Storage 管理 Store 的全部存储，其下是 Engine 和 RawEngine 两层接口，Engine 可以包含 RawEngine。',
      look: '沿箭头往下看：从 Storage 到各个引擎，再到底层引擎。',
    },
    raftKvEngine: {
      title: '基于 Raft 的引擎',
      says: 'RaftKvEngine 通过 Raft 复制数据，用于生产环境。',
      look: '每次写入先追加到日志，多数副本收到后，再由状态机应用。',
    },
    rocksEngine: {
      title: '单副本引擎',
      says: 'RocksEngine 是单机单副本引擎，可用于生产或测试。',
      look: '它没有 Raft 日志，箭头直接指向底层引擎。',
    },
    memEngine: {
      title: '内存引擎',
      says: 'MemEngine 把数据保存在内存中，主要用于测试。',
      look: '它没有指向 Store 底层引擎的箭头，重启后数据就没了。',
    },
    rawRocksEngine: {
      title: '底层引擎',
      says: 'RawRocksEngine 封装 RocksDB 并隐藏其细节，可以替换为其他底层引擎。',
      look: '这就是此 Store 的底层引擎，新建集群时可以选择。',
    },
    regions: {
      title: 'Region',
      says: 'Region 是数据分布和调度的单位，可以在线迁移、分裂和合并。',
      look: '导览正在 key m 处分裂自己的一张表。按 F10 或“下一步”，看每个 Store 上的一段范围变成两段。',
    },
    raftGroups: {
      title: '每个 Region 一个 Raft 组',
      says: '每个 Region 有自己的 Raft 组和 Raft 日志。',
      look: '每一行是一个 Region 的日志，皇冠表示此 Store 是该组的 leader。',
    },
    sharedRocksDb: {
      title: '每个节点一个 RocksDB',
      says: '同一节点上的所有 Region 共用一个 RocksDB。',
      look: '在底层引擎里，各个 Region 只是并排的几段 key 范围。',
    },
    bytes: {
      title: '字节串，少拷贝',
      says: 'key 和 value 都是字节串，传递时尽量少拷贝。',
      look: '这一条只能看代码：解码后的命令直接引用日志条目的字节。',
    },
    put: {
      title: '写入一行',
      says: 'KvPut 依次经过服务层、Storage、引擎、Raft、状态机和底层引擎。',
      look: '这是对示例表的一次真实写入。按 F10 或点“下一步”，直到它到达底层引擎。',
    },
    get: {
      title: '读取一行',
      says: 'KvGet 依次经过服务层、Storage、引擎的 reader 和底层引擎。',
      look: '按 F10 或点“下一步”跟随这次读取。引擎会打开一个 reader，不会写日志。',
    },
    states: {
      title: '两种状态',
      says: 'Region 有两种状态：Coordinator 维护 Region 的状态，各 Store 维护自己副本的状态。',
      look: '方框表示各 Store 上的状态，上方是 Coordinator 中的状态。',
    },
    createRegion: {
      title: '创建 Region',
      says: 'Store 分七步创建 Region，从检查请求开始，到上报 Coordinator 结束。',
      look: '按 F10 或点“下一步”逐步执行。离开这一条时，导览会删除它建的空表。',
    },
    checks: {
      title: '三项检查',
      says: '第一步检查：Region 是新的（不存在、状态为 NEW、epoch 为 0），范围合法，成员中包含本 Store。',
      look: '第一步列出了这三项检查。文档中的 epoch 在这里叫“记录 epoch”。',
    },
    deleteRegion: {
      title: '删除 Region',
      says: 'Store 分七步删除 Region，关闭 Raft 节点的前后各更新一次元数据。',
      look: '导览专门建了一张表来删除。按 F10 或点“下一步”，留意状态的变化。',
    },
    majority: {
      title: '过半才算删除',
      says: '超过半数的 Store 上报成功后，表才算删除。',
      look: 'Coordinator 在统计上报。按 F10 或点“下一步”，直到过半。',
    },
    serverMeta: {
      title: 'Store 自身的元数据',
      says: 'StoreServerMeta 记录 Store 自身的状态，不持久化，每次启动时从配置生成。',
      look: '其中有此 Store 的 ID、地址和状态。',
    },
    regionMeta: {
      title: '各 Region 的元数据',
      says: 'StoreRegionMeta 保存本 Store 所有 Region 的元数据，并定期上报 Coordinator。',
      look: '每个 Region 一条记录。说明栏中有上次上报的时间。',
    },
    savedRecord: {
      title: '持久化的记录',
      says: '状态每次变化，元数据都立即写入“META_REGION_ 加 Region ID”这个 key，只保留最新版本。',
      look: '这就是保存的记录。文档中它是 common.Region，这里与现在的 DingoDB 一样用 store_internal.Region。',
    },
    recordEpoch: {
      title: '记录 epoch',
      says: '元数据的 epoch 就是它的版本：随状态变化，只增不减。',
      look: '这里称它为“记录 epoch”，因为现在的 DingoDB 用 epoch 表示成员和范围的变更。',
    },
    metaManager: {
      title: '统一管理',
      says: 'StoreMetaManager 持有 StoreServerMeta 和 StoreRegionMeta。',
      look: '两者都在它的方框里。这是最后一条。',
    },
  },
}
