import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  what: { writes: '写入', reads: '读取', entries: '日志条目' },
  inView: '可见范围内{what}',
  finding: {
    'too-little': '这段时间的{what}太少，还看不出分布。',
    even: '{what}均匀分布在 {all} 个 Region 上。',
    'hot-key': '约 {share} 的{what}集中在一个 key 上：{place}。',
    append: '{share} 的{what}落在不断增大的 key 上，就像只追加的表：{place}。',
    'hot-regions': '{share}的{what}集中在 {all} 个 Region 中的 {count} 个：{place}。',
    uneven: '{all} 个 Region 中最忙的一个承担 {share} 的{what}：{place}。',
    single: '所有{what}都落在唯一的 Region 上：{place}。',
    unnamed: '{share}的{what}集中在 {all} 个 Region 中的 {count} 个。',
  },
  noFigures: '这段时间还没有数据。',
  half: '一半',
  place: {
    key: '{table}，key {key}',
    between: '{table}，从 {from} 到 {to} 的 key',
    from: '{table}，从 {from} 开始的 key',
    before: '{table}，{to} 之前的 key',
    region: 'Region {region}',
    more: '另外 {count} 个',
  },
  recent: '依据最近 {span}的数据。',
  between: '依据 {from} 至 {to} 的数据。',
  incomplete: '这段时间有一部分数据缺失。',
}
