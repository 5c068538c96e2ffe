import { describe, expect, it } from 'vitest'
import { errorCodes, type ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { ownNodeNames } from '#database/model/node-names'
import type { Text } from '#locales/text'
import { text } from '#renderer/locales/text'
import { toApiError } from '#renderer/services/connection/api-client'
import {
  describeError,
  errorMessageOf,
  isExpectedProtocolError,
  type UntranslatedCode,
} from '#renderer/services/messages/describe-error'
import { createTranslator } from '#test/support/translator'

// The types of a page's `t` and a translator's differ.
const t = createTranslator('en').global.t as unknown as Parameters<typeof describeError>[0]
const error = (code: ErrorCode, details = {}) => ({ code, message: 'The server’s sentence.', details })

describe('error texts', () => {
  it('says in one line, in the language of the page, that the program does not answer', () => {
    const chinese = createTranslator('zh-CN').global.t as unknown as typeof t
    expect(errorMessageOf(chinese, toApiError(new TypeError('Failed to fetch')))).toBe('程序没有应答。')
  })

  it('says why and what to do in the language of the page', () => {
    const stores = text('regionErrors.stores', { count: 3 })
    const reason = text('clusterErrors.registered', { count: 2, stores })
    const notReady = new SandboxError('CLUSTER_NOT_READY', text('clusterErrors.notReady', { time: 9, reason }), {
      advice: text('advice.checkNodes'),
    })
    const chinese = createTranslator('zh-CN').global.t as unknown as typeof t
    expect(describeError(t, notReady.serialize())).toMatchObject({
      why: 'The cluster was not ready after 9 ms: only 2 of 3 stores registered.',
      next: 'Check the states of its nodes.',
    })
    expect(describeError(chinese, notReady.serialize())).toMatchObject({
      why: '集群在 9 ms 后仍未就绪：3 个 Store 中只有 2 个已注册。',
      next: '请查看各节点的状态。',
    })
  })

  it.each([
    ['en', 'S1 reports: “store 20002 {store} | x”.'],
    ['zh-CN', 'S1 报告：“store 20002 {store} | x”。'],
  ] as const)('names the nodes of an error in %s, and leaves the words that it quotes as they are', (language, why) => {
    const cause = text('conditions.reason', { store: text.node(20_001), reason: 'store 20002 {store} | x' })
    const translate = createTranslator(language).global.t as unknown as typeof t
    expect(describeError(translate, new SandboxError('RPC_FAILED', cause).serialize(), ownNodeNames).why).toBe(why)
  })

  it('does not repeat the advice for the code if the cause ends with it', () => {
    const { next } = describeError(t, error('DISK_FULL'))
    expect(describeError(t, { ...error('DISK_FULL'), message: `No space. ${next}` })).toMatchObject({
      why: 'No space.',
      next,
    })
  })

  it('shows the message of a newer version whose text it does not know', () => {
    const unknown = { id: 'clusterErrors.fromTheFuture', parameters: {} } as unknown as Text
    const { why, next } = describeError(t, { ...error('CLUSTER_NOT_READY'), text: unknown, advice: unknown })
    expect(why).toBe('The server’s sentence.')
    expect(next).toMatch(/^Try again\./)
  })

  it('explains what happened, where, why, and what to do', () => {
    expect(describeError(t, error('DISK_LOCKED', { directory: '/w' }))).toEqual({
      what: 'The folder is in use',
      where: 'This program · /w',
      why: 'The server’s sentence.',
      next: 'Close the program that uses it, then try again.',
    })
  })

  it('explains normal errors of the DingoDB protocol', () => {
    const notLeader = error('DINGODB_ERROR', { errno: 50002, name: 'ERAFT_NOTLEADER' })
    expect(isExpectedProtocolError(notLeader)).toBe(true)
    expect(describeError(t, notLeader)).toMatchObject({
      what: 'Another replica leads this region',
      next: 'This is not a fault. Send the request to the leader, as clients do automatically.',
    })
    const other = error('DINGODB_ERROR', { errno: 1, name: 'EINTERNAL' })
    expect(isExpectedProtocolError(other)).toBe(false)
    expect(describeError(t, other).why).toBe('The server’s sentence.')
  })

  it('shows the message of the server for an unknown code', () => {
    expect(describeError(t, error('RAFT_LOG_CLOSED'))).toMatchObject({
      what: 'The program could not do this',
      why: 'The server’s sentence.',
    })
  })

  it.each([
    [
      'en',
      /^If two other nodes have the same data, .* Otherwise, stop the cluster and restore the folder from a backup\.$/,
    ],
    ['zh-CN', /^如果另有两个节点保存着相同的数据，.*否则，请停止集群并从备份恢复该文件夹。$/],
  ] as const)('does not advise to delete a damaged folder, which may be the only copy (%s)', (language, advice) => {
    const translate = createTranslator(language).global.t as unknown as typeof t
    const nextSteps = (Object.keys(errorCodes) as ErrorCode[]).map((code) => describeError(translate, error(code)).next)
    expect(nextSteps.filter((next) => /delete (its|the) folder|删除(其|该)文件夹/.test(next))).toEqual([])
    for (const code of ['ENGINE_CORRUPTION', 'RAFT_LOG_DAMAGED', 'STORE_RECORD_DAMAGED'] as const) {
      expect(describeError(translate, error(code)).next).toMatch(advice)
    }
  })

  it('has texts for every error code on screens, in both languages', () => {
    const unworded: Readonly<Record<UntranslatedCode, true>> = {
      DISK_CLOSED: true,
      NETWORK_MESSAGE_TOO_LARGE: true,
      ENGINE_CLOSED: true,
      ENGINE_UNKNOWN_COLUMN_FAMILY: true,
      ENGINE_INVALID_RANGE: true,
      ENGINE_HANDLE_CLOSED: true,
      RAFT_LOG_OUT_OF_RANGE: true,
      RAFT_LOG_CLOSED: true,
      RAFT_NODE_EXISTS: true,
      HISTORY_NOT_LINEARIZABLE: true,
      HISTORY_NOT_CHECKED: true,
      SIMULATION_FAILED: true,
      SIMULATION_STUCK: true,
      SIMULATION_NOT_REPEATABLE: true,
    }
    for (const language of ['en', 'zh-CN'] as const) {
      const translate = createTranslator(language).global.t as unknown as typeof t
      const generic = describeError(translate, error('RAFT_LOG_CLOSED'))
      const withoutWords = (Object.keys(errorCodes) as ErrorCode[]).filter((code) => {
        const { what, next } = describeError(translate, error(code))
        // vue-i18n shows the key of a missing text.
        return what === generic.what || next === generic.next || /^error\./.test(what) || /^error\./.test(next)
      })
      expect(withoutWords.sort()).toEqual(Object.keys(unworded).sort())
    }
  })
})
