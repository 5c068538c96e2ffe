import type { StageCode, StageCodes } from '#app/browser/common/stage-code'
import { formatSourceLine } from '#base/user-source'
import { engineOfRequest, storageModeOf, type StorageMode } from '#database/tracing/common/request-engine'
import type { StageEvent } from '#database/tracing/stage-event'

/** Returns the source code of a stage, preferring a variant for its cause, operation or engine. */
export function codeOfStage(
  codes: StageCodes,
  event: StageEvent,
  stages: readonly StageEvent[],
): StageCode | undefined {
  const { stage, cause, operation } = event
  // An added Engine without Raft can pass a request only to RocksEngine.
  const engine = storageModeOf(stages, undefined) === 'added' ? 'rocks' : engineOfRequest(stages)
  const variants = [cause.id.split('.').at(-1), operation, engine]
  return variants.map((each) => codes[`${stage}:${each ?? ''}`]).find((code) => code !== undefined) ?? codes[stage]
}

/** Returns the author's code of a stage in an added Engine, or undefined if the stage has none. */
export function codeOfAuthor(
  { source }: StageEvent,
  highlight: (code: string) => StageCode['lines'],
): StageCode | undefined {
  if (source === undefined || source.code === '') return undefined
  const { path, line, firstLine, code } = source
  return { file: path, name: formatSourceLine(source), first: firstLine, line, lines: highlight(code) }
}

/**
 * Returns the code that hands a batch to the library of a raw engine, such as `rocksdb`. It is undefined for other
 * stages, and for a user's engine.
 */
export function codeOfDriver(
  codes: StageCodes,
  { stage }: StageEvent,
  storageMode: StorageMode,
  rawEngine: string | undefined,
): StageCode | undefined {
  if (stage !== 'rawEngine.write' && stage !== 'rawEngine.columnFamily') return undefined
  return codes[`driver.write:${storageMode === 'memory' ? 'memory' : (rawEngine ?? '')}`]
}
