import { backOffMs } from '#base/back-off'
import { Emitter } from '#base/emitter'
import type { PageFailure, WebPage } from '#base/env'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { CheckedConnections, isChange, usesRows } from '#database/client/checked-connections'
import { ClusterClient } from '#database/client/cluster-client'
import { fingerprintOf, isSameCluster, mayBeSameCluster, type Fingerprint } from '#database/client/cluster-fingerprint'
import {
  mayElect,
  namesCoordinators,
  needsCoordinatorsError,
  outageOf,
} from '#database/client/common/coordinator-outage'
import { formatLocation } from '#database/client/regions/region-route'
import { StoresAlone, type StoresAloneOptions } from '#database/client/stores-alone/stores-alone'
import type { KnownStore, Store } from '#database/model/store'
import { isSameTag } from '#database/rpc/cluster-identity'
import { MAX_ELECTION_MS } from '#database/rpc/election-watch'
import { methodName, nodeUnavailable } from '#database/rpc/errors/call-errors'
import { needsSecret } from '#database/rpc/node-access'
import { wrapChannels, type RpcChannels } from '#database/rpc/rpc-channel'
import { text } from '#locales/app/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import type { RemoteSource } from '#tools/inspection/cluster-source'
import type { NodeRequestMetrics } from '#tools/inspection/metrics/brpc-metrics'
import { explainOutage } from '#tools/inspection/nodes/explain-outage'
import { connectionArguments } from '../common/cluster-arguments'
import type { ClusterRoute, RouteParts } from './cluster-route'
import type { ConnectionSettings, RemoteClusterView } from './connection'
import { differentClusterError } from './explain-no-contact'
import { knownNodesOf, knownStoresOf, planFallback, type KnownNodes, type RememberedNodes } from './fall-back-to-stores'
import { METRICS_PATH, readNodeRequests } from './node-requests'
import { reachCluster, reachCoordinators, requireStores, type ReachedCluster } from './reach-cluster'

export interface RemoteConnection extends ConnectionSettings, RememberedNodes {
  readonly connectionId: string
  /** The fingerprint of the cluster that is expected; empty if any will do. */
  readonly fingerprint: Fingerprint
  /** Whether to read the nodes' request metrics from the start. Default: false. */
  readonly readsRequests?: boolean
}

/** The initial back-off after a failed SSH login. Servers lock out accounts that try too often. */
const INITIAL_LOGIN_BACK_OFF_MS = 5_000
const MAX_LOGIN_BACK_OFF_MS = 60_000

/** The maximum size of a node's metrics page. It is large, because coordinators publish metrics for each region. */
const MAX_METRICS_BYTES = 16 * 1024 * 1024

/** The number of stores that are probed for InspectionService. All nodes usually have the same configuration. */
const MAX_PROBES = 3

const ELECTION_POLL_MS = 500

/**
 * A connection to a cluster that this program does not run. It is read-only until {@link allowWriting}. {@link check}
 * detects a lost connection, and reconnects. While no coordinator leads, it reads from the stores alone.
 */
export class RemoteCluster implements RemoteSource {
  readonly kind = 'remote'
  /** The client, which stays the same across reconnections. While the cluster is disconnected, its calls fail at once. */
  readonly client: ClusterClient
  readonly #parts: RouteParts
  readonly #settings: RemoteConnection
  readonly #changes = new Emitter<void>()
  /** Fires when `view` or `answersInspection` has changed. */
  readonly onChange = this.#changes.event
  #route: ClusterRoute
  /** The verified connections, which carry writes, reads of rows, and calls with a secret. */
  readonly #checkedConnections: CheckedConnections
  #version: string | undefined
  #fingerprint: Fingerprint
  #knownCoordinators: readonly string[]
  #knownStores: readonly KnownStore[]
  /** How the client reads from the stores, or undefined while it reads from the coordinators. */
  #fallback: StoresAloneOptions | undefined
  #answersInspection = false
  #readsRequests: boolean
  /** The reason why the cluster is disconnected, or undefined while it is connected. */
  #disconnectReason: SandboxError | undefined
  /** The monotonic time of the last response from a coordinator. */
  #lastResponseAtMs = Number.NEGATIVE_INFINITY
  #isClosed = false
  /** The monotonic time at which the connection last lost its coordinators. */
  #lostAtMs = -Infinity
  /** Whether the last coordinators that answered were those of another cluster. Its stores cannot show that. */
  #isOtherCluster = false
  #failedLogins = 0
  /** The earliest monotonic time at which to log in again. */
  #nextLoginAtMs = Number.NEGATIVE_INFINITY

