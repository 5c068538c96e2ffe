/** The Chinese texts of problems.ts, which checks that none is missing. */
export const problemsZhCN = {
  'region-on-no-store': {
    label: '不在任何 Store 上',
    title: '{count} 个 Region 在 Coordinator 中有记录，但不在任何 Store 上',
    effect: '对这些 key 的读写会失败，也没有可供复制数据的副本。',
    advice:
      '请检查各 Store 启动时是否使用了自己的数据目录。如果数据已丢失，没有命令能找回，请从备份恢复该表。如果该 Region 从未创建成功，错误信息见{jobs}。',
  },
  'region-replaced': {
    label: '已在 Store 上被取代',
    title: 'Store 已取代 {count} 个 Region，而 Coordinator 并不知情',
    effect:
      'Coordinator 错过了分裂与合并（例如从备份恢复之后）。对这些 key 的读写会失败，尽管 Store 在其他 Region 中保存着它们。',
    advice:
      '如果还有 Coordinator 最新的文件夹，请放回原处。否则请停止 Store，并用“`dingo-sandbox table export NAME --folder FOLDER`”保存这些行。',
  },
  'unknown-region': {
    label: 'Coordinator 中无记录',
    title: '{count} 个 Region 在 Store 上，但 Coordinator 中没有记录',
    effect: '客户端无法访问这些行，它们仍占用空间。',
    advice:
      '如果 Region {region} 已被删除，其副本会在几分钟内清除，见{jobs}。否则没有命令能修复此问题。请检查 Coordinator 是否从旧备份恢复过，或 {Store store} 是否来自另一个集群。查明之前请保留其数据。要取回这些行，请停止该 Store，并用其文件夹运行“`dingo-sandbox table export NAME --folder FOLDER`”。',
  },
  'orphan-region': {
    label: '分裂遗留',
    title: '已取消或失败的分裂遗留了 {count} 个空 Region',
    effect: '数据没有丢失：原本要分裂的 Region 仍保有全部 key。',
    advice: '请删除这个空 Region：{drop}。',
  },
  'no-leader': {
    label: '没有 leader',
    title: '{count} 个 Region 没有 leader',
    effect: '对这些 key 的读写会失败。',
    advice: '过半数的副本必须保有数据、正在运行，并且能通过 Raft 地址互相访问。',
  },
  'stores-alone': {
    title: '只检查了 Store',
    effect: '时间戳、任务、旧锁，以及未找到的 Store 上的 Region 均未知。',
    advice: '要完整检查，请提供一个运行中的 Coordinator 的地址。',
  },
  'store-silent': {
    title: '{count} 个 Store 没有应答',
    effect: '没有 Coordinator，就无法根据心跳判断 Store 是已停机，还是仅从本机无法访问。',
    advice: '请检查其进程是否在运行。如果在运行，请指定从本机可用的地址，或使用隧道：{route}。',
  },
  'store-not-read': {
    title: '无法读取 {count} 个 Store 的记录',
    effect: '其他 Store 上没有的 Region 不会显示在这里。',
    advice: '请等该 Store 不太繁忙时重试，并查看它的日志。',
  },
  'store-offline': {
    title: '{count} 个 Store 没有应答',
    effect: 'Coordinator 收不到其心跳。',
    advice: '请启动已停止的节点，并在日志中查找原因。',
  },
  'store-stopped': {
    title: '{count} 个 Store 停止了应答',
    effect: '接下来的心跳会表明它是已经停机，还是仅从本机无法访问。',
    advice: '请检查它的进程是否在运行，并查看它的日志。',
  },
  'no-coordinator': {
    title: 'Coordinator 没有应答或没有 leader',
    effect: '其余信息可能已过时。',
    advice: '请确认过半数的 Coordinator 正在运行，并且可以从本机访问。',
  },
  'disk-full': {
    title: '{count} 个 Store 的磁盘快满了',
    effect: '无法写入日志的 Store 会停止工作。',
    advice: '请释放磁盘空间，或把 Region 迁移到其他 Store。',
  },
  'coordinator-offline': {
    title: '{count} 个 Coordinator 没有应答',
    effect: '只要其余 Coordinator 仍过半数，它们就能继续工作。',
    advice: '请启动已停止的节点，并在日志中查找原因。',
  },
  'locks-hold-gc': {
    title: '{count} 个旧事务的锁阻碍了垃圾回收',
    effect: '整个集群的旧版本都无法清理，其他事务也无法写入这些行。',
    advice: '如果其客户端已不存在，请结束该事务：{locks}。',
  },
  'coordinator-cut-off': {
    title: '{count} 个 Coordinator 仍在运行，但 leader 联系不上',
    effect: '其余 Coordinator 只要仍占多数，就会继续工作。',
    advice: '请检查各 Coordinator 的 Raft 地址之间两个方向的网络和防火墙。',
  },
  'other-node': {
    title: '{count} 个 Store 的地址指向了其他节点',
    effect: '无法得知该 Store 的副本状态。',
    advice: '请指定从本机能够访问该 Store 的地址，或使用隧道：{route}。',
  },
  'store-not-reached': {
    title: '从本机无法访问 {count} 个 Store',
    effect: 'Coordinator 刚刚收到过其心跳，但本程序无法读取它的副本和行数据。',
    advice: '如果其他机器可以访问它，请指定从本机可用的地址，或使用隧道：{route}。',
  },
  'regions-left-out': {
    title: '{count} 个 Region 未被读取',
    effect: '本程序最多读取 200,000 个 Region。列表、合计和检查都不包含其余的 Region。',
    advice: '本程序没有能检查其余 Region 的命令。',
  },
  hole: {
    label: 'key 不属于任何 Region',
    title: '{count} 段 key 不属于任何 Region',
    effect: '对这些 key 的读写会失败。',
    advice: '可能误删了某个 Region，没有命令能找回其数据。请从备份恢复该表。',
  },
  overlap: {
    label: 'key 同时属于两个 Region',
    title: '{count} 个 Region 与其他 Region 的 key 重叠',
    effect: '客户端可能读到旧数据。',
    advice: '没有命令能修复此问题。请停止写入该表，并查明两个 Region 中哪一个是正确的。',
  },
  'missing-replica': {
    label: '缺少副本',
    title: '{count} 个 Region 缺少副本',
    effect: '应有副本的 Store 上没有副本。再有故障，该 Region 就可能不可用。',
    advice: '请检查该 Store 的磁盘数据是否已丢失。',
  },
  'other-range': {
    label: '范围不同',
    title: '{count} 个 Region 有副本的 key 范围不同',
    effect: '该副本已损坏：它的 epoch 正确，并没有错过分裂或合并。',
    advice: '请更换该副本。',
  },
  'rows-missing': {
    label: '缺少数据行',
    title: '{count} 个 Region 缺少数据行',
    effect: '它们的文件已损坏，或不在任何已打开的文件夹中。',
    advice: '请打开另一个拥有它们的 Store 的文件夹。',
  },
  'engine-failed': {
    label: 'Engine 故障',
    title: '{count} 个 Region 所用的自定义 Engine 无法工作',
    effect: '读写都会失败，并给出原因。数据仍然保留。',
    advice: '请修正或恢复该 Engine 的文件，然后用 --add-engine 加上该文件重新启动集群。',
  },
  'index-failed': {
    label: '索引构建失败',
    title: '{count} 个 Region 未能构建向量索引',
    effect: '除非旧索引仍能应答，否则搜索和写入都会失败。',
    advice: '请在 leader 所在 Store 的日志中查找原因，并检查它的可用内存。然后运行“{command}”。',
  },
  'index-not-ready': {
    label: '索引未就绪',
    title: '{count} 个 Region 的向量索引未就绪',
    effect: '在 leader 加载或构建好索引之前，搜索和写入都会失败。按 ID 读取不受影响。',
    advice:
      '请稍等：更换 leader 后，大索引需要几分钟。如果一直如此，请查看 leader 所在 Store 的日志，并运行“{command}”。',
  },
  'index-incomplete': {
    label: '索引缺少向量',
    title: '{count} 个 Region 有向量不在索引中',
    effect: '这些向量仍然存在，但搜索不到。DingoDB 在重启或更换 leader 时可能出现这种情况。',
    advice:
      '要把它们加入索引，请运行“{command}”。如果某个已存储向量的 dimension 字段缺失或有误，该命令会指出它：请删除该向量，然后再次运行。',
  },
  'apply-lag': {
    label: '有条目尚未应用',
    title: '{count} 个 Region 有副本尚未应用完日志',
    effect: '该 Store 写入的速度跟不上接收的速度。',
    advice: '请检查该 Store 的磁盘和 CPU。',
  },
  'replication-lag': {
    label: '落后于 leader',
    title: '{count} 个 Region 有副本明显落后于 leader',
    effect: '该 Store 曾经停机，或者速度较慢。',
    advice: '请等待它追上；如果一直追不上，请检查它的磁盘，以及它与 leader 之间的网络。',
  },
  'other-state': {
    label: '状态不同',
    title: '{count} 个 Region 有副本的状态不同',
    effect: '某次分裂、合并或删除可能中途停止了。',
    advice: '错误信息见{jobs}。',
  },
  'other-epoch': {
    label: 'epoch 不同',
    title: '{count} 个 Region 有副本的 epoch 不同',
    effect: 'epoch 较旧的一方错过了一次分裂、合并或成员变更。',
    advice:
      '请检查该 Store 能否连上此 Region 的 leader。如果 Coordinator 的 epoch 较旧，请检查它们是否是从备份恢复的：此时部分 key 可能无法访问。',
  },
  'other-leader': {
    label: 'leader 不同',
    title: '{count} 个 Region 有副本跟随了另一个 leader',
    effect: '该 Store 连不上 leader，或者连不上 Coordinator。',
    advice: '请检查该 Store、leader 和 Coordinator 之间的网络。',
  },
  'extra-replica': {
    label: '多余的副本',
    title: '{count} 个 Region 有多余的副本',
    effect: 'Coordinator 不知道它的存在。它没有危害，只是占用空间。',
    advice: '可能有一次成员变更失败了，见{jobs}。本程序没有能删除这种副本的命令。',
  },
  degraded: {
    label: '有副本离线',
    title: '{count} 个 Region 有副本离线',
    effect: '其余副本继续工作，但再有故障，该 Region 就可能不可用。',
    advice: '请检查该 Region 各 Store 之间的网络，以及它们是否都还有副本。',
  },
  'under-replicated': {
    label: '副本不足',
    title: '{count} 个 Region 的副本数少于表的要求',
    effect: '更少的故障就会使这些 Region 不可用或丢失数据。',
    advice: '请在还没有该 Region 的 Store 上添加副本。如果没有这样的 Store，请先添加一个。',
  },
  deadlock: {
    title: '{count} 个事务陷入死锁',
    effect: '它们互相等待，直到其中一个超时。',
    advice: '如需立即结束其中一个：{locks}。程序按相同顺序锁定行，就能避免死锁。',
  },
  'old-locks': {
    title: '{count} 个事务锁定行已超过 10 分钟',
    effect: '其他事务无法写入这些行，旧版本也无法清理。',
    advice: '如果其客户端已不存在，请结束该事务：{locks}。',
  },
  'blocking-locks': {
    title: '{count} 个事务一直锁定着行',
    effect: '这些锁尚未过期，其他事务无法写入这些行。',
    advice: '如果其客户端仍在工作，请等待；否则请结束该事务：{locks}。',
  },
  'leaders-unconfirmed': {
    title: '{count} 个 Store 没有说明自己是哪些 Region 的 leader',
    effect: '无法确定这些 Region 能否正常读写。',
    advice: '请等该 Store 不太繁忙时重试，并查看它的日志。',
  },
  'store-not-compared': {
    title: '{count} 个 Store 中途停止了应答',
    effect: '没有对比全部副本。',
    advice: '请等该 Store 不太繁忙时重试，并查看它的日志。',
  },
  'coordinator-not-reached': {
    title: '从本机无法访问 {count} 个 Coordinator',
    effect: '可用的 Coordinator 不超过半数时，无法创建表，也无法迁移 Region。',
    advice: '请启动它。如果它在运行，请指定从本机可用的地址，或使用隧道：{route}。',
  },
  'versions-differ': {
    title: '各节点的版本不同',
    effect: '只有所有节点都支持时，新功能才可用。',
    advice: '请完成升级。',
  },
  'tables-unreadable': {
    title: '未能完整读取 SQL 层的表清单',
    effect: '可能漏掉了不属于任何 Region 的 key。',
    advice: '请确认保存此清单的 Store 可以访问。',
  },
  'not-checked': {
    title: '{count} 项检查未完成',
    effect: '集群可能还有未发现的问题。',
    advice: '请等运行中的集群不太繁忙时重新检查。如果某个调用一直失败，请查看该节点的日志。',
  },
}
