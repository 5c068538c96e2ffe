import { en } from '#renderer/locales/en'
import type { Claim, Claims, Said } from './claim'
import { valueAt, type RaftMessage } from './true-run'
import { idOf } from './truth'

type Test = (message: RaftMessage, said: Said) => boolean

const carries = ({ type, entries }: RaftMessage, first: unknown, last = first) =>
  type === 'AppendEntries' && entries[0]?.index === first && entries.at(-1)?.index === last
const confirms: Test = ({ type, isRefusal, index }, said) =>
  type === 'AppendEntriesReply' && !isRefusal && index === said['index']
const asks: Test = ({ type }) => type === 'RequestVote' || type === 'PreVote'
const votes: Test = ({ type }) => type === 'RequestVoteReply' || type === 'PreVoteReply'

/** Such a message has left, and has not arrived. */
const envelope =
  (test: Test): Claim =>
  (said, truth) =>
    truth
      .sent(said['sender'], said['receiver'])
      .some(({ raft, arrivedAt }) => arrivedAt > truth.event && test(raft, said))

const sent =
  (test: Test): Claim =>
  (said, truth) =>
    truth.sent(said['node'], said['peer']).some(({ raft }) => test(raft, said))

const link =
  (wanted: 'cut' | 'slow' | 'sound'): Claim =>
  ({ from, to }, { run, event }) => {
    const ends = [idOf(from), idOf(to)]
    const has = (kind: 'cut' | 'slow') =>
      valueAt(run.links, event)?.[kind].some((each) => ends.includes(each.from) && ends.includes(each.to)) === true
    return wanted === 'sound' ? !has('cut') && !has('slow') : has(wanted)
  }

/** Envelopes, links, and headlines about messages. */
export const messageClaims: Claims = {
  'live.message.row': envelope((message, { index, row }) => {
    const [entry] = message.entries
    if (entry === undefined || !carries(message, index)) return false
    const { kind, key, value } = entry
    const isRow = key !== undefined && ['put', 'delete', 'prewrite'].includes(kind)
    const word = en.logEntry.word[kind]
    return row === (!isRow ? word : value === undefined ? key : `${key} = ${value}`)
  }),
  'lab.story.entries': envelope((message, { from, to }) => carries(message, from, to)),
  'live.message.saved': envelope(confirms),
  'live.voteForMe': envelope((message, said) => asks(message, said) && message.term === said['term']),
  'live.yes': envelope((message, said) => votes(message, said) && !message.isRefusal),
  'live.no': envelope(({ isRefusal }) => isRefusal),
  'lab.on.lead': envelope(({ type }) => type === 'TimeoutNow'),
  'lab.on.snapshot': envelope(({ type }) => type === 'InstallSnapshot'),

  'lab.message.entries': sent((message, { index }) => carries(message, index)),
  'lab.message.severalEntries': sent((message, { index, last }) => carries(message, index, last)),
  'lab.message.saved': sent(confirms),
  'lab.message.lacks': sent(({ type, isRefusal }) => type === 'AppendEntriesReply' && isRefusal),
  'lab.message.ask': sent(asks),
  'lab.message.vote': sent(votes),
  'lab.message.lead': sent(({ type }) => type === 'TimeoutNow'),
  'lab.message.snapshot': sent(({ type }) => type === 'InstallSnapshot'),

  'live.link.sound': link('sound'),
  'live.link.cut': link('cut'),
  'live.link.slow': link('slow'),
}
