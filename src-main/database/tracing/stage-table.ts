// This table says what each stage of a store shows, and why it happens. The code on a request's path only names the stage and
// passes the values that it already has:
//
//   const node = await stage(trace, 'raftManager.route', { regionId }, route)
//
// `enter` describes the stage when it begins, and `leave` describes the result of its work. Both run only for traced requests.
// A key `STAGE:CASE` is a variant of a stage. The stages that show protobuf or Raft messages need code from higher layers, so their
// tracers describe them: see docs/contributing/tracing.md.

import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { Replica } from '../model/replica'
import { engineTitle } from './common/request-engine'
import type { StageName } from './common/stages'
import { bytesDatum, commandDatum, entryData, jsonDatum, type LogEntry } from './stage-data'
import type { StageDatum } from './stage-event'
import type { StageDescription, StageOutcome } from './trace-probe'

/** The maximum number of keys that a stage shows for a read, or of operations for a column family. */
const MAX_SHOWN_ITEMS = 32
/** The limits for one value of an added engine: its items at all depths, and the length of each string. */
const MAX_PREVIEW_ITEMS = 256
const MAX_PREVIEW_LENGTH = 256

/** One row of {@link stageTable}. `subject` is the traced entry if the stage handles a batch of log entries. */
export interface StageDefinition<Input = never, Result = never, Subject = never> {
  readonly enter: (input: Input, subject: Subject) => StageDescription
  readonly leave?: (result: Result, input: Input) => StageOutcome
}

const writeStages = {
  'storage.kvPut': {
    enter: ({ engine, datum: { kind, ...request } }: StorageWrite) => ({
      before: [jsonDatum(kind, 'storage-request', request)],
      cause: text('causes.storage.write', { engine: engineTitle(engine.name) }),
    }),
    leave: (_result: unknown, { datum }: StorageWrite) => ({ after: [writeDatum(datum)] }),
  },
  'engine.asyncWrite': {
    enter: describeWrite,
    leave: ({ data }: { data: Uint8Array }) => ({ after: [commandDatum(data)] }),
  },
  'engine.asyncWrite:only-replica': { enter: describeWrite },
  'raftManager.route': {
    enter: ({ regionId }: InRegion) => because(text('causes.engine.route', { regionId })),
  },
  'raftNode.propose': {
    enter: ({ command }: { command: Uint8Array }) => because(text('causes.raft.propose'), [commandDatum(command)]),
  },
  'log.append': {
    enter: ({ entries }: EntryBatch, { index }: AtIndex) =>
      because(text('causes.log.append', { index }), entryData(entries, index)),
  },
  'log.record': {
    enter: (
      { entries, recordBytes }: EntryBatch & { recordBytes: (dataBytes: number) => number },
      { index }: AtIndex,
    ) => {
      const bytes = recordBytes(entries.find((entry) => entry.index === index)?.data.length ?? 0)
      return because(text('causes.log.record', { bytes }), entryData(entries, index))
    },
  },
  'log.sync': { enter: () => because(text('causes.log.sync')) },
  'stateMachine.onApply': {
    enter: ({ entries }: EntryBatch, { index }: AtIndex) =>
      because(text('causes.stateMachine.apply', { index }), entryData(entries, index)),
  },
  'rawEngine.write': {
    enter: ({ batch, entries }: RawWrite & EntryBatch) =>
      because(text('causes.engine.rawWrite', { entries: entries.length }), [batchDatum(batch)]),
  },
  'rawEngine.write:rawWriteRegions': {
    enter: ({ batch }: RawWrite) => because(text('causes.engine.rawWriteRegions'), [batchDatum(batch)]),
  },
  'rawEngine.write:rawWriteAlone': {
    enter: ({ batch, writes }: RawWrite & { writes: readonly object[] }) =>
      because(text('causes.engine.rawWriteAlone', { changes: writes.length }), [batchDatum(batch)]),
  },
  'rawEngine.columnFamily': {
    enter: ({ family, operations }: { family: string; operations: readonly RawOperation[] }) => ({
      before: operations.slice(0, MAX_SHOWN_ITEMS).flatMap(operationData),
      cause: text('causes.engine.columnFamily', { family, operations: operations.length }),
    }),
  },
  'closure.run': {
    enter: ({ result }: { result?: unknown }) => because(text('causes.closure.run'), resultData(result)),
  },
  'storage.writeCallback': {
    enter: ({ result }: { result: unknown }) => because(text('causes.storage.writeCallback'), resultData(result)),
  },
}

const readStages = {
  'storage.kvGet': {
    enter: ({ engine }: InEngine) => because(text('causes.storage.read', { engine: engineTitle(engine.name) })),
  },
  'engine.newReader': {
    enter: ({ readMode }: { readMode: 'read-index' | 'lease' | 'leader' | 'local' }) =>
      because(text(`causes.engine.newReader.${readMode}`)),
    leave: (proof: string | undefined) => ({
      after: proof === undefined ? [] : [jsonDatum('proven by', 'text', proof)],
    }),
  },
  'engine.newReader:only-replica': { enter: () => because(text('causes.engine.newReader.only-replica')) },
  'rawEngine.get': {
    enter: describeGet,
    leave: (value: Uint8Array | undefined) => ({ after: [valueDatum(value)] }),
  },
  'rawEngine.get:KvBatchGet': {
    enter: describeGet,
    leave: (values: ReadonlyArray<Uint8Array | undefined>) => ({
      after: values.slice(0, MAX_SHOWN_ITEMS).map(valueDatum),
    }),
  },
  'rawEngine.get:getTransactional': { enter: () => because(text('causes.engine.getTransactional')) },
}

