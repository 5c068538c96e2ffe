// Raft in one file: it keeps the same map of keys and values on several nodes. Change it, then test it:
//   dingo-sandbox raft test ./my-raft.ts --watch
//
// The program calls one method for each input: constructor, timer, message or request. The method answers through
// `this.node`: send, save, setTimer, stopTimer, reply, refuse. Messages can get lost, come late or arrive twice. The power
// can fail between any two of these calls, and then only what was saved remains.
// Sections are those of the Raft paper, "In Search of an Understandable Consensus Algorithm".

import type { ClientCommand, RaftContext, RaftImplementation, ShownState } from './raft-types.d.ts'

type Entry = { term: number; command: ClientCommand }
type Saved = { term: number; votedFor: string | null; log: Entry[] }

type AskVote = { type: 'ask-vote'; term: number; lastIndex: number; lastTerm: number }
type Vote = { type: 'vote'; term: number; granted: boolean }
type Entries = {
  type: 'entries'
  term: number
  prevIndex: number
  prevTerm: number
  entries: Entry[]
  commitIndex: number
}
type EntriesAnswer = { type: 'entries-answer'; term: number } & (
  | { ok: true; index: number }
  | { ok: false; index?: number }
)
type Message = AskVote | Vote | Entries | EntriesAnswer

export default class Raft implements RaftImplementation<Message> {
  node: RaftContext<Message, Saved>
  term: number
  votedFor: string | null
  log: Entry[]
  role: 'follower' | 'candidate' | 'leader'
  leader: string | null
  votes: Set<string>
  nextIndex: Record<string, number>
  matchIndex: Record<string, number>
  commitIndex: number
  applied: number
  data: Map<string, string>
  waiting: Set<number>

  // Called at each start, also after a power cut.
  constructor(node: RaftContext<Message, Saved>) {
    this.node = node // node.name is this node, node.peers are the others
    this.term = node.saved.term ?? 0 // grows with each election
    this.votedFor = node.saved.votedFor ?? null // who got its vote in this term
    this.log = node.saved.log ?? [] // entries { term, command }; entry 1 is log[0]
    this.role = 'follower'
    this.leader = null
    this.votes = new Set() // of a candidate: who has voted for it
    this.nextIndex = {} // of a leader: the entry that each peer gets next
    this.matchIndex = {} // of a leader: the last entry that each peer has confirmed
    this.commitIndex = 0 // entries up to here will never change
    this.applied = 0 // entries up to here have changed `data`
    this.data = new Map()
    this.waiting = new Set() // ids of the requests that this node must answer
    this.waitForLeader()
  }

  timer(name: string) {
    if (name === 'election') this.campaign()
    if (name === 'heartbeat') this.sendToAll()
  }

  message(from: string, message: Message) {
    this.checkTerm(message.term)
    if (message.type === 'ask-vote') this.askVote(from, message)
    if (message.type === 'vote') this.vote(from, message)
    if (message.type === 'entries') this.entries(from, message)
    if (message.type === 'entries-answer') this.entriesAnswer(from, message)
  }

  // A client wants to get, put or append. Even a get goes through the log: this node may no longer be the leader.
  request(command: ClientCommand) {
    if (this.role !== 'leader') return this.node.refuse(command.id, this.leader)
    this.log.push({ term: this.term, command })
    this.save()
    this.waiting.add(command.id)
    this.sendToAll()
  }

  // The program checks and draws this state.
  show(): ShownState {
    const { role, term, votedFor, log, commitIndex } = this
    return { role, term, votedFor, log, commitIndex }
  }

  // ---- Elections (section 5.2)

  // The time is random, so that nodes rarely campaign at the same moment.
  waitForLeader() {
    this.node.setTimer('election', 150, 300)
  }

  // It has not heard from a leader for too long.
  campaign() {
    this.term += 1
    this.role = 'candidate'
    this.leader = null
    this.votedFor = this.node.name
    this.votes = new Set([this.node.name])
    this.save()
    const lastIndex = this.log.length
    for (const peer of this.node.peers) {
      this.node.send(peer, { type: 'ask-vote', term: this.term, lastIndex, lastTerm: this.termAt(lastIndex)! })
    }
    this.waitForLeader()
  }

  // Called first for each message, with the term of its sender.
  checkTerm(term: number) {
    if (term <= this.term) return
    this.term = term
    this.votedFor = null
    this.save()
    this.follow(null)
  }

  // A candidate asks for this node's vote.
  askVote(from: string, { term, lastIndex, lastTerm }: AskVote) {
    const free = this.votedFor === null || this.votedFor === from
    const granted = term === this.term && free && this.isUpToDate(lastIndex, lastTerm)
    if (granted) this.votedFor = from
    if (granted) this.save()
    this.node.send(from, { type: 'vote', term: this.term, granted })
    if (granted) this.waitForLeader()
  }

