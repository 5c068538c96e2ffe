import type { Texts } from '../messages'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  vectors: '{number} 个向量',
  state: {
    ready: '已就绪',
    readyWith: '已就绪，{vectors}',
    rebuilding: '已就绪；正在构建新索引',
    'rebuild-failed': '已就绪，但上次构建失败',
    building: '正在构建',
    buildingWith: '正在构建：{done} / {total}',
    'not-ready': '未就绪：搜索会失败',
    failed: '上次构建失败：搜索会失败',
    unreported: '尚未上报',
    leaderless: '没有 leader，因此没有索引',
    closed: '收到下一个请求时构建',
    absent: '无：只有 leader 需要索引',
  },
  ids: { all: '全部 id', before: '小于 {to} 的 id', between: 'id {from} 到 {last}', from: '从 {from} 起的 id' },
}
