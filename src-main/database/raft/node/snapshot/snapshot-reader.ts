import { concatBytes, noBytes } from '#base/bytes/bytes'
import { crc32c } from '#base/bytes/crc32c'
import type { Disk, DiskFile } from '#base/env'
import { text } from '#locales/database/text'
import {
  headerChecksumOf,
  CHUNK_BYTES,
  CHUNK_HEADER_BYTES,
  damagedSnapshotFile,
  decodeSnapshotHeader,
  HEADER_PREFIX_BYTES,
  headerLength,
  type SnapshotHeader,
  type StoredSnapshot,
} from './snapshot-file'

/** Verifies a snapshot that arrives in pieces of any length. After damage, it can continue from the last valid chunk. */
export class SnapshotVerifier {
  readonly #path: string
  #header: SnapshotHeader | undefined
  #headerChecksum = 0
  /** The bytes of a header or chunk that is not complete yet. */
  #partialBytes: Uint8Array = noBytes
  #checkedBytes = 0
  #checksum = 0

  /** Creates a verifier. `path` is only for error messages. */
  constructor(path: string) {
    this.#path = path
  }

  /** The snapshot's header, or undefined until it is complete. */
  get header(): SnapshotHeader | undefined {
    return this.#header
  }

  /** The header's checksum, or 0 until the header is complete. */
  get headerChecksum(): number {
    return this.#headerChecksum
  }

  get receivedBytes(): number {
    return this.#checkedBytes + this.#partialBytes.length
  }

  /** The offset after the last complete, valid chunk; 0 until the header is complete. */
  get checkedBytes(): number {
    return this.#checkedBytes
  }

  get isComplete(): boolean {
    return this.#checkedBytes === this.#header?.totalBytes
  }

  /**
   * Verifies the next bytes of the snapshot.
   * @throws SandboxError RAFT_SNAPSHOT_DAMAGED; call {@link rewind} to continue
   */
  update(bytes: Uint8Array): void {
    let rest = this.#partialBytes.length === 0 ? bytes : concatBytes(this.#partialBytes, bytes)
    while (rest.length > 0) {
      const length = this.#header === undefined ? this.#checkHeader(rest) : this.#checkChunk(rest, this.#header)
      if (length === 0) break
      this.#checkedBytes += length
      rest = rest.subarray(length)
    }
    this.#partialBytes = rest.slice()
  }

  /** Goes back to {@link checkedBytes}. */
  rewind(): void {
    this.#partialBytes = noBytes
  }

  /** Verifies the header, and returns its length, or 0 if it is incomplete. */
  #checkHeader(bytes: Uint8Array): number {
    if (bytes.length < HEADER_PREFIX_BYTES) return 0
    const length = headerLength(bytes, this.#path)
    if (bytes.length < length) return 0
    const encodedHeader = bytes.subarray(0, length)
    const header = decodeSnapshotHeader(encodedHeader, this.#path)
    this.#checkEnd(header, length, 0)
    this.#header = header
    this.#headerChecksum = headerChecksumOf(encodedHeader)
    return length
  }

  /** Verifies the next chunk, and returns its length, or 0 if it is incomplete. */
  #checkChunk(bytes: Uint8Array, header: SnapshotHeader): number {
    const start = this.#checkedBytes
    if (start === header.totalBytes) throw damagedSnapshotFile(this.#path, text('damageReasons.snapshot.dataAfterEnd'))
    if (bytes.length < CHUNK_HEADER_BYTES) return 0
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    const length = CHUNK_HEADER_BYTES + view.getUint32(0, true)
    if (length !== Math.min(CHUNK_HEADER_BYTES + CHUNK_BYTES, header.totalBytes - start)) {
      throw damagedSnapshotFile(this.#path, text('damageReasons.snapshot.chunkLength', { start }))
    }
    if (bytes.length < length) return 0
    const checksum = crc32c(bytes, this.#checksum, CHUNK_HEADER_BYTES, length)
    if (checksum !== view.getUint32(4, true)) {
      throw damagedSnapshotFile(this.#path, text('damageReasons.snapshot.chunkChecksum', { start }))
    }
    this.#checkEnd(header, start + length, checksum)
    this.#checksum = checksum
    return length
  }

  #checkEnd(header: SnapshotHeader, end: number, checksum: number): void {
    if (end === header.totalBytes && checksum !== header.contentChecksum) {
      throw damagedSnapshotFile(this.#path, text('damageReasons.snapshot.otherContent'))
    }
  }
}

/**
 * Reads the header of a snapshot file, and checks its region and length.
 * @throws SandboxError RAFT_SNAPSHOT_DAMAGED, DISK_*
 */
export async function readSnapshotInfo(disk: Disk, path: string, regionId: number): Promise<StoredSnapshot> {
  const file = await disk.open(path, { mode: 'open', readOnly: true })
  try {
    const encodedHeader = await readHeader(file)
    const { last, membership, totalBytes, regionId: owner } = decodeSnapshotHeader(encodedHeader, path)
    if (owner !== regionId)
      throw damagedSnapshotFile(path, text('damageReasons.snapshot.otherOwner', { owner, regionId }))
    if ((await file.size()) !== totalBytes) throw damagedSnapshotFile(path, text('damageReasons.snapshot.otherLength'))
    return { last, membership, totalBytes, path, checksum: headerChecksumOf(encodedHeader) }
  } finally {
    await file.close()
  }
}

/**
 * Yields the state in a snapshot file, verifying each chunk.
 * @throws SandboxError the errors of {@link readSnapshotInfo}
 */
export async function* readSnapshotState(disk: Disk, { path, checksum }: StoredSnapshot): AsyncGenerator<Uint8Array> {
  const file = await disk.open(path, { mode: 'open', readOnly: true })
  try {
    const verifier = new SnapshotVerifier(path)
    verifier.update(await readHeader(file))
    if (verifier.headerChecksum !== checksum) throw damagedSnapshotFile(path, text('damageReasons.snapshot.replaced'))
    while (!verifier.isComplete) {
      const position = verifier.checkedBytes
      const chunk = await file.read(position, CHUNK_HEADER_BYTES + CHUNK_BYTES)
      verifier.update(chunk)
      if (verifier.checkedBytes === position) {
        throw damagedSnapshotFile(path, text('damageReasons.snapshot.chunkIncomplete', { position }))
      }
      yield chunk.subarray(CHUNK_HEADER_BYTES)
    }
  } finally {
    await file.close()
  }
}

async function readHeader(file: DiskFile): Promise<Uint8Array> {
  const prefix = await file.read(0, HEADER_PREFIX_BYTES)
  if (prefix.length < HEADER_PREFIX_BYTES) throw damagedSnapshotFile(file.path, text('damageReasons.snapshot.tooShort'))
  return file.read(0, headerLength(prefix, file.path))
}
