import { describe, expect, test } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { checkHistory } from '#tools/simulation/linearizability/check'
import { HistoryRecorder } from '#tools/simulation/linearizability/history-recorder'
import {
  appendMapModel,
  type AppendMapInput,
  type AppendMapOutput,
} from '#tools/simulation/linearizability/models/append-map'
import {
  keyValueModel,
  type KeyValueInput,
  type KeyValueOutput,
} from '#tools/simulation/linearizability/models/key-value'
import {
  registerModel,
  type RegisterInput,
  type RegisterOutput,
} from '#tools/simulation/linearizability/models/register'
import type { ClientOperation } from '#tools/simulation/linearizability/operation'

type RegisterOperation = ClientOperation<RegisterInput, RegisterOutput>

const read = (calledAt: number, returnedAt: number, output: number | null): RegisterOperation => ({
  outcome: 'known',
  client: 'reader',
  input: { kind: 'read' },
  calledAt,
  returnedAt,
  output,
})
const write = (calledAt: number, returnedAt: number, value: number): RegisterOperation => ({
  outcome: 'known',
  client: 'writer',
  input: { kind: 'write', value },
  calledAt,
  returnedAt,
  output: true,
})
const compareAndSet = (at: [number, number], expected: number, replacement: number, output: boolean) =>
  ({
    outcome: 'known',
    client: 'comparer',
    input: { kind: 'compare-and-set', expected, replacement },
    calledAt: at[0],
    returnedAt: at[1],
    output,
  }) satisfies RegisterOperation
const openWrite = (calledAt: number, value: number): RegisterOperation => ({
  outcome: 'unknown',
  client: 'lost',
  input: { kind: 'write', value },
  calledAt,
})

const verdictOf = (...operations: RegisterOperation[]) => checkHistory(registerModel, operations).verdict

describe('real time', () => {
  test('accepts an empty history', () => {
    expect(checkHistory(registerModel, [])).toEqual({ verdict: 'linearizable', partitions: [] })
  })

  test('requires that a read after a write returns its value', () => {
    expect(verdictOf(write(1, 2, 7), read(3, 4, 7))).toBe('linearizable')
    expect(verdictOf(write(1, 2, 7), read(3, 4, null))).toBe('not-linearizable')
  })

  test('lets a concurrent read return the old or the new value, but no later read the old one again', () => {
    const slowWrite = write(1, 10, 7)
    expect(verdictOf(slowWrite, read(2, 3, null), read(4, 5, 7))).toBe('linearizable')
    expect(verdictOf(slowWrite, read(2, 3, 7), read(4, 5, null))).toBe('not-linearizable')
    expect(verdictOf(slowWrite, read(2, 6, 7), read(4, 5, null))).toBe('linearizable')
  })

  test('treats operations that touch at one position as concurrent', () => {
    expect(verdictOf(write(1, 2, 7), read(2, 3, null))).toBe('linearizable')
    expect(verdictOf(write(1, 2, 7), read(2.5, 3, null))).toBe('not-linearizable')
    expect(verdictOf(write(1, 1, 7), read(1, 1, null), read(1, 1, 7))).toBe('linearizable')
  })

  test('does not depend on the order in which operations are passed', () => {
    expect(verdictOf(read(3, 4, 7), read(5, 6, 7), write(1, 2, 7))).toBe('linearizable')
    expect(verdictOf(read(5, 6, null), read(3, 4, 7), write(1, 2, 7))).toBe('not-linearizable')
  })

  test('accepts only one of two successful compare-and-sets of the same value', () => {
    const both = (second: boolean) => [
      write(1, 2, 1),
      compareAndSet([3, 6], 1, 2, true),
      compareAndSet([4, 5], 1, 3, second),
    ]
    expect(verdictOf(...both(false))).toBe('linearizable')
    expect(verdictOf(...both(true))).toBe('not-linearizable')
  })
})

