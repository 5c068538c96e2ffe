// The storage libraries hide some damage, so a node checks their files before it opens them.
//
// RocksDB silently stops at a damaged record of its write-ahead log, and LevelDB skips it. A node that cannot get a new copy
// keeps the log in `damaged-1` and truncates it at the damage, so that the engine has an earlier state without holes. Raft
// then replays the lost writes. No such state is left if the MANIFEST is damaged, or a log after which a column family has
// flushed; the node then does not start. The remains of a crash raise no alarm, nor does damage that looks the same.
//
// LevelDB's binding verifies no block, and a compaction would give damaged values new checksums. So the node empties the
// damaged blocks of table files, lists their keys in `known-damage.json`, and refuses to read them. It also accepts no writes
// from clients, because applying one could need such a key.

import type { Env } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import type { KeyRange } from '#database/model/key-range'
import type { NodeFault } from '#database/model/node-fault'
import type { Region } from '#database/model/region'
import { findTableDamage } from '#database/raw-engines/native-files/level-table'
import { NativeLogChecker } from '#database/raw-engines/native-files/native-log-checker'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { english, text } from '#locales/database/text'
import { joinDiskPath } from '../workspace/disk-path'
import type { CleanupStack } from './cleanup-stack'
import { faultOfFolder, readDamageFolders, writeDamageRecord, type DamageRecord } from './damage-records'
import { isDamage, type DamageRepair } from './damage-repair'
import { addKnownDamage, readKnownDamage } from './known-damage'
import { faultOfSurvivedError } from './known-faults'
import type { NodeConfig } from './node-config'
import { makeDamageFolder } from './set-data-aside'

const RECORD_FILES_EVERY_MS = 1_000
/** The name of a marker file that exists while a store runs on an engine that cannot detect damage in its log. */
const RUNNING_MARKER_NAME = 'engine-running'

/** The parts of a node that the checks of its files need. */
export interface FileCheckParts {
  readonly env: Pick<Env, 'clock' | 'disk'>
  readonly config: NodeConfig
  readonly repair: DamageRepair
  readonly cleanups: CleanupStack
  readonly onWarning: (error: SandboxError) => void
}

/**
 * Finds the damage that storage libraries tolerate, and keeps a record of it until the user deletes it.
 */
export class FileChecks {
  readonly #parts: FileCheckParts
  readonly #dataDirectory: string
  readonly #logChecker: NativeLogChecker
  readonly #recordQueue = new SerialQueue()
  #uncheckedLogFault: NodeFault | undefined
  #hasRecordedDamage = false

  /** Creates the checks. `bootTimeMs` is the wall time at which the machine booted. */
  constructor(parts: FileCheckParts, bootTimeMs: number) {
    this.#parts = parts
    this.#dataDirectory = joinDiskPath(parts.config.directory, 'data')
    this.#logChecker = new NativeLogChecker(parts.env.disk, this.#dataDirectory, bootTimeMs)
  }

