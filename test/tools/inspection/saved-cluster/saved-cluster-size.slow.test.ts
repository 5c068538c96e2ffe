import { gzipSync } from 'node:zlib'
import { create } from '@bufbuild/protobuf'
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { expect, it } from 'vitest'
import { RealClock } from '#base/env'
import { NodeService } from '#proto/dingodb/node_pb'
import { SavedClusterSchema } from '#proto/sandbox/saved_cluster_pb'
import { SavedChannels } from '#tools/inspection/saved-cluster/saved-channels'
import { toSavedRequest } from '#tools/inspection/saved-cluster/saved-request'

const { getNodeInfo } = NodeService.method
const UNKNOWN_FIELD = 999

it('limits what all answers of a small file expand to, and counts an answer only once', async () => {
  const large = new BinaryWriter().tag(UNKNOWN_FIELD, WireType.LengthDelimited).bytes(new Uint8Array(30_000_000))
  const response = gzipSync(large.finish())
  const stores = Array.from({ length: 6 }, (_, place) => `store:${place + 1}`)
  const answers = stores.map((address) => ({ ...toSavedRequest(address, getNodeInfo, {}), response }))
  const channels = new SavedChannels(create(SavedClusterSchema, { answers }), new RealClock())
  const ask = (address: string) => channels.to(address).unary(getNodeInfo, {})

  const outcomes = await Promise.allSettled(['store:1', ...stores].map(ask))

  expect(outcomes.map(({ status }) => status).lastIndexOf('fulfilled')).toBe(4)
  expect(outcomes.at(-1)).toMatchObject({ reason: { code: 'CLIENT_TOO_LARGE' } })
})
