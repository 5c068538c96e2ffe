import { expect, it } from 'vitest'
import { peakBytesUntilFreed } from '#tools/workbench/runs/find-growth'
import type { ResourceMeter } from '#tools/workbench/runs/machine-meter'

/** Watches an engine whose files have `sizeAfter(round)` bytes, with a limit of 4,096. */
function watch(sizeAfter: (round: number) => number): Promise<number | undefined> {
  let usedBytes = 0
  const meter: ResourceMeter = {
    operationCount: 0,
    usage: () => Promise.resolve({ files: 1, openFiles: 1, usedBytes }),
    fingerprint: () => Promise.resolve(usedBytes),
  }
  const write = (round: number) => {
    usedBytes = sizeAfter(round)
    return Promise.resolve()
  }
  return peakBytesUntilFreed(meter, 4_096, () => true, write)
}

it('accepts a file that grows beyond the limit in one step and shrinks again, as that of redb does', async () => {
  expect(await watch((round) => (round <= 2 ? 4_356 : 1_024))).toBe(4_356)
})

it('accepts a large file that is allocated in advance', async () => {
  expect(await watch(() => 65_536)).toBe(65_536)
})

it('gives up on files that keep growing', async () => {
  expect(await watch((round) => round * 1_000)).toBeUndefined()
})
