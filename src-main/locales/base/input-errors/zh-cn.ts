import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  tooManyEntries: '对于{what}，本程序最多读取 {most} 项，而集群返回的更多。',
  tooManyBytes: '对于{what}，本程序最多读取 {size} MiB，而集群返回的更多。',
  collected: {
    regions: '一份 Region 列表',
    stores: '集群的 Store 列表',
    coordinators: '集群的 Coordinator 列表',
    reports: '各 Store 的报告',
    tables: '表清单',
    jobs: '任务列表',
    rows: '一份行列表',
    locks: '一份锁列表',
    replicas: '副本的状态',
    differences: '各 Store 与 Coordinator 之间的差异',
    node: '节点的描述信息',
    savedCluster: '保存的集群',
  },
  tooLarge: '{input} 超过了 {size} MiB，这是{what}的上限。请检查输入是否正确。',
  standardInput: '输入',
  kinds: {
    savedCluster: '保存的集群',
    statements: '语句文件',
    value: '单个键或值',
    operations: '操作文件',
    code: '引擎文件',
    message: '助手消息',
    run: '实验室运行',
    vector: '文本形式的向量',
    configuration: '节点配置',
    secrets: '密钥文件',
  },
  tooManyValues: '一行或一个列表最多有 {most} 个值和 {names} 个名称。请拆分它，或将它存为文本。',
  tooManyWords: '一行最多有 {most} 个词。请拆分它，或给其中的值加上引号。',
  notWellFormed: '这段文本不是有效的 UTF-8，保存时会被改变。请将其转换为 UTF-8，或以十六进制输入其字节。',
}
