import { z } from 'zod'
import { murmurHash } from '#base/bytes/murmur-hash'
import { joinPath, type Disk } from '#base/env'
import { codeFilesOf, rawEngineTitle, type RawEngineSpec } from '#database/cluster/engines/user-engine'
import { benchSizes, metricNames, workloadNames, type BenchRun } from './common/bench-report'

const runSchema = z.object({
  name: z.string(),
  atMs: z.int().min(0).max(8.64e15),
  measurements: z.array(
    z.object({
      workload: z.enum(workloadNames),
      size: z.enum(benchSizes),
      rows: z.number(),
      done: z.number(),
      planned: z.number(),
      metrics: z.partialRecord(z.enum(metricNames), z.number().nullable()),
    }),
  ),
})

/**
 * The last successful benchmark of an engine at one size, in the user's data folder. The command and the Workbench share
 * it. Settings are not part of its identity, so that a changed setting shows its effect.
 */
export class KeptRun {
  readonly path: string
  readonly #disk: Disk
  readonly #folder: string

  constructor(disk: Disk, userDataPath: string, engine: RawEngineSpec, rows: number) {
    const code = typeof engine === 'string' ? [engine] : codeFilesOf(engine)
    const identity = JSON.stringify(code.length > 0 ? code : rawEngineTitle(engine))
    const hash = murmurHash(new TextEncoder().encode(identity), 0) >>> 0
    this.#disk = disk
    this.#folder = joinPath(userDataPath, 'engine-benchmarks')
    this.path = joinPath(this.#folder, `${hash.toString(16)}-${rows}.json`)
  }

  /** Returns the run, or undefined if there is none. @throws if the file cannot be read or is damaged */
  async read(): Promise<BenchRun | undefined> {
    if ((await this.#disk.status(this.path)) === undefined) return undefined
    return runSchema.parse(JSON.parse(new TextDecoder().decode(await this.#disk.readFile(this.path))))
  }

  /** Replaces the run. @throws SandboxError DISK_* */
  async write(run: BenchRun): Promise<void> {
    await this.#disk.makeDirectory(this.#folder)
    await this.#disk.replaceFile(this.path, new TextEncoder().encode(JSON.stringify(run)))
  }
}
