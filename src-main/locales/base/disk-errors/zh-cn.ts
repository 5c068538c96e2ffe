import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  failed: '对 {path} 的磁盘操作“{operation}”失败：{reason}。',
  systemReports: '操作系统报告“{words}”',
  DISK_NOT_FOUND: '文件或文件夹不存在',
  DISK_ALREADY_EXISTS: '文件或文件夹已存在',
  DISK_FULL: '没有剩余空间',
  DISK_OPEN_FILE_LIMIT: '已达到打开文件数的上限',
  DISK_IO: '设备报告了错误',
  DISK_CLOSED: '句柄已关闭',
  DISK_LOCKED: '该文件夹正被其他程序使用',

  inUse: '该文件夹正被 {holder} 使用。',

  usedByTab: '另一个标签页正在使用此浏览器为本页保留的数据。',
  nothingKept: '此浏览器不为本页保留数据。窗口可能是隐私窗口，或者地址不以 https 开头。',
  damagedData: '此浏览器为本页保留的数据在第 {position} 字节处已损坏。没有更改任何内容。',
  damagedPreferences: '{path} 已损坏，因此主题、语言和已完成的课程已重置。下次更改设置时会替换该文件。',
  newerData: '此浏览器保留的数据由更高版本的页面写入。没有更改任何内容。',
  missingFile: '浏览器无法加载页面的一部分。可能有更新的版本，或者没有网络连接。',
  browserReports: '浏览器报告“{words}”',

  noOwnAddress: '{host} 不是本机的地址。',
  notAllowed: '此帐户不能在 {address} 上监听。',
  nothingLeft: '无法在 {address} 上监听：文件描述符或内存已用尽（{code}）。',
  addressTaken: '地址 {address} 已被占用。',

  checkPermissions: '请检查权限，或选择其他文件夹。',
  writableDisk: '请选择可写磁盘上的文件夹。',
  stopHolder: '请先停止该程序。如果它已不再运行，请删除 {file}。',
  otherAddress: '请使用其他地址。',
  higherPort: '请使用 1024 及以上的端口。',
  freePort: '请结束在该地址上监听的程序，然后重试。',
  otherPort: '请选择其他端口。',
  reloadPage: '请在联网后再重新加载页面。重新加载会删除临时集群。',
}
