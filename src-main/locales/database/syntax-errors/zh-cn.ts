import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  line: '第 {line} 行无效。{reason}',
  notValid: '“{text}”在这里无效。可以写：{possible}。',
  endsEarly: '这一行过早结束。可以写：{possible}。',
  surplus: '“{text}”是多余的。',
  tooLong: '文本过长，最多 {characters} 个字符。',
  tooManyWords: '一个操作文件最多有 {words} 个词。请拆分它，或用 put-many 写入大量 key。',
  longLine: '一条 put-many 或 delete-many 最多有 {keys} 个键。请拆成多行。',
  longValue: '一个键或值最多 {size} MiB。请在“*”后使用更小的数字。',
  tooManyRepeated: '这个文件中重复的字节最多占 {size} MiB。请在“*”后使用更小的数字。',
  tooManyKeys:
    '一个文件中所有的 put-many 和 delete-many 合计最多写入 {keys} 个键和 {size} MiB。请减少键的数量或缩短值。',
}
