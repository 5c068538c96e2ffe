import { describe, expect, it } from 'vitest'
import { searchPath } from '#renderer/screens/stores/files/search-path'
import { someFamily, someFile, somePlace } from '#test/renderer/support/engine-views'
import type { KeyPlace } from '#tools/inspection/engines/engine'

const family = someFamily('default', [
  someFile('000017.sst', 0, 'c', 'z'),
  someFile('000019.sst', 0, 'a', 'c'),
  someFile('000021.sst', 0, 'b', 'y'),
  someFile('000012.sst', 1, 'a', 'f'),
  someFile('000014.sst', 1, 'g', 'p'),
  someFile('000003.sst', 2, 'a', 'z'),
])
const outcomes = (place: KeyPlace | undefined, key = 'grace') =>
  searchPath(family, new TextEncoder().encode(key), place).map(({ file, outcome }) => [file?.name ?? 'memory', outcome])

describe('path of a search', () => {
  it('ends at the file that has the key, and explains why it skips files', () => {
    expect(
      outcomes(somePlace('grace', ['000021.sst', '000017.sst', '000014.sst', '000003.sst'], '000014.sst')),
    ).toEqual([
      ['memory', 'absent'],
      ['000021.sst', 'absent'],
      ['000019.sst', 'only-smaller'],
      ['000017.sst', 'absent'],
      ['000014.sst', 'found'],
    ])
  })

  it('lists every place that could have a missing key', () => {
    expect(outcomes(undefined, 'a')).toEqual([
      ['memory', 'absent'],
      ['000021.sst', 'only-larger'],
      ['000019.sst', 'absent'],
      ['000017.sst', 'only-larger'],
      ['000012.sst', 'absent'],
      ['000003.sst', 'absent'],
    ])
  })

  it('does not guess if the store does not report which of several files has the key', () => {
    const place = somePlace('grace', ['000021.sst', '000014.sst'], undefined)
    expect(outcomes(place).filter(([, outcome]) => outcome === 'maybe')).toEqual([
      ['000021.sst', 'maybe'],
      ['000014.sst', 'maybe'],
    ])
  })

  it('finds keys of an engine without files in memory', () => {
    const steps = searchPath(someFamily('default', []), new TextEncoder().encode('a'), somePlace('a', [], undefined))
    expect(steps).toEqual([{ file: undefined, outcome: 'found' }])
  })
})
