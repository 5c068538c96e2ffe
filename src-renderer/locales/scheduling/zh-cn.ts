import type { Texts } from '#locales/text'
import type { scheduling as en } from './en'

export const scheduling: Texts<typeof en> = {
  loading: '正在读取调度信息……',
  title: {
    on: 'Region 会自动分裂、合并和迁移',
    suggest: '由你决定 Region 是否分裂、合并和迁移',
    off: '自动更改已关闭',
    mixed: '部分自动更改已开启',
  },
  text: '过大的 Region 会分裂，过小的会重新合并，副本和 leader 均匀分布在各个 Store 上。如果某个 Store 长时间失联，其他 Store 会补齐它的副本。示例表始终在达到 1 MiB 时分裂，方便你观察分裂过程。',
  mode: { label: '自动更改', on: '开启', suggest: '仅建议', off: '关闭' },
  limits: { label: '何时分裂 Region', sandbox: '达到 1 MiB', dingodb: '达到 256 MiB（与 DingoDB 相同）' },
  now: '现在',
  run: '执行',
  failed: { configure: '未能更改调度设置', run: '未能执行建议' },
  draining: '正在腾空 {store}，还剩 {count} 个副本。',
  stuck: '没有其他运行中的 Store 可以接收这些副本。启动或添加一个 Store，副本就会迁移过去。',
  empty: '{store} 已腾空，现在可以移除。',
  keep: '保留 {store}',
  remove: '移除 {store}',
}
