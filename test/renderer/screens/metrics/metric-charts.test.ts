import { describe, expect, it } from 'vitest'
import { formatMetric } from '#renderer/screens/metrics/format-metric'
import { isolatedPointIndexes } from '#renderer/screens/metrics/isolated-points'
import {
  clusterCharts,
  totalsByMethod,
  methodCharts,
  methodsOfWindow,
  raftCharts,
  requestCharts,
} from '#renderer/screens/metrics/metric-charts'
import { sampleIndexAt, samplesOfWindow } from '#renderer/screens/metrics/sample-window'
import { someMethod, someSample, someStoreSample } from '#test/renderer/support/metrics-samples'

const stores = [
  { storeId: 20001, ordinal: 1, name: 'S1' },
  { storeId: 20002, ordinal: 2, name: 'S2' },
]

describe('time window', () => {
  const samples = Array.from({ length: 100 }, (_none, at) => someSample(1_000_000 + at * 2000))

  it('selects the samples of the last minutes', () => {
    const toMs = 1_000_000 + 99 * 2000
    const inWindow = samplesOfWindow(samples, { fromMs: toMs - 60_000, toMs })
    expect(inWindow).toHaveLength(30)
    expect(inWindow.at(-1)).toBe(samples[99])
  })

  it('finds the sample at the cursor', () => {
    expect(sampleIndexAt(samples, undefined)).toBe(99)
    expect(sampleIndexAt(samples, 1_000_000 + 7 * 2000 + 900)).toBe(7)
    expect(sampleIndexAt([], 5)).toBe(-1)
    expect(sampleIndexAt([], undefined)).toBe(-1)
  })
})

describe('metrics figures', () => {
  it('counts successful writes, and leaves a gap when no store has answered twice', () => {
    const methods = [someMethod('KvPut', 40, { errorsPerSecond: 4, p99Ms: 3 }), someMethod('KvGet', 5, { p99Ms: 7 })]
    const first = someStoreSample(20001, [])
    const unknown = { ...first, raft: { ...first.raft, committedPerSecond: undefined } }
    const busy = {
      ...someSample(1_000_000, [someStoreSample(20001, methods)]),
      entriesBehind: [{ storeId: 20002, entries: 9 }],
    }
    const figures = clusterCharts([busy, someSample(1_002_000, [unknown]), someSample(1_004_000)], stores)
    expect(figures.map(({ id, lines }) => [id, ...lines.map(({ values }) => values)])).toEqual([
      ['writes', [36, undefined, undefined]],
      ['response', [7, undefined, undefined]],
      ['allErrors', [4, undefined, undefined]],
      ['behind', [undefined, undefined, undefined], [9, undefined, undefined]],
    ])
  })

  const busy = someSample(1_000_000, [
    someStoreSample(20001, [someMethod('KvPut', 10, { p99Ms: 2 }), someMethod('KvGet', 5, { errorsPerSecond: 1 })]),
    someStoreSample(20002, [someMethod('KvPut', 30, { p99Ms: 9 })]),
  ])
  const quiet = someSample(1_002_000, [someStoreSample(20001, [])])

  it('sums calls and errors per store, and leaves a gap for a store without data', () => {
    const [calls, errors] = requestCharts([busy, quiet], stores)
    expect(calls?.lines.map(({ id, values }) => [id, values])).toEqual([
      ['S1', [15, 0]],
      ['S2', [30, undefined]],
    ])
    expect(errors?.lines[0]?.values).toEqual([1, 0])
  })

  it('shows the latencies of the slowest store', () => {
    expect(totalsByMethod(busy)).toMatchObject([
      { method: 'KvPut', perSecond: 40, p99Ms: 9 },
      { method: 'KvGet', perSecond: 5 },
    ])
    const [, latency] = methodCharts([busy, quiet], stores, 'KvPut')
    expect(latency?.lines.find(({ id }) => id === 'p99')?.values).toEqual([9, undefined])
  })

  it('lists methods that were not called at the cursor', () => {
    expect(methodsOfWindow([busy, quiet], 1).map(({ method, perSecond }) => [method, perSecond])).toEqual([
      ['KvGet', 0],
      ['KvPut', 0],
    ])
    expect(methodsOfWindow([], -1)).toEqual([])
  })

  it('gives each store its colour, regardless of its position in the sample', () => {
    const turned = { ...busy, stores: [...busy.stores].reverse() }
    expect(raftCharts([turned], stores)[0]?.lines.map(({ color }) => color)).toEqual([
      'var(--color-store-1)',
      'var(--color-store-2)',
    ])
  })

  it('formats metrics with their unit', () => {
    expect(formatMetric(12.5, 'perSecond', 'en')).toBe('12.5 /s')
    expect(formatMetric(0.1, 'share', 'en')).toBe('10.0 %')
    expect(formatMetric(2048, 'bytes', 'zh-CN')).toBe('2.00 KiB')
    expect(formatMetric(undefined, 'ms', 'en')).toBe('–')
  })
})

describe('values between two gaps', () => {
  it('draws a value between two gaps as a point', () => {
    expect(isolatedPointIndexes([1, null, 2, 3, undefined, 4])).toEqual([0, 5])
    expect(isolatedPointIndexes([])).toEqual([])
  })
})
