import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  invalidInput: '{where} 的输入无效。请查看详情。',
  noProcedure: '程序没有过程 {where}，因为页面来自另一个版本。请重新加载页面。',
  unreadableRequest: '无法读取发往 {where} 的请求。请重新加载页面。',
  unexpected: '程序在 {where} 中意外出错。请报告日志中的详情。',
  notInBrowser: '此功能不能在浏览器中运行。',
  secondStart: '本程序的第二个实例发来了无效的消息。',
  otherHost: 'Host 头 {host} 指向的不是此服务器。',
  otherOrigin: '不响应来自 {origin} 的请求。',
  noOrigin: '{method} 请求需要 Origin 头。',
  invalidPath: '{target} 不是路径。',
  otherAccount: '此地址只能在启动程序的账户的浏览器中使用。如需使用其他浏览器，请用 --headless 启动程序。',
  onlyOwnAccount: '此程序只为启动它的账户提供服务。如需允许其他账户，请用 --allow-other-accounts 启动。',
  onlyAtFirstStart: '--{option} 不会改变正在运行的程序。请先退出，再重新启动。',
  openLastAddress: '{reason}请打开程序最后输出的地址。',
  stoppedEarly: '程序在提供页面之前就被停止了。',
  noExample: '没有这个示例运行。请从列表中选择。',
  pageChangesCode: '页面不得修改在本机运行的代码。',
  noToken: '页面没有有效的令牌：程序已重启，或此浏览器从未打开过它的地址。',
  addressUsed: '此地址已被使用过。',
}
