import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  save: '将集群保存到文件……',
  savedAt: '保存于 {at}',
  title: '将集群保存到文件',
  content: '文件包含节点、Region、副本、任务、大小和表，只有在你选择时才包含行数据。锁、密码和密钥绝不会保存。',
  hide: '隐藏 Region 的边界',
  hideHint: '边界就是行的 key。隐藏后文件中只保留它们的顺序。',
  rows: '同时保存每个 Region 的前 {count} 行',
  rowsHint: '得到文件的人都能读取这些行。',
  confirm: '保存',
  saving: '正在读取集群……',
  incomplete: '文件已保存，但不完整',
  missing: {
    stores: '未能读取 {Store stores}，缺少它所知道的副本信息。',
    rows: '有 {count} 个 Region 的行未能读取。',
    sqlTables: '未能读取 SQL 表的列表。',
  },
  needsCoordinators: '没有 Coordinator 时无法保存集群。',
  isSaved: '该集群已在文件中。',
  noLocks: '事务的锁不会保存到文件中。',
  beforeSaving: '保存前 {age}',
  justBeforeSaving: '保存前不久',
}
