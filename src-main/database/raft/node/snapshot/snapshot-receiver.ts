import type { DiskFile } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { PeerMessage, SnapshotChunkMessage, SnapshotTransferId } from '#database/raft/transport/peer-message'
import { text } from '#locales/database/text'
import { damagedSnapshotFile, isSameTransfer, transferIdOf, type StoredSnapshot } from './snapshot-file'
import { SnapshotVerifier } from './snapshot-reader'
import type { SnapshotStore } from './snapshot-store'

/** The services of a Raft node that its snapshot receiver uses. */
export interface SnapshotReceiverHost {
  readonly regionId: number
  send(to: NodeId, message: PeerMessage): void
  /** Whether the node already has everything that the snapshot contains. */
  isKnown(transfer: SnapshotTransferId): boolean
  isInstalling(): boolean
  /** Reports a snapshot that has arrived completely and is durable. */
  received(snapshot: StoredSnapshot): void
  warn(error: SandboxError): void
}

interface IncomingSnapshot {
  readonly transfer: SnapshotTransferId
  readonly file: DiskFile
  readonly verifier: SnapshotVerifier
}

/** This is more than any sender's window. */
const MAX_QUEUED_CHUNKS = 256
const RESUME_READ_BYTES = 256 * 1024

/** Receives one snapshot at a time. After an interruption it continues with the valid chunks on disk. */
export class SnapshotReceiver {
  readonly #store: SnapshotStore
  readonly #host: SnapshotReceiverHost
  #queuedChunks: Array<{ readonly from: NodeId; readonly chunk: SnapshotChunkMessage }> = []
  #incoming: IncomingSnapshot | undefined
  #drainTask: Promise<void> | undefined
  #isStopped = false

  constructor(store: SnapshotStore, host: SnapshotReceiverHost) {
    this.#store = store
    this.#host = host
  }

  /** Whether no chunk is waiting or being written. */
  get isIdle(): boolean {
    return this.#drainTask === undefined
  }

  /** Queues a chunk for writing. If the queue is full, it drops the chunk, which the sender repeats. */
  receive(from: NodeId, chunk: SnapshotChunkMessage): void {
    if (this.#isStopped || this.#queuedChunks.length >= MAX_QUEUED_CHUNKS) return
    this.#queuedChunks.push({ from, chunk })
    this.#drainTask ??= this.#drainQueue()
  }

  /** Stops receiving. The chunks that have arrived stay on disk. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#queuedChunks = []
    await this.#drainTask
    await this.#closeIncoming()
  }

  /** Writes the queued chunks, and answers each with the progress. Never rejects. */
  async #drainQueue(): Promise<void> {
    for (let next = this.#queuedChunks.shift(); next !== undefined; next = this.#queuedChunks.shift()) {
      const { from, chunk } = next
      try {
        const receivedBytes = await this.#receiveChunk(chunk)
        this.#sendProgress(from, chunk, receivedBytes ?? 0, receivedBytes === undefined)
      } catch (error) {
        // The leader will retry.
        this.#host.warn(SandboxError.from(error))
        this.#sendProgress(from, chunk, 0, true)
        await this.#closeIncoming()
      }
    }
    this.#drainTask = undefined
  }

  /** Stores a chunk. Returns the number of bytes received so far, or undefined if the snapshot cannot be accepted now. */
  async #receiveChunk(chunk: SnapshotChunkMessage): Promise<number | undefined> {
    const { transfer, totalBytes } = chunk
    if (this.#alreadyHas(transfer)) return totalBytes
    if (this.#host.isInstalling()) return undefined
    const incoming = await this.#openIncoming(transfer)
    const { verifier, file } = incoming
    if (chunk.bytes.length > 0 && chunk.offset === verifier.receivedBytes) {
      if (!this.#verifyChunk(incoming, chunk)) await file.truncate(verifier.receivedBytes)
      else await file.write(chunk.offset, chunk.bytes)
    }
    if (!verifier.isComplete) return verifier.receivedBytes
    await file.sync()
    await this.#closeIncoming()
    // An installation may have begun meanwhile; the sender retries.
    if (this.#host.isInstalling()) return undefined
    this.#host.received(await this.#store.commitIncoming(transfer))
    return totalBytes
  }

  #alreadyHas(transfer: SnapshotTransferId): boolean {
    const { newest } = this.#store
    if (newest !== undefined && isSameTransfer(transferIdOf(newest), transfer)) return true
    return this.#host.isKnown(transfer)
  }

  /** Verifies a chunk. If it is damaged, this rewinds to the last valid one and returns false. */
  #verifyChunk({ verifier, transfer, file }: IncomingSnapshot, chunk: SnapshotChunkMessage): boolean {
    try {
      verifier.update(chunk.bytes)
    } catch (error) {
      verifier.rewind()
      this.#host.warn(SandboxError.from(error))
      return false
    }
    const { header, headerChecksum } = verifier
    if (header === undefined || (headerChecksum === transfer.checksum && header.regionId === chunk.regionId))
      return true
    throw damagedSnapshotFile(file.path, text('damageReasons.snapshot.notAnnounced'))
  }

  async #openIncoming(transfer: SnapshotTransferId): Promise<IncomingSnapshot> {
    const currentSnapshot = this.#incoming
    if (currentSnapshot !== undefined && isSameTransfer(currentSnapshot.transfer, transfer)) return currentSnapshot
    await this.#closeIncoming()
    const file = await this.#store.openIncoming(transfer)
    const incoming = { transfer, file, verifier: new SnapshotVerifier(file.path) }
    this.#incoming = incoming
    await this.#resumeFromDisk(incoming)
    return incoming
  }

  /** Verifies the part of the file that arrived earlier, and truncates it after the last valid chunk. */
  async #resumeFromDisk({ file, verifier }: IncomingSnapshot): Promise<void> {
    const size = await file.size()
    try {
      while (verifier.receivedBytes < size) {
        const position = verifier.receivedBytes
        const bytes = await file.read(position, RESUME_READ_BYTES)
        // Write the bytes again: if an earlier sync failed, the next one covers only what has been written since.
        await file.write(position, bytes)
        verifier.update(bytes)
      }
    } catch (error) {
      if (!SandboxError.is(error, 'RAFT_SNAPSHOT_DAMAGED')) throw error
    }
    verifier.rewind()
    if (verifier.receivedBytes < size) await file.truncate(verifier.receivedBytes)
  }

  async #closeIncoming(): Promise<void> {
    const incoming = this.#incoming
    this.#incoming = undefined
    try {
      await incoming?.file.close()
    } catch (error) {
      this.#host.warn(SandboxError.from(error))
    }
  }

  #sendProgress(to: NodeId, { transfer }: SnapshotChunkMessage, receivedBytes: number, refused: boolean): void {
    if (this.#isStopped) return
    const { regionId } = this.#host
    this.#host.send(to, { kind: 'snapshot-progress', regionId, transfer, receivedBytes, refused })
  }
}
