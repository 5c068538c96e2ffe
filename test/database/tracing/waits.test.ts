import { describe, expect, it } from 'vitest'
import { StallWatch } from '#base/env/time/stall-watch'
import { SlowestList } from '#database/tracing/common/slowest-list'
import { WaitTimer } from '#database/tracing/wait-timer'

/** A clock whose one timer fires only while the thread runs. */
class ThreadClock {
  nowMs = 0
  timerCount = 0
  #timer: { dueMs: number; callback: () => void } | undefined
  readonly monotonicMs = () => this.nowMs

  setTimer(delayMs: number, callback: () => void) {
    const timer = { dueMs: this.nowMs + delayMs, callback }
    this.#timer = timer
    this.timerCount++
    return { cancel: () => void (this.#timer === timer && (this.#timer = undefined)) }
  }

  run(ms: number) {
    const untilMs = this.nowMs + ms
    while (this.#timer !== undefined && this.#timer.dueMs <= untilMs) {
      this.nowMs = Math.max(this.nowMs, this.#timer.dueMs)
      this.#timer.callback()
    }
    this.nowMs = untilMs
  }

  block(ms: number) {
    this.nowMs += ms
  }
}

function start() {
  const clock = new ThreadClock()
  const reported: number[] = []
  const stalls = new StallWatch(clock, (ms) => reported.push(ms))
  stalls.start()
  clock.run(1_100)
  return { clock, stalls, reported }
}

describe('the timer of a request', () => {
  it.each([
    ['before', 0],
    ['after', 5],
  ])('blames a blocked thread, not the disk, if the sync ends %s the overdue timer fires', (_when, runMs) => {
    const { clock, stalls } = start()
    stalls.beginWork()
    const timer = new WaitTimer(clock, stalls, clock.nowMs)
    timer.begin('log')
    clock.run(2)
    clock.block(469)
    if (runMs > 0) clock.run(runMs)
    timer.stop(clock.nowMs)
    expect(timer.waits.thread).toBeGreaterThanOrEqual(469 - 40)
    expect(timer.waits.thread + timer.waits.log).toBe(471 + runMs)
  })

  it.each([
    [true, 'engine'],
    [false, 'thread'],
  ] as const)("with a user's engine %s, counts a thread that is blocked during a read as %s", (hasUserEngine, kind) => {
    const { clock, stalls } = start()
    stalls.beginWork()
    const timer = new WaitTimer(clock, stalls, clock.nowMs, hasUserEngine)
    timer.begin('engine')
    clock.block(600)
    timer.stop(clock.nowMs)
    expect(timer.waits[kind]).toBeGreaterThanOrEqual(560)
  })

  it('blames the disk if the thread was free, and ignores later waits', () => {
    const { clock, stalls } = start()
    stalls.beginWork()
    const timer = new WaitTimer(clock, stalls, clock.nowMs)
    timer.begin('log')
    clock.run(469)
    timer.stop(clock.nowMs)
    timer.begin('engine')
    clock.run(100)
    timer.begin('log')
    expect(timer.waits).toMatchObject({ log: 469, thread: 0, engine: 0 })
  })
})

describe('the watch of a thread', () => {
  it('reports each stall of a second or more once, and never more than its length', () => {
    const { clock, reported } = start()
    for (const ms of [900, 5_000]) {
      clock.block(ms)
      clock.run(2_000)
    }
    expect(reported).toHaveLength(1)
    expect(reported[0]).toBeGreaterThan(4_400)
    expect(reported[0]).toBeLessThanOrEqual(5_000)
  })

  it('wakes the thread only twice a second once the work has ended', () => {
    const { clock, stalls } = start()
    stalls.beginWork()
    clock.run(100)
    stalls.endWork()
    clock.run(100)
    const before = clock.timerCount
    clock.run(10_000)
    expect(clock.timerCount - before).toBe(20)
  })
})

describe('the list of the slowest requests', () => {
  it('keeps the five slowest of a second', () => {
    const list = new SlowestList<number>()
    for (const ms of [3, 9, 1, 7, 5, 8, 2]) if (list.accepts(ms, 0)) list.add(ms, ms, 0)
    expect(list.list(0)).toEqual([9, 8, 7, 5, 3])
  })

  it('keeps a new small spike beside old high ones, and stays within 500 entries and an hour', () => {
    const list = new SlowestList<string>()
    list.add('worst', 17_000, 0)
    for (let second = 1; second < 1_000; second++)
      for (let request = 0; request < 20; request++) list.add('high', 500, second * 1_000 + request)
    list.add('new', 2, 1_000_000)
    const entries = list.list(1_000_000)
    expect([entries[0], entries.at(-1)]).toEqual(['worst', 'new'])
    expect(entries.length).toBeLessThanOrEqual(500)
    expect(list.list(3_600_001)).not.toContain('worst')
  })
})
