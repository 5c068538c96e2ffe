import { expect, it } from 'vitest'
import { simulateCluster } from '../../../src-main/tools/simulation/cluster/simulate-cluster'
import { isThorough } from '../../support/thorough'
import { plantDingoDefects } from './plant-defects'

const EVENTS = 20_000
const seeds = Array.from({ length: isThorough ? 60 : 8 }, (_, number) => String(number + 1))

it.each(seeds)("the client keeps snapshot isolation on stores with DingoDB's defects (seed %s)", async (seed) => {
  plantDingoDefects()
  const { violation } = await simulateCluster(seed, EVENTS, { focus: 'transactions' })
  expect(violation).toBeUndefined()
})
