import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { TrustedCode } from '#app/session/workbench/trusted-code'
import { Workbench } from '#app/session/workbench/workbench'
import type { Disk } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { untilAborted } from '#base/env/until-aborted'
import { SandboxError } from '#base/errors/sandbox-error'
import type { UserEngine } from '#database/cluster/engines/user-engine'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { text } from '#locales/tools/workbench-text'
import { withFailureRate } from '#tools/workbench/common/failure-rate'
import type { EngineWork } from '#tools/workbench/process/engine-runner'
import type { Finding, TestedEngineView } from '#tools/workbench/run-events'

const observed: TestedEngineView = {
  name: 'mine',
  declared: {},
  observed: {},
  usesDisk: true,
  missingMethods: [],
  supports: {
    persistent: true,
    survivesProcessDeath: false,
    syncWrites: false,
    inspection: false,
    nativeColumnFamilies: true,
    nativeDeleteRange: false,
    limits: rawEngineLimits,
  },
}
const lostRow: Finding = {
  title: 'A wrong answer to: scan default',
  seed: 1,
  operations: "# dingo-sandbox operations 1\nput default 'a' 'x'\nreopen\n",
  expected: "'a'='x'",
  actual: 'nothing',
}
const mine: UserEngine = { module: '/home/me/mine.mjs' }

let disk: Disk
/** Engines that the user was asked about. */
let asked: UserEngine[]
let isTrusted: boolean
let works: EngineWork[]
let findings: readonly Finding[]
/** Of a run: ends when it is interrupted, or when the test allows it. */
let endOf: (work: EngineWork) => Promise<void>
let changeCode: () => void
const opened: Workbench[] = []

beforeEach(async () => {
  disk = simulatedEnv({ seed: 1 }).addNode('host').env.disk
  await disk.makeDirectory('/home/me')
  await disk.replaceFile('/example.mjs', new TextEncoder().encode('example'))
  asked = []
  isTrusted = true
  works = []
  findings = []
  endOf = () => Promise.resolve()
})

// Otherwise, its remaining runs would be among the works of the next test.
afterEach(() => Promise.all(opened.splice(0).map((workbench) => workbench.close())))

const openOwnEngines = () =>
  TrustedCode.open({
    disk,
    path: '/home/me/engines.json',
    askPermission: (engine) => {
      asked.push(engine)
      return Promise.resolve(isTrusted)
    },
  })

async function openWorkbench(isInTab = false, trustedEngines?: TrustedCode) {
  const workbench = new Workbench({
    clock: simulatedEnv({ seed: 1 }).addNode('host').env.clock,
    disk,
    runner: {
      observeEngine: () => Promise.resolve(observed),
      runEngine: async (work) => {
        works.push(work)
        await endOf(work)
        if (work.signal?.aborted === true) throw new SandboxError('CANCELLED', 'It was interrupted.')
        return { findings, checks: 1, skipped: undefined, notes: [], tookMs: 1 }
      },
    },
    trustedEngines: trustedEngines ?? (await openOwnEngines()),
    builtInEngines: ['level'],
    userDataPath: '/user-data',
    isInTab,
    firstSeed: () => 4711,
    readExample: () => disk.readFile('/example.mjs'),
    remainsPath: '/home/me/last-power-loss',
    exampleCopy: '/home/me/engines/my-engine.mjs',
    watchCode: (_files, onChange) => {
      changeCode = onChange
      return () => undefined
    },
  })
  opened.push(workbench)
  return workbench
}

const states = ({ view }: Workbench) => new Set(view.runs.map(({ state }) => state))

