import { fromBinary, toBinary } from '@bufbuild/protobuf'
import { noBytes, concatBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Epoch } from '#database/model/epoch'
import type { KeyRange } from '#database/model/key-range'
import type { Members } from '#database/model/peer'
import type { Freeze, VersionBounds } from '#database/model/replica'
import { freezeOf } from '#database/rpc/messages/freeze'
import { messageOf, plainOf } from '#database/rpc/messages/plain'
import { epochOf, wireRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { SnapshotPreambleSchema, type SnapshotPreamble as PreambleMessage } from '#proto/sandbox/storage_pb'

// A region's snapshot consists of the length of the preamble (4 bytes), the preamble, and the range as the raw engine exports it.

const LENGTH_BYTES = 4
const MAX_PREAMBLE_BYTES = 64 * 1024

/** The region's metadata, which precedes the data in a snapshot. */
export interface SnapshotPreamble extends VersionBounds {
  readonly regionId: number
  readonly range: KeyRange
  readonly epoch: Epoch
  /** The members, including those that the last change removed. */
  readonly members: Members
  readonly lastChangeJobId: number
  readonly frozen: Freeze | undefined
}

/** Yields the bytes of a snapshot: the preamble, then the exported range. */
export async function* encodeSnapshot(
  { range, epoch, ...fields }: SnapshotPreamble,
  exportedRange: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, void> {
  const preamble = messageOf(SnapshotPreambleSchema, { ...fields, ...epoch, ...wireRangeOf(range) })
  const encodedPreamble = toBinary(SnapshotPreambleSchema, preamble)
  const header = new Uint8Array(LENGTH_BYTES + encodedPreamble.length)
  new DataView(header.buffer).setUint32(0, encodedPreamble.length)
  header.set(encodedPreamble, LENGTH_BYTES)
  yield header
  yield* exportedRange
}

/**
 * Reads the preamble of a snapshot, and returns it with the offset of the exported range.
 * @throws SandboxError RAFT_SNAPSHOT_DAMAGED, and the errors of the source
 */
export async function readPreamble(snapshot: AsyncIterable<Uint8Array>): Promise<[SnapshotPreamble, number]> {
  let bufferedBytes: Uint8Array = noBytes
  for await (const chunk of snapshot) {
    bufferedBytes = concatBytes(bufferedBytes, chunk)
    if (bufferedBytes.length < LENGTH_BYTES) continue
    const preambleEnd = LENGTH_BYTES + new DataView(bufferedBytes.buffer).getUint32(0)
    if (preambleEnd > MAX_PREAMBLE_BYTES) throw damagedSnapshotStream(text('damageReasons.snapshot.noPreamble'))
    if (bufferedBytes.length < preambleEnd) continue
    const preamble = fromBinary(SnapshotPreambleSchema, bufferedBytes.subarray(LENGTH_BYTES, preambleEnd))
    return [readPreambleMessage(preamble), preambleEnd]
  }
  throw damagedSnapshotStream(text('damageReasons.snapshot.endsInPreamble'))
}

function readPreambleMessage(preamble: PreambleMessage): SnapshotPreamble {
  const { regionId, startKey, endKey, members, lastChangeJobId, frozen } = preamble
  const { maxAppliedTs, maxEndingTs, safePoint, historyStartTs } = preamble
  if (members === undefined) throw damagedSnapshotStream(text('damageReasons.snapshot.noMembers'))
  return {
    maxAppliedTs,
    maxEndingTs,
    safePoint,
    historyStartTs,
    ...plainOf({ regionId, members, lastChangeJobId }),
    range: { start: startKey, end: endKey },
    epoch: epochOf(preamble),
    frozen: frozen && freezeOf(frozen),
  }
}

/** Yields the bytes of a snapshot from `position` on, which {@link readPreamble} returns. */
export async function* readExportedRange(snapshot: AsyncIterable<Uint8Array>, position: number) {
  let bytesToSkip = position
  for await (const chunk of snapshot) {
    if (chunk.length > bytesToSkip) yield chunk.subarray(bytesToSkip)
    bytesToSkip = Math.max(0, bytesToSkip - chunk.length)
  }
}

/** Returns the error RAFT_SNAPSHOT_DAMAGED with a reason. */
export function damagedSnapshotStream(reason: Text): SandboxError {
  return new SandboxError('RAFT_SNAPSHOT_DAMAGED', text('dataErrors.stateDamaged', { reason }), {
    advice: text('advice.rebuild'),
  })
}
