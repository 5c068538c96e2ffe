import type { RawDriver } from '../core/raw-driver'
import type { EngineCapabilities, StorageEngine } from './storage-engine'

/** A driver with its own snapshots, like those of the built-in engines, which a user's module may return. */
export type UserDriver<TSnapshot = unknown> = RawDriver<TSnapshot> &
  Pick<StorageEngine, 'capabilities' | 'describeFiles'>

/** Adapts a user's driver to the `StorageEngine` interface. */
export function engineFromDriver<TSnapshot>(driver: UserDriver<TSnapshot>): StorageEngine {
  const readsAt = (snapshot: TSnapshot | undefined): Pick<Required<StorageEngine>, 'get' | 'getMany' | 'scan'> => ({
    get: (columnFamily, key) => driver.get(columnFamily, key, snapshot),
    getMany: (columnFamily, keys) => driver.getMany(columnFamily, keys, snapshot),
    async scan(request) {
      const cursor = driver.openCursor({ ...request, skipLargeValues: false, snapshot })
      try {
        return await cursor.readPage()
      } finally {
        await cursor.close()
      }
    },
  })
  const capabilities: Partial<EngineCapabilities> = { nativeDeleteRange: true, ...driver.capabilities }
  return {
    ...readsAt(undefined),
    async write(batch, { sync }) {
      if (batch.length > 0) await driver.write(batch, sync)
      else if (sync) await (driver.sync?.() ?? driver.flush())
    },
    snapshot() {
      const snapshot = driver.createSnapshot()
      return { ...readsAt(snapshot), close: () => driver.releaseSnapshot(snapshot) }
    },
    flush: () => driver.flush(),
    compact: (columnFamily, start, end) => driver.compact(columnFamily, start, end),
    approximateSize: (columnFamily, start, end) => driver.approximateSize(columnFamily, start, end),
    properties: async () => (await driver.properties()).native,
    ...(driver.describeFiles !== undefined && { describeFiles: driver.describeFiles.bind(driver) }),
    close: () => driver.close(),
    capabilities,
    unusedMethods: ['cursor.seek', ...['checkBackgroundWork', 'inspect', 'findPlace'].filter((name) => name in driver)],
  }
}
