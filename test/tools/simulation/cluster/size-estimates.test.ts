import { expect, it } from 'vitest'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'

const run = parseRun(`dingo-lab 1
seed 1
cluster 1+1
estimates 1000000
@0/3000ms table t
@0/5000ms put t/a "v1 of 40000 bytes"
@0/9000ms finish`)

it('keeps a store online whose engine estimates 0 bytes for a large value', async () => {
  expect((await replayRun(run)).violation).toBeUndefined()
})

it('notices an internal error in the background work of a node', async () => {
  const { violation } = await replayRun(run, {
    onOpen({ rawEngine }) {
      rawEngine.approximateSize = () => Promise.reject(new TypeError('a defect'))
    },
  })
  expect(violation).toMatchObject({ check: 'no-exception', message: expect.stringContaining('a defect') as string })
})
