import type { EngineView } from '#tools/inspection/engines/engine'

/** Returns the reason why an engine has no files to draw, or undefined for RocksDB. */
export function whyNoFiles({ engine, writeAheadLog }: EngineView): 'memory' | 'notReported' | undefined {
  if (writeAheadLog !== undefined) return undefined
  return engine === 'memory' ? 'memory' : 'notReported'
}
