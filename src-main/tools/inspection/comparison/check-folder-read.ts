// Says what a read of the folders of stopped nodes lacks.

import { bytesToHex } from '#base/bytes/hex'
import { rangesOverlap, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey, partitionIdOf } from '#database/model/keys/store-key'
import type { Text } from '#locales/text'
import { english, text } from '#locales/tools/text'
import type { LockInfo } from '#proto/dingodb/store_pb'
import type { FolderSource, MissingRows } from '../folder-source'
import { keyViewOf } from '../keys/key-view'
import { formatRangeForComparison } from '../regions/region-keys'
import type { Catalogue } from '../tables/catalogue'

const MAX_NAMED_LOCKS = 20

/** Names missing rows by the keys around them. */
export function describeMissingRows(missing: MissingRows, names: Catalogue): Text {
  const { regionId, range, previousKey, nextKey, reason } = missing
  const [start, end] = formatRangeForComparison({ start: previousKey ?? range.start, end: nextKey ?? range.end }, names)
  const keys = text(previousKey ? 'folders.keysBetween' : 'folders.keysFrom', { start, end })
  if (regionId === undefined) return text('folders.missingKeys', { keys, reason })
  return text('folders.missingInRegion', { region: String(regionId), keys, reason })
}

/** Returns what to do about rows that no folder can give, whichever is opened. It is undefined if another folder may have them. */
export function adviceForUnreadable(reason: Text): Text | undefined {
  if (reason.id === 'folders.why.addedEngine') return text('folders.absent.addedEngine')
  if (reason.id === 'folders.why.inMemory') return text('folders.absent.inMemory')
  const needsDingoDb = reason.id === 'folders.why.otherRawEngine' || reason.id === 'folders.why.indexNode'
  return needsDingoDb ? text('folders.absent.onlyDingoDb') : undefined
}

/** Returns the advice for missing rows, with each sentence once. `otherwise` is for rows that another folder may have. */
export function adviceForMissingRows(missing: readonly MissingRows[], otherwise?: Text): readonly Text[] {
  const sentences = missing.flatMap(({ reason }) => adviceForUnreadable(reason) ?? otherwise ?? [])
  return [...new Map(sentences.map((each) => [each.id, each])).values()]
}

/** Returns the damage after which any row may be missing or old. */
export const lostWritesOf = ({ damage }: FolderSource): readonly Text[] =>
  damage.flatMap(({ loses, reason }) => (loses === 'writes' ? text('folders.lostWrites', { reason }) : []))

/**
 * Says what a finished read of some ranges lacks. It is never complete, because other replicas may have newer rows.
 * @throws the errors of {@link FolderSource}
 */
export async function checkFolderRead(source: FolderSource, ranges: readonly KeyRange[], names: Catalogue) {
  const missingRows = source.skippedRows.filter((each) => ranges.some((range) => rangesOverlap(range, each.range)))
  const losses = [...missingRows.map((each) => describeMissingRows(each, names)), ...lostWritesOf(source)]
  const transactionalRanges = ranges.filter(({ start }) => isTransactionalKey(start))
  const locks: LockInfo[] = []
  let lockCount = 0
  for (const range of transactionalRanges)
    for await (const lock of source.undecidedLocks(range)) if (++lockCount <= MAX_NAMED_LOCKS) locks.push(lock)
  const behindIds = await source.regionsBehindLog(ranges)
  await source.expectUnchanged()
  const lockedKeys = locks.map(({ key }) => keyViewOf(key, names).text).join(', ')
  const stores = source.storesOf(ranges)
  const hasAllPartitions =
    source.hasCoordinator &&
    ranges.every(({ start }) => names.tableOfPartition(partitionIdOf(start) ?? 0)?.source !== 'regions')
  const code = losses.length > 0 ? ('FOLDER_ROWS_MISSING' as const) : ('FOLDER_MAY_BE_OLD' as const)
  return {
    outcome: 'incomplete' as const,
    notes: [
      text(losses.length > 0 ? 'folders.hasMissingRows' : 'folders.mayBeOld'),
      ...(stores.length > 0 ? [text('folders.rowsFrom', { stores: text.node(stores), count: stores.length })] : []),
      ...losses,
      ...adviceForMissingRows(missingRows),
      ...(hasAllPartitions ? [] : [text('folders.otherPartitions')]),
      ...(behindIds.length > 0
        ? [text('folders.behindLog', { ids: behindIds.join(', '), count: behindIds.length })]
        : []),
      ...source.tornFiles.map((reason) => text('folders.torn', { reason })),
      ...(lockCount === 0
        ? []
        : [
            text('folders.undecided', {
              count: lockCount,
              keys: lockCount > locks.length ? `${lockedKeys} …` : lockedKeys,
            }),
          ]),
      ...(transactionalRanges.length > 0 ? [text('folders.partOfTransaction')] : []),
    ],
    ofFolders: {
      code,
      storeIds: stores.map(String),
      missingRanges: missingRows.map(({ regionId, range, reason }) => ({
        regionId: regionId === undefined ? null : String(regionId),
        startHex: bytesToHex(range.start),
        endHex: bytesToHex(range.end),
        reason: english(reason),
      })),
      undecidedLocks: lockCount,
      hasAllPartitions,
    },
  }
}
