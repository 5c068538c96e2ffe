import { maxOf } from '#base/collections'
import type { Disk, DiskFile } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { LOG_BLOCK_BYTES, scanLogFile } from './log-file'
import { Manifest } from './manifest'

/** The name of the file that this program adds to the engine's directory. It holds a {@link SyncedFiles}. */
export const SYNCED_FILE_NAME = 'SYNCED.json'
/** The difference up to which two boot times count as the same. They are calculated from two clocks, which drift. */
const BOOT_TOLERANCE_MS = 10_000
const LOG_NAME_PATTERN = /^\d+\.log$/

interface SyncedFiles {
  readonly bootTimeMs?: number
  /** The durable length of each file, below which no crash can shorten it. */
  readonly minBytes?: Readonly<Record<string, number>>
}

/** Parses {@link SYNCED_FILE_NAME}. It may be missing or damaged, and the checksums work without it. */
export function parseSyncedFiles(bytes: Uint8Array): SyncedFiles {
  try {
    return Object(JSON.parse(new TextDecoder().decode(bytes))) as SyncedFiles
  } catch {
    return {}
  }
}

/** Damage that the library would skip, together with acknowledged writes. */
export interface LogDamage {
  readonly reason: Text
  /** The position at which to truncate the logs to get an earlier, consistent state, if there is one. */
  readonly cut?: { readonly name: string; readonly offset: number; readonly laterLogs: readonly string[] }
}

/**
 * Checks the write-ahead logs and the MANIFEST of RocksDB or LevelDB. RocksDB silently stops at a damaged record, and
 * LevelDB skips it. The stricter values of RocksDB's `walRecoveryMode` either refuse a torn write, or take a damaged
 * length for one; none of them notices a missing file. All methods throw SandboxError DISK_*.
 */
export class NativeLogChecker {
  readonly #disk: Disk
  readonly #directory: string
  readonly #bootTimeMs: number
  #minBytes: Readonly<Record<string, number>> = {}

  /** Creates a checker for an engine's directory. `bootTimeMs` is the wall time at which the machine booted. */
  constructor(disk: Disk, directory: string, bootTimeMs: number) {
    this.#disk = disk
    this.#directory = directory
    this.#bootTimeMs = bootTimeMs
  }

