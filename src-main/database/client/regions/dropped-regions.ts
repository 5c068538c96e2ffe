// A dropped region is gone for all timestamps. If a new one takes its keys, a read finds them empty, and gets no error.

import { largerKey, smallerKey } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { commandsOf } from '#database/model/job'
import { rangesOverlap, type KeyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import { text } from '#locales/database/text'
import type { OperationOptions } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import { findMappedRegion } from './find-mapped-region'
import { readJobs } from './read-jobs'
import { listedRouteOf } from './region-route'
import { fetchRegionsInRange } from './regions-in-range'

export type ListedRegion = Pick<Region, 'id' | 'range'>

/** The number of finished jobs among which a merge is looked for. */
const MAX_FINISHED_JOBS = 1_000

/** Returns the regions from the lowest to the highest key of the ranges, with one call. */
export async function listRegions(
  core: ClientCore,
  ranges: readonly KeyRange[],
  options: OperationOptions,
): Promise<readonly ListedRegion[]> {
  return (await listRoutes(core, ranges, options)).map(({ id, range }) => ({ id, range }))
}

async function listRoutes(core: ClientCore, ranges: readonly KeyRange[], options: OperationOptions) {
  if (ranges.length === 0) return []
  const start = ranges.map((range) => range.start).reduce(smallerKey)
  const end = ranges.map((range) => range.end).reduce(largerKey)
  return (await fetchRegionsInRange(core, { start, end }, options)).map(listedRouteOf)
}

/**
 * Checks that each of the regions still exists, or was merged into another, and that no new region has a part of its keys.
 * @throws SandboxError CLIENT_INCOMPLETE_READ
 */
export async function expectNoDroppedRegion(
  core: ClientCore,
  regions: readonly ListedRegion[],
  options: OperationOptions,
): Promise<void> {
  const missingIds = new Set(regions.map(({ id }) => id))
  const ranges = regions.map(({ range }) => range)
  for (const { id, epoch, range } of await listRoutes(core, ranges, options)) {
    // Splits and merges raise the version, whereas a created region begins with 1.
    const isCreated = !missingIds.delete(id) && epoch.version === 1
    const replaced = isCreated ? regions.find((earlier) => rangesOverlap(earlier.range, range)) : undefined
    if (replaced !== undefined) throw droppedError(replaced.id)
  }
  if (missingIds.size === 0) return
  for (const command of (await readJobs(core, MAX_FINISHED_JOBS, core.deadline(options))).flatMap(commandsOf))
    if (command.type === 'CMD_MERGE') missingIds.delete(command.sourceId)
  for (const regionId of missingIds) {
    // A new leader of DingoDB's coordinators lists only some regions at first.
    if ((await findMappedRegion(core, regionId, core.deadline(options)))?.entry.state === 'REGION_NORMAL') continue
    throw droppedError(regionId)
  }
}

const droppedError = (regionId: number): SandboxError =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text('requestErrors.regionDropped', { region: String(regionId) }), {
    details: { reason: 'regionDropped', regionId },
  })
