import type { KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { prefixRange } from '#database/model/key-range'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/database/text'
import type { TextValue } from '#locales/text'

/** The column family with a store's own records. */
export const metaColumnFamily = 'meta'

/** The key prefix of each kind of record. Decimal ids follow, separated by underscores (DingoDB, meta/transform_kv_able.h). */
export const recordKeyPrefixes = {
  /** The record of a replica, as a store_internal.Region. */
  region: 'META_REGION_',
  /** A replica's store_internal.RaftMeta, which its engine writes. */
  raft: 'META_RAFT_',
  /** A replica's `lostBeforeTerm` in decimal. DingoDB has no such record. */
  lost: 'META_LOST_',
  /** The store_internal.RegionChangeRecord of one region and job. */
  change: 'META_CHANGE_',
  /** The last store_internal.Region of a deleted replica. DingoDB has no such record. */
  deleted: 'META_DELETED_',
  /** A coordinator.RegionCmd, keyed by the command's id. */
  command: 'CONTROL_CMD_',
} as const

type RecordKind = keyof typeof recordKeyPrefixes

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/**
 * The key of the record that lists, as JSON, the regions whose replicas were lost with an earlier disk. A new disk
 * lacks the record, and DingoDB has none.
 */
export const lostRegionsKey = encoder.encode('META_LOST')

/** Builds the key of a record from its kind and ids. */
export const storeMetaKey = (kind: RecordKind, ...ids: readonly number[]): Uint8Array =>
  encoder.encode(recordKeyPrefixes[kind] + ids.join('_'))

export const metaKeyText = (key: Uint8Array): string => decoder.decode(key)

/**
 * Parses the region id in the key of a record.
 * @throws SandboxError STORE_RECORD_DAMAGED
 */
export function regionIdOf(key: Uint8Array, kind: RecordKind): number {
  const [, digits = ''] = /^(\d{1,16})(?:_\d+)?$/.exec(metaKeyText(key).slice(recordKeyPrefixes[kind].length)) ?? []
  const regionId = Number(digits)
  if (digits === '' || !Number.isSafeInteger(regionId)) throw damagedRecord(key, text('damageReasons.record.noRegion'))
  return regionId
}

/** Reads and writes a store's own records in the column family `meta` of its raw engine. */
export class MetaStorage {
  readonly #engine: RawEngine
  /** The sync that waits for the running one. It covers all writes made before it starts. */
  #nextSync: Promise<void> | undefined
  #runningSync: Promise<void> = Promise.resolve()

  constructor(engine: RawEngine) {
    this.#engine = engine
  }

  /**
   * Writes records atomically, and deletes those without a value.
   * @throws SandboxError ENGINE_*
   */
  async write(records: ReadonlyArray<{ readonly key: Uint8Array; readonly value?: Uint8Array }>): Promise<void> {
    const batch = new RawWriteBatch()
    for (const { key, value } of records) {
      if (value === undefined) batch.delete(key, metaColumnFamily)
      else batch.put(key, value, metaColumnFamily)
    }
    if (batch.length > 0) await this.#engine.write(batch)
  }

  /**
   * Makes all earlier writes durable. Calls during a sync share the next one (group commit).
   * @throws SandboxError ENGINE_*
   */
  makeDurable(): Promise<void> {
    if (!this.#engine.supports.persistent) return Promise.resolve()
    this.#nextSync ??= this.#runningSync.then(() => {
      this.#nextSync = undefined
      const sync = this.#engine.sync()
      // A failed sync rejects only for its own callers, and does not prevent the next one.
      this.#runningSync = sync.catch(() => undefined)
      return sync
    })
    return this.#nextSync
  }

  /**
   * Returns the value of a record, or undefined if there is none.
   * @throws SandboxError ENGINE_*
   */
  read(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#engine.get(key, { columnFamily: metaColumnFamily })
  }

  /**
   * Reads all records of a kind, in key order.
   *
   * @throws SandboxError ENGINE_*
   */
  async readAll(kind: RecordKind, options: { readonly keysOnly?: boolean } = {}): Promise<KeyValue[]> {
    const range = prefixRange(encoder.encode(recordKeyPrefixes[kind]))
    const entries: KeyValue[] = []
    const iterator = this.#engine.iterate({ ...options, columnFamily: metaColumnFamily, range })
    for await (const entry of iterator) entries.push(entry)
    return entries
  }
}

/** Creates the STORE_RECORD_DAMAGED error for a record that cannot be decoded. */
export function damagedRecord(key: Uint8Array, reason: TextValue, cause?: unknown): SandboxError {
  const name = metaKeyText(key)
  return new SandboxError('STORE_RECORD_DAMAGED', text('dataErrors.recordDamaged', { record: name, reason }), {
    advice: text('advice.rebuild'),
    details: { key: name },
    cause,
  })
}

/**
 * Decodes the value of a record.
 * @throws SandboxError STORE_RECORD_DAMAGED, naming the key
 */
export function decodeRecord<Message>({ key, value }: KeyValue, decode: (bytes: Uint8Array) => Message): Message {
  try {
    return decode(value)
  } catch (thrown) {
    throw damagedRecord(key, SandboxError.from(thrown).fullText, thrown)
  }
}

/** Limits the number of records per region and in total, by choosing the oldest ones to drop. */
export class BoundedHistory<Key> {
  readonly #limits: { readonly perRegion: number; readonly total: number }
  /** The region of each record, oldest record first. */
  readonly #regionIdsByKey = new Map<Key, number>()
  readonly #keysByRegion = new Map<number, Set<Key>>()

  constructor(limits = { perRegion: 64, total: 4_096 }) {
    this.#limits = limits
  }

  /** Registers a record, and returns the keys of the records to drop: at most one. */
  add(regionId: number, key: Key): readonly Key[] {
    if (this.#regionIdsByKey.has(key)) return []
    this.#regionIdsByKey.set(key, regionId)
    const regionKeys = this.#keysByRegion.get(regionId) ?? new Set()
    this.#keysByRegion.set(regionId, regionKeys.add(key))
    if (regionKeys.size > this.#limits.perRegion) return this.#dropOldest(regionKeys)
    return this.#regionIdsByKey.size > this.#limits.total ? this.#dropOldest(this.#regionIdsByKey.keys()) : []
  }

  #dropOldest(keys: Iterable<Key>): readonly Key[] {
    const [oldestKey] = keys as Iterable<Key> & [Key]
    const regionId = this.#regionIdsByKey.get(oldestKey) as number
    const regionKeys = this.#keysByRegion.get(regionId)
    this.#regionIdsByKey.delete(oldestKey)
    regionKeys?.delete(oldestKey)
    if (regionKeys?.size === 0) this.#keysByRegion.delete(regionId)
    return [oldestKey]
  }
}
