import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  sentence: '{headline}。',
  driver: '随后，底层引擎在 {name} 中写入这批数据。',
  openInEditor: '在编辑器中打开',
  wholeFunction: '显示整个函数',
  moreLines: '显示更多行',
  copyPath: '复制路径',
  causedBy: '起因',
  inDingoDb: 'DingoDB 中',
  notLoaded: '无法加载代码。请检查网络连接，然后重新加载页面。',
}
