import type { CodeChange } from './template'

const checkTerm = '    this.checkTerm(message.term)\n'
const refuse = "    if (this.role !== 'leader') return this.node.refuse(command.id, this.leader)\n"
const becomeLeader = "    this.role = 'leader'\n"
const setLeader = '    this.leader = leader\n'
const lastField = '    this.data = new Map()\n'
const helpers = '  // ---- Helpers\n'
const sendEntries = 'prevTerm: this.termAt(prevIndex), entries, commitIndex })\n'
const answer = "{ type: 'entries-answer', term, ok, index }"
const onAnswer = '  entriesAnswer(from, { term, ok, index }) {\n'
const stepBack = '    } else if (index === this.nextIndex[from] - 1) {\n      this.nextIndex[from] = index\n'

/** Adds pre-vote. `handlers` has the methods `askPreVote` and `preVote`, and with them the mistake. */
function withPreVote(handlers: string): readonly CodeChange[] {
  return [
    [lastField, `${lastField}    this.preVotes = null\n`],
    ["if (name === 'election') this.campaign()", "if (name === 'election') this.preCampaign()"],
    [
      checkTerm,
      `    if (message.type === 'ask-pre-vote') return this.askPreVote(from, message)
    if (message.type === 'pre-vote') return this.preVote(from, message)\n${checkTerm}`,
    ],
    ['    this.term += 1\n', '    this.preVotes = null\n    this.term += 1\n'],
    [becomeLeader, `${becomeLeader}    this.preVotes = null\n`],
    [setLeader, `${setLeader}    this.preVotes = null\n`],
    [
      helpers,
      `  preCampaign() {
    this.leader = null
    this.preVotes = new Set([this.node.name])
    const lastIndex = this.log.length
    for (const peer of this.node.peers) {
      this.node.send(peer, { type: 'ask-pre-vote', term: this.term + 1, lastIndex, lastTerm: this.termAt(lastIndex) })
    }
    this.waitForLeader()
  }

  countPreVote(from) {
    if (this.preVotes === null) return
    this.preVotes.add(from)
    if (this.isMajority(this.preVotes.size)) this.campaign()
  }

${handlers}

${helpers}`,
    ],
  ]
}

