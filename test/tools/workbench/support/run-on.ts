import { mkdtemp, rm } from 'node:fs/promises'
import { RealClock } from '#base/env'
import type { FileSystem } from '#base/env/common/file-systems'
import { RealDisk } from '#base/env/real'
import { memoryUsage } from '#base/env/real/memory-usage'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import type { OperationList } from '#database/raw-engines/operations/operation'
import type { TextValue } from '#locales/text'
import { acceptRealTime } from '#test/support/real-time'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { observeEngine } from '#tools/workbench/observe-engine'
import type { Finding, RunName, RunResult } from '#tools/workbench/run-events'
import { runs } from '#tools/workbench/runs/all-runs'
import { resourcesRun } from '#tools/workbench/runs/resources'
import type { TestedEngine } from '#tools/workbench/runs/run'
import { withExt4Comparison } from '#tools/workbench/runs/strict-findings'

const machineDisk = new RealDisk()

/** Its time passes with each look at it, so that a busy machine has time for as many attempts as any other. */
export class CountingClock extends RealClock {
  readonly #tickMs: number
  #nowMs = 0

  constructor(tickMs: number) {
    super()
    this.#tickMs = tickMs
    // The time limit of an engine's call counts ticks of this process, which has none while it waits for a processor.
    acceptRealTime('timers')
  }

  override monotonicMs(): number {
    this.#nowMs += this.#tickMs
    return this.#nowMs
  }
}

export const testedModule = (
  module: EngineModule,
  settings: Readonly<Record<string, string>> = {},
): Promise<TestedEngine> =>
  observeEngine(
    ({ disk = machineDisk, ...options }) => openModuleEngine(module, { ...options, disk, settings }),
    '/observed',
  )

export const testedMemoryEngine = (writeAheadLog = false): Promise<TestedEngine> =>
  observeEngine(
    ({ directory, disk = machineDisk, columnFamilies }) =>
      RawMemEngine.open({ columnFamilies, storage: { disk, directory, writeAheadLog } }),
    '/observed',
  )

/** In this process. */
export async function runOn(
  engine: TestedEngine,
  name: RunName,
  seeds: Iterable<number>,
  {
    operations,
    rule,
    fileSystem = 'ext4',
    isExecutable = false,
    limitMs,
    isShortening = false,
    isThorough = false,
    tickMs = 500,
    measuresMemory = true,
  }: {
    operations?: OperationList
    rule?: string
    fileSystem?: FileSystem
    isExecutable?: boolean
    limitMs?: number
    isShortening?: boolean
    isThorough?: boolean
    /** Of the clock. There are 10 s for attempts to shorten the operations, and each looks at the clock. */
    tickMs?: number
    /** In the run `resources`; a browser does not. It takes seconds to collect the garbage of a process that tests share. */
    measuresMemory?: boolean
  } = {},
): Promise<RunResult> {
  const gaps: TextValue[] = []
  const findings: Finding[] = []
  const noted = new Map<string, TextValue>()
  const directory = await temporaryDiskDirectory('workbench-')
  try {
    const clock = new CountingClock(tickMs)
    const run = name === 'resources' && !measuresMemory ? resourcesRun(undefined) : runs[name]
    const outcome = await withExt4Comparison(run)({
      engine,
      isExecutable,
      fileSystem,
      env: { clock, disk: machineDisk, memory: memoryUsage },
      stopwatch: clock,
      seeds: () => seeds,
      remainingMs: () => Infinity,
      limitMs,
      isShortening,
      isThorough,
      operations,
      rule,
      record: () => Promise.reject(new Error('These engines are tested on simulated disks.')),
      trace: () => {
        throw new Error('These engines are tested on simulated disks.')
      },
      directory: () => mkdtemp(`${directory}/`),
      doing: () => undefined,
      progress: () => undefined,
      note: (note) => {
        if (!noted.has(note.id)) noted.set(note.id, note)
      },
      reportGap: (gap) => void gaps.push(gap),
      report: (finding) => {
        findings.push(finding)
      },
    })
    if ('skipped' in outcome) return { findings, checks: 0, notes: [...noted.values()], tookMs: 0, ...outcome }
    const { checks, notes = [] } = outcome
    return { findings, checks, notes: [...notes, ...noted.values()], gaps, skipped: undefined, tookMs: 0 }
  } finally {
    await rm(directory, { recursive: true })
  }
}
