import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  logDamaged: 'Raft 日志文件 {path} 在偏移 {offset} 处已损坏：{reason}。',
  setAside: '{node} 的数据已损坏，正在从其他 Store 复制。{reason}旧文件在 {directory} 中，可以删除。',
  fileDamaged: '文件 {path} 在偏移 {offset} 处已损坏。',
  keysLost: '{directory} 中的 LevelDB 无法读取这些 key，因为其中一部分位于已损坏的数据块中。',
  fileMissing: '文件 {path} 已丢失。',
  fileShort: '文件 {path} 在偏移 {offset} 处被截断。',
  logCut: '{reason}节点保留损坏处之前的写入并继续运行。概览和“doctor”会列出可能丢失了行的表。',
  oldFiles: '旧文件在 {directory} 中。',
  mayLackRows: '这些表可能丢失了行：{tables}。',
  logNotChecked: '{engine} 未声明 reportsDamagedLog。这些表没有其他副本：{tables}。',
  diskWaits: '对 {path} 的操作在 {seconds} 秒后仍未完成。',
  diskWaited: '对 {path} 的操作耗时 {seconds} 秒。',
  diskHangs: '磁盘无响应，因此该 Store 不再发送心跳。请检查磁盘。',
  logFailed: '无法写入 {directory} 中的 Raft 日志，因此它在磁盘上的状态未知：{reason}',
  logClosed: '{directory} 中的 Raft 日志已关闭。',
  compacted: '条目 {index} 在应用之后已从 Raft 日志中删除。日志从 {first} 开始。',
  noEntry: 'Raft 日志中没有条目 {index}。日志到 {last} 为止。',
  snapshotDamaged: '快照 {path} 已损坏：{reason}。',
  stateDamaged: '快照中的状态已损坏：{reason}。',
  snapshotMissing: 'Region {region} 的日志从条目 {mark} 之后开始，但只应用到了条目 {applied}。缺少两者之间的快照。',
  aheadOfLog:
    'Region {region} 已应用任期 {term} 的条目 {index}，但它的日志到 {last} 为止，不包含该条目。日志已丢失或被替换。',
  recordDamaged: '无法读取此 Store 的记录 {record}：{reason}。',
  dataDamaged: '存储的数据已损坏，或由其他程序写入：{what}。',
  entryDamaged: '某个日志条目已损坏，或由其他程序写入：{reason}。',
  entryNewer: '更新版本的程序写入了本程序无法应用的日志条目：{what}。',
  stateMachineFailed: '状态机出错：{reason} 该副本已停止，因为它不能跳过已提交的条目。',
  coreStopped: 'Region {region} 的 Raft 核心已停止：{reason}',
  droppedMessage:
    'Region {region} 丢弃了来自节点 {node} 的 {type} 消息，因为它违反了 Raft 的规则。请确认该节点属于本集群，且使用的是它自己的文件夹。',
  longCommand: '此写入有 {bytes} 字节，而一个日志条目最多 {most} 字节。请拆分它。',
  stopped: '该副本已停止。',
  noReplica: '此 Store 上没有 Region {region} 的副本。',
  fewVoters:
    '此节点丢失了 {name} 的副本，需要另外 {majority} 个有投票权的副本才能恢复，但只有 {answered} 个应答。它会重试。',
  noNewLeader: '此节点尚不能恢复 {name} 的副本：其他有投票权的副本在 {time} ms 内没有选出新的 leader。它会重试。',
  metadataOutdated:
    'Coordinator 的元数据比 {file} 旧，可能是因为其文件夹是从备份恢复的。它们不知道此后创建的表以及发生的分裂与合并。Store 会保留这些行，其 ID 不会被再次使用。',
  usedIdsFailed: 'Coordinator 无法使用 {file}，该文件用于防止从备份恢复后重复使用 ID：{reason}',
  foreignFolder: '{directory} 属于集群 {ownerCluster} 的节点 {ownerNode}，但这是集群 {cluster} 的节点 {node}。',
  coordinatorLost: '此 Coordinator 的数据已丢失。其他 Coordinator 未过半数，因此无法恢复它。',
  replicaLost: '此 Store 丢失了 Region {region} 的副本。其他副本未过半数，因此无法恢复它。',
  region: 'Region {region}',
  metadata: '元数据',
}
