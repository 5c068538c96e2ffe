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
