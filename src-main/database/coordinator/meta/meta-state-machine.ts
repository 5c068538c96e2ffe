import { fromBinary, toBinary } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { SandboxError } from '#base/errors/sandbox-error'
import { fromStoredMembership, toStoredMembership } from '#database/raft/common/stored-membership'
import type { Entry } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import type { ApplyRequest } from '#database/raft/core/model/storage'
import type { AppliedState, StateMachine, StateMachineSnapshot } from '#database/raft/node/state-machine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { messageOf, plainOf } from '#database/rpc/messages/plain'
import { text } from '#locales/database/text'
import {
  AppliedMetaSchema,
  MetaIncrementSchema,
  type MetaChange,
  type MetaIncrement,
} from '#proto/sandbox/coordinator_meta_pb'
import { ROWS_PER_SLICE, MetaState } from './meta-state'
import { metaKey, metaTables, parseMetaKey } from './meta-table'

const META_FAMILY = 'meta'
const APPLIED_KEY = new TextEncoder().encode('APPLIED')
const NO_MEMBERS: Membership = { voters: [], oldVoters: [], learners: [] }

/** The outcome of an entry. `stale`: it was based on an outdated state and changed nothing. `nothing`: it has no increment. */
export type MetaResult = 'applied' | 'stale' | 'nothing'

/**
 * The coordinators' metadata as a replicated state machine. Rows are in memory for reading, and in the column family `meta`,
 * which changes in one batch with the applied index.
 */
export class MetaStateMachine implements StateMachine<MetaResult> {
  readonly state = new MetaState()
  readonly #engine: RawEngine
  readonly #clock: Pick<Clock, 'atEndOfTurn'>
  #applied: AppliedState = { last: { index: 0, term: 0 }, membership: NO_MEMBERS }
  #lastIncrementIndex = 0

  private constructor(engine: RawEngine, clock: Pick<Clock, 'atEndOfTurn'>) {
    this.#engine = engine
    this.#clock = clock
  }

  /** Loads the stored state. Discards a half-restored snapshot; the Raft node restores it again. @throws SandboxError ENGINE_* */
  static async open(engine: RawEngine, clock: Pick<Clock, 'atEndOfTurn'>): Promise<MetaStateMachine> {
    const machine = new MetaStateMachine(engine, clock)
    for (const ingest of await engine.incompleteIngests()) {
      if (ingest.columnFamilies.includes(META_FAMILY)) await engine.discardIncompleteIngest(ingest)
    }
    await machine.#load()
    return machine
  }

  get applied(): AppliedState {
    return this.#applied
  }

  /** The index of the last entry that changed something. The next increment must be based on it. */
  get lastIncrementIndex(): number {
    return this.#lastIncrementIndex
  }

  /** The size of the longest row that the raw engine can store. */
  get maxValueBytes(): number {
    return this.#engine.supports.limits.maxValueBytes
  }

  /**
   * Applies committed entries, skipping increments that were planned on outdated state. Readers see the changes and the
   * applied index only after both are written.
   */
  async onApply({ entries, membership }: ApplyRequest): Promise<readonly MetaResult[]> {
    const batch = new RawWriteBatch()
    const acceptedIncrements: MetaIncrement[] = []
    let lastIncrementIndex = this.#lastIncrementIndex
    const results = entries.map((entry): MetaResult => {
      const increment = incrementOf(entry)
      if (increment === undefined) return 'nothing'
      const isFresh = Number(increment.baseIndex) === lastIncrementIndex && Number(increment.term) === entry.term
      if (!isFresh) return 'stale'
      lastIncrementIndex = entry.index
      acceptedIncrements.push(increment)
      for (const row of increment.changes) {
        const { table, change } = row
        const storedKey = metaKey(table, Number(row.key))
        if (change.case === 'put') batch.put(storedKey, change.value, META_FAMILY)
        else batch.delete(storedKey, META_FAMILY)
      }
      return 'applied'
    })
    const lastEntry = entries.at(-1)
    if (lastEntry === undefined) return results
    const applied: AppliedState = { last: { index: lastEntry.index, term: lastEntry.term }, membership }
    batch.put(APPLIED_KEY, encodeApplied(applied, lastIncrementIndex), META_FAMILY)
    const stateUpdates = await this.#decodeChanges(acceptedIncrements.flatMap((increment) => increment.changes))
    await this.#engine.write(batch)
    for (const change of stateUpdates) change()
    this.#applied = applied
    this.#lastIncrementIndex = lastIncrementIndex
    return results
  }

