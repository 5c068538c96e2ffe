// A snapshot file has a header, followed by the state in chunks. Each chunk begins with its length and a CRC-32C that
// continues the previous chunk's, so a receiver can verify a partial file and resume after its last valid chunk.

import { compareBytes } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import type { DiskFile } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { fromStoredMembership, toStoredMembership } from '#database/raft/common/stored-membership'
import type { EntryId } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import type { Snapshot } from '#database/raft/core/model/snapshot'
import type { SnapshotTransferId } from '#database/raft/transport/peer-message'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { AppliedState } from '../state-machine'

export interface SnapshotHeader {
  readonly regionId: number
  readonly last: EntryId
  readonly membership: Membership
  readonly totalBytes: number
  /** The checksum of the last chunk, which covers all others; 0 without chunks. */
  readonly contentChecksum: number
}

/** The first four bytes of a snapshot file, which read "DSNP". */
const MAGIC = 0x504e5344
const FIXED_HEADER_BYTES = 48
const CHECKSUM_BYTES = 4
const MAX_HEADER_BYTES = 64 * 1024

/** The length of a header's magic number and length, which {@link headerLength} needs. */
export const HEADER_PREFIX_BYTES = 8
/** The length of a chunk's header: its length and its checksum, both u32. */
export const CHUNK_HEADER_BYTES = 8
/** The number of state bytes in every chunk but the last. */
export const CHUNK_BYTES = 64 * 1024

/**
 * Encodes a header, little-endian: magic, header length (u32 each); region, index, term, file length (u64
 * each); content checksum, auto-leave flag (u32 each); four lists of members (count as u32, ids as u64); checksum of
 * all that (u32).
 */
export function encodeSnapshotHeader(header: SnapshotHeader): Uint8Array {
  const lists = memberLists(header.membership)
  const length = headerBytesFor(header.membership)
  const bytes = new Uint8Array(length)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, MAGIC, true)
  view.setUint32(4, length, true)
  view.setBigUint64(8, BigInt(header.regionId), true)
  view.setBigUint64(16, BigInt(header.last.index), true)
  view.setBigUint64(24, BigInt(header.last.term), true)
  view.setBigUint64(32, BigInt(header.totalBytes), true)
  view.setUint32(40, header.contentChecksum, true)
  view.setUint32(44, toStoredMembership(header.membership).autoLeave ? 1 : 0, true)
  let position = FIXED_HEADER_BYTES
  for (const ids of lists) {
    view.setUint32(position, ids.length, true)
    position += 4
    for (const id of ids) {
      view.setBigUint64(position, BigInt(id), true)
      position += 8
    }
  }
  view.setUint32(position, crc32c(bytes, 0, 0, position), true)
  return bytes
}

/** Returns the length of the header of a snapshot with this membership. */
export function headerBytesFor(membership: Membership): number {
  const memberBytes = memberLists(membership).reduce((bytes, ids) => bytes + 4 + 8 * ids.length, 0)
  return FIXED_HEADER_BYTES + memberBytes + CHECKSUM_BYTES
}

/** Returns a header's checksum. It covers the content checksum, so it distinguishes snapshots of the same entry. */
export function headerChecksumOf(header: Uint8Array): number {
  return new DataView(header.buffer, header.byteOffset).getUint32(header.length - CHECKSUM_BYTES, true)
}

/**
 * Returns the length of a header, given at least its first {@link HEADER_PREFIX_BYTES}.
 * @throws SandboxError RAFT_SNAPSHOT_DAMAGED
 */
export function headerLength(prefix: Uint8Array, path: string): number {
  const view = new DataView(prefix.buffer, prefix.byteOffset, prefix.byteLength)
  if (view.getUint32(0, true) !== MAGIC) throw damagedSnapshotFile(path, text('damageReasons.snapshot.magicNumber'))
  const length = view.getUint32(4, true)
  if (length < FIXED_HEADER_BYTES + CHECKSUM_BYTES || length > MAX_HEADER_BYTES) {
    throw damagedSnapshotFile(path, text('damageReasons.snapshot.headerLength'))
  }
  return length
}

/**
 * Decodes and verifies the header of a snapshot file. `path` is for error messages.
 * @throws SandboxError RAFT_SNAPSHOT_DAMAGED
 */
export function decodeSnapshotHeader(bytes: Uint8Array, path: string): SnapshotHeader {
  const length = headerLength(bytes, path)
  const end = length - CHECKSUM_BYTES
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (bytes.length < length || view.getUint32(end, true) !== crc32c(bytes, 0, 0, end)) {
    throw damagedSnapshotFile(path, text('damageReasons.snapshot.headerChecksum'))
  }
  const readUint64 = (position: number) => Number(view.getBigUint64(position, true))
  let position = FIXED_HEADER_BYTES
  const readIdList = (): readonly number[] => {
    const count = view.getUint32(position, true)
    const ids = Array.from({ length: count }, (_, index) => readUint64(position + 4 + 8 * index))
    position += 4 + 8 * count
    return ids
  }
  return {
    regionId: readUint64(8),
    last: { index: readUint64(16), term: readUint64(24) },
    totalBytes: readUint64(32),
    contentChecksum: view.getUint32(40, true),
    membership: fromStoredMembership({
      voters: readIdList(),
      votersOutgoing: readIdList(),
      learners: readIdList(),
      learnersNext: readIdList(),
    }),
  }
}

