// A replica must apply every committed entry, and stops if its raw engine refuses a key or value. So requests are checked
// before they are proposed, against the lowest limits of all stores: a region can move to any of them.
import type { Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { minLimits, rawEngineLimits, type RawEngineLimits } from '#database/raw-engines/limits'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { TIMESTAMP_BYTES } from './mvcc/version-codec'

/** The size of the groups in which a key is encoded. A marker follows each group, and the last one is never full. */
const KEY_GROUP_BYTES = 8
/** A table repeats its name and index parameter in each of up to 1,024 regions, and all regions must fit into one response. */
const MAX_NAME_BYTES = 4_096
const MAX_INDEX_PARAMETER_BYTES = 32_768
/** The lowest limits that one store can impose on the others. Lower ones would refuse ordinary rows and tables. */
const MIN_LIMITS = { maxKeyBytes: 64, maxValueBytes: 1_024 }

/**
 * Returns the limits that the raw engines of these stores meet. One that is offline counts only if it `sharesRegions`.
 * Otherwise a single forged heartbeat could stop all writes for good.
 */
export const limitsOfStores = (
  stores: readonly Store[],
  sharesRegions?: (storeId: number) => boolean,
): RawEngineLimits =>
  stores
    .flatMap(({ id, state, limits }) =>
      limits && (state === 'STORE_NORMAL' || sharesRegions?.(id) === true) ? limits : [],
    )
    .filter(
      ({ maxKeyBytes, maxValueBytes }) =>
        maxKeyBytes >= MIN_LIMITS.maxKeyBytes && maxValueBytes >= MIN_LIMITS.maxValueBytes,
    )
    .reduce(minLimits, rawEngineLimits)

/** Returns the length of the longest key that a request may have. One byte is left for the bound after the stored key. */
export const maxKeyLengthOf = ({ maxKeyBytes }: RawEngineLimits): number =>
  Math.floor((maxKeyBytes - TIMESTAMP_BYTES - 1) / (KEY_GROUP_BYTES + 1)) * KEY_GROUP_BYTES - 1

/** Records hold several fields of a region several times, and must still fit after any split or merge. */
const maxFieldBytesOf = ({ maxValueBytes }: RawEngineLimits): number => Math.floor(maxValueBytes / 16)

/**
 * Checks that a key is short enough to be the start or end of a region.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkBoundary({ length: bytes }: Uint8Array, limits: RawEngineLimits): void {
  const most = Math.min(maxKeyLengthOf(limits), maxFieldBytesOf(limits))
  if (bytes > most) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.longBoundary', { bytes, most }))
}

/**
 * Checks the length of the name of a region or schema.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkName(name: string, limits: RawEngineLimits): void {
  const bytes = new TextEncoder().encode(name).length
  const most = Math.min(MAX_NAME_BYTES, maxFieldBytesOf(limits))
  if (bytes > most) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.longName', { count: bytes - most }))
}

/**
 * Checks that the records of a new region can be stored.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkRegionSize({ range, name, indexParameter }: Region, limits: RawEngineLimits): void {
  checkBoundary(range.start, limits)
  checkBoundary(range.end, limits)
  checkName(name, limits)
  const bytes = indexParameter?.length ?? 0
  const most = Math.min(MAX_INDEX_PARAMETER_BYTES, maxFieldBytesOf(limits))
  if (bytes > most) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.longIndex', { bytes, most }))
}
