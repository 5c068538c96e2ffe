import type { CodeChange } from './template'

const saveInstalled = '      this.applied = snapshot.index\n      this.save()\n'

/**
 * Mistakes around the installation of a snapshot, as changes to `my-raft-snapshots.mjs`. Unlike those of
 * `snapshot-mistakes.ts`, they were written together with the scenes that find them.
 */
export const installationMistakes = {
  'saves its own snapshots, but not an installed one': [
    ['votedFor: this.votedFor, snapshot: this.snapshot, log', 'votedFor: this.votedFor, log'],
    [
      '    this.snapshot = snapshot\n    this.save()\n',
      '    this.snapshot = snapshot\n    this.node.save({ snapshot, log: this.log })\n',
    ],
  ],
  'saves the log and an installed snapshot in two steps': [
    [
      saveInstalled,
      '      this.applied = snapshot.index\n      this.node.save({ log: this.log })\n      this.node.save({ snapshot })\n',
    ],
  ],
  'keeps conflicting entries after an installed snapshot': [
    [
      'this.hasEntry(snapshot.index, snapshot.term) ? this.entriesAfter(snapshot.index) : []',
      'this.entriesAfter(snapshot.index)',
    ],
  ],
  'installs a snapshot that is older than its own': [['if (snapshot.index > this.commitIndex) {', 'if (true) {']],
  'leaves a key out of its snapshot': [['data: [...this.data] }', 'data: [...this.data].slice(0, 1) }']],
} as const satisfies Readonly<Record<string, readonly CodeChange[]>>
