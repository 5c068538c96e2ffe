// A simulated file has two contents: `visible`, which readers see, and `durable`, which is on the device. Each write or
// truncation changes the first at once, and joins a list of unsynced changes. A sync applies the changes that it covers
// to `durable`. A crash draws which of the remaining changes survive, whole or torn at the boundaries of sectors,
// applies those, and then makes `durable` the visible content.

import { pushAll } from '#base/collections'
import type { FileSystem } from '../common/file-systems'
import type { Random } from '../random'
import { ByteStore } from './byte-store'
import { drawSurvival, drawSurvivors, SECTOR_BYTES, type CrashPolicy, type DrawnSurvival } from './crash-options'
import type { Mutation } from './disk-event'

/** A write or truncation that no sync has covered yet. */
export type UnsyncedChange = (
  | { readonly kind: 'write'; readonly position: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly size: number }
) & {
  readonly sequence: number
  /** The sequence number of the name journal's last operation before this change. */
  readonly afterName: number
  readonly cause: Mutation | undefined
}

type UnsyncedWrite = Extract<UnsyncedChange, { kind: 'write' }>

/** The unit in which a system caches files. */
const PAGE_BYTES = 4096

/** The share of a failed operation that still took effect. */
export type FailureExtent = 'none' | 'part' | 'all'

/** A simulated file, with the content that readers see and the content that is durable. */
export class StoredFile {
  readonly kind = 'file'
  readonly visible = new ByteStore()
  readonly durable = new ByteStore()
  #unsyncedChanges: UnsyncedChange[] = []
  #lastSequence = 0
  #resolvedThrough = 0
  /** Whether a failed sync has dropped changes that readers still see. */
  #hasDroppedChanges = false
  /** The end of the written bytes. Later bytes have no blocks yet, even if the file is longer. */
  #writtenEnd = 0
  /**
   * The sequence number up to which ext4 must commit its journal to sync this file, or undefined if a sync has done so.
   * It is set when the file is created, changes its length or gets more blocks.
   */
  journalThrough: number | undefined
  /** The number of open handles. An unlinked file uses space until its last handle is closed. */
  openHandles = 0
  unlinked = false
  released = false

  /** Returns a copy with the same unsynced changes, but no open handles. */
  copy(): StoredFile {
    const copy = new StoredFile()
    copy.visible.copyFrom(this.visible)
    copy.durable.copyFrom(this.durable)
    copy.#unsyncedChanges = [...this.#unsyncedChanges]
    copy.#lastSequence = this.#lastSequence
    copy.#resolvedThrough = this.#resolvedThrough
    copy.#hasDroppedChanges = this.#hasDroppedChanges
    copy.#writtenEnd = this.#writtenEnd
    copy.journalThrough = this.journalThrough
    return copy
  }

  /** The changes that a crash could lose, in their order. */
  get unsynced(): readonly UnsyncedChange[] {
    return this.#unsyncedChanges
  }

  /** Whether a crash could change the content. */
  get isDirty(): boolean {
    return this.#unsyncedChanges.length > 0 || this.#hasDroppedChanges
  }

  /** The sequence number of the last change whose promise has resolved. A sync that begins now must cover it. */
  get resolvedThrough(): number {
    return this.#resolvedThrough
  }

  /**
   * Records an unsynced write, and returns its sequence number. The file keeps `bytes`, so pass a copy.
   * @param afterName the last sequence number of the name journal
   */
  write(position: number, bytes: Uint8Array, afterName = 0, cause?: Mutation): number {
    if (position + bytes.length > this.#writtenEnd) {
      this.#writtenEnd = position + bytes.length
      this.journalThrough = afterName
    }
    this.visible.write(position, bytes)
    this.#unsyncedChanges.push({ kind: 'write', sequence: ++this.#lastSequence, afterName, cause, position, bytes })
    return this.#lastSequence
  }

  /**
   * Records an unsynced change of length, and returns its sequence number.
   * @param afterName the last sequence number of the name journal
   */
  truncate(size: number, afterName = 0, cause?: Mutation): number {
    this.#writtenEnd = Math.min(this.#writtenEnd, size)
    this.journalThrough = afterName
    this.visible.truncate(size)
    this.#unsyncedChanges.push({ kind: 'truncate', sequence: ++this.#lastSequence, afterName, cause, size })
    return this.#lastSequence
  }

