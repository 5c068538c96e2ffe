import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { RealClock } from '#base/env'
import { english } from '#locales/tools/text'
import { needs } from '#test/support/capabilities'
import { engineProcesses, engineProgram } from '#test/support/engine-processes'
import { replayFileTask, formatFindingFile } from '#tools/workbench/finding-file'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'
import { runEngine } from '#tools/workbench/process/run-engine'
import type { ProcessEvent } from '#tools/workbench/run-events'

/** Connects to the test, from a process of its own. Then it crashes or hangs. */
const engineCode = `
import { spawn } from 'node:child_process'
import { once } from 'node:events'

const connect = 'require("net").connect(+process.argv[1]).once("connect", () => console.log("connected"))'
export default {
  name: 'connected',
  async open({ settings }) {
    const child = spawn(process.execPath, ['-e', connect, settings.port], { stdio: ['ignore', 'pipe', 'ignore'] })
    await once(child.stdout, 'data')
    if (settings.then === 'crash') process.abort()
    const get = () => (settings.then === 'hang' ? new Promise(() => undefined) : undefined)
    return { get, write() {}, scan: () => [], close() {} }
  },
}`

describe('the processes of a raw engine', async () => {
  let processes: EngineRunner
  let folder: string
  const server = createServer((socket) => {
    // A killed process resets its connection.
    socket.on('error', () => undefined).resume()
    ended.push(new Promise((resolve) => socket.once('close', resolve)))
  })
  let ended: Array<Promise<unknown>> = []
  beforeAll(async () => {
    processes = await engineProcesses()
    folder = await mkdtemp(join(tmpdir(), 'dingo-run-engine-'))
    await writeFile(join(folder, 'engine.mjs'), engineCode)
    await once(server.listen(0, '127.0.0.1'), 'listening')
  })
  beforeEach(() => {
    ended = []
  })

  /** Writes a module that changes the example engine after it has opened. */
  async function changedExample(name: string, change: string) {
    const module = join(folder, `${name}.mjs`)
    await writeFile(
      module,
      `import example from '${pathToFileURL(resolve('resources/engines/my-engine.mjs')).href}'
      export default { name: 'changed', async open(options) { const engine = await example.open(options); ${change}; return engine } }`,
    )
    return { module, allowed: [resolve('resources/engines')] }
  }

  it('save the operations of a crash, which repeat it', async () => {
    const engine = await changedExample('crashing', 'engine.compact = () => process.exit(7)')
    const { findings } = await processes.runEngine({ engine, run: 'differential', onEvent: () => undefined })
    const task = replayFileTask(formatFindingFile('differential', findings[0]!, []))
    expect(task.run).toMatchObject({ kind: 'replay' })
    const again = await processes.runEngine({ engine, ...task, onEvent: () => undefined })
    expect(again.findings[0]?.crash).toEqual({ end: 'status 7', doing: 'compact' })
  })

  it('refuse a limit of batches that a varied setting lowers', async () => {
    const engine = await changedExample(
      'varied',
      'engine.capabilities = { vary: { max: [20, 50] }, limits: { maxValueBytes: 900, maxBatchOperations: +(options.settings.max ?? 50) } }',
    )
    const observed = await processes.observeEngine({ engine, onEvent: () => undefined })
    await expect(
      processes.runEngine({ engine, observed, run: 'power-loss', seed: 1, onEvent: () => undefined }),
    ).rejects.toThrow('Declare the lowest limit')
  })

  it.each([
    ['a line before an answer', '3', 'Writing a batch\n', 'Writing a batch\\n'],
    ['one character before an answer', '3', '.', '.'],
    ['a short text after its last answer', '-8', 'bye', 'bye'],
  ])('stop the test if an executable prints %s to standard output', async (_, method, printed, shown) => {
    const script = join(import.meta.dirname, '../../database/raw-engines/support/odd-engine.mjs')
    const engine = { command: [process.execPath, script, 'prints in a run', method, printed] }
    await expect(
      processes.runEngine({ engine, run: 'differential', seed: 1, onEvent: () => undefined }),
    ).rejects.toThrow(`to standard output: ${shown}\nStandard output belongs to the protocol`)
  })

  it.each([
    [false, { findings: [], endedEarly: true, notes: [{ id: 'engines.excusedCrash' }] }],
    [true, { findings: [{ crash: {} }], notes: [] }],
  ])('may crash after a flipped bit unless the engine declares verifiesReads: %s', async (verifiesReads, result) => {
    const example = await readFile(resolve('resources/engines/my-engine.mjs'), 'utf8')
    const module = join(folder, `exits-${verifiesReads}.mjs`)
    const code = example.replace(/throw new Error\(`The file .*/, 'process.exit(7)')
    await writeFile(module, code.replace('verifiesReads: true', `verifiesReads: ${verifiesReads}`))
    const work = { engine: { module }, run: 'corruption', seed: 1, onEvent: () => undefined } as const
    expect(await processes.runEngine(work)).toMatchObject(result)
  })

  it(
    'fail an executable that declares verifiesReads and crashes after a flipped bit',
    await needs('python'),
    async () => {
      const example = await readFile(resolve('resources/engines/my-engine.py'), 'utf8')
      const script = join(folder, 'exits.py')
      await writeFile(script, example.replace(/raise protocol\.Damaged.*/, 'os._exit(7)'))
      await writeFile(join(folder, 'protocol.py'), await readFile(resolve('resources/engines/protocol.py')))
      const operations = "# dingo-sandbox operations 1\nput default 'a' 'x'; sync\nput default 'b' 'y'; sync\n"
      const run = { kind: 'repeat', run: 'corruption', rule: undefined, operations, fileSystem: 'ext4' } as const
      const work = { engine: { command: ['python3', script] }, run, seed: 1, onEvent: () => undefined }
      expect(await processes.runEngine(work)).toMatchObject({
        findings: [{ title: { id: 'engines.flippedFailure' }, expected: { id: 'engines.dataOrError' } }],
      })
    },
  )

  it('keep the output of the failed attempt when they repeat a finding of the strict file system on ext4', async () => {
    const example = await readFile(resolve('resources/engines/my-engine.mjs'), 'utf8')
    const module = join(folder, 'never-saves.mjs')
    const code = example.replace('if (sync) await save(changed)', 'console.error(`write ${(writes += 1)}`)')
    await writeFile(module, `let writes = 0\n${code}`)
    const operations = "# dingo-sandbox operations 1\nput default 'a' 'x'; sync\n"
    const outputOn = async (fileSystem: 'ext4' | 'strict') => {
      const run = { kind: 'repeat', run: 'power-loss', rule: undefined, operations, fileSystem } as const
      const { findings } = await processes.runEngine({ engine: { module }, run, seed: 1, onEvent: () => undefined })
      return findings[0]?.output?.[0]?.printed
    }
    const onExt4 = await outputOn('ext4')
    expect(onExt4).toMatch(/^write \d/)
    expect(await outputOn('strict')).toBe(onExt4)
  })

  it('do not attribute the output of writes after a recovery to its opening', async () => {
    const example = await readFile(resolve('resources/engines/my-engine.mjs'), 'utf8')
    const module = join(folder, 'prints-writes.mjs')
    await writeFile(module, example.replace('if (sync) await', "console.error('writing')\nif (sync) await"))
    const operations = "# dingo-sandbox operations 1\nput default 'a' 'x'\n"
    const run = { kind: 'repeat', run: 'power-loss', rule: undefined, operations } as const
    const during = new Set<string>()
    await processes.runEngine({
      engine: { module },
      run,
      seed: 1,
      onEvent: () => undefined,
      onOutput: (output) => void during.add(english(output.during ?? '')),
    })
    expect(during).toContain('write after the recovery')
    expect(during).not.toContain('open after a power loss')
  })
  afterAll(async () => {
    server.close()
    await rm(folder, { recursive: true })
  })

  const work = (then: string) => {
    const port = String((server.address() as AddressInfo).port)
    const operations = "# dingo-sandbox operations 1\nget default 'a'\n"
    return {
      engine: { module: join(folder, 'engine.mjs'), settings: { port, then }, allowed: ['all'] },
      run: { kind: 'replay', operations, stepping: false },
      timeMs: 0,
    } as const
  }
  const run = (then: string, onEvent: (event: ProcessEvent) => void = () => undefined) =>
    processes.runEngine({ ...work(then), onEvent })

  it('end after a crash, also those that the engine has started', async () => {
    const { findings } = await run('crash')
    expect(findings).toMatchObject([{ crash: { end: 'SIGABRT' }, steps: [{}] }])
    expect(ended.length).toBeGreaterThan(0)
    await Promise.all(ended)
  })

  it('are repeated after a silence, which can be that of a busy disk', async () => {
    const clock = new RealClock()
    const setRepeatingTimer = clock.setRepeatingTimer.bind(clock)
    let timers = 0
    clock.setRepeatingTimer = (periodMs, callback) => {
      timers += 1
      if (timers === 1)
        clock.setTimer(0, () => {
          for (let second = 0; second < 100; second += 1) callback()
        })
      return setRepeatingTimer(periodMs, callback)
    }
    const directory = join(folder, 'data').replaceAll('\\', '/')
    const { findings } = await runEngine({
      program: engineProgram,
      clock,
      job: { ...work('answer'), directory },
      onEvent: () => undefined,
      signal: new AbortController().signal,
    })
    expect([timers > 1, findings]).toEqual([true, []])
  })

  it('are reported if the system cannot start them', async () => {
    const { execPath } = process
    process.execPath = join(folder, 'missing')
    try {
      await expect(run('answer')).rejects.toMatchObject({ code: 'ENGINE_NOT_AVAILABLE' })
    } finally {
      process.execPath = execPath
    }
  })

  // A silent process is killed.
  it('report the calls of a long test while a slow engine answers them', async () => {
    const scan =
      'async (request) => { await new Promise((resolve) => setTimeout(resolve, 110)); return engine.scan(request) }'
    await writeFile(
      join(folder, 'slow.mjs'),
      `import example from ${JSON.stringify(pathToFileURL(resolve('resources/engines/my-engine.mjs')).href)}
      const open = async (options) => { const engine = await example.open(options); return { ...engine, snapshot: undefined, scan: ${scan} } }
      export default { name: 'slow', open }`,
    )
    let reports = 0
    const rule = 'iteration: iterates forwards over 5000 entries of 10 bytes without gaps or duplicates'
    const { findings, checks } = await runEngine({
      program: engineProgram,
      clock: new RealClock(),
      job: {
        engine: { module: join(folder, 'slow.mjs'), allowed: [resolve('resources/engines')] },
        run: { kind: 'repeat', run: 'conformance', rule, operations: undefined },
        timeMs: 0,
        directory: join(folder, 'slow').replaceAll('\\', '/'),
      },
      onEvent: ({ kind }) => void (reports += kind === 'progress' ? 1 : 0),
      signal: new AbortController().signal,
    })
    expect({ findings, checks }).toEqual({ findings: [], checks: 1 })
    expect(reports).toBeGreaterThan(10)
  })

  it('remove the files of earlier attempts', async () => {
    await writeFile(
      join(folder, 'empty.mjs'),
      "export default { name: 'empty', open: () => ({ get() {}, write() {}, scan: () => [], close() {} }) }",
    )
    const directory = join(folder, 'attempts').replaceAll('\\', '/')
    const { findings } = await runEngine({
      program: engineProgram,
      clock: new RealClock(),
      job: { engine: { module: join(folder, 'empty.mjs') }, run: 'differential', seed: 1, timeMs: 0, directory },
      onEvent: () => undefined,
      signal: new AbortController().signal,
    })
    expect(findings).toMatchObject([{ title: { id: 'engines.wrongAnswer' } }])
    expect((await readdir(directory)).length).toBeLessThanOrEqual(2)
  })

  it('end if the program cannot handle a result', async () => {
    const failure = new Error('No space is left.')
    const result = run('hang', (event) => {
      if (event.kind === 'progress' && english(event.doing).startsWith('get')) throw failure
    })
    await expect(result).rejects.toBe(failure)
    expect(ended.length).toBeGreaterThan(0)
    await Promise.all(ended)
  })
})
