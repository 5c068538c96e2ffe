// Checks the answer of an engine's `describeFiles`, and gives it the shape in which RocksDB describes itself.

import { compareBytes, copyBytes, noBytes } from '#base/bytes/bytes'
import { groupBy, omitUndefined } from '#base/collections'
import { text } from '#locales/database/text'
import { engineMalfunction } from '../native-errors'
import type { RocksColumnFamilyInspection, RocksInspection, SstFile } from '../raw-engine-properties'
import type { EnginePart, MemtablePart, TablePart } from './storage-engine'

const MAX_PARTS = 10_000
/** The maximum size of all names and keys of an answer. */
const MAX_ANSWER_BYTES = 2 * 1024 * 1024
const MAX_NAME_CHARACTERS = 200
const MAX_LEVEL = 99
/** Stands for the end of a shared file that reaches into a later column family. It sorts after the keys of a store. */
const AFTER_ALL_KEYS = new Uint8Array(16).fill(0xff)

type Rule = readonly [expected: string, holds: (value: unknown) => boolean]

const count: Rule = ['a whole number from 0', (value) => Number.isSafeInteger(value) && (value as number) >= 0]
const level: Rule = [`a whole number from 0 to ${MAX_LEVEL}`, (value) => count[1](value) && Number(value) <= MAX_LEVEL]
const key: Rule = ['a Uint8Array', (value) => value instanceof Uint8Array]
const name: Rule = [
  `a text of 1 to ${MAX_NAME_CHARACTERS} characters`,
  (value) => typeof value === 'string' && value !== '' && value.length <= MAX_NAME_CHARACTERS,
]
const optional = ([expected, holds]: Rule): Rule => [expected, (value) => value === undefined || holds(value)]

const rulesByKind = new Map<unknown, Readonly<Record<string, Rule>>>([
  [
    'memtable',
    { columnFamily: optional(name), bytes: count, entries: optional(count), capacityBytes: optional(count) },
  ],
  ['log', { name, bytes: count }],
  ['table', { columnFamily: optional(name), name, level, bytes: count, smallestKey: key, largestKey: key }],
])

const wrongAnswer = (reason: string) => engineMalfunction(text('engineErrors.wrongFiles', { reason }))

/**
 * Converts the answer of `describeFiles` to the state of each column family.
 * @throws SandboxError ENGINE_IO if the answer is malformed, contradicts itself or is too large
 */
export function inspectionOfParts(answer: unknown, columnFamilies: readonly string[]): RocksInspection {
  const parts = checkParts(answer, columnFamilies)
  const logs = parts.filter((part) => part.kind === 'log').map(({ name, bytes }) => ({ name, bytes }))
  const memtables = parts.filter((part) => part.kind === 'memtable')
  const tables = parts.filter((part) => part.kind === 'table')
  return {
    columnFamilies: columnFamilies.map((family) => inspectFamily(family, memtables, tables)),
    writeAheadLog: { files: logs, bytes: totalBytes(logs) },
  }
}

function checkParts(answer: unknown, columnFamilies: readonly string[]): readonly EnginePart[] {
  if (!Array.isArray(answer)) throw wrongAnswer('it is not an array')
  if (answer.length > MAX_PARTS) throw wrongAnswer(`it has ${answer.length} parts, but at most ${MAX_PARTS} are shown`)
  let answerBytes = 0
  for (const [at, part] of (answer as Array<Readonly<Record<string, unknown>> | undefined>).entries()) {
    const rules = rulesByKind.get(part?.['kind'])
    if (part === undefined || rules === undefined) throw wrongAnswer(`[${at}].kind must be memtable, log or table`)
    for (const [field, [expected, holds]] of Object.entries(rules)) {
      const value = part[field]
      if (!holds(value)) throw wrongAnswer(`[${at}].${field} must be ${expected}`)
      if (typeof value === 'string' || value instanceof Uint8Array) answerBytes += value.length
    }
    const family = 'columnFamily' in rules ? (part['columnFamily'] as string | undefined) : undefined
    if (family !== undefined && !columnFamilies.includes(family))
      throw wrongAnswer(`[${at}].columnFamily is ${family}, which was not opened`)
  }
  if (answerBytes > MAX_ANSWER_BYTES) throw wrongAnswer(`its names and keys have more than ${MAX_ANSWER_BYTES} bytes`)
  return answer as readonly EnginePart[]
}

