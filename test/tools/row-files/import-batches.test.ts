import { setImmediate as settled } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { importBatches } from '#tools/row-files/common/import-batches'

/** Each character is the key of a row, on a line of its own. The test ends the writes. */
function feeding(batches: ReadonlyArray<string | Error>, fromLine?: number) {
  async function* read() {
    let line = 0
    for (const batch of batches) {
      await Promise.resolve()
      if (batch instanceof Error) throw batch
      yield batch.split('').map((key) => ({ line: ++line, key }))
    }
  }
  const writes = new Map<string, (outcome: readonly string[] | Promise<never>) => void>()
  const reports: unknown[] = []
  const stopper = new AbortController()
  const result = importBatches(read(), {
    signal: stopper.signal,
    fromLine,
    keyOf: ({ key }) => key,
    write: (rows) => new Promise<readonly string[]>((end) => writes.set(rows.map(({ key }) => key).join(''), end)),
    onBatch: ({ doneLine }, refused) => void reports.push([doneLine, ...refused]),
  })
  const started = async () => {
    await settled()
    return [...writes.keys()]
  }
  const end = async (batch: string, outcome: readonly string[] | Error = []) => {
    expect(await started()).toContain(batch)
    writes.get(batch)?.(outcome instanceof Error ? Promise.reject(outcome) : outcome)
    await settled()
  }
  return { result, reports, stopper, started, end }
}

it('writes four batches at a time, and reports them in the order of the file', async () => {
  const { result, reports, started, end } = feeding(['ab', 'c', 'd', 'e', 'f'])
  await end('c', ['refused'])
  expect(await started()).toEqual(['ab', 'c', 'd', 'e'])
  expect(reports).toEqual([])
  for (const batch of ['ab', 'f', 'e', 'd']) await end(batch)
  expect(reports).toEqual([[2], [3, 'refused'], [4], [5], [6]])
  expect(await result).toMatchObject({ end: 'finished', doneLine: 6, sentLine: 6, accepted: 5, refused: 1 })
})

it('starts a batch only after the earlier ones with one of its keys have ended', async () => {
  const { started, end } = feeding(['ab', 'c', 'db'])
  expect(await started()).toEqual(['ab', 'c'])
  await end('ab')
  expect(await started()).toEqual(['ab', 'c', 'db'])
})

it('finishes the batches in flight when it is stopped, so that nothing is in doubt', async () => {
  const { result, stopper, started, end } = feeding(['a', 'b', 'c', 'd', 'e'])
  await started()
  stopper.abort()
  for (const batch of ['a', 'b', 'c', 'd']) await end(batch)
  expect(await result).toMatchObject({ end: 'stopped', doneLine: 4, sentLine: 4, accepted: 4 })
})

it('starts nothing after a write has failed, and names the lines that are in doubt', async () => {
  const { result, started, end } = feeding(['a', 'b', 'c', 'bd'])
  const error = new Error('lost')
  await end('b', error)
  await end('c')
  await end('a')
  expect(await result).toMatchObject({ end: 'failed', error, doneLine: 1, sentLine: 3, accepted: 1 })
  expect(await started()).toEqual(['a', 'b', 'c'])
})

it('writes the batches before an error of the file', async () => {
  const error = new Error('not UTF-8')
  const { result, end } = feeding(['ab', error])
  await end('ab')
  expect(await result).toMatchObject({ end: 'failed', error, doneLine: 2, sentLine: 2 })
})

it('skips the rows before the line at which it continues', async () => {
  const { result, end } = feeding(['ab', 'cd'], 4)
  await end('d')
  expect(await result).toMatchObject({ end: 'finished', doneLine: 4, accepted: 1 })
})