  /** Records that a change has resolved, so that later syncs cover it. */
  markResolved(sequence: number): void {
    if (sequence > this.#resolvedThrough) this.#resolvedThrough = sequence
  }

  /**
   * Applies the changes that a sync covers to the durable content.
   * @param throughSequence the last resolved change when the sync began
   * @param extent how much a failed sync still wrote. No later sync writes the rest, as in systems that mark pages
   * clean despite an error.
   */
  applySync(throughSequence: number, extent: FailureExtent, random: Random): void {
    if (
      extent === 'all' &&
      !this.#hasDroppedChanges &&
      this.#unsyncedChanges.every(({ sequence }) => sequence <= throughSequence)
    ) {
      this.#unsyncedChanges = []
      this.durable.copyFrom(this.visible)
      this.journalThrough = undefined
      return
    }
    const pageCache = this.#cacheBeforeChanges()
    let coveredCount = 0
    for (const change of this.#unsyncedChanges) {
      if (change.sequence > throughSequence) break
      coveredCount++
      if (extent === 'all') applyWhole(change, this.durable)
      if (extent !== 'part') continue
      applyWhole(change, pageCache)
      if (!random.chance(0.5)) continue
      if (change.kind === 'truncate') applyWhole(change, this.durable)
      else this.#storeSectors(pageCache, change.position, change.position + change.bytes.length)
    }
    if (coveredCount > 0 && extent !== 'all') this.#hasDroppedChanges = true
    if (coveredCount === this.#unsyncedChanges.length) this.#unsyncedChanges = []
    else this.#unsyncedChanges.splice(0, coveredCount)
  }

  /** Makes all truncations before an operation of the name journal durable. ext4 keeps both in one journal. */
  commitTruncations(nameSequence: number): void {
    let remainingChanges: UnsyncedChange[] = []
    for (const change of this.#unsyncedChanges) {
      if (change.kind === 'truncate' && change.afterName < nameSequence) {
        this.durable.truncate(change.size)
        remainingChanges = remainingChanges.flatMap((earlierChange) => partBefore(change.size, earlierChange))
      } else remainingChanges.push(change)
    }
    this.#unsyncedChanges = remainingChanges
  }

  /** Drops the changes of length that followed a lost operation of the name journal. ext4 cannot keep them without it. */
  dropLengthsAfter(nameSequence: number): void {
    const remainingChanges: UnsyncedChange[] = []
    let size = this.durable.size
    for (const change of this.#unsyncedChanges) {
      if (change.afterName < nameSequence) {
        size = change.kind === 'truncate' ? change.size : Math.max(size, change.position + change.bytes.length)
        remainingChanges.push(change)
      } else if (change.kind === 'truncate') break
      else pushAll(remainingChanges, partBefore(size, change))
    }
    this.#unsyncedChanges = remainingChanges
  }

  /** Draws which unsynced changes survive a crash. Each sector ends up with content that it really had at some moment. */
  crash(policy: CrashPolicy, fileSystem: FileSystem, random: Random): void {
    const survival = drawSurvival(policy.writes, random)
    const survivors = drawSurvivors(survival, this.#unsyncedChanges.length, random)
    const pageCache = this.#cacheBeforeChanges()
    this.#unsyncedChanges.forEach((change, index) => {
      applyWhole(change, pageCache)
      const isLast = index === survivors.length - 1
      const survives = survivors[index] === true || (isLast && policy.keepsLastChange)
      if (change.kind === 'truncate') {
        if (survives) applyWhole(change, this.durable)
        else if (fileSystem === 'ext4' && survival === 'subset') this.#eraseWithoutLength(pageCache, random)
      } else if (survives && policy.losesLastSector && isLast) {
        const lastSector = Math.floor((change.position + change.bytes.length - 1) / SECTOR_BYTES) * SECTOR_BYTES
        if (lastSector > change.position) this.#storeSectors(pageCache, change.position, lastSector)
      } else if (survives) this.#applySurvivingWrite(change, pageCache, survival, policy, random)
      else if (survival === 'subset') this.#extendWithoutBytes(change, random)
    })
    this.#unsyncedChanges = []
    this.#hasDroppedChanges = false
    this.#writtenEnd = Math.min(this.#writtenEnd, this.durable.size)
    this.visible.copyFrom(this.durable)
  }

  #applySurvivingWrite(
    { position, bytes }: UnsyncedWrite,
    pageCache: ByteStore,
    survival: DrawnSurvival,
    policy: CrashPolicy,
    random: Random,
  ): void {
    const isTorn = survival !== 'all' && random.chance(policy.tearProbability)
    if (isTorn) this.#applyTornWrite(pageCache, position, position + bytes.length, random)
    else this.#storeSectors(pageCache, position, position + bytes.length)
    if (policy.corruptProbability > 0 && random.chance(policy.corruptProbability)) {
      const end = Math.min(position + bytes.length, this.durable.size)
      if (end > position) this.durable.flipBit(random.integer(position, end - 1), random.integer(0, 7))
    }
  }

