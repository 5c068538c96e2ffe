import { describe, expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { NodeNames, ownNodeNames } from '#database/model/node-names'
import { parseNodeName } from '#database/model/node-number'
import { text } from '#locales/database/text'
import { interpolate } from '#locales/text'

const remote = new NodeNames(false, [
  { id: 20_001, type: 'NODE_TYPE_STORE' },
  { id: 21_001, type: 'NODE_TYPE_INDEX' },
  { id: 21_002, type: 'NODE_TYPE_INDEX' },
])

describe('the names of nodes', () => {
  it('calls our own nodes S1 and C1, and those of DingoDB by their ids', () => {
    expect([20_001, 22_002, 7].map(ownNodeNames.short)).toEqual(['S1', 'C2', '7'])
    expect(ownNodeNames.list([20_001, 20_002, 20_004])).toBe('S1, S2, and S4')
    expect(remote.short(20_001)).toBe('20001')
    expect(remote.phrase(20_001)).toBe('store 20001')
    expect(remote.list([21_001, 21_002])).toBe('index nodes 21001 and 21002')
    expect(remote.list([20_001, 21_002])).toBe('nodes 20001 and 21002')
  })

  it.each([
    [
      '{Store store} has no replica of region {region}.',
      { store: 20_002, region: 20_001 },
      'S2 has no replica of region 20001.',
    ],
    ['Ask {store store} ({address}).', { store: 20_001, address: '127.0.0.1:20001' }, 'Ask S1 (127.0.0.1:20001).'],
    ['Ask {coordinator leader}.', { leader: 22_003 }, 'Ask C3.'],
    // The third replica that this store has had in a Raft group.
    ['{Node node} applies index 11.', { node: 8_589_954_594 }, 'S2 applies index 11.'],
    ['{Stores stores} are down', { stores: text.node([20_001, 20_002, 20_003]) }, 'S1, S2, and S3 are down'],
  ])('names our own nodes in "%s"', (message, parameters, shown) => {
    expect(interpolate(message, parameters, { nodes: ownNodeNames })).toBe(shown)
    expect(interpolate(message, parameters, { nodes: remote })).toBe(interpolate(message, parameters))
  })

  it.each([
    ['The cluster has no {store value}.', text.node(7)],
    ['{Coordinator value} does not answer', text.node('20001.example.com:22001')],
    ['--store {value}', 20_001],
    ['restore {value}', 20_001],
    ['There is no table {value}.', 'store 20001'],
  ])('leaves "%s" with the value %s as it is', (message, value) => {
    expect(interpolate(message, { value }, { nodes: ownNodeNames })).toBe(interpolate(message, { value }))
  })

  it('names the nodes of an error, of its cause and of its advice, but not in the words that it quotes', () => {
    const cause = text('conditions.reason', { store: text.node(20_001), reason: 'store 20002 is a table' })
    const error = new SandboxError('RPC_FAILED', text('requestErrors.lastError', { reason: cause }), {
      advice: text('advice.readStoreLog', { store: text.node(20_003) }),
    })
    expect(ownNodeNames.messageOf(error)).toBe(
      'Last error: S1 reports: “store 20002 is a table”. Look for the cause in the log file of S3 before you try again.',
    )
  })

  it('does not call an index node a store', () => {
    expect(interpolate('{Store store} does not answer.', { store: text.node(21_001) }, { nodes: remote })).toBe(
      'Index node 21001 does not answer.',
    )
    expect(
      interpolate('{Store store} 没有响应', { store: text.node(21_001) }, { nodes: remote, language: 'zh-CN' }),
    ).toBe('索引节点 21001 没有响应')
  })

  it('reads all three names of a node', () => {
    expect(['S1', 's1', 'store-1', '20001'].map(parseNodeName)).toEqual([20_001, 20_001, 20_001, 20_001])
    expect(['C2', 'coordinator-2', '22002'].map(parseNodeName)).toEqual([22_002, 22_002, 22_002])
    expect(['S0', 'S2001', 'leader', ''].map(parseNodeName)).toEqual([undefined, undefined, undefined, undefined])
  })
})
