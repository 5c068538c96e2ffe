import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { rawEngineNames } from '#database/model/raw-engine-names'
import { loadBinding } from '#database/raw-engines/load-binding'

/** The name of a built-in raw engine. */
export type RawEngineName = (typeof rawEngineNames)[number]

/** The version of a built-in raw engine, and whether it loads on this machine. */
export interface RawEngineStatus {
  readonly name: RawEngineName
  /** The npm package of the native binding, if there is one. */
  readonly package: string | null
  /** The version of the package, or else of this program. */
  readonly version: string
  /** The ENGINE_NOT_AVAILABLE error if the engine does not load, and otherwise null. */
  readonly error: SerializedSandboxError | null
}

export interface RawEngineEntry {
  readonly name: RawEngineName
  readonly package: string | null
  readonly version: string
  /** Imports the engine's native binding, if it has one. */
  load(): Promise<unknown>
}

export interface RawEngineRegistry {
  /** Returns the status of each engine. It never rejects: failures appear in {@link RawEngineStatus.error}. */
  statuses(): Promise<readonly RawEngineStatus[]>
}

/** Creates a registry that loads the engines on the first call of {@link RawEngineRegistry.statuses}. */
export function createRawEngineRegistry(entries: readonly RawEngineEntry[]): RawEngineRegistry {
  let cachedStatuses: Promise<readonly RawEngineStatus[]> | undefined
  return {
    statuses: () => (cachedStatuses ??= Promise.all(entries.map(statusOf))),
  }
}

async function statusOf(entry: RawEngineEntry): Promise<RawEngineStatus> {
  const { name, package: packageName, version } = entry
  try {
    if (packageName === null) await entry.load()
    else await loadBinding(packageName, () => entry.load())
    return { name, package: packageName, version, error: null }
  } catch (thrown) {
    const error = SandboxError.from(thrown, 'ENGINE_NOT_AVAILABLE').serialize()
    return { name, package: packageName, version, error }
  }
}
