import type { NodeSecret } from '#base/env'
import type { PauseGate } from '#base/env/time/pause-gate'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort, type NodeLocation } from '#base/strings/host-port'
import { SECRET_FILE } from '#database/rpc/node-access'
import type { RpcServer } from '#database/rpc/rpc-transport'
import type { ServiceRegistry } from '#database/rpc/service-registry'
import { joinDiskPath } from '../workspace/disk-path'
import type { CleanupStack } from './cleanup-stack'
import type { NodeConfig } from './node-config'
import type { NodePlatform } from './node-platform'

export interface NodeServersOptions {
  readonly platform: NodePlatform
  readonly config: NodeConfig
  /** The gate at which calls wait while the node is paused. */
  readonly gate: PauseGate
  /** The stack that receives the steps to close the servers and withdraw the secret. */
  readonly cleanups: CleanupStack
  readonly onWarning: (error: SandboxError) => void
}

/** The ports on which a node listens, and the secret that protects its own services. */
export class NodeServers {
  readonly #options: NodeServersOptions
  readonly #servers: RpcServer[] = []
  /** The secret of this run. The node creates a new one at each start. */
  readonly #secret: NodeSecret | undefined

  constructor(options: NodeServersOptions) {
    this.#options = options
    this.#secret = options.platform.env.secrets?.create()
  }

  /**
   * Listens on a port. A graceful stop waits up to `graceMs` for the calls in flight.
   * @throws SandboxError NETWORK_ADDRESS_IN_USE
   */
  async serve(registry: ServiceRegistry, { host, port }: NodeLocation, graceMs: number): Promise<void> {
    const { platform, config, gate, cleanups, onWarning } = this.#options
    const server = await platform.rpc.serve({
      registry,
      host,
      port,
      maxMessageBytes: config.settings.maxMessageBytes,
      env: platform.env,
      onWarning,
      gate,
      secret: this.#secret,
      remoteAccess: config.remoteAccess,
      allowOtherAccounts: config.allowOtherAccounts,
    })
    this.#servers.push(server)
    cleanups.push(({ isOrderly }) => (isOrderly && graceMs > 0 ? server.close({ graceMs }) : server.closeNow()))
  }

  /** Publishes the secret for local clients. Call it only once the node listens: another node may have had this address. */
  async publishSecret(): Promise<void> {
    const { config, cleanups, onWarning } = this.#options
    // After a kill, another node may already use this address.
    cleanups.push(({ isOrderly }) => (isOrderly ? this.#secret?.withdraw() : undefined))
    try {
      await this.#secret?.publish(
        formatHostPort(config.server),
        joinDiskPath(config.directory, SECRET_FILE),
        config.sharesSecret,
      )
    } catch (thrown) {
      // The node can still serve its clients.
      onWarning(SandboxError.from(thrown))
    }
  }

  /** Stops answering at once, as a killed process does. */
  closeNow(): void {
    for (const server of this.#servers) void server.closeNow()
  }
}
