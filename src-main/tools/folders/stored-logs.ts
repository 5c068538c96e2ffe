// Reads the Raft logs, terms and votes in the folder of a node. No entry is ever applied. The files are opened at the
// first question, because rows and records need none of them.

import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import { getOrInsert, maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { describeEntry, type EntryMessage } from '#database/cluster/node/inspection/raft-inspection'
import { rangesOverlap, type KeyRange } from '#database/model/key-range'
import { nodeOfMember } from '#database/model/member-id'
import { decodeRecordHeader, isPayloadIntact, payloadOf, RecordType } from '#database/raft/log/log-record'
import { replayLog } from '#database/raft/log/log-recovery'
import type { ReplicaLogState } from '#database/raft/log/replica-log-state'
import { segmentName } from '#database/raft/log/segment'
import { damageOf, StoredDatabase, type FileDamage } from '#database/raw-engines/native-files/stored-database'
import { text } from '#locales/tools/text'
import { EntryKind } from '#proto/sandbox/inspection_pb'
import type { FrozenDirectory } from './frozen-directory'

/** The Raft state of one replica in a folder. */
export interface StoredLog {
  readonly term: number
  /** The store that got the vote in this term: its id, or in DingoDB its Raft address. */
  readonly vote: number | string | undefined
  readonly firstIndex: number
  readonly lastIndex: number
  /** A lower limit of the commit index. DingoDB saves none. */
  readonly committedIndex: number
  /** Yields the entries from an index on, each with all its data and its bytes on disk. @throws SandboxError for damage */
  entries(fromIndex: number): AsyncIterable<EntryMessage & { readonly data: Uint8Array; readonly record: Uint8Array }>
}

/** Damage in Raft's files. */
export interface LogDamage extends Pick<FileDamage, 'reason' | 'kind'> {
  /** Whether the log of a region is affected. It is undefined if the damage belongs to no region that is known. */
  readonly affects?: (regionId: number) => boolean
}

/** The Raft files of a node. Their methods throw the errors of `FrozenDirectory.read`. */
export interface StoredLogs {
  /** Returns the log of a region, or undefined if the folder has none, or damage hides it. */
  logOf(region: { readonly id: number; readonly name: string }): Promise<StoredLog | undefined>
  /** Whether the folder has Raft's files at all. */
  arePresent(): Promise<boolean>
  /** Checks all files. `onRead` gets each number of bytes, and can throw to stop. */
  verify(onRead: (bytes: number) => void): Promise<readonly LogDamage[]>
}

/** The logs of a node of this program, in its segment files. */
export class OwnLogs implements StoredLogs {
  readonly #directory: FrozenDirectory | undefined
  #replayed: Promise<ReadonlyMap<number, ReplicaLogState> | SandboxError> | undefined

  constructor(directory: FrozenDirectory | undefined) {
    this.#directory = directory
  }

  async logOf({ id }: { readonly id: number }): Promise<StoredLog | undefined> {
    const replicas = await this.#replay()
    const replica = replicas instanceof SandboxError ? undefined : replicas.get(id)
    const directory = this.#directory
    if (replica === undefined || directory === undefined) return undefined
    const { positions, hardState } = replica
    return {
      term: hardState.term,
      vote: nodeOfMember(hardState.vote) || undefined,
      firstIndex: positions.mark.index + 1,
      lastIndex: positions.lastIndex,
      committedIndex: hardState.commit,
      async *entries(fromIndex) {
        for (let index = fromIndex; index <= positions.lastIndex; index += 1) {
          const { segment: sequence, offset, length, term } = positions.position(index)
          const segment = segmentName(sequence)
          const record = await directory.read(segment, offset, length)
          const header = decodeRecordHeader(record, 0, sequence)
          if (header === undefined || !isPayloadIntact(record, 0, header))
            throw new SandboxError('RAFT_LOG_DAMAGED', text('dataErrors.fileDamaged', { path: segment, offset }))
          const type = header.type === RecordType.entryMembership ? 'membership' : 'command'
          const data = payloadOf(record, 0, header)
          yield { ...describeEntry({ index, term, type, data }, 0), data, segment, offset, recordBytes: length, record }
        }
      },
    }
  }

  arePresent(): Promise<boolean> {
    return Promise.resolve(this.#directory !== undefined)
  }

  async verify(): Promise<readonly LogDamage[]> {
    const replicas = await this.#replay()
    if (!(replicas instanceof SandboxError)) return []
    const { path, offset = 0 } = replicas.details
    return [{ kind: 'writes', reason: text('dataErrors.fileDamaged', { path: String(path), offset: Number(offset) }) }]
  }

  #replay(): Promise<ReadonlyMap<number, ReplicaLogState> | SandboxError> {
    const directory = this.#directory
    if (directory === undefined) return Promise.resolve(new Map())
    const readFile = (name: string) => directory.read(name, 0, Infinity)
    return (this.#replayed ??= replayLog(directory.path, [...directory.sizes.keys()], readFile).then(
      ({ replicas }) => new Map(Array.from(replicas.values(), (replica) => [replica.regionId, replica])),
      (thrown: unknown) => {
        if (SandboxError.is(thrown, 'RAFT_LOG_DAMAGED')) return thrown
        throw thrown
      },
    ))
  }
}

/** The length of the type (u32) and the term (u64) that end an entry of DingoDB (log/rocks_log_storage.cc). */
const ENTRY_SUFFIX_BYTES = 12
const DingoEntryType = { empty: 1, command: 2, configuration: 3 }

