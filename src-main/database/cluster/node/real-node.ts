import type { Env } from '#base/env'
import { machineBootTimeMs } from '#base/env/real'
import { UsedIdsFile } from '#database/coordinator/control/used-ids-file'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { withInThreadStreams } from '#database/rpc/in-thread-streams'
import { realUserModules } from '../engines/load-upper-engine'
import { openRawEngine } from '../engines/open-raw-engine'
import { claimFolder } from './claim-folder'
import { FileChecks } from './file-checks'
import { recordPathOf, usedIdsNameOf } from './node-config'
import { createNodeFactory } from './node-runtime'
import type { CreateNode } from './runnable-node'

/** The transport that all nodes of this thread share. */
const threadTransport = withInThreadStreams(grpcTransport)

/** Creates nodes that speak gRPC and can use all engines. */
export const createRealNode = (env: Env): CreateNode =>
  createNodeFactory({
    env,
    rpc: threadTransport,
    openRawEngine,
    userModules: realUserModules,
    claimFolder,
    checkFiles: (parts) => new FileChecks(parts, machineBootTimeMs()),
    openUsedIds: (disk, config, onWarning) =>
      new UsedIdsFile(disk, recordPathOf(config, usedIdsNameOf(config.clusterId)), onWarning),
  })
