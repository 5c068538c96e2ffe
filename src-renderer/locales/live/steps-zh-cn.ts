import type { Texts } from '#locales/text'
import type { steps as en } from './steps-en'
import { tableSteps } from './table-steps-zh-cn'

export const steps: Texts<typeof en> = {
  tableJob: tableSteps.job,
  phase: {
    ...tableSteps.phase,
    'find-leader': '查找 leader',
    'find-store': '查找 Store',
    check: '检查',
    write: '写入',
    delete: '删除',
    log: '写入日志',
    replicate: '复制',
    commit: '提交',
    apply: '应用',
    prove: '确认 leader 身份',
    read: '读取',
    answer: '应答',
    'read-rows': '读取行',
    lock: '锁定行',
    'commit-rows': '提交',
    unlock: '清除剩余的锁',
    plan: '计划',
    report: '报告',
  },
  step: {
    ...tableSteps.step,
    'find-leader': '{method}：你的程序查找此 Region 的 leader',
    'ask-lock': '你的程序请 leader 锁定这些行',
    'ask-commit': '你的程序请 leader 提交事务',
    'ask-unlock': '你的程序请 leader 清除其余的锁',
    'ask-rollback': '你的程序请 leader 清除自己的锁',
    'meet-lock': '这一行已被锁定：你的程序查询那个事务的状态',
    check: '{node} 检查 Region、epoch 和 key',
    'append-entry': '{node} 把这次写入加入日志',
    'send-entry': '{node} 把日志条目发给 {followers}',
    'send-again': '{node} 把条目发给尚未确认的 {stores}',
    'leader-saves': '{node} 把条目保存到自己的磁盘',
    'follower-appends': '{node} 把条目加入日志',
    'follower-confirms': '{node} 保存该条目，并发出确认',
    commit: '多数 Store 已保存该条目：{node} 提交它',
    'count-confirmation': '{node} 计入 {store} 的确认',
    'announce-commit': '{node} 把提交的消息发给各 follower',
    'learn-commit': '{node} 得知该条目已提交',
    'others-learn': '其他副本得知该变更已提交',
    'lose-message': '{store} 发给 {node} 的消息丢失',
    'futile-message': '{store} 的消息没有改变 {node}',
    'cannot-continue': '{node} 无法执行该请求',
    'commit-all': '多数 Store 已保存该条目：{node} 提交事务',
    'leader-applies': '{node} 把数据写入底层引擎',
    'leader-locks': '如果没有冲突，{node} 把新值和锁写入底层引擎',
    'prove-leadership': '{node} 检查自己是否仍是 leader',
    read: '{node} 从底层引擎读取数据',
    'call-engine': '{node} 把请求交给 Engine {engine}',
    'engine-stage': '{node} 在 Engine {engine} 中执行 {name}',
    refuse: '{node} 拒绝请求',
    'answer-request': '你的程序得知这个请求已完成',
    answer: '你收到应答',
    'no-answer': '你没有收到应答',
    fail: '你收到错误',
    'others-finish': '{node} 也收到并保存该条目',
    'followers-apply': '{node} 也把数据写入底层引擎',
    'followers-lock': '如果没有冲突，{node} 也写入新值和锁',
    'plan-change': 'Coordinator 检查这次更改，并保存为任务',
    'send-command': 'Coordinator 向 Store 发送命令',
    'check-command': '{node} 检查命令',
    'replicate-change': '{node} 把这次更改写入日志，并发给其他副本',
    'leave-joint': '{node} 结束新旧成员之间的过渡',
    'save-change': '其他副本保存更改并确认',
    'catch-up': '新副本正在接收数据',
    'send-snapshot': '{node} 发送快照',
    'hand-over': '{node} 尝试移交领导权',
    'take-over': '{node} 收到接任请求，发起选举',
    split: '{node} 在自己的记录中分裂 Region',
    freeze: '副本停止接受请求',
    unfreeze: '副本重新接受请求',
    merge: '{node} 在自己的记录中合并 Region',
    members: '副本记录 Region 的新成员',
    lead: '副本应用新 term 的第一个条目',
    'create-replica': '{node} 启动自己的副本',
    campaign: '{node} 在新的 Region 中请求投票',
    'remove-replica': '{node} 删除自己的 Region {region} 副本',
    'report-change': '各个 Store 向 Coordinator 报告这次更改',
    'decide-merge': '所有副本都已停止：Coordinator 决定合并',
    'update-map': 'Coordinator 更新 Region 映射表',
    'finish-change': '更改已完成',
    'give-up-change': 'Coordinator 放弃这次更改',
  },
  whyEnding: {
    unknown: {
      title: '现在由谁决定？',
      text: '由各个 Store 决定。如果下一任 leader 的日志里有这个请求的条目，它就会提交该条目，尽管你的程序已不再等待。',
    },
    'row-differs': {
      title: '为什么没有生效？',
      text: 'Store 在应用写入时才检查条件，即在所有更早的写入之后。那时该行与请求的预期不符。',
    },
    'row-missing': {
      title: '为什么没有生效？',
      text: 'Store 在应用写入时才检查条件，即在所有更早的写入之后。那时该行不存在。',
    },
    committed: {
      title: '你的程序知道吗？',
      text: '不知道。对程序来说，应答丢失和请求丢失没有区别。它必须读取该行才能确定。',
    },
    replaced: {
      title: '这违背承诺了吗？',
      text: '没有。该条目从未提交，也从未得到确认。仍保有它的 Store 会用新 leader 的条目替换它。',
    },
  },
  why: {
    ...tableSteps.why,
    'find-leader': {
      title: '为什么要找 leader？',
      text: '只有 Region 的 leader 接受写入。你的程序向 Coordinator 查询一次，并记住结果。',
    },
    'ask-lock': {
      title: '为什么要锁定？',
      text: '一个事务的所有行要同时改变，即使它们在不同的 Region。所以每一行先得到新值和一把锁。其他人仍然读到旧值，也不能修改这一行。',
    },
    'ask-commit': {
      title: '为什么还要第二个请求？',
      text: '由第一行决定：其他行的锁都指向它。它一旦提交，整个事务就提交了。',
    },
    'ask-unlock': {
      title: '如果程序在这里停止呢？',
      text: '什么都不会丢，因为事务已经提交。下一个遇到这些锁的程序会清除它们。',
    },
    'ask-rollback': { title: '这些行怎么样了？', text: '没有变化。新值在事务提交之后才算数。' },
    'meet-lock': {
      title: '为什么要查询？',
      text: '锁定这一行的程序可能已经停止。从那个事务的第一行可以知道它是否已经提交。',
    },
    check: {
      title: '检查什么？',
      text: '该 Store 是否有这个 Region，key 是否属于它，你的程序是否知道 Region 当前的 epoch？该 Store 是否为 leader，稍后才在引擎中检查。',
    },
    'append-entry': {
      title: '为什么要有日志？',
      text: '所有 Store 都按同样的顺序应用同样的更改。日志中的位置就是这个顺序。',
    },
    'send-entry': {
      title: '为什么先发送，再写自己的磁盘？',
      text: 'leader 先发出条目，再自己保存，这样所有磁盘可以同时工作。',
    },
    'send-again': {
      title: 'Store 漏掉了条目怎么办？',
      text: 'leader 会发现它日志中的缺口，并从那里开始补发。',
    },
    'leader-saves': {
      title: '什么时候条目才算安全？',
      text: '现在还不算。一块磁盘可能损坏，所以 leader 要等到多数 Store 都保存了该条目。',
    },
    'follower-appends': {
      title: '为什么需要多数派？',
      text: '超过半数的 Store 把条目写入磁盘后，leader 才提交自己的条目。新的 leader 需要超过半数的选票，所以投票给它的 Store 中至少有一个有该条目。',
    },
    'follower-confirms': {
      title: 'leader 由此知道什么？',
      text: '它知道了这个 Store 的日志有多长。如果缺少条目，leader 会重新发送。',
    },
    commit: {
      title: '“已提交”是什么意思？',
      text: '多数 Store 已把条目写入磁盘，所以之后的每个 leader 都会有它。',
    },
    'count-confirmation': {
      title: '为什么要计数？',
      text: 'leader 记录每份日志的进度。一旦超过半数的 Store 保存了它本 term 的条目，它就提交该条目。',
    },
    'announce-commit': {
      title: '为什么还要一条消息？',
      text: '只有 leader 统计确认，follower 自己看不到多数。有负载时，这个消息随后续条目一起发送。',
    },
    'learn-commit': {
      title: '这改变了什么？',
      text: '在此之前，该 Store 无法排除条目被另一个 leader 替换。现在它可以修改自己的行了。',
    },
    'others-learn': {
      title: '这改变了什么？',
      text: '该条目不会再被替换，因此每个副本现在都可以应用它。',
    },
    'lose-message': {
      title: '发送方会察觉吗？',
      text: '不会立即察觉。leader 从后续消息的回复中发现问题，再补发缺少的内容。',
    },
    'futile-message': {
      title: '为什么没有变化？',
      text: '该 Store 未运行或已断开，或者用不上这条消息：它缺少更早的条目、已有该条目，或已知更新的 term。',
    },
    'cannot-continue': {
      title: '是什么阻止了它？',
      text: '该 Store 不是这个 Region 的 leader，或者它的日志或底层引擎报告了错误。',
    },
    'commit-all': {
      title: '为什么所有行同时改变？',
      text: '其他的锁都指向这一行。遇到锁的程序会先来这里查看，并看到事务已经提交。',
    },
    'leader-locks': {
      title: '其他人能看到新值吗？',
      text: '还不能。新值保存在旧值旁边，事务提交之后才算数。',
    },
    'leader-applies': {
      title: '为什么现在才写入？',
      text: '只有已提交的条目才能修改数据。否则，读到的写入之后可能会丢失。',
    },
    'prove-leadership': {
      title: 'leader 为什么需要确认身份？',
      text: '这期间可能已经选出了另一个 leader。如果不确认，你可能读到旧值。确认的依据是多数副本最近的应答。',
    },
    read: {
      title: '数据在哪里？',
      text: '新数据在内存中，其他的在底层引擎的某个文件里。“Store”页面的“文件”会显示查找过程。',
    },
    'call-engine': {
      title: '这个 Engine 会做什么？',
      text: '这是添加到 Store 的 Engine，是否使用底层引擎由它自己的代码决定。请求会在这些代码标记的每个阶段暂停。',
    },
    'engine-stage': {
      title: '这是什么阶段？',
      text: '这个阶段由该 Engine 的作者标记。“代码”显示它所在的行，“数据”显示它的输入和结果。',
    },
    refuse: {
      title: '为什么被拒绝？',
      text: '这个 Store 不是该 Region 的 leader 或暂时无法处理请求，或者你的程序知道的 Region epoch 已过期。你的程序从应答中得知原因，然后重新请求。',
    },
    'no-answer': {
      title: '请求生效了吗？',
      text: '你的程序无法知道：条目可能已经提交，可能稍后提交，也可能丢失。即使读到的是旧值，写入仍可能在这次读取之后提交。',
    },
    fail: {
      title: '出了什么问题？',
      text: '你的程序会得到原因。没有数据被修改。',
    },
    'answer-request': {
      title: '事务完成了吗？',
      text: '一个事务需要多个请求：先锁定所有行，再提交。提交之后，你才收到应答。',
    },
    answer: {
      title: '应答保证了什么？',
      text: '已确认的写入保存在多数 Store 的磁盘上，此后的每次读取都能看到它。',
    },
    'others-finish': {
      title: '为什么在提交之后？',
      text: '多数派就够了。其余 Store 随后补上，不需要你等待。',
    },
    'followers-apply': {
      title: '为什么现在才写入？',
      text: 'follower 从 leader 得知条目已提交，然后也修改自己的数据。',
    },
    'followers-lock': { title: '为什么 follower 也需要锁？', text: '如果其中一个成为 leader，事务可以在那里继续。' },
    running: {
      title: '现在正在发生什么？',
      text: '请求正在运行，中途不会暂停。你的程序在等待应答。',
    },
    done: {
      title: '发生了什么？',
      text: '请求已经结束。“阶段”列出了它的全过程。',
    },
    'plan-change': {
      title: '为什么需要任务？',
      text: '任务保存在 Coordinator 的 Raft 日志里，因此其他 Coordinator 可以接着执行。它按顺序列出要发给 Store 的命令。',
    },
    'send-command': {
      title: 'Store 没有应答怎么办？',
      text: 'Coordinator 会不断重发，直到 Store 接受。Store 能根据 ID 识别重复的命令，所以命令只生效一次。',
    },
    'check-command': {
      title: '检查什么？',
      text: '这个 Store 是不是该 Region 的 leader？计划制定之后，Region 有没有变化？只要有一项不符，就什么都不做。',
    },
    'replicate-change': {
      title: '为什么更改也要经过日志？',
      text: '所有副本必须在相同的两次写入之间完成更改，否则数据可能落到错误的 Region。',
    },
    'leave-joint': {
      title: '为什么需要过渡？',
      text: '更换投票成员期间，新旧两组成员都必须同意，否则两边可能各选出一个 leader。从现在起，只看新的投票成员。',
    },
    'save-change': { title: '现在生效了吗？', text: '还没有。多数副本保存该条目之前，任何副本都不会做出更改。' },
    'catch-up': {
      title: '为什么它还没有投票权？',
      text: '没有数据的投票成员会削弱多数派，所以它要先得到快照和最新的条目。',
    },
    'send-snapshot': {
      title: '为什么不发送条目？',
      text: 'leader 的日志里已经没有最早的条目。快照包含了这些条目的结果。',
    },
    'hand-over': { title: '写入怎么办？', text: '写入会稍等片刻。下一个 leader 必须先拥有所有条目，才能接管。' },
    'take-over': {
      title: '为什么是现在？',
      text: 'Leader 请它接任。它已有所有条目，可以立即当选，不必先等到一段时间收不到 leader 的消息。',
    },
    split: {
      title: '磁盘上有什么变化？',
      text: '一个批次写入两条记录：原来的 Region 保留后一部分 key，新的 Region 得到前一部分。数据不需要移动。',
    },
    freeze: {
      title: '为什么要停止请求？',
      text: '另一个 Region 即将接管这些 key。如果还有副本接受写入，另一个 Region 就会漏掉这些数据。',
    },
    unfreeze: { title: '出了什么问题？', text: '有副本没有及时停止，所以 Coordinator 取消了合并。没有数据丢失。' },
    merge: {
      title: '磁盘上有什么变化？',
      text: '只有 Region 的记录变了：目标 Region 得到两段 key 范围，源 Region 不再有 key。数据不需要移动。',
    },
    members: {
      title: '现在谁有投票权？',
      text: '新副本加入时没有投票权，要由之后的条目授予。每个这样的条目都会增大 Region epoch 的第一个数，Store 据此识别过时的请求。',
    },
    lead: {
      title: '为什么需要一个没有数据的条目？',
      text: '这个条目提交之后，新 leader 就能确定之前的条目也都已提交。',
    },
    'create-replica': {
      title: '数据从哪里来？',
      text: '分裂之后，数据已经在这个 Store 上。新 Store 上的副本从 leader 获取数据。',
    },
    campaign: {
      title: '为什么是这个 Store？',
      text: '它是原 Region 的 leader。如果它也成为新 Region 的 leader，就不必等待选举超时。',
    },
    'remove-replica': {
      title: '会丢失数据吗？',
      text: '不会。其他副本有全部数据，或者另一个 Region 已经接管了这些 key。',
    },
    'report-change': {
      title: '谁需要知道？',
      text: '客户端向 Coordinator 查询 key 的位置。在 Coordinator 知道之前，Store 会拒绝过时的请求，并附上新的 epoch。',
    },
    'decide-merge': {
      title: '还能取消吗？',
      text: '不能了。从现在起，即使有 Store 崩溃，合并也会完成。',
    },
    'update-map': {
      title: '会不会有 key 不属于任何 Region？',
      text: '不会。一次更改涉及的所有 Region 同时更新，因此既没有空缺，也没有重叠。',
    },
    'give-up-change': {
      title: '出了什么问题？',
      text: '任务被取消，或者有 Store 没有完成自己的部分。等这个 Region 的 Store 都在运行并且互相连通后，可以再试一次。',
    },
    'finish-change': { title: 'Coordinator 怎么知道？', text: 'Store 已经报告了结果。仅仅接受命令还不够。' },
  },
}