  createSnapshot(): Promise<StateMachineSnapshot> {
    const engine = this.#engine
    const snapshot = engine.snapshot()
    return Promise.resolve({
      applied: this.#applied,
      read: () => engine.exportRange({ columnFamilies: [META_FAMILY], snapshot }),
      close: () => snapshot.close(),
    })
  }

  /** Replaces the metadata with a snapshot. It buffers all of it: metadata is small, and the stream can be read only once. */
  async restoreSnapshot(applied: AppliedState, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const chunks: Uint8Array[] = []
    for await (const chunk of bytes) chunks.push(chunk)
    await this.#engine.ingestRange(() => replay(chunks))
    await this.#load()
    this.#applied = applied
    await this.#engine.write(
      new RawWriteBatch().put(APPLIED_KEY, encodeApplied(applied, this.#lastIncrementIndex), META_FAMILY),
    )
  }

  /**
   * Decodes changed rows, and returns functions that apply them to the state. It yields to the event loop, because a
   * table of a thousand regions has two thousand rows.
   */
  async #decodeChanges(changes: MetaIncrement['changes']): Promise<ReadonlyArray<() => void>> {
    const stateUpdates: Array<() => void> = []
    const decode = (rowChange: MetaChange): void => {
      const { table: prefix, change } = rowChange
      const table = metaTables.find((candidate) => candidate.prefix === prefix)
      if (table === undefined) throw unknownTableError(prefix)
      const row = change.case === 'put' ? table.decode(change.value) : undefined
      stateUpdates.push(() => {
        if (row === undefined) this.state.delete(prefix, Number(rowChange.key))
        else this.state.put(prefix, Number(rowChange.key), row)
      })
    }
    await forEachInSlices(changes, this.#clock, decode, ROWS_PER_SLICE)
    return stateUpdates
  }

  async #load(): Promise<void> {
    this.state.clear()
    this.#applied = { last: { index: 0, term: 0 }, membership: NO_MEMBERS }
    this.#lastIncrementIndex = 0
    const appliedRecord = await this.#engine.get(APPLIED_KEY, { columnFamily: META_FAMILY })
    if (appliedRecord === undefined) return
    const { index, term, lastIncrementIndex, membership } = plainOf(fromBinary(AppliedMetaSchema, appliedRecord))
    this.#applied = { last: { index, term }, membership: fromStoredMembership(membership) }
    this.#lastIncrementIndex = lastIncrementIndex
    for await (const { key, value } of this.#engine.iterate({ columnFamily: META_FAMILY })) {
      const row = parseMetaKey(key)
      if (row !== undefined) this.state.put(row.table.prefix, row.key, row.table.decode(value))
    }
  }
}

function incrementOf(entry: Entry): MetaIncrement | undefined {
  if (entry.type !== 'command' || entry.data.length === 0) return undefined
  const increment = fromBinary(MetaIncrementSchema, entry.data)
  for (const { table } of increment.changes) {
    if (!metaTables.some(({ prefix }) => prefix === table)) throw unknownTableError(table)
  }
  return increment
}

/** Creates the error for a row that a newer version wrote. Skipping the row would make this coordinator diverge. */
function unknownTableError(prefix: string): SandboxError {
  return new SandboxError('INTERNAL', text('dataErrors.entryNewer', { what: prefix }), {
    advice: text('advice.sameProgram'),
    details: { prefix },
  })
}

function encodeApplied({ last, membership }: AppliedState, lastIncrementIndex: number): Uint8Array {
  return toBinary(
    AppliedMetaSchema,
    messageOf(AppliedMetaSchema, { ...last, lastIncrementIndex, membership: toStoredMembership(membership) }),
  )
}

async function* replay(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array, void, void> {
  for (const chunk of chunks) {
    yield chunk
    await Promise.resolve()
  }
}
