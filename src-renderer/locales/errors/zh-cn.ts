import { zhCN as advice } from '#locales/base/advice/zh-cn'
import { zhCN as requestErrors } from '#locales/database/request-errors/zh-cn'
import type { Texts } from '#locales/text'
import { zhCN as folders } from '#locales/tools/folders/zh-cn'
import { zhCN as sessionErrors } from '#locales/tools/session-errors/zh-cn'
import type { en } from './en'

/** As in en.ts: the folder may be the only copy. */
const copyOrRestore =
  '如果另有两个节点保存着相同的数据，请停止该节点，移走其文件夹，再启动：它会从这些节点复制数据。否则，请停止集群并从备份恢复该文件夹。'

export const zhCN: Texts<typeof en> = {
  inCluster: '集群',
  onPage: '本页面',
  where: '位置',
  why: '原因',
  next: '处理方法',
  more: '查看相关文档（英文）',
  copyDetails: '复制详情',
  onHost: '本程序',
  betweenPageAndHost: '本页面与程序之间的连接',
  unreachable: {
    message: '程序没有应答。',
    what: '程序没有应答',
    why: '程序已停止，或与它的连接中断。',
    nextInBrowser: '重新启动程序，并打开它显示的地址。',
    nextInWindow: '退出程序，然后重新启动。',
    nextOnWebsite: '请重新加载页面。',
  },
  accessDenied: {
    what: '此页面无权访问程序',
    why: '此地址已被使用过、程序已重新启动，或此浏览器属于另一个账户。',
    next: '请打开程序在终端中最后显示的地址。如需使用其他账户的浏览器，请用 --headless 启动程序。',
  },
  versionMismatch: {
    what: '页面与程序的版本不同',
    next: '重新加载页面。',
  },
  other: {
    what: '程序未能完成此操作',
    next: '请重试。如果再次失败，请复制详情并报告。',
  },
  dingodb: {
    notLeader: {
      what: '此 Region 的 leader 是另一个副本',
      why: '只有 leader 接受写入和一致性读。',
      next: '这不是故障。请向 leader 发送请求；客户端会自动这样做。',
    },
    regionVersion: {
      what: 'Region 在查询之后发生了变化',
      why: '每次分裂或合并都会增加 Region 的 epoch，Store 会拒绝带有旧 epoch 的请求。',
      next: '这不是故障。请重新查询 Region 并重复请求；客户端会自动这样做。',
    },
    regionNotFound: {
      what: '此 Store 上没有该 Region',
      why: '它已迁移、已删除，或仍在创建中。',
      next: '请重新查询该 Region。',
    },
    outOfRange: {
      what: 'key 不在此 Region 的范围内',
      why: '该 key 现在可能属于另一个 Region。',
      next: '请查询该 key 所属的 Region，然后重试。',
    },
    regionUnavailable: {
      what: 'Region 当前不可用',
      why: '它没有 leader，或状态正在改变。',
      next: '请稍等后重试。如果再次失败，请检查该 Region 的副本。',
    },
    keyNotFound: {
      what: '该行不存在',
      why: 'Store 没有找到这个键对应的行。',
      next: '请重新读取该行，或不带条件地写入。',
    },
    unconfirmed: {
      what: '写入没有得到确认',
      why: 'leader 已把它加入日志，但没有看到它被提交。',
      next: '请等到有 leader 之后，再检查写入是否已生效。',
    },
    other: { what: 'DingoDB 拒绝了此请求', next: '如果原因是暂时的，请重试。' },
  },
  known: {
    COORDINATOR_NOT_REACHED: { what: '没有 Coordinator 应答', next: '端口是否开放？是否需要通过 SSH 连接？' },
    CLUSTER_NOT_THE_SAME: { what: '这不是上次连接的集群', next: sessionErrors.adviceFor.CLUSTER_NOT_THE_SAME },
    CLUSTER_IS_OWN: { what: '这是你自己的集群', next: sessionErrors.adviceFor.CLUSTER_IS_OWN },
    COORDINATORS_DIFFER: {
      what: '这些 Coordinator 属于不同的集群',
      next: sessionErrors.adviceFor.COORDINATORS_DIFFER,
    },
    NODE_NOT_THE_SAME: { what: '应答的是另一个节点', next: requestErrors.otherNodeAdvice },
    CLUSTER_TOO_OLD: { what: '此 DingoDB 版本过旧', next: sessionErrors.adviceFor.CLUSTER_TOO_OLD },
    SSH_FAILED: {
      what: 'SSH 连接失败',
      next: advice.trySshInTerminal,
    },
    CLUSTER_NOT_RUNNING: {
      what: '没有正在运行的集群',
      next: '请从侧边栏顶部的菜单打开集群。如果集群正在启动，请稍等。',
    },
    TRACE_NOT_FOUND: { what: '这条追踪已不存在', next: '请选择另一条，或重新单步执行请求。' },
    PAUSED_REQUEST_NOT_FOUND: { what: '请求已不再暂停', next: '请再次暂停它，或单步执行一个新请求。' },
    BREAKPOINT_NOT_FOUND: { what: '断点已不存在', next: '请重新设置。' },
    BREAKPOINT_CONDITION_INVALID: { what: '条件无效', next: '请在消息所指的位置改正。' },
    CLUSTER_ALREADY_OPEN: { what: '已有另一个集群打开', next: sessionErrors.adviceFor.CLUSTER_ALREADY_OPEN },
    CLUSTER_OF_TEST: { what: '该集群属于一个测试', next: sessionErrors.adviceFor.CLUSTER_OF_TEST },
    CLUSTER_IS_REMOTE: { what: '远程集群不支持此操作', next: '如需停止节点或暂停请求，请打开自己的集群。' },
    SECRETS_NOT_ENCRYPTED: { what: '节点的密钥以明文传输', next: '除非整个网络可信，否则请通过 SSH 连接。' },
    CONNECTION_NOT_FOUND: { what: '此连接已不在保存列表中', next: '请重新输入。' },
    CONNECTIONS_DAMAGED: { what: '无法读取已保存的连接', next: '请重新输入。旧文件会保留在新文件旁边。' },
    FILE_UNKNOWN: { what: '无法打开此文件', next: '请选择其他文件。' },
    SAVED_CLUSTER_UNKNOWN: { what: '此文件不是已保存的集群', next: sessionErrors.adviceFor.SAVED_CLUSTER_UNKNOWN },
    SAVED_CLUSTER_DAMAGED: {
      what: '已保存的集群文件损坏或不完整',
      next: sessionErrors.adviceFor.SAVED_CLUSTER_DAMAGED,
    },
    SAVED_CLUSTER_VERSION: { what: '此集群由更新版本的程序保存', next: sessionErrors.adviceFor.SAVED_CLUSTER_VERSION },
    NOT_SAVED: {
      what: '已保存的数据不包含此内容',
      next: sessionErrors.adviceFor.NOT_SAVED,
    },
    FOLDER_UNKNOWN: { what: '无法读取该文件夹', next: folders.whichFolder },
    FOLDER_IN_USE: { what: '该文件夹的节点正在运行', next: folders.connect },
    FOLDER_CHANGED: { what: '文件夹已发生变化', next: folders.connect },
    FOLDERS_DIFFER: { what: '这些文件夹不属于同一组', next: folders.openOne },
    FOLDER_ROWS_MISSING: { what: '文件夹中缺少一些行', next: folders.otherStore },
    FOLDER_MAY_BE_OLD: { what: '这些行可能是旧的', next: folders.preferCluster },
    DISK_LOCKED: { what: '文件夹正被占用', next: '请关闭占用它的程序，然后重试。' },
    DISK_FULL: { what: '磁盘已满', next: '请腾出空间，或改用其他磁盘上的文件夹，然后重试。' },
    DISK_OPEN_FILE_LIMIT: {
      what: '程序无法打开更多文件',
      next: advice.raiseFileLimit,
    },
    DISK_IO: { what: '磁盘报告错误', next: '请检查磁盘和文件夹权限，然后重试。' },
    NETWORK_ADDRESS_IN_USE: { what: '端口已被占用', next: '请重试，程序会改用空闲端口。' },
    ENGINE_OPEN_FAILED: {
      what: '底层引擎无法打开',
      next: `请在详情中查看原因。如果文件夹已损坏：${copyOrRestore}`,
    },
    ENGINE_LOCKED: { what: '底层引擎的文件夹正被占用', next: '请关闭占用它的程序，然后重新启动该节点。' },
    ENGINE_NOT_SUPPORTED: { what: '此底层引擎不支持该操作', next: '请使用采用其他底层引擎的集群。' },
    ENGINE_CORRUPTION: {
      what: '磁盘上的数据已损坏',
      next: copyOrRestore,
    },
    RAFT_LOG_DAMAGED: { what: 'Raft 日志已损坏', next: copyOrRestore },
    RAFT_LOG_FAILED: { what: 'Raft 日志无法写入', next: '请确认磁盘正常且有剩余空间，然后重启该节点。' },
    BROWSER_DATA_IN_USE: {
      what: '你的集群已在另一个标签页中打开',
      next: '此标签页使用临时集群。如需在这里使用你的集群，请关闭另一个标签页，然后重新加载此页。',
    },
    BROWSER_DATA_NOT_KEPT: {
      what: '此集群会随标签页关闭而消失',
      next: '如需保留集群，请使用普通浏览器窗口或桌面程序。',
    },
    BROWSER_DATA_UNREADABLE: {
      what: '无法读取你的集群',
      next: '此标签页使用临时集群。如需在此浏览器中重新保留集群，请删除旧数据。',
    },
    WORKSPACE_NOT_USABLE: { what: '此文件夹不能用于集群', next: '请选择其他文件夹，或使此文件夹可写。' },
    WORKSPACE_VERSION: { what: '此集群由本程序的其他版本写入', next: '请在其他文件夹中新建集群。' },
    WORKSPACE_DAMAGED: {
      what: '集群的描述文件已损坏',
      next: '请从备份恢复 workspace.json，或在其他文件夹中新建集群。',
    },
    WORKSPACE_MISMATCH: {
      what: '文件夹中是另一个集群',
      next: '请从集群菜单中打开它，或选择其他文件夹。',
    },
    WORKSPACE_RUNS_CODE: {
      what: '此集群使用自带的底层引擎，其代码可在本机上执行任何操作',
      next: '如果信任它，请在桌面窗口中重新打开集群并选择“运行”，或在命令行中使用 --engine 或 --store-engine 加上其路径。',
    },
    NODE_NOT_FOUND: { what: '集群中没有此节点', next: '请在“概览”页面中选择一个节点。' },
    NODE_WRONG_STATE: { what: '节点当前状态不允许此操作', next: '请等待其状态改变，然后重试。' },
    NODE_FAILED: { what: '节点发生故障', next: '请重启该节点。其最近的错误和日志说明了原因。' },
    STORE_IN_USE: {
      what: '此 Store 上还有 Region 的副本',
      next: '请先把这些副本迁移到其他 Store，或者删除对应的表。',
    },
    STORE_LIMIT: { what: '一个集群可以有 1 到 9 个 Store', next: '请先添加或移除其他 Store。' },
    NODE_NOT_SUPPORTED: {
      what: '此节点不支持该操作',
      next: '请让节点在线程中运行，再打开集群。',
    },
    CLUSTER_NOT_READY: { what: '集群未能按时启动', next: '请重试。如果再次失败，节点的日志会说明原因。' },
    CLUSTER_NOT_STOPPED: { what: '集群未能按时关闭', next: '请稍等片刻再关闭。已确认的写入不会丢失。' },
    NOT_SUPPORTED_IN_BROWSER: { what: '浏览器不支持此操作', next: '请在程序自己的窗口中操作。' },
    RPC_UNAVAILABLE: { what: '无法连接到节点', next: '请确认节点正在运行且连接没有断开，然后重试。' },
    RPC_DEADLINE_EXCEEDED: {
      what: '节点没有按时应答',
      next: '请重试。如果是写入，请先读取这行数据：写入可能已经生效。',
    },
    RPC_UNAUTHENTICATED: {
      what: '节点不接受此程序',
      next: '请在连接设置中指定节点的密钥文件。对于测试的集群，请使用 cluster.watch()。',
    },
    RPC_FAILED: { what: '节点拒绝了请求', next: '请复制详情并报告。' },
    CLIENT_OUTCOME_UNKNOWN: { what: '写入可能已经生效', next: '请先读取这行数据，再决定是否重写。' },
    CLIENT_NEEDS_COORDINATORS: { what: '只有 Store 还不够', next: '请在 Coordinator 有应答后重试。' },
    CLIENT_READ_ONLY: { what: '该集群为只读', next: '请在本次会话中允许修改，或打开自己的集群。' },
    CLIENT_INCOMPLETE_READ: { what: '未能读取全部行', next: '请检查该表的 Region 和锁，然后重试。' },
    CLIENT_NO_REGION: { what: '没有 Region 包含此 key', next: '请为该 key 创建表，或选择现有表中的 key。' },
    CLIENT_NOT_FOUND: { what: '集群中没有此对象', next: '它可能已被删除。请刷新列表。' },
    CLIENT_TIMED_OUT: {
      what: '集群没有按时受理请求',
      next: '请检查 Region 是否有 leader。多数副本运行时才能选出 leader。',
    },
    CLIENT_TOO_LARGE: {
      what: '集群返回的数据超出了本程序的读取上限',
      next: '请缩小范围，例如只读一张表或一段 key。如果集群并没有这么大，说明某个节点有故障。',
    },
    CLIENT_CONFLICT: { what: '其他客户端已修改了相同的行', next: '没有写入任何数据。请重新打开这些行，再修改一次。' },
    CLIENT_KEY_EXISTS: { what: '该行已存在', next: '没有写入任何数据。请换一个 key，或修改现有的行。' },
    CLIENT_STILL_LOCKED: { what: '一些行仍被锁定', next: '事务已提交。请清除它的锁。' },
    CLIENT_ROWS_LOST: { what: '已导入的行可能丢失', next: '请重新导入整个文件。' },
    CLIENT_UNSAFE_MOVE: { what: '副本可能缺少行', next: '请暂时不要迁移副本。' },
    CLIENT_TRANSACTION_ENDED: { what: '事务已结束', next: '请开始新的事务。' },
    CLIENT_CLOSED: { what: '集群已关闭', next: '请重新打开集群，再重复操作。' },
    INVALID_ARGUMENT: { what: '输入无效', next: '请改正消息中指出的内容，然后重试。' },
    WORKSPACE_GONE: {
      what: '集群的文件夹已不存在',
      next: advice.openMovedFolder,
    },
    CANCELLED: { what: '操作已取消', next: '如果仍然需要，请重新操作。' },
    DISK_NOT_FOUND: { what: '缺少文件或文件夹', next: '请恢复它，或选择其他文件夹。' },
    DISK_ALREADY_EXISTS: { what: '同名的文件或文件夹已存在', next: '请换一个名称或文件夹，或移除已有的。' },
    ENGINE_ACCESS_DENIED: { what: '测试已中止该引擎', next: '请修改代码；如果确实需要此访问，可以允许它。' },
    ENGINE_NOT_AVAILABLE: {
      what: '底层引擎无法在本机加载',
      next: '请使用采用其他底层引擎的集群。“关于本程序”会显示缺少什么。',
    },
    ENGINE_INVALID_KEY: { what: '底层引擎不接受此 key', next: '请使用非空且不过长的 key。' },
    ENGINE_INVALID_VALUE: { what: '值超过底层引擎的长度上限', next: '请存储较短的值，或拆分到多行。' },
    ENGINE_IO: { what: '底层引擎报告错误', next: '请检查该节点的磁盘，然后重启节点。' },
    RAFT_LOG_COMPACTED: { what: '这些日志条目已不存在', next: '它们已应用，并已从日志中删除。请选择较新的条目。' },
    RAFT_SNAPSHOT_DAMAGED: { what: '快照已损坏', next: copyOrRestore },
    RAFT_SNAPSHOT_MISSING: { what: '缺少快照', next: copyOrRestore },
    RAFT_STATE_AHEAD_OF_LOG: {
      what: 'Raft 日志缺少已应用的条目',
      next: copyOrRestore,
    },
    RAFT_STATE_MACHINE_FAILED: { what: '副本未能应用某个条目', next: '请重启该节点。如果再次失败，请复制详情并报告。' },
    RAFT_INVARIANT_VIOLATED: { what: '违反了 Raft 的某条规则', next: '请复制详情并报告，并保持集群文件夹原样。' },
    RAFT_NODE_NOT_FOUND: {
      what: '此 Store 没有该 Region 的副本',
      next: '请选择其他 Store。“Region”页面会显示哪些 Store 有副本。',
    },
    RAFT_NODE_STOPPED: { what: '副本没有运行', next: '请启动它的节点。如果节点发生了故障，其日志会说明原因。' },
    CLUSTER_LOCAL_ONLY: {
      what: '其他机器已无法访问此集群',
      next: '如需允许访问，请在命令行中用 --host 地址 启动它。',
    },
    NODE_FOLDER_MISMATCH: { what: '该文件夹属于另一个节点', next: advice.ownFolder },
    METADATA_OUTDATED: { what: 'Coordinator 丢失了最近的变更', next: advice.afterOlderMetadata },
    NODE_ID_IN_USE: {
      what: '这个节点已在运行',
      next: '请停止其中一个进程，或为它指定其他 ID 和一个空文件夹。',
    },
    NODE_FOLDER_OUTDATED: {
      what: '节点从其文件夹的旧副本启动',
      next: '请打开“概览”，查看它是否已追上。',
    },
    NODE_DATA_LOST: {
      what: '节点的数据已丢失',
      next: '如果另有两个节点保存着相同的数据，请等待它复制完成；否则，请停止集群并从备份恢复该文件夹。',
    },
    REPLICAS_DIFFER: {
      what: '一个 Region 的各副本的行不一致',
      next: '请打开“概览”，查看第一个不一致的 key。',
    },
    REPLICA_LOST: {
      what: '副本已永久丢失',
      next: advice.restoreStore,
    },
    STORE_RECORD_DAMAGED: {
      what: 'Store 的记录已损坏',
      next: copyOrRestore,
    },
    TRACE_STAGE_NOT_FOUND: { what: '追踪中没有此阶段', next: '请选择这条追踪中的阶段。' },
    TRACING_BUSY: { what: '另一个程序正在调试此集群', next: '请等待它结束，或关闭它。' },
    RUN_IS_OVER: { what: '在这里已经来不及改变什么', next: sessionErrors.adviceFor.RUN_IS_OVER },
    LINK_INVALID: { what: '无法打开此链接', next: '请重新复制完整的链接。' },
    RUN_FILE_INVALID: { what: '运行文件无效', next: '请改正消息中指出的那一行。' },
    LESSON_SYNTAX: { what: '课程文件无效', next: '请改正消息中指出的那一行。' },
    LESSON_FAILED: { what: '课程已停止', next: '请重新开始。' },
    LESSON_NOT_FOUND: { what: '没有这个课程', next: '请从列表中选择。' },
    LESSON_NOT_WAITING: { what: '课程没有在等待你操作', next: sessionErrors.adviceFor.LESSON_NOT_WAITING },
    INTERNAL: { what: '程序有缺陷', next: '请复制详情并报告。集群本身继续运行。' },
  },
}
