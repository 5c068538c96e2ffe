import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { EntryId } from '../core/model/entry'
import type { HardState } from '../core/model/storage'
import { LogPositions } from './log-positions'
import {
  decodeRecordHeader,
  readUint64,
  RECORD_HEADER_BYTES,
  recordBytes,
  RecordType,
  recordTypeName,
  type RecordHeader,
} from './log-record'
import { REPLICA_HEADER_BYTES, decodeReplicaHeader } from './segment'

/** The state of one replica in the store's log. */
export interface ReplicaLogState {
  /** The number that identifies the replica's records. A region that returns to the store gets a new one. */
  readonly number: number
  readonly regionId: number
  readonly positions: LogPositions
  hardState: HardState
  /** The segment with the latest `replica` record, or undefined before the first. The replica needs no earlier one. */
  recordedIn: number | undefined
  /** A counter that increases whenever entries are replaced. */
  replacements: number
}

const NO_HARD_STATE: HardState = { term: 0, vote: 0, commit: 0 }

/** Creates the state of a replica with an empty log. */
export const newReplicaLogState = (number: number, regionId: number): ReplicaLogState => ({
  number,
  regionId,
  positions: new LogPositions(),
  hardState: NO_HARD_STATE,
  recordedIn: undefined,
  replacements: 0,
})

const isEntry = (type: number): boolean => type === RecordType.entryNormal || type === RecordType.entryMembership

/** Rebuilds the state of each replica by applying the records of a store's log in order. */
export class LogReplay {
  /** The state of each replica, by its number in the log. */
  readonly replicas = new Map<number, ReplicaLogState>()
  /** The number for the next new replica, which is greater than all used so far. */
  nextNumber = 1
  /** The oldest segment that is still needed. Earlier ones may be missing. */
  firstNeeded = 1
  /** The replicas whose first record was in a removed segment. A later `replica` record must have their complete state. */
  readonly #incompleteReplicas = new Set<number>()

  /** The number of a replica without a complete state in the log, or undefined if there is none. */
  get incomplete(): number | undefined {
    return [...this.#incompleteReplicas][0]
  }

  /** Applies the next record. Returns a description of the problem if it does not fit the previous ones. */
  apply(header: RecordHeader, payload: Uint8Array, segment: number, offset: number): Text | undefined {
    const { type, identity, index, term } = header
    if (type === RecordType.segmentHeader || type === RecordType.trailer) return undefined
    if (type === RecordType.segmentsCut) {
      this.firstNeeded = index
      return undefined
    }
    this.nextNumber = Math.max(this.nextNumber, identity + 1)
    if (type === RecordType.replica) return this.#applyReplica(identity, payload, segment, offset)
    if (type === RecordType.removed) {
      this.replicas.delete(identity)
      this.#incompleteReplicas.delete(identity)
      return undefined
    }
    const replica = this.replicas.get(identity)
    if (replica === undefined) {
      this.#incompleteReplicas.add(identity)
      return undefined
    }
    if (isEntry(type)) return applyEntry(replica, header, segment, offset)
    switch (type) {
      case RecordType.hardState:
        return applyHardState(replica, { term, vote: readUint64(payload, 0), commit: index })
      case RecordType.prefixCut:
        return applyCompaction(replica, { index, term })
      default:
        return text('damageReasons.log.recordType', { type: recordTypeName(type) })
    }
  }

  #applyReplica(replicaNumber: number, payload: Uint8Array, segment: number, offset: number): Text | undefined {
    const header = decodeReplicaHeader(payload)
    if (header === undefined) return text('damageReasons.log.replicaState')
    const replica = this.replicas.get(replicaNumber) ?? newReplicaLogState(replicaNumber, header.regionId)
    if (replica.regionId !== header.regionId) return text('damageReasons.log.otherRegion', { region: replica.regionId })
    this.#incompleteReplicas.delete(replicaNumber)
    this.replicas.set(replicaNumber, replica)
    replica.recordedIn = segment
    replica.positions.reset(header.mark)
    for (let position = REPLICA_HEADER_BYTES; position < payload.length;) {
      const entry = decodeRecordHeader(payload, position, segment)
      if (entry === undefined || !isEntry(entry.type)) return text('damageReasons.log.replicaEntry')
      const problem = applyEntry(replica, entry, segment, offset + RECORD_HEADER_BYTES + position)
      if (problem !== undefined) return problem
      position += recordBytes(entry.payloadLength)
    }
    return applyHardState(replica, header.hardState)
  }
}

function applyEntry(
  { positions }: ReplicaLogState,
  { index, term, payloadLength }: RecordHeader,
  segment: number,
  offset: number,
): Text | undefined {
  if (index > positions.lastIndex + 1) return text('damageReasons.log.gap', { index, last: positions.lastIndex })
  if (index <= positions.mark.index) return text('damageReasons.log.covered', { mark: positions.mark.index, index })
  positions.truncate(index - 1)
  if (term < positions.term(index - 1)) return text('damageReasons.log.lowerTerm', { index })
  positions.push(term, segment, offset, recordBytes(payloadLength))
  return undefined
}

function applyHardState(replica: ReplicaLogState, hardState: HardState): Text | undefined {
  const { term, commit } = hardState
  if (term < replica.hardState.term) return text('damageReasons.log.termDecreases', { term })
  if (commit < replica.hardState.commit) return text('damageReasons.log.commitDecreases', { commit })
  if (commit > replica.positions.lastIndex) return text('damageReasons.log.committedMissing', { commit })
  replica.hardState = hardState
  return undefined
}

function applyCompaction({ positions }: ReplicaLogState, { index, term }: EntryId): Text | undefined {
  if (index <= positions.mark.index || index > positions.lastIndex)
    return text('damageReasons.log.noEntryToCompact', { index })
  if (positions.term(index) !== term) return text('damageReasons.log.otherTerm', { index, term })
  positions.compact({ index, term })
  return undefined
}
