import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  client: {
    routed: {
      cache: '客户端记得这个 key 属于 Region {region}（epoch {epoch}），于是向 {address} 发送请求。',
      coordinators: 'Coordinator 回答这个 key 属于 Region {region}（epoch {epoch}）。客户端向 {address} 发送请求。',
      again:
        '客户端重试：第 {attempt} 次，发往 {address}，Region {region}（epoch {epoch}）。上一次尝试的结果：{reason}',
    },
    askCoordinator: '只有 Coordinator 能修改表的列表，所以客户端把关于 {table} 的请求发给它们的 leader。',
    tableDone: 'Coordinator 报告这张表的所有 Region 都已处理完毕，客户端返回。',
    answered: 'Region 已应答，客户端返回结果。',
    unknown: '客户端不知道请求是否生效。{reason}',
    failed: '请求失败：{reason}',
  },
  coordinator: {
    validate: '客户端调用了 {method}。Coordinator 的 leader 根据元数据检查请求。',
    plan: '每个分区成为一个 Region，副本放在正在运行且 Region 最少的 Store 上。',
    commit: 'Coordinator 在自己的 Raft 组中提交这次变更，同时保存向 Store 下发命令的任务。',
    committed: 'Coordinator 已在自己的 Raft 组中提交这次变更。任务中给 Store 的命令数：{commands}。',
    push: '任务把 Region {regionId} 的 {command} 发给 {storeId}，直到该 Store 接受。',
    applyReport: '一个 Store 报告了这次更改。Coordinator 同时更新所有相关的 Region，因此 Region 映射表不会出现空缺。',
    leaderReported: '{storeId} 已上报它是 Region {regionId} 的 leader。从现在起，客户端可以使用这个 Region。',
    deletionReported: '{storeId} 已上报它的 Region {regionId} 副本已删除。需要超过半数的 Store 上报。',
    decideMerge: '源 Region 的所有副本都已报告不再接受请求。Coordinator 保存合并的决定，此后不能再取消。',
    giveUpJob: '更改尚未完成，任务就已结束：{status}。',
    finishJob: 'Store 已报告最后一条命令的结果，任务结束：{status}。',
  },
  service: {
    validate: '客户端对 Region {regionId} 调用了 {method}。Store 先检查请求。',
    respond: 'Store 发送应答。请求的总用时中，有 {totalMs} ms 花在这个 Store 里。',
    respondError: 'Store 在 {totalMs} ms 后返回错误：{reason}',
  },
  storage: {
    write: 'Storage 把这次更改交给该 Region 所用的引擎：{engine}。',
    read: 'Region 的定义指明从哪个引擎读取：{engine}。',
    writeCallback: '引擎报告写入在本节点已应用，或失败的原因。',
  },
  region: {
    cancelMerge: 'Coordinator 已取消合并，因此 Region {regionId} 要重新接受请求。',
    step: 'Coordinator 对 Region {regionId} 发出了 {command}。上一步持久化之后，才开始下一步。',
    change: {
      split: '新的 Region {childId} 得到分裂点之前的 key。所有副本应用同一条日志，因此分裂的位置相同。',
      freeze: '该 Region 不再接受请求，因为 Region {targetId} 即将接管它的 key。',
      unfreeze: '合并已取消，该 Region 重新接受请求。',
      merge: 'Region {sourceId} 的所有副本都已停止接受请求，因此本 Region 可以接管它的 key。数据不需要移动。',
    },
    peersChanged: '每个 Store 都记录新的成员，并增大 conf_version，以便识别过时的请求。',
    reportChange: 'Region {regionId} 在本 Store 上发生了变化，Store 立即向 Coordinator 报告。',
    removeSource: '另一个 Region 已接管 Region {regionId} 的 key，因此删除它的副本和日志。数据保留。',
    startChild: 'Region {regionId} 的记录已写入磁盘，数据也已在本地，现在可以启动它的副本。',
    campaign: '原 Region 的 leader 也来竞选 Region {regionId} 的 leader，这样就不必等待选举超时。',
  },
  engine: {
    asyncWrite: '写入变成 Region {regionId} 的一条命令，带有客户端所知的 epoch 和一个更大的新时间戳。',
    added: 'Store 调用 Engine {engine} 的 {method}，接下来做什么由它自己的代码决定。',
    custom: 'Engine {engine} 在自己的代码中标记了阶段 {name}。',
    route: '每个 Region 有自己的 Raft 组。命令交给本 Store 在 {regionId} 组中的副本。',
    newReader: {
      'read-index': 'leader 向多数派确认自己仍是 leader，并等到所有已确认的写入都已应用。',
      lease:
        'leader 持有租约：租约到期之前，follower 不会选出别的 leader，因此不需要发消息。没有租约时，leader 会询问多数派。',
      leader: '这个 Store 没有确认自己仍是 leader。如果已选出别的 leader，读到的可能是旧值。',
      local: '任何副本都用自己已应用的数据应答，读到的可能是旧值。',
      'only-replica': '这个 Region 只有一个副本，所有已确认的写入都在其中。',
    },
    get: '底层引擎保存 key 的每个版本，新的在前。读取会选择不晚于自己时间戳的最新版本。',
    getTransactional: '先检查 key 上有没有锁。没有锁时，读取在事务开始之前提交的最新版本。',
    rawWrite: '数据和应用进度写在同一个批次里，因此崩溃之后两者仍然一致。批次中的日志条目数：{entries}。',
    rawWriteAlone: '该 Region 只有一个副本，没有 Raft 日志，因此数据直接写入引擎。批次中的写入数：{changes}。',
    rawWriteRegions: '所有相关 Region 的记录和应用进度写在同一个批次里，崩溃不会留下只完成一半的更改。',
    columnFamily: '批次中属于列族 {family} 的操作数：{operations}。',
  },
  closure: { run: '写入已在本节点应用，等待它的请求继续执行。' },
  raft: {
    changeMembers: '成员变更也是一条日志。如果同时变更多个投票权，就需要新旧两组投票成员各自的多数派确认。',
    leaveJoint:
      '投票成员变更之后，每条日志都需要新旧两组投票成员各自的多数派确认。这条日志结束这一过渡：此后只看新的投票成员。',
    confirmMembers: '成员保持不变。接受这条日志的节点都知道之前的变更已提交，因此 store 可以删除被移除的副本。',
    catchUp: '新成员得到几乎全部数据之后，才有投票权。还缺少的条目数：{entries}。',
    handOver: 'Leader 不再接受写入，等 {storeId} 得到所有条目后，让它立即发起选举。',
    sendSnapshot: '日志开头的条目已被清理，所以 {to} 要接收快照。文件已经送达，这条消息允许 {to} 安装它。',
    receiveSnapshot: '来自 {from} 的快照已接收完毕，它会替换本节点的日志。',
    askToLead: '{to} 已有所有条目，因此 leader 让它立即发起选举。',
    campaign: '{from} 正在移交领导权，因此本节点不等超时就发起选举。',
    propose: '只有 leader 可以把命令加入日志。它为命令分配下一个 index。',
    send: 'leader 先把条目发给 {to}，然后才写入自己的磁盘。',
    receive: '前一个条目（index {index}，term {term}）也必须在这份日志里，否则 follower 会拒绝这条消息。',
    announceCommit: 'follower（{to}）得知 index {index} 为止的条目已提交后，才能应用它们。',
    ack: '日志到 index {index} 为止已持久化，follower 向 leader（{to}）确认。',
    commit:
      '多数派已把 index {index} 写入磁盘，而且该条目属于 leader 自己的 term {term}。它不会再丢失（Raft 论文 5.4.2 节）。',
    commitEarlier:
      '条目 {index} 来自更早的 term {term}，不能按副本数提交。多数派已保存 leader 自己的 term {ownTerm} 的条目 {ownIndex}，它之前的所有条目随之提交（Raft 论文 5.4.2 节）。',
    message: '本节点与 {peer} 之间的一条 {type} 消息，不属于任何请求。',
  },
  snapshot: {
    save: '新成员从快照开始。Leader 保存一份包含当前成员的快照。',
    install: '快照包含 Region 的范围、epoch、成员和全部数据，会替换本副本的数据。',
  },
  log: {
    append: '条目以 index {index} 加入日志。同步之前，崩溃可能使它丢失。',
    record: '条目变成一条 {bytes} 字节的记录：先是含 term、index 和校验和的头部，然后是命令。',
    sync: '只有在条目经得起断电之后，节点才能确认它。',
  },
  stateMachine: {
    apply: 'index {index} 及之前的条目都已提交，状态机按日志顺序应用它们。',
  },
}
