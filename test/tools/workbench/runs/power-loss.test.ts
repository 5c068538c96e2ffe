import { expect, it } from 'vitest'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { english } from '#locales/tools/text'
import { explainFinding } from '#tools/workbench/common/finding-steps'
import { lsmEngine } from '../planted/lsm-engine'
import { runOn, testedModule } from '../support/run-on'

/** Its data survives only the first power loss. */
const carelessAfterRecovery: EngineModule = {
  name: 'careless after a recovery',
  async open(options) {
    const isNew = (await options.disk.list(options.directory)).length === 0
    const engine = (await lsmEngine.open(options)) as StorageEngine
    if (!isNew) engine.flush = () => Promise.resolve()
    return engine
  },
}

it('shows the writes between two power losses, in short lines, if only the second one loses data', async () => {
  const list = parseOperations("# dingo-sandbox operations 1\nput default 'a' 'x'; sync")
  const { findings } = await runOn(await testedModule(carelessAfterRecovery), 'power-loss', [1], { operations: list })
  const [{ details = [] } = {}] = findings
  expect(details).toEqual(expect.arrayContaining(["  put default 'a1' '1'*300", '  flush']))
  expect(Math.max(...details.map((line) => english(line).length))).toBeLessThanOrEqual(120)
  // The calls below the notes belong to the second power loss, so no note may describe the first.
  expect(explainFinding(findings[0]!).notes).toEqual([])
})

it('loses the power again after writes that are synced and not flushed', async () => {
  const ignoresSyncAfterRecovery: EngineModule = {
    name: 'ignores sync after a recovery',
    async open(options) {
      const isNew = (await options.disk.list(options.directory)).length === 0
      const engine = (await lsmEngine.open(options)) as StorageEngine
      const write = engine.write.bind(engine)
      if (!isNew) engine.write = (batch, { sync }) => write(batch, { sync: sync && batch.length === 0 })
      return engine
    },
  }
  const engine = { ...(await testedModule(lsmEngine)), open: (await testedModule(ignoresSyncAfterRecovery)).open }
  const list = parseOperations("# dingo-sandbox operations 1\nput default 'a' 'x'; sync")
  const [{ details = [] } = {}] = (await runOn(engine, 'power-loss', [1], { operations: list })).findings
  expect(details).toContain("  put default 'a2' '2'*600; sync")
})

it('does not deny the power loss that its title names if the files have lost nothing', async () => {
  const opensOnce: EngineModule = {
    name: 'opens once',
    async open(options) {
      if ((await options.disk.list(options.directory)).length > 0) throw new Error('There are files.')
      return lsmEngine.open(options)
    },
  }
  const list = parseOperations("# dingo-sandbox operations 1\nput default 'a' 'x'; sync")
  const engine = { ...(await testedModule(lsmEngine)), open: (await testedModule(opensOnce)).open }
  const { findings } = await runOn(engine, 'power-loss', [1], { operations: list })
  const [{ title = '', details = [] } = {}] = findings
  expect(english(title)).toContain('after a power loss')
  expect(english(details)).toContain('At this stop, the disk kept every byte that it had received')
})
