import { rm } from 'node:fs/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { RealDisk } from '#base/env/real'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { bytes, putAll } from '#tools/workbench/conformance/conformance-context'
import { temporaryDirectory } from './support/fixtures'

describe('snapshots of RocksDB that readers share', () => {
  requireCapabilityOfAll('rocksdb')

  async function openEngine(): Promise<RawRocksEngine> {
    const directory = await temporaryDirectory()
    const engine = await RawRocksEngine.open({ directory, disk: new RealDisk() })
    onTestFinished(async () => {
      await engine.close()
      await rm(directory, { recursive: true })
    })
    return engine
  }

  it('shows a finished write to a new iterator, while snapshots from before and during the write are open', async () => {
    const engine = await openEngine()
    for (let round = 0; round < 20; round += 1) {
      engine.snapshot()
      const write = putAll(engine, { key: `value ${round}` })
      for (let turn = 0; turn < 20; turn += 1) await Promise.resolve(engine.snapshot())
      await write
      expect((await engine.iterate().next())?.value).toEqual(bytes(`value ${round}`))
    }
  })

  it('keeps the old value for one reader after the others have closed', async () => {
    const engine = await openEngine()
    await putAll(engine, { key: 'old' })
    const first = engine.snapshot()
    const second = engine.snapshot()
    await engine.iterate().close()
    await first.close()
    await putAll(engine, { key: 'new' })
    expect(await second.get(bytes('key'))).toEqual(bytes('old'))
  })
})
