import { lowerBound } from '../../../base/collections'
import { lastShownIndex, shownTermAt } from '../common/shown-entries'
import { text } from '../../../words/tools/text'
import type { ShownEntry, ShownState } from '../node-interface'
import type { RaftRecording } from '../story/raft-recording'
import { ShownWatch } from '../checks/shown-watch'

// In a log, each node shows its state when it likes, by its own clock. A leader may show a commit before the follower shows the
// entry. So this file checks only what does not depend on the order of lines of different nodes.

/** How late a node may show an entry that it has saved. */
const LATE_MS = 1_000

type Violation = NonNullable<RaftRecording['violation']>

interface Commit {
  readonly node: string
  readonly index: number
  readonly entryTerm: number
  /** The node's term. The entry was committed in this term at the latest. */
  readonly term: number | undefined
  readonly ms: number
  readonly at: number
}

interface NodeHistory {
  last: ShownState
  /** The log from before a restart, as long as the node has not shown its log since. */
  staleLog: readonly ShownEntry[] | undefined
  /** The times of all the node's shows, since the first that had a log. */
  readonly timesMs: number[]
  /** When the node first showed each entry, by index and term. */
  readonly entriesMs: Map<string, number>
  /** The times at which the node's snapshot first reached further than all before. */
  readonly snapshots: Array<{ readonly index: number; readonly ms: number }>
}

const entryName = (index: number, term: number) => `${String(index)} ${String(term)}`

/** Checks the rules of Raft on what the nodes of a log show. */
export class LogWatch {
  readonly #watch: ShownWatch
  readonly #nodes: ReadonlyMap<string, NodeHistory>
  readonly #commits: Commit[] = []
  readonly #elections: Array<{
    readonly node: string
    readonly term: number
    readonly show: ShownState
    readonly at: number
  }> = []
  #first: Violation | undefined
  #at = 0

  constructor(names: readonly string[]) {
    const ignored = [
      'committed-on-quorum',
      'committed-in-own-term',
      'committed-entry-lost',
      'leader-completeness',
    ] as const
    this.#watch = new ShownWatch(names, ignored, (violation) => {
      if (!ignored.some((check) => check === violation.check)) this.#first ??= { ...violation, at: this.#at }
    })
    this.#nodes = new Map(
      names.map((name) => [name, { last: {}, staleLog: undefined, timesMs: [], entriesMs: new Map(), snapshots: [] }]),
    )
  }

  /** @param log the one that it has shown last */
  restarted(name: string, log: ShownState['log']): void {
    const node = this.#node(name)
    this.#watch.stopped(name)
    node.staleLog = log
    node.last = {}
  }

  sent(name: string, to: string, at: number): void {
    this.#at = at
    if (this.#first === undefined) this.#watch.sent(name, to)
  }

  /** @param state whose `log` is another list whenever a line has one */
  observe(name: string, state: ShownState, ms: number, at: number): void {
    this.#at = at
    const node = this.#node(name)
    const { last } = node
    const { role, term, votedFor, commitIndex = 0 } = state
    const log = state.log === node.staleLog ? undefined : state.log
    const snapshot = log && state.snapshot
    const committed = Math.min(commitIndex, lastShownIndex({ snapshot, log }))
    // A log need not have `start` and `stop`. And a restart may lose entries that were not saved yet.
    const hasRestarted = (term ?? 0) < (last.term ?? 0) || commitIndex < (last.commitIndex ?? 0) || (log && !last.log)
    if (hasRestarted) this.#watch.stopped(name)
    node.last = { role, term, votedFor, snapshot, log, commitIndex } as ShownState
    if (this.#first === undefined) this.#watch.observe(name, { ...node.last, commitIndex: committed }, log === last.log)
    if (log === undefined) return
    node.timesMs.push(ms)
    if (log !== last.log) this.#noteEntries(node, last, ms)
    const entryTerm = shownTermAt(state, committed)
    const isNew = committed > Math.min(last.commitIndex ?? 0, lastShownIndex(last))
    if (entryTerm !== undefined && isNew) this.#commits.push({ node: name, index: committed, entryTerm, term, ms, at })
    const isElected = role === 'leader' && (last.role !== role || last.term !== term)
    if (isElected && term !== undefined) this.#elections.push({ node: name, term, show: state, at })
  }

  /** Call it after the last event. @param slackMs by which clocks may differ */
  violations(slackMs: number): readonly Violation[] {
    return [this.#first, this.#findIncompleteLeader(), this.#findLonelyCommit(slackMs)].filter(
      (each) => each !== undefined,
    )
  }

  #noteEntries({ last, entriesMs, snapshots }: NodeHistory, before: ShownState, ms: number): void {
    const start = last.snapshot?.index ?? 0
    if (start > (snapshots.at(-1)?.index ?? 0)) snapshots.push({ index: start, ms })
    for (const [place, { term }] of (last.log ?? []).entries()) {
      const index = start + place + 1
      if (shownTermAt(before, index) !== term && !entriesMs.has(entryName(index, term)))
        entriesMs.set(entryName(index, term), ms)
    }
  }

  /** Terms order commits and elections, so clocks do not matter. Raft paper, section 5.4. */
  #findIncompleteLeader(): Violation | undefined {
    const termOf = ({ term }: Commit) => term ?? Infinity
    const commits = this.#commits
      .filter(({ term }) => term !== undefined)
      .sort((one, other) => termOf(one) - termOf(other))
    const highest: Commit[] = []
    for (const commit of commits) {
      const before = highest.at(-1) ?? commit
      highest.push(commit.index > before.index ? commit : before)
    }
    for (const { node, term, show, at } of this.#elections) {
      const commit = highest[lowerBound(commits, (each) => termOf(each) < term) - 1]
      if (commit === undefined || commit.index < (show.snapshot?.index ?? 0)) continue
      if (shownTermAt(show, commit.index) === commit.entryTerm) continue
      const said = text('ownRaft.broken.leadsWithout', {
        node,
        leads: term,
        index: commit.index,
        term: commit.entryTerm,
      })
      return { check: 'leader-completeness', text: said, at: Math.max(at, commit.at) }
    }
    return undefined
  }

  /** A node lacks an entry for certain only if it shows its state much later, and has still never shown the entry. */
  #findLonelyCommit(slackMs: number): Violation | undefined {
    for (const { node, index, entryTerm, ms, at } of this.#commits) {
      const lacking = [...this.#nodes].filter(([, { timesMs, entriesMs, snapshots }]) => {
        const laterMs = timesMs[lowerBound(timesMs, (each) => each < ms + LATE_MS + slackMs)]
        // One that comes later may be a new member.
        const wasThere = (timesMs[0] ?? Infinity) <= ms
        const inSnapshotMs = snapshots[lowerBound(snapshots, (each) => each.index < index)]?.ms ?? Infinity
        const inLogMs = entriesMs.get(entryName(index, entryTerm)) ?? Infinity
        return wasThere && laterMs !== undefined && Math.min(inLogMs, inSnapshotMs) > laterMs
      })
      if (lacking.length < this.#nodes.size / 2) continue
      const said = text('raftLog.notOnMajority', { node, index, lacking: lacking.map(([name]) => name).join(', ') })
      return { check: 'committed-on-quorum', text: said, at }
    }
    return undefined
  }

  #node(name: string): NodeHistory {
    return this.#nodes.get(name) as NodeHistory
  }
}
