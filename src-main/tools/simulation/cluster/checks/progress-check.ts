// A run that repairs every fault before it checks progress cannot notice a cluster that waits for the repair. So this
// check lets faults last, as TigerBeetle's liveness mode does. It has two steps:
//
// 1. All faults last, even if they take a majority. If clients cannot write, `doctor` must say why.
// 2. As few nodes as possible are repaired, so that each Raft group has a healthy majority. Clients must write again.

import { SandboxError } from '#base/errors/sandbox-error'
import type { NodeId } from '#database/raft/core/model/node-id'
import { text } from '#locales/tools/lab-text'
import type { RunParts } from '../run-parts'
import { timeLimitsOf } from '../time-limits'
import { DoctorCheck } from './doctor-check'

/** The pause after a first write. Until it ends, that write may have succeeded with timestamps from before the fault. */
const RESERVES_LAST_MS = 6_000
const RETRY_PAUSE_MS = 1_000

interface FailedWrite {
  /** The key, as `TABLE/KEY`. */
  readonly path: string
  readonly error: SandboxError
}

/** Checks that clients write while faults last, and what `doctor` says meanwhile. */
export class ProgressCheck {
  readonly #parts: RunParts
  #writeCount = 0

  constructor(parts: RunParts) {
    this.#parts = parts
  }

  /** Takes both steps, and reports a violation to the monitor. */
  async run(): Promise<void> {
    const { cluster, monitor, runner, workload, nodeSettings } = this.#parts
    const { outageMs, progressMs } = timeLimitsOf(nodeSettings)
    runner.endPassingFaults()
    const [blocked] = await this.#writeEverywhere(outageMs)
    const doctor = await DoctorCheck.ask(this.#parts)
    doctor.checkAdvice()
    if (blocked === undefined) return
    const lastingError = await this.#write(blocked.path)
    if (lastingError !== undefined) doctor.checkOutage(blocked.path, lastingError, outageMs)

    const { clock } = cluster.env
    await clock.sleep(Math.max(0, workload.transactions.holdsLocksUntilMs - clock.monotonicMs()))
    const outsiders = this.#chooseOutsiders()
    await runner.repair(outsiders)
    const [failed] = await this.#writeEverywhere(progressMs)
    // A move may have put a replica on a faulty store meanwhile.
    if (failed === undefined || !monitor.hasMajoritiesWithout(outsiders)) return
    const faulty = cluster.host.nodes().filter(({ nodeId }) => outsiders.has(nodeId))
    const description = text(faulty.length === 0 ? 'violations.noProgress' : 'violations.noProgressWithout', {
      key: failed.path,
      seconds: progressMs / 1000,
      nodes: faulty.map(({ name }) => name).join(', '),
      reason: failed.error.fullText,
    })
    monitor.report('progress', description, 0, workload.regionIdOf(failed.path))
  }

  /** Returns the nodes that keep their faults. Each group has a healthy majority without them. */
  #chooseOutsiders(): ReadonlySet<NodeId> {
    const { monitor, runner } = this.#parts
    const outsiders = new Set<NodeId>()
    for (const nodeId of runner.faultyNodes()) {
      if (monitor.hasMajoritiesWithout(new Set([...outsiders, nodeId]))) outsiders.add(nodeId)
    }
    return outsiders
  }

  /** Writes to each region until that succeeds or the time is up, and returns the writes that kept failing. */
  async #writeEverywhere(limitMs: number): Promise<readonly FailedWrite[]> {
    const { cluster, workload } = this.#parts
    const { clock } = cluster.env
    const writeUntilDone = async (path: string): Promise<FailedWrite[]> => {
      const [firstError] = await Promise.all([this.#write(path), clock.sleep(RESERVES_LAST_MS)])
      const endMs = clock.monotonicMs() + limitMs - (firstError === undefined ? 0 : RESERVES_LAST_MS)
      for (;;) {
        const error = await this.#write(path)
        if (error === undefined) return []
        if (clock.monotonicMs() >= endMs) return [{ path, error }]
        await clock.sleep(RETRY_PAUSE_MS)
      }
    }
    return (await Promise.all(workload.onePathPerRegion().map(writeUntilDone))).flat()
  }

  /** Writes a new value, and returns the error if that fails. */
  async #write(path: string): Promise<SandboxError | undefined> {
    const result = await this.#parts.workload.writeAndRead(path, `probe${++this.#writeCount}`)
    return SandboxError.is(result) ? result : undefined
  }
}
