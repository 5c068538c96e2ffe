import type { MappedRegion } from '../../model/mapped-region'
import { errnoOf } from '../../rpc/errors/dingo-error'
import { CoordinatorService } from '../../rpc/generated/dingodb/coordinator_pb'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import { mappedRegionOf } from '../../rpc/messages/mapped-region'
import type { ClientCore } from '../client-core'
import type { Deadline } from '../calls/deadline'

/** Reads a region from the coordinators. Returns undefined if they have none with this id. */
export async function findMappedRegion(
  core: ClientCore,
  regionId: number,
  deadline: Deadline,
): Promise<MappedRegion | undefined> {
  try {
    const { region } = await core.ask(CoordinatorService.method.queryRegion, { regionId }, deadline)
    // Some coordinators return an empty region for an unknown id.
    return region === undefined || region.id === 0n ? undefined : mappedRegionOf(region)
  } catch (thrown) {
    if (errnoOf(thrown) === Errno.EREGION_NOT_FOUND) return undefined
    throw thrown
  }
}
