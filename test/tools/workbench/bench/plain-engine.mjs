// An engine whose costs can be calculated. A record is its key (16 bytes), a flag (1 byte) and its value (100 bytes).
// Settings: `files=node` uses node:fs instead of `disk`; `write=rewrite` replaces the whole file at each write instead
// of appending; `scan=file` reads the whole file for each scan; `get=stale` ignores overwrites; `lock=file` refuses to open after a crash.
import * as fs from 'node:fs/promises'

const RECORD_BYTES = 117
const record = ([key, value]) =>
  Buffer.concat([Buffer.from(key, 'latin1'), Buffer.of(value ? 1 : 0), value ?? Buffer.alloc(100)])

async function nodeFile(path) {
  const file = await fs.open(path, fs.constants.O_RDWR | fs.constants.O_CREAT)
  return {
    size: async () => (await file.stat()).size,
    read: async (at, length) => (await file.read(Buffer.alloc(length), 0, length, at)).buffer,
    write: (at, bytes) => file.write(bytes, 0, bytes.length, at),
    truncate: (size) => file.truncate(size),
    sync: () => file.datasync(),
    close: () => file.close(),
  }
}

export default {
  name: 'plain',
  async open({ directory, disk, settings }) {
    const path = `${directory}/log`
    const file = await (settings.files === 'node' ? nodeFile(path) : disk.open(path, { mode: 'open-or-create' }))
    // With few rows it does open, because the probes of its capabilities kill it.
    const flag = (await file.size()) > 10_000 ? 'wx' : 'w'
    if (settings.lock === 'file') await fs.writeFile(`${directory}/lock`, '', { flag })
    const rows = new Map()
    const apply = ([key, value]) => {
      if (!value) rows.delete(key)
      else if (settings.get !== 'stale' || !rows.has(key)) rows.set(key, value)
    }
    let size = await file.size()
    const log = Buffer.from(await file.read(0, size))
    for (let at = 0; at < size; at += RECORD_BYTES)
      apply([log.toString('latin1', at, at + 16), log[at + 16] && log.subarray(at + 17, at + RECORD_BYTES)])
    const textOf = (key) => Buffer.from(key).toString('latin1')
    return {
      capabilities: { persistent: true, syncWrites: true },
      get: async (_, key) => rows.get(textOf(key)),
      async scan({ start, limit }) {
        if (settings.scan === 'file') await file.read(0, size)
        const from = textOf(start ?? [])
        const keys = [...rows.keys()].filter((key) => key >= from).sort()
        return keys.slice(0, limit).map((key) => ({ key: Buffer.from(key, 'latin1'), value: rows.get(key) }))
      },
      async write(batch, { sync }) {
        const changes = batch.map(({ key, value }) => [textOf(key), value && Buffer.from(value)])
        changes.forEach(apply)
        const rewrites = settings.write === 'rewrite' && changes.length > 0
        if (rewrites) await file.truncate((size = 0))
        const bytes = Buffer.concat((rewrites ? [...rows] : changes).map(record))
        await file.write(size, bytes)
        size += bytes.length
        if (sync) await file.sync()
      },
      async close() {
        await file.close()
        if (settings.lock === 'file') await fs.rm(`${directory}/lock`)
      },
    }
  },
}
