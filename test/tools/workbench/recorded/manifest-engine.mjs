// Keeps its puts as lines of one file. As LevelDB does with its MANIFEST, it refuses a line with a hole, and ignores one
// that ends early. The settings name the file and the error, and `strict` also refuses an early end.
import { closeSync, fsyncSync, ftruncateSync, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs'

const hex = (bytes) => Buffer.from(bytes).toString('hex')
const bytes = (text) => new Uint8Array(Buffer.from(text, 'hex'))

export default {
  name: 'manifest-engine',
  open({ directory, settings: { file = 'MANIFEST-000001', error = 'Corruption', strict } }) {
    mkdirSync(directory, { recursive: true })
    const handle = openSync(`${directory}/${file}`, 'a')
    const content = readFileSync(`${directory}/${file}`, 'latin1')
    const whole = content.slice(0, content.lastIndexOf('\n') + 1)
    if (/[^\da-f \n]/.test(whole) || (strict && whole !== content)) throw new Error(error)
    ftruncateSync(handle, whole.length)
    const rows = new Map(
      whole
        .split('\n')
        .slice(0, -1)
        .map((line) => line.split(' ')),
    )
    return {
      capabilities: { persistent: true, survivesProcessDeath: true, syncWrites: true },
      get: (_, key) => (rows.has(hex(key)) ? bytes(rows.get(hex(key))) : undefined),
      write(batch, { sync }) {
        for (const { key, value } of batch.filter(({ kind }) => kind === 'put')) {
          // Several calls let a power loss keep a later part without an earlier one.
          for (const part of `${hex(key)} ${hex(value)}\n`.match(/[^]{1,1024}/g)) writeSync(handle, part)
          rows.set(hex(key), hex(value))
        }
        if (sync) fsyncSync(handle)
      },
      scan: ({ start = [] }) =>
        [...rows.keys()]
          .sort()
          .filter((key) => key >= hex(start))
          .map((key) => ({ key: bytes(key), value: bytes(rows.get(key)) })),
      close() {
        fsyncSync(handle)
        closeSync(handle)
      },
    }
  },
}
