import type { ProtobufWriter } from '../../../base/bytes/protobuf-writer'
import { bytesFieldSize, numberFieldSize, packedSize } from '../../../base/bytes/protobuf-writer'

/** The ConfState of the Raft core. */
interface ConfState {
  readonly voters: readonly number[]
  readonly votersOutgoing: readonly number[]
  readonly learners: readonly number[]
  readonly learnersNext: readonly number[]
  readonly autoLeave: boolean
}

/** Bytes that {@link writeConfState} writes. */
export function confStateSize({ voters, votersOutgoing, learners, learnersNext, autoLeave }: ConfState): number {
  let size = numberFieldSize(autoLeave ? 1 : 0)
  for (const list of [voters, votersOutgoing, learners, learnersNext]) {
    if (list.length > 0) size += bytesFieldSize(packedSize(list))
  }
  return size
}

/** The content of a ConfState of peer.proto, which is also that of a Membership of storage.proto. */
export function writeConfState(writer: ProtobufWriter, state: ConfState): void {
  writer.packed(1, state.voters)
  writer.packed(2, state.votersOutgoing)
  writer.packed(3, state.learners)
  writer.packed(4, state.learnersNext)
  writer.boolean(5, state.autoLeave)
}
