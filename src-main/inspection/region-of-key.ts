import { rangeContains } from '../shared/model/key-range'
import type { Region } from '../rpc/generated/dingodb/common_pb'
import { keyRangeOf } from '../rpc/messages/region'

/** Finds the region whose range contains a key. */
export const findRegionOfKey = (regions: readonly Region[], key: Uint8Array): Region | undefined =>
  regions.find(({ definition }) => definition?.range !== undefined && rangeContains(keyRangeOf(definition.range), key))
