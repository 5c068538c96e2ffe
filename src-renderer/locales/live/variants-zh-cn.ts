import type { Texts } from '#locales/text'
import type { variants as en } from './variants-en'

export const variants: Texts<typeof en> = {
  earlierTerm: {
    step: { commit: '{node} 提交自己 term 的条目，你的条目随之提交' },
    why: {
      commit: {
        title: '为什么多数派还不够？',
        text: '更早 term 的条目即使已在多数 Store 上，仍可能被覆盖。所以新 leader 先追加一条自己 term 的空条目；多数 Store 保存它之后，两条一起提交。',
      },
    },
  },
  lateEntry: { step: { 'others-finish': '{node} 也保存该条目，并得知它已提交' }, why: {} },
  conditional: {
    step: {
      'leader-applies': '{node} 检查条件，满足时才更改这一行',
      'followers-apply': '{node} 也检查条件，并得到相同的结果',
    },
    why: {
      'leader-applies': {
        title: '为什么现在才检查？',
        text: 'Store 在之前的所有写入完成之后，一步完成检查和更改，所以其他写入无法插到中间。',
      },
      'followers-apply': {
        title: '为什么结果相同？',
        text: '条件就在日志条目里，而每个 Store 都按相同的顺序应用相同的条目。所以它们要么都更改这一行，要么都不更改。',
      },
      answer: {
        title: '应答里有什么？',
        text: '条件是否满足。如果不满足，这一行保持原样。',
      },
    },
  },
  missingRow: {
    step: { refuse: '{node} 应答：该行不存在' },
    why: {
      refuse: {
        title: '为什么是错误？',
        text: '请求期望某个值，却没有可比较的行。与 DingoDB 一样，这算作错误，并且没有任何改动。',
      },
    },
  },
  lostLeader: {
    step: {},
    why: {
      'follower-confirms': {
        title: '条目现在提交了吗？',
        text: '这只能由 leader 决定。如果 leader 不在了，条目会留在日志里，等待下一任 leader。',
      },
      'others-finish': {
        title: '为什么还要保存这个条目？',
        text: '各个 Store 并不知道你的程序已经不再等待。',
      },
      'followers-apply': {
        title: '最终还是生效了吗？',
        text: '是的。条目已提交，所以每个 Store 都会应用它，无论你的程序是否收到应答。',
      },
    },
  },
  unconfirmed: {
    step: { refuse: '{node} 无法确认这个请求' },
    why: {
      refuse: {
        title: '条目丢失了吗？',
        text: '这个 Store 已把条目加入日志，但没有看到它被提交。之后的 leader 可能提交这个条目，也可能替换它。',
      },
    },
  },
  reading: {
    step: {},
    why: {
      answer: { title: '应答里有什么？', text: '这一行的最新值；如果没有这一行，则为空。读取不会改变任何数据。' },
      'no-answer': { title: '现在怎么办？', text: '读取不会改变任何数据，所以你的程序再请求一次即可。' },
    },
  },
  readingFromLeader: {
    step: {},
    why: {
      'find-leader': {
        title: '为什么要找 leader？',
        text: '只有 Region 的 leader 一定有最新的数据。你的程序向 Coordinator 查询一次，并记住结果。',
      },
    },
  },
  deleting: {
    step: {
      'append-entry': '{node} 把这次删除加入日志',
      'leader-applies': '{node} 在底层引擎中把这行标记为已删除',
      'leader-locks': '如果没有冲突，{node} 把用于删除的锁写入底层引擎',
      'followers-apply': '{node} 也把这行标记为已删除',
      'followers-lock': '如果没有冲突，{node} 也写入这把锁',
    },
    why: {
      'find-leader': {
        title: '为什么要找 leader？',
        text: '只有 Region 的 leader 可以删除其中的行。你的程序向 Coordinator 查询一次，并记住结果。',
      },
      'leader-applies': {
        title: '为什么只是做个标记？',
        text: '这一行得到一个表示“已删除”的新版本。更早开始的读取可能还需要旧版本，所以旧版本稍后才会清除。',
      },
      'leader-locks': { title: '其他人还能读到这一行吗？', text: '能。事务提交之后，删除才算数。' },
      answer: {
        title: '应答保证了什么？',
        text: '已确认的删除保存在多数 Store 的磁盘上，此后的读取都不会再读到原来的那一行。',
      },
    },
  },
  oneLog: {
    step: {
      commit: '{node} 保存该条目并提交',
      'commit-all': '{node} 保存该条目，并提交事务',
      'replicate-change': '{node} 把这次更改写入日志',
    },
    why: {
      'append-entry': {
        title: '只有一个副本，为什么还要日志？',
        text: '这个 Region 使用 Raft，所以以后可以增加副本。崩溃之后，Store 会重新应用日志。',
      },
      commit: { title: '“已提交”是什么意思？', text: '唯一的副本已把条目写入磁盘，所以重启之后条目仍然存在。' },
      'prove-leadership': { title: '它要问谁？', text: '不需要问其他 Store。Region 唯一的副本只需要自己的一票。' },
      answer: {
        title: '应答保证了什么？',
        text: '已确认的更改保存在一个 Store 的磁盘上，此后的每次读取都能看到它。如果这块磁盘损坏，更改也会丢失。',
      },
      'no-answer': {
        title: '请求生效了吗？',
        text: '你的程序无法知道：Store 停止时，可能已经保存了条目，也可能还没有。读取这行数据就能知道。',
      },
    },
  },
  noRaft: {
    step: {
      'find-leader': '{method}：你的程序查找此 Region 在哪个 Store 上',
      'ask-lock': '你的程序请 Store 锁定这些行',
      'ask-commit': '你的程序请 Store 提交事务',
      'ask-unlock': '你的程序请 Store 清除其余的锁',
      'ask-rollback': '你的程序请 Store 清除自己的锁',
    },
    why: {
      'find-leader': {
        title: '这一行在哪个 Store 上？',
        text: '这个 Region 只在一个 Store 上。你的程序向 Coordinator 查询一次，并记住结果。',
      },
      check: {
        title: '检查什么？',
        text: '此 Store 上有没有该 Region？key 是否属于该 Region？你的程序知道的 Region epoch 是否最新？如果不是，请求会被拒绝。',
      },
      'leader-applies': {
        title: '为什么没有日志？',
        text: '这个 Region 只有一个副本，不使用 Raft。不需要其他 Store 同意，所以数据会立即修改。',
      },
      refuse: { title: '为什么被拒绝？', text: '某项检查没有通过，或者引擎报告了错误。你的程序会从应答中得知原因。' },
      answer: {
        title: '应答保证了什么？',
        text: '已确认的更改保存在一个 Store 的底层引擎中，此后的每次读取都能看到它。如果这个 Store 丢失数据，其他 Store 上都没有这次更改。',
      },
      'no-answer': {
        title: '请求生效了吗？',
        text: '你的程序无法知道：Store 停止时，可能已经修改了这一行，也可能还没有。读取这行数据就能知道。',
      },
    },
  },
  added: {
    step: { 'leader-applies': '{node} 把 Engine {engine} 的一个批次写入底层引擎', refuse: '{node} 返回错误' },
    why: {
      'leader-applies': {
        title: '批次里有什么？',
        text: '批次的内容由 Engine 决定，可在“数据”中查看。这个 Region 没有日志，所以不需要其他 Store 同意。',
      },
      answer: {
        title: '应答保证了什么？',
        text: 'Store 只是转交所添加的 Engine 给出的结果。测试台可以测试 Engine 是否保留每次写入，并读到最新的值。',
      },
      fail: {
        title: '出了什么问题？',
        text: '你的程序会得到原因。如果 Engine 在写入过程中出错，它可能已经修改了这一行。',
      },
    },
  },
  memory: {
    step: {},
    why: {
      'leader-applies': {
        title: '为什么不写磁盘？',
        text: 'MemEngine 只把数据放在这个 Store 的内存里。数据立即修改，不会保存到磁盘。',
      },
      read: { title: '数据在哪里？', text: '在这个 Store 的内存里。MemEngine 没有文件。' },
      answer: {
        title: '应答保证了什么？',
        text: '在 Store 重启之前，每次读取都能看到这次更改。重启之后，Region 是空的。',
      },
    },
  },
  addLearner: {
    step: {
      'replicate-change': '{node} 提议加入新副本，暂不给它投票权',
      members: '各副本记录新成员，它还没有投票权',
    },
    why: {
      'replicate-change': {
        title: '为什么没有投票权？',
        text: '新副本还是空的。作为 learner，它会收到数据，但任何写入都不必等它。',
      },
    },
  },
  changeVoters: {
    step: {
      'replicate-change': '{node} 提议新的投票成员：{voters}',
      members: '各副本记录新的投票成员',
    },
    why: {
      'replicate-change': {
        title: '需要谁同意？',
        text: '新投票成员中的多数。如果不止一票发生变化，就会进入过渡期，其间每个条目还需要旧投票成员中的多数同意。',
      },
    },
  },
  leaveJoint: {
    step: {
      'replicate-change': '{node} 发送结束过渡的日志条目',
      members: '各副本记录：从此只有新的投票成员算数',
    },
    why: {},
  },
  removeMember: {
    step: {
      'replicate-change': '{node} 提议从组中移除一个副本',
      members: '各副本记录有一个成员离开',
    },
    why: {},
  },
  confirmMembers: {
    step: {
      'replicate-change': '{node} 确认成员，以便删除旧副本',
      members: '各副本不再记录被移除的成员',
    },
    why: {
      'replicate-change': {
        title: '为什么还要一个条目？',
        text: '它不改变投票权。接受它的 Store 就知道移除已经提交，所以再也不需要旧副本了。',
      },
    },
  },
}
