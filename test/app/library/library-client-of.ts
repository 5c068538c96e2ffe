import type { ClusterClient } from '#database/client/cluster-client'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { type LibraryConnection, openLibraryClient } from '#tools/library-api/library-client'

/** Returns the client of `connect` around a client that is open already. It cannot trace. */
export const libraryClientOf = (env: LibraryConnection['env'], client: ClusterClient, version?: string) =>
  openLibraryClient({ env, transport: grpcTransport, coordinators: [], client, remote: { version } })
