// An address and a node id are no identity: all clusters use the same ports and ids, and a freed port can go to any of them.
// So each call names the caller's cluster in its metadata, and each answer names the cluster of the node, as in etcd and PD.
// A node refuses another cluster's call before any handler runs, and a caller discards another cluster's answer. To the
// caller, such a node is simply not there.
//
// DingoDB's clients name no cluster, and may call everything except the methods that only nodes call. DingoDB's servers name
// none either; ../client/checked-connections.ts distinguishes those.

import type { DescMethod } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { methodName, nodeUnavailable } from './errors/call-errors'
import { callRefused } from './errors/grpc-status'
import { wrapChannels, type ClusterTags, type RpcChannels } from './rpc-channel'

/** The gRPC metadata key that carries the tag of a cluster, in a request and in the trailers of its answer. */
export const CLUSTER_HEADER = 'x-dingo-cluster'
/** The tag that represents a server which names no cluster, such as DingoDB. */
export const NO_CLUSTER = 'none'
/** The tag of a client that has not met a cluster yet. */
const ANY_CLUSTER = 'any'

/** The numbers that identify a cluster. */
export interface ClusterIds {
  readonly clusterId: number
  /** The number that distinguishes copies of a workspace folder. A node that is started by hand has none, and accepts any. */
  readonly workspaceId?: number | undefined
}

/** Returns the tag by which calls name a cluster, such as `4711` or `4711/815`. */
export const clusterTagOf = ({ clusterId, workspaceId }: ClusterIds): string =>
  workspaceId === undefined ? String(clusterId) : `${clusterId}/${workspaceId}`

/** Whether two tags name the same cluster. */
export const isSameTag = (one: string, other: string): boolean =>
  one === other || one.startsWith(`${other}/`) || other.startsWith(`${one}/`)

/** Returns the tag in received metadata, or undefined if there is none. A malformed tag matches no cluster of ours. */
export function readClusterTag(value: unknown): string | undefined {
  if (typeof value !== 'string') return undefined
  return /^(?:any|\d{1,16}(?:\/\d{1,16})?)$/.test(value) ? value : NO_CLUSTER
}

/** Whether a call has failed because a node of another cluster has the address. */
export const isOtherClusterError = (thrown: unknown): boolean =>
  SandboxError.is(thrown) && thrown.details['failure'] === 'other-cluster'

/** The cluster to which a node or a client belongs. */
export class ClusterIdentity {
  /** The fingerprint of a cluster whose tag is not unique, once a client has read it; see ../client/cluster-fingerprint.ts. */
  fingerprint: readonly string[] | undefined
  #tag: string | undefined
  readonly #onRefusal: ((reason: Text) => void) | undefined

  /**
   * Creates the identity of a known cluster. Without `ids`, the first answer decides.
   * @param onRefusal receives the reason for each refused call and each discarded answer
   */
  constructor(ids?: ClusterIds, onRefusal?: (reason: Text) => void) {
    this.#tag = ids && clusterTagOf(ids)
    this.#onRefusal = onRefusal
  }

  /** The tag of the cluster, or undefined before the first answer. */
  get tag(): string | undefined {
    return this.#tag
  }

  /** Whether the program has chosen the tag. DingoDB has none, and users often give clusters that they start by hand the same id. */
  get isUnique(): boolean {
    return this.#tag?.includes('/') ?? false
  }

  /**
   * Checks an incoming call, given the tag that it carries.
   * @throws SandboxError RPC_FAILED with the status FAILED_PRECONDITION
   */
  checkCaller(method: DescMethod, callerTag = ANY_CLUSTER): void {
    const own = this.#tag ?? NO_CLUSTER
    if (callerTag === ANY_CLUSTER ? !NODE_METHODS.has(method.name) : isSameTag(own, callerTag)) return
    const reason = text('nodeErrors.callOfOtherCluster', { other: describeCluster(callerTag), own })
    this.#onRefusal?.(reason)
    throw callRefused('FAILED_PRECONDITION', reason)
  }

  /** Wraps channels so that they reach only this cluster. Calls to other nodes fail with RPC_UNAVAILABLE; see {@link isOtherClusterError}. */
  guard(channels: RpcChannels): RpcChannels {
    return wrapChannels(channels, (channel) => async (method, request, options) => {
      const cluster: ClusterTags = { sent: this.#tag ?? ANY_CLUSTER }
      try {
        return await channel.unary(method, request, { ...options, cluster })
      } finally {
        this.#checkAnswer(channel.address, method, cluster)
      }
    })
  }

  #checkAnswer(address: string, method: DescMethod, { sent, answered }: ClusterTags): void {
    if (answered === undefined) return
    this.#tag ??= answered
    if (isSameTag(this.#tag, answered)) return
    const other = describeCluster(answered)
    this.#onRefusal?.(text('nodeErrors.addressOfOtherCluster', { address, other }))
    const wasHandled = sent === ANY_CLUSTER || answered === NO_CLUSTER
    const reason = text('requestErrors.otherCluster', { other })
    throw nodeUnavailable(address, methodName(method), wasHandled, reason, undefined, 'other-cluster')
  }
}

/** The methods of DingoDB's protocol that only nodes call. They change the map or the replicas, so the caller must name its cluster. */
const NODE_METHODS: ReadonlySet<string> = new Set([
  'StoreHeartbeat',
  'UpdateRegionCmdStatus',
  'PushStoreOperation',
  'PushHeartbeat',
])

const describeCluster = (tag: string): Text =>
  tag === NO_CLUSTER || tag === ANY_CLUSTER
    ? text('nodeErrors.unnamedCluster')
    : text('nodeErrors.namedCluster', { tag })
