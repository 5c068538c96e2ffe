// eslint-disable-next-line no-restricted-imports -- simulated nodes have no gRPC server
import { networkInterfaces } from 'node:os'
import type { DescMethod } from '@bufbuild/protobuf'
import { ServerInterceptingCall, type ServerInterceptor } from '@grpc/grpc-js'
import { grpcStatusCodes, grpcStatusOf } from '../errors/grpc-status'
import { findAccessError, needsSecret, SECRET_HEADER, type NodeAccess } from '../node-access'
import type { ServiceRegistry } from '../service-registry'
import { toStatusText } from './status-text'

type ConnectionInfo = ReturnType<ServerInterceptingCall['getConnectionInfo']>

/** Returns whether the caller runs on this machine, or false if a connection reset left its address unknown. */
function isLocalCaller({ localAddress, remoteAddress }: ConnectionInfo): boolean {
  if (remoteAddress === undefined) return false
  const callerAddress = remoteAddress.replace(/^::ffff:/, '')
  const ownAddresses = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses)
  return remoteAddress === localAddress || ownAddresses.some(({ address }) => address === callerAddress)
}

/** Creates an interceptor that refuses unauthorized calls to this program's own services, before their request is read. */
export function createAccessInterceptor(registry: ServiceRegistry, access: NodeAccess): ServerInterceptor {
  const privateMethods = new Map<string, DescMethod>()
  for (const { path, method } of [...registry.unaryMethods, ...registry.streamMethods]) {
    if (needsSecret(method)) privateMethods.set(path, method)
  }
  return ({ path }, call) => {
    const method = privateMethods.get(path)
    if (method === undefined) return call as ServerInterceptingCall
    return new ServerInterceptingCall(call, {
      start(next) {
        next({
          onReceiveMetadata(metadata, proceed) {
            const refusal = findAccessError(method, access, {
              secret: metadata.get(SECRET_HEADER)[0],
              isOnSameMachine: isLocalCaller(call.getConnectionInfo()),
            })
            if (refusal === undefined) proceed(metadata)
            else
              call.sendStatus({ code: grpcStatusCodes[grpcStatusOf(refusal)], details: toStatusText(refusal.message) })
          },
        })
      },
    })
  }
}
