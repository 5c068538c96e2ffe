import { toBinary, type DescMessage, type MessageShape } from '@bufbuild/protobuf'
import { compareBytes, keyAfter, noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Clock } from '#base/env/time/clock'
import { pluralize } from '#base/strings/pluralize'
import { maxKeyLengthOf } from '#database/engine/cluster-limits'
import type { ReadMode } from '#database/engine/engine-context'
import { formatEpoch } from '#database/model/epoch'
import { isEmptyRange, prefixRange, rangeContains, type KeyRange } from '#database/model/key-range'
import type { Replica, ReplicaStateName } from '#database/model/replica'
import { rawEngineLimits, type RawEngineLimits } from '#database/raw-engines/limits'
import { DEFAULT_MAX_MESSAGE_BYTES } from '#database/rpc/errors/call-errors'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { RegionEpoch as WireEpoch, RangeWithOptions } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { Context } from '#proto/dingodb/store_pb'
import type { StoreServerMeta } from '../meta/store-meta-manager'
import type { StoreReplicas } from '../meta/store-region-meta'
import { storeRegionInfo, type StoreLocations } from './region-hints'

/** The settings of a running store. Changes apply from the next request on. */
export interface ServiceSettings {
  /** The read mode, which ControlConfig sets as `read_mode`. By default, the engine's setting applies. */
  readMode: ReadMode | undefined
  /** The maximum number of reads, and of writes, in flight per region. Default 1,024. */
  maxPendingRequests: number
  /** The maximum size of the keys and values of one write. Default 64 MiB, the limit of a gRPC message. */
  maxWriteBytes: number
}

export const defaultServiceSettings: Readonly<ServiceSettings> = {
  readMode: undefined,
  maxPendingRequests: 1024,
  maxWriteBytes: 64 * 1024 * 1024,
}

/** The space for the expiry time and the flag that are appended to each stored value. */
const VALUE_SUFFIX_BYTES = 16

/** A check of requests, as shown in traces. */
export interface RequestCheck {
  /** The name of the function that makes the check. */
  readonly name: string
  /** The error numbers with which the check refuses a request. */
  readonly refusals: readonly Errno[]
  readonly question: string
}

const errnoByState: Readonly<Partial<Record<ReplicaStateName, Errno>>> = {
  NEW: Errno.EREGION_NEW,
  STANDBY: Errno.EREGION_STANDBY,
  DELETING: Errno.EREGION_DELETING,
  DELETED: Errno.EREGION_DELETED,
  MERGING: Errno.EREGION_MERGEING,
  ORPHAN: Errno.EREGION_ORPHAN,
  TOMBSTONE: Errno.EREGION_TOMBSTONE,
}

/** The checks of key requests in DingoDB's order. {@link rangeRequestChecks} has those for ranges. */
export const keyRequestChecks: readonly RequestCheck[] = [
  { name: 'requireRegion', refusals: [Errno.EREGION_NOT_FOUND], question: 'Does this store have the region?' },
  { name: 'enter', refusals: [Errno.EREQUEST_FULL], question: 'Has the region room for one more request?' },
  {
    name: 'checkEpoch',
    refusals: [Errno.EREGION_VERSION],
    question: 'Has the region been neither split nor merged since the client looked it up?',
  },
  {
    name: 'checkKey',
    refusals: [Errno.EKEY_EMPTY, Errno.EKEY_INVALID],
    question: 'Is there a key, and is it short enough to be stored?',
  },
  {
    name: 'checkNotNegative',
    refusals: [Errno.EILLEGAL_PARAMTETERS],
    question: 'Are the timestamp of a read and the time to live of a write 0 or more?',
  },
  { name: 'checkState', refusals: Object.values(errnoByState), question: 'Does the region serve in its state?' },
  { name: 'checkKeyInRange', refusals: [Errno.EKEY_OUT_OF_RANGE], question: 'Does the key belong to the region?' },
  { name: 'checkWritable', refusals: [Errno.ESYSTEM_CLUSTER_READ_ONLY], question: 'Does the cluster take new data?' },
]

