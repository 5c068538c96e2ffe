import { Metadata } from '@grpc/grpc-js'
import { CAUSES_HEADER, formatCauses } from '../causes'
import { CLUSTER_HEADER } from '../cluster-identity'
import { EXPIRY_HEADER } from '../expiry'
import { LEADER_WAIT_HEADER } from '../leader-wait'
import { SECRET_HEADER } from '../node-access'
import type { CallOptions } from '../rpc-channel'
import { checkTraceId, TRACE_ID_HEADER } from '../trace-id'

/** Empty metadata that calls can share, because the gRPC library copies metadata before changing it. */
const noMetadata = new Metadata()

/**
 * Builds the gRPC metadata that carries a call's cluster, trace id, causes, expiry time, wait for the leader and secret.
 * @throws SandboxError INVALID_ARGUMENT for an invalid trace id
 */
export function callMetadata(
  fields: Pick<CallOptions, 'traceId' | 'expiresAtMs' | 'leaderWaitMs'> & {
    readonly clusterTag?: string | undefined
    readonly secret?: string | undefined
    readonly causes?: readonly number[] | undefined
  },
) {
  const { clusterTag, traceId, expiresAtMs, leaderWaitMs, secret, causes } = fields
  if ((clusterTag ?? traceId ?? expiresAtMs ?? leaderWaitMs ?? secret ?? causes) === undefined) return noMetadata
  const metadata = new Metadata()
  if (clusterTag !== undefined) metadata.set(CLUSTER_HEADER, clusterTag)
  if (traceId !== undefined) {
    checkTraceId(traceId)
    metadata.set(TRACE_ID_HEADER, traceId)
  }
  if (expiresAtMs !== undefined) metadata.set(EXPIRY_HEADER, String(expiresAtMs))
  if (leaderWaitMs !== undefined) metadata.set(LEADER_WAIT_HEADER, String(leaderWaitMs))
  if (secret !== undefined) metadata.set(SECRET_HEADER, secret)
  if (causes !== undefined) metadata.set(CAUSES_HEADER, formatCauses(causes))
  return metadata
}
