import type { Message } from '../../../database/raft/core/model/message'

/** `entries` and `saved` replicate; `ask` and `vote` elect; `lead` transfers the leadership. */
export const messageKinds = ['entries', 'saved', 'ask', 'vote', 'snapshot', 'lead'] as const
export type MessageKind = (typeof messageKinds)[number]

const kinds: Readonly<Partial<Record<Message['type'], MessageKind>>> = {
  MsgApp: 'entries',
  MsgAppResp: 'saved',
  MsgPreVote: 'ask',
  MsgVote: 'ask',
  MsgPreVoteResp: 'vote',
  MsgVoteResp: 'vote',
  MsgSnap: 'snapshot',
  MsgTimeoutNow: 'lead',
}

/** Undefined for heartbeats and the like. */
export function messageKind({ type, entries }: Message): MessageKind | undefined {
  const kind = kinds[type]
  return kind === 'entries' && entries.length === 0 ? undefined : kind
}
