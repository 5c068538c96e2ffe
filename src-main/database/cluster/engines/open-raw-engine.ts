import { openFileLimit } from '#base/env/real'
import { RawLevelEngine, type RawLevelEngineOptions } from '#database/raw-engines/level/raw-level-engine'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { openModuleEngine, type OpenModuleEngineOptions } from '#database/raw-engines/module/open-module-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { loadUserEngine } from './load-user-engine'
import type { RawEngineSpec } from './user-engine'

export interface OpenRawEngineOptions
  extends Omit<OpenModuleEngineOptions, 'settings'>, Pick<RawLevelEngineOptions, 'lostRanges'> {
  /** The engine's folder as a Disk path, created if missing. The memory engine saves its data there when it is flushed. */
  readonly directory: string
  /** The column families in addition to `default`. */
  readonly columnFamilies: readonly string[]
}

/**
 * Opens a built-in raw engine or a user's engine.
 * @throws SandboxError ENGINE_NOT_AVAILABLE, ENGINE_LOCKED, ENGINE_OPEN_FAILED, DISK_*
 */
export async function openRawEngine(engine: RawEngineSpec, options: OpenRawEngineOptions): Promise<RawEngine> {
  const { disk, directory, columnFamilies } = options
  if (typeof engine === 'object') {
    if ('module' in engine) await options.watcher?.debuggerHooks?.beforeOpen()
    return openModuleEngine(await loadUserEngine(engine, options.watcher), { ...options, settings: engine.settings })
  }
  switch (engine) {
    case 'rocksdb':
      return RawRocksEngine.open({ ...options, maxOpenFiles: maxOpenFiles() })
    case 'level':
      return RawLevelEngine.open({ ...options, maxOpenFiles: Math.min(1000, maxOpenFiles()) })
    case 'memory':
      return RawMemEngine.open({ columnFamilies, storage: { disk, directory } })
  }
}

/** Returns one engine's share of the open file limit. One process may run all nodes, with their logs and clients. */
const maxOpenFiles = (): number => Math.floor(openFileLimit() / 16)
