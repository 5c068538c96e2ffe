import type { ScanRegionInfo } from '../../rpc/generated/dingodb/coordinator_pb'
import { CoordinatorService } from '../../rpc/generated/dingodb/coordinator_pb'
import type { KeyRange } from '../../model/key-range'
import type { ClientCore } from '../client-core'
import { checkClientRange } from '../client-core'
import type { OperationOptions } from '../calls/deadline'

/** The coordinators' answer about the regions that overlap with the range, by key. */
export async function askForRegionsIn(
  core: ClientCore,
  range: KeyRange,
  options: OperationOptions,
): Promise<ScanRegionInfo[]> {
  checkClientRange(range)
  const request = { key: range.start, rangeEnd: range.end, limit: 0n }
  return (await core.ask(CoordinatorService.method.scanRegions, request, core.deadline(options))).regions
}
