import { rm } from 'node:fs/promises'
import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { RealClock, type DiskFile, type OpenOptions } from '#base/env'
import { RealDisk } from '#base/env/real'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import { english } from '#locales/tools/text'
import { acceptRealTime } from '#test/support/real-time'
import { temporaryDiskDirectory } from '#test/support/temporary-disk-directory'
import { observeCapabilities, writeBeforeKill, type ObservationOptions } from '#tools/workbench/observe-capabilities'
import type { TestedEngineView } from '#tools/workbench/run-events'
import { lsmEngine } from './planted/lsm-engine'

// The time limit of an engine's call counts ticks of this process, which has none while it waits for a processor.
acceptRealTime('timers')

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

/** Knows the open files, without keeping them from the garbage collector. */
class WatchedDisk extends RealDisk {
  readonly openFiles = new Set<WeakRef<DiskFile>>()

  override async open(path: string, options: OpenOptions): Promise<DiskFile> {
    const file = await super.open(path, options)
    const reference = new WeakRef(file)
    const close = file.close.bind(file)
    this.openFiles.add(reference)
    file.close = () => close().finally(() => this.openFiles.delete(reference))
    return file
  }
}

let directory: string
let disk: WatchedDisk

beforeEach(async () => {
  disk = new WatchedDisk()
  directory = await temporaryDiskDirectory('observed-')
})

afterEach(async () => {
  // In the program, they end with the process.
  for (const file of disk.openFiles) await file.deref()?.close()
  await rm(directory, { recursive: true })
})

async function observe(module: EngineModule) {
  const options: ObservationOptions = {
    engine: { module: 'mine.mjs' },
    env: { clock: new RealClock(), disk },
    directory,
    doing: () => undefined,
    open: ({ disk: place = disk, ...options }) => openModuleEngine(module, { ...options, disk: place, settings: {} }),
    loadUserEngine: () => Promise.resolve(module),
  }
  await writeBeforeKill(options)
  let last: TestedEngineView | undefined
  for await (const view of observeCapabilities(options)) last = view
  return last
}

it('names the unknown capabilities of a module', async () => {
  const capabilities = { persistent: true, verifyReads: true, limits: { maxKeyBytes: 200, maxValueByte: 9 } }
  const engine = {
    get: () => Promise.resolve(undefined),
    scan: () => Promise.resolve([]),
    write: () => Promise.resolve(),
    close: () => Promise.resolve(),
    capabilities,
  }
  const view = await observe({ name: 'mine', open: () => Promise.resolve(engine) })
  expect(view?.ignoredCapabilities).toEqual(['verifyReads', 'limits.maxValueByte'])
})

it('does not call it a missing ability if an engine cannot open its files again', async () => {
  const opensOnce: EngineModule = {
    ...lsmEngine,
    async open(options) {
      const isUsed = (await options.disk.list(options.directory)).length > 0
      if (isUsed) throw new Error('The header is wrong.')
      return lsmEngine.open(options)
    },
  }
  const view = await observe(opensOnce)
  expect(view?.observed).toEqual({ limits: expect.anything() })
  expect(english(view?.notReopened ?? '')).toMatch(/cannot read its own files .*The header is wrong\./)
})

it('keeps the files of engines that stay open from the garbage collector, which would end the process in Node 26', async () => {
  // With low limits, no long values are tried.
  const limits = { maxKeyBytes: 100, maxValueBytes: 100 }
  await observe({
    ...lsmEngine,
    open: async (options) => Object.assign((await lsmEngine.open(options)) as object, { capabilities: { limits } }),
  })
  await setImmediate()
  collectGarbage()
  expect(disk.openFiles.size).toBeGreaterThan(0)
  expect([...disk.openFiles].filter((file) => file.deref() === undefined)).toHaveLength(0)
})
