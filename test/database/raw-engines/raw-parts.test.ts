import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { compareBytes } from '#base/bytes/bytes'
import { SharedExclusiveLock } from '#database/raw-engines/core/shared-exclusive-lock'
import { loadBinding } from '#database/raw-engines/load-binding'
import { encodeEntries, encodeFooter, encodeStreamHeader } from '#database/raw-engines/range-stream/format'
import { decodeRangeStream, type RangeStreamPart } from '#database/raw-engines/range-stream/range-decoder'

const key = fc
  .array(fc.constantFrom(0, 1, 0x80, 0xff), { minLength: 1, maxLength: 3 })
  .map((bytes) => Uint8Array.from(bytes))

describe('exported ranges', () => {
  it('decodes an exported range however it is split into chunks', async () => {
    const entry = fc.record({ key, value: fc.uint8Array({ maxLength: 30 }) })
    const entries = fc.uniqueArray(entry, { selector: (each) => Buffer.from(each.key).toString('hex') })
    await fc.assert(
      fc.asyncProperty(entries, fc.integer({ min: 1, max: 50 }), async (unordered, chunkBytes) => {
        const sorted = [...unordered].sort((left, right) => compareBytes(left.key, right.key))
        const bytes = sorted.reduce((sum, each) => sum + each.key.length + each.value.length, 0)
        const stream = Buffer.concat([
          encodeStreamHeader({ range: {}, columnFamilies: ['default', 'alpha'] }),
          encodeEntries(1, sorted),
          encodeFooter({ entries: sorted.length, bytes }),
        ])
        const parts = await decode(stream, chunkBytes)
        expect(parts).toEqual([
          { kind: 'header', range: { start: undefined, end: undefined }, columnFamilies: ['default', 'alpha'] },
          { kind: 'entries', columnFamily: 'alpha', entries: sorted },
          { kind: 'footer', entries: sorted.length, bytes },
        ])
      }),
    )
  })

  it('refuses an exported range with unsorted, repeated or outside keys', async () => {
    const a = Uint8Array.from([1])
    const b = Uint8Array.from([2])
    const c = Uint8Array.from([3])
    const value = new Uint8Array(0)
    for (const keys of [[b, a], [a, a], [c]]) {
      const stream = Buffer.concat([
        encodeStreamHeader({ range: { end: c }, columnFamilies: ['default'] }),
        encodeEntries(
          0,
          keys.map((each) => ({ key: each, value })),
        ),
        encodeFooter({ entries: keys.length, bytes: keys.length }),
      ])
      await expect(decode(stream, 1000)).rejects.toMatchObject({ code: 'ENGINE_CORRUPTION' })
    }
  })

  it('refuses an exported range of another version', async () => {
    const header = encodeStreamHeader({ range: {}, columnFamilies: [] })
    // The version follows the frame header and the magic bytes. It is read only if the checksum is correct.
    const { frameChecksum, frameHeaderBytes } = await import('#database/raw-engines/range-stream/format')
    const view = new DataView(header.buffer)
    view.setUint16(frameHeaderBytes + 8, 2, true)
    view.setUint32(5, frameChecksum(header, header.subarray(frameHeaderBytes)), true)
    await expect(decode(header, 1000)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', details: { version: 2 } })
  })
})

describe('SharedExclusiveLock', () => {
  it('runs shared work together and exclusive work alone, in order', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(fc.record({ alone: fc.boolean(), turns: fc.nat(5) })), async (holders) => {
        const lock = new SharedExclusiveLock()
        let shared = 0
        let exclusive = 0
        let finished = 0
        const work = async (alone: boolean, turns: number): Promise<void> => {
          if (alone) exclusive += 1
          else shared += 1
          for (let turn = 0; turn <= turns; turn++) {
            expect(exclusive === 0 || (exclusive === 1 && shared === 0)).toBe(true)
            await Promise.resolve()
          }
          if (alone) exclusive -= 1
          else shared -= 1
          finished += 1
        }
        const all = holders.map(({ alone, turns }) =>
          alone ? lock.exclusive(() => work(alone, turns)) : lock.shared(() => work(alone, turns)),
        )
        await Promise.all(all)
        expect(finished).toBe(holders.length)
      }),
    )
  })

  it('continues after failed work', async () => {
    const lock = new SharedExclusiveLock()
    const failing = async (): Promise<never> => {
      throw new Error('work failed')
    }
    const outcomes = await Promise.allSettled([
      lock.exclusive(failing),
      lock.shared(failing),
      lock.exclusive(async () => 1),
    ])
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'fulfilled'])
  })
})

describe('a native package that cannot be loaded', () => {
  it('names the system package that is missing', async () => {
    const reason = 'libatomic.so.1: cannot open shared object file: No such file or directory'
    // The package's own loader wraps the linker's error.
    const wrapped = new Error('Cannot load addon', { cause: new Error(reason) })
    const loading = loadBinding('rocksdb-native', () => Promise.reject(wrapped))
    await expect(loading).rejects.toMatchObject({
      code: 'ENGINE_NOT_AVAILABLE',
      message: expect.stringContaining('sudo apt-get install libatomic1') as string,
      details: { words: `Cannot load addon: ${reason}` },
    })
  })

  it.each([
    "/lib64/libc.so.6: version `GLIBC_2.33' not found (required by rocksdb-native.node)",
    "/lib64/libstdc++.so.6: version `GLIBCXX_3.4.29' not found (required by rocksdb-native.node)",
  ])('names the versions that RocksDB needs after: %s', async (reason) => {
    const wrapped = new Error('Cannot load addon', { cause: new Error(reason) })
    const loading = loadBinding('rocksdb-native', () => Promise.reject(wrapped))
    await expect(loading).rejects.toThrow(/glibc 2\.34.*GLIBCXX 3\.4\.30/)
    await expect(loading).rejects.not.toThrow(/npm ci/)
  })

  it('gives advice for any other reason', async () => {
    const loading = loadBinding('classic-level', () => Promise.reject(new Error('No native build was found')))
    await expect(loading).rejects.toThrow(/npm ci/)
  })
})

async function decode(stream: Uint8Array, chunkBytes: number): Promise<RangeStreamPart[]> {
  async function* chunks(): AsyncGenerator<Uint8Array, void> {
    for (let from = 0; from < stream.length; from += chunkBytes) yield stream.slice(from, from + chunkBytes)
  }
  const parts: RangeStreamPart[] = []
  for await (const part of decodeRangeStream(chunks())) parts.push(part)
  return parts
}
