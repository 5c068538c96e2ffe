import { expect, it } from 'vitest'
import { checkHistory } from '#tools/simulation/linearizability/check'
import { appendMapModel } from '#tools/simulation/linearizability/models/append-map'

const MEMORY_BYTES = 200_000

/** Overlapping puts, then a read that returns two of their values, which is impossible. */
function impossibleRead(key: string, puts: number) {
  const write = { outcome: 'known', output: true, calledAt: 1, returnedAt: 2 } as const
  const read = { outcome: 'known', output: '<0><1>', calledAt: 3, returnedAt: 4 } as const
  return [
    ...Array.from({ length: puts }, (_, id) => {
      return { ...write, client: String(id), input: { kind: 'put', key, value: `<${id}>` } as const }
    }),
    { ...read, client: String(puts), input: { kind: 'get', key, value: '' } as const },
  ]
}

/** The number of steps of the model for this many hard keys, and the verdict of an easy key after them. */
function checkKeys(count: number) {
  let steps = 0
  const execute: typeof appendMapModel.execute = (state, input) => {
    steps += 1
    return appendMapModel.execute(state, input)
  }
  const hard = Array.from({ length: count }, (_, key) => impossibleRead(String(key), 22)).flat()
  const history = [...hard, ...impossibleRead('easy', 3)]
  const { partitions } = checkHistory({ ...appendMapModel, execute }, history, { memoryBytes: MEMORY_BYTES })
  return { steps, last: partitions.at(-1)?.verdict }
}

it('does not give each of many hard keys the whole budget, and still judges an easy key after them', () => {
  const many = checkKeys(40)
  expect(many.steps).toBeLessThan(10 * checkKeys(1).steps)
  expect(many.last).toBe('not-linearizable')
})