/** Returns the key of an entry: `D`, the region and the index. */
function entryKey(regionId: number, index: number): Uint8Array {
  const key = Buffer.alloc(17, 'D')
  key.writeBigUInt64BE(BigInt(regionId), 1)
  key.writeBigUInt64BE(BigInt(index), 9)
  return key
}

const entriesOf = (regionId: number, fromIndex = 0): KeyRange => ({
  start: entryKey(regionId, fromIndex),
  end: entryKey(regionId + 1, 0),
})

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
const indexOf = (key: Uint8Array): number => (key.length < 17 ? 0 : Number(viewOf(key).getBigUint64(9)))

/** The logs of a node of DingoDB: entries in a RocksDB, terms and votes in a LevelDB, and a folder of snapshots. */
export class DingoLogs implements StoredLogs {
  readonly #directory: FrozenDirectory | undefined
  readonly #databases = new Map<string, Promise<StoredDatabase | undefined>>()

  constructor(directory: FrozenDirectory | undefined) {
    this.#directory = directory
  }

  async logOf({ id, name }: { readonly id: number; readonly name: string }): Promise<StoredLog | undefined> {
    const log = await this.#open('log')
    const meta = await this.#open('meta')
    const hasLostWrites = [log, meta].some((database) => database?.logDamage.some(({ kind }) => kind === 'writes'))
    if (log === undefined || hasLostWrites) return undefined
    const indexAtEnd = async (isReverse: boolean) => {
      for await (const [pair] of log.scan('default', entriesOf(id), { isReverse })) return pair && indexOf(pair.key)
      return undefined
    }
    try {
      const hardState = await meta?.get('default', new TextEncoder().encode(`${name}_0`))
      // The record `M` of a region is never updated, so both ends come from the entries.
      const lastIndex = (await indexAtEnd(true)) ?? (await this.#snapshotIndex(id))
      return {
        ...readHardState(hardState),
        firstIndex: (await indexAtEnd(false)) ?? lastIndex + 1,
        lastIndex,
        committedIndex: 0,
        async *entries(fromIndex) {
          for await (const page of log.scan('default', entriesOf(id, fromIndex)))
            for (const { key, value } of page) yield describeDingoEntry(indexOf(key), value)
        },
      }
    } catch (thrown) {
      if (damageOf(thrown) === undefined) throw thrown
      return undefined
    }
  }

  async arePresent(): Promise<boolean> {
    return (await this.#open('log')) !== undefined && (await this.#open('meta')) !== undefined
  }

  async verify(onRead: (bytes: number) => void): Promise<readonly LogDamage[]> {
    const found: LogDamage[] = []
    for (const name of ['log', 'meta']) {
      const database = await this.#open(name)
      for (const { kind, reason, lost } of [
        ...(database?.logDamage ?? []),
        ...((await database?.verify(onRead)) ?? []),
      ]) {
        const affects = (regionId: number) => lost !== undefined && rangesOverlap(lost.range, entriesOf(regionId))
        found.push({ kind, reason, ...(name === 'log' && { affects }) })
      }
    }
    return found
  }

  #open(name: string): Promise<StoredDatabase | undefined> {
    const open = async () => {
      const directory = await this.#directory?.below(name)
      return directory && StoredDatabase.isIn(directory) ? StoredDatabase.open(directory) : undefined
    }
    return getOrInsert(this.#databases, name, open)
  }

  /** Returns the index of a region's last snapshot, which is in the name of its folder, or 0. */
  async #snapshotIndex(regionId: number): Promise<number> {
    const names = (await this.#directory?.below(`snapshot/${regionId}`))?.directoryNames ?? []
    return maxOf(
      names.map((name) => Number(/^snapshot_(\d{20})$/.exec(name)?.[1] ?? 0)),
      0,
    )
  }
}

/** Decodes braft's StablePBMeta: the term, and the vote as `host:port:0:0`. An unreadable one has neither. */
function readHardState(bytes: Uint8Array = new Uint8Array()): Pick<StoredLog, 'term' | 'vote'> {
  const state: { term: number; vote: string | undefined } = { term: 0, vote: undefined }
  try {
    for (const reader = new BinaryReader(bytes); reader.pos < reader.len;) {
      const [field, type] = reader.tag()
      if (field === 1 && type === WireType.Varint) state.term = Number(reader.int64())
      else if (field === 2 && type === WireType.LengthDelimited) state.vote = reader.string()
      else reader.skip(type, field)
    }
    return state
  } catch {
    return { term: 0, vote: undefined }
  }
}

function describeDingoEntry(index: number, record: Uint8Array) {
  const end = record.length - ENTRY_SUFFIX_BYTES
  if (end < 0) throw new SandboxError('RAFT_LOG_DAMAGED', text('dataErrors.entryDamaged', { reason: String(index) }))
  const type = viewOf(record).getUint32(end, true)
  const term = Number(viewOf(record).getBigUint64(end + 4, true))
  const data = record.subarray(0, end)
  const otherKind = type === DingoEntryType.configuration ? EntryKind.CONF_CHANGE : EntryKind.EMPTY
  const summary =
    type === DingoEntryType.command
      ? describeEntry({ index, term, type: 'command', data }, 0)
      : { index, term, kind: otherKind, dataBytes: data.length }
  return { ...summary, data, segment: 'raft/log', recordBytes: record.length, record }
}
