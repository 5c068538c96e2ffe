import type { DescMethodUnary } from '@bufbuild/protobuf'
import type { UnaryHandler } from '../../../../../src-main/database/rpc/call'
import type { RegionEpoch } from '../../../../../src-main/database/rpc/generated/dingodb/common_pb'
import type { Context } from '../../../../../src-main/database/rpc/generated/dingodb/store_pb'
import { StoreService } from '../../../../../src-main/database/rpc/generated/dingodb/store_pb'
import type { StoreNode } from '../../../../../src-main/database/store/store-node'
import { inStore, replaceMethod } from './mutant'
import { epochMessage } from '../../../../../src-main/database/rpc/messages/region'

type RegionRequest = Parameters<UnaryHandler<DescMethodUnary>>[0] & { readonly context?: Context | undefined }
type RegionHandler = (
  request: RegionRequest,
  call: Parameters<UnaryHandler<DescMethodUnary>>[1],
) => ReturnType<UnaryHandler<DescMethodUnary>>

/** Replaces the handlers of a store's requests for regions. */
export function withHandlers(store: StoreNode, replacement: (original: RegionHandler) => RegionHandler): void {
  replaceMethod(store, 'registerServices', (register) => (ports) => {
    replaceMethod(ports.server, 'add', (add) => (service, handlers) => {
      if (service.typeName !== StoreService.typeName) return add(service, handlers)
      const all = Object.entries(handlers) as ReadonlyArray<[string, RegionHandler]>
      const replaced: unknown = Object.fromEntries(all.map(([name, handler]) => [name, replacement(handler)]))
      return add(service, replaced as typeof handlers)
    })
    register(ports)
  })
}

/** Changes the epoch of each request before the store checks it. */
export const changingEpochs = (change: (asked: RegionEpoch, own: RegionEpoch) => RegionEpoch) =>
  inStore((store) => {
    withHandlers(store, (handler) => (request, call) => {
      const { context } = request
      const own = store.regions.find(Number(context?.regionId))?.epoch
      if (context?.regionEpoch === undefined || own === undefined) return handler(request, call)
      return handler(
        {
          ...request,
          context: {
            ...context,
            regionEpoch: change(context.regionEpoch, { ...context.regionEpoch, ...epochMessage(own) }),
          },
        },
        call,
      )
    })
  })