  /** Keeps some of the written sectors. Lost ones read as zeros if the file grew. */
  #applyTornWrite(pageCache: ByteStore, position: number, end: number, random: Random): void {
    const keepsOnlyPrefix = random.chance(0.5)
    let hasLostSector = false
    for (let start = position; start < end;) {
      const sectorEnd = Math.min(end, (Math.floor(start / SECTOR_BYTES) + 1) * SECTOR_BYTES)
      const sectorSurvives = random.chance(0.5)
      if (!sectorSurvives) hasLostSector = true
      if (sectorSurvives && !(keepsOnlyPrefix && hasLostSector)) this.#storeSectors(pageCache, start, sectorEnd)
      start = sectorEnd
    }
    if (random.chance(0.5)) this.#extendTo(end)
  }

  /** Makes the sectors of a range durable. A device writes whole sectors, so earlier changes in them survive too. */
  #storeSectors(pageCache: ByteStore, start: number, end: number): void {
    const alignedStart = Math.floor(start / SECTOR_BYTES) * SECTOR_BYTES
    const alignedEnd = Math.min(Math.ceil(end / SECTOR_BYTES) * SECTOR_BYTES, Math.max(end, this.durable.size))
    // After a truncation, the cache is shorter, and the rest of its last sector is zero.
    const sectors = new Uint8Array(alignedEnd - alignedStart)
    sectors.set(pageCache.read(alignedStart, sectors.length))
    this.durable.write(alignedStart, sectors)
  }

  /** Returns the page cache as it was before the unsynced changes. Applying them in turn gives its later states. */
  #cacheBeforeChanges(): ByteStore {
    const pageCache = new ByteStore()
    pageCache.copyFrom(this.durable)
    return pageCache
  }

  /**
   * Sometimes zeroes the rest of the last page after a lost truncation: ext4 can write that page before it commits the
   * new length.
   */
  #eraseWithoutLength(pageCache: ByteStore, random: Random): void {
    const end = Math.min(Math.ceil(pageCache.size / PAGE_BYTES) * PAGE_BYTES, this.durable.size)
    if (end > pageCache.size && random.chance(0.25)) this.#storeSectors(pageCache, pageCache.size, end)
  }

  /** Sometimes lets a lost write extend the file, as on ext4: to the write's end, or to a page boundary within it. */
  #extendWithoutBytes({ position, bytes }: UnsyncedWrite, random: Random): void {
    const roll = random.fraction()
    if (roll >= 0.25) return
    const end = position + bytes.length
    const pageBoundary = (Math.floor(position / PAGE_BYTES) + 1) * PAGE_BYTES
    this.#extendTo(roll < 0.1 ? Math.min(pageBoundary, end) : end)
  }

  /** Extends the durable content with zeros, as when a new length survives but its bytes do not. */
  #extendTo(size: number): void {
    if (size > this.durable.size) this.durable.truncate(size)
  }
}

/** Returns the part of a write before `end`, if it has one. A truncation is returned unchanged. */
function partBefore(end: number, change: UnsyncedChange): UnsyncedChange[] {
  if (change.kind === 'truncate') return [change]
  return change.position < end ? [{ ...change, bytes: change.bytes.subarray(0, end - change.position) }] : []
}

function applyWhole(change: UnsyncedChange, store: ByteStore): void {
  if (change.kind === 'write') store.write(change.position, change.bytes)
  else store.truncate(change.size)
}