/** Mistakes from public bug reports about real implementations of Raft, as changes of the template. */
export const reportedMistakes = {
  // camunda/camunda issue 5356: learning who leads cleared the vote of the same term.
  'forgets its vote when it hears from the leader': [[setLeader, `${setLeader}    this.votedFor = null\n`]],
  // xnnyygn/xraft issue 27: the candidate counted answers, not voters.
  'counts the same vote twice': [
    ['this.votes = new Set([this.node.name])', 'this.votes = 1'],
    ['this.votes = new Set() //', 'this.votes = 0 //'],
    ['this.votes.add(from)', 'this.votes += 1'],
    ['this.votes.size', 'this.votes'],
  ],
  // hashicorp/raft issue 94: the lengths of the logs were compared even when their last terms differed.
  'refuses its vote to a newer but shorter log': [
    [
      'lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.log.length)',
      'lastTerm >= ownTerm && lastIndex >= this.log.length',
    ],
  ],
  // ktoso/akka-raft issue 31: a candidate had no timer running for another election.
  'does not campaign again after a split vote': [
    ['this.termAt(lastIndex) })\n    }\n    this.waitForLeader()\n', 'this.termAt(lastIndex) })\n    }\n'],
  ],
  // willemt/raft pull request 47: a new term and the cleared vote must reach the disk together.
  'saves the cleared vote and the new term in two steps': [
    [
      '    this.votedFor = null\n    this.save()\n',
      '    this.votedFor = null\n    this.node.save({ votedFor: null })\n    this.node.save({ term })\n',
    ],
  ],
  // vesoft-inc/nebula issue 685: elections went by one term, and the copying of the log by another, older one.
  'takes entries from the old leader until it hears from a new one': [
    [lastField, `${lastField}    this.leaderTerm = this.term\n`],
    [becomeLeader, `${becomeLeader}    this.leaderTerm = this.term\n`],
    ['if (term < this.term) return this.node.send', 'if (term < this.leaderTerm) return this.node.send'],
    ['    this.follow(from)\n', '    this.leaderTerm = term\n    this.follow(from)\n'],
  ],
  // canonical/raft issue 196: a pre-vote carries the term of the coming election, so a late one passed for a vote.
  'counts a late pre-vote as a vote': withPreVote(`  askPreVote(from, { term, lastIndex, lastTerm }) {
    const granted = term > this.term && this.isUpToDate(lastIndex, lastTerm)
    this.node.send(from, { type: 'pre-vote', term: granted ? term : this.term, granted })
  }

  preVote(from, { term, granted }) {
    if (!granted) return this.checkTerm(term)
    if (term === this.term + 1) return this.countPreVote(from)
    this.vote(from, { term, granted })
  }`),
  // etcd-io/etcd issue 8243: a node with an old term never learned the new one, and all that it sent was dropped.
  'ignores pre-vote messages from a node with an older term':
    withPreVote(`  askPreVote(from, { term, lastIndex, lastTerm }) {
    if (term < this.term) return
    const granted = term > this.term && this.isUpToDate(lastIndex, lastTerm)
    this.node.send(from, { type: 'pre-vote', term: this.term, granted })
  }

  preVote(from, { term, granted }) {
    if (term < this.term) return
    this.checkTerm(term)
    if (granted) this.countPreVote(from)
  }`),
  // atomix/copycat issue 265: an empty heartbeat made a follower commit an entry left over from an older term.
  'commits its own leftover entries on an empty heartbeat': [
    ["if (name === 'heartbeat') this.sendToAll()", "if (name === 'heartbeat') this.sendToAll(true)"],
    [
      '  sendToAll() {\n    for (const peer of this.node.peers) this.sendEntries(peer)\n',
      '  sendToAll(empty = false) {\n    for (const peer of this.node.peers) this.sendEntries(peer, empty)\n',
    ],
    ['  sendEntries(peer) {\n', '  sendEntries(peer, empty = false) {\n'],
    ['const entries = this.log.slice(prevIndex)', 'const entries = empty ? [] : this.log.slice(prevIndex)'],
    [
      '      this.commitSaved()\n',
      '      this.commitSaved()\n      if (this.nextIndex[from] <= this.log.length) this.sendEntries(from)\n',
    ],
    ['Math.min(commitIndex, index)', 'Math.min(commitIndex, this.log.length)'],
  ],
  // etcd-io/etcd pull request 1367: a follower confirmed more than the message had covered.
  'confirms its whole log instead of what the leader sent': [
    [answer, "{ type: 'entries-answer', term, ok, index: ok ? this.log.length : index }"],
  ],
  // camunda/camunda issue 4160: followers flushed on commit, not before their answer.
  'a follower saves entries only when they are committed': [
    ['    if (ok && entries.length > 0) this.save()\n', ''],
    [
      '    if (ok) this.commit(',
      '    if (ok && Math.min(commitIndex, index) > this.commitIndex) this.save()\n    if (ok) this.commit(',
    ],
  ],
  // atomix/copycat issue 29: matchIndex survived from an earlier time as leader.
  'keeps matchIndex from its last time as leader': [['this.matchIndex[peer] = 0', 'this.matchIndex[peer] ??= 0']],
  // microsoft/CCF issue 5325: the follower's guess at where the logs agree was kept in matchIndex.
  'takes the hint in a rejection as matchIndex': [
    [sendEntries, `${sendEntries}    this.nextIndex[peer] = this.log.length + 1\n`],
    ['prevIndex + entries.length : prevIndex', 'prevIndex + entries.length : Math.min(prevIndex - 1, this.log.length)'],
    [
      stepBack,
      `    } else if (index !== undefined) {
      this.matchIndex[from] = index
      this.nextIndex[from] = index + 1\n`,
    ],
  ],
  // andreev-io/little-raft pull request 23: a re-elected leader panicked on a rejection that named no mismatch.
  'expects a hint in the rejection of a message from its earlier term': [
    [
      answer,
      "{ type: 'entries-answer', term, ok, index, mismatch: ok ? null : { index: Math.min(prevIndex, this.log.length + 1) } }",
    ],
    [onAnswer, '  entriesAnswer(from, { term, ok, index, mismatch }) {\n'],
    [
      stepBack,
      `    } else if (mismatch.index < this.nextIndex[from]) {
      this.nextIndex[from] = Math.max(mismatch.index, this.matchIndex[from] + 1)\n`,
    ],
  ],
  // etcd-io/etcd issue 7331: ReadIndex trusted a new leader's commit index before it had committed in its own term.
  'a new leader answers reads before it has committed an entry': [
    [lastField, `${lastField}    this.round = 0\n    this.reads = []\n`],
    [
      refuse,
      `${refuse}    if (command.op === 'get') {
      this.round += 1
      this.reads.push({ command, round: this.round, confirmed: new Set([this.node.name]) })
      return this.sendToAll()
    }\n`,
    ],
    [
      setLeader,
      `${setLeader}    for (const { command } of this.reads.splice(0)) this.node.refuse(command.id, leader)\n`,
    ],
    [sendEntries, 'prevTerm: this.termAt(prevIndex), entries, commitIndex, round: this.round })\n'],
    ['prevTerm, entries, commitIndex }) {', 'prevTerm, entries, commitIndex, round }) {'],
    [answer, "{ type: 'entries-answer', term, ok, index, round }"],
    [onAnswer, '  entriesAnswer(from, { term, ok, index, round }) {\n'],
    [
      '      this.sendEntries(from)\n    }\n',
      '      this.sendEntries(from)\n    }\n    this.confirmReads(from, round)\n',
    ],
    [
      helpers,
      `  confirmReads(from, round) {
    for (const read of this.reads) if (round >= read.round) read.confirmed.add(from)
    while (this.reads.length > 0 && this.isMajority(this.reads[0].confirmed.size)) {
      const { id, key } = this.reads.shift().command
      this.node.reply(id, this.data.get(key) ?? '')
    }
  }

${helpers}`,
    ],
  ],
} as const satisfies Readonly<Record<string, readonly CodeChange[]>>