  /**
   * Checks the files of the closed engine, and reports the damage that earlier runs have recorded.
   * @returns whether the engine lacks writes that it had made durable, and the keys that it must refuse to read
   * @throws SandboxError ENGINE_CORRUPTION if the node cannot continue with these files, or can restore them from other
   * stores; DISK_*
   */
  async beforeOpen(): Promise<{ readonly hasLostWrites: boolean; readonly lostRanges: readonly KeyRange[] }> {
    const { env, config, repair, cleanups } = this.#parts
    this.#hasRecordedDamage = false
    // A record that is being written must not appear after the node has set its files aside.
    cleanups.push(() => this.#recordQueue.run(() => Promise.resolve()))
    const hasLostWrites = await this.#checkLogs()
    if (config.engine === 'level') await this.#checkLevelTables()
    const damage = await readKnownDamage(env.disk, config.directory)
    const details = { directory: this.#dataDirectory }
    if (damage !== undefined) repair.recordError(new SandboxError('ENGINE_CORRUPTION', damage.reason, { details }))
    return { hasLostWrites, lostRanges: damage?.lostRanges ?? [] }
  }

  /** Records the first error of the engine that reveals damage, so that the node still reports it after a restart. */
  recordEngineError(error: SandboxError): void {
    // Writing the record again after a refused read would undo the user's deletion of it.
    if (!isDamage(error) || this.#hasRecordedDamage || error.details['isKnown'] === true) return
    this.#hasRecordedDamage = true
    const { env, config } = this.#parts
    const damage = { reason: error.text === undefined ? error.message : english(error.text), lostRanges: [] }
    this.#recordQueue.run(() => addKnownDamage(env.disk, config.directory, damage)).catch(this.#warn)
  }

  /** Truncates the WAL at any damage, and returns whether the engine lacks writes that it had made durable. */
  async #checkLogs(): Promise<boolean> {
    const { env, config, repair, onWarning } = this.#parts
    const { engine, role, directory } = config
    if (engine !== 'rocksdb' && engine !== 'level') return false
    const logDamage = await this.#logChecker.check(engine)
    if (logDamage !== undefined) {
      const { reason, cut } = logDamage
      const details = { directory: this.#dataDirectory, canContinue: cut !== undefined }
      const damage = new SandboxError('ENGINE_CORRUPTION', reason, { details, advice: text('advice.rebuild') })
      if (cut === undefined) throw damage
      // Restoring from other stores is safer than truncating: the lost part of the WAL may have changed replicas, and
      // Raft does not replay that.
      const checkedDamage = role === 'store' ? await repair.checkRestorable(damage) : damage
      if (checkedDamage.details['canRestore'] === true || repair.isStopped) throw checkedDamage
      const folder = await makeDamageFolder(env.disk, directory)
      await writeDamageRecord(env.disk, folder, { reason: english(reason), tables: [], isRecovered: false })
      await env.disk.syncDirectory(directory)
      await this.#logChecker.truncateAtDamage(cut, folder)
      onWarning(new SandboxError('ENGINE_CORRUPTION', text('dataErrors.logCut', { reason }), { details }))
    }
    return (await readDamageFolders(env.disk, directory)).some(({ record }) => record?.isRecovered === false)
  }

  /**
   * Records which tables may have lost rows, and begins to list the engine's logs. Call it when the node has started.
   *
   * @throws SandboxError DISK_*
   */
  async onNodeStarted(rawEngine: RawEngine, regions: readonly Region[]): Promise<void> {
    const { engine } = this.#parts.config
    const tables = [
      ...new Set(regions.filter(({ storeEngine }) => storeEngine === 'STORE_ENG_MONO_STORE').map(tableNameOf)),
    ]
    await this.#updateDamageRecords((record) =>
      record.isRecovered ? record : { ...withTables(record, tables), isRecovered: true },
    )
    if (engine === 'rocksdb' || engine === 'level') await this.#keepRecordingFiles()
    else if (rawEngine.supports.reportsDamagedLog !== true) await this.#detectUncleanShutdown(rawEngine.name, tables)
  }

  /**
   * Returns the step that must precede the deletion of a replica's Raft log. Without it, a damaged write-ahead log could
   * bring a dropped or merged replica back. The other engines flush with each sync, or their logs are never truncated.
   */
  beforeLogDeletion(rawEngine: RawEngine): (() => Promise<void>) | undefined {
    // A full disk must not prevent a drop.
    return this.#parts.config.engine === 'rocksdb' ? () => rawEngine.flush().catch(this.#warn) : undefined
  }

  /** Adds the table of a completely lost region to the damage records. */
  recordLostRegion(region: Region): void {
    this.#updateDamageRecords((record) => withTables(record, [tableNameOf(region)])).catch(this.#warn)
  }

  /** Returns the faults that the node's files show. It never rejects. */
  async faults(): Promise<readonly NodeFault[]> {
    const { env, config } = this.#parts
    try {
      const folders = await readDamageFolders(env.disk, config.directory)
      // A node reports only one fault of each kind.
      const tables = folders.flatMap(({ record }) => record?.tables ?? [])
      const recordedFaults = folders.map(({ directory, record }) =>
        faultOfFolder({
          directory,
          record: record !== undefined && record.tables.length > 0 ? withTables(record, tables) : record,
        }),
      )
      return this.#uncheckedLogFault === undefined ? recordedFaults : [...recordedFaults, this.#uncheckedLogFault]
    } catch (thrown) {
      return [faultOfSurvivedError(SandboxError.from(thrown))]
    }
  }

  #updateDamageRecords(change: (record: DamageRecord) => DamageRecord): Promise<void> {
    const { env, config } = this.#parts
    return this.#recordQueue.run(async () => {
      for (const { directory, record } of await readDamageFolders(env.disk, config.directory)) {
        const newRecord = record && change(record)
        if (newRecord !== undefined && newRecord !== record) await writeDamageRecord(env.disk, directory, newRecord)
      }
    })
  }

  async #keepRecordingFiles(): Promise<void> {
    const { env, cleanups } = this.#parts
    let pendingRecording: Promise<void> | undefined
    const recordFiles = () =>
      (pendingRecording ??= this.#logChecker
        .recordFiles()
        .catch(() => {
          // The engine has deleted a file meanwhile, or reports the same disk error. The next round tries again.
        })
        .finally(() => (pendingRecording = undefined)))
    const timer = env.clock.setRepeatingTimer(RECORD_FILES_EVERY_MS, () => void recordFiles())
    cleanups.push(async () => {
      timer.cancel()
      await pendingRecording
    })
    await recordFiles()
  }

  /** Uses a marker file to detect a crash in the last run, which is a fault if `tables` may have lost rows. */
  async #detectUncleanShutdown(engine: string, tables: readonly string[]): Promise<void> {
    const { env, config, cleanups } = this.#parts
    const path = joinDiskPath(config.directory, RUNNING_MARKER_NAME)
    if (tables.length > 0 && (await env.disk.status(path)) !== undefined) {
      const reason = english(text('dataErrors.logNotChecked', { engine, tables: tables.join(', ') }))
      this.#uncheckedLogFault = { kind: 'node-unchecked', reason }
    }
    await env.disk.replaceFile(path, new Uint8Array())
    cleanups.push(async ({ isOrderly }) => {
      if (isOrderly) await env.disk.remove(path).catch(this.#warn)
    })
  }

  /** Empties the damaged blocks of LevelDB's tables before a read or compaction can use them, and records their keys. */
  async #checkLevelTables(): Promise<void> {
    const { env, config } = this.#parts
    const directory = this.#dataDirectory
    for (const { number, range } of (await this.#logChecker.readManifest()).tables.values()) {
      const path = joinDiskPath(directory, `${String(number).padStart(6, '0')}.ldb`)
      // LevelDB reports a missing file itself.
      if ((await env.disk.status(path)) === undefined) continue
      const bytes = await env.disk.readFile(path)
      const damage = await findTableDamage(bytes, range)
      if (damage === undefined) continue
      const { offset, salvage } = damage
      const reason = text('dataErrors.fileDamaged', { path, offset })
      if (salvage === undefined) {
        throw new SandboxError('ENGINE_CORRUPTION', reason, { details: { directory }, advice: text('advice.rebuild') })
      }
      // The table is replaced last, so that after a crash the damage is found again.
      await addKnownDamage(env.disk, config.directory, { reason: english(reason), lostRanges: salvage.lostRanges })
      await env.disk.replaceFile(`${path}.damaged`, bytes)
      await env.disk.replaceFile(path, salvage.bytes)
    }
  }

  /** Reports an error as a warning, except for a missing file: compactions and users may delete files at any time. */
  readonly #warn = (thrown: unknown): undefined => {
    if (!SandboxError.is(thrown, 'DISK_NOT_FOUND')) this.#parts.onWarning(SandboxError.from(thrown))
  }
}

const withTables = (record: DamageRecord, tables: readonly string[]): DamageRecord => ({
  ...record,
  tables: [...new Set([...record.tables, ...tables])],
})

/** Extracts the name of a table from the name of its region, which is all that a store knows about it. */
function tableNameOf({ id, name }: Region): string {
  return /^(?:T_(?:DINGO_)?|I_\d+_)(.+)_part_\d+/.exec(name)?.[1] ?? `region ${id}`
}
