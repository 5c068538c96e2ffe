import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  reason: '{Store store} 报告：“{reason}”。',
  nodeReason: '{node} 报告：“{reason}”',
  'node-diverged': {
    title: '{nodes} 可能保存着已提交写入的唯一副本',
    effect:
      '另一个节点很可能因从备份恢复而遗忘了这些写入，集群已在缺少它们的情况下继续运行。不一致的副本不参与 Raft，也不会被覆盖或删除。',
    advice:
      '没有命令可以合并这两段历史。如果还报告了行不一致，请先阅读那条建议。请导出表，停止节点，并复制它们的文件夹。如果被恢复节点的最新文件夹还在，可以将它放回。然后保留三个节点中数据一致的两个：删除它们文件夹中的 diverged.json，并移走第三个文件夹。只存在于第三个节点上的写入会因此被放弃，包括其上没有其他副本的表。',
  },
  'node-disk-hangs': {
    title: '{nodes} 的磁盘无响应',
    effect: '磁盘恢复之前，该节点不参与 Raft。其余副本只要仍占多数，就会继续工作。',
    advice: '请检查该磁盘和系统日志。磁盘恢复后，节点会自动重新加入。',
  },
  'node-outdated': {
    title: '{nodes} 的文件夹比上一次运行时更旧',
    effect: '这样的节点遗忘了部分写入，因此不参与投票。其余节点不足多数时，请求会失败。所有文件都会保留。',
    advice:
      '请启动已宕机的节点，并检查网络。如果所有节点都能互相访问而此错误仍然存在，请停止集群，放回最新的文件夹；之后节点还会再警告一次旧副本。如果它们已不存在，请在恢复的文件夹中删除 outdated.json，数量刚好凑够多数即可。三副本时只删一个：两个节点可能以多数票压过较新的节点。之后较新的节点会成为 leader，它缺少的写入会丢失。备份之后创建的 Region 仍然没有多数派。',
  },
  lostMajority:
    '如果某个节点启动时用错了文件夹，请改用它自己的文件夹启动。如果数据已丢失，没有命令能修复，等待也无济于事。请导出仍可用的表，并把其他节点的文件夹复制到别处，因为其中可能有唯一的副本。然后从同一份备份恢复所有节点，备份之后的写入会丢失。',
  storesAlone: {
    title: '正在只从 Store 读取。',
    unknown: '列类型、任务以及部分 Region 可能未知，各行也不属于同一个快照。',
    connect: '要查看完整信息，请使用 Coordinator 的地址连接。',
  },
  stopCollection:
    '如需停止所有租户的垃圾回收，请在用 coor_list 文件列出 Coordinator 的目录中运行“{stop}”。完成后请用“{start}”重新开启。',
  outage: {
    hanging: 'Coordinator 无法工作，且 {nodes} 的磁盘无响应',
    noMajority: 'Coordinator 已失去多数派',
    noLeader: 'Coordinator 没有 leader',
    noAnswer: '没有任何 Coordinator 应答',
    answering: '{nodes} 有应答。',
    silent: '{nodes} 没有应答。',
    foreign: '另一个集群占用了地址 {nodes}。',
    stopForeign: '请先停止另一个集群。',
    empty: '{nodes} 缺少数据，无法投票。',
    claimant: '{address} 仍自称是 leader，但无法保存任何变更。',
    effect: '新事务因拿不到时间戳而失败，其他写入也可能失败。无法创建表，Region 也无法分裂或迁移。',
    noLookups: '客户端无法查找 Region。',
    ifDown: '如果所有 Coordinator 都已停机，新事务会失败，客户端也无法查找 Region 或创建表。',
    unknown: 'Store 和 Region 的当前状态未知。',
    start: '请启动或恢复没有应答的 Coordinator，并查看它们的日志。必须有过半数在运行。',
    connect: '请确认过半数的 Coordinator 在运行，并且能通过 Raft 地址互相访问。',
    election: '可能正在选举，DingoDB 最长需要一分半钟。请稍等后再次检查。',
    ifNoElection: '如果届时仍没有 leader，请确认 Coordinator 能通过 Raft 地址互相访问。',
    reach: '请启动 Coordinator。如果它们在运行，请检查地址以及本机到它们的网络。',
    onlyStores: '给定的节点中只有 Store 应答',
    roleUnknown: '没有应答的节点可能是 Coordinator，也可能是 Store。',
    reachNodes: '请启动没有应答的节点。如果它们在运行，请检查地址和网络。',
    nameAll: '要查看哪些已停机，请提供所有 Coordinator 的地址。',
  },
}
