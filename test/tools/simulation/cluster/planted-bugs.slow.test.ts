import { expect, it } from 'vitest'
import { formatRun, parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun, simulateCluster } from '#tools/simulation/cluster/simulate-cluster'

it('finds the bug long-leases within the first seeds', async () => {
  let check: string | undefined
  for (let seed = 1; seed <= 5 && check === undefined; seed += 1) {
    check = (await simulateCluster(String(seed), 4_000, { bug: 'long-leases' })).violation?.check
  }
  expect(check).toBe('linearizability')
})

it('finds the bug early-results with a load of vectors, and the text of the run repeats it exactly', async () => {
  const found = await simulateCluster('2', 4_000, { bug: 'early-results', focus: 'vectors' })
  expect(found.violation?.check).toBe('vector-search')
  const again = await replayRun(parseRun(formatRun(found.run)))
  expect([again.traceHash, again.violation?.message]).toEqual([found.traceHash, found.violation?.message])
})