  /** Returns the first damage, and leaves damaged files as they are. Call it before the engine opens. */
  async check(library: 'rocksdb' | 'level'): Promise<LogDamage | undefined> {
    if ((await this.#disk.status(this.#directory)) === undefined) return undefined
    const { bootTimeMs = 0, minBytes = {} } = parseSyncedFiles(await this.#readFile(SYNCED_FILE_NAME))
    const mayHaveLostPower = Math.abs(bootTimeMs - this.#bootTimeMs) > BOOT_TOLERANCE_MS
    const scanFile = async (name: string) => {
      const fileScan = scanLogFile(await this.#readFile(name))
      const isDamaged = fileScan.tail === 'damaged' || (fileScan.tail === 'hole' && !mayHaveLostPower)
      return { ...fileScan, isDamaged: isDamaged || fileScan.intactBytes < (minBytes[name] ?? 0) }
    }

    const fileNames = await this.#listFileNames()
    const manifestName = await this.#readManifestName()
    if (!fileNames.includes(manifestName)) {
      // Without its MANIFEST, LevelDB would create a new database and delete the tables.
      const name = /^MANIFEST-\d+$/.test(manifestName) ? manifestName : 'CURRENT'
      return fileNames.includes(SYNCED_FILE_NAME) ? { reason: await this.#describeDamage(name, 0) } : undefined
    }
    const manifest = await scanFile(manifestName)
    if (manifest.isDamaged) return { reason: await this.#describeDamage(manifestName, manifest.intactBytes) }

    const { firstLogs, minLogToKeep } = manifestOf(manifest.writes)
    const firstUnflushedLog = maxOf(firstLogs.values())
    const firstNeededLog = library === 'level' ? firstUnflushedLog : minLogToKeep
    const logNames = [...new Set([...fileNames, ...Object.keys(minBytes)])]
      .filter((name) => LOG_NAME_PATTERN.test(name) && numberOf(name) >= firstNeededLog)
      .sort((left, right) => numberOf(left) - numberOf(right))
    for (const [position, name] of logNames.entries()) {
      const { intactBytes: offset, tail, isDamaged } = await scanFile(name)
      const laterLogs = logNames.slice(position + 1)
      const isTornBeforeSyncedLog =
        tail === 'torn' && !mayHaveLostPower && laterLogs.some((logName) => logName in minBytes)
      if (isDamaged || isTornBeforeSyncedLog) {
        // Truncating is safe only if no column family has flushed later writes: those would survive only in part.
        const canTruncate = numberOf(name) >= firstUnflushedLog
        return {
          reason: await this.#describeDamage(name, offset),
          ...(canTruncate && { cut: { name, offset, laterLogs } }),
        }
      }
      // LevelDB would continue after the hole, but a power loss must leave a prefix of the writes.
      if (tail === 'hole' && laterLogs.length === 0) await this.#truncate(name, offset)
    }
    if (!fileNames.includes(SYNCED_FILE_NAME) || numberOf(logNames.at(-1) ?? '0') >= firstUnflushedLog) return undefined
    return {
      reason: await this.#describeDamage('*.log', 0),
      cut: { name: `${firstUnflushedLog}.log`, offset: 0, laterLogs: [] },
    }
  }

  /** Reads the MANIFEST, which is empty if the engine is new. */
  async readManifest(): Promise<Manifest> {
    const name = await this.#readManifestName()
    return manifestOf(name === '' ? [] : scanLogFile(await this.#readFile(name)).writes)
  }

  /** Copies the logs to `copyDirectory`, and then removes all writes from the damage on. */
  async truncateAtDamage(
    { name, offset, laterLogs }: NonNullable<LogDamage['cut']>,
    copyDirectory: string,
  ): Promise<void> {
    // Truncate the newest log first, so that after a crash the damage is found again.
    for (const logName of [name, ...laterLogs].reverse()) {
      const bytes = await this.#readFile(logName)
      if (bytes.length === 0) continue
      await this.#disk.replaceFile(`${copyDirectory}/${logName}`, bytes)
      await this.#truncate(logName, logName === name ? offset : 0)
    }
    await this.#writeSyncedFiles({})
  }

  /** Syncs and records new logs and edits of the MANIFEST, so that {@link check} notices their loss. Calls must not overlap. */
  async recordFiles(): Promise<void> {
    const before = this.#minBytes
    const minBytes: Record<string, number> = {}
    for (const name of await this.#listFileNames()) {
      const isLog = LOG_NAME_PATTERN.test(name)
      if (!isLog && !name.startsWith('MANIFEST-')) continue
      const size = isLog && name in before ? before[name] : (await this.#disk.status(this.#pathOf(name)))?.size
      if (size === undefined || size === 0) continue
      // Only the first record of a log counts: syncing all of it again and again would slow down the writes.
      const syncedBytes = size === before[name] ? size : await this.#syncFile(name, isLog ? LOG_BLOCK_BYTES : size)
      if (syncedBytes > 0) minBytes[name] = isLog ? 1 : syncedBytes
    }
    if (JSON.stringify(minBytes) === JSON.stringify(before)) return
    await this.#disk.syncDirectory(this.#directory)
    await this.#writeSyncedFiles(minBytes)
  }

  /** Syncs a file, and returns the length of its complete records within `maxBytes`. */
  #syncFile(name: string, maxBytes: number): Promise<number> {
    return this.#withFile(name, async (file) => {
      const { intactBytes } = scanLogFile(await file.read(0, maxBytes))
      await file.sync()
      return intactBytes
    })
  }

  #truncate(name: string, bytes: number): Promise<void> {
    return this.#withFile(name, (file) => file.truncate(bytes).then(() => file.sync()))
  }

  async #withFile<Result>(name: string, use: (file: DiskFile) => Promise<Result>): Promise<Result> {
    const file = await this.#disk.open(this.#pathOf(name), { mode: 'open' })
    return use(file).finally(() => file.close())
  }

  async #writeSyncedFiles(minBytes: Readonly<Record<string, number>>): Promise<void> {
    const syncedFiles: SyncedFiles = { bootTimeMs: this.#bootTimeMs, minBytes }
    await this.#disk.replaceFile(this.#pathOf(SYNCED_FILE_NAME), new TextEncoder().encode(JSON.stringify(syncedFiles)))
    this.#minBytes = minBytes
  }

  async #describeDamage(name: string, offset: number): Promise<Text> {
    const path = this.#pathOf(name)
    if (!(await this.#listFileNames()).includes(name)) return text('dataErrors.fileMissing', { path })
    const isShort = (await this.#disk.status(path))?.size === offset
    return text(isShort ? 'dataErrors.fileShort' : 'dataErrors.fileDamaged', { path, offset })
  }

  async #readManifestName(): Promise<string> {
    return new TextDecoder().decode(await this.#readFile('CURRENT')).trim()
  }

  /** Reads a file in the engine's directory. A missing file counts as empty. */
  #readFile(name: string): Promise<Uint8Array> {
    return this.#disk.readFile(this.#pathOf(name)).catch((thrown: unknown) => {
      if (SandboxError.is(thrown, 'DISK_NOT_FOUND')) return new Uint8Array()
      throw thrown
    })
  }

  async #listFileNames(): Promise<readonly string[]> {
    return (await this.#disk.list(this.#directory)).map(({ name }) => name)
  }

  #pathOf(name: string): string {
    return `${this.#directory}/${name}`
  }
}

const numberOf = (name: string): number => Number.parseInt(name, 10)

function manifestOf(edits: ReadonlyArray<readonly Uint8Array[]>): Manifest {
  const manifest = new Manifest()
  for (const parts of edits) manifest.apply(Buffer.concat(parts))
  return manifest
}
