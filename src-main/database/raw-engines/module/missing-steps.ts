// An engine grows in steps: scans, atomic batches, column families and durability. The program emulates those that
// an engine lacks, so that the same tests reach the rest. A cluster accepts only the emulation of column families.

import { concatBytes, copyBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import type { EngineStep } from '../common/capability-names'
import type { RawEngineLimits } from '../limits'
import { entriesOf, SortedTree } from '../memory/sorted-tree'
import type { RawWriteOperation } from '../raw-write-batch'
import type { EnginePart, EngineSnapshot, StorageEngine } from './storage-engine'

/** Returns the steps that an engine does not declare. Durability counts as declared by any promise that needs it. */
export function missingStepsOf({ capabilities = {}, flush }: StorageEngine): readonly EngineStep[] {
  const { scans, atomicBatches, columnFamilies, syncWrites, survivesProcessDeath, persistent } = capabilities
  const { durable = flush !== undefined || syncWrites === true || survivesProcessDeath === true } = capabilities
  const steps = { scans, atomicBatches, columnFamilies, durable: durable && persistent !== false }
  return (Object.keys(steps) as EngineStep[]).filter((step) => steps[step] === false)
}

const FAMILY = 'default'
/** The longest name of a column family, and a zero byte. */
const MAX_PREFIX_BYTES = 64
const encoder = new TextEncoder()

/** Keeps all column families in one. Each stored key is the family's name, a zero byte and the key. */
export function withPrefixedFamilies(engine: StorageEngine): StorageEngine {
  const storedKey = (columnFamily: string, key: Uint8Array) => concatBytes(encoder.encode(`${columnFamily}\0`), key)
  const storedRange = (columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined) =>
    [
      storedKey(columnFamily, start ?? noBytes),
      end === undefined ? encoder.encode(`${columnFamily}\x01`) : storedKey(columnFamily, end),
    ] as const
  const readsOf = (reader: Pick<EngineSnapshot, 'get' | 'getMany' | 'scan'>): typeof reader => ({
    get: (columnFamily, key) => reader.get(FAMILY, storedKey(columnFamily, key)),
    ...(reader.getMany !== undefined && {
      getMany: async (columnFamily, keys) =>
        (await reader.getMany?.(
          FAMILY,
          keys.map((key) => storedKey(columnFamily, key)),
        )) ?? [],
    }),
    async scan({ columnFamily, ...request }) {
      const [start, end] = storedRange(columnFamily, request.start, request.end)
      const page = await reader.scan({ ...request, columnFamily: FAMILY, start, end })
      // The key of another family keeps its prefix, so that it cannot pass for a right one.
      const prefix = start.subarray(0, columnFamily.length + 1)
      const isOwn = (key: Uint8Array) => prefix.every((byte, at) => key[at] === byte)
      return page.map(({ key, value }) => ({ key: isOwn(key) ? key.subarray(prefix.length) : key, value }))
    },
  })
  const storedOperation = ({ columnFamily, ...operation }: RawWriteOperation): RawWriteOperation => {
    if (operation.kind !== 'delete-range')
      return { ...operation, columnFamily: FAMILY, key: storedKey(columnFamily, operation.key) }
    const [start, end] = storedRange(columnFamily, operation.range.start, operation.range.end)
    return { ...operation, columnFamily: FAMILY, range: { start, end } }
  }
  const { snapshot, compact, approximateSize, describeFiles, capabilities, basic } = engine
  const limits = capabilities?.limits && limitsBeforeEncoding(capabilities.limits, basic?.storesText === true)
  return {
    ...engine,
    ...(limits && { capabilities: { ...capabilities, limits } }),
    ...readsOf(engine),
    write: (batch, options) => engine.write(batch.map(storedOperation), options),
    ...(snapshot !== undefined && {
      async snapshot() {
        const taken = await snapshot()
        return { ...readsOf(taken), close: () => taken.close() }
      },
    }),
    ...(compact !== undefined && { compact: (...range) => compact(FAMILY, ...storedRange(...range)) }),
    ...(approximateSize !== undefined && {
      approximateSize: (...range) => approximateSize(FAMILY, ...storedRange(...range)),
    }),
    ...(describeFiles !== undefined && {
      // The engine knows only one family, so all families share its parts.
      async describeFiles() {
        const parts = await describeFiles()
        return Array.isArray(parts) ? parts.map((part: EnginePart) => ({ ...part, columnFamily: undefined })) : parts
      },
    }),
  }
}

/** Lowers the limits that an engine declares by the room for a prefix, and for up to three letters per byte of a text. */
function limitsBeforeEncoding(limits: Partial<RawEngineLimits>, storesText: boolean): Partial<RawEngineLimits> {
  const { maxKeyBytes, maxValueBytes } = limits
  const bytesIn = (length: number) => Math.max(1, storesText ? Math.floor((length - 1) / 3) : length)
  return {
    ...limits,
    ...(maxKeyBytes !== undefined && { maxKeyBytes: bytesIn(maxKeyBytes - MAX_PREFIX_BYTES) }),
    ...(maxValueBytes !== undefined && { maxValueBytes: bytesIn(maxValueBytes) }),
  }
}

/** The keys that an engine without scans may contain, because a test has put them. Deleted ones stay: they could come back. */
export class WrittenKeys {
  readonly #trees = new Map<string, SortedTree>()

  add(operations: readonly RawWriteOperation[]): void {
    for (const operation of operations) {
      if (operation.kind !== 'put') continue
      const tree = this.#trees.get(operation.columnFamily) ?? new SortedTree()
      this.#trees.set(operation.columnFamily, tree)
      tree.put(copyBytes(operation.key), noBytes)
    }
  }

  clear(): void {
    this.#trees.clear()
  }

  /** Returns an engine whose scans get each of these keys, and whose writes add theirs. */
  withScans(engine: StorageEngine): StorageEngine {
    const methods = { ...engine }
    // Its own snapshots could not scan, so the program keeps the old values.
    delete methods.snapshot
    return {
      ...methods,
      write: (batch, options) => {
        this.add(batch)
        return engine.write(batch, options)
      },
      scan: async ({ columnFamily, start, end, reverse, keysOnly, limit }) => {
        const page: KeyValue[] = []
        for (const { key } of entriesOf(this.#trees.get(columnFamily)?.freeze(), { start, end }, reverse)) {
          const value = await engine.get(columnFamily, copyBytes(key))
          if (value === undefined || value === null) continue
          if (page.push({ key: copyBytes(key), value: keysOnly ? noBytes : value }) === limit) break
        }
        return page
      },
    }
  }
}
