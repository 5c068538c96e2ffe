import type { Disk, DiskLock } from '#base/env'
import { makeDurableDirectory } from '#base/env/durable-directory'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { familiesToOpen, systemColumnFamily } from '../column-family'
import type { EngineModule } from './storage-engine'

const RECORD_FILE_NAME = 'engine.json'

/** The directory of a user's engine: its data in `data`, and a record of its name and column families. */
export class EngineDirectory {
  readonly directory: string
  /** All column families that were ever created in this directory. */
  readonly columnFamilies: readonly string[]
  readonly #lock: DiskLock

  private constructor(directory: string, columnFamilies: readonly string[], lock: DiskLock) {
    this.directory = directory
    this.columnFamilies = columnFamilies
    this.#lock = lock
  }

  /**
   * Creates and locks an engine's directory, and records any new column families.
   * @throws SandboxError ENGINE_LOCKED; ENGINE_OPEN_FAILED if it belongs to another engine; INVALID_ARGUMENT, DISK_*
   */
  static async open(
    disk: Disk,
    path: string,
    { name: engine }: EngineModule,
    columnFamilies: readonly string[],
  ): Promise<EngineDirectory> {
    const requestedFamilies = familiesToOpen(columnFamilies)
    const directory = `${path}/data`
    await makeDurableDirectory(disk, directory)
    const lock = await lockDirectory(disk, path, engine)
    try {
      const recordedFamilies = await readRecordedFamilies(disk, path, engine)
      const allFamilies = [...new Set([...requestedFamilies, ...recordedFamilies])]
      if (allFamilies.length > recordedFamilies.length) {
        const record = { engine, columnFamilies: allFamilies.filter((name) => name !== systemColumnFamily) }
        await disk.replaceFile(`${path}/${RECORD_FILE_NAME}`, new TextEncoder().encode(`${JSON.stringify(record)}\n`))
      }
      return new EngineDirectory(directory, allFamilies, lock)
    } catch (thrown) {
      await lock.release()
      throw thrown
    }
  }

  /** Unlocks the directory. */
  async release(): Promise<void> {
    await this.#lock.release()
  }
}

async function lockDirectory(disk: Disk, path: string, engineName: string): Promise<DiskLock> {
  try {
    return await disk.lock(path)
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'DISK_LOCKED')) throw thrown
    throw new SandboxError('ENGINE_LOCKED', text('engineErrors.isOpenElsewhere', { path, name: engineName }), {
      details: { directory: path },
      cause: thrown,
    })
  }
}

async function readRecordedFamilies(disk: Disk, path: string, engineName: string): Promise<readonly string[]> {
  const file = `${path}/${RECORD_FILE_NAME}`
  if ((await disk.status(file)) === undefined) return []
  const openFailed = (reason: Text, cause?: unknown) =>
    new SandboxError('ENGINE_OPEN_FAILED', text('engineErrors.notOpened', { name: engineName, path, reason }), {
      details: { path },
      cause,
    })
  let record: { readonly engine?: unknown; readonly columnFamilies?: unknown }
  try {
    record = JSON.parse(new TextDecoder().decode(await disk.readFile(file))) as typeof record
  } catch (cause) {
    throw openFailed(text('engineErrors.damagedRecord', { file: RECORD_FILE_NAME }), cause)
  }
  if (record.engine !== engineName) {
    throw openFailed(text('engineErrors.otherData', { name: String(record.engine) }))
  }
  return [systemColumnFamily, ...(record.columnFamilies as readonly string[])]
}
