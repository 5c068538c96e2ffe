import { create } from '@bufbuild/protobuf'
import { expect, it } from 'vitest'
import { Budget } from '#base/budget'
import { RealClock } from '#base/env'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { NodeService } from '#proto/dingodb/node_pb'
import { ResponseRecorder } from '#tools/inspection/saved-cluster/response-recorder'

const channels: RpcChannels = {
  to: (address) => ({ address, unary: async (method) => create(method.output) }),
  close: () => Promise.resolve(),
}

it('charges an answer that is read again only once to the limit of the file', async () => {
  const recorder = new ResponseRecorder(new RealClock(), undefined, new Budget('replicas', { entries: 1 }))
  const ask = (address: string) => recorder.wrap(channels).to(address).unary(NodeService.method.getNodeInfo, {})
  await ask('store:1')
  await ask('store:1')
  expect(recorder.responses).toHaveLength(1)
  await expect(ask('store:2')).rejects.toMatchObject({ code: 'CLIENT_TOO_LARGE' })
})
