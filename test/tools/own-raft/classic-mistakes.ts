import type { CodeChange } from './template'

const saveVote = '    if (granted) this.save()\n'
const sendVote = "    this.node.send(from, { type: 'vote', term: this.term, granted })\n"
const refuse = "    if (this.role !== 'leader') return this.node.refuse(command.id, this.leader)\n"

/** The mistakes that people make most often when they write Raft, as changes of the template. */
export const classicMistakes = {
  'answers a vote before it is saved': [[saveVote + sendVote, sendVote + saveVote]],
  'never saves its vote': [['votedFor: this.votedFor, ', '']],
  'commits entries of an older term by counting': [['this.termAt(index) === this.term && ', '']],
  'truncates its log on every append': [
    ['    for (const [offset, entry] of', '    this.log.length = prevIndex\n    for (const [offset, entry] of'],
    ['if (ok && entries.length > 0) this.save()', 'if (ok) this.save()'],
  ],
  'votes without comparing logs': [[' && this.isUpToDate(lastIndex, lastTerm)', '']],
  'resets its timer on every message and request': [
    [
      '    this.checkTerm(message.term)\n',
      "    this.checkTerm(message.term)\n    if (this.role !== 'leader') this.waitForLeader()\n",
    ],
    [refuse, `    if (this.role !== 'leader') this.waitForLeader()\n${refuse}`],
  ],
  'applies twice after a restart': [
    ['this.data = new Map()', 'this.data = new Map(node.saved.data)'],
    [
      '      if (this.waiting.delete(id))',
      '      this.node.save({ data: [...this.data] })\n      if (this.waiting.delete(id))',
    ],
  ],
  'a deposed leader answers reads': [
    [
      refuse,
      `${refuse}    if (command.op === 'get' && this.termAt(this.commitIndex) === this.term)
      return this.node.reply(command.id, this.data.get(command.key) ?? '')\n`,
    ],
  ],
  'takes the end of its log as matchIndex when the answer arrives': [
    ['Math.max(this.matchIndex[from], index)', 'this.log.length'],
  ],
  'votes twice in one term': [['term === this.term && free && ', 'term === this.term && ']],
  'retries with the same nextIndex for ever': [['      this.nextIndex[from] = index\n', '']],
  'counts votes of an older term': [["'candidate' || term !== this.term || ", "'candidate' || "]],
} as const satisfies Readonly<Record<string, readonly CodeChange[]>>
