import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  onlyColours: '链接不包含表中的行，因此只能分享示例表“colours”中的搜索。',
  linkedSearch: '此链接展示一次相似颜色搜索',
  needsColours: '它需要包含 139 种颜色的示例表，你的集群中还没有这张表。',
  createColours: '创建表并观看',
}
