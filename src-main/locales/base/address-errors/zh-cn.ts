import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  notAnAddress: '“{address}”不是地址。',
  announcesInvalid: '有节点公布了无效的地址 {address}。',
  announcesLocal: '有节点公布的地址是 {address}，其他机器无法通过它访问该节点。',
  wrongRule: '地址规则“{from}”到“{to}”无效。{reason}',
  ruleSides: '两边必须都有端口，或都只有主机，或端口数相同。',
  notAnSshHost: '“{host}”不是 SSH 主机。',
  sshFailed: '{sshHost}：{reason}',
  proxy: {
    otherProtocol: '该代理不支持无需认证的 SOCKS5。',
    refused: '代理拒绝了连接，代码为 {code}。',
    closed: '代理关闭了连接。',
  },
  ssh: {
    closed: '连接已关闭',
    tunnelClosed: '隧道已关闭',
    notInstalled: '未安装 ssh 程序',
    ended: 'ssh 已退出',
    noLogin: '{seconds} 秒内未能登录',
    noLoginWithOutput: '{seconds} 秒内未能登录。{output}',
  },
}
