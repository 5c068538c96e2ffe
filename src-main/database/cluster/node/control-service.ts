import type { MessageInitShape } from '@bufbuild/protobuf'
import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlService, GetStatusResponseSchema, Link } from '#proto/sandbox/control_pb'
import * as control from '#proto/sandbox/control_pb'
import { rawEngineSpecSchema } from '../engines/user-engine'
import { parseJson } from '../validation'
import type { LinkRule } from './containers/node-link'
import type { NodeStatus } from './node-status'
import type { OnStoreRequest, StoreRequestResult, StoreRequest } from './store-request'

/** The operations of a node that ControlService exposes. */
export interface ControlledNode {
  status(): Promise<NodeStatus>
  setLink(rule: LinkRule): void
  /** Returns the rules of the links that are disconnected or delayed. */
  links(): readonly LinkRule[]
  /** Shuts the node down, but only after the response was sent. */
  shutDown(): void
  readonly changeStores: OnStoreRequest
}

/** DingoDB's error numbers for our codes. Other codes become EINTERNAL. */
const errnoByCode: Partial<Record<ErrorCode, Errno>> = {
  STORE_IN_USE: Errno.ESTORE_IN_USE,
  NODE_NOT_FOUND: Errno.ESTORE_NOT_FOUND,
  NODE_NOT_SUPPORTED: Errno.ENOT_SUPPORT,
}

/** Creates the gRPC handlers of ControlService: status, link faults, shutdown, and adding and removing stores. */
export function controlHandlers(node: ControlledNode): ServiceHandlers<typeof ControlService> {
  return {
    async getStatus() {
      return toStatusResponse(await node.status())
    },
    setLink({ link }) {
      node.setLink(toLinkRule(link))
      return {}
    },
    listLinks() {
      const links = node.links().map(({ peer, direction, cut, delayMs }) => ({
        peerNodeId: BigInt(peer),
        direction: direction === 'outgoing' ? control.LinkDirection.OUTGOING : control.LinkDirection.INCOMING,
        cut,
        delayMs: BigInt(Math.round(delayMs)),
      }))
      return { links }
    },
    shutdown() {
      node.shutDown()
      return {}
    },
    async addStore({ engineJson }) {
      const engine = engineJson === '' ? undefined : parseJson(rawEngineSpecSchema, engineJson, 'engine_json')
      const addedStore = await changeStores(node, { kind: 'add', engine })
      if (addedStore === undefined) return {}
      const { nodeId, name, serverAddress } = addedStore
      return { storeId: BigInt(nodeId), name, serverAddress }
    },
    async removeStore({ storeId, force }) {
      await changeStores(node, { kind: 'remove', storeId: toNumber(storeId, 'store_id'), force })
      return {}
    },
  }
}

async function changeStores(node: ControlledNode, request: StoreRequest): Promise<StoreRequestResult> {
  try {
    return await node.changeStores(request)
  } catch (thrown) {
    const error = SandboxError.from(thrown)
    const errno = errnoByCode[error.code]
    throw errno === undefined ? error : dingoError(errno, error.fullText, { cause: error })
  }
}

function toLinkRule(link: Link | undefined): LinkRule {
  if (link === undefined || link.direction === control.LinkDirection.UNSPECIFIED) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('nodeErrors.noLinkDirection'))
  }
  if (link.delayMs < 0n) {
    throw dingoError(
      Errno.EILLEGAL_PARAMTETERS,
      text('nodeErrors.negativeLinkDelay', { delayMs: String(link.delayMs) }),
    )
  }
  return {
    peer: toNumber(link.peerNodeId, 'peer_node_id'),
    direction: link.direction === control.LinkDirection.OUTGOING ? 'outgoing' : 'incoming',
    cut: link.cut,
    delayMs: toNumber(link.delayMs, 'delay_ms'),
  }
}

const PROTOCOL_STATES = {
  running: control.NodeState.RUNNING,
  stopping: control.NodeState.STOPPING,
  failed: control.NodeState.FAILED,
} as const satisfies Record<NodeStatus['state'], control.NodeState>

function toStatusResponse(status: NodeStatus): MessageInitShape<typeof GetStatusResponseSchema> {
  const { eventLoopDelay, memory, lastError } = status
  return {
    nodeId: BigInt(status.nodeId),
    role: status.role === 'store' ? control.NodeRole.STORE : control.NodeRole.COORDINATOR,
    state: PROTOCOL_STATES[status.state],
    uptimeMs: BigInt(Math.round(status.uptimeMs)),
    regionCount: BigInt(status.regionCount),
    leaderCount: BigInt(status.leaderCount),
    eventLoopDelayMeanMs: eventLoopDelay.meanMs,
    eventLoopDelayMaxMs: eventLoopDelay.maxMs,
    heapUsedBytes: BigInt(memory.heapUsedBytes),
    externalBytes: BigInt(memory.externalBytes),
    processResidentBytes: BigInt(memory.processResidentBytes),
    lastError: lastError === undefined ? '' : `${lastError.code}: ${SandboxError.deserialize(lastError).message}`,
  }
}
