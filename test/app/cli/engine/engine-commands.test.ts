import { describe, expect, it } from 'vitest'
import { exitStatus, type CommandContext } from '#app/cli/command'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { bytesLiteral } from '#database/raw-engines/operations/operation-text'
import { text } from '#locales/tools/workbench-text'
import { withFailureRate } from '#tools/workbench/common/failure-rate'
import { runNames, type Finding, type ProcessEvent } from '#tools/workbench/run-events'
import { CommandLine } from '../support'

type Work = Parameters<CommandContext['runEngine']>[0]

const lostWrite: Finding = {
  title: "A wrong answer to: get default 'a'",
  seed: 37,
  operations:
    "# dingo-sandbox operations 1\n# found by differential, seed 37\nput default 'a' 'x'\nreopen\nget default 'a'\n",
  expected: "'x'",
  actual: 'nothing',
}
const result = (findings: readonly Finding[] = []) => ({
  findings,
  checks: 400,
  notes: [],
  skipped: undefined,
  tookMs: 100,
})
const sometimes = (failures: number): Finding => withFailureRate(lostWrite, { failures, attempts: 10 })
const allRuns = ['--only', runNames.join()]
const lastLine = (text: string) => text.trimEnd().split('\n').at(-1) ?? ''

/** An engine whose runs find what `findingsOf` returns. */
function commandLine(findingsOf: (work: Work) => readonly Finding[]) {
  const commands = new CommandLine()
  const works: Work[] = []
  commands.runEngine = (work) => {
    works.push(work)
    return Promise.resolve(result(findingsOf(work)))
  }
  return { commands, works }
}

describe('the seeds of engine test', () => {
  it('begin at a random number, which is printed and repeats the test', async () => {
    const { commands, works } = commandLine(() => [])
    delete commands.environment['DINGO_SANDBOX_FIRST_SEED']
    const { stdout } = await commands.run('engine', 'test', './mine.mjs')
    const printedSeed = Number(/--first-seed (\d+)/.exec(stdout)?.[1])
    expect(printedSeed).toBeGreaterThan(1)
    expect(works.splice(0).map(({ firstSeed }) => firstSeed)).toEqual(runNames.map(() => printedSeed))
    const again = await commands.run('engine', 'test', './mine.mjs', '--first-seed', '77', '--json')
    expect([works[0], JSON.parse(lastLine(again.stdout))]).toMatchObject([{ firstSeed: 77 }, { firstSeed: 77 }])
  })
})

