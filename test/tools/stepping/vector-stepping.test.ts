import { expect, it } from 'vitest'
import { operated } from '#test/support/operated'
import { SteppedCluster } from '#test/support/stepped-cluster'

it('takes the write of a vector through the 16 steps of a row', async () => {
  const cluster = await SteppedCluster.start()
  const { client, controller, stepping } = cluster
  const target = operated(client)
  const table = await cluster.run(client.vectors.create({ name: 'points', dimension: 1 }))
  await cluster.run(client.vectors.put(table, [{ id: 1n, values: Float32Array.of(1) }]))
  await expect(
    cluster.run(stepping.putVector(target, table, { id: 2n, values: Float32Array.of() })),
  ).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
  })

  const { traceId } = await cluster.run(stepping.putVector(target, table, { id: 2n, values: Float32Array.of(5) }))
  const numbers = (await cluster.stepThrough(traceId)).map(({ number }) => number)
  expect(numbers).toEqual(Array.from({ length: 16 }, (_, at) => at + 1))
  expect(controller.trace(traceId).summary).toMatchObject({ operation: 'VectorAdd', state: 'done' })
  expect(await cluster.run(client.vectors.search(table, Float32Array.of(5), { count: 1 }))).toMatchObject([{ id: 2n }])
})

const theirs = { id: 1n, values: Float32Array.of(1), scalars: { b: 'theirs', a: 1.5 } }
it.each([
  { other: 'nothing', exists: true, state: 'done', stored: { values: Float32Array.of(5) } },
  { other: 'a put', exists: true, state: 'failed', stored: theirs },
  { other: 'a put', exists: false, state: 'failed', stored: theirs },
  { other: 'a deletion', exists: true, state: 'failed', stored: undefined },
])(
  'keeps what another client does during a pause: $other, row exists: $exists',
  async ({ other, exists, state, stored }) => {
    const cluster = await SteppedCluster.start()
    const { client, controller, stepping } = cluster
    const table = await cluster.run(client.vectors.create({ name: 'points', dimension: 1 }))
    if (exists) await cluster.run(client.vectors.put(table, [{ ...theirs, scalars: { b: 'seen', a: 1.5 } }]))
    const mine = { id: 1n, values: Float32Array.of(5) }
    const fingerprint = await cluster.run(client.vectors.fingerprint(table, 1n))
    const { traceId } = await cluster.run(stepping.putVector(operated(client), table, mine, fingerprint))
    if (other === 'a put') await cluster.run(client.vectors.put(table, [theirs]))
    if (other === 'a deletion') await cluster.run(client.vectors.delete(table, [1n]))
    expect(await cluster.stepThrough(traceId)).toHaveLength(16)
    expect(controller.trace(traceId).summary.state).toBe(state)
    expect(await cluster.run(client.vectors.get(table, [1n]))).toMatchObject([stored])
  },
)