export function damagedSnapshotFile(path: string, reason: Text): SandboxError {
  return new SandboxError('RAFT_SNAPSHOT_DAMAGED', text('dataErrors.snapshotDamaged', { path, reason }), {
    advice: text('advice.rebuild'),
    details: { path },
  })
}

function memberLists(membership: Membership): ReadonlyArray<readonly number[]> {
  const { voters, votersOutgoing, learners, learnersNext } = toStoredMembership(membership)
  return [voters, votersOutgoing, learners, learnersNext]
}

/** A complete snapshot file on this node's disk. */
export interface StoredSnapshot {
  readonly last: EntryId
  readonly membership: Membership
  readonly path: string
  readonly totalBytes: number
  /** The header's checksum, which distinguishes snapshots of the same entry. */
  readonly checksum: number
}

const REFERENCE_BYTES = 12

/** Converts a snapshot for the core, whose data is only a reference to the file. */
export function toCoreSnapshot(storedSnapshot: StoredSnapshot): Snapshot {
  const data = new Uint8Array(REFERENCE_BYTES)
  const view = new DataView(data.buffer)
  view.setBigUint64(0, BigInt(storedSnapshot.totalBytes), true)
  view.setUint32(8, storedSnapshot.checksum, true)
  return { ...storedSnapshot.last, membership: storedSnapshot.membership, data }
}

/** Whether a stored file is the one to which the core's snapshot refers. */
export function matchesSnapshot(stored: StoredSnapshot | undefined, snapshot: Snapshot): stored is StoredSnapshot {
  if (stored?.last.index !== snapshot.index || stored.last.term !== snapshot.term) return false
  return compareBytes(toCoreSnapshot(stored).data, snapshot.data) === 0
}

/** Returns the id under which a snapshot file is sent. */
export function transferIdOf(storedSnapshot: StoredSnapshot): SnapshotTransferId {
  return { snapshot: storedSnapshot.last, checksum: storedSnapshot.checksum }
}

export function isSameTransfer(left: SnapshotTransferId, right: SnapshotTransferId): boolean {
  return (
    left.checksum === right.checksum &&
    left.snapshot.index === right.snapshot.index &&
    left.snapshot.term === right.snapshot.term
  )
}

/**
 * Writes and syncs a snapshot. The header comes last: it contains length and checksum.
 *
 * @param isCancelled checked before each chunk
 * @returns undefined if cancelled; the file is then unusable
 */
export async function writeSnapshot(
  file: DiskFile,
  regionId: number,
  applied: AppliedState,
  state: AsyncIterable<Uint8Array>,
  isCancelled: () => boolean,
): Promise<{ readonly header: SnapshotHeader; readonly encoded: Uint8Array } | undefined> {
  const chunkWriter = new ChunkWriter(file, headerBytesFor(applied.membership))
  for await (const bytes of state) {
    if (isCancelled()) return undefined
    await chunkWriter.write(bytes)
  }
  await chunkWriter.flush()
  if (isCancelled()) return undefined
  const header: SnapshotHeader = {
    regionId,
    last: applied.last,
    membership: applied.membership,
    totalBytes: chunkWriter.position,
    contentChecksum: chunkWriter.checksum,
  }
  const encoded = encodeSnapshotHeader(header)
  await file.write(0, encoded)
  await file.sync()
  return { header, encoded }
}

class ChunkWriter {
  readonly #file: DiskFile
  /** Holds one chunk with its header. It is written in one call, and then reused. */
  readonly #buffer = new Uint8Array(CHUNK_HEADER_BYTES + CHUNK_BYTES)
  #filledBytes = 0
  position: number
  checksum = 0

  constructor(file: DiskFile, position: number) {
    this.#file = file
    this.position = position
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let offset = 0; offset < bytes.length;) {
      const count = Math.min(bytes.length - offset, CHUNK_BYTES - this.#filledBytes)
      this.#buffer.set(bytes.subarray(offset, offset + count), CHUNK_HEADER_BYTES + this.#filledBytes)
      this.#filledBytes += count
      offset += count
      if (this.#filledBytes === CHUNK_BYTES) await this.flush()
    }
  }

  async flush(): Promise<void> {
    if (this.#filledBytes === 0) return
    const end = CHUNK_HEADER_BYTES + this.#filledBytes
    this.checksum = crc32c(this.#buffer, this.checksum, CHUNK_HEADER_BYTES, end)
    const view = new DataView(this.#buffer.buffer)
    view.setUint32(0, this.#filledBytes, true)
    view.setUint32(4, this.checksum, true)
    await this.#file.write(this.position, this.#buffer.subarray(0, end))
    this.position += end
    this.#filledBytes = 0
  }
}
