import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort, isLoopback, parseHostPort } from '#base/strings/host-port'
import { text } from '#locales/app/text'
import type { NodeRequestMetrics } from '#tools/inspection/metrics/brpc-metrics'
import type { Session } from '../session'
import type { RouteParts } from './cluster-route'
import type { ConnectionSettings, ConnectionTestStep, SavedConnection } from './connection'
import { checkSettings } from './connection-settings'
import { createTestStep, testConnection } from './connection-test'
import { RemoteCluster } from './remote-cluster'
import { rememberedNodesFor, type KnownConnection, type SavedConnections } from './saved-connections'

export interface ConnectionsOptions extends RouteParts {
  readonly saved: SavedConnections
  readonly session: Pick<Session, 'runningNodes' | 'show' | 'warn'>
}

/** Saves, tests and opens connections to remote clusters. */
export class Connections {
  readonly #options: ConnectionsOptions

  constructor(options: ConnectionsOptions) {
    this.#options = options
  }

  /**
   * Returns the saved connections, the most recently saved or opened first.
   * @throws SandboxError DISK_IO
   */
  async list(): Promise<readonly SavedConnection[]> {
    return (await this.#options.saved.list()).map(withoutFingerprint)
  }

  /**
   * Validates and saves a connection. Without `connectionId`, it adds a new one, unless it is already saved.
   * @throws SandboxError INVALID_ARGUMENT, DISK_*
   */
  async save(settings: ConnectionSettings, connectionId: string | undefined): Promise<SavedConnection> {
    checkSettings(settings)
    return withoutFingerprint(await this.#options.saved.save(settings, connectionId))
  }

  /** Forgets a saved connection. If its cluster is open, it stays open. @throws SandboxError DISK_* */
  remove(connectionId: string): Promise<void> {
    return this.#options.saved.remove(connectionId)
  }

  /**
   * Tests settings as {@link testConnection} does. With `connectionId`, they must lead to the same cluster as that
   * connection did.
   */
  async *test(
    settings: ConnectionSettings,
    connectionId: string | undefined,
    signal?: AbortSignal,
  ): AsyncGenerator<ConnectionTestStep, void, void> {
    try {
      checkSettings(settings)
      checkNotLocalCluster(settings, this.#options.session)
      const saved = connectionId === undefined ? undefined : await this.#options.saved.find(connectionId)
      const remembered = rememberedNodesFor(settings, saved)
      yield* testConnection(this.#options, { ...settings, ...remembered }, saved?.fingerprint ?? [], signal)
    } catch (thrown) {
      // Report the error as a failed step, because pages would subscribe again after a failed stream.
      const error = SandboxError.from(thrown).serialize()
      yield { ...createTestStep(settings.sshHost === undefined ? 'coordinator' : 'tunnel', 'failed'), error }
    }
  }

  /**
   * Connects to a saved connection's cluster, and shows it instead of the open one, which it closes.
   * @param acceptsOtherCluster whether the cluster may differ from last time
   * @throws SandboxError CONNECTION_NOT_FOUND, CLUSTER_IS_OWN, CLUSTER_NOT_THE_SAME, COORDINATOR_NOT_REACHED,
   * CLUSTER_TOO_OLD, SSH_FAILED
   */
  async open(connectionId: string, acceptsOtherCluster: boolean): Promise<void> {
    const { saved, session } = this.#options
    const connection = await saved.find(connectionId)
    // The open local cluster cannot be shown as a remote one, because the session would close it first.
    checkNotLocalCluster(connection, session)
    const connectionToOpen = acceptsOtherCluster
      ? { ...connection, fingerprint: [], knownCoordinators: [], knownStores: [] }
      : connection
    const cluster = await RemoteCluster.connect(this.#options, connectionToOpen)
    await session.show(cluster)
    if (connection.secretFile !== undefined && connection.sshHost === undefined) {
      session.warn(
        new SandboxError('SECRETS_NOT_ENCRYPTED', text('sessionErrors.unencrypted', { name: connection.name })),
      )
    }
    await saved.markOpened(connectionId, cluster.fingerprint, cluster.knownNodes)
  }

  /**
   * Reads the request metrics that the nodes of a remote cluster publish. A node that closes the connection may
   * have crashed, so that switches {@link readRequests} off.
   * @param storeId one store to read as a trial. Reading all nodes requires `readRequests(true)`.
   * @throws SandboxError INVALID_ARGUMENT, or the client's error if the coordinators do not
   * answer.
   */
  async requests(remote: RemoteCluster, storeId: number | undefined): Promise<readonly NodeRequestMetrics[]> {
    const { requests, view } = remote
    if (storeId === undefined && view.readsRequests !== true) {
      throw new SandboxError('INVALID_ARGUMENT', text('sessionErrors.requestsNotRead'), {
        advice: text('advice.readRequests'),
      })
    }
    const nodes = await requests(storeId)
    if (view.readsRequests === true && nodes.some(({ failure }) => failure === 'closed'))
      await this.readRequests(remote, false)
    return nodes
  }

  /**
   * Sets `readsRequests` for a remote cluster, and saves it for the next time that the cluster is opened.
   * @throws SandboxError DISK_*
   */
  async readRequests(remote: RemoteCluster, isOn: boolean): Promise<void> {
    remote.readRequests(isOn)
    await this.#options.saved.setReadsRequests(remote.view.connectionId, isOn)
  }
}

/**
 * Checks that the settings do not lead to the local cluster that is open.
 * @throws SandboxError CLUSTER_IS_OWN
 */
function checkNotLocalCluster(
  { sshHost, coordinators }: ConnectionSettings,
  { runningNodes }: Pick<Session, 'runningNodes'>,
): void {
  const localAddresses = new Set(runningNodes.map(({ serverAddress }) => normalizeAddress(serverAddress)))
  const address = coordinators.find((each) => localAddresses.has(normalizeAddress(each)))
  if (sshHost !== undefined || address === undefined) return
  throw new SandboxError('CLUSTER_IS_OWN', text('sessionErrors.isOwn', { address }), {
    advice: text('sessionErrors.adviceFor.CLUSTER_IS_OWN'),
    details: { address },
  })
}

function normalizeAddress(address: string): string {
  const { host, port } = parseHostPort(address)
  return formatHostPort({ host: isLoopback(host) ? 'localhost' : host, port })
}

const withoutFingerprint = ({
  fingerprint: _,
  knownCoordinators: _coordinators,
  knownStores: _stores,
  readsRequests: _reads,
  ...connection
}: KnownConnection): SavedConnection => connection
