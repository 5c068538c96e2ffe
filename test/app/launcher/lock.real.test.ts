import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { temporaryDirectory } from './support/fake-project'

const PROCESSES = 6
const LOCKS = 40

/** Each process takes all locks. The first one ends without releasing them; the others start together. */
const script = `
import { once } from 'node:events'
import { appendFile } from 'node:fs/promises'
import { withLock } from ${JSON.stringify(new URL('../../../src-main/app/launcher/lock.mjs', import.meta.url).href)}
console.log('ready')
await once(process.stdin.resume(), 'end')
for (let number = 0; number < ${LOCKS}; number++) {
  void withLock(number + '-lock', async () => {
    if (process.argv[1] === 'abandon') await new Promise(() => setImmediate(process.exit))
    await appendFile(number + '-log', '(')
    await appendFile(number + '-log', ')')
  })
}
`

it('gives an abandoned lock to one process at a time', async () => {
  const cwd = temporaryDirectory()
  const run = async (modes: readonly string[]) => {
    const children = modes.map((mode) =>
      spawn(process.execPath, ['--input-type=module', '-e', script, mode], { cwd, stdio: ['pipe', 'pipe', 'ignore'] }),
    )
    await Promise.all(children.map((child) => once(child.stdout, 'data')))
    for (const child of children) child.stdin.end()
    await Promise.all(children.map((child) => once(child, 'exit')))
  }
  await run(['abandon'])
  await run(Array.from({ length: PROCESSES }, () => 'work'))
  const logs = Array.from({ length: LOCKS }, (_, number) => readFileSync(join(cwd, `${number}-log`), 'utf8'))
  expect(new Set(logs)).toEqual(new Set(['()'.repeat(PROCESSES)]))
})
