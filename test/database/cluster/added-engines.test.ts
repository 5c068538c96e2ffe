import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, expect, it } from 'vitest'
import { ModuleSource } from '#base/env/real/user-modules/module-source'
import { SimulatedClock } from '#base/env/simulated'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { AddedEngines, type UserModules } from '#database/cluster/engines/added-engines'
import type { NodeConfig } from '#database/cluster/node/node-config'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { EngineDependencies } from '#database/store/store-node-options'
import { noProbe } from '#database/tracing/trace-probe'
import { stagedEngine } from '#test/support/staged-engine'

const root = realpathSync.native(mkdtempSync(join(tmpdir(), 'dingo-added-')))
afterAll(() => rmSync(root, { recursive: true, force: true }))

const files = {
  'a.ts': "import './shared.ts'\nimport { help } from './helper.js'",
  'b.ts': 'export * from "./shared"\nawait import("./old.cjs")',
  'c.ts': '',
  'helper.ts': "import './a.ts'\nimport './inner'",
  'inner.ts': '',
  'shared.ts': '',
  'old.cjs': '',
}
for (const [name, code] of Object.entries(files)) writeFileSync(join(root, name), code)

function errorIn(names: readonly string[], message = 'boom'): Error {
  const places = names.map((name) => (name.endsWith('.cjs') ? join(root, name) : pathToFileURL(join(root, name)).href))
  const stack = [`Error: ${message}`, ...places.map((place) => `    at work (${place}:1:1)`)].join('\n')
  return Object.assign(new Error(message), { stack })
}

/** Starts the Engines a, b and c. */
async function start(config: Partial<NodeConfig> = {}) {
  const engines = new AddedEngines({
    clock: new SimulatedClock(),
    storeId: 1,
    probe: noProbe,
    onFailure: () => undefined,
  })
  const blockingEngines: SerializedSandboxError[] = []
  let block: (stack: Error) => void = () => undefined
  const modules: UserModules = {
    load: async (path) => ({ ...stagedEngine, module: { ...stagedEngine.module, name: basename(path, '.ts') } }),
    sourceOf: (path) => new ModuleSource(path),
    watchBlocking(_limitMs, onBlocked) {
      block = onBlocked
      return () => undefined
    },
  }
  const addedEngines = ['a.ts', 'b.ts', 'c.ts'].map((name) => join(root, name))
  await engines.load({ addedEngines, ...config } as NodeConfig, modules, (error) =>
    blockingEngines.push(error.serialize()),
  )
  engines.create(
    { rawEngine: RawMemEngine.withoutDisk(['meta']), timestamps: {} } as unknown as EngineDependencies,
    undefined,
  )
  return { engines, block, blockingEngines, running: () => engines.offered().map(({ name }) => name) }
}

it.each([
  [['b', 'c'], ['inner.ts']],
  [['a', 'c'], ['old.cjs']],
  [
    ['a', 'c'],
    ['shared.ts', 'b.ts'],
  ],
  [['c'], ['shared.ts']],
  [[], ['node_modules/timers/index.js']],
])('keeps the Engines %j after an uncaught error or an endless loop in %j', async (survivors, stack) => {
  const { engines, block, blockingEngines, running } = await start()
  block(errorIn(stack))
  expect((await start({ blockingEngines })).running()).toEqual(survivors)
  expect(engines.absorbUncaught(errorIn(stack))).toBe(true)
  expect(running()).toEqual(survivors)
})

it("blames no Engine for an error that may come from the store or from a user's raw engine", async () => {
  const { engines } = await start()
  expect(engines.absorbUncaught(errorIn(['out/main/store.cjs'], 'bad value\n    at file://host/x:1:1'))).toBe(false)
  const withRawEngine = await start({ engine: { module: join(root, 'raw.ts') } })
  expect(withRawEngine.engines.absorbUncaught(errorIn(['raw.ts']))).toBe(false)
})
