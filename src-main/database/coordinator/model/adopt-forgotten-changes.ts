// Metadata from a backup lacks the jobs of later splits and merges, so only the leaders' reports can explain them. As in PD,
// a greater version wins, because each split and merge raises the version of all its keys. Three rules keep the map safe:
//
// 1. The reported regions must cover exactly the keys of those that they replace, so that no gap or overlap arises.
// 2. One of them must be in the map. An unknown region alone may be a leftover of one that was dropped long ago. For the
//    same reason, it never replaces a region with a greater id, unless that one reports other keys.
// 3. A replaced region is only forgotten, never deleted: it may have other keys by now, and not have reported yet.

import { areSameBytes, compareBytes } from '#base/bytes/bytes'
import { maxOf } from '#base/collections'
import { assert } from '#base/errors/assert'
import { shellQuote } from '#base/strings/shell-words'
import { isSameRange, rangesOverlap } from '#database/model/key-range'
import { hasSucceeded, storeIdsOf, type Region, type RegionEntry } from '#database/model/region'
import { DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import {
  archivedJobs,
  deletedRegions,
  indexes,
  jobs,
  regions,
  schemas,
  tables,
  type MetaView,
} from '../meta/meta-table'
import { coveredRange, replaceRegions } from './apply-region-change'
import { isNewer } from './regions'

/** Whether a store reports keys for a region that the map does not give it, or a region that the coordinators do not know. */
export function isAheadOfMap(draft: MetaView, reported: Region): boolean {
  const known = draft.get(regions, reported.id)
  if (known === undefined) return draft.get(deletedRegions, reported.id) === undefined
  return isNewer(reported, known) && !isSameRange(reported.range, known.range)
}

/** Returns the regions whose leaders report splits and merges that no job explains. */
const unexplainedRegions = (view: MetaView, { reports }: ControlContext): readonly Region[] =>
  reports
    .leaderReports()
    // A report is recorded before it is applied. If a job explains it, that job must record the source of a merge as deleted.
    .filter(({ lastChangeJobId: id }) => (view.get(jobs, id) ?? view.get(archivedJobs, id)) === undefined)
    .flatMap(({ state, region }) =>
      state === 'NORMAL' && region !== undefined && isAheadOfMap(view, region) ? region : [],
    )

/**
 * Refuses to send a client to a region that all its stores have replaced by one that the map lacks. The client would retry
 * until its timeout.
 * @throws SandboxError DINGODB_ERROR EINTERNAL
 */
export function requireNotReplaced(view: MetaView, context: ControlContext, region: RegionEntry): void {
  if (storeIdsOf(region).some((storeId) => context.reports.mayHave(storeId, region.id))) return
  const successor = unexplainedRegions(view, context).find(
    (each) => view.get(regions, each.id) === undefined && hasSucceeded(each, region),
  )
  if (successor === undefined) return
  const table = view.get(tables, region.tableId) ?? view.get(indexes, region.indexId)?.definition
  const schema = view.get(schemas, region.schemaId)?.name ?? DEFAULT_SCHEMA
  const name = table && shellQuote(schema === DEFAULT_SCHEMA ? table.name : `${schema}.${table.name}`)
  const facts = { region: String(region.id), successor: String(successor.id), table: name ?? 'NAME' }
  throw dingoError(Errno.EINTERNAL, text('coordinatorRequests.regionReplaced', facts))
}

/** Updates the map with the splits and merges that the leaders report, and that no job explains. */
export function adoptForgottenChanges(draft: MetaDraft, context: ControlContext): void {
  const ahead = unexplainedRegions(draft, context)
  const partitionIds = new Set(ahead.flatMap(({ id }) => draft.get(regions, id)?.partitionId ?? []))
  for (const partitionId of partitionIds) {
    const mapped = draft.list(regions).filter((region) => region.partitionId === partitionId)
    const overlapped = ({ range }: Region) => mapped.filter((region) => rangesOverlap(region.range, range))
    const successors = ahead.filter(
      (region) => region.partitionId === partitionId && succeeds(region, overlapped(region)),
    )
    for (const run of adjacentRuns(successors))
      adoptParts(run, mapped, (part) => adoptRun(draft, part, [...new Set(part.flatMap(overlapped))]))
  }
}

const succeeds = ({ epoch }: Region, overlapped: readonly RegionEntry[]): boolean =>
  overlapped.length > 0 &&
  overlapped.every((old) => old.epoch.version < epoch.version && old.state !== 'REGION_DELETING')

/** Sorts regions by key, and groups those that follow each other without a gap. */
function adjacentRuns(unsorted: readonly Region[]): ReadonlyArray<readonly Region[]> {
  const runs: Region[][] = []
  for (const region of unsorted.toSorted((left, right) => compareBytes(left.range.start, right.range.start))) {
    const run = runs.findLast((each) => areSameBytes((each.at(-1) as Region).range.end, region.range.start))
    if (run === undefined) runs.push([region])
    else run.push(region)
  }
  return runs
}

/**
 * Offers the parts of a run between the bounds of the map to `adopt`, the longest first. A region may have crossed a bound, and
 * both sides must then change together. Otherwise, missing reports on one side must not hold up the other.
 */
function adoptParts(
  run: readonly Region[],
  mapped: readonly RegionEntry[],
  adopt: (part: readonly Region[]) => boolean,
): void {
  const beginsAtBound = ({ range }: Region) => mapped.some((old) => areSameBytes(old.range.start, range.start))
  const cuts = [...run.flatMap((region, index) => (beginsAtBound(region) ? index : [])), run.length]
  let adoptedUntil = 0
  for (const start of cuts) {
    if (start >= adoptedUntil)
      adoptedUntil = cuts.findLast((end) => end > start && adopt(run.slice(start, end))) ?? start
  }
}

/** Replaces regions of the map if the rules allow it, and returns whether it did. */
function adoptRun(draft: MetaDraft, run: readonly Region[], replaced: readonly RegionEntry[]): boolean {
  const known = run.flatMap(({ id }) => draft.get(regions, id) ?? [])
  if (known.length === 0 || coveredRange(run) !== coveredRange(replaced)) return false
  const predecessorsOf = ({ range }: Region) => replaced.filter((old) => rangesOverlap(old.range, range))
  const mayBeLeftover = (region: Region) =>
    draft.get(regions, region.id) === undefined &&
    predecessorsOf(region).some((old) => old.id > region.id && !known.includes(old))
  if (run.some(mayBeLeftover)) return false
  // An earlier run may have replaced these regions, and an entry with other keys would leave a gap there.
  if (!replaced.every((old) => draft.get(regions, old.id) === old) || !known.every((old) => replaced.includes(old)))
    return false
  const entries = run.map((region): RegionEntry => {
    const entry = draft.get(regions, region.id) ?? predecessorsOf(region)[0]
    assert(entry !== undefined, 'a run covers the keys of the regions that it replaces')
    // Incarnations come from this count.
    const changeCount = maxOf(
      region.peers.map(({ incarnation }) => incarnation),
      entry.changeCount,
    )
    const { id, name, epoch, range, peers } = region
    return { ...entry, id, name, epoch, range, peers, changeCount, state: 'REGION_NORMAL' }
  })
  replaceRegions(draft, replaced, entries)
  return true
}
