import { describe, expect, it } from 'vitest'
import { acceptRealTime } from '#test/support/real-time'
import { addressOfRun } from '#tools/lab/common/links'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { CommandLine } from '../support'

// The Lab's only real timer reports its progress.
acceptRealTime('timers')

const head = 'dingo-lab 1\nseed 1\ncluster 1+1\n'

function commandLine(run: string): CommandLine {
  const commands = new CommandLine()
  commands.files.set('run.lab', new TextEncoder().encode(run))
  return commands
}

describe('lab run', () => {
  it('ends with status 2 for an invalid file, because 1 means that a check failed', async () => {
    const { status, stderr } = await commandLine('dingo-lab 2').run('lab', 'run', 'run.lab')
    expect([status, stderr]).toEqual([2, expect.stringMatching(/^RUN_FILE_INVALID: Line 1 /)])
  })

  it('says that the final checks were skipped, and which actions had no effect', async () => {
    const { status, stderr } = await commandLine(`${head}@0/3000ms get nosuch/k`).run('lab', 'run', 'run.lab')
    expect(status).toBe(0)
    expect(stderr).toContain('there is no table nosuch')
    expect(stderr).toContain('The final checks were skipped')
  })

  it.each(['run', 'shrink'])('gives up a run of many hours in "lab %s", and says how to continue', async (command) => {
    const commands = commandLine(`${head}@99999999 reconnect`)
    const { status, stderr } = await commands.run('lab', command, 'run.lab', '--max-events', '1000')
    expect([status, stderr]).toEqual([2, expect.stringMatching(/not ended after 1000 events.*--max-events 10000/)])
  })

  it.each(['run', 'shrink'])('warns in "lab %s" that another version has recorded the run', async (command) => {
    const commands = commandLine(`${head}@0/1000ms table t\n@0/2000ms trace-hash 0123456789abcdef`)
    const { stdout, stderr } = await commands.run('lab', command, 'run.lab')
    expect(stdout + stderr).toContain('Warning: this run was recorded by another version')
  })

  it('prints nothing more for a run with final checks', async () => {
    const { status, stderr } = await commandLine(`${head}@0/3000ms finish`).run('lab', 'run', 'run.lab')
    expect([status, stderr]).toEqual([0, ''])
  })
})

describe('lab search', () => {
  it('ends with status 1 and includes the run in its JSON if a check fails', async () => {
    const { status, stdout } = await new CommandLine().run('lab', 'search', '--bug', 'double-writes', '--json')
    expect(status).toBe(1)
    const found = JSON.parse(stdout) as { readonly run: string; readonly violation: { readonly check: string } }
    expect(parseRun(found.run)).toMatchObject({
      settings: { bug: 'double-writes' },
      violation: { check: found.violation.check },
    })
  })

  it('says in words how the results of two stores differ', async () => {
    const { stderr } = await new CommandLine().run('lab', 'search', '--bug', 'double-writes')
    expect(stderr).toMatch(/with the result "[a-z, ]+"; S\d got "[a-z, ]+"\./)
  })

  it('says how many seeds it has tried when it is interrupted, and how to continue', async () => {
    const commands = new CommandLine()
    commands.onProgress = (line) => {
      if (line?.startsWith('2 seeds') === true) commands.interrupt.abort()
    }
    const { status, stderr } = await commands.run('lab', 'search', '--seed', '7', '--events', '100')
    expect([status, stderr]).toEqual([
      130,
      'CANCELLED: The search was interrupted after 2 of 100 seeds. No check failed in them. To continue, use --seed 9.',
    ])
  })
})

describe('lab shrink', () => {
  it('uses the violation of this version, not the one in the file', async () => {
    const run = `${head}bug double-writes
@0/1000ms table t
@0/5000ms get t/k
@0/5100ms insert t/k 1
@0/5200ms finish
@0/5050ms violation liveness "Old"`
    const { status, stdout } = await commandLine(run).run('lab', 'shrink', 'run.lab')
    expect(status).toBe(0)
    const { actions, violation } = parseRun(stdout)
    expect(actions.map(({ action }) => action.form)).toEqual(['table NAME REGIONS?', 'insert KEY VALUE', 'finish'])
    expect(violation?.check).toBe('linearizability')
  })

  it('prints the shortest run so far and exits with status 130 when interrupted', async () => {
    const commands = commandLine(
      `${head}bug double-writes\n@0/1000ms table t\n@0/5100ms insert t/k 1\n@0/5200ms finish`,
    )
    // The first replay is too short to notice the interrupt.
    commands.interrupt.abort()
    const { status, stdout, stderr } = await commands.run('lab', 'shrink', 'run.lab')
    expect([status, parseRun(stdout).violation?.check]).toEqual([130, 'linearizability'])
    expect(stderr).toContain('Interrupted')
  })
})

describe('lab open', () => {
  it('passes a link to the program, without the site that it names', async () => {
    const address = await addressOfRun({ text: head, position: { branch: 'main', event: 830 } })
    const commands = new CommandLine()
    expect((await commands.run('lab', 'open', `https://example.com/#${address}`)).status).toBe(0)
    expect(commands.started).toEqual([[`#${address}`]])
    expect((await commands.run('lab', 'run', `#${address}`)).stdout).toMatch(/events[^]*No check failed\./)
  })

  it('refuses a damaged link', async () => {
    const commands = new CommandLine()
    const { status, stderr } = await commands.run('lab', 'open', '#/lab?run=abc')
    expect([status, stderr]).toEqual([2, expect.stringMatching(/^LINK_INVALID: The link is incomplete/)])
    expect(commands.started).toEqual([])
  })
})
