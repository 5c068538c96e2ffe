import { toBinary } from '@bufbuild/protobuf'
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import type { Epoch } from '#database/model/epoch'
import { messageOf } from '#database/rpc/messages/plain'
import { RaftCmdRequestSchema } from '#proto/dingodb/raft_pb'

/** The field that marks a RaftCmdRequest as a consistency check. */
export const CONSISTENCY_CHECK_FIELD = 9000

/** Encodes the log entry at which all replicas take a snapshot for a consistency check. It has no effect at another epoch. */
export function encodeConsistencyCheck(regionId: number, epoch: Epoch): Uint8Array {
  const command = toBinary(RaftCmdRequestSchema, messageOf(RaftCmdRequestSchema, { header: { regionId, epoch } }))
  return new BinaryWriter().raw(command).tag(CONSISTENCY_CHECK_FIELD, WireType.Varint).bool(true).finish()
}
