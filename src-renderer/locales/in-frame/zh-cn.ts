import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  open: '在沙盒中打开',
  openHint: '在新标签页中打开 DingoDB Store Sandbox',
  noTab: '新标签页被拦截，请用右键打开链接。如果这是你的页面，请在 iframe 的 sandbox 中添加 allow-popups。',
  toStart: '回到开头',
  step: '第 {step} 步，共 {count} 步',
  loading: '正在加载…',
  unknown: '无法嵌入此地址。请在运行、课程、向量搜索或“动手写 Raft”的某一步中使用“复制嵌入代码”。',
}
