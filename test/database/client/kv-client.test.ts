import { describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { AddressMap } from '#database/rpc/address-map'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { bytes, FakeCluster, STORES, text } from './support/fake-cluster'

/** Region 1 (wa to wm) is led by store 0, region 2 (wm to wz) by store 1. */
function setUp(clock?: SimulatedClock) {
  const cluster = new FakeCluster(clock)
  cluster.regions.push({ id: 1, start: 'wa', end: 'wm', version: 1, leader: 0 })
  cluster.regions.push({ id: 2, start: 'wm', end: 'wz', version: 1, leader: 1 })
  return { cluster, client: cluster.client() }
}

const fill = (cluster: FakeCluster, ...keys: string[]) => {
  for (const key of keys) cluster.pairs.set(key, bytes(`value of ${key}`))
}
const calls = (cluster: FakeCluster) => cluster.stores.map((store) => store.calls)
const codeOf = async (work: Promise<unknown>): Promise<string> => {
  try {
    await work
    return 'no error'
  } catch (thrown) {
    return SandboxError.from(thrown).code
  }
}

describe('routing', () => {
  it('looks up a region once through the leading coordinator and then calls its leader directly', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    await client.kv.put(bytes('wc'), bytes('2'))
    expect(text(await client.kv.get(bytes('wb')))).toBe('1')
    expect(cluster.lookUps).toBe(1)
    expect(calls(cluster)).toEqual([['kvPut', 'kvPut', 'kvGet'], [], []])
  })

  it('follows a redirect immediately and remembers the new leader', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    cluster.region(1).leader = 2
    await client.kv.put(bytes('wb'), bytes('2'))
    await client.kv.put(bytes('wb'), bytes('3'))
    expect(calls(cluster)).toEqual([['kvPut', 'kvPut'], [], ['kvPut', 'kvPut']])
    expect(cluster.lookUps).toBe(1)
  })

  it('asks any voter for the leader if the coordinators do not know it', async () => {
    const { cluster, client } = setUp()
    cluster.region(1).announced = { start: 'wa', end: 'wm', version: 1, leader: -1 }
    cluster.region(1).leader = 2
    await client.kv.put(bytes('wb'), bytes('1'))
    expect(cluster.stores[2]?.calls).toEqual(['kvPut'])
  })

  it('tries another voter when the leader is down', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    cluster.stop(STORES[0] ?? '')
    cluster.region(1).leader = 1
    expect(text(await client.kv.get(bytes('wb')))).toBe('1')
  })

  it('asks every voter, although one of them names a leader that does not answer', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    cluster.stop(STORES[0] ?? '')
    cluster.region(1).leader = 2
    const leaderLocation = { host: 'address-before-the-restart', port: 1 }
    const outdated = dingoError(Errno.ERAFT_NOTLEADER, 'I follow.', { leaderLocation })
    cluster.stores[1]?.failures.push(...Array.from({ length: 100 }, () => ({ error: outdated })))
    await client.kv.put(bytes('wb'), bytes('2'), { timeoutMs: 5_000 })
    expect(cluster.stores[2]?.calls).toEqual(['kvPut'])
  })

  it('updates a region from the answer to a stale epoch without asking the coordinators', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    cluster.region(1).version = 2
    await client.kv.put(bytes('wb'), bytes('2'))
    expect(cluster.lookUps).toBe(1)
    expect(text(cluster.pairs.get('wb'))).toBe('2')
  })

  it('waits until the coordinators know of a split that moved the key', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    // The new region gets the left part, and the old one describes only its remaining part.
    Object.assign(cluster.region(1), { start: 'wg', version: 2 })
    cluster.regions.push({ id: 3, start: 'wa', end: 'wg', version: 2, leader: 2, announced: 'hidden' })
    const reading = client.kv.get(bytes('wb'))
    const seen = cluster.lookUps
    while (cluster.lookUps < seen + 3) await cluster.network.clock.sleep(1)
    delete cluster.region(3).announced
    expect(text(await reading)).toBe('1')
    expect(cluster.stores[2]?.calls).toEqual(['kvGet'])
  })

  it('keeps the newer region of a store when a coordinator returns an outdated one', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wk'), bytes('1'))
    Object.assign(cluster.region(1), { start: 'wg', version: 2, announced: { start: 'wa', end: 'wm', version: 1 } })
    await client.kv.put(bytes('wk'), bytes('2'))
    expect(await codeOf(client.kv.get(bytes('wb'), { timeoutMs: 50 }))).toBe('CLIENT_TIMED_OUT')
    await client.kv.put(bytes('wk'), bytes('3'))
    expect(cluster.stores[0]?.calls).toEqual(['kvPut', 'kvPut', 'kvPut', 'kvPut'])
  })

  it.each([Errno.EREGION_NOT_FOUND, Errno.EKEY_OUT_OF_RANGE, Errno.EREGION_SPLITING, Errno.EREGION_MERGEING])(
    'looks up the region again after error %i',
    async (errno) => {
      const { cluster, client } = setUp()
      await client.kv.put(bytes('wb'), bytes('1'))
      cluster.stores[0]?.failures.push({ error: dingoError(errno, 'Gone.') })
      await client.kv.put(bytes('wb'), bytes('2'))
      expect(cluster.lookUps).toBe(2)
    },
  )

  it('waits for an outdated coordinator when a split is already known', async () => {
    const { cluster, client } = setUp()
    // The first coordinator knows the split, the next one does not yet.
    Object.assign(cluster.region(1), { start: 'wg', version: 2 })
    cluster.regions.push({ id: 3, start: 'wa', end: 'wg', version: 2, leader: 2, announced: 'hidden' })
    await client.kv.put(bytes('wh'), bytes('1'))
    cluster.region(1).announced = { start: 'wa', end: 'wm', version: 1 }
    const writing = client.kv.put(bytes('wb'), bytes('2'))
    const seen = cluster.lookUps
    while (cluster.lookUps < seen + 3) await cluster.network.clock.sleep(1)
    delete cluster.region(1).announced
    delete cluster.region(3).announced
    await writing
    expect(cluster.stores[2]?.calls).toEqual(['kvPut'])
  })

  it('fails with CLIENT_NO_REGION if no region contains the key', async () => {
    const { client } = setUp()
    await expect(client.kv.get(bytes('x'))).rejects.toMatchObject({ code: 'CLIENT_NO_REGION' })
  })

  it('uses the addresses of the address map', async () => {
    const { cluster } = setUp()
    const client = cluster.client({ addressMap: new AddressMap([{ from: 'store-0:1', to: 'store-2:1' }]) })
    cluster.region(1).leader = 2
    cluster.region(1).announced = { start: 'wa', end: 'wm', version: 1, leader: 0 }
    await client.kv.put(bytes('wb'), bytes('1'))
    expect(calls(cluster)).toEqual([[], [], ['kvPut']])
  })
})

