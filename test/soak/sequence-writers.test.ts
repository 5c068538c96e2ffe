import { beforeEach, describe, expect, it } from 'vitest'
import { RealClock } from '#base/env'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { bytes, FakeCluster } from '../database/client/support/fake-cluster'
import { SequenceWriters } from './sequence-writers'

// Checks that a soak would detect lost writes.

let cluster: FakeCluster
let writers: SequenceWriters
beforeEach(async () => {
  cluster = new FakeCluster(new RealClock())
  cluster.regions.push({ id: 1, start: 'wa', end: 'wz', version: 1, leader: 0 })
  writers = new SequenceWriters([bytes('wb')], { writeTimeoutMs: 1_000, valueBytes: 256, pauseMs: 0 })
})

/** Stops the writers after this many calls. */
async function writeCalls(count: number): Promise<void> {
  const writing = new AbortController()
  const written = writers.writeUntil(cluster.client(), writing.signal)
  const calls = () => cluster.stores[0]?.calls.length ?? 0
  while (calls() < count) await cluster.network.clock.sleep(1)
  writing.abort()
  await written
  // A write that was still on its way has arrived before this.
  await cluster.client().kv.get(bytes('wb'))
}

const holds = (number: number) => cluster.pairs.set('wb', bytes(`${number} ...`))

describe('SequenceWriters', () => {
  it('accepts a value that was acknowledged', async () => {
    await writeCalls(5)
    expect(writers.acknowledged).toBeGreaterThan(0)
    expect(await writers.check(cluster.client())).toEqual([])
  })

  it('reports lost values, and values that were never written', async () => {
    await writeCalls(5)
    holds(1)
    expect(await writers.check(cluster.client())).toHaveLength(1)
    cluster.pairs.clear()
    expect(await writers.check(cluster.client())).toHaveLength(1)
    holds(1_000_000)
    expect(await writers.check(cluster.client())).toHaveLength(1)
  })

  it('accepts either value after one unknown outcome', async () => {
    cluster.stores[0]?.failures.push({ error: dingoError(Errno.ERAFT_COMMITLOG, 'Leadership changed.'), after: true })
    await writeCalls(2)
    holds(1)
    expect(await writers.check(cluster.client())).toEqual([])
    cluster.pairs.clear()
    expect(await writers.check(cluster.client())).toHaveLength(1)
  })

  it('does not accept more than an unknown outcome explains', async () => {
    cluster.stores[0]?.failures.push({ error: dingoError(Errno.EINTERNAL, 'Broken.') })
    const written = writers.writeUntil(cluster.client(), new AbortController().signal)
    await expect(written).rejects.toMatchObject({ code: 'DINGODB_ERROR' })
  })
})
