import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  list: {
    title: '事件',
    none: '程序还没有观察到任何事件。选举、分裂、合并、迁移和故障会显示在这里。',
    noneThen: '程序在这段时间内没有观察到事件。',
    more: '显示更早的 {count} 个事件',
    unread: '分裂、合并和迁移可能不完整。{why}',
    job: '任务 {job}',
    running: '进行中',
    failed: '失败',
  },
}
