import type { EngineJob } from '#database/model/raw-engine-work'
import type { RawEngine } from '#database/raw-engines/raw-engine'

/** A flush or compaction of a node's raw engine that has ended. */
export interface EngineJobReport {
  readonly kind: 'engine-job'
  readonly job: EngineJob
  readonly isByUser: boolean
}

/** Reports the flushes and compactions of a raw engine, and tells a user's from those of the node and the engine. */
export class EngineJobReporter {
  #userCallCount = 0
  /** Ends the reports. */
  readonly stop: () => void

  constructor(rawEngine: RawEngine, report: (event: EngineJobReport) => void) {
    this.stop = rawEngine.onJob((job) => {
      // The engine does not say who has caused a move.
      const isByUser = this.#userCallCount > 0 && (job.isManual || job.kind === 'move')
      report({ kind: 'engine-job', job, isByUser })
    })
  }

  /** Runs a flush or compaction that a user has asked for. */
  async forUser(work: () => Promise<void>): Promise<void> {
    this.#userCallCount += 1
    try {
      await work()
    } finally {
      this.#userCallCount -= 1
    }
  }
}
