import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  noVectors: 'Region {region} 不存放向量。请把此请求发给向量表的 Region。',
  empty: '列表 {field} 为空。请至少发送一个元素。',
  tooMany: '{field} 为 {count}，但一个请求最多只能有 {most}。请拆分请求。',
  tooLarge: '这些向量共 {bytes} 字节，但一个请求最多只能有 {most} 字节。请拆分请求。',
  notWithin: '{field} 为 {value}。请使用 {least} 到 {most} 之间的值。',
  reversed: '起始 ID {start} 大于结束 ID {end}。',
  wrongId: '{id} 不是有效的向量 ID。请使用 1 到 {most} 之间的值。',
  repeatedId: '请求中 ID {id} 出现了不止一次。每个向量只能发送一次。',
  noValues: '向量 {id} 没有数值。',
  valueType: '有一个向量的数值类型是 {given}，但索引需要 {needed}。',
  length: '有一个向量是 {count} 维，但需要 {needed} 维。',
  dimensionField: '有一个向量的 dimension 字段是 {given}。请把它设为 {needed}。',
  notOneByte: 'binary_values 的一个元素有 {bytes} 字节。每个元素必须恰好是一个字节。',
  notFinite: '有一个向量包含 {value}，无法计算它与其他向量的距离。请使用有限的数。',
  missingScalar: '向量 {id} 缺少索引要求的标量值 {name}。',
  scalarType: '向量 {id} 的标量值 {name} 的类型是 {given}，但索引需要 {needed}。',
  largeAnswer: '应答将超过 {most} 字节或 {elements} 个元素。请减少请求的向量，或不带其数据。',
  manyResults: '半径内的向量超过 {most} 个。请缩小半径或减少查询向量。',
  expression: '无法执行过滤条件：{reason}。',
  tableFilter: '本程序不支持按 table_data 过滤。请按标量值或 ID 过滤。',
  unusedIds: '请求带有 vector_ids，但只有 ID 过滤才会使用它。请把 vector_filter 设为 VECTOR_ID_FILTER。',
  noMetric: '请求中没有有效的 {field}。请设置它。',
}
