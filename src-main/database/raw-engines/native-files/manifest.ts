// A MANIFEST is a log of edits, each of which adds or removes table files and column families. The tags of their fields
// are in db/version_edit.cc of LevelDB, and in db/version_edit.h of RocksDB.

import { BinaryReader } from '@bufbuild/protobuf/wire'
import { keyAfter } from '#base/bytes/bytes'
import { minOf } from '#base/collections'
import type { KeyRange } from '#database/model/key-range'
import { EntryType, splitInternalKey } from './table-file'

const Tag = {
  comparator: 1,
  logNumber: 2,
  nextFile: 3,
  lastSequence: 4,
  compactPointer: 5,
  deletedFile: 6,
  levelFile: 7,
  previousLog: 9,
  minLogToKeep: 10,
  rocksFile: 103,
  family: 200,
  addedFamily: 201,
  droppedFamily: 202,
  maxFamily: 203,
  atomicGroup: 300,
}
/** A tag with this bit has a length, and a reader may skip its field. */
const SKIPPABLE_BIT = 1 << 13
/** The tag that ends the optional fields of a new file. */
const END_OF_FILE_FIELDS = 1

/** A table file that is in use. */
export interface ListedTable {
  readonly number: number
  readonly familyId: number
  /** The size of the file in bytes. */
  readonly size: number
  /** The range of its keys and of its range deletions. */
  readonly range: KeyRange
  /** The lowest and the highest sequence number in the file; 0 in LevelDB, which does not record them. */
  readonly minSequence?: number
  readonly maxSequence: number
}

/** The state of a database after the edits of its MANIFEST. */
export class Manifest {
  /** The table files, by their numbers. */
  readonly tables = new Map<number, ListedTable>()
  /** The ids of the column families, by their names. LevelDB has only `default`. */
  readonly familyIds = new Map([['default', 0]])
  /** For each family's id, the number of the first write-ahead log that has writes which are in no table. */
  readonly firstLogs = new Map([[0, 0]])
  /** The highest sequence number that an edit has recorded. */
  lastSequence = 0
  /** The value of {@link lastSequence} when the logs before {@link firstNeededLog} became obsolete. */
  sequenceBeforeLogs = 0
  /** The sequence numbers that a table had for itself. An ingested file takes one, which is then in no log. */
  readonly tableSequences = new Set<number>()
  /** The number of the oldest log that RocksDB needs. */
  minLogToKeep = 0
  comparator = 'leveldb.BytewiseComparator'

  /** The number of the oldest log that can have writes which are in no table. */
  get firstNeededLog(): number {
    return Math.max(this.minLogToKeep, minOf(this.firstLogs.values()))
  }

  /** Applies the next edit. @throws Error if it has an unknown field, such as that of a blob file, or is malformed */
  apply(edit: Uint8Array): void {
    const { firstNeededLog } = this
    const reader = new BinaryReader(edit)
    const readNumber = () => Number(reader.uint64())
    const readText = () => new TextDecoder().decode(reader.bytes())
    const added: Array<Omit<ListedTable, 'familyId'>> = []
    const changes: { familyId: number; name?: string; firstLog?: number; isDropped?: true } = { familyId: 0 }
    while (reader.pos < reader.len) {
      const tag = reader.uint32()
      if (tag === Tag.comparator) this.comparator = readText()
      else if (tag === Tag.logNumber) changes.firstLog = readNumber()
      else if (tag === Tag.lastSequence) this.lastSequence = Math.max(this.lastSequence, readNumber())
      else if (tag === Tag.minLogToKeep) this.minLogToKeep = Math.max(this.minLogToKeep, readNumber())
      else if (tag === Tag.family) changes.familyId = readNumber()
      else if (tag === Tag.addedFamily) changes.name = readText()
      else if (tag === Tag.droppedFamily) changes.isDropped = true
      else if (tag & SKIPPABLE_BIT) reader.bytes()
      else if (!Object.values(Tag).includes(tag)) throw new Error(`unknown tag ${tag}`)
      else {
        // Each of the other fields begins with a number that does not matter here, such as a level.
        readNumber()
        if (tag === Tag.compactPointer) reader.bytes()
        if (tag === Tag.deletedFile) this.tables.delete(readNumber())
        if (tag === Tag.levelFile || tag === Tag.rocksFile) added.push(readNewFile(reader, tag === Tag.rocksFile))
      }
    }
    const { familyId, name, firstLog = 0, isDropped } = changes
    for (const table of added) {
      this.tables.set(table.number, { ...table, familyId })
      if (table.minSequence === table.maxSequence) this.tableSequences.add(table.maxSequence)
    }
    if (name !== undefined) this.familyIds.set(name, familyId)
    this.firstLogs.set(familyId, Math.max(this.firstLogs.get(familyId) ?? 0, firstLog))
    // A recovery gives up its logs first, and records the tables that it has made of them afterwards.
    if (this.firstNeededLog !== firstNeededLog || changes.firstLog === firstNeededLog)
      this.sequenceBeforeLogs = this.lastSequence
    if (isDropped === undefined) return
    this.firstLogs.delete(familyId)
    for (const [familyName, id] of this.familyIds) if (id === familyId) this.familyIds.delete(familyName)
    for (const table of this.tables.values()) if (table.familyId === familyId) this.tables.delete(table.number)
  }
}

function readNewFile(reader: BinaryReader, isOfRocks: boolean): Omit<ListedTable, 'familyId'> {
  const number = Number(reader.uint64())
  const size = Number(reader.uint64())
  const first = splitInternalKey(reader.bytes())
  const last = splitInternalKey(reader.bytes())
  // A range deletion gives the file its own end, which it does not include.
  const endsWithDeletion = last.type === EntryType.rangeDeletion && last.sequence > Number.MAX_SAFE_INTEGER
  const range = { start: first.key, end: endsWithDeletion ? last.key : keyAfter(last.key) }
  if (!isOfRocks) return { number, size, range, maxSequence: 0 }
  const minSequence = Number(reader.uint64())
  const maxSequence = Number(reader.uint64())
  while (reader.uint32() !== END_OF_FILE_FIELDS) reader.bytes()
  return { number, size, range, minSequence, maxSequence }
}
