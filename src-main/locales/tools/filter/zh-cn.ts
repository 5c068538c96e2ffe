import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  notACondition: '筛选条件“{words}”中没有运算符。',
  noValue: '{column} 的条件缺少值。',
  openQuote: '{column} 的条件中，值缺少结束引号。',
  needsQuotes: '{column} 的条件中，值 {value} 看起来像筛选条件的一部分。',
  afterCondition: '{column} 的条件后面多了“{words}”。',
  noOr: '筛选条件不能用“or”连接。',
  tooLong: '筛选条件最多只能有 {most} 个字符。',
  comparesNull: '{column} 的条件在与 NULL 比较。',
  wrongValue: '列 {column} 不能与“{value}”比较。',
  textOrder: '列 {column} 的值是文本，因此 {operator} {value} 比较的是字符，而不是数字或日期：9 会排在 50 之后。',
  listOperator: '列 {column} 的值是列表，不能用 {operator} 比较。',
  unknownType: '列 {column} 的类型 {type} 未知，无法比较它的值。',
  tooManyRows: '结果不完整：筛选需要从远程集群读取超过一百万行。',
  undecided: '有 {count} 行未列出，因为条件涉及的值无法解码。这些行可能也符合条件。',
  advice: {
    syntax:
      '请依次写出列、运算符和值，例如 city = Ulm，多个条件用“and”连接。运算符有 =、!=、<、<=、>、>=、contains、is null 和 is not null。文本中含有运算符、“and”或“or”时，请加上英文双引号。',
    quotes: '如果文本为空，或看起来像筛选条件的一部分，请给它加上双引号，其中的每个双引号要写两次。',
    or: '请对每个部分分别筛选。如果“or”是文本的一部分，请给该文本加上英文双引号。',
    noNot: '筛选条件不支持括号；除“is not null”外也不支持“not”。',
    isNull: '请使用“is null”或“is not null”。如果要找文本 NULL，请给它加上双引号。',
    textOrder:
      '要按文本比较，请给值加上英文双引号："{value}"。要按数字或日期比较，请把这些行导入一张新表，并让该列使用 DOUBLE 或 DATE 等类型。此时它的值必须是纯数字或日期。',
    narrow: '添加针对 key 的条件可以缩小范围。',
    columns: '它的列有 {names}。',
    lists: '请使用“contains”加一个元素，或使用“is null”、“is not null”。',
  },
}
