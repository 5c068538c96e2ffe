import { copyBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import type { ScanRequest, StorageEngine } from '../module/storage-engine'
import type { RawWriteOperation } from '../raw-write-batch'

/** A key or value as the database holds it: hex text if it stores only text, otherwise bytes. */
type Stored = Uint8Array | string
type LevelOptions = Readonly<Record<string, unknown>>
interface LevelSnapshot {
  close(): Promise<void>
}

/** A database of any package that implements abstract-level 1, 2 or 3. */
export interface AbstractLevelDatabase {
  readonly supports: {
    /** The encodings that the database supports. They include `view` unless it stores only text. */
    readonly encodings: Readonly<Record<string, boolean | undefined>>
    readonly permanence?: boolean
    /** Whether each read sees one consistent state. */
    readonly snapshots?: boolean
    /** Whether the database has `snapshot()`, which exists since version 3 of abstract-level. */
    readonly explicitSnapshots?: boolean
  }
  /** The promises that a module adds to its database. abstract-level has no way to say that `sync` is obeyed. */
  readonly capabilities?: StorageEngine['capabilities']
  open(): Promise<void>
  close(): Promise<void>
  /** Returns the value of a key. For a missing key, version 1 of abstract-level throws LEVEL_NOT_FOUND. */
  get(key: Stored, options: LevelOptions): Promise<Stored | undefined>
  getMany?(keys: readonly Stored[], options: LevelOptions): Promise<ReadonlyArray<Stored | undefined>>
  batch(operations: readonly LevelOptions[], options: LevelOptions): Promise<void>
  iterator(options: LevelOptions): {
    nextv(size: number): Promise<ReadonlyArray<readonly [Stored, Stored | undefined]>>
    close(): Promise<void>
  }
  snapshot?(): LevelSnapshot
  // Only classic-level and its relatives have the following methods.
  compactRange?(start: Stored, end: Stored, options: LevelOptions): Promise<void>
  approximateSize?(start: Stored, end: Stored, options: LevelOptions): Promise<number>
}

const PAGE_BYTES = 256 * 1024
/** A key that sorts before those of all column families, which begin with a letter or `_`. `KEY_AFTER_ALL_DATA` sorts after them. */
const KEY_BEFORE_ALL_DATA = Uint8Array.of(0)
const KEY_AFTER_ALL_DATA = Uint8Array.of(0xff)

/** Opens an abstract-level database as a storage engine. It has no column families, so their names become prefixes of its keys. */
export async function openAbstractLevel(database: AbstractLevelDatabase): Promise<StorageEngine> {
  await database.open()
  const { supports } = database
  const storesText = supports.encodings['view'] !== true
  const encoding = storesText ? 'utf8' : 'view'
  const encodingOptions = { keyEncoding: encoding, valueEncoding: encoding }
  // Hex keeps the order of the bytes. Bytes are copied, because a database may keep the arrays that it gets and return its own.
  const toStored = (bytes: Uint8Array): Stored => (storesText ? Buffer.from(bytes).toString('hex') : copyBytes(bytes))
  const toBytes = (data: Stored): Uint8Array => copyBytes(typeof data === 'string' ? Buffer.from(data, 'hex') : data)

  const storedRange = (start: Uint8Array = KEY_BEFORE_ALL_DATA, end: Uint8Array = KEY_AFTER_ALL_DATA) => ({
    gte: toStored(start),
    lt: toStored(end),
  })

  const createReader = (snapshot: LevelSnapshot | undefined): Pick<StorageEngine, 'get' | 'getMany' | 'scan'> => {
    const options = snapshot === undefined ? encodingOptions : { ...encodingOptions, snapshot }
    return {
      async get(_columnFamily, key) {
        try {
          const value = await database.get(toStored(key), options)
          return value === undefined ? undefined : toBytes(value)
        } catch (thrown) {
          if ((thrown as { readonly code?: unknown }).code === 'LEVEL_NOT_FOUND') return undefined
          throw thrown
        }
      },
      ...(database.getMany !== undefined &&
        supports.snapshots === true && {
          async getMany(_columnFamily, keys) {
            const values = (await database.getMany?.(keys.map(toStored), options)) ?? []
            return values.map((value) => (value === undefined ? undefined : toBytes(value)))
          },
        }),
      async scan({ start, end, reverse, keysOnly, limit }: ScanRequest): Promise<readonly KeyValue[]> {
        const range = storedRange(start, end)
        const scanOptions = { reverse, limit, values: !keysOnly, highWaterMarkBytes: PAGE_BYTES }
        const iterator = database.iterator({ ...options, ...range, ...scanOptions })
        try {
          return (await iterator.nextv(limit)).map(([key, value]) => ({
            key: toBytes(key),
            value: keysOnly || value === undefined ? noBytes : toBytes(value),
          }))
        } finally {
          await iterator.close()
        }
      },
    }
  }

  const toLevelOperation = (operation: RawWriteOperation): LevelOptions => {
    assert(operation.kind !== 'delete-range', 'a range was resolved into its keys')
    const key = toStored(operation.key)
    return operation.kind === 'put' ? { type: 'put', key, value: toStored(operation.value) } : { type: 'del', key }
  }
  const flush = async () => {
    // LevelDB syncs only its newest WAL file. Compacting even an empty range flushes the older ones to a table.
    await database.compactRange?.(toStored(KEY_AFTER_ALL_DATA), toStored(KEY_AFTER_ALL_DATA), encodingOptions)
    // Write a marker, because an empty batch would not sync.
    const marker = { type: 'put', key: toStored(KEY_BEFORE_ALL_DATA), value: toStored(noBytes) }
    await database.batch([marker], { ...encodingOptions, sync: true })
  }
  const { snapshot, compactRange, approximateSize } = database
  return {
    ...createReader(undefined),
    async write(batch, { sync }) {
      if (batch.length > 0) await database.batch(batch.map(toLevelOperation), { ...encodingOptions, sync })
      else if (sync) await flush()
    },
    flush,
    ...(supports.explicitSnapshots === true &&
      snapshot !== undefined && {
        snapshot() {
          const levelSnapshot = snapshot.call(database)
          return { ...createReader(levelSnapshot), close: () => levelSnapshot.close() }
        },
      }),
    ...(compactRange !== undefined && {
      async compact(_columnFamily, start, end) {
        const { gte, lt } = storedRange(start, end)
        await compactRange.call(database, gte, lt, encodingOptions)
      },
    }),
    ...(approximateSize !== undefined && {
      async approximateSize(_columnFamily, start, end) {
        const { gte, lt } = storedRange(start, end)
        return approximateSize.call(database, gte, lt, encodingOptions)
      },
    }),
    close: () => database.close(),
    capabilities: {
      ...(supports.permanence === false && { persistent: false }),
      ...database.capabilities,
      columnFamilies: false,
      ...(database.capabilities?.nativeDeleteRange === true && { nativeDeleteRange: false }),
    },
    unusedMethods: [
      ...['put', 'del', 'clear', 'has', 'hasMany', 'getSync', 'keys', 'values'].filter((name) => name in database),
      ...(database.getMany !== undefined && supports.snapshots !== true ? ['getMany'] : []),
      'chainedBatch',
      'iterator.next',
      'iterator.all',
      'iterator.seek',
    ],
  }
}
