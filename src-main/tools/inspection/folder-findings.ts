// Puts into words what the folders of stopped nodes lack: after a read, and among the findings of Overview and `doctor`.

import { bytesToHex } from '#base/bytes/hex'
import type { FolderCondition } from '#database/client/common/cluster-conditions'
import { rangesOverlap, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey, partitionIdOf } from '#database/model/keys/store-key'
import type { Text } from '#locales/text'
import { english, text } from '#locales/tools/text'
import type { LockInfo } from '#proto/dingodb/store_pb'
import type { FolderSource, MissingRows } from './folder-source'
import { keyViewOf } from './keys/key-view'
import { formatRangeForComparison } from './regions/region-keys'
import type { Catalogue } from './tables/catalogue'

const MAX_NAMED_LOCKS = 20

/** Names missing rows by the keys around them. */
export function describeMissingRows(missing: MissingRows, names: Catalogue): Text {
  const { regionId, range, previousKey, nextKey, reason } = missing
  const [start, end] = formatRangeForComparison({ start: previousKey ?? range.start, end: nextKey ?? range.end }, names)
  const keys = text(previousKey ? 'folders.keysBetween' : 'folders.keysFrom', { start, end })
  if (regionId === undefined) return text('folders.missingKeys', { keys, reason })
  return text('folders.missingInRegion', { region: String(regionId), keys, reason })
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

/** Returns the findings about folders, as far as their files have been read. */
export function folderConditions(source: FolderSource, names: Catalogue): readonly FolderCondition[] {
  const { damage, absentRows, isVerified, tornFiles, hasCoordinator, pathsWithoutLogs } = source
  const regionIds = [...new Set(damage.flatMap((each) => each.regionIds))].sort((left, right) => left - right)
  const paths = new Set(damage.map(({ reason }) => reason.parameters['path'] ?? reason.id))
  const tablesOf = (missing: readonly MissingRows[]) => [
    ...new Set(missing.map(({ range }) => names.tableOfPartition(partitionIdOf(range.start) ?? 0)?.tableId ?? 0)),
  ]
  const affectsAllRows = damage.some(({ loses }) => loses === 'writes')
  const damaged: FolderCondition = {
    kind: 'files-damaged',
    title: text('folders.damaged.title', { count: paths.size }),
    effect: [
      regionIds.length === 0
        ? []
        : text('folders.damaged.regions', { ids: regionIds.join(', '), count: regionIds.length }),
      affectsAllRows ? text('folders.damaged.anyRow') : [],
      damage.every(({ loses }) => loses === 'raft' || loses === 'nothing') ? text('folders.damaged.noRows') : [],
    ].flat(),
    advice: text('folders.damaged.advice'),
    lines: damage.flatMap(({ reason, missingRows, loses }): readonly Text[] => {
      if (missingRows.length > 0) return missingRows.map((each) => describeMissingRows(each, names))
      return [loses === 'writes' ? text('folders.lostWrites', { reason }) : reason]
    }),
    regionIds,
    tableIds: tablesOf(damage.flatMap(({ missingRows }) => missingRows)),
    affectsAllRows,
  }
  const absent: FolderCondition = {
    kind: 'rows-not-in-folders',
    title: text('folders.absent.title', { count: absentRows.length }),
    effect: text('folders.absent.effect'),
    advice: text('folders.absent.advice'),
    lines: absentRows.map((each) => describeMissingRows(each, names)),
    regionIds: absentRows.flatMap(({ regionId }) => regionId ?? []),
    tableIds: tablesOf(absentRows),
  }
  const limits: FolderCondition = {
    kind: 'only-folders',
    title: text(
      !isVerified
        ? 'folders.notVerified'
        : damage.length + pathsWithoutLogs.size > 0
          ? 'folders.onlyFolders'
          : 'folders.noDamage',
    ),
    effect: text('folders.limits'),
    advice: text(hasCoordinator ? 'folders.preferCluster' : 'folders.addCoordinator'),
    lines: [
      ...Array.from(pathsWithoutLogs, (path) => text('folders.noLogs', { path })),
      ...(hasCoordinator ? [] : [text('folders.otherPartitions')]),
      ...tornFiles.map((reason) => text('folders.torn', { reason })),
    ],
    regionIds: [],
  }
  return [...(damage.length > 0 ? [damaged] : []), ...(absentRows.length > 0 ? [absent] : []), limits]
}
