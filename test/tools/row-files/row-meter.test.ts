import { describe, expect, it } from 'vitest'
import { ImportCounter } from '#tools/row-files/common/import-counter'
import { formatTimeLeft, RowMeter } from '#tools/row-files/common/row-meter'

describe('the progress of an import or export', () => {
  it('has a rate and a time left after one second', () => {
    const meter = new RowMeter()
    meter.measure(0, { rows: 0, done: 0, total: 1_000 })
    expect(meter.measure(500, { rows: 5, done: 50, total: 1_000 })).toEqual({ share: 0.05 })
    const progress = meter.measure(2_000, { rows: 20, done: 200, total: 1_000 })
    expect(progress).toEqual({ share: 0.2, rowsPerSecond: 10, secondsLeft: 8 })
  })

  it('promises no time while nothing advances', () => {
    const meter = new RowMeter()
    meter.measure(0, { rows: 0, done: 0, total: 100 })
    meter.measure(5_000, { rows: 50, done: 50, total: 100 })
    expect(meter.measure(12_000, { rows: 50, done: 50, total: 100 })).toEqual({ share: 0.5, rowsPerSecond: 0 })
  })

  it.each([undefined, 0, 30])('has only a rate if the total is unknown or was too low (%s)', (total) => {
    const meter = new RowMeter()
    meter.measure(0, { rows: 0, done: 0, total })
    expect(meter.measure(1_000, { rows: 40, done: 40, total })).toEqual({ rowsPerSecond: 40 })
  })

  it('leaves out the part of a file that an import skips', async () => {
    async function* file() {
      for (const bytes of [600, 100, 300]) yield await Promise.resolve(new Uint8Array(bytes))
    }
    const counter = new ImportCounter(1_000, 61)
    const parts = counter.countBytes(file())
    await parts.next()
    await parts.next()
    counter.update({ doneLine: 65, accepted: 5, refused: 0 })
    await parts.next()
    counter.update({ doneLine: 75, accepted: 14, refused: 1 })
    expect(counter.counts).toEqual({ rows: 15, done: 100, total: 400 })
  })

  it('formats the time left', () => {
    expect([59, 185, 7_830].map(formatTimeLeft)).toEqual(['59 s', '3 min 5 s', '2 h 10 min'])
  })
})
