import { rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import { describe } from 'vitest'
import { RealDisk } from '#base/env/real'
import { MemoryDriver } from '#database/raw-engines/memory/memory-driver'
import { SortedTree } from '#database/raw-engines/memory/sorted-tree'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { describeAllRules } from './support/all-rules'
import { temporaryDirectory } from './support/fixtures'

const module = await loadEngineModule(resolve('resources/engines/my-engine.mjs'))

/** The same engine with the four methods that every engine must have. */
const fourMethods: EngineModule = {
  name: 'four methods',
  open: async (options) => {
    const { get, write, scan, close } = (await module.open(options)) as StorageEngine
    return { get, write, scan, close }
  },
}

/** As the built-in engines. */
const rawDriver: EngineModule = {
  name: 'a raw driver',
  open: ({ columnFamilies }) => {
    const driver = new MemoryDriver(new Map(columnFamilies.map((name) => [name, new SortedTree()])), undefined)
    return Object.assign(driver, { capabilities: { persistent: false } })
  },
}

describe.each([module, fourMethods, rawDriver])('the engine $name from a module', (tested) => {
  describeAllRules(async () => {
    const root = await temporaryDirectory()
    return {
      open: (options) => openModuleEngine(tested, { ...options, directory: `${root}/data`, disk: new RealDisk() }),
      dispose: () => rm(root, { recursive: true, force: true }),
    }
  })
})
