import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { workerEngineRunner } from '#app/browser/engine-runner'
import type { StartWorkerMessage } from '#app/browser/messages'
import { serveEngine } from '#app/browser/serve-engine'
import { RealClock } from '#base/env'
import { english } from '#locales/app/text'

const engine = { module: '/home/engines/my-engine.mjs' }
const example = await readFile('resources/engines/my-engine.mjs', 'utf8')
const run = { engine, run: 'differential', seed: 1, timeMs: 0, observed: undefined, onEvent: () => undefined } as const

/** Starts workers in this thread. */
function startHere({ worker }: StartWorkerMessage): void {
  let loaded = 0
  const addressOf = (code: string) => `data:text/javascript,${encodeURIComponent(code)}#${(loaded += 1)}`
  void serveEngine(worker, addressOf)
}

const runnerOf = (code: string, start: (message: StartWorkerMessage) => void = startHere, clock = new RealClock()) =>
  workerEngineRunner({
    clock,
    disk: { readFile: () => Promise.resolve(new TextEncoder().encode(code)) },
    frame: { postMessage: (message: unknown) => start(message as StartWorkerMessage) },
    interrupt: new AbortController().signal,
  })

describe('the engines of a browser tab', () => {
  it('are observed like those of the desktop program, also after the end of their process', async () => {
    const observed = await runnerOf(example).observeEngine({ engine, onEvent: () => undefined })
    expect(observed).toMatchObject({
      name: 'my-engine',
      usesDisk: true,
      observed: { persistent: true, survivesProcessDeath: false, syncWrites: true },
    })
  })

  it('have no observed limit if they damage long values instead of refusing them', async () => {
    const code = example.replace(
      'value: copy(operation.value) }] : [])',
      'value: copy(operation.value).subarray(0, operation.value.length % 2 ** 24) }] : [])',
    )
    const { observed, supports } = await runnerOf(code).observeEngine({ engine, onEvent: () => undefined })
    expect([observed.limits, supports.limits.maxValueBytes]).toEqual([{ maxKeyBytes: 65_536 }, 67_108_864])
  })

  it('lose what they keep in memory when their process ends', async () => {
    const code = `const data = new Map()
      export default { name: 'forgetful', open: ({ directory }) => ({
        get: (family, key) => data.get(directory + family + key),
        write: (batch) => {
          for (const { columnFamily, key, value } of batch) data.set(directory + columnFamily + key, value)
        },
        scan: () => [],
        close() {},
      }) }`
    const { observed } = await runnerOf(code).observeEngine({ engine, onEvent: () => undefined })
    expect(observed).toMatchObject({ persistent: true, survivesProcessDeath: false })
  })

  it('show a defect in a few operations', async () => {
    const { findings } = await runnerOf(example.replace('position(pairs, end)', 'pairs.length')).runEngine(run)
    expect(findings).toHaveLength(1)
    expect(findings[0]?.shortened?.left).toBeLessThan(5)
  })

  it('name suspect lines for a wrong answer', async () => {
    const mistake = "exists && kind === 'put' ? 1 : 0"
    const { findings } = await runnerOf(example.replace('exists ? 1 : 0', mistake)).runEngine(run)
    expect(findings[0]?.suspects?.map(({ code }) => code)).toContainEqual(expect.stringContaining(mistake))
  })

  it('name the line of an error in their code, and no folder that the user does not have', async () => {
    const load = (code: string) => runnerOf(code).runEngine(run)
    await expect(load('oops(')).rejects.toThrow('Cannot load the engine my-engine.mjs: “SyntaxError: ')
    const likeFirefox = "\nthrow Object.assign(new SyntaxError('missing )'), { lineNumber: 2 })"
    await expect(load(likeFirefox)).rejects.toThrow('“SyntaxError: missing ) (my-engine.mjs:2)”')
  })

  it('repeat operations step by step', async () => {
    const operations = "# dingo-sandbox operations 1\nput default 'a' 'b'\nget default 'a'\n"
    const answers: string[] = []
    let pauses = 0
    await runnerOf(example).runEngine({
      ...run,
      run: { kind: 'replay', operations, stepping: true },
      onEvent: (event) => event.kind === 'step' && answers.push(english(event.step.answer)),
      onPause: () => Promise.resolve(void (pauses += 1)),
    })
    expect([answers, pauses]).toEqual([['', "'b'"], 2])
  })

  it('are ended if they do not answer', async () => {
    const clock = new RealClock()
    const setRepeatingTimer = clock.setRepeatingTimer.bind(clock)
    clock.setRepeatingTimer = (_periodMs, callback) => setRepeatingTimer(1, callback)
    const ended: Array<Promise<unknown>> = []
    const neverAnswer = ({ end }: StartWorkerMessage) => {
      ended.push(new Promise((resolve) => (end.onmessage = resolve)))
    }
    const { findings } = await runnerOf(example, neverAnswer, clock).runEngine(run)
    expect(findings).toMatchObject([{ crash: { end: undefined, doing: { id: 'engines.itsStart' } } }])
    expect(ended).toHaveLength(2)
    await Promise.all(ended)
  })
})
