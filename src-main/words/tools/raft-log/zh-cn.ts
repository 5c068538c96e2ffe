import type { Texts } from '../../text'
import type { en } from './en'

export const zhCN: Texts<typeof en> = {
  bad: {
    line: '日志文件第 {line} 行：{problem}',
    json: '这一行写了事件，却不是有效的 JSON。请用一次调用打印一个事件，以免多个线程的输出混在一起：{content}',
    event: '没有“{event}”这种事件。可用的事件是 {known}。',
    field: '“{field}”缺失或无效。这一行应当形如 {form}',
    first:
      '第一个条目的索引是 {index}，但“log”必须从条目 {expected} 开始。如果之前的条目在快照中，请加上“snapshot”：其中最后一个条目的索引和任期。',
    back: '{node} 的时间比第 {before} 行早得多。时钟在重启后不能归零。如果新的测试从这里开始，请在它之前打印一行“=== RUN NAME”。',
    nodes: '日志文件最多可以有 {most} 个节点，这里却有 {names}。',
    long: '日志文件最多可以有 {most} 个事件。请去掉心跳或末尾部分。',
    id: '第 {before} 行的另一个请求用了相同的 ID。请给每个请求一个不同的 ID。',
    empty: '这个日志文件里没有事件。一个事件是这样的一行：{form}',
  },
  closed: '这个地址对应的文件已不再打开。',
  openAgain: '请重新打开该文件。',
  read: '{count} 个事件',
  skipped: '已跳过其他 {count} 行',
  noReads: '未检查：日志文件里没有读取',
  pasted: '你的日志文件',
  step: {
    begins: '{count} 个节点的记录开始',
    starts: '{node} 启动',
    stops: '{node} 停止',
    does: '{node} {effects}',
    shows: '{node} 报告自己的状态',
    answers: '{node} 回答了一个没有记录的请求',
  },
  notOnMajority:
    '{node} 提交了条目 {index}，但显示该条目的节点不到多数：一秒之后，{lacking} 上仍然没有它。前提是各节点的时钟一致。',
  ifComplete: '前提是日志文件包含所有写入，而且各节点的时钟一致。',
  note: {
    parallel: '有测试并行运行，因此这次运行可能混有其他测试的输出。请用 t.Log 打印，或使用“go test -v -parallel 1”。',
    termBack:
      '{node} 的任期在第 {line} 行变小了。如果新的测试从那里开始，请使用“go test -v”，或在每个测试之前打印一行“=== RUN NAME”。',
    cut: '已跳过第 {line} 行：文件在这个事件写完之前就结束了。',
    clocks: '各节点的时钟至少相差 {ms} ms：有消息在发出之前就到达了。检查时允许两倍于此的误差。',
    undecided: '有 {count} 个键的结果没有检查：同时进行的请求太多。',
    noReads: '日志文件里没有得到回答的读取，因此没有检查给客户端的结果。',
    fields: '没有节点报告 {fields}，因此没有检查需要它的规则。',
  },
}
