import type { Texts } from '#locales/text'
import type { tableSteps as en } from './table-steps-en'

export const tableSteps: Texts<typeof en> = {
  phase: {
    'check-table': '检查表',
    'plan-regions': '规划 Region',
    'save-plan': '保存计划',
    'create-replicas': '创建副本',
    elect: '选出 leader',
    'delete-replicas': '删除副本',
  },
  job: {
    about: { create: '创建表 {table}', drop: '删除表 {table}' },
    aboutStep: '{job} · {node} 上的第 {number} 步，共 7 步',
    waiting: {
      create: '所有 Region 都变为 NORMAL，表才可用。',
      drop: '超过半数的 Store 上报之后，表才算删除。',
    },
    done: { create: '已创建 {table}，用时 {time}。', drop: '已删除 {table}，用时 {time}。' },
  },
  step: {
    'ask-create': '你的程序请 Coordinator 创建一张新表',
    'ask-drop': '你的程序请 Coordinator 删除这张表',
    'check-new-table': '{node} 检查这张表',
    'find-table': '{node} 查找这张表的 Region',
    'plan-regions': '{node} 规划 Region，并为它们选择 Store',
    'save-plan': '{node} 保存计划：Region 的状态为 NEW',
    'save-drop': '{node} 保存计划：Region 的状态为 DELETING',
    'send-create': '{node} 通知各 Store 创建副本',
    'send-drop': '{node} 通知各 Store 删除副本',
    'check-create': '{node} 检查请求',
    'save-record': '{node} 保存 Region 的元数据',
    'create-peer': '{node} 创建 Raft peer',
    'init-peer': '{node} 初始化 Raft peer',
    'add-peer': '{node} 把 peer 加入自己的 RaftNodeManager',
    'set-normal': '{node} 把自己的副本设为 NORMAL',
    'report-created': '{node} 已就绪：如果当选，就上报 Coordinator',
    'report-ready': '{node} 向 Coordinator 上报：Region 已就绪',
    'learn-leader': '{store} 已当选：{node} 把 Region 设为 NORMAL',
    'learn-ready': '{store} 已上报：{node} 把 Region 设为 NORMAL',
    'check-drop': '{node} 检查请求',
    'set-deleting': '{node} 把自己的副本设为 DELETING',
    'prepare-drop': '{node} 等待正在执行的请求结束',
    'remove-peer': '{node} 把 peer 移出自己的 RaftNodeManager',
    'close-peer': '{node} 关闭 Raft 节点并删除它的日志',
    'set-deleted': '{node} 把自己的副本设为 DELETED，并删除数据',
    'report-deleted': '{node} 向 Coordinator 上报：副本已删除',
    'count-deletion': '{node} 计入 {store} 的上报：还不够',
    'count-majority': '{node} 计入 {store} 的上报：Region 已删除',
    'count-late': '{node} 得知 {store} 也完成了',
    'repeat-create': '{stores} 执行同样的七步',
    'repeat-drop': '{stores} 按同样的步骤删除副本',
    'create-others': '各 Store 创建其余的 Region',
    'delete-others': '各 Store 删除其余的 Region',
    'table-created': '你收到应答：表已可用',
    'table-deleted': '你收到应答：表已删除',
    'table-failed': '你收到一个错误',
  },
  why: {
    'ask-create': {
      title: '为什么找 Coordinator？',
      text: 'Store 只知道自己的 Region。Coordinator 知道所有的表和所有的 Store，所以新表放在哪里由它们的 leader 决定。',
    },
    'ask-drop': {
      title: '为什么找 Coordinator？',
      text: '只有 Coordinator 知道这张表有哪些 Region，以及它们的副本在哪些 Store 上。',
    },
    'check-new-table': {
      title: '检查哪些内容？',
      text: '表名是否可用，分区是否有效，运行中的 Store 是否足够？如果不是，请求被拒绝，什么都不会改变。',
    },
    'find-table': {
      title: '检查哪些内容？',
      text: '表是否存在，它的所有 Region 现在能否删除？如果不是，请求被拒绝，什么都不会改变。',
    },
    'plan-regions': {
      title: '副本放在哪些 Store 上？',
      text: '表的每个分区成为一个 Region。副本放在运行中且 Region 最少的 Store 上。此时还没有保存任何内容。',
    },
    'save-plan': {
      title: '为什么还没创建就先保存？',
      text: '表、它的 Region 以及发给 Store 的命令都写入 Coordinator 自己的 Raft 日志。如果这个 Coordinator 故障，下一个可以接着做。',
    },
    'save-drop': {
      title: '还能撤销吗？',
      text: '这一步之后就不能了。表立即从表的列表中消失，但数据还在各 Store 上。删除数据的命令保存在 Coordinator 的 Raft 日志里。',
    },
    'send-create': {
      title: '如果有 Store 停机呢？',
      text: 'Coordinator 会重发命令，直到 Store 接受。Store 先保存命令，所以断电之后能自己继续。',
    },
    'send-drop': {
      title: '如果有 Store 停机呢？',
      text: '发给它的命令会一直保留。Store 恢复后 Coordinator 再次发送，即使那时表已经算作删除。',
    },
    'check-create': {
      title: '检查哪些内容？',
      text: '共三项。Region 在这个 Store 上必须是新的：不存在，或仍为 NEW 且记录 epoch 为 0。key 范围必须有效。这个 Store 必须是它的 peer 之一。',
    },
    'save-record': {
      title: '为什么先保存？',
      text: '记录写入底层引擎，key 是 META_REGION_ 加 Region 的 id，状态为 NEW，记录 epoch 为 0。断电之后，Store 读到它就知道这个副本还没建完。',
    },
    'create-peer': {
      title: '什么是 peer？',
      text: '这个 Store 在该 Region 的 Raft 组中的成员。每个 Region 有自己的组和日志，所以能独立地选举和迁移。',
    },
    'init-peer': {
      title: 'peer 一开始有什么？',
      text: '成员列表、日志，以及把日志应用到底层引擎的状态机。它以 follower 的身份启动，还没有 leader。',
    },
    'add-peer': {
      title: '管理器有什么用？',
      text: 'Store 的每个 Region 都有一个 peer。RaftNodeManager 为每次写入和每条 Raft 消息找到对应的 peer。在此之前，发给这个 Region 的消息找不到 peer。',
    },
    'set-normal': {
      title: '为什么有两个状态？',
      text: '每个 Store 只知道自己的副本，状态一变就立即保存，并增大记录 epoch。Coordinator 保存整个 Region 的状态，并通过上报得知它。',
    },
    'report-created': {
      title: '为什么只有 leader？',
      text: '只有一个副本，Region 还不能用。leader 需要超过半数副本的选票，所以它的上报证明已有足够的副本在运行。',
    },
    'report-ready': {
      title: '为什么没有选举？',
      text: '这种引擎只有一个副本，不用 Raft。Store 跳过了第 3 到第 5 步，它自己的上报就够了。',
    },
    'learn-leader': {
      title: '所有 Store 都必须完成吗？',
      text: '不必。超过半数的 Store 已选出 leader，足以读写。停机的 Store 恢复后再创建自己的副本。',
    },
    'learn-ready': {
      title: '为什么有两个状态？',
      text: 'Store 已经把自己的副本设为 NORMAL。Coordinator 自己保存 Region 的状态，收到上报才修改。',
    },
    'check-drop': {
      title: '检查哪些内容？',
      text: '这个 Store 是否有该副本，副本是否空闲？正在分裂或合并的副本必须先完成。',
    },
    'set-deleting': {
      title: '为什么不直接删除？',
      text: '处于 DELETING 状态的副本拒绝所有新请求。状态连同增大的记录 epoch 一起保存，所以重启不会恢复出只剩一半数据的副本。',
    },
    'prepare-drop': {
      title: '正在执行的请求怎么办？',
      text: 'Store 关闭这个 Region 的扫描，并给已接受的请求半秒钟来结束。',
    },
    'remove-peer': {
      title: '需要其他副本同意吗？',
      text: '不需要。Coordinator 已经做了决定，所以不经过 Region 的日志。每个 Store 删除自己的副本。',
    },
    'close-peer': {
      title: '其他 Region 会怎样？',
      text: '不受影响。每个 Region 有自己的 Raft 节点和自己的日志。',
    },
    'set-deleted': {
      title: '删除哪些数据？',
      text: '只删除这个 Region 的 key 范围内的数据，因为同一引擎的 Region 共用一个底层引擎。删完数据后，Store 再删除 Region 的记录。',
    },
    'report-deleted': {
      title: '为什么每个 Store 都要上报？',
      text: '正在删除的 Region 没有能代表所有副本的 leader，所以 Coordinator 要统计上报。',
    },
    'count-deletion': {
      title: '需要多少个 Store 上报？',
      text: '该 Region 所在的 Store 中，必须有超过半数上报。在此之前，至少一半的副本可能仍有全部数据。',
    },
    'count-majority': {
      title: '为什么超过半数就够了？',
      text: '剩下的副本太少，选不出 leader，所以再也不能提供服务。它们稍后会被删除，现在停机的 Store 也一样。',
    },
    'count-late': {
      title: '删除时等待这个 Store 了吗？',
      text: '没有。Region 已经算作删除。Coordinator 一直保留着发给这个 Store 的命令，以免留下数据。',
    },
    'repeat-create': {
      title: '各个 Store 会互相等待吗？',
      text: '不会。如果你不暂停，它们会同时工作。只有选举 leader 时，它们才需要彼此。',
    },
    'repeat-drop': {
      title: '应答要等所有 Store 吗？',
      text: '不用。如果你不暂停，各个 Store 会同时工作。超过半数上报之后，你就会收到应答，其余的可以稍后完成。',
    },
    'create-others': {
      title: '其余的 Region 在做什么？',
      text: '在各自的 Store 上执行同样的七步。所有 Region 都就绪，表才可用。',
    },
    'delete-others': {
      title: '其余的 Region 在做什么？',
      text: '在各自的 Store 上执行同样的七步。Coordinator 为每个 Region 分别统计上报。',
    },
    'table-created': {
      title: '你的程序在等什么？',
      text: '计划一保存，Coordinator 就应答了。之后你的程序反复查询，直到每个 Region 都能处理请求。',
    },
    'table-deleted': {
      title: '你的程序在等什么？',
      text: '计划一保存，Coordinator 就应答了。之后你的程序反复查询，直到每个 Region 都有超过半数的 Store 上报。',
    },
    'table-failed': {
      title: '出了什么问题？',
      text: '你的程序会收到原因。如果计划已经保存，集群仍会执行它。',
    },
  },
}
