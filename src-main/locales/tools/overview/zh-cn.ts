import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  sentence: '{text}。',
  checks: {
    skippedHere: '此处未检查：{names}。',
    skipped: '没有运行此项检查。',
    explained: '原因见问题“{kind}”。',
    failed: '调用失败。{error}',
    notSaved: '保存的集群不包含这些数据。',
    unheard:
      '{Store store} 仍在运行，但 Coordinator 将其标记为 OFFLINE。如果几秒内没有恢复，说明它与 Coordinator 失去了联系。',
    noDiskReport: '{Store store} 尚未报告磁盘空间。',
    unreadableTables: '表清单中的部分条目无法读取。',
    noReplicaState: '{Store store} 列出了 Region {region}，但没有返回它的状态。',
    uncounted: '有 {count} 个 Region 的向量未计数：它们繁忙、非常大、正在重建，或对其 leader 的调用失败。',
    tooManyLocks: '集群中的锁或 Region 太多，一次搜索无法读完。',
  },
  hour: {
    label: '最近一小时',
    failed: '故障',
    changed: '变化',
    now: '现在',
    before: '故障之前',
    quiet: '没有故障，也没有变化。从 {time} 开始观察。',
    quietFromStores: '从 {time} 起没有发现故障或变化。没有 Coordinator 时，无法发现表的创建和删除。',
    past: '{time} 时的集群',
    already: '{time} 之前',
    still: '{time} 之后',
    saved: '保存时',
    all: '按顺序显示全部 {count} 个事件',
    crowded: '有 {count} 个标记放不下文字。',
    since: '从 {time} 开始观察。',
    sinceWithGaps: '从 {time} 开始观察，斜线部分除外。',
    exactness: '所列时间是程序发现各事件的时间。有页面打开时，程序每 5 秒读取一次集群；应答慢时，间隔更长。',
  },
}
