import { SandboxError } from '#base/errors/sandbox-error'
import { ModuleRawEngine } from '#database/raw-engines/module/open-module-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { english, text } from '#locales/tools/workbench-text'
import type { Finding, TestedEngineView } from './run-events'

const BATCH_TOO_LARGE_PATTERN = /(?:batch|txn|transaction)[^."“]{0,30}(?:too.?(?:big|large|many)|exceed|full)/i

/** Adds advice to a finding in which the engine says that a batch is too large. */
export function explainRefusedBatch(finding: Finding): Finding {
  if (!BATCH_TOO_LARGE_PATTERN.test(english(finding.actual ?? finding.title))) return finding
  return { ...finding, details: [...(finding.details ?? []), text('engines.declareBatchLimit')] }
}

/** Returns an error if varied settings lowered the batch limit for which the operations were generated. */
export function loweredBatchLimitError(engine: RawEngine, { declared }: TestedEngineView): SandboxError | undefined {
  if (!(engine instanceof ModuleRawEngine) || declared.vary === undefined) return undefined
  for (const name of ['maxBatchBytes', 'maxBatchOperations'] as const) {
    const limit = engine.declared.limits?.[name] ?? Infinity
    if (limit < (declared.limits?.[name] ?? 0)) {
      return new SandboxError('ENGINE_OPEN_FAILED', text('engines.variedBatchLimit', { name, limit }))
    }
  }
  return undefined
}
