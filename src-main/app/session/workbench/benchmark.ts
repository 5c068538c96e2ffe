import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import type { TextValue } from '#locales/text'
import type { BenchReport } from '#tools/workbench/bench/common/bench-report'
import { runBench, type BenchOptions } from '#tools/workbench/bench/run-bench'

/** The benchmark of the chosen engine, as pages show it. */
export interface BenchmarkView {
  /** The current workload and the progress from 0 to 1, while the benchmark runs. */
  readonly running?: { readonly doing: TextValue | undefined; readonly share: number } | undefined
  /** The latest result, which stays while the benchmark is repeated. */
  readonly report?: BenchReport | undefined
  /** Whether the code has changed since the report. */
  readonly isOutdated?: boolean | undefined
  /** Why the latest benchmark could not run. */
  readonly error?: SerializedSandboxError | undefined
}

/** Runs `engine bench` for the Workbench, one at a time. */
export class Benchmark {
  readonly #parts: Pick<BenchOptions, 'runner' | 'clock' | 'userData'>
  readonly #onChange: () => void
  #view: BenchmarkView = {}
  #controller: AbortController | undefined

  constructor(parts: Pick<BenchOptions, 'runner' | 'clock' | 'userData'>, onChange: () => void) {
    this.#parts = parts
    this.#onChange = onChange
  }

  get view(): BenchmarkView {
    return this.#view
  }

  /** Measures an engine, and cancels any earlier run. It never rejects: {@link view} gets the report or the error. */
  async run(engine: RawEngineSpec): Promise<void> {
    this.#controller?.abort()
    const { signal } = (this.#controller = new AbortController())
    const { runner, clock, userData } = this.#parts
    const update = (changes: BenchmarkView) => {
      if (!signal.aborted) this.#update(changes)
    }
    const onProgress = (doing: TextValue, share: number) => {
      if (share !== this.#view.running?.share) update({ running: { doing, share } })
    }
    update({ running: { doing: undefined, share: 0 }, error: undefined })
    try {
      const report = await runBench({ runner, clock, userData, engine, signal, onProgress })
      update({ running: undefined, report, isOutdated: false })
    } catch (thrown) {
      update({ running: undefined, error: SandboxError.from(thrown).serialize() })
    }
  }

  /** Cancels the running benchmark, if there is one, and applies `changes` to the view. */
  stop(changes: BenchmarkView = {}): void {
    this.#controller?.abort()
    if (this.#view.running !== undefined || this.#view.report !== undefined || this.#view.error !== undefined)
      this.#update({ running: undefined, error: undefined, ...changes })
  }

  #update(changes: BenchmarkView): void {
    this.#view = { ...this.#view, ...changes }
    this.#onChange()
  }
}
