import type { Entry } from '#database/raft/core/model/entry'
import type { LogUpdate } from '#database/raft/log/raft-log-store'
import { text } from '#locales/tools/lab-text'
import type { GroupRecord } from '../group-record'
import type { NodeRecord } from '../node-record'
import { isSameEntry } from '../same-entry'
import type { GroupChecker } from './group-checker'

interface KnownEntry {
  readonly entry: Entry
  readonly previousTerm: number
}

/**
 * Checks that logs with the same (index, term) are identical up to that entry (Raft paper, section 5.3). By induction,
 * comparing each entry and the term before it is enough.
 */
export class LogMatching implements GroupChecker {
  readonly name = 'log-matching'
  readonly #group: GroupRecord
  readonly #entriesByIndex: Array<KnownEntry[] | undefined> = []

  constructor(group: GroupRecord) {
    this.#group = group
  }

  readonly logAppended = (node: NodeRecord, { entries }: LogUpdate): void => {
    if (entries !== undefined) this.#checkEntries(node, entries)
  }

  /** Checks that a restarted node reads back the entries that it wrote. */
  readonly nodeRecovers = (node: NodeRecord): void => {
    const { log } = node
    if (log === undefined) return
    const entries = log.cachedEntries(log.firstIndex, log.lastIndex + 1, Number.POSITIVE_INFINITY)
    if (entries !== undefined) this.#checkEntries(node, entries)
  }

  #checkEntries(node: NodeRecord, entries: readonly Entry[]): void {
    const firstEntry = entries[0]
    if (firstEntry === undefined) return
    let previousTerm = node.termAt(firstEntry.index - 1) ?? 0
    for (const entry of entries) {
      this.#checkEntry(node, entry, previousTerm)
      previousTerm = entry.term
    }
  }

  #checkEntry(node: NodeRecord, entry: Entry, previousTerm: number): void {
    const entriesAtIndex = (this.#entriesByIndex[entry.index] ??= [])
    const knownEntry = entriesAtIndex.find((other) => other.entry.term === entry.term)
    if (knownEntry === undefined) {
      entriesAtIndex.push({ entry, previousTerm })
      return
    }
    const place = { node: text.node(node.id), index: entry.index, term: entry.term }
    if (!isSameEntry(knownEntry.entry, entry)) {
      this.#group.report(this.name, node.id, text('violations.differentEntry', place))
    } else if (knownEntry.previousTerm !== previousTerm) {
      this.#group.report(
        this.name,
        node.id,
        text('violations.differentPrevious', { ...place, previous: previousTerm, known: knownEntry.previousTerm }),
      )
    }
  }
}
