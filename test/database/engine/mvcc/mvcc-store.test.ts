import { describe, expect, it, vi } from 'vitest'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'

const KEY = Uint8Array.of(1)
const VALUE = Uint8Array.of(7)
/** Reads at a timestamp are not cached, so each needs an iterator. */
const TS = 10n

/** Creates a store with one key, whose iterators close only as `close` does. */
async function storeWith(close: () => Promise<void>): Promise<MvccStore> {
  const engine = await RawMemEngine.open({ columnFamilies: [] })
  await engine.write(new RawWriteBatch().put(encodeVersionKey(KEY, TS), VALUE))
  const iterate = engine.iterate.bind(engine)
  vi.spyOn(engine, 'iterate').mockImplementation((options) => Object.assign(iterate(options), { close }))
  return new MvccStore(engine)
}

describe('a get of an uncached key', () => {
  it('returns before its iterator is closed, unless 32 others are still closing', async () => {
    const finishes: Array<() => void> = []
    const store = await storeWith(() => new Promise((resolve) => finishes.push(resolve)))
    for (let get = 0; get < 32; get += 1) expect(await store.getStored(KEY, TS)).toEqual(VALUE)

    const onReturn = vi.fn<(value: unknown) => void>()
    const waitingGet = store.getStored(KEY, TS).then(onReturn)
    await new Promise((resolve) => setImmediate(resolve))
    expect(finishes).toHaveLength(33)
    expect(onReturn).not.toHaveBeenCalled()

    for (const finish of finishes) finish()
    await waitingGet
    expect(await store.getStored(KEY, TS)).toEqual(VALUE)
  })

  it('returns the value that it has read even if its iterator fails to close', async () => {
    const store = await storeWith(() => Promise.reject(new Error('The iterator did not close.')))
    for (let get = 0; get < 40; get += 1) expect(await store.getStored(KEY, TS)).toEqual(VALUE)
  })
})
