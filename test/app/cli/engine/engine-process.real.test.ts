import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { runProgram } from '../program'
import { CommandLine } from '../support'

// Real engine processes; engine-commands.test.ts tests the output in detail.

let folder: string
const operations =
  "# dingo-sandbox operations 1\nput default 'a' 'x'\ndelete default 'a'\nreopen\nget default 'a'  # expected nothing\n"
const commands = new CommandLine()
commands.files.set('case.ops', Buffer.from(operations))
const run = (...args: readonly string[]) => commands.run('engine', ...args)
const engineAt = (name: string) => join(folder, name)

beforeAll(async () => {
  Object.assign(commands, await engineProcesses())
  folder = await mkdtemp(join(tmpdir(), 'dingo-engine-commands-'))
  const example = await readFile(join(projectDirectory, 'resources', 'engines', 'my-engine.mjs'), 'utf8')
  await writeFile(join(folder, 'right.mjs'), example)
  // Deletes nothing.
  await writeFile(join(folder, 'wrong.mjs'), example.replace('exists ? 1 : 0', "exists && kind === 'put' ? 1 : 0"))
  await writeFile(
    join(folder, 'crash.mjs'),
    example.replace('async scan(', 'async scan() { process.abort() }, async unused('),
  )
  await writeFile(
    join(folder, 'lost.mjs'),
    example.replace('async scan(', "async scan() { void Promise.reject(new Error('lost')); return [] }, async unused("),
  )
  await writeFile(join(folder, 'case.ops'), operations)
})
afterAll(() => rm(folder, { recursive: true, force: true }))

describe('the commands for raw engines', () => {
  it('replay operations on an engine in a process of its own', async () => {
    const replay = (name: string) => run('replay', 'case.ops', '--engine', engineAt(name))
    expect(await replay('right.mjs')).toMatchObject({ status: 0, stdout: expect.stringContaining('were right') })
    expect(await replay('wrong.mjs')).toMatchObject({ status: 1, stdout: expect.stringContaining("got      'x'") })
  })

  it('find an engine that ends its process, and name the operation', async () => {
    const { status, stdout } = await run('replay', 'case.ops', '--engine', engineAt('crash.mjs'))
    expect([status, stdout]).toEqual([1, expect.stringMatching(/ended its process \(SIGABRT\) during: scan default/)])
  })

  it('show an error that no call has received, without code of this program', async () => {
    const { stdout } = await run('replay', 'case.ops', '--engine', engineAt('lost.mjs'))
    expect(stdout).toMatch(/Error: lost\n +at .*lost\.mjs:\d+:\d+\)\n +No "await" or "catch" received this error\.\n/)
    expect(stdout).not.toMatch(/engine-process|Node\.js/)
  })

  it('continue step by step with the keys of the user, in the built program', async () => {
    const args = ['engine', 'replay', 'case.ops', '--engine', './right.mjs', '--step']
    const { status, stderr } = await runProgram(args, '\r\rc', 'pipe', folder)
    expect([status, stderr]).toEqual([0, expect.stringMatching(/^reopen\n +data\/pairs: new, \d+ bytes\nget/m)])
  })
})
