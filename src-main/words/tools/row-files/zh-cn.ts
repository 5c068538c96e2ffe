import type { Texts } from '../../text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  notText: '该文件是压缩文件或二进制文件。请先解压，或另存为 CSV 或 JSON。',
  notJsonRows: '该文件是 JSON，但不是数据行的列表。它必须是对象数组，或每行一个对象。',
  unknownEncoding: '没有名为 {encoding} 的编码。请选择 utf-8、latin1、gbk 等编码。',
  wrongEncoding: '此行不是 {encoding} 文本。',
  nameEncoding: '请选择文件的编码，或将它另存为 UTF-8。',
  afterArray: 'JSON 数组结束后，文件第 {line} 行还有其他内容。请删除这些内容。',
  openArray: 'JSON 数组从第 {line} 行起不完整。文件可能被截断，也可能缺少括号或引号。',
  inLine: '第 {line} 行：{reason}',
  missingColumn: '文件中没有列 {column}，而 {table} 的每一行都需要它。请在文件中添加该列。',
  noRows: '文件中没有任何列。请检查是否选对了文件，以及文件是否为空。',
  tooManyColumns: '文件的列数超过了新表的上限 {most}。请删除一些列。',
  unknownColumn: '文件中没有列 {column}。它的列是 {columns}。',
  mostlyRefused: '{rows} 行中有 {refused} 行无法写入，因此不会创建表。请检查文件的第一行、分隔符、类型和键。',
  repeatedKey: '文件中前面的某一行有相同的键。',
  keysNotCompared: '文件的行数太多，无法比较所有键。第 {line} 行之后的各行可能有重复的键。',
  storedAsJson: '列 {column} 是文本列，因此其他类型的值会存为 JSON 文本。',
  noHeader: '第一行看起来是数据，因此各列按序号命名。',
  lines: {
    one: '第 {lines} 行：',
    several: '第 {lines} 行：',
    andMore: '第 {lines} 行及另外 {more} 行：',
    range: '{first} 至 {last}',
    list: '{first}、{second}',
  },
  remark: {
    rowNumber: '新增的行号列',
    renamed: '原名为空或重复，已重命名',
    empty: '没有任何值',
    nullWord: '如果 {word} 表示 NULL，类型就是 {type}',
    changes: '保留为文本，因为其他类型无法原样保存第 {line} 行的 {word}',
    localTime: '保留为文本，因为 TIMESTAMP 会添加或改变时区',
    json: '不是字符串的值会存为 JSON 文本',
    spelling: '{word} 导出为 {exported}',
  },
}
