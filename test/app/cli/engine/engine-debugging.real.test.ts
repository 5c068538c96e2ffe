import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { RealClock } from '#base/env'
import { engineProcesses, engineProgram } from '#test/support/engine-processes'
import { needsLinux } from '#test/support/skip'
import { runEngine } from '#tools/workbench/process/run-engine'
import { CommandLine } from '../support'

const oddEngine = resolve('test/database/raw-engines/support/odd-engine.mjs')
const command = `"${process.execPath}" "${oddEngine}" panics`
const operations = "# dingo-sandbox operations 1\nput default 'a' 'x'\nreopen\nget default 'a'\n"

async function commandLine(keys = ''): Promise<CommandLine> {
  const commands = Object.assign(new CommandLine(), await engineProcesses())
  commands.files.set('case.ops', Buffer.from(operations))
  commands.keys = keys
  return commands
}

describe('the standard error of an executable', () => {
  it('is shown below the operation that caused it, with the message of a panic, and is saved completely', async () => {
    const commands = await commandLine()
    const processes = await engineProcesses()
    // Random operations would take seconds to shorten.
    commands.runEngine = (work) =>
      processes.runEngine({ ...work, run: { kind: 'replay', operations, stepping: false } })
    const { stdout } = await commands.run('engine', 'test', '--exec', command, '--only', 'differential')
    expect(stdout).toMatch(/\| panic: no such page in \d+\n +\| main\.call0\(\)\n/)
    expect(stdout).not.toContain('main.call250()')
    expect(stdout).toContain('add --wait')
    const [, file = ''] = /full output of the engine: (\S+)/.exec(stdout) ?? []
    expect(Buffer.from(commands.files.get(file) ?? []).toString()).toMatch(/panic: [^]*call250[^]*call499/)
  })

  it('is printed completely by a replay', async () => {
    const { stdout, stderr } = await (
      await commandLine()
    ).run('engine', 'replay', 'case.ops', '--engine', `exec:${command}`)
    expect(stdout).toMatch(
      /1\. put default 'a' 'x'\n +\| writing\n +2\. reopen\n +3\. get default 'a'\n +\| panic: no such page/,
    )
    expect(stdout).not.toContain('Its last messages')
    expect(stderr).toMatch(/get default 'a'\n +\| panic: [^]*call250/)
  })
})

describe('a debugger', needsLinux('/proc'), () => {
  const behindShell = `exec:sh -c '${command}; true'`

  it('gets the pid of the engine behind a shell, before the operation that fails', async () => {
    const commands = await commandLine('\r')
    const { status, stderr } = await commands.run('engine', 'replay', 'case.ops', '--engine', behindShell, '--wait')
    expect(stderr).toMatch(
      /pid (\d+), and waits before: get default 'a'\n.*\n +gdb -p \1\n +dlv attach \1\n[^]*panic: no such page in \1\n/,
    )
    expect(status).toBe(1)
  })

  it('gets the pid of each new process before it opens its files', async () => {
    const commands = await commandLine('\r'.repeat(9))
    const { stderr } = await commands.run('engine', 'replay', 'case.ops', '--engine', behindShell, '--wait', '--step')
    expect(stderr).toMatch(/waits before: its start[^]*a new process, with pid (\d+),[^]*panic: no such page in \1\n/)
  })

  it('can keep the engine at a breakpoint for any time', async () => {
    await engineProcesses()
    const clock = new RealClock()
    // Each start of a process seems to take 15 seconds.
    clock.setRepeatingTimer = (_periodMs, callback) =>
      clock.setTimer(20, () => {
        for (let second = 0; second < 15; second += 1) callback()
      })
    const directory = await mkdtemp(join(tmpdir(), 'dingo-debugger-'))
    const { findings, checks } = await runEngine({
      program: engineProgram,
      clock,
      job: {
        engine: { command: [process.execPath, oddEngine, 'panics'] },
        run: { kind: 'replay', operations: '# dingo-sandbox operations 1\nreopen\n', stepping: true },
        debugging: { isUnlimited: true },
        directory,
      },
      onEvent: () => undefined,
      onPause: () => Promise.resolve(),
      signal: new AbortController().signal,
    }).finally(() => rm(directory, { recursive: true }))
    expect({ findings, checks }).toEqual({ findings: [], checks: 1 })
  })
})
