import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  noRawVersions:
    '在事务之外，运行中的 DingoDB 只能列出整个 Region 的版本，本程序不会为一个键读取整个 Region。已停止的 Store 的文件夹中有这些版本。',
  saveCancelled: '已取消保存集群。',
  regionNotOnNode: '{address} 当时没有 Region {ids}。',
  noSavedRegion: '已保存的集群没有 Region {regionId}。',
  removeRun: '不能移除运行本身。',
  runClosed: '运行已关闭。',
  branchRemoved: '分支已移除。',
  labClosed: '实验室已关闭。',
  noLessonStore: '本课的 Region 没有 Store“{role}”。',
  lessonLine: '课程 {lessonId} 的第 {line} 行无效：{problem}',
  vectorIds: '向量 ID 必须在 1 到 {max} 之间。',
  tableCreatedTwice: '此运行之前已创建过表 {name}。',
  runInterrupted: '运行已中断。',
  nothingToShrink: '此运行中没有检查失败，因此无法缩减。请使用“lab search”找到的运行。',
  tooManyNodes: '集群有 {nodes} 个节点。最多只能在 {max} 个节点上追踪请求。',
  statementOutsidePart: '语句须属于某个部分；请用“see”开始一个部分',
  noChapter: '缺少“chapter”；请添加“chapter store”这样的一行',
  englishFirst: '英文须在前；请在它之前写“{name} en: …”',
  textOutsidePart: '“{name}”须属于某个部分；请用“see”开始一个部分',
  noNumber: '缺少“{name}”；请添加“{name} 3”这样的一行',
  noText: '缺少“{name}”；请添加“{name} en: …”和“{name} zh: …”',
  answers: '问题需要一个正确答案和至少一个错误答案',
  partStart: '“{name}”部分必须以“say en: …”和“say zh: …”开头',
  untranslated: '“{name} en: …”之后必须是“{name} zh: …”',
  placeholderInLab: '在实验室中每次运行都相同；请写 S1 而不是 {placeholder}',
  unknownPlaceholder: '{placeholder} 未知；请写 {known} 之一',
}