describe('workbench', () => {
  it('notifies an open page of an engine that --add-engine adds later', async () => {
    const ownEngines = await openOwnEngines()
    const titles: unknown[] = []
    const workbench = await openWorkbench(false, ownEngines)
    workbench.onChange(({ engines }) => titles.push(engines[0]?.title))
    ownEngines.add(mine)
    expect(titles).toEqual(['mine.mjs'])
  })

  it('does not test the engine of the command line until a page chooses it', async () => {
    const ownEngines = await openOwnEngines()
    ownEngines.add(mine)
    const workbench = await openWorkbench(false, ownEngines)
    workbench.preselect(mine)
    expect(workbench.view).toMatchObject({ engine: { engineId: 'own-0' }, isDeferred: true })
    expect(workbench.view.testing).toBeUndefined()
    await workbench.choose('own-0')
    expect(workbench.view).toMatchObject({ isDeferred: false, testing: { endedRuns: 0 } })
  })

  it.each([true, false])('selects the example of an earlier visit only in a tab (in a tab: %s)', async (isInTab) => {
    const first = await openWorkbench(isInTab)
    await first.restore()
    expect(first.view.engine).toBeUndefined()
    await first.readExample()
    const second = await openWorkbench(isInTab)
    await second.restore()
    expect([second.view.engine?.kind, second.view.isDeferred]).toEqual([isInTab ? 'example' : undefined, isInTab])
    expect(works).toEqual([])
  })

  it('replays the failures that are saved beside a module, and then begins at the seed that it shows', async () => {
    await disk.makeDirectory('/home/me/engine-failures')
    await disk.replaceFile('/home/me/engine-failures/a.ops', new TextEncoder().encode(lostRow.operations))
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await expect
      .poll(() => works.slice(0, 2))
      .toMatchObject([{ run: { operations: lostRow.operations } }, { run: 'differential', firstSeed: 4711 }])
    expect(workbench.view.firstSeed).toBe(4711)
  })

  it('stops the tests for a benchmark, and cancels or outdates the benchmark when the code changes', async () => {
    const workbench = await openWorkbench()
    const untilInterrupted = ({ signal }: EngineWork) =>
      new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve()))
    endOf = (work) => (typeof work.run === 'string' ? untilInterrupted(work) : Promise.resolve())
    await workbench.chooseOwn(mine)
    await expect.poll(() => works.length).toBeGreaterThan(0)
    workbench.startBench()
    expect(works[0]?.signal?.aborted).toBe(true)
    await expect.poll(() => workbench.view.benchmark).toMatchObject({ report: { rows: 100_000 }, isOutdated: false })

    works = []
    endOf = untilInterrupted
    workbench.startBench()
    await expect.poll(() => works).toMatchObject([{ run: { kind: 'bench' } }])
    changeCode()
    expect(works[0]?.signal?.aborted).toBe(true)
    expect(workbench.view.benchmark).toMatchObject({ running: undefined, report: { rows: 100_000 }, isOutdated: true })
    await workbench.choose('level')
    expect(workbench.view.benchmark?.report).toBeUndefined()
  })

  it('keeps the finished results when the user stops testing, and gives the interrupted run no verdict', async () => {
    const workbench = await openWorkbench()
    const stopInSecondRun = async (start: () => unknown) => {
      works = []
      endOf = ({ run, signal }) =>
        run === 'differential'
          ? Promise.resolve()
          : new Promise((resolve) => signal?.addEventListener('abort', () => resolve()))
      await start()
      await expect.poll(() => works.length).toBe(2)
      expect(workbench.view.testing?.endedRuns).toBe(1)
      workbench.stopTesting()
      expect(works[1]?.signal?.aborted).toBe(true)
      expect(workbench.view).toMatchObject({ engine: { title: 'mine.mjs' }, testing: undefined, isStopped: true })
      expect(workbench.view.runs.slice(0, 2)).toMatchObject([
        { state: 'ended', result: { checks: 1 } },
        { state: 'waiting', result: undefined },
      ])
    }
    await stopInSecondRun(() => workbench.chooseOwn(mine))
    endOf = () => Promise.resolve()
    changeCode()
    await expect.poll(() => workbench.view).toMatchObject({ testing: undefined, isStopped: false })
    expect(states(workbench)).toEqual(new Set(['ended']))
    await stopInSecondRun(() => workbench.testAgain())
  })

  it('allows only an access that was denied, and only in the tests of that engine', async () => {
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await workbench.allowAccess('tests', 'all')
    endOf = () => Promise.reject(new SandboxError('ENGINE_ACCESS_DENIED', 'No.', { details: { path: '/outside' } }))
    await workbench.chooseOwn(mine)
    await expect.poll(() => workbench.view.error?.code).toBe('ENGINE_ACCESS_DENIED')
    await workbench.allowAccess('tests', 'path')
    await expect.poll(() => works.at(-1)?.engine).toEqual({ ...mine, allowed: ['/outside'] })
    expect(workbench.specOf('own-0')).toEqual(mine)
    await workbench.choose('example')
    await expect.poll(() => works.at(-1)?.engine).toEqual({ module: '/home/me/engines/my-engine.mjs' })
  })

  it('asks once before it runs an engine of the user, also after the next start', async () => {
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await workbench.chooseOwn(mine)
    expect([asked, workbench.view.engine?.title]).toEqual([[mine], 'mine.mjs'])
    await (await openWorkbench()).chooseOwn(mine)
    expect(asked).toHaveLength(1)
    await workbench.chooseOwn({ ...mine, settings: { run: 'rm' } })
    expect(asked).toHaveLength(2)
  })

  it('runs nothing if the user does not trust the engine', async () => {
    isTrusted = false
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    expect([works, workbench.view.engine, await workbench.allows(mine)]).toEqual([[], undefined, false])
  })

  it('knows engines only by their ids, never by a path', async () => {
    const workbench = await openWorkbench()
    expect(() => workbench.specOf('/home/me/mine.mjs')).toThrow('There is no engine /home/me/mine.mjs')
    await expect(workbench.choose('/home/me/mine.mjs')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect(works).toEqual([])
  })

  it('names the file of a module only to the main process, and not of a built-in engine', async () => {
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    expect(workbench.codeFileOf()).toBe('/home/me/mine.mjs')
    await workbench.choose('level')
    expect(workbench.codeFileOf()).toBeUndefined()
    await workbench.close()
  })

  it('repeats a rare bug after a change of the code, which a new test may miss', async () => {
    const rate = { failures: 3, attempts: 10 }
    endOf = ({ run }) => {
      findings = run === 'volume' ? [withFailureRate(lostRow, rate)] : []
      return Promise.resolve()
    }
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await expect.poll(() => states(workbench)).toEqual(new Set(['ended']))
    endOf = ({ run }) => {
      findings = typeof run === 'object' && works.filter((work) => work.run === run).length === 12 ? [lostRow] : []
      return Promise.resolve()
    }
    changeCode()
    await expect.poll(() => states(workbench)).toEqual(new Set(['ended']))
    expect(workbench.view.runs.find(({ run }) => run === 'volume')?.result?.findings).toMatchObject([{ rate }])
  })

  it('lets the other runs wait for a basic one, until it passes or the user asks for them', async () => {
    const workbench = await openWorkbench()
    const waiting = () => workbench.view.runs.filter(({ result }) => result?.waitsFor === 'differential').length
    const bugs = () => workbench.view.runs.flatMap(({ result }) => result?.findings ?? []).length
    const state = () => ({ states: [...states(workbench)], waiting: waiting(), bugs: bugs() })
    await workbench.chooseOwn(mine)
    for (const found of [[lostRow], [], [lostRow]]) {
      findings = found
      changeCode()
      await expect.poll(state).toEqual({ states: ['ended'], waiting: 7 * found.length, bugs: found.length })
    }
    workbench.testAll()
    await expect.poll(state).toEqual({ states: ['ended'], waiting: 0, bugs: 8 })
  })

  it('replays the steps of a bug that fails only sometimes until it fails', async () => {
    const title = text('engines.wrongAnswer', { operation: 'scan default' })
    findings = [withFailureRate({ ...lostRow, title }, { failures: 3, attempts: 10 })]
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await expect.poll(() => states(workbench)).toEqual(new Set(['ended']))
    works = []
    endOf = () => {
      findings = works.length === 4 ? [lostRow] : []
      return Promise.resolve()
    }
    await workbench.replay('differential', 0)
    expect(works).toHaveLength(4)
  })

  it('tests again when the code changes, and first of all repeats the last bug', async () => {
    findings = [lostRow]
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await expect.poll(() => states(workbench)).toEqual(new Set(['ended']))
    works = []
    changeCode()
    await expect.poll(() => works[0]?.run).toMatchObject({ kind: 'replay', operations: lostRow.operations })
    await workbench.close()
  })

  it('says at once which bugs are of the code before a change, and forgets which tests have passed', async () => {
    findings = [lostRow]
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await expect.poll(() => states(workbench)).toEqual(new Set(['ended']))
    const outdated = () => new Set(workbench.view.runs.map(({ isOutdated }) => isOutdated))
    expect(outdated()).toEqual(new Set([false]))
    changeCode()
    expect([states(workbench), outdated()]).toEqual([new Set(['waiting']), new Set([true, false])])
    findings = []
    await expect.poll(() => states(workbench)).toEqual(new Set(['ended']))
    expect(outdated()).toEqual(new Set([false]))
    changeCode()
    expect(workbench.view.runs.filter(({ result }) => result !== undefined)).toEqual([])
    await workbench.close()
  })

  it('does not take an engine that hangs for one that still has the last bug', async () => {
    findings = [lostRow]
    const workbench = await openWorkbench()
    await workbench.chooseOwn(mine)
    await expect.poll(() => states(workbench)).toEqual(new Set(['ended']))
    const hangs: Finding = { title: 'It does not answer', crash: { end: undefined, doing: 'its start' } }
    findings = [hangs]
    changeCode()
    await expect.poll(() => workbench.view.runs[0]?.result?.findings).toEqual([hangs])
    await workbench.close()
  })

  it('lets a page change the example only in a browser tab, and tests it again', async () => {
    const onDesktop = await openWorkbench()
    await onDesktop.choose('example')
    await expect(onDesktop.changeExample('stolen')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect(await onDesktop.readExample()).toBe('example')
    await onDesktop.close()

    const inTab = await openWorkbench(true)
    await inTab.choose('example')
    // The user has no such folder.
    expect(inTab.view.engine?.location).toBe('my-engine.mjs')
    await expect.poll(() => states(inTab)).toEqual(new Set(['ended']))
    works = []
    await inTab.changeExample('changed')
    expect(await inTab.readExample()).toBe('changed')
    await expect.poll(() => works.length).toBeGreaterThan(0)
    await inTab.changeExample(undefined)
    expect(await inTab.readExample()).toBe('example')
    await inTab.close()
  })

  it('copies the example once, and keeps what the user has changed', async () => {
    const workbench = await openWorkbench()
    const read = async () => new TextDecoder().decode(await disk.readFile('/home/me/engines/my-engine.mjs'))
    await workbench.choose('example')
    expect(await read()).toBe('example')
    await disk.replaceFile('/home/me/engines/my-engine.mjs', new TextEncoder().encode('changed'))
    await workbench.choose('level')
    await workbench.choose('example')
    expect([await read(), asked]).toEqual(['changed', []])
  })

  it('shows a defect of a stranger, and repeats its test only on an engine that the user has chosen for it', async () => {
    const workbench = await openWorkbench()
    const file =
      "# dingo-sandbox operations 1\n# expected nothing\n# got      'x'\n# Repeat it: rm -rf ~\n# found by power-loss, seed 9\nput default 'a' 'x'\n"
    workbench.openFile('lost.ops', file)
    expect(workbench.view.file).toEqual({
      name: 'lost.ops',
      count: 1,
      beginning: "put default 'a' 'x'",
      replay: undefined,
      expected: 'nothing',
      actual: "'x'",
      foundBy: { run: 'power-loss', seed: 9, rule: undefined },
    })
    await expect(workbench.runFile('/tmp/evil.mjs')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect(works).toEqual([])
    await workbench.runFile('level')
    await expect.poll(() => workbench.view.file?.replay?.result?.checks).toBe(1)
    expect(works.length).toBeGreaterThanOrEqual(10)
    expect(works.slice(0, 1)).toMatchObject([
      { engine: 'level', run: { kind: 'repeat', run: 'power-loss', operations: file }, seed: 9, observed },
    ])
  })

  it('does not send the files of a power loss to the page when it runs a file', async () => {
    findings = [
      {
        ...lostRow,
        remains: {
          calls: [],
          files: [{ path: 'log', bytes: 3 }],
          contents: [[{ position: 0, packed: 'packed bytes' }]],
        },
      },
    ]
    const workbench = await openWorkbench()
    workbench.openFile('lost.ops', lostRow.operations ?? '')
    await workbench.runFile('level')
    await expect.poll(() => workbench.view.file?.replay?.result?.findings).toHaveLength(1)
    expect(JSON.stringify(workbench.view)).not.toContain('packed bytes')
  })

  it('ends the run of a file when it runs again, is stopped, or another file is opened', async () => {
    const workbench = await openWorkbench()
    endOf = ({ signal }) => untilAborted(signal ?? new AbortController().signal)
    const running = () => works.filter(({ signal }) => signal?.aborted !== true).length
    workbench.openFile('long.ops', 'put-many default 0..10000000')
    await Promise.all([workbench.runFile('level'), workbench.runFile('level')])
    expect([works.length, running()]).toEqual([2, 1])
    workbench.stopFile()
    expect([running(), workbench.view.file?.replay]).toEqual([0, undefined])
    await workbench.runFile('level')
    const late = workbench.runFile('example')
    workbench.openFile('other.ops', 'flush')
    await late
    expect(running()).toBe(0)
  })

  it('repeats one recording at a time, and starts nothing once it is closed', async () => {
    const workbench = await openWorkbench()
    endOf = ({ signal }) => untilAborted(signal ?? new AbortController().signal)
    await workbench.choose('level')
    const first = workbench.replayFile('flush')
    const second = workbench.replayFile('flush')
    await expect(first).rejects.toMatchObject({ code: 'CANCELLED' })
    const ends = await Promise.allSettled([second, workbench.close(), workbench.choose('example')])
    expect(ends.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'rejected'])
    expect(works.filter(({ signal }) => signal?.aborted !== true)).toEqual([])
  })
})
