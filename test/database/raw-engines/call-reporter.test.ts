import { expect, it } from 'vitest'
import { SeededRandom, RealClock } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { CallFormatter } from '#database/raw-engines/calls/call-formatter'
import { CallLog } from '#database/raw-engines/calls/call-log'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { formatOperation, parseOperations } from '#database/raw-engines/operations/operation-text'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'

const bytes = (text: string) => new TextEncoder().encode(text)

async function record(hidesValues: boolean, use: (engine: RawMemEngine) => Promise<void>): Promise<string> {
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })
  const clock = new RealClock()
  const engine = await RawMemEngine.open({ columnFamilies: ['meta'] })
  engine.attach(clock, (write) => write)
  const log = new CallLog({
    disk,
    clock,
    path: '/calls/store-1',
    clusterId: 1,
    isEngineNew: true,
    formatter: new CallFormatter({ clock, engine, nodeName: 'store-1', hidesValues }),
    onFailure: (thrown) => {
      throw thrown
    },
  })
  engine.calls.onCall((call) => {
    log.add(call)
  })
  await use(engine)
  await engine.close()
  await log.close()
  return new TextDecoder().decode(await disk.readFile('/calls/store-1.ops'))
}

it('records calls as operations that can be replayed', async () => {
  const text = await record(false, async (engine) => {
    await engine.write(new RawWriteBatch().put(bytes('a'), bytes('x')).delete(bytes('b'), 'meta'))
    const snapshot = engine.snapshot()
    expect(await snapshot.get(bytes('a'))).toEqual(bytes('x'))
    for await (const { key } of engine.iterate({ reverse: true, limit: 5 })) expect(key).toEqual(bytes('a'))
    await snapshot.close()
  })
  const { columnFamilies, operations, expected } = parseOperations(text)
  expect(columnFamilies).toEqual(['meta'])
  expect(operations.map(formatOperation)).toEqual([
    "put default 'a' 'x'; delete meta 'b'",
    'snapshot 1',
    "get @1 default 'a'",
    'scan default reverse limit 5',
    'release 1',
  ])
  // Calls that ran at the same time could have been answered in another order.
  expect(expected?.size).toBe(0)
  expect(text).toMatch(/^get @1 default 'a' {2}# at \d+ ms, \d+ us: 'x'$/m)
})

it('reports a scan once, with the number of entries that its caller took', async () => {
  const engine = await RawMemEngine.open({})
  await engine.write(new RawWriteBatch().put(bytes('a'), bytes('x')).put(bytes('b'), bytes('y')))
  const results: unknown[] = []
  engine.calls.onCall(({ result }) => results.push(result))
  const iterator = engine.iterate()
  await iterator.next()
  await iterator.close()
  for await (const { value } of engine.iterate()) expect(value).toHaveLength(1)
  expect(results).toEqual([1, 2])
})

it('reports nothing about a snapshot that is older than the listener', async () => {
  const engine = await RawMemEngine.open({})
  const snapshot = engine.snapshot()
  const calls: unknown[] = []
  engine.calls.onCall((call) => calls.push(call))
  await snapshot.get(bytes('a'))
  await snapshot.close()
  expect(calls).toEqual([])
})

it('hides values, but keeps their lengths and differences', async () => {
  const text = await record(true, async (engine) => {
    for (const value of ['secret one', 'secret two', 'secret one']) {
      await engine.write(new RawWriteBatch().put(bytes('a'), bytes(value)))
    }
    await engine.get(bytes('a'))
  })
  expect(text).not.toMatch(/secret|736563726574/)
  const values = parseOperations(text).operations.flatMap((operation) =>
    operation.kind === 'write' ? operation.changes.map((change) => ('value' in change ? change.value : undefined)) : [],
  )
  expect(values.map((value) => value?.length)).toEqual([10, 10, 10])
  expect(values[0]).toEqual(values[2])
  expect(values[0]).not.toEqual(values[1])
})
