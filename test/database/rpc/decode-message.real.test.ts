import type { DescMessage } from '@bufbuild/protobuf'
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { afterEach, describe, expect, it } from 'vitest'
import { realEnv } from '#base/env/real'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { GrpcServer } from '#database/rpc/grpc/grpc-server'
import { decodeInSlices, SLICE_BYTES } from '#database/rpc/messages/decode-in-slices'
import { decodeMessage, ElementCounter } from '#database/rpc/messages/decode-message'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { UnaryMethod } from '#database/rpc/unary-method'
import {
  CoordinatorService,
  CreateRegionIdResponseSchema,
  GetOrphanRegionResponseSchema,
  GetRegionMapResponseSchema,
} from '#proto/dingodb/coordinator_pb'
import { KvBatchGetRequestSchema, StoreService } from '#proto/dingodb/store_pb'
import { countingClock } from './support/counting-clock'

const field = (number: number, content: Uint8Array): Uint8Array<ArrayBuffer> =>
  new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(content).finish()

/** Repeats the field up to about this number of bytes. */
const repeated = (bytes: number, number: number, content = new Uint8Array()): Uint8Array => {
  const one = field(number, content)
  return Buffer.alloc(bytes - (bytes % one.length), one)
}

const MANY = 12_000_000
const REGION_MAP = 4
const REGIONS = 2
const DEFINITION = 4
const emptyRegions = field(REGION_MAP, repeated(MANY, REGIONS))

const closers: Array<() => Promise<void>> = []
afterEach(async () => {
  for (const close of closers.splice(0)) await close()
})

describe('messages from other nodes', () => {
  it.each<[string, DescMessage, Uint8Array]>([
    ['empty regions', GetRegionMapResponseSchema, emptyRegions],
    [
      'regions with an empty definition',
      GetRegionMapResponseSchema,
      field(REGION_MAP, repeated(MANY, REGIONS, field(DEFINITION, new Uint8Array()))),
    ],
    ['unknown fields', GetRegionMapResponseSchema, repeated(MANY, 15)],
    ['empty keys', KvBatchGetRequestSchema, repeated(MANY, 3)],
    ['numbers in a list', CreateRegionIdResponseSchema, field(3, new Uint8Array(5 * MANY))],
    ['entries of a map', GetOrphanRegionResponseSchema, repeated(MANY, 3)],
  ])('are refused with millions of %s, which would fill the memory', (_, schema, bytes) => {
    expect(() => decodeMessage(schema, bytes)).toThrow('more than 5000000 elements')
  })

  it('can have the regions of a large cluster, and long values', () => {
    // As DingoDB describes a region: a range, an epoch, and three peers with two addresses each.
    const location = field(1, new TextEncoder().encode('10.0.0.101'))
    const peer = field(4, Buffer.concat([field(3, location), field(4, location)]))
    const epoch = field(2, new Uint8Array())
    const range = field(5, field(1, new Uint8Array(40)))
    const definition = field(DEFINITION, Buffer.concat([epoch, range, peer, peer, peer]))
    const region = Buffer.concat([definition, field(11, field(1, new Uint8Array())), field(20, new Uint8Array())])
    const bytes = field(REGION_MAP, repeated(200_000 * (region.length + 3), REGIONS, region))
    const counter = new ElementCounter(GetRegionMapResponseSchema, bytes)
    while (!counter.countSlice());
    expect(decodeMessage(KvBatchGetRequestSchema, field(3, new Uint8Array(MANY))).keys[0]).toHaveLength(MANY)
  })

  it('are refused by clients and servers before they are decoded', async () => {
    const method = CoordinatorService.method.getRegionMap
    const registry = new ServiceRegistry().add(CoordinatorService, {})
    const served = [...registry.unaryMethods].find(({ path }) => path.endsWith('/GetRegionMap'))
    if (served !== undefined) served.handle = () => Promise.resolve(emptyRegions)
    const server = await GrpcServer.start({ registry, env: realEnv(), port: 0 })
    const channels = new GrpcChannels({ env: realEnv() })
    closers.push(
      () => channels.close(),
      () => server.closeNow(),
    )
    await expect(channels.to(server.address).unary(method, {})).rejects.toMatchObject({
      code: 'RPC_FAILED',
      message: expect.stringContaining('more than 5000000 elements') as string,
    })
    const batchGet = new UnaryMethod(StoreService.method.kvBatchGet, () => ({}))
    await expect(batchGet.handle(repeated(MANY, 3), {} as never, countingClock())).rejects.toMatchObject({
      message: expect.stringContaining('more than 5000000 elements') as string,
    })
  })

  it('are not decoded to the end after the caller has stopped waiting', async () => {
    const clock = countingClock()
    const bytes = field(REGION_MAP, repeated(4 * SLICE_BYTES, REGIONS))
    const decoding = decodeInSlices(GetRegionMapResponseSchema, bytes, clock, () => {
      if (clock.turns === 1) throw new Error('stopped')
    })
    await expect(decoding).rejects.toThrow('stopped')
    expect(clock.turns).toBe(1)
  })
})
