import { expect, it } from 'vitest'
import { refuseDefects } from './support/refuse-defects'

const operationsLeft = refuseDefects(['differential'], 250)

it('needs at most 4 operations to show a defect, in most cases', () => {
  const median = [...operationsLeft].sort((left, right) => left - right)[operationsLeft.length >> 1]
  expect(median).toBeLessThanOrEqual(4)
})

refuseDefects(['power-loss', 'disk-faults', 'corruption', 'concurrency', 'volume', 'resources'], 1_000)