describe('retries', () => {
  it('retries after temporary errors', async () => {
    const { cluster, client } = setUp()
    for (const errno of [Errno.EREQUEST_FULL, Errno.ERAFT_NOT_CONSISTENT_READ, Errno.EREGION_NEW]) {
      cluster.stores[0]?.failures.push({ error: dingoError(errno, 'Not now.') })
    }
    await client.kv.put(bytes('wb'), bytes('1'))
    expect(cluster.stores[0]?.calls).toHaveLength(4)
  })

  it('times out with the last error in its message', async () => {
    const clock = new SimulatedClock()
    const { cluster, client } = setUp(clock)
    for (let index = 0; index < 50; index++) {
      cluster.stores[0]?.failures.push({ error: dingoError(Errno.EREQUEST_FULL, 'The queue is full.') })
    }
    const put = client.kv.put(bytes('wb'), bytes('1'), { timeoutMs: 1_000 })
    await expect(clock.finish(put)).rejects.toMatchObject({
      code: 'CLIENT_TIMED_OUT',
      message: expect.stringContaining('The queue is full.') as string,
    })
  })

  it('does not retry a permanent error', async () => {
    const { cluster, client } = setUp()
    cluster.stores[0]?.failures.push({ error: dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, 'Read-only.') })
    await expect(client.kv.put(bytes('wb'), bytes('1'))).rejects.toMatchObject({
      code: 'DINGODB_ERROR',
      details: { errno: Errno.ESYSTEM_CLUSTER_READ_ONLY },
    })
    expect(cluster.stores[0]?.calls).toEqual(['kvPut'])
  })

  it('stops when its caller cancels the operation', async () => {
    const { cluster, client } = setUp()
    const controller = new AbortController()
    const cancelled = client.kv.get(bytes('wb'), { signal: controller.signal })
    controller.abort()
    expect(await codeOf(cancelled)).toBe('CANCELLED')
    expect(await codeOf(client.kv.put(bytes('wb'), bytes('1'), { signal: controller.signal }))).toBe('CANCELLED')
    expect(cluster.pairs.size).toBe(0)
  })

  it('ends running operations when the client is closed', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    cluster.network.setLink('store-0:1', 'client', { isCut: true })
    const read = codeOf(client.kv.get(bytes('wb'), { timeoutMs: 600_000 }))
    const write = codeOf(client.kv.put(bytes('wb'), bytes('2'), { timeoutMs: 600_000 }))
    while (cluster.stores[0]?.calls.length !== 3) await cluster.network.clock.sleep(1)
    await client.close()
    expect([await read, await write]).toEqual(['CLIENT_CLOSED', 'CLIENT_OUTCOME_UNKNOWN'])
  })

  it('refuses operations after the client was closed', async () => {
    const { client } = setUp()
    await client.close()
    await client.close()
    expect(await codeOf(client.kv.get(bytes('wb')))).toBe('CLIENT_CLOSED')
  })
})