function inspectFamily(
  family: string,
  allMemtables: readonly MemtablePart[],
  tables: readonly TablePart[],
): RocksColumnFamilyInspection {
  const memtables = allMemtables.filter(({ columnFamily = family }) => columnFamily === family)
  const [active, ...immutable] = memtables
  const files = tables.flatMap((table, at) => fileInFamily(family, table, tables.length - at) ?? [])
  checkFiles(files)
  const levels = [...groupBy(files, (file) => file.level)].sort(([left], [right]) => left - right)
  return {
    name: family,
    levels: levels.map(([level, inLevel]) => ({ level, files: inLevel.length, bytes: totalBytes(inLevel) })),
    files,
    memtables: omitUndefined({
      activeBytes: active?.bytes,
      activeEntries: active?.entries,
      capacityBytes: active?.capacityBytes,
      unflushedBytes: active && totalBytes(memtables),
      immutableCount: active && immutable.length,
    }),
    blockCache: {},
    compaction: {},
  }
}

/** Returns a table as a file of the column family, or undefined if it has none of that family's keys. */
function fileInFamily(family: string, table: TablePart, number: number): SstFile | undefined {
  const { name, level, bytes, columnFamily, smallestKey, largestKey } = table
  if (compareBytes(smallestKey, largestKey) > 0) throw wrongAnswer(`the smallestKey of ${name} is above its largestKey`)
  const file = { name, number, level, bytes }
  if (columnFamily !== undefined) {
    if (columnFamily !== family) return undefined
    return { ...file, smallestKey: copyBytes(smallestKey), largestKey: copyBytes(largestKey) }
  }
  const start = new TextEncoder().encode(`${family}\0`)
  const end = new TextEncoder().encode(`${family}\x01`)
  const familyOf = (storedKey: Uint8Array) => {
    // Compactions and deleted ranges can end a file at a bound that is no key, such as `end`.
    const length = storedKey.findIndex((byte) => byte <= 1)
    if (length > 0) return new TextDecoder().decode(storedKey.subarray(0, Math.min(length, MAX_NAME_CHARACTERS)))
    throw wrongAnswer(`${name} has no columnFamily, so its keys must begin with a family's name and a zero byte`)
  }
  const firstFamily = familyOf(smallestKey)
  const lastFamily = familyOf(largestKey)
  if (compareBytes(largestKey, start) < 0 || compareBytes(smallestKey, end) >= 0) return undefined
  const beginsEarlier = compareBytes(smallestKey, start) < 0
  const endsLater = compareBytes(largestKey, end) >= 0
  return {
    ...file,
    smallestKey: beginsEarlier ? noBytes : copyBytes(smallestKey.subarray(start.length)),
    largestKey: endsLater ? AFTER_ALL_KEYS : copyBytes(largestKey.subarray(start.length)),
    ...(beginsEarlier && { firstFamily }),
    ...(endsLater && { lastFamily }),
  }
}

/** Throws if the picture would hide a file behind another one. */
function checkFiles(files: readonly SstFile[]): void {
  for (const [name, named] of groupBy(files, (file) => file.name))
    if (named.length > 1) throw wrongAnswer(`it lists ${name} twice`)
  const sorted = files.toSorted(
    (left, right) =>
      left.level - right.level ||
      compareBytes(left.smallestKey, right.smallestKey) ||
      compareBytes(left.largestKey, right.largestKey),
  )
  for (const [at, file] of sorted.entries()) {
    const previous = sorted[at - 1]
    if (file.level === 0 || previous?.level !== file.level) continue
    if (compareBytes(previous.largestKey, file.smallestKey) <= 0) continue
    throw wrongAnswer(
      `${previous.name} and ${file.name} overlap in level ${file.level}, which only those of level 0 may`,
    )
  }
}

const totalBytes = (parts: ReadonlyArray<{ readonly bytes: number }>): number =>
  parts.reduce((sum, { bytes }) => sum + bytes, 0)
