import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  seenSince: '自 {time} 起观察到此状态。',
  seenAt: '观察时间为 {time}；集群不提供开始时间。',
  reason: '{Store store} 报告：“{reason}”。',
  nodeReason: '{node} 报告：“{reason}”',
  'node-damaged': {
    title: '{nodes} 的文件已损坏',
    effect: '需要这些数据的请求会在该节点上失败。文件损坏的节点会尽量交出 Leader 身份。',
    advice:
      '请检查磁盘。只要每个 Region 在没有它时仍有多数派，Store 就会自动从其他 Store 复制数据。如果是 Coordinator，且另有两个正在运行，请停止它，移走其文件夹，再启动。如果该节点保存着唯一的副本，请导出仍可读取的表，再从备份恢复其文件夹。如果没有备份，请把导出的数据导入新集群。使用 LevelDB 时，也可以接受部分行缺失或退回旧值：删除该节点文件夹中的 known-damage.json，然后重启节点。',
  },
  'node-failed': {
    title: '{nodes} 的部分功能已停止',
    effect: '节点仍有响应，但至少有一个副本无法工作。',
    advice: '请排除原因，然后重启该节点。',
  },
  'node-disk-hangs': {
    title: '{nodes} 的磁盘无响应',
    effect: '磁盘恢复之前，该节点不参与 Raft。其余副本只要仍占多数，就会继续工作。',
    advice: '请检查该磁盘和系统日志。磁盘恢复后，节点会自动重新加入。',
  },
  'node-disk-slow': {
    title: '{nodes} 的磁盘很慢',
    effect: '需要该节点的请求可能超时。',
    advice: '请检查该磁盘，以及还有哪些程序在使用它。此警告会在最后一次慢操作的 30 秒后消失。',
  },
  'node-links-slow': {
    title: '{nodes} 的 follower 应答很慢',
    effect: '发给这样的 leader 的请求需要数秒，并且可能超时。',
    advice: '请检查该节点与其他节点之间的网络。此警告会在最后一次慢应答的 30 秒后消失。',
  },
  'node-cut-off': {
    title: '{nodes} 仍在运行，但与 Coordinator 失去了联系',
    effect: '这样的 Store 无法从 Coordinator 获取时间戳，仍由它担任 leader、尚未交出的 Region 无法写入。',
    advice: '请检查该 Store 与 Coordinator leader 之间两个方向的网络和防火墙。',
  },
  'node-refuses-version': {
    title: '{nodes} 拒绝了其他版本的节点',
    effect: '版本不同的节点之间不交换 Raft 消息，因此它们的副本看起来像是宕机了。',
    advice: '请在所有节点上运行相同版本的程序。节点的数据可以保留。此错误最迟在 30 秒后消失。',
  },
  'node-refuses-cluster': {
    title: '{nodes} 遇到了另一个集群',
    effect: '另一个集群的节点或客户端使用了相同的地址。两个集群之间的调用会被拒绝，因此数据没有变化。',
    advice:
      '请关闭另一个集群遗留的 shell 或连接。如果两个集群都在运行，请停止其中一个，或用 --base-port 让它改用其他端口。对于手动启动的节点，请检查 clusterId 和地址。此警告会在最后一次拒绝的 30 秒后消失。',
  },
  'node-outdated': {
    title: '{nodes} 的文件夹比上一次运行时更旧',
    effect: '这样的节点遗忘了部分写入，因此不参与投票。其余节点不足多数时，请求会失败。所有文件都会保留。',
    advice:
      '请启动已宕机的节点，并检查网络。如果所有节点都能互相访问而此错误仍然存在，请停止集群，放回最新的文件夹；之后节点还会再警告一次旧副本。如果它们已不存在，请在恢复的文件夹中删除 outdated.json，数量刚好凑够多数即可。三副本时只删一个：两个节点可能以多数票压过较新的节点。之后较新的节点会成为 leader，它缺少的写入会丢失。备份之后创建的 Region 仍然没有多数派。',
  },
  'node-was-outdated': {
    title: '{nodes} 从其文件夹的旧副本启动',
    effect: '其他节点如有更新的数据，会发送给它。该节点保留了一份旧文件。',
    advice: '如果没有列出其他问题，删除存放旧文件的文件夹即可清除此警告。',
  },
  'node-diverged': {
    title: '{nodes} 可能保存着已提交写入的唯一副本',
    effect:
      '另一个节点很可能因从备份恢复而遗忘了这些写入，集群已在缺少它们的情况下继续运行。不一致的副本不参与 Raft，也不会被覆盖或删除。',
    advice:
      '没有命令可以合并这两段历史。如果还报告了行不一致，请先阅读那条建议。请导出表，停止节点，并复制它们的文件夹。如果被恢复节点的最新文件夹还在，可以将它放回。然后保留三个节点中数据一致的两个：删除它们文件夹中的 diverged.json，并移走第三个文件夹。只存在于第三个节点上的写入会因此被放弃，包括其上没有其他副本的表。',
  },
  'node-errors': {
    title: '{nodes} 在最近五分钟内出过错',
    effect: '该节点上有请求或后台任务失败。',
    advice: '请检查磁盘和该节点的消息。最后一次出错五分钟后，此警告会消失。',
  },
  'node-internal-error': {
    title: '{nodes} 发生过内部错误',
    effect: '本程序的缺陷导致该节点上有请求或后台任务失败。',
    advice: '请将该错误和节点的消息复制到缺陷报告中。没有命令可以修复此缺陷。',
  },
  'node-lost-writes': {
    title: '{nodes} 因日志损坏而丢失了写入',
    effect: '没有其他副本的表可能缺少已确认的行，或重新出现旧的行。其余的表由 Raft 修复。',
    advice: '请检查磁盘。如果所列各表的数据另有备份，请将其导入新表。然后删除存放旧文件的文件夹，此错误随即消失。',
  },
  'node-engine-failed': {
    title: '{nodes} 上添加的 Engine 无法工作',
    effect: '该 Engine 受影响的 Region 中的请求会失败。其中的行仍然保留，其他表不受影响。',
    advice: '请修正或恢复该 Engine 的文件，然后用 --add-engine 指定该文件，重新启动集群。',
  },
  'node-recovered': {
    title: '{nodes} 发现日志已损坏',
    effect: '底层引擎丢失了最近的写入，Raft 会重放这些写入。',
    advice: '请检查磁盘，然后删除存放旧文件的文件夹，此警告随即消失。',
  },
  'node-unchecked': {
    title: '{nodes} 无法判断是否丢失了写入',
    effect: '该 Store 未正常停止，而它的底层引擎可能跳过损坏的日志且不报错。',
    advice: '请检查列出的各表中最新的行，然后停止并启动该 Store，此警告随即消失。',
  },
  'node-restored': {
    title: '{nodes} 已移走损坏的文件',
    effect: '其他 Store 保存着全部数据，会重新发送。',
    advice: '请检查磁盘，然后删除存放旧文件的文件夹，此警告随即消失。',
  },
  readOnly: {
    disk: '整个集群拒绝写入，因为 {Store stores} 磁盘空间不足',
    memory: '整个集群拒绝写入，因为 {Store stores} 内存不足',
    other: '整个集群因 {Store stores} 而拒绝写入',
    unknown: '整个集群拒绝写入',
    effect: '读取不受影响。',
    reason: 'Coordinator 报告：“{reason}”。',
    freeDisk: '请清理或扩容这些 Store 的磁盘。DingoDB 默认要求至少 5% 的空闲空间。',
    freeMemory: '请释放这些 Store 所在机器的内存。DingoDB 默认要求至少 10% 的可用内存。',
    lookAtStores: '请检查各 Store 的磁盘和内存。',
    resumes: '之后写入会在约一分钟内自动恢复。',
  },
  lostMajority:
    '如果某个节点启动时用错了文件夹，请改用它自己的文件夹启动。如果数据已丢失，没有命令能修复，等待也无济于事。请导出仍可用的表，并把其他节点的文件夹复制到别处，因为其中可能有唯一的副本。然后从同一份备份恢复所有节点，备份之后的写入会丢失。',
  undoInClient: '本程序没有能更改此设置的命令。请用当初调用 {method} 的客户端撤销它。',
  forced: {
    title: '整个集群拒绝写入，因为运维人员将其设为了只读',
    reason: '填写的原因是“{reason}”。',
    advice: '请确认是否仍有必要。如需恢复写入，请使用 DingoDB 自带的工具：{command}',
  },
  storesAlone: {
    title: '正在只从 Store 读取。',
    unknown: '列类型、任务以及部分 Region 可能未知，各行也不属于同一个快照。',
    connect: '要查看完整信息，请使用 Coordinator 的地址连接。',
  },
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
    reach: '请启动 Coordinator。如果它们在运行，请检查地址以及本机到它们的网络。',
    onlyStores: '给定的节点中只有 Store 应答',
    roleUnknown: '没有应答的节点可能是 Coordinator，也可能是 Store。',
    reachNodes: '请启动没有应答的节点。如果它们在运行，请检查地址和网络。',
    nameAll: '要查看哪些已停机，请提供所有 Coordinator 的地址。',
  },
  timestamps: {
    ahead: '时间戳比 Coordinator 的时钟快 {minutes} 分钟',
    aheadEffect: '行的新版本会显示未来的时间，按时间读取时找不到它们。',
    aheadAdvice:
      '请检查所有 Coordinator 的时钟。没有命令能让时间戳倒退。它们会放慢，直到时钟追上，所需时间不少于超前的时长。',
    stalled: 'Coordinator 的时间戳不再推进',
    last: '最新的时间戳停在 {time}。',
    none: '没有 Coordinator 在分配时间戳',
    effect: '新事务会等待或失败，其他写入也可能如此。',
    advice: '时间戳由单独的 Raft 组管理。请确认过半数的 Coordinator 在运行且能互相访问，并检查它们的磁盘和时钟。',
  },
  job: {
    failing: 'Region {region} 的任务 {job}（{name}）持续失败',
    overdue: 'Region {region} 的任务 {job}（{name}）已运行 {minutes} 分钟，仍未结束',
    effect: '任务结束前，该 Region 可能无法分裂、合并或迁移。',
    others: '另有 {count} 个任务卡住。',
    removeCause: '请在 {Store store} 的日志中查找原因。',
    startStore: '任务正在等待 {Store store}，请启动它。',
    leftStore: '任务正在等待 {Store store}，而它已被排空或移除。',
    noCancel: '没有命令能取消此任务。原因排除后，它会继续执行。',
    readLogs: '请查看该 Region 所在 Store 的日志，确认任务是否有进展。',
    cancel: '如果任务无法完成，请运行“{command}”。',
    cancelInWindow: '如果任务无法完成，请打开该任务并取消。只读连接需要先允许更改。',
  },
  backup: {
    none: '当前没有正在进行的备份或恢复。',
    unknown: '请先确认没有正在进行的备份或恢复。',
    wait: {
      backup: '请等待备份“{name}”结束。结束后，它会重新开启这些功能。',
      restore: '请等待恢复“{name}”结束。结束后，它会重新开启这些功能。',
    },
  },
  switches: {
    title: '自动{work}已关闭',
    name: { split: '分裂', merge: '合并', balanceLeaders: '均衡 leader', balanceRegions: '均衡副本' },
    and: '{first} 和{rest}',
    comma: '{first}、{rest}',
    effect: {
      split: 'Region 会无限增长。',
      merge: '小 Region 会越积越多。',
      balanceLeaders: '大部分请求可能集中到少数 Store 上。',
      balanceRegions: '各 Store 的数据量可能不均。',
    },
    offOn: '{count} 个节点关闭了自动{work}：{nodes}。',
    severalOffOn: '{count} 个节点关闭了自动{work}：{nodes}。',
    startSplits:
      '要开启分裂和合并，请使用 DingoDB 工具 dingodb_br 的 EnableSplitAndMerge 方法。如果节点启动时就已关闭它们，请修改其配置并重启。',
    startBalancing: '要开启均衡，请使用 DingoDB 工具 dingodb_br 的 EnableBalance 方法。',
  },
  gc: {
    during: {
      backup: '备份“{name}”正在进行，垃圾回收已关闭',
      restore: '恢复“{name}”正在进行，垃圾回收已关闭',
    },
    startNow: '当前没有正在进行的备份或恢复。请用 DingoDB 自带的工具开启：{command}',
    stopped: '垃圾回收已关闭',
    stuck: '垃圾回收已超过一小时没有进展',
    safePoint: '其 safe point 停在 {time}。',
    effect: '行的旧版本不会被清理，磁盘会逐渐占满，扫描也会变慢。',
    start: '如果没有正在进行的备份或恢复，请用 DingoDB 自带的工具开启：{command}',
    advance:
      'safe point 由 SQL 层推进。请确认有 executor 在运行、enable_safe_point_update 为 1，并且没有从那时起一直未结束的事务。',
  },
}