const [regionCheck, capacityCheck, epochCheck, keyCheck, , stateCheck, keyInRangeCheck, writable] = keyRequestChecks

/** The checks of requests that change rows and locks of transactions. */
export const transactionRequestChecks: readonly RequestCheck[] = [
  regionCheck,
  capacityCheck,
  epochCheck,
  {
    name: 'checkTransaction',
    refusals: [Errno.EILLEGAL_PARAMTETERS],
    question: 'Are all timestamps and other fields valid?',
  },
  writable,
  keyCheck,
  stateCheck,
  keyInRangeCheck,
].filter((check) => check !== undefined)

/**
 * Returns this store's replica of the region that a request names.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND
 */
export function requireRegion(regions: StoreReplicas, context: Context | undefined, storeId: number): Replica {
  // An id too large for a number is simply not found.
  const regionId = Number(context?.regionId ?? 0n)
  const region = regions.find(regionId)
  if (region !== undefined) return region
  throw dingoError(Errno.EREGION_NOT_FOUND, text('dataErrors.noReplica', { region: String(context?.regionId ?? 0n) }), {
    advice: text('advice.lookUp'),
    details: { regionId, storeId },
  })
}

/**
 * Checks a request's epoch. Any conf_version that the region has had is valid, because DingoDB never raises it: clients
 * do not expect a request to fail because a replica has moved, and the SQL layer then returns rows twice.
 * @throws SandboxError DINGODB_ERROR EREGION_VERSION with the current region
 */
export function checkEpoch(region: Replica, asked: WireEpoch | undefined, locations: StoreLocations): void {
  const { confVersion, version } = region.epoch
  if (asked !== undefined && isValidEpoch(region, asked, locations.storeId)) return // @stage service.validate
  const given = formatEpoch(asked)
  const epoch = formatEpoch({ confVersion, version })
  throw dingoError(Errno.EREGION_VERSION, text('storeErrors.otherEpoch', { region: region.id, epoch, given }), {
    advice: text('advice.lookUp'),
    details: { regionId: region.id, confVersion, version },
    storeRegionInfo: storeRegionInfo(region, locations),
  })
}

function isValidEpoch({ epoch, leaderStoreId }: Replica, requestEpoch: WireEpoch, storeId: number): boolean {
  if (Number(requestEpoch.version) !== epoch.version || requestEpoch.confVersion < 1n) return false
  // A follower may not know the newest peers yet, and must still redirect the client.
  return requestEpoch.confVersion <= epoch.confVersion || leaderStoreId !== storeId
}

/**
 * Checks that a key is neither empty nor too long. A write must pass the cluster's `limits`.
 * @throws SandboxError DINGODB_ERROR EKEY_EMPTY, EKEY_INVALID
 */
export function checkKey(key: Uint8Array, limits: RawEngineLimits = rawEngineLimits): void {
  if (key.length === 0)
    throw dingoError(Errno.EKEY_EMPTY, text('requestErrors.emptyKey'), { advice: text('advice.oneByte') })
  const maxBytes = maxKeyLengthOf(limits)
  if (key.length <= maxBytes) return
  throw dingoError(
    Errno.EKEY_INVALID,
    text('storeErrors.longKey', { key: text.key(describeBytes(key)), bytes: key.length, most: maxBytes }),
    { details: { bytes: key.length, maxBytes } },
  )
}

/**
 * Checks that a value is short enough to be stored.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkValue(value: Uint8Array, limits: RawEngineLimits): void {
  const maxBytes = limits.maxValueBytes - VALUE_SUFFIX_BYTES
  if (value.length <= maxBytes) return
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeErrors.longValue', { bytes: value.length, most: maxBytes }), {
    details: { bytes: value.length, maxBytes },
  })
}

/**
 * Checks the total size of a write against its limit.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkWriteBytes(bytes: number, maxBytes: number): void {
  if (bytes <= maxBytes) return
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeErrors.longWrite', { bytes, most: maxBytes }), {
    details: { bytes, maxBytes },
  })
}

/**
 * Checks the size of a response before it is encoded: a small request can name the same large value thousands of times.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkAnswerBytes(pairs: ReadonlyArray<{ readonly value?: Uint8Array | undefined }>): void {
  const bytes = pairs.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
  if (bytes <= DEFAULT_MAX_MESSAGE_BYTES) return
  throw dingoError(
    Errno.EILLEGAL_PARAMTETERS,
    text('storeErrors.longAnswer', { bytes, most: DEFAULT_MAX_MESSAGE_BYTES }),
  )
}

/**
 * Checks that the request field named `fieldName` is 0 or more.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkNotNegative(value: bigint, fieldName: string): void {
  if (value >= 0n) return
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.negativeField', { fieldName, value: String(value) }))
}

/**
 * Checks that a region serves requests in its current state.
 * @throws SandboxError DINGODB_ERROR with the errno for that state
 */
