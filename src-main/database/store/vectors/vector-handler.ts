import type { DescMethodUnary } from '@bufbuild/protobuf'
import { isPlaceholderRange } from '#database/model/key-range'
import { vectorKeyIn } from '#database/model/keys/vector-key'
import type { Replica } from '#database/model/replica'
import type { UnaryHandler } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { RequestKeys } from '#database/rpc/messages/request-keys'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import {
  methodHandler,
  type RegionHandlerOptions,
  type RegionRequestContext,
  type StoreServiceContext,
} from '../service/region-handler'

/** Creates the handler of a method about vectors. It refuses other regions with EVECTOR_INDEX_NOT_FOUND. */
export function vectorHandler<Method extends DescMethodUnary>(
  method: Method,
  context: StoreServiceContext,
  options: RegionHandlerOptions<Method>,
): UnaryHandler<Method> {
  return methodHandler(method, context, { ...options, firstKey }, ({ id, vectorIndex }) => {
    if (vectorIndex !== undefined) return
    throw dingoError(Errno.EVECTOR_INDEX_NOT_FOUND, text('vectorRequests.noVectors', { region: id }), {
      details: { regionId: id, method: method.localName },
    })
  })
}

/** Returns the key of the first vector that a request names. A search and an invalid id have none. */
function firstKey(request: object, region: Replica): Uint8Array | undefined {
  const { vectors, ids, vectorIds } = request as RequestKeys
  const id = vectors?.[0]?.id ?? ids?.[0] ?? vectorIds?.[0] ?? 0n
  return id > 0n && region.vectorIndex !== undefined && !isPlaceholderRange(region.range)
    ? vectorKeyIn(region, id)
    : undefined
}

/** Returns the keys of the rows with these vector ids. */
export const keysOfIds = ({ region }: Pick<RegionRequestContext, 'region'>, ids: readonly bigint[]): Uint8Array[] =>
  ids.map((id) => vectorKeyIn(region, id))
