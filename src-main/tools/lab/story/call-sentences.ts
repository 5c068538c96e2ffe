// The sentences about the calls of a user's code, and about the faults that hit their messages.

import { formatStoreKey, rowOfKeyText } from '#database/model/keys/store-key'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { MessageFault, type ApplicationCall } from '#tools/simulation/application/call-records'
import { formatCall, formatSite } from '#tools/simulation/common/application-calls'
import { formatDuration } from './story-formatting'

/**
 * Returns the builders of the sentences.
 * @param subject names a node at the beginning of a sentence, and `object` elsewhere
 * @param response the response to the action, which says which message it has hit
 */
export function callSentences(
  subject: (name: string) => TextValue,
  object: (name: string) => TextValue,
  response: unknown,
) {
  const hit = response instanceof MessageFault ? describeMessage(response) : undefined
  const missed = (name: string) => text('application.fault.missed', { node: object(name) })
  const crash = (id: 'kill' | 'powerLoss') => (name: string) =>
    hit === undefined
      ? text(`story.fault.${id}`, { node: subject(name) })
      : text(`application.fault.${id}`, { node: subject(name), done: hit.done })
  return {
    'connect MS': (ms: number) => text('application.connect', { time: formatDuration(ms) }),
    'call SITE TARGET METHOD ARGUMENTS': (site: string, target: string, method: string, args: string) =>
      text('application.call', { site: formatSite(site), call: formatCall({ target, method, args }) }),
    'fail DIGEST TEXT': () => text('application.fail'),
    'kill NODE before answering': crash('kill'),
    'power-loss NODE before answering': crash('powerLoss'),
    'lose-answer NODE': (name: string) =>
      hit === undefined
        ? missed(name)
        : text(`application.fault.${hit.isCommit ? 'lostCommit' : 'lost'}`, { node: subject(name), done: hit.done }),
    'delay-request NODE MS': (name: string, ms: number) =>
      hit === undefined
        ? missed(name)
        : text('application.fault.lateRequest', { node: object(name), call: hit.call, time: formatDuration(ms) }),
    'delay-answer NODE MS': (name: string, ms: number) =>
      hit === undefined
        ? missed(name)
        : text('application.fault.lateAnswer', { node: subject(name), done: hit.done, time: formatDuration(ms) }),
  }
}

function describeMessage({ message, call: knownCall }: MessageFault) {
  const { method, commits, key } = message
  const { statement } = knownCall ?? {}
  const row = key === undefined ? '' : rowOfKeyText(formatStoreKey(key))
  const call =
    statement === undefined
      ? text(key === undefined ? 'application.request' : 'application.requestFor', { method, key: row })
      : text('application.callAt', { call: formatCall(statement), site: formatSite(statement.site) })
  // A condition may have failed, and the answer to a transaction's request can be a conflict.
  const done = text(/^Kv(Batch)?(Put|Delete)$/.test(method) ? 'application.committed' : 'application.executed', {
    call,
  })
  return { call, done, isCommit: commits !== undefined }
}

/** Describes how a call has ended. */
export function describeCallOutcome({ statement, handle: name, error, shownResult }: ApplicationCall): Text {
  if (error !== undefined) return text('application.answer.error', { code: error.code })
  if (shownResult !== undefined) return text('application.answer.value', { value: shownResult })
  if (name === undefined || !['transaction', 'commit', 'abort'].includes(statement.method))
    return text('application.answer.done')
  return text(statement.method === 'transaction' ? 'application.answer.begun' : 'application.answer.again', { name })
}
