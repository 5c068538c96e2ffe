import type { EngineView } from '#tools/inspection/engines/engine'

type NoFilesReason = 'memory' | 'notReported' | 'noMethod' | 'methodFailed'

/** Returns the reason why an engine has no files to draw, or undefined if it describes them. */
export function whyNoFiles({ engine, writeAheadLog, userEngine }: EngineView): NoFilesReason | undefined {
  if (writeAheadLog !== undefined) return undefined
  if (userEngine !== undefined) return userEngine.describeFiles ? 'methodFailed' : 'noMethod'
  return engine === 'memory' ? 'memory' : 'notReported'
}
