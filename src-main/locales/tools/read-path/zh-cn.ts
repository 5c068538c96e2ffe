import type { Texts } from '../../text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  title: '{engine} 内部',
  took: {
    'point-read': '这次读取是点查，因为 Store 的缓存里有这个 key 的最新时间戳。',
    seek: '这次读取是 seek，因为 Store 的缓存里没有它可用的时间戳。',
  },
  notRecorded: 'Store 没有这次读取的记录。它只为最近 200 次被跟踪的单 key 读取保留记录，不包括事务和 MemEngine。',
  notKnown: '无法得知 {engine} 内部做了什么。',
  changed: '这次读取之后，文件或这行数据已经改变。这里显示的是之后一次读取的路径。',
  moreBlocks: 'Seek 读的数据块比这里列出的多。到达一个数据块的末尾时，它还会加载下一个。',
  noFiles: '还没有文件，所以两种方式都不读数据块。刷盘几次之后才能看出区别。',
  way: { 'point-read': '点查', seek: '定位（seek）' },
  about: {
    'point-read': '查找一个确切的 key：行的 key 加上时间戳。文件的布隆过滤器是它所有 key 的小摘要，可以排除这个 key。',
    seek: '查找从行的 key 开始的第一个 key，不论时间戳是多少。布隆过滤器回答不了这个问题，所以每个可能的文件都要读一个数据块。',
  },
  impossible: '无法进行：这个 key 没有任何版本，也就没有可查的时间戳。',
  memtable: '内存表',
  file: '文件 {file}',
  level: '第 {level} 层',
  outcome: {
    found: '有最新版本',
    absent: '已查找：不在这里',
    filtered: '被布隆过滤器跳过',
    'false-positive': '白读一个数据块：布隆过滤器误判',
    'filtered-or-read': '不在这里。这些布隆过滤器中有误判的，但统计数据没有说明是哪个',
    'out-of-range': '因 key 范围不符而跳过',
    'not-reached': '不需要：查找已经结束',
    read: '白读一个数据块',
    unknown: '未知',
  },
  foundInBlock: '最新版本在第 {number} 个数据块里（共 {all} 个）',
  readBlock: '白读第 {number} 个数据块（共 {all} 个）',
  total: '读取的数据块',
  uncounted: '未知：其他读取干扰了计数',
  source: { measured: '实测', files: '来自文件' },
  sources:
    '每次写入都会给 key 添加一个带时间戳的版本，删除也是一个版本。“实测”是 Store 用两种方式重复这次读取时，{engine} 的统计数据记下的结果。“来自文件”由文件的 key 范围、索引和数据块得出。RocksDB 按约 8 KiB 的数据块读取文件，数据块可能来自磁盘或缓存。',
}
