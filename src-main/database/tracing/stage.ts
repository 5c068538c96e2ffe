import { groupBy } from '#base/collections'
import type { StageName } from './common/stages'
import { commandDatum, jsonDatum } from './stage-data'
import type { EntryIdentity } from './stage-event'
import { stageTable, type StageDefinition, type StageKey } from './stage-table'
import type { OpenStage, RequestTrace, StageDescription, StageOutcome } from './trace-probe'

/** Records the stages of a traced request, or of the traced entries of a batch, each of which is then a `Subject`. */
export interface Tracer<Subject = void, Open extends OpenStage = OpenStage> {
  /** The trace id of the request, if there is only one. */
  readonly traceId?: string | undefined
  enter(stage: StageName, describe: (subject: Subject) => StageDescription): Open
}

type Definition<Key extends StageKey> = (typeof stageTable)[Key]
type InputOf<Key extends StageKey> = FirstParameter<Definition<Key>['enter']>
type FirstParameter<Enter> = Enter extends (input: infer Input, subject: never) => unknown ? Input : never
type ResultOf<Key extends StageKey> =
  Definition<Key> extends { leave: (result: infer Result, input: never) => unknown } ? Result : unknown

const definitionOf = (key: StageKey) => stageTable[key] as StageDefinition<unknown, unknown, unknown>
const noWork = () => undefined as never

/**
 * Runs `work`, and returns its result. It does nothing else for an untraced request. A traced request first waits if a
 * breakpoint pauses it, and its trace records `input` and the result as {@link stageTable} describes them.
 */
export function stage<Key extends StageKey, Result extends ResultOf<Key>, Subject = void>(
  trace: Tracer<Subject> | undefined,
  key: Key,
  input: InputOf<Key>,
  work: () => Result | Promise<Result> = noWork,
): Result | Promise<Result> {
  if (trace === undefined) return work()
  const { leave } = definitionOf(key)
  return runStage(enterStage(trace, key, input), work, leave && ((result) => leave(result, input)))
}

/** Begins a stage of {@link stageTable} that spans several functions. The caller must await `resumed`, and call `leave`. */
export function enterStage<Key extends StageKey, Open extends OpenStage, Subject = void>(
  trace: Tracer<Subject, Open>,
  key: Key,
  input: InputOf<Key>,
): Open {
  const name = key.split(':')[0] as StageName
  return trace.enter(name, (subject) => definitionOf(key).enter(input, subject))
}

/** Works like {@link stage}, for a tracer that describes the stage itself because it needs types from a higher layer. */
export function describedStage<Result>(
  trace: Tracer | undefined,
  name: StageName,
  describe: () => StageDescription,
  work: () => Result | Promise<Result> = noWork,
  describeOutcome?: (result: Result) => StageOutcome,
): Result | Promise<Result> {
  return trace === undefined ? work() : runStage(trace.enter(name, describe), work, describeOutcome)
}

async function runStage<Result>(
  openStage: OpenStage,
  work: () => Result | Promise<Result>,
  describeOutcome: ((result: Result) => StageOutcome) | undefined,
): Promise<Result> {
  if (openStage.resumed !== undefined) await openStage.resumed
  try {
    const result = await work()
    openStage.leave(describeOutcome && (() => describeOutcome(result)))
    return result
  } catch (error) {
    openStage.leave(() => ({ error }))
    throw error
  }
}

/** Returns the result of `pendingResult`. A traced request passes through the stage when that result or its error arrives. */
export function stageAfter<Result>(
  trace: Tracer | undefined,
  key: 'storage.writeCallback',
  pendingResult: Promise<Result>,
): Promise<Result> {
  if (trace === undefined) return pendingResult
  return Promise.allSettled([pendingResult]).then(([outcome]) => {
    const result = outcome.status === 'fulfilled' ? outcome.value : undefined
    return stage(trace, key, { result }, () => pendingResult)
  })
}

/** The callback with which a Raft node reports that a proposal has become a log entry, with the entry's command. */
export type OnAppended = (entry: Omit<EntryIdentity, 'regionId'>, command?: Uint8Array) => void

/** Works like {@link stage}, for a proposal. The stage ends when the entry is in the log, and the trace then follows the entry. */
export async function stageOfEntry<Key extends StageKey, Result>(
  trace: RequestTrace | undefined,
  key: Key,
  input: InputOf<Key> & { readonly regionId: number; readonly command?: Uint8Array },
  propose: (onAppended?: OnAppended) => Promise<Result>,
): Promise<Result> {
  if (trace === undefined) return propose()
  const proposalStage = enterStage(trace, key, input)
  await proposalStage.resumed
  try {
    return await propose((entry, command) => {
      trace.linkEntry({ regionId: input.regionId, ...entry })
      // A write that was overtaken has a new timestamp.
      const changed = command === undefined || command === input.command ? [] : [commandDatum(command)]
      proposalStage.leave(() => ({ after: [jsonDatum('entry', 'raft-entry', entry), ...changed] }))
    })
  } catch (error) {
    proposalStage.leave(() => ({ error }))
    throw error
  } finally {
    // A refused proposal has no entry that would have ended the stage.
    proposalStage.leave()
  }
}

/** Works like {@link stage}, for a batch that several requests share. Each trace gets a part for each column family. */
export async function stageOfRawWrite<Key extends StageKey>(
  traces: readonly Tracer[],
  key: Key,
  input: InputOf<Key> & InputOf<'rawEngine.write:rawWriteRegions'>,
  write: (cause: { readonly traceIds?: readonly string[] }) => Promise<void>,
): Promise<void> {
  // The open stages are kept newest first, because parts must end before their stage.
  const openStages: OpenStage[] = []
  const trackAndWait = async (openStage: OpenStage) => {
    openStages.unshift(openStage)
    await openStage.resumed
  }
  for (const trace of traces) {
    await trackAndWait(enterStage(trace, key, input))
    for (const [family, operations] of groupBy(input.batch.operations, ({ columnFamily }) => columnFamily))
      await trackAndWait(enterStage(trace, 'rawEngine.columnFamily', { family, operations }))
  }
  const traceIds = traces.flatMap(({ traceId }) => traceId ?? [])
  try {
    await write(traceIds.length === 0 ? {} : { traceIds })
    for (const openStage of openStages) openStage.leave()
  } catch (error) {
    for (const openStage of openStages) openStage.leave(() => ({ error }))
    throw error
  }
}
