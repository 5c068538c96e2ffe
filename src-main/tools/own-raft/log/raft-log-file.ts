import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/tools/text'
import type { PackedRaftLog } from './pack-raft-log'
import { packedRaftLogOf } from './pack-raft-log'
import type { LoggedRun } from './split-raft-log'
import { splitRaftLog } from './split-raft-log'

/** One run of a log, for the page. */
export interface ShownLogRun {
  /** The names of all runs in the file. */
  readonly tests: readonly string[]
  /** The number of this run, from 1. */
  readonly test: number
  /** A PackedRaftLog as JSON, which is many times faster than the API's own format. */
  readonly log: string
}

/** These limit the search for a run that breaks a rule, because it blocks the clusters. */
const MOST_CHECKED_RUNS = 30
const MOST_CHECKED_EVENTS = 200_000

/** A log that is open in the Lab. Its constructor and methods throw SandboxError RUN_FILE_INVALID with the line. */
export class RaftLogFile {
  readonly #runs: readonly LoggedRun[]
  readonly #preferred: ShownLogRun

  constructor(logText: string) {
    this.#runs = splitRaftLog(logText)
    this.#preferred = this.#firstBroken()
  }

  /**
   * Returns one of its runs.
   *
   * @param test counts from 1. The default is the first run that breaks a rule, or else run 1
   * @throws SandboxError LINK_INVALID if there is no such run
   */
  read(test = this.#preferred.test): ShownLogRun {
    return test === this.#preferred.test ? this.#preferred : this.#shown(test, this.#pack(test))
  }

  #firstBroken(): ShownLogRun {
    const first = this.#pack(1)
    if (first.recording.violation !== undefined) return this.#shown(1, first)
    const last = Math.min(this.#runs.length, MOST_CHECKED_RUNS)
    let { events } = first
    for (let test = 2; test <= last && events < MOST_CHECKED_EVENTS; test += 1) {
      const log = this.#pack(test)
      if (log.recording.violation !== undefined) return this.#shown(test, log)
      events += log.events
    }
    return this.#shown(1, first)
  }

  #pack(test: number): PackedRaftLog {
    const run = this.#runs[test - 1]
    if (run !== undefined) return packedRaftLogOf(run.text, run)
    throw new SandboxError('LINK_INVALID', text('raftLog.closed'), { advice: text('raftLog.openAgain') })
  }

  #shown(test: number, log: PackedRaftLog): ShownLogRun {
    return { tests: this.#runs.map(({ name }) => name), test, log: JSON.stringify(log) }
  }
}