describe('unknown outcomes', () => {
  test('lets a write with an unknown outcome take effect late, at once or never', () => {
    const early = [write(1, 2, 1), openWrite(3, 9)]
    expect(verdictOf(...early, read(4, 5, 9))).toBe('linearizable')
    expect(verdictOf(...early, read(4, 5, 1), read(100, 101, 9))).toBe('linearizable')
    expect(verdictOf(...early, read(4, 5, 1), read(100, 101, 1))).toBe('linearizable')
  })

  test('lets a write with an unknown outcome take effect only once and not before its call', () => {
    expect(verdictOf(write(1, 2, 1), openWrite(3, 9), read(4, 5, 9), write(6, 7, 1), read(8, 9, 9))).toBe(
      'not-linearizable',
    )
    expect(verdictOf(write(1, 2, 1), read(3, 4, 9), openWrite(5, 9))).toBe('not-linearizable')
  })

  test('includes an operation with an unknown outcome only if its effect was seen', () => {
    const seen = openWrite(3, 9)
    const unseen = openWrite(3, 8)
    const first = write(1, 2, 1)
    const last = read(5, 6, 9)
    const { partitions } = checkHistory(registerModel, [first, seen, unseen, last])
    expect(partitions).toMatchObject([{ verdict: 'linearizable', linearization: [first, seen, last] }])
  })

  test('lets an operation with an unknown outcome enable another one', () => {
    const openSwap: RegisterOperation = {
      outcome: 'unknown',
      client: 'lost',
      calledAt: 1,
      input: { kind: 'compare-and-set', expected: 5, replacement: 6 },
    }
    expect(verdictOf(openSwap, openWrite(2, 5), read(3, 4, 6))).toBe('linearizable')
    expect(verdictOf(openSwap, openWrite(2, 4), read(3, 4, 6))).toBe('not-linearizable')
  })

  test('stays fast with hundreds of unknown outcomes', () => {
    const open = Array.from({ length: 300 }, (_, index) => openWrite(index, index))
    const rest = [read(1000, 1001, 7), write(1002, 1003, -1), read(1004, 1005, 7)]
    const monotonicMs = () => 0
    expect(checkHistory(registerModel, [...open, ...rest], { time: { limitMs: 1, monotonicMs } })).toMatchObject({
      verdict: 'not-linearizable',
      partitions: [{ blocked: rest[2] }],
    })
  })
})

test('follows the order of concurrent appends that a later read shows', () => {
  const letters = 'abcdefghijklmnopqrst'
  const appends = [...letters].map((value): ClientOperation<AppendMapInput, AppendMapOutput> => ({
    outcome: 'known',
    client: value,
    calledAt: 0,
    returnedAt: 10,
    output: true,
    input: { kind: 'append', key: 'k', value },
  }))
  const output = [...letters].reverse().join('')
  const get = { input: { kind: 'get', key: 'k' }, calledAt: 11, returnedAt: 12, output } as const
  const operations = [...appends, { outcome: 'known', client: 'reader', ...get } as const]
  expect(checkHistory(appendMapModel, operations, { memoryBytes: 100_000 }).verdict).toBe('linearizable')
})

describe('the longest linearizable prefix', () => {
  test('ends the longest linearizable prefix before the first return that no order explains', () => {
    const fine = [write(1, 2, 1), read(3, 4, 1)]
    const wrong = read(6, 8, 2)
    const pending = write(5, 20, 3)
    const after = [read(9, 10, 1), read(11, 12, 4)]
    const { verdict, partitions } = checkHistory(registerModel, [...fine, pending, wrong, ...after])
    expect(verdict).toBe('not-linearizable')
    expect(partitions).toMatchObject([{ blocked: wrong, linearization: [...fine, pending] }])
  })

  test('returns a linearization for every partition, including the linearizable ones', () => {
    const recorder = new HistoryRecorder<KeyValueInput, KeyValueOutput>()
    const run = (input: KeyValueInput, output: KeyValueOutput) => {
      recorder.return(recorder.call('a', input), output)
    }
    run({ kind: 'put', key: 'x', value: '1' }, true)
    run({ kind: 'put', key: 'y', value: '2' }, true)
    run({ kind: 'get', key: 'x' }, null)
    run({ kind: 'get', key: 'y' }, '2')
    const history = recorder.history()
    const [putX, putY, getX, getY] = history
    expect(checkHistory(keyValueModel, history)).toEqual({
      verdict: 'not-linearizable',
      partitions: [
        { partition: 'x', verdict: 'not-linearizable', operations: [putX, getX], linearization: [putX], blocked: getX },
        { partition: 'y', verdict: 'linearizable', operations: [putY, getY], linearization: [putY, getY] },
      ],
    })
  })
})

