import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { describe, expect, it } from 'vitest'
import { watchNpm } from '#app/cli/process'
import { simulatedEnv } from '#base/env/simulated'
import { needsUnix } from '#test/support/skip'
import { runProgram, BIN } from '../program'

describe('watchNpm', () => {
  /** How often the end of the first parent was reported, for a script that npm runs. */
  async function toldAfterEnd(script: string | undefined, firstParent = 7): Promise<number> {
    const { clock } = simulatedEnv({ seed: 1 })
    let parent = firstParent
    let told = 0
    const stop = watchNpm(
      { environment: { npm_lifecycle_script: script }, clock, parentId: () => parent },
      () => told++,
    )
    await clock.advance(5_000)
    expect(told).toBe(0)
    parent = 1
    await clock.advance(5_000)
    stop()
    return told
  }

  it.each(["'dingo-sandbox'", '"dingo-sandbox"', 'dingo-sandbox', 'dingo-sandbox cluster --ephemeral'])(
    'reports the end of npm once if the script is %s',
    async (script) => {
      expect(await toldAfterEnd(script)).toBe(1)
    },
  )

  it.each([undefined, 'vitest run', 'setsid dingo-sandbox cluster', 'dingo-sandbox cluster & exit', 'dingo-sandboxes'])(
    'ignores the end of the parent if the script is %s',
    async (script) => {
      expect(await toldAfterEnd(script)).toBe(0)
    },
  )

  it('ignores the parent if npm is the first process of a container', async () => {
    expect(await toldAfterEnd("'dingo-sandbox'", 1)).toBe(0)
  })

  it('stops a cluster gracefully when npm has ended', needsUnix('sh'), async () => {
    const small = '--coordinators 1 --stores 1 --engine memory --isolation inline --base-port 0 --ephemeral'
    // Like npm: a shell that stays the parent, and does not forward signals.
    const shell = spawn('sh', ['-c', `"${process.execPath}" "${BIN}" cluster ${small}; exit $?`], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, npm_lifecycle_script: "'dingo-sandbox'" },
    })
    let complaints = ''
    shell.stderr.setEncoding('utf8').on('data', (text: string) => (complaints += text))
    // Closes when the cluster has ended.
    const closed = once(shell, 'close')
    await once(createInterface({ input: shell.stdout }), 'line')
    shell.kill('SIGTERM')
    await closed
    expect(complaints).toMatch(/^Stopping the cluster/)
  })
})

it('ends an ephemeral cluster, and removes its folder, when its parent is killed', needsUnix('sh'), async () => {
  const small = '--coordinators 1 --stores 1 --engine memory --isolation inline --base-port 0 --ephemeral'
  const parent = spawn('sh', ['-c', `"${process.execPath}" "${BIN}" cluster ${small}; exit $?`], {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  // Closes when the cluster has ended.
  const closed = once(parent, 'close')
  const [ready] = (await once(createInterface({ input: parent.stdout }), 'line')) as [string]
  parent.kill('SIGKILL')
  await closed
  expect(existsSync((JSON.parse(ready) as { directory: string }).directory)).toBe(false)
})

it('keeps all nodes running after a hang-up if the output goes to no terminal', needsUnix('SIGHUP'), async () => {
  const args = 'cluster --coordinators 1 --stores 1 --engine memory --isolation process --base-port 0 --ephemeral'
  const child = spawn(process.execPath, [BIN, ...args.split(' ')], { detached: true })
  const closed = once(child, 'close')
  try {
    const [ready] = (await once(createInterface({ input: child.stdout }), 'line')) as [string]
    const { coordinators } = JSON.parse(ready) as { coordinators: string[] }
    // A shell sends it to the whole group.
    process.kill(-child.pid!, 'SIGHUP')
    expect(await runProgram(['--coordinators', ...coordinators, 'table', 'create', 'T'])).toMatchObject({ status: 0 })
  } finally {
    child.kill()
    await closed
  }
})

it('ends an ephemeral cluster whose parent is killed while the program loads', needsUnix('sh'), async () => {
  const small = '--coordinators 1 --stores 1 --engine memory --isolation inline --base-port 0 --ephemeral'
  const killParent = `import Module from 'node:module'
    const load = Module._load
    Module._load = (name, ...rest) => {
      if (name.endsWith('main/dingo-sandbox.cjs')) {
        const parent = process.ppid
        for (process.kill(parent, 'SIGKILL'); process.ppid === parent; );
      }
      return load(name, ...rest)
    }`
  const script = `"$0" --import "$1" "$2" cluster ${small}; exit $?`
  const preload = `data:text/javascript,${encodeURIComponent(killParent)}`
  const parent = spawn('sh', ['-c', script, process.execPath, preload, BIN], { stdio: ['ignore', 'pipe', 'ignore'] })
  parent.stdout.resume()
  // Closes when the cluster has ended.
  expect(await once(parent, 'close')).toEqual([null, 'SIGKILL'])
})
