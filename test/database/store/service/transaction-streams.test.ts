import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { SeededRandom } from '../../../../src-main/base/env/seeded-random'
import { SimulatedClock } from '../../../../src-main/base/env/simulated/simulated-clock'
import { StreamRequestMetaSchema } from '../../../../src-main/database/rpc/generated/dingodb/stream_pb'
import { TransactionStreams } from '../../../../src-main/database/store/service/transaction-streams'
import { bytes, testRegion } from './support/test-region'

it('continues a stream after a replica has moved, but not after a split', async () => {
  const streams = new TransactionStreams({ clock: new SimulatedClock(), random: new SeededRandom(1) })
  const region = testRegion(1, 'xa', 'xz')
  const next = async (streamId = '') => {
    const meta = create(StreamRequestMetaSchema, { streamId })
    const page = () => Promise.resolve({ hasMore: true, endKey: bytes('xb') })
    return (await streams.read(region, region.range, meta, page)).streamMeta?.streamId
  }
  const first = await next()
  region.epoch = { confVersion: 2, version: 1 }
  const second = await next(first)
  region.epoch = { confVersion: 2, version: 2 }
  await expect(next(second)).rejects.toMatchObject({ details: { name: 'ESTREAM_EXPIRED' } })
})

it('forgets streams that no client continues, although clients only open others', async () => {
  const clock = new SimulatedClock()
  const streams = new TransactionStreams({ clock, random: new SeededRandom(1) })
  const region = testRegion(1, 'xa', 'xz')
  const open = () =>
    streams.read(region, region.range, create(StreamRequestMetaSchema), () =>
      Promise.resolve({ hasMore: true, endKey: bytes('xb') }),
    )
  for (let count = 0; count < 5; count += 1) await open()
  await clock.advance(61_000)
  await open()
  expect(streams.size).toBe(1)
})
