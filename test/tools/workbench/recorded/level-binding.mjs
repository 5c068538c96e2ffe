// LevelDB. `--set defect=...` lets the binding ignore `sync`.
import { ClassicLevel } from 'classic-level'

const keyOf = (columnFamily, key) => Buffer.concat([Buffer.from(`${columnFamily}/`), key])
/** LevelDB does not sync an empty batch. */
const marker = { type: 'put', key: Buffer.from('marker'), value: Buffer.of() }
const binary = { keyEncoding: 'buffer', valueEncoding: 'buffer' }

export default {
  name: 'level-binding',
  async open({ directory, disk, settings }) {
    const database = new ClassicLevel(directory, binary)
    await database.open()
    // LevelDB does not: google/leveldb#189.
    await disk.syncDirectory(directory)
    return {
      capabilities: { persistent: true, survivesProcessDeath: true, syncWrites: true },
      get: (columnFamily, key) => database.get(keyOf(columnFamily, key)),
      write: (batch, { sync }) =>
        database.batch(
          [
            marker,
            ...batch.map(({ kind, columnFamily, key, value }) =>
              kind === 'put'
                ? { type: 'put', key: keyOf(columnFamily, key), value }
                : { type: 'del', key: keyOf(columnFamily, key) },
            ),
          ],
          { sync: sync && settings.defect === undefined },
        ),
      async scan({ columnFamily, start = new Uint8Array(), end, reverse, limit }) {
        const lt = end === undefined ? Buffer.from(`${columnFamily}0`) : keyOf(columnFamily, end)
        const pairs = await database.iterator({ gte: keyOf(columnFamily, start), lt, reverse, limit }).all()
        return pairs.map(([key, value]) => ({ key: key.subarray(columnFamily.length + 1), value }))
      },
      close: () => database.close(),
    }
  },
}
