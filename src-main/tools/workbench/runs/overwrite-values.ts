import { concatBytes } from '#base/bytes/bytes'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/workbench-text'
import type { RunContext } from './run'

const KEY_COUNT = 64
const VALUE_BYTES = 64 * 1024
export const MEGABYTE = 1024 * 1024
/** The size of the live data that {@link overwriteValues} leaves, however often it is overwritten. */
export const DATA_BYTES = KEY_COUNT * VALUE_BYTES

/** Adds a put to the batch. A value that is too long for the engine continues in keys that begin with this one. */
export function putInParts(
  { supports }: Pick<RawEngine, 'supports'>,
  batch: RawWriteBatch,
  key: Uint8Array,
  value: Uint8Array,
): void {
  const partBytes = Math.max(1, supports.limits.maxValueBytes)
  batch.put(key, value.subarray(0, partBytes))
  for (let start = partBytes; start < value.length; start += partBytes) {
    batch.put(concatBytes(key, Uint8Array.of(start >> 8, start & 0xff)), value.subarray(start, start + partBytes))
  }
}

/** Overwrites the same keys until this many bytes are written, and flushes. */
export async function overwriteValues(
  engine: Pick<RawEngine, 'write' | 'flush' | 'supports'>,
  { doing }: Pick<RunContext, 'doing'>,
  bytes: number,
  fillByte: number,
): Promise<void> {
  for (let writtenBytes = 0; writtenBytes < bytes; writtenBytes += DATA_BYTES) {
    doing(() => text('engines.overwriteSome', { count: KEY_COUNT }))
    const batch = new RawWriteBatch()
    for (let key = 0; key < KEY_COUNT; key += 1) {
      putInParts(engine, batch, Uint8Array.of(0x61, key), new Uint8Array(VALUE_BYTES).fill(fillByte))
    }
    await engine.write(batch)
  }
  await engine.flush()
}
