import { compareBytes, noBytes, smallerKey } from '#base/bytes/bytes'
import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { isSameUserKey } from '#database/engine/mvcc/version-codec'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { Plain } from '#database/rpc/messages/plain'
import { Errno } from '#proto/dingodb/error_pb'
import {
  SkipReason,
  type ComputeChecksumRequest,
  type ComputeChecksumResponse,
  type ReplicaVersion,
  type RowDifference,
  type SkippedReplica,
  type VersionDigest,
} from '#proto/sandbox/consistency_pb'

type PageRequest = Pick<ComputeChecksumRequest, 'columnFamily' | 'startKey' | 'withVersions'>
type Page = ComputeChecksumResponse & { readonly storeId: number }

interface DifferingKey {
  readonly columnFamily: string
  readonly key: Uint8Array
  readonly replicas: ReadonlyArray<Plain<ReplicaVersion>>
}

/**
 * Compares the snapshots of a region's replicas page by page, and returns the smallest key that differs in any column family.
 * A replica that fails is left out from then on, and is listed in `skipped`.
 *
 * @param readPage asks the replica on a store for one page
 */
export async function compareSnapshots(
  storeIds: readonly number[],
  columnFamilies: readonly string[],
  readPage: (storeId: number, request: PageRequest) => Promise<ComputeChecksumResponse>,
) {
  const comparedStoreIds = new Set(storeIds)
  const skipped: Array<Plain<SkippedReplica>> = []
  const readPages = async (request: PageRequest): Promise<Page[]> => {
    const pages = [...comparedStoreIds].map(async (storeId) => {
      try {
        return [{ ...(await readPage(storeId, request)), storeId }]
      } catch (thrown) {
        const error = SandboxError.from(thrown)
        comparedStoreIds.delete(storeId)
        skipped.push({ storeId, reason: skipReasonOf(error), errmsg: error.message })
        return []
      }
    })
    return (await Promise.all(pages)).flat()
  }

  let versionCount = 0
  let difference: DifferingKey | undefined
  const precedesDifference = (key: Uint8Array) => difference === undefined || compareBytes(key, difference.key) < 0
  for (const columnFamily of columnFamilies) {
    let startKey: Uint8Array = noBytes
    while (comparedStoreIds.size > 1 && precedesDifference(startKey)) {
      let pages = await readPages({ columnFamily, startKey, withVersions: false })
      if (!areEqual(pages.map(({ checksum }) => checksum))) {
        pages = await readPages({ columnFamily, startKey, withVersions: true })
        // No difference is found if the replica that differed has failed meanwhile.
        const pageDifference = findFirstDifference(columnFamily, pages)
        if (pageDifference !== undefined && precedesDifference(pageDifference.key)) difference = pageDifference
        if (pageDifference !== undefined) break
      }
      versionCount += pages[0]?.versionCount ?? 0
      startKey = pages[0]?.nextKey ?? noBytes
      if (startKey.length === 0) break
    }
  }
  return { comparedStoreIds: [...comparedStoreIds], skipped, versionCount, difference }
}

/** Returns whether all replicas have the same key and value. Undefined means that a replica lacks the version. */
export const areSameVersions = (versions: ReadonlyArray<Plain<VersionDigest> | undefined>): boolean =>
  areEqual(versions.map((version) => version?.key ?? noBytes)) &&
  areEqual(versions.map((version) => version?.checksum ?? noBytes))

/** Returns whether two replicas on the same raw engine differ, so that the choice of engines does not explain a difference. */
export const differsOnOneEngine = ({ replicas }: RowDifference): boolean =>
  replicas.some((one) =>
    replicas.some((other) => one.engine === other.engine && !areSameVersions([one.version, other.version])),
  )

/** Returns whether a restore can have caused a difference, and no majority of the compared replicas has this store's version. */
export function mayHaveOnlyCopy(storeId: number, { mayBeRestore, replicas }: RowDifference): boolean {
  const own = replicas.find((replica) => Number(replica.storeId) === storeId)
  if (!mayBeRestore || own === undefined) return false
  return 2 * replicas.filter(({ version }) => areSameVersions([version, own.version])).length <= replicas.length
}

/** Returns whether two differences divide the same stores into the same groups. Their keys may differ, because writes continue. */
export const doSameReplicasDiffer = (left: RowDifference, right: RowDifference): boolean =>
  groupsOf(left) === groupsOf(right)

/** Lists each store with the position of the first one that has the same version. */
const groupsOf = ({ replicas }: RowDifference): string =>
  replicas
    .map(
      ({ storeId, version }) =>
        `${storeId}:${replicas.findIndex((other) => areSameVersions([version, other.version]))}`,
    )
    .join()

const areEqual = ([first = noBytes, ...others]: readonly Uint8Array[]): boolean =>
  others.every((other) => compareBytes(first, other) === 0)

/** The pages are sorted, so the first difference is the smallest key at the first position where they differ. */
function findFirstDifference(columnFamily: string, pages: readonly Page[]): DifferingKey | undefined {
  const maxVersionCount = maxOf(pages.map(({ versions }) => versions.length))
  for (let position = 0; position < maxVersionCount; position += 1) {
    const versions = pages.map((page) => page.versions[position])
    if (areSameVersions(versions)) continue
    const key = versions.flatMap((version) => (version ? [version.key] : [])).reduce(smallerKey)
    const replicas = pages.map(({ storeId, engine }, pageIndex) => {
      const version = versions[pageIndex]
      return { storeId, engine, ...(version && isSameUserKey(version.key, key) && { version }) }
    })
    return { columnFamily, key, replicas }
  }
  return undefined
}

function skipReasonOf(error: SandboxError): SkipReason {
  if (errnoOf(error) === Errno.ERAFT_NOT_CONSISTENT_READ) return SkipReason.NO_SNAPSHOT
  const isUnreachable = error.code === 'RPC_UNAVAILABLE' || error.code === 'RPC_DEADLINE_EXCEEDED'
  return isUnreachable ? SkipReason.NO_ANSWER : SkipReason.FAILED
}
