import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  copyEmbed: '复制嵌入代码',
  nothingToEmbed: '请先打开实验室中的一次运行、一节课、一次向量搜索，或“动手写 Raft”中的一步。',
  onlyColours: '链接不包含表中的行，因此只能分享示例表“colours”中的搜索。',
  frameTitle: 'DingoDB Store Sandbox：{subject}',
  run: '逐步查看 Raft 的一次运行',
  search: '逐步查看一次向量搜索',
  linkedSearch: '此链接展示一次相似颜色搜索',
  needsColours: '它需要包含 139 种颜色的示例表，你的集群中还没有这张表。',
  createColours: '创建表并观看',
}