  // Whether a candidate's log, which ends with this index and term, is at least as new as this node's (section 5.4.1).
  isUpToDate(lastIndex: number, lastTerm: number) {
    const ownTerm = this.termAt(this.log.length)!
    return lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.log.length)
  }

  // The answer to "ask-vote" arrives.
  vote(from: string, { term, granted }: Vote) {
    if (this.role !== 'candidate' || term !== this.term || !granted) return
    this.votes.add(from)
    if (this.isMajority(this.votes.size)) this.lead()
  }

  lead() {
    this.role = 'leader'
    this.leader = this.node.name
    for (const peer of this.node.peers) {
      this.nextIndex[peer] = this.log.length + 1
      this.matchIndex[peer] = 0
    }
    this.node.stopTimer('election')
    this.sendToAll()
  }

  // `leader` is null if it is not known yet.
  follow(leader: string | null) {
    if (this.role === 'leader') {
      this.node.stopTimer('heartbeat')
      this.waitForLeader()
    }
    this.role = 'follower'
    this.leader = leader
  }

  // ---- Copying the log (section 5.3)

  // Also without new entries: that keeps the others from campaigning.
  sendToAll() {
    for (const peer of this.node.peers) this.sendEntries(peer)
    this.node.setTimer('heartbeat', 50, 50)
  }

  sendEntries(peer: string) {
    const { term, commitIndex } = this
    const prevIndex = this.nextIndex[peer]! - 1
    const entries = this.log.slice(prevIndex)
    this.node.send(peer, { type: 'entries', term, prevIndex, prevTerm: this.termAt(prevIndex)!, entries, commitIndex })
  }

  // A leader sends the entries that follow entry `prevIndex` in its log.
  entries(from: string, { term, prevIndex, prevTerm, entries, commitIndex }: Entries) {
    if (term < this.term) return this.node.send(from, { type: 'entries-answer', term: this.term, ok: false })
    this.follow(from)
    this.waitForLeader()
    const ok = this.addEntries(prevIndex, prevTerm, entries)
    const index = ok ? prevIndex + entries.length : prevIndex
    if (ok && entries.length > 0) this.save()
    this.node.send(from, { type: 'entries-answer', term, ok, index })
    // Entries after `index` may differ from the leader's.
    if (ok) this.commit(Math.min(commitIndex, index))
  }

  // Puts the leader's entries into the log, after entry `prevIndex`. Returns false if they do not fit there.
  addEntries(prevIndex: number, prevTerm: number, entries: Entry[]) {
    if (this.termAt(prevIndex) !== prevTerm) return false
    for (const [offset, entry] of entries.entries()) {
      const index = prevIndex + 1 + offset
      if (this.termAt(index) === entry.term) continue
      this.log.length = index - 1
      this.log.push(entry)
    }
    return true
  }

  // If `ok`, the follower has the leader's entries up to `index`. Otherwise it lacks entry `index`, or has another one.
  entriesAnswer(from: string, { term, ok, index }: EntriesAnswer) {
    if (this.role !== 'leader' || term !== this.term) return
    if (ok) {
      this.matchIndex[from] = Math.max(this.matchIndex[from]!, index)
      this.nextIndex[from] = this.matchIndex[from] + 1
      this.commitSaved()
    } else if (index === this.nextIndex[from]! - 1) {
      this.nextIndex[from] = index
      this.sendEntries(from)
    }
  }

  // ---- Committing (sections 5.3 and 5.4.2)

  commitSaved() {
    for (let index = this.log.length; index > this.commitIndex; index -= 1) {
      if (this.mayCommit(index)) return this.commit(index)
    }
  }

  // Whether the leader may commit this entry, and with it all before it.
  mayCommit(index: number) {
    return this.termAt(index) === this.term && this.isOnMajority(index)
  }

  // Whether the leader knows that a majority has saved this entry of its log.
  isOnMajority(index: number) {
    const others = this.node.peers.filter((peer) => this.matchIndex[peer]! >= index)
    return this.isMajority(others.length + 1)
  }

  commit(index: number) {
    this.commitIndex = Math.max(this.commitIndex, index)
    while (this.applied < this.commitIndex) {
      const { id, op, key, value } = this.log[this.applied]!.command
      this.applied += 1
      const before = this.data.get(key) ?? ''
      if (op === 'put') this.data.set(key, value!)
      if (op === 'append') this.data.set(key, before + value)
      if (this.waiting.delete(id)) this.node.reply(id, before)
    }
  }

  // ---- Helpers

  save() {
    this.node.save({ term: this.term, votedFor: this.votedFor, log: this.log })
  }

  // 0 for index 0, which comes before the first entry. Undefined after the last entry.
  termAt(index: number) {
    return index === 0 ? 0 : this.log[index - 1]?.term
  }

  // Whether `count` nodes are more than half of all.
  isMajority(count: number) {
    return count > (this.node.peers.length + 1) / 2
  }
}
