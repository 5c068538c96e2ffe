import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { createHistory } from '#app/library/history'
import { models } from '#app/library/history-models'
import type { History, Model } from '#app/library/history-types'
import { SandboxError } from '#base/errors/sandbox-error'

type QueueCall = { readonly kind: 'push'; readonly job: string } | { readonly kind: 'pop' }

const queue: Model<readonly string[], QueueCall> = {
  initialState: [],
  execute: (jobs, call) =>
    call.kind === 'push' ? { next: [...jobs, call.job] } : { next: jobs.slice(1), output: jobs[0] },
}
const lost = new SandboxError('CLIENT_OUTCOME_UNKNOWN', 'The answer was lost.')
const nothing = () => undefined

/** Begins a call, and returns the function that ends it with a result. */
function begin<Input>(history: History<Input>, input: Input): (result?: unknown) => Promise<unknown> {
  let end: (result: unknown) => void = nothing
  const recorded = history.record(input, () => new Promise((resolve) => (end = resolve)))
  return (result) => {
    end(result)
    return recorded
  }
}

function failureOf(history: History<never>): SandboxError {
  try {
    history.check()
  } catch (thrown) {
    return SandboxError.from(thrown)
  }
  throw new Error('The history has passed.')
}

/** Returns whether a recorded result passes for the result of a model. */
async function isAccepted(output: unknown, result: unknown): Promise<boolean> {
  const history = createHistory({ initialState: 0, execute: () => ({ next: 0, output }) })
  await history.record('read', () => result)
  return Promise.resolve()
    .then(() => history.check().calls === 1)
    .catch((thrown: unknown) =>
      SandboxError.is(thrown, 'HISTORY_NOT_LINEARIZABLE') ? false : Promise.reject(thrown as Error),
    )
}

