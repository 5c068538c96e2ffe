// The words about a store that the Stores screen and `store show` share.
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { formatBytes, formatCount } from '#base/strings/number-format'
import type { StoreRole } from '#database/model/store'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/text'

/** A store as a server: StoreServerMeta, and the figures of its machine. It has either `answer` or `error`. */
export interface StoreServer {
  readonly takenAtMs: number
  readonly storeId: number
  readonly role: StoreRole
  readonly serverAddress: string
  readonly raftAddress: string
  readonly hasCoordinators: boolean
  /** The age of the last heartbeat. It is undefined before the first one, and without coordinators. */
  readonly heartbeatAgeMs: number | undefined
  /** The path of the store's folder, if the answer comes from there. */
  readonly folder?: string | undefined
  readonly answer?: ServerAnswer
  readonly error?: SerializedSandboxError
}

/** A store's report about itself. Values that it has not reported are undefined. */
export interface ServerAnswer extends RecordCounts {
  readonly version: string | undefined
  readonly disk: Capacity | undefined
  readonly memory: Capacity | undefined
  readonly peakMemoryBytes: number | undefined
  /** The reason for which the store refuses writes, if it does. */
  readonly readOnlyReason: string | undefined
}

/** The numbers of a store's records of regions. */
export interface RecordCounts {
  readonly recordCount: number
  /** The number of regions that the store leads, or undefined for the folder of a stopped one. */
  readonly leaderCount: number | undefined
  /** The number of records that the coordinators lack, or undefined if that is unknown. */
  readonly unlistedCount?: number | undefined
}

interface Capacity {
  readonly totalBytes: number
  readonly freeBytes: number
}

interface ServerField {
  readonly label: Text
  readonly value: TextValue
  readonly isAddress?: boolean
  readonly isAlarm?: boolean
}

/** Lists the fields of a server in the order in which they are shown. */
export function serverFields(
  server: StoreServer,
  locale: string,
  formatAge: (ageMs: number) => string,
): readonly ServerField[] {
  const { storeId, serverAddress, raftAddress, hasCoordinators, heartbeatAgeMs, answer, folder } = server
  const { version, disk, memory, peakMemoryBytes, readOnlyReason } = answer ?? {}
  const unknown = text('storeView.unknown')
  const size = (bytes: number) => formatBytes(bytes, locale)
  const usage = (capacity: Capacity | undefined) =>
    capacity ? text('storeView.free', { free: size(capacity.freeBytes), total: size(capacity.totalBytes) }) : unknown
  const noHeartbeat = text(hasCoordinators ? 'storeView.noHeartbeat' : 'storeView.needsCoordinators')
  const identity = [
    { label: text('storeView.field.id'), value: String(storeId) },
    { label: text('storeView.field.address'), value: serverAddress || unknown, isAddress: true },
    { label: text('storeView.field.raftAddress'), value: raftAddress || unknown, isAddress: true },
  ]
  const heartbeat = {
    label: text('storeView.field.heartbeat'),
    value: heartbeatAgeMs === undefined ? noHeartbeat : formatAge(heartbeatAgeMs),
  }
  if (folder !== undefined)
    return [...identity, { label: text('storeView.field.folder'), value: folder, isAddress: true }]
  if (answer === undefined) return heartbeatAgeMs === undefined ? identity : [...identity, heartbeat]
  return [
    ...identity,
    { label: text('storeView.field.version'), value: version ?? unknown },
    { label: text('storeView.field.disk'), value: usage(disk) },
    { label: text('storeView.field.memory'), value: usage(memory) },
    { label: text('storeView.field.peakMemory'), value: peakMemoryBytes ? size(peakMemoryBytes) : unknown },
    heartbeat,
    ...(readOnlyReason === undefined
      ? []
      : [{ label: text('storeView.field.readOnly'), value: readOnlyReason, isAlarm: true }]),
  ]
}

/** Says how many records a store has, and how many of their regions it leads. */
export function describeRecords(
  { recordCount: count, leaderCount }: RecordCounts,
  store: string,
  locale: string,
): Text {
  if (count === 0) return text('storeView.noRecords', { store })
  if (leaderCount === undefined)
    return text('storeView.recordsInFolder', { store, number: formatCount(count, locale), count })
  return text('storeView.records', {
    store,
    number: formatCount(count, locale),
    leads: formatCount(leaderCount, locale),
    count,
  })
}

/** Says how many of a store's records the coordinators lack. */
export function describeUnlisted({ unlistedCount }: RecordCounts, locale: string): Text {
  if (unlistedCount === undefined) return text('storeView.notCompared')
  if (unlistedCount === 0) return text('storeView.allListed')
  return text('storeView.unlisted', { number: formatCount(unlistedCount, locale) })
}

/** Says how many commands a store remembers. */
export const describeCommands = (count: number, store: string, locale: string): Text =>
  count === 0
    ? text('storeView.noCommands', { store })
    : text('storeView.commands', { store, number: formatCount(count, locale), count })
