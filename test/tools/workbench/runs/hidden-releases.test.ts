import { expect, it } from 'vitest'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { lsmEngine } from '../planted/lsm-engine'
import { runOn, testedModule } from '../support/run-on'

/** Shrinks operations on an engine whose gets find nothing after a snapshot has been used in this way. */
async function shrunk(trigger: 'release' | 'scan' | 'scan and release') {
  const module: EngineModule = {
    name: 'careless',
    async open(options) {
      const engine = (await lsmEngine.open(options)) as StorageEngine
      const get = engine.get.bind(engine)
      const snapshot = engine.snapshot!.bind(engine)
      const calls = new Set<string>()
      engine.get = async (...args) =>
        trigger.split(' and ').every((call) => calls.has(call)) ? undefined : get(...args)
      engine.snapshot = async () => {
        const taken = await snapshot()
        return {
          get: (...args) => taken.get(...args),
          scan: (request) => taken.scan(request).finally(() => calls.add('scan')),
          close: () => void calls.add('release'),
        }
      }
      return engine
    },
  }
  const operations = parseOperations("# dingo-sandbox operations 1\nput default 'a' ''\nscan default\nget default 'a'")
  const { findings } = await runOn(await testedModule(module), 'differential', [1], {
    operations,
    isShortening: true,
    tickMs: 1,
  })
  return findings[0]?.operations?.match(/^(?:snapshot|scan|release).*/gm)
}

it('shows the release of the snapshot that a scan takes, if the defect needs it', async () => {
  expect(await shrunk('release')).toEqual(['snapshot 1', 'release 1'])
  expect(await shrunk('scan and release')).toEqual(['snapshot 1', 'scan @1 default', 'release 1'])
})

it('keeps a plain scan if the defect does not need its release', async () => {
  expect(await shrunk('scan')).toEqual(['scan default'])
})
