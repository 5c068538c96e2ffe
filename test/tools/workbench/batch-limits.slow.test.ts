import { expect, it } from 'vitest'
import type { EngineModule, StorageEngine } from '../../../src-main/database/raw-engines/module/storage-engine'
import type { RawEngineLimits } from '../../../src-main/database/raw-engines/limits'
import { explainRefusedBatch } from '../../../src-main/tools/workbench/declared-limits'
import { findingInEnglish, runNames } from '../../../src-main/tools/workbench/run-events'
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
  const seeds = run === 'volume' ? [1, 2] : [1, 2, 3, 4]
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
