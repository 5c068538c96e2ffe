import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { openRawEngine } from './open-raw-engine'

/** Opens the memory engine regardless of the requested one. It is the only engine that runs everywhere. */
export const openMemoryEngine: typeof openRawEngine = (_engine, { columnFamilies, disk, directory }) =>
  RawMemEngine.open({ columnFamilies, storage: { disk, directory } })

/** The size limit of an atomic ingest. It is tiny, so that a crash can interrupt restoring a simulated snapshot. */
const ATOMIC_INGEST_BYTES = 500

/** Opens the memory engine with a WAL, so that it persists its data as RocksDB does. */
export const openLoggedMemoryEngine: typeof openRawEngine = (_engine, { columnFamilies, disk, directory }) =>
  RawMemEngine.open({
    columnFamilies,
    atomicIngestBytes: ATOMIC_INGEST_BYTES,
    storage: { disk, directory, writeAheadLog: true },
  })

/** Opens the memory engine with a WAL that it syncs on request, as RocksDB and LevelDB do. */
export const openSyncedMemoryEngine: typeof openRawEngine = (_engine, { columnFamilies, disk, directory }) =>
  RawMemEngine.open({ columnFamilies, storage: { disk, directory, writeAheadLog: true, syncWrites: true } })