describe('a history', () => {
  it('lets calls that overlap take effect in any order, but not calls that follow each other', async () => {
    const history = createHistory(queue)
    const endPush = begin(history, { kind: 'push', job: 'a' })
    await history.record({ kind: 'push', job: 'b' }, nothing)
    await endPush()
    expect(await history.record({ kind: 'pop' }, async () => 'b')).toBe('b')
    expect(history.check()).toEqual({ calls: 3, unknown: 0 })
    await history.record({ kind: 'push', job: 'c' }, nothing)
    await history.record({ kind: 'pop' }, () => 'c')
    expect(failureOf(history)).toMatchObject({ code: 'HISTORY_NOT_LINEARIZABLE', details: { expected: '"a"' } })
    expect(failureOf(history).message).toContain('push("a")')
  })

  it.each([lost, new SandboxError('INVALID_ARGUMENT', 'A later request was wrong.'), new TypeError('A bug.')])(
    'passes on the error "$message", and lets its call take effect later, once or never',
    async (error) => {
      const history = createHistory(models.counter)
      await expect(history.record({ kind: 'add', amount: 1 }, () => Promise.reject(error))).rejects.toBe(error)
      for (const sum of [0, 1]) {
        await history.record({ kind: 'get' }, () => sum)
        expect(history.check().unknown).toBe(1)
      }
      await history.record({ kind: 'get' }, () => 2)
      expect(failureOf(history).code).toBe('HISTORY_NOT_LINEARIZABLE')
    },
  )

  it('forgets a call whose error the test declares to have had no effect', async () => {
    const history = createHistory(models.register)
    const options = { hadNoEffect: (thrown: unknown) => thrown === lost }
    await history.record({ kind: 'write', value: 1 }, () => Promise.reject(lost), options).catch(nothing)
    await history.record({ kind: 'read' }, () => 1)
    expect(failureOf(history).details).toMatchObject({ expected: 'null' })
  })

  it('draws only the results that contradict each other, and the writes around them', async () => {
    const history = createHistory(models.keyValue)
    for (let round = 0; round < 100; round += 1) {
      await history.record({ kind: 'put', key: 'ada', value: `old ${round}` }, nothing)
      await history.record({ kind: 'get', key: 'ada' }, () => Buffer.from(`old ${round}`))
    }
    await history.record({ kind: 'put', key: 'ada', value: 'London' }, nothing)
    const endPut = begin(history, { kind: 'put', key: 'ada', value: 'Paris' })
    for (const city of ['London', 'Paris', 'London']) {
      await history.record({ kind: 'get', key: 'ada' }, () => city)
      await history.record({ kind: 'get', key: 'bob' }, nothing)
    }
    await endPut()
    await history.record({ kind: 'delete', key: 'ada' }, () => false)
    expect(failureOf(history).message).toMatchInlineSnapshot(`
      "No order of the calls on "ada" explains the results marked with ✗.
      get("ada") returned "London".
      In the order that gets furthest, the model returns "Paris".

      time →
      ├───┤                              put("ada", "London")
              ├───────────────────┤      put("ada", "Paris")
                  ├───┤                ✗ get("ada") → "Paris"
                          ├───┤        ✗ get("ada") → "London"

      The chart shows 4 of 206 calls on "ada"."
    `)
  })

  it('fits a chart of many long calls into 100 columns', async () => {
    const history = createHistory(models.keyValue)
    const key = 'k'.repeat(200)
    for (let index = 0; index < 15; index += 1) begin(history, { kind: 'put', key, value: `${key}\n${index}` })
    await history.record({ kind: 'get', key }, () => key)
    const lines = failureOf(history).message.split('\n')
    expect(lines.filter((line) => line.includes('╌'))).toHaveLength(11)
    expect(lines.filter((line) => line.length > 100)).toEqual([])
  })

  it('checks the appends of many clients at once', async () => {
    const history = createHistory(models.appendMap)
    const values = Array.from({ length: 30 }, (_, index) => `${index},`)
    await Promise.all(values.map((value) => history.record({ kind: 'append', key: 'log', value }, nothing)))
    await history.record({ kind: 'get', key: 'log' }, () => values.toReversed().join(''))
    expect(history.check({ memoryBytes: 1_000_000 }).calls).toBe(31)
  })

  it('compares results as data, also from another realm', async () => {
    const foreign: unknown = runInNewContext('({ b: [new Uint8Array([97])], a: new Set([2, 1n]), c: undefined })')
    expect(await isAccepted({ a: new Set([1, 2]), b: ['a'], c: null }, foreign)).toBe(true)
    const different = [
      ['1', 1],
      [undefined, 'null'],
      [
        [1, 2],
        [2, 1],
      ],
      [Uint8Array.of(0xfe), Uint8Array.of(0xff)],
      [new Map([['a', 1]]), new Map([['a', 2]])],
      [new Date(1), new Date(2)],
    ]
    for (const [output, result] of different) expect(await isAccepted(output, result)).toBe(false)
  })

  it('keeps states apart that differ only in their order', async () => {
    const history = createHistory<ReadonlySet<string>, string>({
      initialState: new Set(),
      execute: (jobs, job) =>
        job === 'first' ? { next: jobs, output: [...jobs][0] } : { next: new Set([...jobs, job]) },
    })
    await Promise.all(['a', 'b'].map((job) => history.record(job, nothing)))
    await history.record('first', () => 'b')
    expect(history.check().calls).toBe(3)
  })

  it('does not pass without a result', async () => {
    const history = createHistory(models.counter)
    expect(failureOf(history).code).toBe('HISTORY_NOT_CHECKED')
    await history.record({ kind: 'get' }, () => Promise.reject(lost)).catch(nothing)
    expect(failureOf(history).code).toBe('HISTORY_NOT_CHECKED')
  })

  it.each([
    ['states', queue, (index: number) => ({ kind: 'push', job: String(index) }), { kind: 'pop' }],
    ['orders', models.counter, () => ({ kind: 'add', amount: 1 }), { kind: 'get' }],
  ])('does not pass when it has too many %s to try', async (_, model: Model, write, read) => {
    const history = createHistory(model)
    await Promise.all(Array.from({ length: 20 }, (_item, index) => history.record(write(index), nothing)))
    await history.record(read, () => -1)
    expect(() => history.check({ memoryBytes: 100_000 })).toThrow(
      expect.objectContaining({ code: 'HISTORY_NOT_CHECKED' }),
    )
  })

  it.each<[string, Model, unknown, unknown]>([
    ['must be one of: read, write', models.register, { kind: 'get' }, () => 1],
    ['Its value must be a string', models.keyValue, { kind: 'put', key: 'a', value: 1 }, nothing],
    ['takes an input and a function', models.counter, { kind: 'get' }, Promise.resolve(0)],
    ['an instance of URL', models.counter, { kind: 'get' }, () => new URL('file:///a')],
    ['must return { next, output }', { initialState: 0, execute: () => ({ next: 0, result: 1 }) }, 'read', () => 2],
    [
      'has changed its state',
      { initialState: [], execute: (jobs: number[]) => ({ output: jobs.push(1), next: jobs }) },
      'push',
      () => 1,
    ],
  ])('refuses a wrong use, even if the test catches the error: %s', async (said, model, input, work) => {
    const history = createHistory(model)
    await history.record(input, work as () => unknown).catch(nothing)
    expect(failureOf(history)).toMatchObject({ code: 'INVALID_ARGUMENT', message: expect.stringContaining(said) })
  })

  it('refuses a missing model and unknown options', () => {
    expect(() => createHistory(undefined as never)).toThrow('takes a model')
    expect(() => createHistory(queue).check({ memory: 1 } as never)).toThrow('{ memoryBytes }')
  })
})
