import type { DescService } from '@bufbuild/protobuf'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'

/** Matches the methods that only the SQL layer needs: executors and their users, tenants, watches, ids, and all of VersionService. */
const SQL_LAYER_METHOD = /Executor|Tenant|Watch$|\.CreateIds$|\.VersionService\./

/** Creates handlers that refuse the SQL layer's methods of a service with ENOT_SUPPORT, and say why. */
export function sqlLayerRefusals<Service extends DescService>(service: Service): ServiceHandlers<Service> {
  const methods = service.methods.filter(({ name }) => SQL_LAYER_METHOD.test(`${service.typeName}.${name}`))
  const handlers = methods.map(({ name, localName }) => {
    return [
      localName,
      () =>
        Promise.reject(
          dingoError(Errno.ENOT_SUPPORT, text('coordinatorRequests.sqlLayer', { service: service.name, name })),
        ),
    ]
  })
  return Object.fromEntries(handlers) as ServiceHandlers<Service>
}
