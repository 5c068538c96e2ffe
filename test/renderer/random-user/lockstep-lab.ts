import { setImmediate as nextTask } from 'node:timers/promises'
import { deflateSync, gunzipSync, gzipSync, inflateSync } from 'node:zlib'
import { SandboxError } from '#base/errors/sandbox-error'
import { LabRun } from '#tools/lab/lab-run'
import type { StartLabThread } from '#tools/lab/lab-thread'
import { ReplayQueue } from '#tools/lab/replay-queue'
import { serveLab } from '#tools/lab/serve-lab'
import { BranchWatch } from '../claims/lab/branch-watch'
import type { TrueBranch } from '../claims/lab/true-branch'

/** The run that was opened last in this process, with the truth of each recorded branch. */
let latest: { readonly run: LabRun; readonly runText: string; readonly branches: TrueBranch[] } | undefined

const isRecording = () => latest?.run.view.branches.some(({ state }) => state === 'running') === true

BranchWatch.install()
const open = LabRun.open.bind(LabRun)
LabRun.open = (runText) => {
  const run = open(runText)
  const branches: TrueBranch[] = []
  run.onChange((view) => {
    for (const { name, parent, fromEvent, state } of view.branches) {
      if (state === 'done' && branches.every((each) => each.name !== name))
        branches.push(BranchWatch.latest!.truthOf({ name, parent, fromEvent }))
    }
  })
  latest = { run, runText, branches }
  return run
}
// Prepared replays and the search for a cause would take many times as long as the visit.
ReplayQueue.prototype.runInBackground = function (this: ReplayQueue, task) {
  return this.runInForeground(() =>
    isRecording() ? task() : Promise.reject(new SandboxError('CANCELLED', 'The random user needs only recordings.')),
  )
}

const inlineStream = (gzip: (bytes: Buffer) => Buffer, deflate: (bytes: Buffer) => Buffer) =>
  class extends TransformStream<Uint8Array, Uint8Array> {
    constructor(format: string) {
      const chunks: Uint8Array[] = []
      super({
        transform: (chunk) => void chunks.push(chunk),
        flush: (output) => output.enqueue((format === 'gzip' ? gzip : deflate)(Buffer.concat(chunks))),
      })
    }
  }

// The Lab's address and saved clusters are compressed. Node does that in other threads, so a run could not be repeated.
globalThis.CompressionStream = inlineStream(gzipSync, deflateSync) as typeof CompressionStream
globalThis.DecompressionStream = inlineStream(gunzipSync, inflateSync) as typeof DecompressionStream

/** The Lab's thread in this process. It works in real time, so it takes turns with the simulated program. */
export class LockstepLab {
  readonly #toLab: Array<() => void> = []
  readonly #toProgram: Array<() => void> = []

  /** The text of the open run, and what really happened in its branches. */
  get truth() {
    return { runText: latest?.runText ?? '', branches: latest?.branches ?? [] }
  }

  readonly start: StartLabThread = ({ received }) => {
    const receive = serveLab((message) => void this.#toProgram.push(() => received(message)))
    return { post: (message) => void this.#toLab.push(() => receive(message)), end: () => Promise.resolve() }
  }

  /** Answers the program's calls, and records all branches that they begin. No simulated time passes. */
  async takeTurn(): Promise<void> {
    while (this.#toLab.length > 0) {
      this.#toLab.shift()?.()
      do await nextTask()
      while (isRecording())
      for (const deliver of this.#toProgram.splice(0)) {
        deliver()
        await nextTask()
      }
    }
  }
}
