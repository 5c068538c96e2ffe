import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  title: '索引',
  invalidMark: 'dimension 有误',
  uncounted: '有 {count} 个 Region 的向量未计数，它们的索引可能缺少向量。繁忙或非常大的 Region 会被跳过。',
  search: '在这张表中搜索',
  noLoad: '写入负载写的是行，而这个 Region 存放的是向量。',
  ids: { all: '全部 ID', before: '小于 {to} 的 ID', between: 'ID {from} 到 {last}', from: '从 {from} 起的 ID' },
}
