import { SandboxError } from '#base/errors/sandbox-error'
import type { StepKind } from '#database/tracing/breakpoint'
import type { TracingControl, PausedOperation } from '#database/tracing/tracing-views'
import { quitKeys, type CommandContext } from '../command'
import { formatStage, type TraceNames } from './trace-output'

const stepKindsByKey: ReadonlyMap<string, StepKind> = new Map<string, StepKind>([
  ['\r', 'over'],
  ['\n', 'over'],
  ['o', 'over'],
  ['i', 'into'],
  ['u', 'out'],
  ['c', 'continue'],
])

export const stepKeysHelp = 'Enter or o: step over, i: step into, u: step out, c: continue to the end, q: quit stepping'

/** Lets the user step through a traced operation with the keyboard, and resumes all nodes at the end. */
export async function stepThroughTrace(
  tracing: TracingControl,
  traceId: string,
  names: TraceNames,
  context: CommandContext,
): Promise<void> {
  const keyPresses = context.readKeys()[Symbol.asyncIterator]()
  context.output.note(stepKeysHelp)
  try {
    for (let previousPauseId: string | undefined; ;) {
      const pause = await nextPause(tracing, traceId, previousPauseId, context.signal)
      if (pause === undefined) return
      previousPauseId = pause.pauseId
      context.output.note(formatStage(tracing.stage(traceId, pause.stageId), names))
      if (!(await takeStep(tracing, pause, keyPresses))) return
    }
  } finally {
    await keyPresses.return?.()
    await tracing.continueAll()
  }
}

/** Waits for a key, and takes the step that is bound to it. Returns false if the user quits. */
async function takeStep(
  tracing: TracingControl,
  { pauseId }: PausedOperation,
  keyPresses: AsyncIterator<string>,
): Promise<boolean> {
  for (;;) {
    const { done, value: key } = await keyPresses.next()
    if (done === true || quitKeys.has(key)) return false
    const kind = stepKindsByKey.get(key)
    if (kind === undefined) continue
    try {
      await tracing.step(pauseId, kind)
    } catch (thrown) {
      // The pause is gone if its node has stopped meanwhile.
      if (!SandboxError.is(thrown, 'PAUSED_REQUEST_NOT_FOUND')) throw thrown
    }
    return true
  }
}

/** Waits for the next pause of a traced operation. Returns undefined when the operation has ended. */
function nextPause(
  tracing: TracingControl,
  traceId: string,
  previousPauseId: string | undefined,
  signal: AbortSignal,
): Promise<PausedOperation | undefined> {
  return new Promise((resolve) => {
    const check = () => {
      const { pauses, traces } = tracing.state
      const pause = pauses.find((candidate) => candidate.traceId === traceId && candidate.pauseId !== previousPauseId)
      const state = traces.find((trace) => trace.traceId === traceId)?.state
      const hasEnded = pause === undefined && state !== 'running' && state !== 'held'
      if (pause === undefined && !hasEnded && !signal.aborted) return
      unsubscribe()
      signal.removeEventListener('abort', check)
      resolve(signal.aborted ? undefined : pause)
    }
    const unsubscribe = tracing.onState(check)
    signal.addEventListener('abort', check)
    check()
  })
}
