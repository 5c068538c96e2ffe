import type { RpcTransport } from '../rpc-transport'
import { GrpcChannels } from './grpc-channels'
import { GrpcServer } from './grpc-server'
import { openGrpcStream } from './grpc-stream'

export const grpcTransport: RpcTransport = {
  serve: (options) => GrpcServer.start(options),
  createChannels: (options) => new GrpcChannels(options),
  openStream: openGrpcStream,
}
