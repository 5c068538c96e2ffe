import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { CommandLine } from '../support'

/** It ignores deletes in every third opening that gets one. The count is in a file, so it lasts across processes. */
const code = `import { appendFileSync, statSync } from 'node:fs'
import example from './example.mjs'
const counter = new URL('./counter', import.meta.url)
const count = () => (appendFileSync(counter, '.'), statSync(counter).size)
export default {
  name: 'moody',
  async open(options) {
    appendFileSync(counter, '')
    const engine = await example.open(options)
    let isWrong
    const isKept = ({ kind }) => kind === 'put' || !(isWrong ??= count() % 3 === 0)
    return { ...engine, write: (batch, how) => engine.write(batch.filter(isKept), how) }
  },
}`
const operations = `# dingo-sandbox operations 1
put default 'x' '1'
put default 'a' '1'
flush
delete default 'a'
put default 'y' '1'
`

let folder: string
const commands = new CommandLine()
beforeAll(async () => {
  Object.assign(commands, await engineProcesses())
  folder = await mkdtemp(join(tmpdir(), 'dingo-intermittent-'))
  await copyFile(join(projectDirectory, 'resources/engines/my-engine.mjs'), join(folder, 'example.mjs'))
  await writeFile(join(folder, 'moody.mjs'), code)
})
afterAll(() => rm(folder, { recursive: true }))

async function run(command: string, file: string) {
  await writeFile(join(folder, 'counter'), '')
  commands.files.set('case.ops', Buffer.from(file))
  return commands.run(
    'engine',
    command,
    'case.ops',
    '--engine',
    join(folder, 'moody.mjs'),
    '--allow',
    join(folder, 'counter'),
  )
}

it('says how often a file without a rate fails, although its first attempt passes', async () => {
  const { status, stdout } = await run('replay', operations)
  expect([status, stdout]).toEqual([1, expect.stringContaining('3 of 10 attempts failed')])
})

it('shrinks a defect that fails only sometimes, and saves its rate and its original list', async () => {
  const { status, stdout: saved } = await run('shrink', operations)
  expect(status).toBe(0)
  expect(saved.match(/^[a-z]+/gm)).toEqual(['put', 'delete', 'scan'])
  expect(saved).toMatch(/^# failed in [34] of 10 attempts$/m)
  // With other timing, the short list may always pass. The file still has the original one.
  expect(await run('replay', saved.replace(/^delete .*\n/m, ''))).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(
      /3 of 10 attempts failed[^]*The shortened sequence of operations passed (?:1[1-9]|2\d) attempts/,
    ),
  })
})