  /**
   * Connects to a cluster, and checks its fingerprint.
   * @throws the errors of reachCluster; CLUSTER_NOT_THE_SAME
   */
  static async connect(parts: RouteParts, settings: RemoteConnection): Promise<RemoteCluster> {
    const contact = await reachCluster(parts, settings, knownNodesOf(settings))
    if (mayBeSameCluster(settings.fingerprint, fingerprintOf(contact.stores)))
      return new RemoteCluster(parts, settings, contact)
    await contact.route.close()
    throw differentClusterError(settings.name)
  }

  private constructor(parts: RouteParts, settings: RemoteConnection, contact: ReachedCluster) {
    this.#parts = parts
    this.#settings = settings
    this.#route = contact.route
    this.#readsRequests = settings.readsRequests ?? false
    this.#version = contact.version
    this.#knownCoordinators = contact.members
    this.#knownStores = knownStoresOf(contact.stores)
    this.#fingerprint = contact.fallback ? settings.fingerprint : fingerprintOf(contact.stores)
    const { clock, random } = parts
    this.#checkedConnections = new CheckedConnections({
      clock,
      timeoutMs: contact.route.timeoutMs,
      open: (node) => this.#route.channelsTo(node),
      readStores: (channels) => this.#readSameStores(channels),
    })
    this.client = new ClusterClient({
      clock,
      random,
      channels: this.#createChannels(),
      addressMap: {
        // While disconnected, the address needs no mapping: the call fails anyway, and says why.
        resolve: (address) =>
          this.#disconnectReason === undefined ? this.#route.addressMap.resolve(address) : address,
      },
      coordinators: settings.coordinators,
      timeoutMs: contact.route.timeoutMs,
      readOnly: true,
    })
    this.client.knownCoordinators = contact.members
    this.#setFallback(contact.fallback)
    void this.#probeInspection(contact.stores)
  }

  get view(): RemoteClusterView {
    const { connectionId, name, colour, timeZone } = this.#settings
    return {
      kind: 'remote',
      connectionId,
      name,
      colour,
      timeZone,
      commandOptions: connectionArguments(this.#settings),
      version: this.#version,
      isReadOnly: this.client.isReadOnly,
      readsRequests: this.#readsRequests,
      state: this.#disconnectReason ? 'reconnecting' : this.#fallback ? 'stores-alone' : 'connected',
      error: this.#disconnectReason?.serialize(),
    }
  }

  get version(): string | undefined {
    return this.#version
  }

  get timeZone(): string | undefined {
    return this.#settings.timeZone
  }

  get connectionError(): SerializedSandboxError | undefined {
    return this.#disconnectReason?.serialize()
  }

  get fingerprint(): Fingerprint {
    return this.#fingerprint
  }

  /** The nodes that were seen last. */
  get knownNodes(): KnownNodes {
    return { coordinators: this.#knownCoordinators, stores: this.#knownStores }
  }

  /** Whether the cluster's nodes serve InspectionService. */
  get answersInspection(): boolean {
    return this.#answersInspection
  }

  /**
   * Allows changes until {@link makeReadOnly} is called or the cluster closes.
   * @throws SandboxError INVALID_ARGUMENT unless `name` is the name of the connection.
   */
  allowWriting(name: string): void {
    if (name !== this.#settings.name) {
      throw new SandboxError('INVALID_ARGUMENT', text('sessionErrors.otherName', { name }), {
        advice: text('advice.typeName', { name: this.#settings.name }),
        details: { field: 'name' },
      })
    }
    this.client.isReadOnly = false
    this.#changes.fire()
  }

  makeReadOnly(): void {
    this.client.isReadOnly = true
    this.#changes.fire()
  }

  /** Reads the request metrics of one store, or of all nodes. @throws SandboxError if the coordinators do not answer */
  readonly requests = (storeId: number | undefined): Promise<readonly NodeRequestMetrics[]> => {
    const fetchMetricsPage = async (announcedAddress: string): Promise<WebPage | PageFailure> => {
      const { access, addressMap, timeoutMs } = this.#route
      const address = await addressMap.resolve(announcedAddress)
      return access?.fetchPage(address, METRICS_PATH, { timeoutMs, maxBytes: MAX_METRICS_BYTES }) ?? 'no-answer'
    }
    return readNodeRequests(this.client, fetchMetricsPage, storeId)
  }

  /** Sets `readsRequests` in the view. `Connections` saves the setting. */
  readonly readRequests = (isOn: boolean): void => {
    this.#readsRequests = isOn
    this.#changes.fire()
  }

  /**
   * Pings the coordinators, reconnects if needed, and returns whether the cluster is connected. It never rejects. After
   * sleep or a change of network, connections are dead without an error, so reconnecting replaces the whole route.
   */
  async check(): Promise<boolean> {
    if (this.#disconnectReason === undefined) await this.#lookForCoordinators()
    if (this.#disconnectReason === undefined) {
      const startedAtMs = this.#parts.clock.monotonicMs()
      const error = await requireStores(this.client).then(
        (stores) => this.#verifyFingerprint(stores),
        (thrown: unknown) => SandboxError.from(thrown),
      )
      const isSlow = error?.code === 'RPC_DEADLINE_EXCEEDED' && this.#lastResponseAtMs > startedAtMs
      if (error === undefined || isSlow) return true
      // `explainOutage` fails only if the cluster is closed meanwhile.
      const explain = () => explainOutage(this.client, error, this.#knownCoordinators).catch(() => error)
      this.#setDisconnectReason(this.#fallback ? error : await explain())
    }
    if (!this.#isClosed) await this.#reconnect()
    return this.#disconnectReason === undefined && !this.#isClosed
  }

  /** Whether the connection has lost its coordinators a short time ago, and they may be electing a leader. */
  get #isElecting(): boolean {
    if (this.#isClosed || this.#parts.clock.monotonicMs() - this.#lostAtMs > MAX_ELECTION_MS) return false
    const reason = this.#disconnectReason
    const outage = reason === undefined ? this.#fallback?.outage : outageOf(reason)
    if (outage !== undefined) return mayElect(outage)
    return reason !== undefined && ('leader' in reason.details || 'isLeaderless' in reason.details)
  }

  /** Waits while DingoDB's coordinators elect a leader, during which the connection refuses calls. @throws SandboxError CANCELLED */
  async awaitElection(signal?: AbortSignal): Promise<void> {
    while (this.#isElecting) {
      this.client.elections.report()
      await this.#parts.clock.sleep(ELECTION_POLL_MS, signal)
    }
  }

  /** Returns a client for exports, imports and filters, whose calls wait for elections. */
  openJobClient(): ClusterClient {
    return this.client.forLongJobs((channels) =>
      wrapChannels(channels, (channel) => async (method, request, options) => {
        await this.awaitElection(options?.signal)
        return channel.unary(method, request, options)
      }),
    )
  }

  /** Closes the client and the route. It may be called twice. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.client.close()
    await this.#checkedConnections.close()
    await this.#route.close()
  }

  async #reconnect(): Promise<void> {
    const { clock } = this.#parts
    if (clock.monotonicMs() < this.#nextLoginAtMs) return
    await this.#checkedConnections.close()
    // Two tunnels at the same time would need two logins.
    await this.#route.close()
    let contact: ReachedCluster
    try {
      contact = await reachCluster(this.#parts, this.#settings, this.knownNodes)
    } catch (thrown) {
      const failure = SandboxError.from(thrown)
      this.#failedLogins = failure.code === 'SSH_FAILED' ? this.#failedLogins + 1 : 0
      if (this.#failedLogins > 0) {
        const delayMs = backOffMs(this.#failedLogins, INITIAL_LOGIN_BACK_OFF_MS, MAX_LOGIN_BACK_OFF_MS)
        this.#nextLoginAtMs = clock.monotonicMs() + delayMs
      }
      this.#setDisconnectReason(failure)
      return
    }
    this.#failedLogins = 0
    await this.#adopt(contact)
  }

  /** While the stores are read alone, returns to the coordinators if they have a leader again. Never rejects. */
  async #lookForCoordinators(): Promise<void> {
    const { outage } = this.client
    if (outage === undefined || !namesCoordinators(outage)) return
    try {
      await this.#adopt(
        await reachCoordinators(this.#route, this.#settings, this.#knownCoordinators, this.#parts.clock),
      )
    } catch (thrown) {
      const fallback = planFallback(SandboxError.from(thrown), this.#settings.coordinators, this.knownNodes)
      const hasChanged = JSON.stringify(fallback?.outage) !== JSON.stringify(this.#fallback?.outage)
      if (fallback && this.#fallback && hasChanged) this.#setFallback(fallback)
    }
  }

  /** Continues with a new contact, if it has reached the same cluster. */
  async #adopt(contact: ReachedCluster): Promise<void> {
    const { tag } = this.client.identity
    const hasOtherTag = tag !== undefined && !isSameTag(tag, contact.tag ?? tag)
    const error = hasOtherTag ? differentClusterError(this.#settings.name) : this.#verifyFingerprint(contact.stores)
    if (error !== undefined || this.#isClosed) {
      await contact.route.close()
      this.#setDisconnectReason(error)
      return
    }
    this.#route = contact.route
    this.#version = contact.version
    this.#knownCoordinators = contact.members
    this.client.knownCoordinators = contact.members
    this.client.forgetRoutes()
    this.#setFallback(contact.fallback)
    this.#disconnectReason = undefined
    this.#changes.fire()
    if (!this.#answersInspection) void this.#probeInspection(contact.stores)
  }

  #setFallback(fallback: StoresAloneOptions | undefined): void {
    this.#fallback = fallback
    if (fallback === undefined) this.client.readFromCoordinators()
    else this.client.readFromStores(StoresAlone, fallback)
  }

  #verifyFingerprint(stores: readonly Store[]): SandboxError | undefined {
    // The stores alone do not know when they were created, so they give no fingerprint.
    const fingerprint = fingerprintOf(stores)
    if (fingerprint.length > 0) this.#isOtherCluster = !mayBeSameCluster(this.#fingerprint, fingerprint)
    if (this.#isOtherCluster) return differentClusterError(this.#settings.name)
    if (fingerprint.length > 0) this.#fingerprint = fingerprint
    this.#knownStores = knownStoresOf(stores)
    return undefined
  }

  #setDisconnectReason(error: SandboxError | undefined): void {
    if (this.#disconnectReason === undefined && this.#fallback === undefined)
      this.#lostAtMs = this.#parts.clock.monotonicMs()
    const isSameError = error?.message === this.#disconnectReason?.message
    this.#disconnectReason = error
    if (!isSameError) this.#changes.fire()
  }

  /**
   * Returns channels that use the current route. They reject all calls while the cluster is disconnected, because
   * another cluster may answer until the route is verified.
   */
  #createChannels(): RpcChannels {
    return {
      to: (address) => ({
        address,
        unary: async (method, request, options) => {
          if (this.#disconnectReason !== undefined) {
            const reason = text('requestErrors.clusterLost', { name: this.#settings.name })
            throw nodeUnavailable(address, methodName(method), false, reason, this.#disconnectReason)
          }
          const isConfidential = this.#route.hasSecrets && needsSecret(method)
          if (isConfidential || isChange(method, request) || (usesRows(method) && this.#fallback === undefined)) {
            // Only the coordinators can confirm that the node belongs to this cluster.
            if (this.#fallback !== undefined) throw needsCoordinatorsError()
            const announced = options?.announcedAddress ?? address
            return this.#checkedConnections.call({ address, announced }, method, request, options)
          }
          const response = await this.#route.channels.to(address).unary(method, request, options)
          if (method.parent === CoordinatorService) this.#lastResponseAtMs = this.#parts.clock.monotonicMs()
          return response
        },
      }),
      close: () => Promise.resolve(),
    }
  }

  /**
   * Reads the stores over new channels.
   * @throws SandboxError CLUSTER_NOT_THE_SAME if they are those of another cluster; the errors of the client
   */
  async #readSameStores(channels: RpcChannels): Promise<readonly Store[]> {
    const { name, coordinators } = this.#settings
    const client = this.#route.openClient(coordinators, channels)
    client.knownCoordinators = this.#knownCoordinators
    const stores = await requireStores(client)
    if (isSameCluster(this.#fingerprint, fingerprintOf(stores))) return stores
    const error = differentClusterError(name)
    this.#setDisconnectReason(error)
    throw error
  }

  /**
   * Finds out whether the stores answer InspectionService. DingoDB's own nodes do not have it, and others may refuse
   * it. Never rejects.
   */
  async #probeInspection(stores: readonly Store[]): Promise<void> {
    const probes = stores
      .slice(0, MAX_PROBES)
      .map(({ serverLocation }) => this.client.inspection.node(formatLocation(serverLocation)).metrics())
    this.#answersInspection = await Promise.any(probes).then(
      () => true,
      () => false,
    )
    if (this.#answersInspection && !this.#isClosed) this.#changes.fire()
  }
}
