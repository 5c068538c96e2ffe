import { rm } from 'node:fs/promises'
import { ClassicLevel } from 'classic-level'
import { describe } from 'vitest'
import { RealDisk } from '#base/env/real'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import { describeAllRules } from './support/all-rules'
import { temporaryDirectory } from './support/fixtures'

const classicLevel: EngineModule = { name: 'classic-level', open: ({ directory }) => new ClassicLevel(directory) }

/** As packages for abstract-level 1 that store only text: errors for missing keys, and no explicit snapshots. */
const firstVersion: EngineModule = {
  name: 'a text database of abstract-level 1',
  open: ({ directory }) => {
    const database = new ClassicLevel(directory)
    return {
      supports: { encodings: { utf8: true }, snapshots: false },
      keyEncoding: () => undefined,
      open: () => database.open(),
      close: () => database.close(),
      async get(key: string) {
        const value = await database.get(key)
        if (value === undefined) throw Object.assign(new Error('Entry not found'), { code: 'LEVEL_NOT_FOUND' })
        return value
      },
      batch: (...args: Parameters<typeof database.batch>) => database.batch(...args),
      iterator: (options: object) => database.iterator(options),
    }
  },
}

describe.each([classicLevel, firstVersion])('the abstract-level database: $name', (tested) => {
  describeAllRules(async () => {
    const root = await temporaryDirectory()
    return {
      open: (options) => openModuleEngine(tested, { ...options, directory: `${root}/data`, disk: new RealDisk() }),
      dispose: () => rm(root, { recursive: true, force: true }),
    }
  })
})
