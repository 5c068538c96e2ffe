import type { Clock, Disk, NodeSecrets, Random, RemoteAccess, Tunnel } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { readInputFile } from '#base/input-limits'
import type { NodeEndpoint } from '#database/client/checked-connections'
import { ClientChannels } from '#database/client/client-channels'
import { ClusterClient } from '#database/client/cluster-client'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { secretFile } from '#database/cluster/workspace/secret-file'
import { AddressMap } from '#database/rpc/address-map'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import type { ChannelOptions } from '#database/rpc/rpc-transport'
import { text } from '#locales/app/text'
import type { ConnectionSettings } from './connection'

export interface RouteParts {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Pick<Disk, 'readFile' | 'status'>
  /** The means to connect to remote machines. Without it, SSH is unavailable. */
  readonly access: RemoteAccess | undefined
  readonly createChannels: (options?: RouteChannelOptions) => RpcChannels
}

export interface RouteChannelOptions extends Pick<ChannelOptions, 'reconnects'> {
  /** The source of the nodes' secrets. By default, none are sent. */
  readonly secrets?: Pick<NodeSecrets, 'find'>
}

/** The default timeout of calls with small responses. */
export const DEFAULT_CALL_TIMEOUT_MS = 5_000

/** The network path to the nodes of a remote cluster, direct or through SSH. It is replaced when the connection is lost. */
export class ClusterRoute {
  readonly #parts: RouteParts
  readonly #secrets: Pick<NodeSecrets, 'find'> | undefined
  /** The shared channels, which never send secrets. */
  readonly channels: RpcChannels
  readonly addressMap: AddressMap
  /** The SSH tunnel, or undefined for a direct connection. */
  readonly tunnel: Tunnel | undefined
  readonly access: RemoteAccess | undefined
  /** The timeout of calls with small responses. */
  readonly timeoutMs: number

  /**
   * Sets up the address map and, if the settings name an SSH host, the tunnel.
   * @throws SandboxError INVALID_ARGUMENT for an invalid address rule or SSH host.
   */
  constructor(parts: RouteParts, settings: ConnectionSettings) {
    const { addressRules, coordinators, sshHost, secretFile: file, timeoutMs = DEFAULT_CALL_TIMEOUT_MS } = settings
    this.#parts = parts
    this.access = parts.access
    this.timeoutMs = timeoutMs
    const tunnel = sshHost === undefined ? undefined : openTunnel(parts.access, sshHost)
    this.tunnel = tunnel
    this.addressMap = new AddressMap(addressRules, { coordinators, tunnel })
    this.channels = parts.createChannels()
    this.#secrets =
      file === undefined
        ? undefined
        : secretFile((path, kind) => readInputFile(parts.disk, path, kind), toDiskPath(file))
  }

  /** Whether calls that need a secret have one. */
  get hasSecrets(): boolean {
    return this.#secrets !== undefined
  }

  /** Creates channels that do not reconnect, and that send a node's secret only to that node. The caller closes them. */
  channelsTo({ address, announced }: NodeEndpoint): RpcChannels {
    const secrets = this.#secrets
    return this.#parts.createChannels({
      reconnects: false,
      ...(secrets && {
        secrets: { find: (called) => (called === address ? secrets.find(announced) : Promise.resolve(undefined)) },
      }),
    })
  }

  /** Returns read-only channels that reach nodes by their announced addresses. */
  readOnlyChannels(): RpcChannels {
    return new ClientChannels(this.channels, this.addressMap, true)
  }

  /** Opens a client that can only read. Do not close it: it ends with this route. */
  openClient(coordinators: readonly string[], channels = this.channels): ClusterClient {
    const { clock, random } = this.#parts
    const { addressMap, timeoutMs } = this
    return new ClusterClient({ clock, random, channels, addressMap, coordinators, timeoutMs, readOnly: true })
  }

  async close(): Promise<void> {
    await this.channels.close()
    await this.tunnel?.close()
  }
}

/**
 * Opens an SSH tunnel through a host.
 * @throws SandboxError SSH_FAILED if SSH is unavailable; INVALID_ARGUMENT
 */
export function openTunnel(access: RemoteAccess | undefined, sshHost: string): Tunnel {
  if (access !== undefined) return access.openTunnel(sshHost)
  const details = { sshHost, reason: 'this program cannot start ssh here' }
  throw new SandboxError('SSH_FAILED', text('sessionErrors.noSsh'), { advice: text('advice.connectDirectly'), details })
}