export function checkState(region: Replica): void {
  const errno = errnoByState[region.state]
  if (errno === undefined) return
  const { state } = region
  throw dingoError(errno, text('storeErrors.state', { region: region.id, state }), {
    advice: text('advice.lookUp'),
    details: { regionId: region.id, state },
  })
}

/**
 * Checks that a key belongs to a region.
 * @throws SandboxError DINGODB_ERROR EKEY_OUT_OF_RANGE
 */
export function checkKeyInRange(region: Replica, key: Uint8Array): void {
  if (rangeContains(region.range, key)) return
  throw dingoError(
    Errno.EKEY_OUT_OF_RANGE,
    text('storeErrors.otherRange', { keys: text.key(key), region: region.id, range: keysText(region.range) }),
    { advice: text('advice.lookUp'), details: { regionId: region.id } },
  )
}

/**
 * Checks that the cluster is not read-only.
 * @throws SandboxError DINGODB_ERROR ESYSTEM_CLUSTER_READ_ONLY
 */
export function checkWritable({ isClusterReadOnly }: Pick<StoreServerMeta, 'isClusterReadOnly'>): void {
  if (!isClusterReadOnly) return
  throw dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, text('storeErrors.readOnly'))
}

/** Additional checks of ranges, made between those of epoch and state. */
export const rangeRequestChecks: readonly RequestCheck[] = [
  {
    name: 'checkRange',
    refusals: [Errno.EILLEGAL_PARAMTETERS, Errno.EKEY_INVALID, Errno.ERANGE_INVALID],
    question: 'Has the range two ends, the first before the second?',
  },
  {
    name: 'checkRangeInRegion',
    refusals: [Errno.EKEY_OUT_OF_RANGE],
    question: 'Is the range in the region, or does it reach beyond it by a prefix only?',
  },
]

/**
 * Converts a request's range to `[start, end)`. If `withStart` is false, all keys with the start as their prefix are
 * excluded; if `withEnd` is true, all keys with the end as their prefix are included.
 */
export function plainRangeOf(request: RangeWithOptions | undefined): KeyRange {
  const startKey = request?.range?.startKey ?? noBytes
  const endKey = request?.range?.endKey ?? noBytes
  return {
    start: request?.withStart === false ? keyBehindPrefix(startKey) : startKey,
    end: request?.withEnd === true ? keyBehindPrefix(endKey) : endKey,
  }
}

/** Returns the first key after all keys with a prefix. A prefix of only 0xff bytes has none, and gives its own successor. */
function keyBehindPrefix(prefix: Uint8Array): Uint8Array {
  if (prefix.length === 0) return prefix
  return prefixRange(prefix).end ?? keyAfter(prefix)
}

/**
 * Checks both ends of a range. For an empty or inverted range it returns false instead of throwing, as in DingoDB.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, EKEY_INVALID
 */
export function checkRange(range: KeyRange, limits?: RawEngineLimits): boolean {
  if (range.start.length === 0 || range.end.length === 0) {
    throw dingoError(
      Errno.EILLEGAL_PARAMTETERS,
      text('storeRequests.openRange', { range: text.key(describeRange(range)) }),
    )
  }
  checkKey(range.start, limits)
  checkKey(range.end, limits)
  return !isEmptyRange(range)
}

