import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  notRaw:
    '它是上层 Engine，不是底层引擎。请用“cluster --add-engine FILE”把它加入集群，或用“engine test ENGINE”测试它。',
  notUpper:
    '它的默认导出必须包含 name 和 createEngine。可以用“`dingo-sandbox engine new --upper`”生成示例。底层引擎请使用 --engine。',
  invalidName: 'Engine 的名称必须以字母开头，最多包含 32 个字母、数字、“-”和“_”，且不能与内置名称相同。',
  nameTaken: '另一个 Engine 也叫 {name}。请给其中一个改名。',
  stillLoading: '导入在 {seconds} 秒后仍未结束。',
  blocked: '某个 Engine 使 Store 阻塞了 {seconds} 秒（{line}），因此 Store 在不加载它的情况下重新启动。',
  foreignKey: 'Store 拒绝了一个批次：它在列族 {columnFamily} 中的 {kind} 涉及此 Engine 的 Region 之外的 key。',
  closesRawEngine: 'Engine 不能关闭底层引擎，因为 Store 的所有引擎都共用它。',
  onNoStore: '没有任何 Store 带有 Engine {name}。请用 --add-engine 指定它的文件来启动集群。',
  noReplication: 'Engine {name} 不支持复制。请使用 STORE_ENG_MONO_STORE 和一个副本。',
  noTransactions: 'Engine {name} 不支持事务。请选择其他引擎，或为它实现 transactions 部分。',
  notLoaded: 'Engine {name} 未加载，因此它的表无法使用。表中的行仍然保留。',
  addAgain: '请用 --add-engine 指定它的文件来启动集群。',
  failed: 'Engine {name} 出现故障：{reason}。',
  regionFailed: 'Engine {name} 在 Region {region} 中出现故障：{reason}。',
  correctIt: '请修正该引擎，然后重启 Store 或集群。',
  refused: 'Engine {name} 拒绝了此请求。',
  atLine: '{cause}（{line}）',
  threw: '{method} 抛出了“{error}”',
  uncaught: '没有 await 或 catch 接收到“{error}”',
  silent: '{method} 已有 {seconds} 秒没有应答',
  wrongType: '{method} 的返回值与其类型声明不符',
  noMethods: 'createEngine 的返回值缺少 {methods}',
  replicates: '它带有 replication，而这只能由 Store 提供。需要副本时请使用 createRaftKvEngine',
  withoutRaft: '它导出了“replicated: true”，但 createEngine 没有调用 createRaftKvEngine',
  notDeclaredReplicated: '使用 createRaftKvEngine 时，需要在 Engine 的名称旁写上“replicated: true”。',
  needsReplication: 'Engine {name} 使用复制。请使用 STORE_ENG_RAFT_STORE。',
  notOnStore: '它没有 Engine {name}',
  nowReplicated: '创建此表时，Engine {name} 还没有“replicated: true”。',
  noLongerReplicated: '创建此表时，Engine {name} 带有“replicated: true”。',
}