const addedEngineStages = {
  'engine.asyncWrite:added': {
    enter: ({ engine, datum }: { engine: string; datum: object }) =>
      because(text('causes.engine.added', { engine, method: 'asyncWrite' }), [writeDatum(datum)]),
  },
  'engine.newReader:added': {
    enter: ({ engine }: { engine: string }) => because(text('causes.engine.added', { engine, method: 'newReader' })),
  },
  'engine.custom': {
    enter: ({ engine, name, data }: { engine: string; name: string; data: object | null }) =>
      because(
        text('causes.engine.custom', { engine, name }),
        Object.entries(data ?? {})
          .slice(0, MAX_SHOWN_ITEMS)
          .map(([field, value]) => customDatum(field, value)),
      ),
    leave: (result: unknown) => ({ after: result === undefined ? [] : [customDatum('result', result)] }),
  },
}

const splitAndMergeStages = {
  'region.split': regionChange(({ childId }: { childId: number }) => text('causes.region.change.split', { childId })),
  'region.freeze': regionChange(({ targetId }: { targetId: number }) =>
    text('causes.region.change.freeze', { targetId }),
  ),
  'region.unfreeze': regionChange(() => text('causes.region.change.unfreeze')),
  'region.merge': regionChange(({ sourceId }: { sourceId: number }) =>
    text('causes.region.change.merge', { sourceId }),
  ),
  'region.reportChange': {
    enter: ({ regionId }: InRegion) => because(text('causes.region.reportChange', { regionId })),
  },
  'region.startChild': {
    enter: ({ regionId }: InRegion) => because(text('causes.region.startChild', { regionId })),
  },
  'raft.campaign': {
    enter: ({ regionId }: InRegion) => because(text('causes.region.campaign', { regionId })),
  },
  'region.removeSource': {
    enter: ({ regionId }: InRegion) => because(text('causes.region.removeSource', { regionId })),
  },
}

const membershipStages = {
  'raft.addLearner': { enter: describeMemberChange },
  'raft.catchUp': {
    enter: ({ followers, ids, lastIndex }: CatchUp) => {
      const missing = followers.filter(({ id }) => ids.includes(id)).map(({ matchIndex }) => lastIndex - matchIndex)
      return because(text('causes.raft.catchUp', { entries: maxOf(missing, 0) }), [membersDatum(followers)])
    },
  },
  'snapshot.save': {
    enter: () => because(text('causes.snapshot.save')),
    leave: (lastEntry: AtIndex | undefined) => ({
      after: lastEntry === undefined ? [] : [jsonDatum('last entry', 'meta', lastEntry)],
    }),
  },
  'snapshot.install': {
    enter: ({ region }: InReplica) => because(text('causes.snapshot.install'), [regionDatum(region)]),
    leave: (_result: unknown, { region }: InReplica) => ({ after: [regionDatum(region)] }),
  },
  'raft.handOver': {
    enter: ({ storeId }: { storeId: number }) => because(text('causes.raft.handOver', { storeId: text.node(storeId) })),
  },
  'raft.changeVoters': { enter: describeMemberChange },
  'raft.removeLearner': { enter: describeMemberChange },
  'raft.confirmMembers': {
    enter: ({ membership }: { membership: object }) =>
      because(text('causes.raft.confirmMembers'), [membersDatum(membership)]),
  },
  'region.peersChanged': {
    enter: ({ before, after }: { before: object; after: object }) => ({
      before: [membersDatum(before)],
      after: [membersDatum(after)],
      cause: text('causes.region.peersChanged'),
    }),
  },
}

/** The stages of Storage, the engines and the Raft node, in the order in which they happen. */
export const stageTable = {
  ...writeStages,
  ...readStages,
  ...addedEngineStages,
  ...splitAndMergeStages,
  ...membershipStages,
} satisfies Readonly<Record<string, StageDefinition>>

/** The name of a stage in {@link stageTable}, possibly with its case. */
export type StageKey = Extract<keyof typeof stageTable, StageName | `${StageName}:${string}`>

