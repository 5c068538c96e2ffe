import type { CodeChange } from './template'

const keepFittingEntries =
  '      this.log = this.hasEntry(snapshot.index, snapshot.term) ? this.entriesAfter(snapshot.index) : []\n'
const ifSnapshotIsNew = '    if (snapshot.index > this.commitIndex) {\n'
const confirmSnapshot = "    this.node.send(from, { type: 'entries-answer', term, ok: true, index: snapshot.index })\n"
const checkPrevious = '    if (!this.hasEntry(prevIndex, prevTerm)) return false\n'
const becomeLeader = "    this.role = 'leader'\n"

/**
 * Mistakes about snapshots from public bug reports, as changes to `my-raft-snapshots.mjs`. They were written without a look
 * at the checks or the search. Each comment names the report, and says what harm the mistake does in the template.
 */
export const snapshotMistakes = {
  // https://github.com/databendlabs/openraft/pull/543
  // The data goes back, but `applied` does not. As a leader, the node later answers without the writes in between.
  'loads the data of a late snapshot': [
    [confirmSnapshot, `    this.data = new Map(snapshot.data)\n${confirmSnapshot}`],
  ],
  // https://github.com/etcd-io/etcd/pull/1837
  // The follower's confirmation of a later entry is still in flight. The leader commits that entry, and alone has it.
  'drops matching entries after an installed snapshot': [[keepFittingEntries, '      this.log = []\n']],
  // https://github.com/hashicorp/raft/pull/704
  // The follower rejects all entries that follow the snapshot. If the majority needs it, nothing is committed any more.
  'keeps conflicting entries at and after the end of an installed snapshot': [
    [
      `${keepFittingEntries}      this.snapshot = snapshot\n`,
      `      const ownTerm = this.termAt(snapshot.index) ?? snapshot.term
      this.log = this.entriesAfter(snapshot.index)
      this.snapshot = { ...snapshot, term: ownTerm }\n`,
    ],
  ],
  // https://github.com/RedisLabs/raft/issues/49, item 2
  // A former leader with many uncommitted entries stays behind. If the majority needs it, nothing is committed any more.
  'ignores a snapshot that is shorter than its log': [
    [
      ifSnapshotIsNew,
      `    if (snapshot.index > this.commitIndex && snapshot.index < this.lastIndex()) return\n${ifSnapshotIsNew}`,
    ],
  ],
  // https://github.com/atomix/atomix/pull/417, first item
  // The follower applies later entries to its old data. As a leader, it answers without the writes that it has skipped.
  'installs a snapshot without loading its data': [['      this.data = new Map(snapshot.data)\n', '']],
  // https://github.com/eBay/NuRaft/pull/668
  // A node whose log is all in its snapshot votes for a candidate that lacks committed entries.
  'takes 0 as its last term when it votes with an empty log': [
    ['const ownTerm = this.termAt(this.lastIndex())', 'const ownTerm = this.log.at(-1)?.term ?? 0'],
  ],
  // https://github.com/deventlab/d-engine/issues/418
  // The data already has the entry that stays in the log. A node that starts from this snapshot appends twice.
  'labels a snapshot with an earlier index, to keep an entry in the log': [
    [
      '{ index: this.applied, term: this.termAt(this.applied),',
      '{ index: this.applied - 1, term: this.termAt(this.applied - 1),',
    ],
  ],
  // https://github.com/etcd-io/etcd/pull/12691
  // After a power cut in between, the shortened log follows the old snapshot: committed entries are gone, and others move.
  'saves the shortened log before the snapshot': [
    [
      '    this.snapshot = snapshot\n    this.save()\n',
      '    this.snapshot = snapshot\n    this.node.save({ log: this.log })\n    this.node.save({ snapshot })\n',
    ],
  ],
  // https://github.com/willemt/raft/pull/118, item 1
  // A repeated message with the first entries puts them into the log again, in the place of later ones.
  'takes index 0 for the beginning of its shortened log': [
    [
      checkPrevious,
      '    if (prevIndex === 0) prevIndex = this.snapshot.index\n    else if (!this.hasEntry(prevIndex, prevTerm)) return false\n',
    ],
  ],
  // https://github.com/atomix/atomix/pull/1070
  // A former leader keeps its own uncommitted entries up to the end of the new leader's snapshot, and commits them.
  'does not compare the term of the last entry in the snapshot of the leader': [
    ['prevTerm: this.termAt(prevIndex),', 'prevTerm: prevIndex === this.snapshot.index ? 0 : this.termAt(prevIndex),'],
    [
      checkPrevious,
      '    if (prevTerm === 0 ? prevIndex > this.lastIndex() : !this.hasEntry(prevIndex, prevTerm)) return false\n',
    ],
  ],
  // https://github.com/scylladb/scylladb/issues/9552
  // A follower whose snapshot is ahead of the leader's accepts nothing. If the majority needs it, nothing is committed any more.
  'rejects entries that begin inside its snapshot': [
    [checkPrevious, '    if (this.termAt(prevIndex) !== prevTerm) return false\n'],
  ],
  // https://github.com/dgraph-io/dgraph/pull/2707
  // If the snapshot is lost, the follower gets only heartbeats, and stays behind for as long as this node leads.
  'sends a snapshot only once, and waits for the answer': [
    [becomeLeader, `${becomeLeader}    this.sentSnapshot = {}\n`],
    [
      '  sendSnapshot(peer) {\n',
      `  sendSnapshot(peer) {
    if (this.sentSnapshot[peer] > this.matchIndex[peer]) {
      return this.node.send(peer, { type: 'entries', term: this.term, prevIndex: 0, prevTerm: 0, entries: [], commitIndex: 0 })
    }
    this.sentSnapshot[peer] = this.snapshot.index\n`,
    ],
  ],
} as const satisfies Readonly<Record<string, readonly CodeChange[]>>
