import type { Texts } from '../messages'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  noTrace: '追踪 {trace} 不存在，或已被移除，为较新的追踪腾出空间。',
  noStage: '追踪 {trace} 中没有阶段 {stage}。',
  notPaused: '此操作已不再暂停。',
  onlyMessages: '只有消息可以丢失、延迟或送达两次。在 {stage} 处，操作只能继续执行。',
  noBreakpoint: '没有断点 {breakpoint}。它可能已被移除。',
  condition: '条件“{condition}”无效。{problem}。',
  hitCount: '命中次数不能是 {count}。',
  otherVersion: '该节点使用的追踪协议版本是 {node}，不是 {client}。',
}
