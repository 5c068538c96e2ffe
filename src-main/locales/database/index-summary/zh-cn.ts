import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  vectors: '{number} 个向量',
  state: {
    ready: '已就绪',
    readyWith: '已就绪，{vectors}',
    rebuilding: '已就绪；正在构建新索引',
    'rebuild-failed': '已就绪，但上次构建失败',
    incomplete: '为空：已存储的向量都搜索不到',
    incompleteWith: '缺少向量：{stored} 个中只能搜索到 {indexed} 个',
    'not-ready': '未就绪：搜索会失败',
    failed: '上次构建失败：搜索会失败',
    unreported: '尚未上报',
    leaderless: '没有 leader，因此没有索引',
    absent: '无：只有 leader 需要索引',
  },
  invalidVectors: '向量 {ids} 的 dimension 字段缺失或有误，每次构建索引都会因此出错。请先删除或重新写入，再重建索引。',
}
