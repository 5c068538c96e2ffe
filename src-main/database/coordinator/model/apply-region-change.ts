import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { assert } from '#base/errors/assert'
import type { Epoch } from '#database/model/epoch'
import { commandsOf } from '#database/model/job'
import type { KeyRange } from '#database/model/key-range'
import type { Region, RegionEntry } from '#database/model/region'
import type { CommandOf } from '#database/model/region-command'
import { NO_DEFINITION } from '#database/rpc/messages/region'
import type { ReplicaReport } from '#database/rpc/messages/replica-report'
import { childRegionName } from '#database/rpc/region-name'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { archivedJobs, deletedRegions, jobs, regions } from '../meta/meta-table'
import { unionOf } from './plan-merge'
import { asDeleted } from './regions'

/**
 * Publishes a split or merge when the first replica reports it. The job explains the change, so that one report is enough to change all of
 * its regions in one increment: clients never see a gap or an overlap. Also finds archived jobs, because stores may execute their commands
 * late.
 */
export function applyRegionChange(draft: MetaDraft, context: ControlContext, replica: ReplicaReport): void {
  const { regionId, lastChangeJobId: jobId } = replica
  if (jobId === 0 || versionOf(replica.region) <= versionOf(draft.get(regions, regionId))) return
  if (draft.get(deletedRegions, regionId) !== undefined) return
  const job = draft.get(jobs, jobId) ?? draft.get(archivedJobs, jobId)
  for (const command of job === undefined ? [] : commandsOf(job)) {
    if (command.type === 'CMD_SPLIT') publishSplit(draft, context, command)
    else if (command.type === 'CMD_MERGE' && command.phase === 'COMMIT' && command.regionId === regionId) {
      publishMerge(draft, context, command)
    }
  }
}

function publishSplit(draft: MetaDraft, context: ControlContext, split: CommandOf<'CMD_SPLIT'>): void {
  const { childId, key } = split
  const parent = draft.get(regions, split.regionId)
  if (parent === undefined || parent.state === 'REGION_DELETING') {
    markChildDeleted(draft, context, split)
    return
  }
  if (parent.epoch.version > versionOf(split)) return
  const version = versionOf(split) + 1
  // The child has the parent's members. It keeps the parent's change count too, because incarnations count from there.
  const child: RegionEntry = {
    ...parent,
    id: childId,
    name: childRegionName(parent.name, childId),
    range: { start: parent.range.start, end: key },
    epoch: { confVersion: 1, version },
    state: 'REGION_NEW',
    createdAtMs: context.wallTimeMs(),
  }
  replaceRegions(draft, [parent], [child, withRange(parent, { start: key, end: parent.range.end }, version)])
}

/** Remembers the child of a dropped region as deleted, so that stores which still create it get a command to delete it. */
export function markChildDeleted(
  draft: MetaDraft,
  context: ControlContext,
  { regionId, childId }: CommandOf<'CMD_SPLIT'>,
): void {
  const find = (id: number) => draft.get(regions, id) ?? draft.get(deletedRegions, id)
  if (find(childId) !== undefined) return
  draft.put(deletedRegions, childId, {
    ...NO_DEFINITION,
    id: childId,
    type: 'STORE_REGION',
    state: 'REGION_DELETED',
    changeCount: find(regionId)?.changeCount ?? 1,
    createdAtMs: 0,
    deletedAtMs: context.wallTimeMs(),
  })
}

function publishMerge(draft: MetaDraft, context: ControlContext, commit: CommandOf<'CMD_MERGE'>): void {
  const source = draft.get(regions, commit.sourceId)
  const target = draft.get(regions, commit.regionId)
  if (source === undefined || target === undefined) return
  const range = unionOf(source.range, target.range)
  if (range === undefined) return
  const version = Math.max(versionOf(commit.source), versionOf(commit)) + 1
  replaceRegions(draft, [source, target], [withRange(target, range, version)])
  draft.put(deletedRegions, source.id, { ...asDeleted(source, context), mergedInto: { regionId: target.id, version } })
}

const versionOf = (owner: { readonly epoch: Epoch | undefined } | undefined): number => owner?.epoch?.version ?? 0

function withRange(region: RegionEntry, range: KeyRange, version: number): RegionEntry {
  return { ...region, range, epoch: { ...region.epoch, version } }
}

/**
 * Replaces regions with others that cover the same keys. No other code changes the ranges of regions.
 * @throws SandboxError INTERNAL if the keys differ.
 */
export function replaceRegions(
  draft: MetaDraft,
  oldRegions: readonly RegionEntry[],
  after: readonly RegionEntry[],
): void {
  const covered = coveredRange(oldRegions)
  assert(covered !== undefined && covered === coveredRange(after), 'a change of regions leaves no gap and no overlap', {
    regionIds: [...oldRegions, ...after].map(({ id }) => id),
    before: covered ?? '',
    after: coveredRange(after) ?? '',
  })
  for (const { id } of oldRegions) draft.delete(regions, id)
  for (const region of after) draft.put(regions, region.id, region)
}

/** Formats the range that the regions cover together, or returns undefined if they have a gap or an overlap. */
export function coveredRange(entries: readonly Region[]): string | undefined {
  const ranges = entries.map(({ range }) => range).sort((left, right) => compareBytes(left.start, right.start))
  const hasGapOrOverlap = ranges.some(({ start }, position) => {
    const previous = ranges[position - 1]
    return previous !== undefined && compareBytes(previous.end, start) !== 0
  })
  const [first] = ranges
  const last = ranges.at(-1)
  if (hasGapOrOverlap || first === undefined || last === undefined) return undefined
  return `[${bytesToHex(first.start)}, ${bytesToHex(last.end)})`
}
