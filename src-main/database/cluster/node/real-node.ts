import type { Env } from '#base/env'
import { machineBootTimeMs } from '#base/env/real'
import { UsedIdsFile } from '#database/coordinator/control/used-ids-file'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { withInThreadStreams } from '#database/rpc/in-thread-streams'
import type { RpcTransport } from '#database/rpc/rpc-transport'
import { realUserModules } from '../engines/load-upper-engine'
import { openRawEngine } from '../engines/open-raw-engine'
import { claimFolder } from './claim-folder'
import { FileChecks } from './file-checks'
import { recordPathOf, usedIdsNameOf } from './node-config'
import { createNodeFactory } from './node-runtime'
import type { CreateNode, NodeListener } from './runnable-node'

/** The transport that all nodes of this thread share. */
const threadTransport = withInThreadStreams(grpcTransport)

/** Creates nodes that speak gRPC and can use all engines. */
export const createRealNode =
  (env: Env): CreateNode =>
  (config, links, listener) =>
    createNodeFactory({
      env,
      rpc: reportingPortUse(threadTransport, listener),
      openRawEngine,
      userModules: realUserModules,
      claimFolder,
      watchesStalls: true,
      checkFiles: (parts) => new FileChecks(parts, machineBootTimeMs()),
      openUsedIds: (disk, config, onWarning) =>
        new UsedIdsFile(disk, recordPathOf(config, usedIdsNameOf(config.clusterId)), onWarning),
    })(config, links, listener)

/** Lets the host reserve each port until just before the node listens, and again as soon as it stops. */
function reportingPortUse(transport: RpcTransport, { onPortUse }: NodeListener): RpcTransport {
  if (onPortUse === undefined) return transport
  return {
    ...transport,
    async serve(options) {
      // Loading takes long, and the port is unprotected from the next line on.
      await import('#database/rpc/grpc/grpc-server')
      await onPortUse(options.port, true)
      const server = await transport.serve(options)
      const giveBack = (closing: Promise<void>) => {
        // It fails only if the host is gone.
        onPortUse(options.port, false).catch(() => undefined)
        return closing
      }
      return { close: (grace) => giveBack(server.close(grace)), closeNow: () => giveBack(server.closeNow()) }
    },
  }
}
