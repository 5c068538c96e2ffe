import { expect, test } from 'vitest'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'

// The snapshot waits for an entry that is being applied, and so for a timer, which is dropped when the process ends.
test.each(['kill', 'power-loss'])('the action snapshot ends after a %s of its node', async (fault) => {
  const run = parseRun(`dingo-lab 1
seed 1
cluster 1+1
@0/3000ms table people
@0/5000ms slow-apply store-1 5000
@0/5000ms put people/ada London
@0/5200ms snapshot store-1
@0/5300ms ${fault} store-1
@0/5300ms slow-apply store-1 0
@0/8000ms finish`)
  expect((await replayRun(run)).violation).toBeUndefined()
})
