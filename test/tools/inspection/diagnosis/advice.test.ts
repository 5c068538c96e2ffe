import { expect, it } from 'vitest'
import { ownNodeNames } from '#database/model/node-names'
import { adviceForLeftStores, adviceForRegions } from '#tools/inspection/diagnosis/common/region-advice'

it.each([
  [false, ['repair-network']],
  [true, []],
])('blames the links of a degraded region, unless a store has just returned (%s)', (isUnheard, actions) => {
  const storeIds = [20_001, 20_002, 20_003]
  const store = { raftAddress: '', answers: true, isLeaving: false, regionCount: 1 }
  const { steps } = adviceForRegions('degraded', [{ regionId: 1 }], {
    ownNodes: true,
    stores: storeIds.map((storeId) => ({ ...store, storeId, isUnheard: isUnheard && storeId === 20_003 })),
    faults: [],
    region: () => ({ regionId: 1, state: 'REGION_NORMAL', storeIds, concerns: ['degraded'] }),
    regionsOn: () => [],
    differences: [],
  })
  expect(steps.map(({ action }) => action)).toEqual(actions)
})

it('names the removed stores that get the same advice in one sentence', () => {
  const storeIds = [20_002, 20_003]
  const region = { regionId: 1, state: 'REGION_NORMAL', storeIds, concerns: ['no-leader'] }
  const { advice } = adviceForLeftStores(storeIds, {
    ownNodes: true,
    stores: storeIds.map((storeId) => ({ storeId, raftAddress: '', answers: false, isLeaving: true, regionCount: 1 })),
    faults: [],
    region: () => region,
    regionsOn: () => [region],
    differences: [],
  })
  expect(advice.map((each) => ownNodeNames.english(each))).toEqual([
    expect.stringMatching(/^S2 and S3 were drained or removed\. Their replicas/),
  ])
})