describe('limits', () => {
  /** Concurrent writes and swaps, then an answer that no client wrote: the search must try every branch. */
  const hard = (writes = 16): RegisterOperation[] => [
    ...Array.from({ length: writes }, (_, index) => write(index, 100, index)),
    ...Array.from({ length: 4 }, (_, index) => compareAndSet([20 + index, 100], index, 50 + index, true)),
    read(110, 111, -1),
  ]

  test('stops the search at the time limit and returns the best order so far', () => {
    let askedTimes = 0
    const monotonicMs = () => askedTimes++ * 10
    const { verdict, partitions } = checkHistory(registerModel, hard(), { time: { limitMs: 100, monotonicMs } })
    expect(verdict).toBe('unknown')
    expect(partitions).toMatchObject([{ verdict: 'unknown', limit: 'time' }])
    // At the start, for the partition, and then until 100 ms have passed.
    expect(askedTimes).toBe(11)
    expect(partitions[0]?.linearization.length).toBeGreaterThan(10)
  })

  test('stops the search at the memory limit, at the same place each time', () => {
    const limited = () => checkHistory(registerModel, hard(), { memoryBytes: 1_000_000 })
    expect(limited()).toMatchObject({ verdict: 'unknown', partitions: [{ verdict: 'unknown', limit: 'memory' }] })
    expect(limited()).toEqual(limited())
  })

  test('finishes the search without limits', () => {
    expect(checkHistory(registerModel, hard(8))).toMatchObject({
      verdict: 'not-linearizable',
      partitions: [{ blocked: { input: { kind: 'read' } } }],
    })
  })

  test('leaves enough time for other partitions when one takes too long', () => {
    const keyed = (key: string, output: string): Array<ClientOperation<KeyValueInput, KeyValueOutput>> => [
      ...Array.from({ length: 16 }, (_, index): ClientOperation<KeyValueInput, KeyValueOutput> => ({
        outcome: 'known',
        client: key,
        calledAt: index,
        returnedAt: 100,
        output: true,
        input: { kind: 'put', key, value: String(index) },
      })),
      { outcome: 'known', client: key, input: { kind: 'get', key }, calledAt: 110, returnedAt: 111, output },
    ]
    let nowMs = 0
    const result = checkHistory(keyValueModel, [...keyed('hard', 'none of them'), ...keyed('wrong', '15').slice(15)], {
      time: { limitMs: 100, monotonicMs: () => (nowMs += 1) },
    })
    expect(result).toMatchObject({ verdict: 'unknown', partitions: [{ limit: 'time' }, { verdict: 'linearizable' }] })
    // The first partition took at most half of the time.
    expect(nowMs).toBeLessThan(60)
  })
})

describe('invalid histories', () => {
  test.each([
    ['a return before its call', read(5, 4, null)],
    ['a return at no position', read(5, Infinity, null)],
    ['a call at no position', openWrite(NaN, 1)],
  ])('refuses %s', (_, operation) => {
    let thrown: unknown
    try {
      checkHistory(registerModel, [operation])
    } catch (error) {
      thrown = error
    }
    expect(SandboxError.is(thrown, 'INTERNAL')).toBe(true)
  })

  test('refuses to end an operation twice', () => {
    const recorder = new HistoryRecorder<RegisterInput, RegisterOutput>()
    const first = recorder.call('a', { kind: 'read' })
    const second = recorder.call('b', { kind: 'write', value: 1 })
    recorder.return(first, null)
    recorder.discard(second)
    for (const again of [first, second, 2]) {
      expect(() => {
        recorder.return(again, null)
      }).toThrow(SandboxError)
    }
    expect(recorder.history()).toEqual([read(1, 3, null)].map((operation) => ({ ...operation, client: 'a' })))
  })
})
