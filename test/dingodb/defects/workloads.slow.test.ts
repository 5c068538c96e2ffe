import { expect, it, vi } from 'vitest'
import { isThorough } from '#test/support/thorough'
import { simulateCluster } from '#tools/simulation/cluster/simulate-cluster'
import { plantDingoDefects } from './plant-defects'

const EVENTS = 20_000
const seeds = Array.from({ length: isThorough ? 60 : 2 }, (_, number) => String(number + 1))

it(
  "the client keeps snapshot isolation on stores with DingoDB's defects",
  { timeout: seeds.length * 120_000 },
  async () => {
    plantDingoDefects()
    for (const seed of seeds) {
      // Only the coordinators pose as DingoDB here, and doctor rightly reports the different versions.
      const { violation } = await simulateCluster(seed, EVENTS, { focus: 'transactions', ignoredChecks: ['doctor'] })
      expect(violation, `seed ${seed}`).toBeUndefined()
      // The recorded calls would keep each cluster in memory.
      vi.clearAllMocks()
    }
  },
)
