import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  answer: '应答：{summary}',
  answered: '“{request}”的应答：{summary}',
  done: '已完成',
  nothing: '没有找到',
  notSent: '无，因为这一行当时没有值',
  searchNear: '在 {table} 中搜索 [{point}] 附近的向量',
  searchOddNear: '在 {table} 中搜索 [{point}] 附近的奇数向量',
}