describe('a write whose answer was lost', () => {
  const lost = () => ({ error: dingoError(Errno.ERAFT_COMMITLOG, 'Leadership changed.'), after: true })

  it.each([
    ['put', (kv: ReturnType<typeof setUp>['client']['kv']) => kv.put(bytes('wb'), bytes('1'))],
    ['delete', (kv: ReturnType<typeof setUp>['client']['kv']) => kv.delete(bytes('wb'))],
    ['put-if-absent', (kv: ReturnType<typeof setUp>['client']['kv']) => kv.putIfAbsent(bytes('wb'), bytes('1'))],
    [
      'compare-and-set',
      (kv: ReturnType<typeof setUp>['client']['kv']) => kv.compareAndSet(bytes('wb'), undefined, bytes('1')),
    ],
  ])('%s fails with CLIENT_OUTCOME_UNKNOWN and is not repeated after a lost answer', async (_name, write) => {
    const { cluster, client } = setUp()
    cluster.stores[0]?.failures.push(lost())
    await expect(write(client.kv)).rejects.toMatchObject({ code: 'CLIENT_OUTCOME_UNKNOWN' })
    expect(cluster.stores[0]?.calls).toHaveLength(1)
  })

  it('repeats a write with a lost answer on request, but never a conditional one', async () => {
    const { cluster } = setUp()
    const client = cluster.client({ retryUnknown: true })
    cluster.stores[0]?.failures.push(lost())
    await client.kv.put(bytes('wb'), bytes('1'))
    expect(cluster.stores[0]?.calls).toHaveLength(2)
    cluster.stores[0]?.failures.push(lost())
    expect(await codeOf(client.kv.compareAndSet(bytes('wb'), bytes('1'), bytes('2')))).toBe('CLIENT_OUTCOME_UNKNOWN')
    expect(text(cluster.pairs.get('wb'))).toBe('2')
  })

  it('reports an unknown outcome if the repeated write fails', async () => {
    const { cluster } = setUp()
    const client = cluster.client({ retryUnknown: true })
    cluster.stores[0]?.failures.push(lost(), { error: dingoError(Errno.EINTERNAL, 'Broken.') })
    expect(await codeOf(client.kv.put(bytes('wb'), bytes('1')))).toBe('CLIENT_OUTCOME_UNKNOWN')
  })

  it('reports an unknown outcome if the node does not answer a write, but repeats a write that was never sent', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    cluster.network.setLink('store-0:1', 'client', { isCut: true })
    expect(await codeOf(client.kv.put(bytes('wb'), bytes('2'), { timeoutMs: 1_000 }))).toBe('CLIENT_OUTCOME_UNKNOWN')
    cluster.network.reconnectAll()
    cluster.stop(STORES[0] ?? '')
    cluster.region(1).leader = 2
    await client.kv.put(bytes('wb'), bytes('3'))
    expect(text(cluster.pairs.get('wb'))).toBe('3')
  })
})

