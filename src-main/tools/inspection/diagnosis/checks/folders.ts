import { partitionIdOf } from '#database/model/keys/store-key'
import { text } from '#locales/tools/problem-text'
import { adviceForMissingRows, describeMissingRows } from '../../comparison/check-folder-read'
import type { FolderSource, MissingRows } from '../../folder-source'
import type { Catalogue } from '../../tables/catalogue'
import type { Check } from '../check'
import { createProblem, type Impact, type Problem } from '../common/problem'

/** Reports what the folders of stopped nodes lack, as far as their files have been read. */
export const foldersCheck: Check = {
  name: 'disks',
  source: 'folders',
  judge: ({ folders, known: { maps }, overview: { takenAtMs } }) => ({
    problems: folders
      ? [
          ...(folders.damage.length > 0 ? [damagedFiles(folders, maps.names, takenAtMs)] : []),
          ...(folders.absentRows.length > 0 ? [absentRows(folders, maps.names, takenAtMs)] : []),
          onlyFolders(folders, takenAtMs),
        ]
      : [],
  }),
}

/** Rows outside of any table get the table id 0. */
const impactOf = (missing: readonly MissingRows[], names: Catalogue): Impact => ({
  state: 'rows-missing',
  regionIds: missing.flatMap(({ regionId }) => regionId ?? []),
  tableIds: [
    ...new Set(missing.map(({ range }) => names.tableOfPartition(partitionIdOf(range.start) ?? 0)?.tableId ?? 0)),
  ],
})

function damagedFiles({ damage }: FolderSource, names: Catalogue, atMs: number): Problem {
  const regionIds = [...new Set(damage.flatMap((each) => each.regionIds))].sort((left, right) => left - right)
  const paths = new Set(damage.map(({ reason }) => reason.parameters['path'] ?? reason.id))
  const affectsAllRows = damage.some(({ loses }) => loses === 'writes')
  const missingRows = damage.flatMap((each) => each.missingRows)
  return createProblem('files-damaged', atMs, {
    severity: 'error',
    parameters: { count: paths.size },
    effect: [
      regionIds.length > 0
        ? text('problem.files-damaged.regions', { ids: regionIds.join(', '), count: regionIds.length })
        : [],
      affectsAllRows ? text('problem.files-damaged.anyRow') : [],
      damage.every(({ loses }) => loses === 'raft' || loses === 'nothing') ? text('problem.files-damaged.noRows') : [],
    ].flat(),
    details: damage.flatMap(({ reason, missingRows: missing, loses }) => {
      if (missing.length > 0) return missing.map((each) => describeMissingRows(each, names))
      return [loses === 'writes' ? text('folders.lostWrites', { reason }) : reason]
    }),
    needsAllDetails: true,
    regionIds,
    impacts: [impactOf(missingRows, names), ...(affectsAllRows ? [{ state: 'unknown' } as const] : [])],
  })
}

const absentRows = ({ absentRows: missing }: FolderSource, names: Catalogue, atMs: number): Problem =>
  createProblem('rows-not-in-folders', atMs, {
    severity: 'warning',
    isMissingEvidence: true,
    parameters: { count: missing.length },
    advice: adviceForMissingRows(missing, text('folders.absent.advice')),
    details: missing.map((each) => describeMissingRows(each, names)),
    regionIds: missing.flatMap(({ regionId }) => regionId ?? []),
    impacts: [impactOf(missing, names)],
  })

function onlyFolders(source: FolderSource, atMs: number): Problem {
  const { damage, isVerified, tornFiles, hasCoordinator, pathsWithoutLogs } = source
  const title = !isVerified ? 'notVerified' : damage.length + pathsWithoutLogs.size > 0 ? 'title' : 'noDamage'
  return createProblem('only-folders', atMs, {
    severity: 'warning',
    isMissingEvidence: true,
    title: text(`problem.only-folders.${title}`),
    effect: [text('folders.limits')],
    details: [
      ...Array.from(pathsWithoutLogs, (path) => text('folders.noLogs', { path })),
      ...(hasCoordinator ? [] : [text('folders.otherPartitions')]),
      ...tornFiles.map((reason) => text('folders.torn', { reason })),
    ],
    advice: [text(hasCoordinator ? 'folders.preferCluster' : 'folders.addCoordinator')],
  })
}
