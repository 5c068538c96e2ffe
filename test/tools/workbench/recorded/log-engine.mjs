// log-engine.py as an engine module. `--set defect=...` plants a defect, `--set python=...` names the interpreter.
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

const hex = (bytes) => Buffer.from(bytes).toString('hex')
const bytes = (text) => new Uint8Array(Buffer.from(text, 'hex'))

export default {
  name: 'log-engine',
  async open({ directory, settings }) {
    const program = join(import.meta.dirname ?? new URL('.', import.meta.url).pathname, 'log-engine.py')
    const { python = 'python3', defect = '' } = settings
    const child = spawn(python, ['-I', '-S', program, directory, defect], { stdio: ['pipe', 'pipe', 'inherit'] })
    const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    const answer = async () => {
      const { value, done } = await answers.next()
      if (done && settings.crashes) process.exit(7)
      if (done) throw new Error('log-engine.py has ended')
      return JSON.parse(value)
    }
    await answer()
    let last = Promise.resolve()
    const call = (...request) => {
      last = last.then(() => {
        child.stdin.write(`${JSON.stringify(request)}\n`)
        return answer()
      })
      return last
    }
    /** The first key has a prefix for its column family. */
    const entries = async (columnFamily) => {
      const prefix = `${columnFamily}/`
      const pairs = await call('pairs_of', prefix)
      return pairs.map(([key, value]) => ({ key: bytes(key.slice(prefix.length)), value: bytes(value) }))
    }
    return {
      capabilities: { persistent: true, survivesProcessDeath: true, syncWrites: true },
      async get(columnFamily, key) {
        return (await entries(columnFamily)).find((entry) => Buffer.compare(entry.key, key) === 0)?.value
      },
      async write(batch, { sync }) {
        const pairs = batch.map((each) => [
          `${each.columnFamily}/${hex(each.key)}`,
          each.kind === 'put' ? hex(each.value) : null,
        ])
        await call('write', pairs, sync)
      },
      async scan({ columnFamily, start, end, reverse, limit }) {
        const found = (await entries(columnFamily)).filter(
          ({ key }) =>
            (start === undefined || Buffer.compare(key, start) >= 0) &&
            (end === undefined || Buffer.compare(key, end) < 0),
        )
        return (reverse ? found.reverse() : found).slice(0, limit)
      },
      async close() {
        await call('write', [['closed', null]], true)
        const ended = new Promise((resolve) => child.once('close', resolve))
        child.stdin.end()
        await ended
      },
    }
  },
}
