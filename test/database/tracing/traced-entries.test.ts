import { describe, expect, it } from 'vitest'
import type { MessageAction } from '#database/tracing/breakpoint'
import { PausedStages } from '#database/tracing/paused-stages'
import { TracedEntries } from '#database/tracing/traced-entries'

const entry = (index: number, regionId = 1) => ({
  traceId: `t${index}`,
  operation: 'KvPut' as const,
  key: undefined,
  regionId,
  term: 1,
  index,
})

describe('traced entries', () => {
  it('the set of traced entries is empty after all are applied, even if one was added twice', () => {
    const followed = new TracedEntries()
    followed.add(entry(7))
    followed.add(entry(7))
    followed.forgetUpTo(1, 7)
    expect(followed.isEmpty).toBe(true)
  })

  it('old traced entries are dropped if they are never applied', () => {
    const followed = new TracedEntries()
    for (let index = 1; index <= 10_000; index++) followed.add(entry(index))
    expect(followed.within(1, 1, 10_000)).toHaveLength(4096)
    expect(followed.within(1, 10_000, 10_000)).toHaveLength(1)
  })
})

describe('paused stages of a removed region', () => {
  it('removing a region drops its paused stages and resumes those of other regions behind them', () => {
    const pauses = new PausedStages(() => undefined)
    const told: Array<[string, MessageAction['kind']]> = []
    const pause = (pauseId: string, regionId: number) => {
      const stage = {
        pauseId,
        traceId: 'a1',
        regionId,
        stopAt: () => undefined,
        onPaused: () => undefined,
        onReleased: ({ kind }: MessageAction) => told.push([pauseId, kind]),
      }
      pauses.add(stage, '')
    }
    pause('first', 1)
    pause('second', 2)
    pauses.releaseRegion(1)
    expect(told).toEqual([
      ['first', 'drop'],
      ['second', 'deliver'],
    ])
    expect(pauses.isPaused('a1')).toBe(false)
  })
})
