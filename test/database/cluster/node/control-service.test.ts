import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import type { LinkRule } from '#database/cluster/node/containers/node-link'
import { controlHandlers } from '#database/cluster/node/control-service'
import type { CallContext } from '#database/rpc/call'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { UnaryMethod } from '#database/rpc/unary-method'
import { Errno } from '#proto/dingodb/error_pb'
import { ControlService, LinkDirection, NodeRole, NodeState } from '#proto/sandbox/control_pb'

const rules: LinkRule[] = []
const handlers = controlHandlers({
  status: () =>
    Promise.resolve({
      nodeId: 20_001,
      role: 'store',
      state: 'failed',
      uptimeMs: 12.6,
      regionCount: 3,
      leaderCount: 1,
      eventLoopDelay: { meanMs: 0.5, maxMs: 2 },
      memory: { heapUsedBytes: 1, externalBytes: 2, processResidentBytes: 3 },
      lastError: { code: 'RAFT_LOG_FAILED', message: 'The log failed.', details: {} },
    }),
  setLink: (rule) => rules.push(rule),
  links: () => rules,
  shutDown: () => undefined,
  changeStores: () => Promise.reject(new SandboxError('STORE_IN_USE', 'store-4 has replicas of 2 regions.')),
})
const call: CallContext = {
  signal: new AbortController().signal,
  aborted: false,
  remainingMs: undefined,
  traceId: undefined,
}

describe('ControlService', () => {
  it('returns the status of a node', async () => {
    const { getStatus } = ControlService.method
    const unary = new UnaryMethod(getStatus, handlers.getStatus as never)
    const request = toBinary(getStatus.input, create(getStatus.input))
    const response = fromBinary(getStatus.output, await unary.handle(request, call, new SimulatedClock()))
    expect(response).toMatchObject({
      nodeId: 20_001n,
      role: NodeRole.STORE,
      state: NodeState.FAILED,
      uptimeMs: 13n,
      lastError: 'RAFT_LOG_FAILED: The log failed.',
    })
  })

  it('reports why a store cannot be removed', async () => {
    const { input } = ControlService.method.removeStore
    const removal = Promise.resolve(handlers.removeStore?.(create(input, { storeId: 20_004n }), call))
    expect(await removal.catch(errnoOf)).toBe(Errno.ESTORE_IN_USE)
  })

  it('rejects a link rule without direction or with a negative delay', () => {
    const { input } = ControlService.method.setLink
    const link = { peerNodeId: 2n, direction: LinkDirection.INCOMING, cut: true, delayMs: 5n }
    const setLink = (direction: LinkDirection, delayMs = 5n) =>
      handlers.setLink?.(create(input, { link: { ...link, direction, delayMs } }), call)
    void setLink(LinkDirection.INCOMING)
    expect(rules).toEqual([{ peer: 2, direction: 'incoming', cut: true, delayMs: 5 }])
    const refusalOf = (call: () => unknown) => {
      try {
        call()
      } catch (thrown) {
        return errnoOf(thrown)
      }
      return undefined
    }
    expect(refusalOf(() => setLink(LinkDirection.UNSPECIFIED))).toBe(Errno.EILLEGAL_PARAMTETERS)
    expect(refusalOf(() => setLink(LinkDirection.INCOMING, -5n))).toBe(Errno.EILLEGAL_PARAMTETERS)
  })
})
