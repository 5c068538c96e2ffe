import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  stores: '{Store ids}',
  start: '请启动或唤醒 {stores}，或恢复网络。',
  storeFirst: '请先按上述建议修复 {Store store}。',
  coordinatorFirst: '请先修复 Coordinator 的磁盘，然后再次检查。',
  mayBeReplaced:
    '没有 Store 持有 Region {region}，但恢复后的 Coordinator 可能不知道它的行已在另一个 Region 中。请运行“`dingo-sandbox doctor`”查明。',
  exportReplaced:
    '如果还有 Coordinator 最新的文件夹，请放回原处。否则请保存 {table} 的行：\n  1. 停止节点，复制文件夹。{copy}\n  2. 从复制出的文件夹导出。{export}',
  returned:
    '{Store store} 有应答，但 Coordinator 仍认为它离线。它可能刚刚恢复，请再次检查。如果问题依旧，请检查它的网络。',
  missingFirst: '有 Store 缺少副本。请先按“缺少副本”的建议处理。',
  leaderFirst: 'Region {region} 没有 leader 时，无法复制或变更副本。请参见该问题的建议。',
  notReached: 'leader 联系不上该副本时，它无法追上。请检查两者所在 Store 之间的网络。',
  notCreated: '该 Region 仍在创建中。请检查 Coordinator 能否访问 {stores}，并查看是否有失败的任务。',
  merging:
    'Region {region} 正在合并，已完成合并的 Store 把它的行保存在相邻的 Region 中。Coordinator 尚未记录合并结束。请先解决 Coordinator 的问题，并查看该合并任务。',
  copies:
    '无需执行命令：只要该 Region 的各 Store 能互相访问，{Store store} 就会自行复制副本。请检查它们的网络和它的日志。',
  checksRows: '分裂之后，该命令可能要求先写入一行。DingoDB 自带的工具可能留下空副本。',
  removeMissing:
    '请立即移除所有缺失的副本，然后重新检查，了解如何添加新副本。该 Store 一旦重新有了任何副本，DingoDB 就可能拒绝移除。请运行“{command}”。',
  onlyReplica: '没有命令能修复 Region 的唯一副本。请从备份恢复该表。',
  addReplica: '请添加副本：“{command}”。',
  addStore: '运行中的 Store 都无法再接收副本。请用“{command}”添加一个 Store，然后重新检查。',
  noFreeStore: '运行中的 Store 都无法再接收副本。请再启动一个 Store，然后重新检查。',
  moreCommands: '以上针对第一个 Region。“doctor --json”还会列出其余 Region 的命令。',
  left: {
    empty: '{Store store} 正在退出集群，且已没有副本。请用“{command}”完成移除。',
    moving: '{Store stores} 已被排空或移除。无需执行命令：其副本会在其他 Store 上重建。',
    noRoom: '{Store stores} 已被排空或移除，且没有其他 Store 能接收其副本。请用“{command}”添加一个 Store。',
    noLeader: '{Store stores} 已被排空或移除。没有 leader 的 Region 无法替换其副本，请参见这些 Region 的建议。',
  },
  election: {
    running:
      'Region {region} 的 {count} 个副本中有 {voting} 个可以投票，足以选出 leader。DingoDB 的选举需要 15 秒到一分钟，请稍等后再次检查。',
    ifNone: '如果届时仍没有 leader，请查看 {stores} 的日志，并检查其 Raft 地址之间的网络：{addresses}。',
    connect:
      'Region {region} 的 {count} 个副本中有 {voting} 个可以投票，足以选出 leader。请查看 {stores} 的日志，并检查其 Raft 地址之间的网络：{addresses}。',
    cutOff: '{stores} 已被隔离，Region {region} 的其余副本未过半数。请检查该 Region 各 Store 之间的网络。',
    tooFew: 'Region {region} 的 {count} 个副本中只有 {voting} 个可用，而读写需要过半数的副本可用。',
    empty: '{stores} 上的副本缺少数据，而只有 leader 才能发送这些数据。',
    left: '{stores} 被移除后，其数据即已丢失。只有仅被排空的 Store 才能再次运行。',
    rescue:
      '该 Region 无法自行恢复。如果某个节点是用错误的文件夹启动的，请改用它自己的文件夹。否则请停止向 {table} 写入，并保存它的行：\n  1. 停止节点，复制剩下的文件夹。{copy}\n  2. 从复制出的文件夹导出。命令会说明可能缺少哪些行。{export}\n  3. 用新名称导入这些行。{import}\n  4. 检查新表，确认无误后再删除旧表。{drop}\n  5. 这些命令只保存 {table}。如果还有其他表受影响，请再次运行“`dingo-sandbox doctor`”处理下一张表。',
    stopped: '该 Region 在 {stores} 上已停止。请在日志中查找原因，然后重启 {stores}。',
  },
  irremovable:
    '没有命令能替换 Region {region} 缺失的副本：分裂或合并之后，DingoDB 需要该副本的上报，而 Coordinator 已没有这份上报。请趁其他副本可用时导出该表，导入新表，再删除旧表。',
  oldEvidence: '这是 {time} 的情况，现在可能已经结束。请先重新检查，再做更改：{command}',
  seenAt: '观察时间为 {time}；集群不提供开始时间。',
  undoInClient: '本程序没有能更改此设置的命令。请用当初调用 {method} 的客户端撤销它。',
  backup: {
    none: '当前没有正在进行的备份或恢复。',
    unknown: '请先确认没有正在进行的备份或恢复。',
    wait: {
      backup: '请等待备份“{name}”结束。结束后，它会重新开启这些功能。',
      restore: '请等待恢复“{name}”结束。结束后，它会重新开启这些功能。',
    },
  },
  subject: {
    store: '{Store store}',
    coordinator: '{Coordinator address}',
  },
  place: {
    jobs: '“{command}”',
    route: '--address 或 --ssh',
    routeOfSaved: '使用 --address 或 --ssh 后重新保存集群',
    locks: '“{command}”',
    drop: '“{command}”',
    restart: '然后重启该 Store。如果它是用“cluster”启动的，保存文件时，那个终端会提示重启。',
    cancel: '如果任务无法完成，请运行“{command}”。',
  },
  line: {
    region: 'Region {region}',
    onStore: '{where}，位于 {Store store}',
    state: '{place}：{state}',
    replicas: '应有 {wanted} 个副本，现有 {count} 个',
    entries: '{count} 条日志',
    expectedOn: '应位于 {stores}',
    replacedBy: '现在位于 Region {regions}',
    lastLedBy: '上一任 leader 是 {store}',
    differs: '{store}，Coordinator：{coordinators}',
    badDimension: '{state}；维度有误：id {ids}',
    command: '{before}\n    {command}',
  },
}
