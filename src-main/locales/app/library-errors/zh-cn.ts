import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  unknownOption: '{method}() 没有选项 {option}。',
  notOptions: '{method}() 的选项必须是一个对象。',
  extraNode: '{method}() 会忽略参数“{node}”，因此没有执行任何操作。',
  noWork: 'transaction() 需要一个函数，该函数会收到事务。',
  transactionNeedsChanges: '事务即使只读也要获取新的时间戳，因此请使用 allowChanges 连接。',
  invalidNode: '“{node}”不是节点。请给出 S1、C1 这样的名称，或 20001 这样的 ID。',
  notBytes: '键或值必须是字符串或 Uint8Array，不能是 {type}。',
  noSettings: '引擎 {engine} 不接受设置，只有你自己的引擎才接受。',
  notList: '{method}() 需要一个列表。',
  notPairs: 'putMany() 需要一个 Map，或由 [key, value] 组成的列表。',
  notRow: '行必须是以列名为属性的对象。',
  notCell: '{column} 的值必须是字符串、数字、bigint、布尔值、Uint8Array、它们的列表或 null。日期请以文本给出。',
  inRow: '下标为 {index} 的行无效，因此没有写入任何内容。{reason}',
  useRows: '请使用 putRow()、putRows() 或 putRowIfAbsent()。',
  plainPair: '表 {table} 中有不属于任何行的键。请用 scan() 读取。',
  notPassable: '{method}() 的某个参数包含自身或 symbol，或者无法读取。',
  closed: '集群或客户端已关闭。请只在 close() 之前使用它。',
  threadFailed: '库的工作线程失败：{reason}',
  acceptRows: '如果最近五分钟内删除过行，请稍后重新扫描，或使用 compareReplicas: false。',
  otherTable: '事务需要由同一个客户端查找或创建的表。',
  otherRegion: '表 {table} 没有 Region {region}。它的 Region ID 见 regions()。',
  changeDone: '更改已完成，但现在有副本缺少行。',
  traceNeedsChanges: '跟踪会接管节点，因此请使用 allowChanges 连接。',
  traceNeedsSandbox: '只能跟踪本程序的集群：DingoDB 不会报告它的各个阶段。',
}