describe('values', () => {
  it('looks for another leader after a write without an answer', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('1'))
    cluster.network.setLink('store-0:1', 'client', { isCut: true })
    cluster.region(1).leader = 2
    expect(await codeOf(client.kv.put(bytes('wb'), bytes('2'), { timeoutMs: 1_000 }))).toBe('CLIENT_OUTCOME_UNKNOWN')
    await client.kv.put(bytes('wb'), bytes('3'))
    expect(text(cluster.pairs.get('wb'))).toBe('3')
  })

  it('distinguishes an empty value from a missing one', async () => {
    const { client } = setUp()
    await client.kv.put(bytes('wb'), bytes(''))
    expect(await client.kv.get(bytes('wb'))).toEqual(bytes(''))
    expect(await client.kv.get(bytes('wc'))).toBeUndefined()
  })

  it('writes with put-if-absent and compare-and-set', async () => {
    const { client } = setUp()
    expect(await client.kv.putIfAbsent(bytes('wb'), bytes('1'))).toBe(true)
    expect(await client.kv.putIfAbsent(bytes('wb'), bytes('2'))).toBe(false)
    expect(await client.kv.compareAndSet(bytes('wb'), bytes('2'), bytes('3'))).toBe(false)
    expect(await client.kv.compareAndSet(bytes('wb'), bytes('1'), bytes('3'))).toBe(true)
    expect(await client.kv.compareAndSet(bytes('wc'), bytes('1'), bytes('3'))).toBe(false)
    expect(await client.kv.compareAndSet(bytes('wb'), bytes('3'), undefined)).toBe(true)
    expect(await client.kv.get(bytes('wb'))).toBeUndefined()
    expect(await codeOf(client.kv.compareAndSet(bytes('wb'), bytes(''), bytes('1')))).toBe('INVALID_ARGUMENT')
  })

  it('deletes a key and reports whether it had a value', async () => {
    const { cluster, client } = setUp()
    fill(cluster, 'wb')
    expect(await client.kv.delete(bytes('wb'))).toMatchObject({ existed: true })
    expect(await client.kv.delete(bytes('wb'))).toMatchObject({ existed: false })
  })

  it('refuses an empty key', async () => {
    const { client } = setUp()
    expect(await codeOf(client.kv.get(bytes('')))).toBe('INVALID_ARGUMENT')
  })
})

describe('several keys', () => {
  it('reads keys of several regions concurrently', async () => {
    const { cluster, client } = setUp()
    fill(cluster, 'wb', 'wn', 'wc', 'wo')
    const found = await client.kv.batchGet(['wo', 'wb', 'wx'].map(bytes))
    expect(found.map(({ key }) => text(key)).sort()).toEqual(['wb', 'wo'])
    expect(calls(cluster)).toEqual([['kvBatchGet'], ['kvBatchGet'], []])
  })

  it('regroups the keys when a region was split in the meantime', async () => {
    const { cluster, client } = setUp()
    await client.kv.put(bytes('wb'), bytes('0'))
    Object.assign(cluster.region(1), { start: 'wg', version: 2 })
    cluster.regions.push({ id: 3, start: 'wa', end: 'wg', version: 2, leader: 2 })
    fill(cluster, 'wb', 'wh', 'wi')
    const found = await client.kv.batchGet(['wh', 'wb', 'wi'].map(bytes))
    expect(found.map(({ key }) => text(key)).sort()).toEqual(['wb', 'wh', 'wi'])
  })

  it('deletes a range region by region', async () => {
    const { cluster, client } = setUp()
    fill(cluster, 'wb', 'wk', 'wq', 'wy')
    await client.kv.deleteRange({ start: bytes('wc'), end: bytes('wx') })
    expect([...cluster.pairs.keys()]).toEqual(['wb', 'wy'])
  })
})
