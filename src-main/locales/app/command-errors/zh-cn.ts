import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  notCombined: '--{option} 不能与 --{other} 同时使用。',
  needsPath: '此处的 {name} 需要路径，不能是标准输入或标准输出。',
  interrupted: '命令已中断。',
  invalidAddress: '“{address}”不是地址。',
  invalidAddressAdvice: '请给出 HOST:PORT，例如 127.0.0.1:22001。IPv6 地址要放在方括号中：[fd00::1]:22001。',
  invalidInteger: '--{name} 应为 {min} 到 {max} 的整数，而不是“{given}”。',
  unknownOption: '未知选项 {typedOption}。',
  downloadFailed: '无法将文件的临时副本写入 {folder}。请在那里腾出空间，然后重新保存。',
  emptyPath: '要写入的文件路径为空。请指定一个文件。',
  notAnOutput: '无法写入 {path}：它没有作为输出传给本程序。请指定一个文件，或使用标准输出。',
  fileFailed: '无法{action}：{reason}。',
  optionWithFile: '--{option} 是集群的选项，但打开 {file} 时不会打开集群。请只给出其中之一。',
  noCommand: '没有给出命令。',
  unknownCommand: '未知命令“{command}”。',
  seeHelp: '参见 --help。',
  onlyServe: '唯一的命令是“serve”。',
  invalidPort: '“{given}”不是端口。',
  invalidPortAdvice: '请给出 0 到 65535 的整数。',
  notOneOf: '--{name} 应为 {choices} 之一，而不是“{value}”。',
  didYouMeanOption: '你是指 --{suggestion} 吗？参见 --help。',
  writeFile: '写入 {path}',
  noSuchFile: '没有这个文件或文件夹',
  outputInFolder: '文件 {path} 会位于文件夹 {folder} 中。',
  outputElsewhere: '文件夹不会被改动，请保存到别处。',
}
