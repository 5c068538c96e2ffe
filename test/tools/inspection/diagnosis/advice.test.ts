import { expect, it } from 'vitest'
import { ownNodeNames } from '#database/model/node-names'
import { adviceFor } from '#tools/inspection/diagnosis/common/advice'

it.each([
  [false, ['repair-network']],
  [true, []],
])('blames the links of a degraded region, unless a store has just returned (%s)', (isUnheard, actions) => {
  const storeIds = [20_001, 20_002, 20_003]
  const store = { raftAddress: '', answers: true, isLeaving: false, regionCount: 1 }
  const { steps } = adviceFor(
    'degraded',
    { regionId: 1 },
    {
      hasOwnNodes: true,
      stores: storeIds.map((storeId) => ({ ...store, storeId, isUnheard: isUnheard && storeId === 20_003 })),
      conditions: [],
      regions: new Map([[1, { regionId: 1, state: 'REGION_NORMAL', storeIds, concerns: ['degraded'] }]]),
      differences: [],
      names: ownNodeNames,
      list: (items) => items.join(', '),
    },
  )
  expect(steps.map(({ action }) => action)).toEqual(actions)
})
