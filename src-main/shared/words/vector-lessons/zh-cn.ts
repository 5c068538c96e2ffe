import type { Texts } from '../messages'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  search: '搜索 {colour}',
  found: '最近：{name}',
  waits: '还没有结果',
  notReady: '索引未就绪',
  byIndex: '使用索引：比较了 {number} 种',
  byAll: '不用索引：比较了全部 {number} 种',
  preparing: '正在写入 139 种颜色…',
}
