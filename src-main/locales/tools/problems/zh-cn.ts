import { zhCN as conditions } from '#locales/database/conditions/zh-cn'
import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  check: {
    nodes: '节点',
    writes: '只读模式',
    timestamps: '时间戳',
    gc: '垃圾回收',
    jobs: '任务',
    switches: '自动调度开关',
    disks: '磁盘空间',
    regions: 'Region 的健康状况',
    tables: '表',
    replicas: '副本的元数据',
    indexes: '向量索引',
    locks: '长时间未释放的锁',
    deadlocks: '死锁',
    versions: '版本',
  },
  problem: {
    'coordinator-outage': {
      title: conditions.outage.noLeader,
    },
    'no-coordinator': {
      title: 'Coordinator 没有应答或没有 leader',
      effect: '其余信息可能已过时。',
      advice: '请确认过半数的 Coordinator 正在运行，并且可以从本机访问。',
    },
    'files-damaged': {
      title: '{count} 个文件已损坏',
      regions: '受影响的是 Region {ids}。',
      anyRow: '任何 Region 的数据行都可能缺失或过时。',
      noRows: '没有数据行丢失，但节点可能无法启动。',
      advice: '如果可以，请从另一个 Store 获取这些 Region。要保存其余的行，请从文件夹导出每张表。本程序不会就地修复。',
    },
    'rows-not-in-folders': {
      title: '{count} 个 key 范围不在这些文件夹中',
      effect: '读取和导出会略过这些 key。',
    },
    'only-folders': {
      title: '只读取了文件夹',
      noDamage: '没有文件损坏，但只读取了文件夹',
      notVerified: '尚未检查文件是否损坏',
    },
    'read-only': {
      title: '整个集群拒绝写入',
      lacks: {
        disk: '整个集群拒绝写入，因为 {Store stores} 磁盘空间不足',
        memory: '整个集群拒绝写入，因为 {Store stores} 内存不足',
        other: '整个集群因 {Store stores} 而拒绝写入',
      },
      effect: '读取不受影响。',
      reason: 'Coordinator 报告：“{reason}”。',
      free: {
        disk: '请清理或扩容这些 Store 的磁盘。DingoDB 默认要求至少 5% 的空闲空间。',
        memory: '请释放这些 Store 所在机器的内存。DingoDB 默认要求至少 10% 的可用内存。',
        other: '请检查各 Store 的磁盘和内存。',
      },
      advice: '之后写入会在约一分钟内自动恢复。',
    },
    'forced-read-only': {
      title: '整个集群拒绝写入，因为运维人员将其设为了只读',
      reason: '填写的原因是“{reason}”。',
      advice:
        '请确认是否仍有必要。如需恢复写入，请在用 coor_list 文件列出 Coordinator 的目录中运行 DingoDB 自带的工具：{command}',
    },
    'node-diverged': conditions['node-diverged'],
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
    'node-disk-hangs': conditions['node-disk-hangs'],
    'node-cut-off': {
      title: '{nodes} 仍在运行，但与 Coordinator 失去了联系',
      effect: '这样的 Store 无法从 Coordinator 获取时间戳，仍由它担任 leader、尚未交出的 Region 无法进行非事务写入。',
      advice: '请检查该 Store 与 Coordinator leader 之间两个方向的网络和防火墙。',
    },
    'node-outdated': conditions['node-outdated'],
    'node-lost-writes': {
      title: '{nodes} 因日志损坏而丢失了写入',
      effect: '没有其他副本的表可能缺少已确认的行，或重新出现旧的行。其余的表由 Raft 修复。',
      advice: '请检查磁盘。如果所列各表的数据另有备份，请将其导入新表。然后删除存放旧文件的文件夹，此错误随即消失。',
    },
    'node-engine-failed': {
      title: '{nodes} 上添加的 Engine 无法工作',
      effect: '该 Engine 受影响的 Region 中的请求会失败。其中的行仍然保留，其他表不受影响。',
      advice: '请修正或恢复该 Engine 的文件。{restart}如果启动集群时没有指定该文件，请用 --add-engine 重新启动。',
    },
    'rows-differ': {
      title: 'Region {region} 的各副本的行不一致',
      effect: '它们应用了相同的日志，因此很可能是某个底层引擎丢失或改变了写入。读取的结果取决于哪个 Store 是 leader。',
      restoreEffect: '有节点从较旧的备份恢复，或某个底层引擎丢失或改变了写入。因此多数派也可能是错的。',
      others: '至少还有 {count} 个 Region 也不一致。',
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
    'stores-alone': {
      title: '只检查了 Store',
      effect: '时间戳、任务、旧锁，以及未找到的 Store 上的 Region 均未知。',
      advice: '要完整检查，请提供一个运行中的 Coordinator 的地址。',
    },
    'store-silent': {
      title: '{count} 个 Store 没有应答',
      effect: '没有 Coordinator，就无法根据心跳判断 Store 是已停机，还是仅从本机无法访问。',
      advice: '请检查其进程是否在运行。如果在运行，请指定从本机可用的地址，或使用隧道：{route}。',
      named: '{Store stores} 没有应答',
    },
    'store-not-read': {
      title: '无法读取 {count} 个 Store 的记录',
      effect: '其他 Store 上没有的 Region 不会显示在这里。',
      advice: '请等该 Store 不太繁忙时重试，并查看它的日志。',
      named: '无法读取 {Store stores} 的记录',
    },
    'store-offline': {
      title: '{count} 个 Store 没有应答',
      effect: 'Coordinator 收不到其心跳。',
      advice: '请启动已停止的节点，并在日志中查找原因。',
      named: '{Store stores} 没有应答',
      how: '{named}：{how}',
      silence: {
        refused: '其进程已结束',
        timeout: '它已卡住，或其机器、网络出现故障',
        'other-cluster': '另一个集群占用了它的地址',
      },
      resume: '请检查它所在的机器。如果进程还在，可能被挂起或正在频繁换页：请恢复或重启它。',
      line: '{store}（{address}）：{state}',
      heartbeats: {
        last: '最近一次心跳在 {time}。',
        never: 'Coordinator 的 Leader 尚未收到它的心跳。',
        unknown: '心跳情况未知。',
        notLate: '尚未被标记为离线。',
        arrive: '仍在发送心跳。',
      },
    },
    'store-stopped': {
      title: '{count} 个 Store 停止了应答',
      effect: '接下来的心跳会表明它是已经停机，还是仅从本机无法访问。',
      advice: '请检查它的进程是否在运行，并查看它的日志。',
      named: '{Store stores} 停止了应答',
      lastAnswer: '它最后一次应答是在 {time}。',
      led: '它当时是 {count} 个 Region 的 leader：{regions}。',
      moreRegions: '另外 {count} 个',
    },
    'coordinator-offline': {
      title: '{count} 个 Coordinator 没有应答',
      effect: '只要其余 Coordinator 仍过半数，它们就能继续工作。',
      advice: '请启动已停止的节点，并在日志中查找原因。',
      named: '{Coordinator nodes} 没有应答',
      wasLeader: '担任 leader 的 {Coordinator nodes} 停止了应答',
      leader: '当前的 leader 是 {leader}，{count} 个 Coordinator 中有 {answering} 个应答。',
      line: '{name}（{address}）',
      noAddress: '{name}（地址未知）',
    },
    'coordinator-cut-off': {
      title: '{count} 个 Coordinator 仍在运行，但 leader 联系不上',
      effect: '其余 Coordinator 只要仍占多数，就会继续工作。',
      advice: '请检查各 Coordinator 的 Raft 地址之间两个方向的网络和防火墙。',
      named: '{Coordinator nodes} 在运行，但其 leader 无法访问它',
    },
    'other-node': {
      title: '{count} 个 Store 的地址指向了其他节点',
      effect: '无法得知该 Store 的副本状态。',
      advice: '请指定从本机能够访问该 Store 的地址，或使用隧道：{route}。',
      named: '{Store stores} 的地址指向了其他节点',
    },
    'store-not-reached': {
      title: '从本机无法访问 {count} 个 Store',
      effect: 'Coordinator 刚刚收到过其心跳，但本程序无法读取它的副本和行数据。',
      advice: '如果其他机器可以访问它，请指定从本机可用的地址，或使用隧道：{route}。',
      named: '从本机无法访问 {Store stores}',
      mayHaveStopped: '它可能在集群保存前刚刚停止。',
      mayBeDown: '它可能刚刚停止，也可能只是从本机无法访问。要查明原因，请运行：{command}',
    },
    'timestamps-stalled': {
      title: 'Coordinator 的时间戳不再推进',
      none: '没有 Coordinator 在分配时间戳',
      last: '最新的时间戳停在 {time}。',
      effect: '新事务会等待或失败，其他写入也可能如此。',
      advice: '时间戳由单独的 Raft 组管理。请确认过半数的 Coordinator 在运行且能互相访问，并检查它们的磁盘和时钟。',
    },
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
    'no-leader': {
      label: '没有 leader',
      title: '{count} 个 Region 没有 leader',
      effect: '对这些 key 的读写会失败。',
      keys: '涉及约 {keys} 个 key。',
      advice: '过半数的副本必须保有数据、正在运行，并且能通过 Raft 地址互相访问。',
    },
    'disk-full': {
      title: '{count} 个 Store 的磁盘快满了',
      effect: '无法写入日志的 Store 会停止工作。',
      advice: '请释放磁盘空间，或把 Region 迁移到其他 Store。',
      named: '{Store store} 的磁盘已使用 {share}%',
      line: '已使用 {share}%',
    },
    'regions-left-out': {
      title: '{count} 个 Region 未被读取',
      effect: '本程序最多读取 200,000 个 Region。列表、合计和检查都不包含其余的 Region。',
      advice: '本程序没有能检查其余 Region 的命令。',
    },
    'unknown-region': {
      label: 'Coordinator 中无记录',
      title: '{count} 个 Region 在 Store 上，但 Coordinator 中没有记录',
      effect: '客户端无法访问这些行，它们仍占用空间。',
      advice:
        '如果 Region {region} 已被删除，其副本会在几分钟内清除，见{jobs}。否则没有命令能修复此问题。请检查 Coordinator 是否从旧备份恢复过，或 {Store store} 是否来自另一个集群。查明之前请保留其数据。要取回这些行，请停止该 Store，并用其文件夹运行“`dingo-sandbox table export NAME --folder FOLDER`”。',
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
      effect: '它们的文件已损坏，或已打开的文件夹中都没有可以读取的数据行。',
      advice: '概览会说明缺少这些行的原因，以及该怎么做。',
    },
    'engine-failed': {
      label: 'Engine 故障',
      title: '{count} 个 Region 所用的自定义 Engine 无法工作',
      effect: '读写都会失败，并给出原因。数据仍然保留。',
      advice: '请修正或恢复该 Engine 的文件。{restart}如果启动集群时没有指定该文件，请用 --add-engine 重新启动。',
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
    'job-stuck': {
      title: 'Region {region} 的任务 {job}（{name}）已运行 {minutes} 分钟，仍未结束',
      advice: '请查看该 Region 所在 Store 的日志，确认任务是否有进展。',
      failing: 'Region {region} 的任务 {job}（{name}）持续失败',
      effect: '任务结束前，该 Region 可能无法分裂、合并或迁移。',
      others: '另有 {count} 个任务卡住。',
      removeCause: '请在 {Store store} 的日志中查找原因。',
      startStore: '任务正在等待 {Store store}，请启动它。',
      leftStore: '任务正在等待 {Store store}，而它已被排空或移除。',
      noCancel: '没有命令能取消此任务。原因排除后，它会继续执行。',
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
    'orphan-region': {
      label: '分裂遗留',
      title: '已取消或失败的分裂遗留了 {count} 个空 Region',
      effect: '数据没有丢失：原本要分裂的 Region 仍保有全部 key。',
      advice: '请删除这个空 Region：{drop}。',
    },
    degraded: {
      label: '有副本离线',
      title: '{count} 个 Region 有副本离线',
      effect: '其余副本继续工作，但再有故障，该 Region 就可能不可用。',
      advice: '请检查该 Region 各 Store 之间的网络，以及它们是否都还有副本。',
    },
    'under-replicated': {
      label: '副本不足',
      title: '{count} 个 Region 的副本数少于应有的数量',
      effect: '更少的故障就会使这些 Region 不可用或丢失数据。',
      advice: '请在还没有该 Region 的 Store 上添加副本。如果没有这样的 Store，请先添加一个。',
    },
    deadlock: {
      title: '{count} 个事务陷入死锁',
      effect: '它们互相等待，直到其中一个超时。',
      advice: '如需立即结束其中一个：{locks}。程序按相同顺序锁定行，就能避免死锁。',
      line: '事务 {waiter} 在等待锁定了 {key} 的事务 {holder}',
    },
    'locks-hold-gc': {
      title: '{count} 个旧事务的锁阻碍了垃圾回收',
      effect: '整个集群的旧版本都无法清理，其他事务也无法写入这些行。',
      advice: '如果其客户端已不存在，请结束该事务：{locks}。',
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
    'node-restored': {
      title: '{nodes} 已移走损坏的文件',
      effect: '其他 Store 保存着全部数据，会重新发送。',
      advice: '请检查磁盘，然后删除存放旧文件的文件夹，此警告随即消失。',
    },
    'node-was-outdated': {
      title: '{nodes} 从其文件夹的旧副本启动',
      effect: '其他节点如有更新的数据，会发送给它。该节点保留了一份旧文件。',
      advice: '如果没有列出其他问题，删除存放旧文件的文件夹即可清除此警告。',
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
    'timestamps-ahead': {
      title: '时间戳比 Coordinator 的时钟快 {minutes} 分钟',
      effect: '行的新版本会显示未来的时间，按时间读取时找不到它们。',
      advice:
        '请检查所有 Coordinator 的时钟。没有命令能让时间戳倒退。它们会放慢，直到时钟追上，所需时间不少于超前的时长。',
    },
    'gc-stopped': {
      title: '垃圾回收已关闭',
      during: {
        backup: '备份“{name}”正在进行，垃圾回收已关闭',
        restore: '恢复“{name}”正在进行，垃圾回收已关闭',
      },
      effect: '行的旧版本不会被清理，磁盘会逐渐占满，扫描也会变慢。',
      advice:
        '如果没有正在进行的备份或恢复，请在用 coor_list 文件列出 Coordinator 的目录中，用 DingoDB 自带的工具开启：{command}',
      startNow:
        '当前没有正在进行的备份或恢复。请在用 coor_list 文件列出 Coordinator 的目录中，用 DingoDB 自带的工具开启：{command}',
    },
    'safe-point-stuck': {
      title: '垃圾回收已超过一小时没有进展',
      effect: '其 safe point 停在 {time}。',
      advice:
        'safe point 由 SQL 层推进。请确认有 executor 在运行、enable_safe_point_update 为 1，并且没有从那时起一直未结束的事务。',
    },
    'switched-off': {
      title: '自动{work}已关闭',
      name: {
        split: '分裂',
        merge: '合并',
        balanceLeaders: '均衡 leader',
        balanceRegions: '均衡副本',
      },
      offOn: '{count} 个节点关闭了自动{work}：{nodes}。',
      severalOffOn: '{count} 个节点关闭了自动{work}：{nodes}。',
      startSplits:
        '要开启分裂和合并，请使用 DingoDB 工具 dingodb_br 的 EnableSplitAndMerge 方法。如果节点启动时就已关闭它们，请修改其配置并重启。',
      startBalancing: '要开启均衡，请使用 DingoDB 工具 dingodb_br 的 EnableBalance 方法。',
      effects: {
        split: 'Region 会无限增长。',
        merge: '小 Region 会越积越多。',
        balanceLeaders: '大部分请求可能集中到少数 Store 上。',
        balanceRegions: '各 Store 的数据量可能不均。',
      },
    },
    'old-locks': {
      title: '{count} 个事务锁定行已超过 10 分钟',
      effect: '其他事务无法写入这些行，旧版本也无法清理。',
      advice: '如果其客户端已不存在，请结束该事务：{locks}。',
      line: '{key}，自 {time} 起被事务 {holder} 锁定',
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
      named: '{Store stores} 没有说明自己是哪些 Region 的 leader',
    },
    'store-not-compared': {
      title: '对比期间未能读取 {count} 个 Store',
      effect: '没有对比全部副本。',
      advice: '请等该 Store 不太繁忙时重试，并查看它的日志。',
      named: '对比期间未能读取 {Store stores}',
    },
    'coordinator-not-reached': {
      title: '从本机无法访问 {count} 个 Coordinator',
      effect: '可用的 Coordinator 不超过半数时，无法创建表，也无法迁移 Region。',
      advice: '请启动它。如果它在运行，请指定从本机可用的地址，或使用隧道：{route}。',
      named: '从本机无法访问 {Coordinator nodes}',
    },
    'versions-differ': {
      title: '各节点的版本不同',
      effect: '只有所有节点都支持时，新功能才可用。',
      advice: '请完成升级。',
    },
    'tables-unreadable': {
      title: '未能完整读取 SQL 层的表清单',
      effect: '可能漏掉了不属于任何 Region 的 key。',
      advice: '请根据错误信息和保存此清单的 Store 的日志查找原因。',
      entries: '{count} 个条目无法读取',
    },
    'not-checked': {
      title: '{count} 项检查未完成：{checks}',
      effect: '集群可能还有未发现的问题。',
      advice: '请等运行中的集群不太繁忙时重新检查。如果某个调用一直失败，请查看该节点的日志。',
      ofFile: '文件中只有保存下来的内容。如需完整检查，请检查运行中的集群。',
      line: '检查{name}：{reason}',
    },
  },
}
