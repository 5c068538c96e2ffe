import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedClock, SimulatedDisk } from '#base/env/simulated'
import { CleanupStack } from '#database/cluster/node/cleanup-stack'
import type { NodeConfig } from '#database/cluster/node/node-config'
import { openNodeEngine } from '#database/cluster/node/open-node-engine'
import type { RawEngineLimits } from '#database/raw-engines/limits'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { isThorough } from '#test/support/thorough'
import { explainRefusedBatch } from '#tools/workbench/declared-limits'
import { findingInEnglish, runNames } from '#tools/workbench/run-events'
import { lsmEngine } from './planted/lsm-engine'
import { runOn, testedModule } from './support/run-on'

const limits = { maxBatchBytes: 60_000, maxBatchOperations: 50 }

/** Refuses large batches, as badger does. */
const limitedEngine = (declared: Partial<RawEngineLimits>): EngineModule => ({
  name: 'limited',
  async open(options) {
    const engine = (await lsmEngine.open(options)) as StorageEngine
    const write = engine.write.bind(engine)
    return Object.assign(engine, {
      capabilities: { ...engine.capabilities, nativeDeleteRange: false, limits: declared },
      async write(...[batch, how]: Parameters<StorageEngine['write']>) {
        const bytes = batch.reduce(
          (sum, each) => sum + (each.kind === 'put' ? each.key.length + each.value.length : 0),
          0,
        )
        if (bytes > limits.maxBatchBytes || batch.length > limits.maxBatchOperations) throw new Error('Txn is too big')
        await write(batch, how)
      },
    })
  },
})

it.each(runNames)('%s respects the limits that an engine declares for its batches', async (run) => {
  const seeds = [1, 2, 3, 4].slice(0, isThorough ? 4 : 1)
  const result = await runOn(await testedModule(limitedEngine(limits)), run, seeds, { measuresMemory: false })
  expect(result.findings.map(findingInEnglish)).toEqual([])
  expect(result.checks).toBeGreaterThan(0)
})

it('advises an engine that refuses a batch to declare its limits', async () => {
  const { findings } = await runOn(await testedModule(limitedEngine({})), 'volume', [1])
  expect(findings.map(explainRefusedBatch).map(findingInEnglish)[0]?.details?.at(-1)).toContain('declare maxBatchBytes')
})

it.each([1, NaN])('refuses %d as the limit of a batch', async (maxBatchOperations) => {
  await expect(testedModule(limitedEngine({ maxBatchOperations }))).rejects.toThrow('at least 10')
})

it('lets a node write a larger batch in parts that no read sees, and warn once', async () => {
  const warnings: string[] = []
  const { rawEngine: engine } = await openNodeEngine({
    watch: (_path, write) => write,
    open: (_, options) => openModuleEngine(limitedEngine(limits), options),
    env: { disk: new SimulatedDisk({ random: new SeededRandom(1) }), clock: new SimulatedClock() },
    config: { role: 'store', engine: 'memory' } as NodeConfig,
    directory: '/engine',
    cleanups: new CleanupStack(),
    listener: { onFailure: () => undefined, onWarning: ({ message }) => void warnings.push(message) },
  })
  const keys = Array.from({ length: 200 }, (_, key) => Uint8Array.of(key))
  for (const value of [1, 2]) {
    const writing = engine.write(keys.reduce((batch, key) => batch.put(key, Uint8Array.of(value)), new RawWriteBatch()))
    for (let read = 0; read < 20; read += 1) {
      expect(new Set((await engine.getMany(keys)).map(String)).size).toBe(1)
    }
    await writing
  }
  expect(await engine.get(Uint8Array.of(199))).toEqual(Uint8Array.of(2))
  expect(warnings).toEqual([expect.stringContaining('writes it in parts')])
  await engine.close()
})

it('syncs the last part of a batch, and holds back a get until then', async () => {
  const syncs: boolean[] = []
  let reading: Promise<Uint8Array | undefined> | undefined
  const watched: EngineModule = {
    name: 'watched',
    async open(options) {
      const inner = (await limitedEngine(limits).open(options)) as StorageEngine
      const write = inner.write.bind(inner)
      inner.write = async (batch, how) => {
        await write(batch, how)
        if (batch.length < limits.maxBatchOperations) return
        syncs.push(how.sync)
        reading ??= engine.get(Uint8Array.of(149))
      }
      return inner
    },
  }
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  const engine = await openModuleEngine(watched, { disk, directory: '/engine' })
  const batch = new RawWriteBatch()
  for (let key = 0; key < 150; key += 1) batch.put(Uint8Array.of(key), Uint8Array.of(1))
  await engine.write(batch, { sync: true })
  expect.soft(syncs).toEqual([false, false, true])
  expect(await reading).toEqual(Uint8Array.of(1))
  await engine.close()
})
