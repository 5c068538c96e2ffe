import type RocksDB from 'rocksdb-native'
import { getOrInsert } from '#base/collections'
import { assert } from '#base/errors/assert'
import { defaultColumnFamily } from '../column-family'

/** A snapshot of RocksDB that several readers can share. It lasts until the last one has released it. */
export class RocksSnapshot {
  readonly #defaultSession: RocksDB
  readonly #otherSessions = new Map<string, RocksDB>()
  #readerCount = 1

  /** Takes a snapshot for its first reader. */
  constructor(root: RocksDB) {
    this.#defaultSession = root.session({ snapshot: true })
  }

  get isOpen(): boolean {
    return this.#readerCount > 0
  }

  /** Adds a reader, which must call {@link release}. */
  retain(): this {
    assert(this.isOpen, 'a released snapshot gets no new reader')
    this.#readerCount += 1
    return this
  }

  /** Returns the session that reads a column family from this snapshot. */
  session(columnFamily: string): RocksDB {
    if (columnFamily === defaultColumnFamily) return this.#defaultSession
    return getOrInsert(this.#otherSessions, columnFamily, () =>
      this.#defaultSession.session({ columnFamily, snapshot: true }),
    )
  }

  async release(): Promise<void> {
    this.#readerCount -= 1
    if (this.isOpen) return
    for (const session of this.#otherSessions.values()) await session.close()
    await this.#defaultSession.close()
  }
}