/**
 * Checks that a range is in a region. Compares only as many bytes as the shorter end has, like DingoDB
 * (service_helper.cc, ValidateRangeInRange), so that a client can ask each region for all keys with a short prefix.
 *
 * @throws SandboxError DINGODB_ERROR EKEY_OUT_OF_RANGE
 */
export function checkRangeInRegion(region: Replica, range: KeyRange): void {
  if (startsInside(range.start, region.range.start) && endsInside(range.end, region.range.end)) return
  throw dingoError(
    Errno.EKEY_OUT_OF_RANGE,
    text('storeErrors.otherRange', {
      keys: keysText(range),
      region: region.id,
      range: keysText(region.range),
    }),
    { advice: text('advice.lookUp'), details: { regionId: region.id } },
  )
}

function startsInside(start: Uint8Array, regionStart: Uint8Array): boolean {
  const length = Math.min(start.length, regionStart.length)
  return compareBytes(start.subarray(0, length), regionStart.subarray(0, length)) >= 0
}

/** Whether a range ends within the region. The longer end is truncated, and then covers all keys with that prefix. */
function endsInside(end: Uint8Array, regionEnd: Uint8Array): boolean {
  const { length } = regionEnd
  if (end.length > length) return compareBytes(endOfPrefix(end.subarray(0, length)), regionEnd) <= 0
  if (end.length < length) return compareBytes(end, endOfPrefix(regionEnd.subarray(0, end.length))) <= 0
  return compareBytes(end, regionEnd) <= 0
}

/** Returns the end of a prefix's range, padded to the prefix's length, or the prefix itself if there is no end. */
function endOfPrefix(prefix: Uint8Array): Uint8Array {
  const end = new Uint8Array(prefix.length)
  end.set(prefixRange(prefix).end ?? prefix)
  return end
}

/**
 * Converts a time to live to the wall time of expiry; undefined for 0, which means never.
 *
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if it is too large
 */
export function expiresAtMs(clock: Clock, ttlMs: bigint): number | undefined {
  if (ttlMs === 0n) return undefined
  const expiry = clock.wallTimeMs() + Number(ttlMs)
  if (Number.isSafeInteger(expiry)) return expiry
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.ttlTooLarge', { ttlMs: String(ttlMs) }))
}

/** Formats a range for an error message. The UI recognises keys in this form, and shows table and row names instead. */
const keysText = ({ start, end }: KeyRange) => text('storeErrors.range', { start: text.key(start), end: text.key(end) })

const MAX_SHOWN_BYTES = 64

/** Formats bytes in hexadecimal for messages; long ones are truncated. */
export function describeBytes(bytes: Uint8Array): string {
  if (bytes.length === 0) return '(empty)'
  const hex = bytesToHex(bytes.subarray(0, MAX_SHOWN_BYTES))
  const omittedBytes = bytes.length - MAX_SHOWN_BYTES
  return omittedBytes > 0 ? `${hex}… (${pluralize(omittedBytes, 'byte')} more)` : hex
}

export function describeRange(range: KeyRange): string {
  return `[${describeBytes(range.start)}, ${describeBytes(range.end)})`
}

/** Converts a timestamp of the protocol, where 0 means the newest version. */
export const readTimestampOf = (ts: bigint): bigint | undefined => (ts === 0n ? undefined : ts)

/**
 * Refuses a scan whose rows the store should filter or aggregate. An empty message asks for neither.
 * @throws SandboxError DINGODB_ERROR ENOT_SUPPORT
 */
export function checkNoCoprocessor<Desc extends DescMessage>(
  schema: Desc,
  coprocessor: MessageShape<Desc> | undefined,
): void {
  if (coprocessor === undefined || toBinary(schema, coprocessor).length === 0) return
  throw dingoError(Errno.ENOT_SUPPORT, text('storeRequests.coprocessor'))
}

/** Returns the timestamp of a scan, and the wall time in ms at which it judges expiry. Either is undefined for now. */
export const scanMomentOf = ({
  ts = 0n,
  context,
}: {
  readonly ts?: bigint
  readonly context?: Context | undefined
}) => ({
  ts: readTimestampOf(ts),
  atMs: Number(context?.sandbox ?? 0n) || undefined,
})