// Tracing is a layer below the engines and Raft, so it names only the fields that it shows.
interface InRegion {
  readonly regionId: number
}
interface InReplica {
  readonly region: Replica
}
interface InEngine {
  readonly engine: { readonly name: string }
}
interface StorageWrite extends InEngine {
  readonly datum: { readonly kind: string }
}
interface AtIndex {
  readonly index: number
}
interface EntryBatch {
  readonly entries: readonly LogEntry[]
}
interface RawWrite {
  readonly batch: { readonly operations: readonly RawOperation[] }
}
interface RawOperation {
  readonly columnFamily: string
  readonly key?: Uint8Array
  readonly value?: Uint8Array
}
interface RawRead {
  readonly keys: readonly Uint8Array[]
  readonly ts: bigint | undefined
  readonly encodeKey: (key: Uint8Array) => Uint8Array
}
interface CatchUp {
  readonly followers: ReadonlyArray<{ readonly id: number; readonly matchIndex: number }>
  readonly ids: readonly number[]
  readonly lastIndex: number
}
interface ChangedRegion {
  readonly id: number
  readonly range?: unknown
  readonly epoch?: unknown
  readonly state?: string
  readonly members?: unknown
}

function because(cause: Text, before: readonly StageDatum[] = []): StageDescription {
  return { before, cause }
}

function describeWrite({ regionId, datum }: InRegion & { datum: object }): StageDescription {
  return because(text('causes.engine.asyncWrite', { regionId }), [writeDatum(datum)])
}

function describeGet({ keys, ts, encodeKey }: RawRead): StageDescription {
  const storedKeys = keys.slice(0, MAX_SHOWN_ITEMS).map(encodeKey)
  return because(text('causes.engine.get'), [
    ...storedKeys.map((key) => bytesDatum('key, as it is stored before its timestamp', 'key', key)),
    jsonDatum('timestamp', 'text', ts ?? 'the newest'),
  ])
}

function describeMemberChange({ membership, changes }: { membership: object; changes: object }): StageDescription {
  return because(text('causes.raft.changeMembers'), [membersDatum(membership), jsonDatum('changes', 'meta', changes)])
}

/** Defines a stage that shows a region before a change, and all changed regions after it. */
function regionChange<Change>(causeOf: (change: Change) => Text) {
  return {
    enter: ({ region, change }: InReplica & { change: Change }) => because(causeOf(change), [regionDatum(region)]),
    leave: (decision: { changes: readonly ChangedRegion[] } | SandboxError) =>
      SandboxError.is(decision) ? { error: decision } : { after: decision.changes.map(changedRegionDatum) },
  }
}

const writeDatum = (datum: object) => jsonDatum('write data', 'write-data', { datum })
const batchDatum = ({ operations }: RawWrite['batch']) => jsonDatum('batch', 'write-batch', operations)
const membersDatum = (members: object) => jsonDatum('members', 'meta', members)
const resultData = (result: unknown) => (result === undefined ? [] : [jsonDatum('result', 'write-result', result)])

function valueDatum(value: Uint8Array | undefined): StageDatum {
  return value === undefined ? jsonDatum('value', 'text', 'the key is not there') : bytesDatum('value', 'bytes', value)
}

/** Shows any value of an added engine. A traced request must not fail because a getter throws. */
function customDatum(name: string, value: unknown): StageDatum {
  if (value instanceof Uint8Array) return bytesDatum(name, name === 'key' ? 'key' : 'bytes', value)
  try {
    return jsonDatum(name, 'text', previewOf(value) ?? null)
  } catch {
    return jsonDatum(name, 'text', typeof value)
  }
}

/** Copies the beginning of a value, because an author may pass a whole cache. Maps and sets become lists. */
function previewOf(value: unknown, budget = { items: MAX_PREVIEW_ITEMS }): unknown {
  if (typeof value === 'string' && value.length > MAX_PREVIEW_LENGTH) return `${value.slice(0, MAX_PREVIEW_LENGTH)}…`
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value
  // Any other iterable could be used up.
  const isList = Array.isArray(value) || value instanceof Map || value instanceof Set || ArrayBuffer.isView(value)
  const shown: Array<readonly [name: string, item: unknown]> = []
  for (const item of isList ? (value as Iterable<unknown>) : Object.keys(value)) {
    if (shown.length === MAX_SHOWN_ITEMS || budget.items === 0) {
      shown.push(['…', '…'])
      break
    }
    budget.items -= 1
    const name = isList ? '' : (item as string)
    shown.push([name, previewOf(isList ? item : Reflect.get(value, name), budget)])
  }
  return isList ? shown.map(([, item]) => item) : Object.fromEntries(shown)
}

function operationData(operation: RawOperation): readonly StageDatum[] {
  const { key, value } = operation
  if (key === undefined) return [jsonDatum('delete range', 'write-batch', operation)]
  if (value === undefined) return [bytesDatum('delete key', 'key', key)]
  return [bytesDatum('put key', 'key', key), bytesDatum('value', 'bytes', value)]
}

const stateLabels: Readonly<Record<string, string>> = { NORMAL: 'normal', MERGING: 'frozen', TOMBSTONE: 'merged' }

function regionDatum({ id, range, epoch, frozen }: Replica): StageDatum {
  return changedRegionDatum({ id, range, epoch, state: frozen === undefined ? 'NORMAL' : 'MERGING' })
}

/** Names the datum after its region, so that the page can compare it before and after a change. */
function changedRegionDatum({ id, range, epoch, state, members }: ChangedRegion): StageDatum {
  return jsonDatum(`region ${id}`, 'meta', { range, epoch, state: state && stateLabels[state], members })
}