describe('a saved failure', () => {
  /** Returns a command line that has saved a finding of `volume`, which its random operations no longer find. */
  async function afterFailure(stillFails: boolean) {
    const finding = { ...lostWrite, operations: lostWrite.operations?.replace('differential', 'volume') }
    let isSaved = false
    const line = commandLine(({ run }) =>
      (isSaved ? stillFails && typeof run === 'object' : run === 'volume') ? [finding] : [],
    )
    await line.commands.run('engine', 'test', './mine.mjs')
    isSaved = true
    line.works.length = 0
    return { ...line, files: [...line.commands.files.keys()] }
  }

  it('is replayed before all runs, and fails the test without being saved again', async () => {
    const { commands, works, files } = await afterFailure(true)
    const { status, stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect([status, works[0]]).toMatchObject([1, { run: { kind: 'replay' }, seed: 37 }])
    expect(lastLine(stdout)).toContain(files[0])
    expect([...commands.files.keys()]).toEqual(files)
  })

  it('is followed by all runs if it passes', async () => {
    const { commands, works, files } = await afterFailure(false)
    const { status, stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect([status, works.slice(1).map(({ run }) => run)]).toEqual([0, runNames])
    expect(stdout).toMatch(new RegExp(`passed +saved +${files[0]}`))
  })

  it('is not replayed for other runs, a single seed, or another engine', async () => {
    const { commands } = await afterFailure(true)
    expect((await commands.run('engine', 'test', './mine.mjs', '--skip', 'volume')).status).toBe(0)
    expect((await commands.run('engine', 'test', './mine.mjs', '--seed', '1')).status).toBe(0)
    commands.observed = { ...commands.observed, name: 'other' }
    expect((await commands.run('engine', 'test', './other.mjs')).status).toBe(0)
  })

  it('makes the test incomplete if it cannot be read', async () => {
    const { commands } = commandLine(({ run }) => {
      if (typeof run === 'object') throw new SandboxError('RUN_FILE_INVALID', 'Line 1 is wrong.')
      return []
    })
    commands.files.set('engine-failures/mine.ops', Buffer.from('nonsense'))
    const { status, stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect([status, stdout]).toEqual([6, expect.stringMatching(/mine\.ops.*Line 1 is wrong/)])
  })
})

describe('engine test', () => {
  it('lists the capabilities that it ignores', async () => {
    const { commands } = commandLine(() => [])
    commands.observed = { ...commands.observed, ignoredCapabilities: ['verifyReads'] }
    expect((await commands.run('engine', 'test', './mine.mjs')).stdout).toContain('the tests ignore: verifyReads.')
  })

  it('names the runs that have not finished when it is interrupted', async () => {
    const { commands } = commandLine(({ run }) => {
      if (run === 'conformance') return []
      commands.interrupt.abort()
      throw new SandboxError('CANCELLED', 'Interrupted.')
    })
    const only = 'conformance,power-loss,volume'
    const { status, stderr } = await commands.run('engine', 'test', './mine.mjs', '--only', only)
    expect([status, stderr]).toEqual([
      130,
      'CANCELLED: Interrupted after 1 of 3 tests. Not finished: power-loss, volume.',
    ])
  })

  it('omits capabilities of which nothing is known', async () => {
    const { commands } = commandLine(() => [])
    commands.observed = { ...commands.observed, observed: { persistent: true, syncWrites: false } }
    const { stdout } = await commands.run('engine', 'test', './mine.mjs', '--declarations')
    expect(stdout).toMatch(/^keeps data when closed +yes +yes\nsynchronous writes +no\nbytes of a key/m)
  })

  it('prints the declarations unasked only if one is contradicted', async () => {
    const { commands } = commandLine(() => [])
    commands.observed = { ...commands.observed, declared: { syncWrites: true }, observed: { syncWrites: true } }
    expect((await commands.run('engine', 'test', './mine.mjs')).stdout).toMatch(/^To repeat this test/)
    commands.observed = { ...commands.observed, observed: { syncWrites: false } }
    const { stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect(stdout).toMatch(/^synchronous writes +yes +no$[^]*^The engine declares syncWrites, but the opposite/m)
  })

  it('ends with status 0 and the next command if there is no defect', async () => {
    const { commands, works } = commandLine(() => [])
    const { status, stdout } = await commands.run('engine', 'test', './mine.mjs', '--set', 'cache=8 MiB')
    expect([status, lastLine(stdout)]).toEqual([
      0,
      'dingo-sandbox cluster --ephemeral --engine ./mine.mjs --set "cache=8 MiB"',
    ])
    expect(works.map(({ run }) => run)).toEqual(expect.arrayContaining(['conformance', 'differential', 'power-loss']))
  })

  it('ends with a command that a shell understands', async () => {
    const { commands } = commandLine(() => [])
    const { stdout } = await commands.run('engine', 'test', '--exec', 'python3 "$HOME/my engine.py"')
    expect(stdout).toMatch(/\nNot tried: .*more data, hours of use\./)
    expect(lastLine(stdout)).toMatch(/ --engine 'exec:python3 "\$HOME\/my engine\.py"'$/)
  })

  it.each([
    ["python3 ./o'brien.py", 'A quotation mark in the command is not closed.'],
    ['./mine > log', 'No shell runs this command, so it cannot contain >.'],
  ])('refuses the command %s instead of running another', async (command, reason) => {
    const { status, stderr } = await commandLine(() => []).commands.run('engine', 'test', '--exec', command)
    expect(status).toBe(2)
    expect(stderr).toContain(reason)
  })

  it('saves a defect and ends with a command that repeats it', async () => {
    const { commands } = commandLine(({ run }) => (run === 'differential' ? [lostWrite] : []))
    const { status, stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect(status).toBe(1)
    const [, file = ''] = /^dingo-sandbox engine replay (\S+\.ops) --engine \.\/mine\.mjs$/.exec(lastLine(stdout)) ?? []
    expect(Buffer.from(commands.files.get(file) ?? []).toString()).toContain("put default 'a' 'x'\nreopen\n")
    // The file is all that a replay needs.
    commands.runEngine = ({ run }) => {
      expect(run).toMatchObject({ kind: 'replay', operations: expect.stringContaining('reopen') as string })
      return Promise.resolve(result([lostWrite]))
    }
    expect((await commands.run('engine', 'replay', file, '--engine', './mine.mjs')).status).toBe(1)
  })

  it('looks for fewer operations after the results, until it finds none', async () => {
    const finding = (operations: readonly string[], isUnfinished: boolean): Finding => ({
      title: 'No order explains an answer',
      seed: 5,
      operations: ['# dingo-sandbox operations 1', ...operations, ''].join('\n'),
      shortened: { left: operations.length, all: 50, isUnfinished },
    })
    const puts = ["put default 'a' '1'", "put default 'b' '1'", "put default 'c' '1'"]
    const { commands, works } = commandLine(({ run }) => {
      if (run === 'concurrency') return [finding(puts, true)]
      return typeof run === 'object' && run.kind === 'repeat' ? [finding(puts.slice(1), true)] : []
    })
    const { stdout } = await commands.run('engine', 'test', './mine.mjs', '--only', 'concurrency')
    expect(works.map(({ run }) => run)).toMatchObject([
      'concurrency',
      { kind: 'repeat', run: 'concurrency', isShortening: true },
      { kind: 'repeat', operations: expect.not.stringContaining(puts[0] ?? '') as string },
    ])
    const [, file = ''] = /^dingo-sandbox engine replay (\S+\.ops) /.exec(lastLine(stdout)) ?? []
    expect(Buffer.from(commands.files.get(file) ?? []).toString()).not.toContain(puts[0])
  })

  it('prints the last lines of an error, which say most', async () => {
    const trace = `It ended\n${'  File "engine.py", line 9\n'.repeat(20)}KeyError: 7`
    const findings = [
      { title: `The engine cannot open: ${trace}` },
      { title: 'A wrong answer', expected: 'no error', actual: trace },
    ]
    const { commands } = commandLine(({ run }) => (run === 'differential' ? findings : []))
    const { stdout } = await commands.run('engine', 'test', './mine.mjs', ...allRuns)
    expect(stdout.match(/^ {2}KeyError: 7$/gm)).toHaveLength(2)
  })

  it('shows only the simplest finding of a basic run, and lets the other runs wait', async () => {
    const error = { title: 'A rule with a long error', expected: text('engines.noError'), actual: 'It is locked' }
    const rules = [error, { title: 'A short rule', expected: '1', actual: '0' }]
    const { commands, works } = commandLine(({ run }) => (run === 'differential' ? [] : rules))
    const { status, stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect([status, works.map(({ run }) => run)]).toEqual([1, ['differential', 'conformance']])
    expect(stdout).toMatch(/A short rule[^]*^waiting +power-loss, .*resources$[^]*One defect was found/m)
    await commands.run('engine', 'test', './mine.mjs', '--keep-going')
    expect(works.map(({ run }) => run)).toContain('resources')
  })

  it('does not let a run wait that will not apply to the engine', async () => {
    const { commands } = commandLine(({ run }) => (run === 'differential' ? [lostWrite] : []))
    commands.observed = { ...commands.observed, declared: { durable: false, parallelCalls: false } }
    const { stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect(stdout).toMatch(/^waiting +conformance, volume, resources$/m)
  })

  it('begins with the simplest example, and names runs that have found the same defect', async () => {
    const long = { ...lostWrite, operations: lostWrite.operations?.replace('reopen', `${'flush\n'.repeat(9)}reopen`) }
    const { commands } = commandLine(({ run }) => {
      if (run === 'differential') return [long]
      if (run === 'power-loss')
        return [{ ...lostWrite, operations: lostWrite.operations?.replace('differential', run) }]
      // The operations of the power loss are right without it, and those of the disk fault are not.
      if (run === 'disk-faults')
        return [{ ...lostWrite, title: text('engines.diskErrorAndPowerLoss', { reason: 'No file' }) }]
      return typeof run === 'object' && run.kind === 'repeat' ? [lostWrite] : []
    })
    const { stdout } = await commands.run('engine', 'test', './mine.mjs', ...allRuns)
    expect(stdout).toMatch(/disk-faults .*\n +Probably the defect that power-loss has found/)
    const [, file = ''] =
      /There are 2 failures, and one mistake can cause them all\. Begin with this one:\n.* replay (\S+) /.exec(
        stdout,
      ) ?? []
    expect(Buffer.from(commands.files.get(file) ?? []).toString()).toContain('found by power-loss')
  })

  describe('does not blame an earlier defect', () => {
    const notOpened = { ...lostWrite, title: 'The engine cannot open after a power loss' }
    const failed = (message: string) => ({
      expected: text('engines.noError'),
      actual: text('engineErrors.quoted', { text: message }),
    })
    const crash = (doing: 'openAfterPowerLoss' | 'itsStart') => ({
      title: 'It has crashed',
      crash: { end: 'SIGSEGV', doing: text(`engines.${doing}`) },
    })
    const rule = (title: string) => ({ title, expected: '1', actual: '0' })
    const outputWith = async (findings: Readonly<Record<string, Finding>>, repeated: Finding = notOpened) => {
      const { commands } = commandLine(({ run }) =>
        [typeof run === 'string' ? findings[run] : repeated].filter((each) => each !== undefined),
      )
      return (await commands.run('engine', 'test', './mine.mjs', ...allRuns)).stdout
    }

    it.each<[string, Record<string, Finding>]>([
      ['of power losses for a flipped bit', { 'power-loss': notOpened, corruption: lostWrite }],
      ['of power losses for a disk error without one', { 'power-loss': notOpened, 'disk-faults': lostWrite }],
      ['of flipped bits for parallel operations', { corruption: notOpened, concurrency: lostWrite }],
      ['for operations that fail in another way there', { differential: lostWrite, volume: lostWrite }],
      [
        'of power losses for a crash without one',
        { 'power-loss': crash('openAfterPowerLoss'), volume: crash('itsStart') },
      ],
      [
        'of reopening for a rule that does not reopen',
        { differential: lostWrite, conformance: rule('iteration: seeks') },
      ],
      [
        'for a rule with another error',
        { differential: { ...lostWrite, ...failed('No file') }, conformance: { title: 'a rule', ...failed('Locked') } },
      ],
    ])('%s', async (_, findings) => {
      expect(await outputWith(findings)).toContain('There are 2 failures')
    })

    it('unless a mere kill tears a batch, which a disk error and a parallel read then see, too', async () => {
      const torn = { ...lostWrite, title: text('engines.neverExisted'), details: [text('engines.nothingLost')] }
      const findings = {
        'power-loss': torn,
        'disk-faults': lostWrite,
        concurrency: { ...lostWrite, details: [text('engines.probed')] },
      }
      expect(await outputWith(findings, torn)).toContain('One defect was found')
      expect(await outputWith({ ...findings, concurrency: lostWrite }, torn)).toContain('There are 2 failures')
    })

    it('unless a rule shows the same error, or wrong data after the same kinds of operations', async () => {
      const sameError = {
        differential: { ...lostWrite, ...failed('No file 7') },
        conformance: { title: 'a rule', ...failed('No file 8.') },
      }
      expect(await outputWith(sameError)).toContain('Probably the defect that differential')
      const sameKinds = { differential: lostWrite, conformance: rule('closing and reopening: keeps all data') }
      expect(await outputWith(sameKinds)).toContain('Probably the defect that differential')
    })
  })

  it('prints only the operations near the wrong answer of a long list', async () => {
    const operations = `# dingo-sandbox operations 1\n${'flush\n'.repeat(114)}scan default  # wrong answer\nflush\n`
    const { stdout } = await commandLine(() => [{ ...lostWrite, operations }]).commands.run(
      'engine',
      'test',
      './mine.mjs',
    )
    expect(stdout).toMatch(
      /… 100 more operations\n(?: +\d+\. flush\n){14} +115\. scan default.*\n +… 1 more operation\n/,
    )
  })

  it('suggests "engine shrink" for a long finding', async () => {
    const long = { ...lostWrite, shortened: { left: 395, all: 800, isUnfinished: false } }
    const { commands } = commandLine(({ run }) => (run === 'differential' ? [long] : []))
    const { stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect(stdout).toMatch(/^dingo-sandbox engine shrink engine-failures\S+ --engine \.\/mine\.mjs$/m)
  })

  it.each([
    ['power-loss', true],
    ['disk-faults', false],
  ])('after %s, suggests --wait only if strace lets a debugger attach', async (run, isSuggested) => {
    const finding = { ...lostWrite, operations: lostWrite.operations?.replace('differential', run) }
    const { commands } = commandLine(() => [finding])
    commands.observed = { ...commands.observed, usesDisk: false }
    const { stdout } = await commands.run('engine', 'test', '--exec', './mine', '--only', run)
    const [, file = ''] = /engine replay (\S+\.ops) /.exec(lastLine(stdout)) ?? []
    const replayed = await commands.run('engine', 'replay', file, '--engine', 'exec:./mine')
    expect([stdout, replayed.stdout].map((each) => each.includes('--wait'))).toEqual([isSuggested, isSuggested])
  })

  describe('after a change of the code', () => {
    /** @returns all output, after one test before the change and one after it */
    async function watched(commands: CommandLine, run: string, change: () => void): Promise<string> {
      let results = 0
      const { runEngine } = commands
      commands.runEngine = (work) => runEngine(work).finally(() => (results += 1))
      let isIdle = false
      commands.onWrite = () => {
        isIdle = results > 0
        return Promise.resolve()
      }
      const ended = commands.run('engine', 'test', './mine.mjs', '--only', run, '--watch', '--json')
      await expect.poll(() => isIdle).toBe(true)
      results = 0
      isIdle = false
      change()
      commands.changeCode()
      await expect.poll(() => isIdle).toBe(true)
      commands.interrupt.abort()
      return (await ended).stdout
    }

    it('repeats a defect as often as its rate demands', async () => {
      let replays = 0
      const { commands } = commandLine(({ run }) => {
        if (run === 'differential') return replays === 0 ? [sometimes(3)] : []
        replays += 1
        return replays === 15 ? [lostWrite] : []
      })
      const stdout = await watched(commands, 'differential', () => undefined)
      expect(JSON.parse(lastLine(stdout))).toMatchObject({ findings: [{ rate: { failures: 3, attempts: 10 } }] })
    })

    it('repeats the operations of a crash, which the run may not cause again', async () => {
      const crash = { title: 'It has crashed', crash: { end: 'SIGSEGV', doing: 'reopen' } }
      const { commands, works } = commandLine(() => {
        if (works.length === 1) return [{ ...crash, savedOperations: lostWrite.operations }]
        return works.length === 5 ? [crash] : []
      })
      const stdout = await watched(commands, 'differential', () => undefined)
      expect(JSON.parse(lastLine(stdout))).toMatchObject({ findings: [crash] })
    })

    it('no longer holds the engine to a promise that it has taken back', async () => {
      const { commands } = commandLine(({ observed }) => (observed?.declared.verifiesReads === true ? [lostWrite] : []))
      commands.observed = { ...commands.observed, declared: { verifiesReads: true } }
      const stdout = await watched(commands, 'corruption', () => {
        commands.observed = { ...commands.observed, declared: {} }
      })
      expect(JSON.parse(lastLine(stdout))).toMatchObject({ run: 'corruption', findings: [] })
    })

    it('saves the system calls and the output of the new code', async () => {
      let call = 'write("old")'
      const { commands } = commandLine(() => [
        {
          ...lostWrite,
          remains: { calls: [{ call, fate: 'lost' }], files: [] },
          output: [{ printed: call }],
          allOutput: call,
        },
      ])
      const stdout = await watched(commands, 'power-loss', () => (call = 'write("new")'))
      expect(JSON.parse(lastLine(stdout))).toMatchObject({ findings: [{ remains: { calls: [{ call }] } }] })
      const logs = [...commands.files].filter(([path]) => path.endsWith('.log'))
      expect(logs.map(([, bytes]) => Buffer.from(bytes).toString())).toEqual([call])
    })
  })

  it('ends with status 3 if the engine does not load, and with 2 for wrong usage', async () => {
    const commands = new CommandLine()
    commands.runEngine = () => Promise.reject(new SandboxError('ENGINE_NOT_AVAILABLE', 'Cannot load the engine.'))
    expect((await commands.run('engine', 'test', './mine.mjs')).status).toBe(3)
    expect((await commands.run('engine', 'test', './mine.mjs', '--only', 'nosuch')).status).toBe(2)
    expect((await commands.run('engine', 'test')).status).toBe(2)
  })

  it('prints a line of JSON for each run, with the saved file', async () => {
    const { commands } = commandLine(() => [lostWrite])
    const { stdout } = await commands.run('engine', 'test', './mine.mjs', '--only', 'differential', '--json')
    const file = expect.stringMatching(/^engine-failures\/[0-9a-f]{8}\.ops$/) as string
    const [capabilities = '', run = ''] = stdout.split('\n')
    expect(JSON.parse(capabilities)).toMatchObject({ engine: { name: 'fake' } })
    expect(JSON.parse(run)).toMatchObject({ run: 'differential', checks: 400, findings: [{ seed: 37, file }] })
  })

  it('tests again when the code changes, failed runs first, and first of all repeats the last defect', async () => {
    const { commands, works } = commandLine(({ run }) => (run === 'conformance' ? [] : [lostWrite]))
    const names = () => works.map(({ run }) => (typeof run === 'string' ? run : run.kind))
    let outputs = 0
    commands.onWrite = () => {
      outputs += 1
      return Promise.resolve()
    }
    const runs = 'differential,conformance,power-loss'
    const ended = commands.run('engine', 'test', './mine.mjs', '--only', runs, '--watch')
    await expect.poll(() => outputs).toBe(5)
    // The replay shows that the power loss is not the cause.
    expect(names().join()).toBe(`${runs},replay`)
    // The user corrects the defect.
    commands.runEngine = (work) => {
      works.push(work)
      return Promise.resolve(result())
    }
    commands.changeCode()
    await expect.poll(() => outputs).toBe(11)
    expect(names().slice(4)).toEqual([...Array<string>(10).fill('replay'), 'differential', 'power-loss', 'conformance'])
    commands.interrupt.abort()
    const { status, stdout } = await ended
    expect([status, stdout]).toEqual([0, expect.stringMatching(/fixed +engine-failures\/.*\npassed +differential/)])
  })
})

describe('engine shrink', () => {
  const shrink = (runEngine: CommandContext['runEngine'], content = lostWrite.operations ?? '') => {
    const commands = new CommandLine()
    commands.files.set('long.ops', Buffer.from(content))
    commands.runEngine = runEngine
    return commands.run('engine', 'shrink', 'long.ops', '--engine', './mine.mjs')
  }

  it('prints the shortest list so far when the user interrupts it', async () => {
    const operations = lostWrite.operations?.replace('reopen\n', '')
    const { status, stdout, stderr } = await shrink(({ onEvent }) => {
      onEvent({
        kind: 'finding',
        finding: { ...lostWrite, operations, shortened: { left: 2, all: 3, isUnfinished: true } },
      })
      return Promise.reject(new SandboxError('CANCELLED', 'Interrupted.'))
    })
    expect([status, stdout]).toEqual([130, expect.stringContaining("put default 'a' 'x'\nget default 'a'")])
    expect(stderr).toMatch(/shortest sequence so far[^]*3 operations became 2[^]*engine replay engine-failures/)
  })

  it('refuses a file that does not fail, or that has no operations', async () => {
    const passes = () => Promise.resolve(result())
    expect(await shrink(passes)).toMatchObject({
      status: 2,
      stdout: '',
      stderr: expect.stringContaining('no defect') as string,
    })
    const rule = '# dingo-sandbox operations 1\n# found by conformance: a rule\n'
    expect(await shrink(passes, rule)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('no operations') as string,
    })
  })
})

describe('engine replay', () => {
  const replay = async (foundBy: string, findings: readonly Finding[], ...more: readonly string[]) => {
    const { commands, works } = commandLine(() => findings)
    const operations = foundBy.includes('conformance') ? '' : "put default 'a' 'x'; sync\n"
    commands.files.set('case.ops', Buffer.from(`# dingo-sandbox operations 1\n# found by ${foundBy}\n${operations}`))
    const outcome = await commands.run('engine', 'replay', 'case.ops', '--engine', './mine.mjs', ...more)
    return { ...outcome, work: works[0] }
  }

  it('repeats the power loss with which the defect was found', async () => {
    const { work, status, stdout } = await replay('power-loss, seed 37', [lostWrite])
    expect(work).toMatchObject({ run: { kind: 'repeat', run: 'power-loss' }, seed: 37 })
    expect([status, stdout]).toEqual([1, expect.stringContaining('The defect is still there')])
  })

  it('repeats a broken rule, which has no operations', async () => {
    const { work } = await replay('conformance: batches: are atomic', [lostWrite])
    expect(work?.run).toEqual({ kind: 'repeat', run: 'conformance', rule: 'batches: are atomic' })
  })

  it('steps through the calls of a broken rule', async () => {
    const calls = [
      { operation: "get default 'a'", answer: "'x'" },
      { operation: 'flush' },
      { operation: 'scan default' },
    ]
    const { commands } = commandLine(() => [{ title: 'A rule', steps: calls, expected: "'a'='x'", actual: 'nothing' }])
    commands.files.set('rule.ops', Buffer.from('# dingo-sandbox operations 1\n# found by conformance: A rule\n'))
    commands.keys = '\rq'
    const { stderr } = await commands.run('engine', 'replay', 'rule.ops', '--engine', './mine.mjs', '--step')
    expect(stderr).toMatch(/get default 'a' {2}-> 'x'\nflush\nThe replay was stopped before its end/)
  })

  it.each(['differential, seed 1', 'power-loss, seed 1'])(
    'says that a defect is gone, and how to test the engine that was named: %s',
    async (foundBy) => {
      const { status, stdout } = await replay(foundBy, [])
      expect([status, lastLine(stdout)]).toEqual([0, 'dingo-sandbox engine test ./mine.mjs'])
      expect(stdout).toContain('The defect no longer shows: perhaps it is fixed')
    },
  )

  const steps = ["put default 'a' 'x'", "get default 'a'"].map((operation): ProcessEvent => {
    const files = operation.startsWith('put') ? ['log: new, 40 bytes'] : []
    return { kind: 'step', step: { operation, answer: '', expected: undefined, files, contents: [], rows: undefined } }
  })
  const stepping = (keys: string) => {
    const commands = new CommandLine()
    commands.files.set('case.ops', Buffer.from("# dingo-sandbox operations 1\nput default 'a' 'x'\nget default 'a'\n"))
    commands.keys = keys
    commands.runEngine = async ({ onEvent, onPause, signal }) => {
      for (const step of steps) {
        onEvent(step)
        await onPause?.()
        if (signal?.aborted === true) throw new SandboxError('CANCELLED', 'Interrupted.')
      }
      return result()
    }
    return commands
  }

  it('shows each operation with the files that it changed when the user presses Enter', async () => {
    const { status, stderr } = await stepping('\r\r').run('engine', 'replay', 'case.ops', '--engine', 'level', '--step')
    expect(status).toBe(0)
    expect(stderr).toMatch(/put default 'a' 'x'\n +log: new, 40 bytes\nget default 'a'/)
  })

  it.each([[[]], [['--step']]])("also shows a stored key as a row's key, with the options %j", async (options) => {
    const key = bytesLiteral(encodeVersionKey(Buffer.from('r\0\0\0\0\0\0\0\x07ada', 'latin1'), 15n))
    const operation = `put default ${key} 0x7200ff`
    const commands = stepping('\r')
    commands.runEngine = ({ onEvent }) => {
      onEvent({
        kind: 'step',
        step: { operation, answer: '', expected: undefined, files: [], contents: [], rows: undefined },
      })
      return Promise.resolve(result(options.length > 0 ? [] : [{ ...lostWrite, operations: operation }]))
    }
    const { stdout, stderr } = await commands.run('engine', 'replay', 'case.ops', '--engine', 'level', ...options)
    expect(stdout + stderr).toMatch(new RegExp(`${operation}\\n +# r/7/ada @ 15$`, 'm'))
  })

  it('stops when the user quits, and does not report that as a success', async () => {
    const { status, stderr } = await stepping('q').run('engine', 'replay', 'case.ops', '--engine', 'level', '--step')
    expect([status, stderr]).toEqual([6, expect.not.stringContaining('get default')])
    expect(stderr).toContain('stopped before its end')
  })

  it('ends with status 2 for a file that it cannot read, because 1 means that the engine has a defect', async () => {
    const commands = new CommandLine()
    commands.runEngine = () => Promise.reject(new SandboxError('RUN_FILE_INVALID', 'Line 2: …'))
    expect((await commands.run('engine', 'replay', 'case.ops', '--engine', 'level')).status).toBe(2)
  })
})

describe('a defect that fails only sometimes', () => {
  it('has its rate in the terminal', async () => {
    const { commands } = commandLine(({ run }) => (run === 'differential' ? [sometimes(3)] : []))
    const { stdout } = await commands.run('engine', 'test', './mine.mjs')
    expect(stdout).toContain('3 of 10 attempts failed')
  })

  it.each([
    [10, 3, 0],
    [3, 21, 0],
    [0, 100, exitStatus.incomplete],
  ])('that failed %i of 10 times is replayed %i times, and ends with status %i', async (failures, attempts, status) => {
    const { commands, works } = commandLine(() => [])
    commands.files.set('case.ops', Buffer.from(sometimes(failures).operations ?? ''))
    const replayed = await commands.run('engine', 'replay', 'case.ops', '--engine', './mine.mjs')
    expect([works.length, replayed.status]).toEqual([attempts, status])
    expect(replayed.stdout.includes('perhaps it is fixed')).toBe(status === 0)
  })
})

describe('engine replay of a power loss', () => {
  const saved = "# dingo-sandbox operations 1\n# found by power-loss, seed 7\nput default 'a' 'x'\n"

  it.each([[[]], [['--wait']]])('tries other seeds before it calls the defect fixed, with %j', async (more) => {
    const { commands, works } = commandLine(({ seed }) => (seed === 9 ? [lostWrite] : []))
    commands.files.set('lost.ops', Buffer.from(saved))
    const { status } = await commands.run('engine', 'replay', 'lost.ops', '--exec', './mine --fast', ...more)
    expect([status, [...new Set(works.map(({ seed }) => seed))]]).toEqual([1, [7, 8, 9]])
    expect(works[0]?.engine).toMatchObject({ command: [expect.stringMatching(/mine$/), '--fast'] })
  })

  it('says how many it has tried', async () => {
    const { commands } = commandLine(() => [])
    commands.files.set('lost.ops', Buffer.from(saved))
    const { status, stdout } = await commands.run('engine', 'replay', 'lost.ops', '--engine', './mine.mjs')
    expect([status, stdout]).toEqual([0, expect.stringContaining('ran with 6 seeds.\nThe defect no longer shows')])
  })
})
