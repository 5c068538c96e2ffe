import type { Texts } from '#locales/text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  aborted: '事务中的代码抛出了错误。',
  unknownTarget: '运行到此处时，没有可调用的 {name}。',
  failed: '得到这些应答后，测试报告：{reason}',
  connect: '你的代码连接集群，每次调用限时 {time}。',
  call: '{site} 调用 {call}。',
  fail: '你的测试结束。',
  callAt: '{call}（{site}）',
  request: '一个 {method} 请求',
  committed: '提交 {call}',
  executed: '执行 {call}',
  fault: {
    kill: '{node} 已{done}，但在应答前被强制终止。',
    powerLoss: '{node} 已{done}，但在应答前断电。',
    lost: '{node} 已{done}，但应答丢失。',
    lostCommit: '{node} 已{done}，但应答丢失，而且该事务再也连不上任何 Store。',
    lateRequest: '{call} 在发往 {node} 的途中延迟 {time}。',
    lateAnswer: '{node} 已{done}，但应答在途中用了 {time}。',
    missed: '没有变化：此刻没有发往或来自 {node} 的消息。',
  },
  answer: {
    value: '返回 {value}',
    done: '成功',
    error: '抛出 {code}',
    begun: '以 {name} 的名字开始',
    again: '遇到冲突，因此以 {name} 的名字重新执行',
    otherAnswers: '结果未知，因为你的代码在这次运行中得到了不同的应答',
  },
  label: {
    connect: '连接',
    call: '{call}，位于 {site}',
    fail: '结束测试',
    kill: '在 {node} 应答前强制终止它',
    'power-loss': '在 {node} 应答前切断其电源',
    'lose-answer': '丢弃 {node} 的一个应答',
    'delay-request': '延迟发往 {node} 的一个请求',
    'delay-answer': '延迟 {node} 的一个应答',
  },
  row: '你的代码',
}
