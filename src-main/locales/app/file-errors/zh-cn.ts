import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  interrupted: '命令已中断。',
  downloadFailed: '无法将文件的临时副本写入 {folder}。请在那里腾出空间，然后重新保存。',
  emptyPath: '要写入的文件路径为空。请指定一个文件。',
  notAnOutput: '无法写入 {path}：它没有作为输出传给本程序。请指定一个文件，或使用标准输出。',
  fileFailed: '无法{action}：{reason}。',
  writeFile: '写入 {path}',
  writeTemporary: '在 {path} 中写入导出到管道所需的临时文件',
  noSuchFile: '没有这个文件或文件夹',
  outputInFolder: '文件 {path} 会位于文件夹 {folder} 中。',
  outputElsewhere: '文件夹不会被改动，请保存到别处。',
}
