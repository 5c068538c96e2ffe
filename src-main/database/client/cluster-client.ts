import type { Clock, Random } from '#base/env'
import { AddressMap } from '../rpc/address-map'
import { ClusterIdentity } from '../rpc/cluster-identity'
import { CoordinatorChannel } from '../rpc/coordinator-channel'
import { ElectionWatch } from '../rpc/election-watch'
import type { RpcChannels } from '../rpc/rpc-channel'
import type { Deadline } from './calls/deadline'
import { ClientChannels } from './client-channels'
import { ClientCore, DEFAULT_TIMEOUT_MS } from './client-core'
import type { CoordinatorOutage } from './common/coordinator-outage'
import { ComposedClient } from './composed-client'
import { InspectionClient } from './inspection-client'
import { KvClient } from './kv-client'
import { RegionClient } from './regions/region-client'
import { SchedulingClient } from './scheduling-client'
import { StoreClient } from './store-client'
import type { StoresAlone, StoresAloneOptions } from './stores-alone/stores-alone'
import { TableClient } from './table-client'
import { TransactionalReads } from './transactional-reads'
import { TransactionClient } from './transactions/transaction-client'
import { VectorClient } from './vectors/vector-client'

export type { OperationOptions } from './calls/deadline'
export type { NodeInspection } from './inspection-client'
export { addressOf } from './regions/region-route'
export type { ScanOptions } from './regions/region-scan'
export type { RegionProgress } from './table-calls'
export type { DefinedTable } from './table-client'
export type { VectorTable, VectorTableDescription } from './vectors/vector-table'
export { engineNameOfTable, storageEngineName } from './table-description'
export { TableKeys } from './table-description'

export interface ClusterClientOptions {
  /** The `host:port` addresses of one or more coordinators. */
  readonly coordinators: readonly string[]
  /** The channels to the nodes. The client closes them when it closes. */
  readonly channels: RpcChannels
  readonly clock: Clock
  readonly random: Random
  /** The only cluster that the client calls. By default, it is the cluster that answers first. */
  readonly identity?: ClusterIdentity | undefined
  /** The elections that another client of the same cluster has met. By default, the client tracks its own. */
  readonly elections?: ElectionWatch | undefined
  /** A map that translates announced addresses that cannot be reached from this machine. */
  readonly addressMap?: Pick<AddressMap, 'resolve'> | undefined
  /** Whether the client starts read-only; see {@link ClusterClient.isReadOnly}. The default is false. */
  readonly readOnly?: boolean | undefined
  /** The English sentence that tells the user of a read-only client how to allow changes. */
  readonly howToAllowChanges?: string | undefined
  /** The time limit of each operation. The default is 10 s, and 30 s for reading all regions. */
  readonly timeoutMs?: number | undefined
  /**
   * Whether to retry puts and deletes with an unknown outcome, which may overwrite another client's write. The default
   * is false.
   */
  readonly retryUnknown?: boolean | undefined
}

/** A client for any cluster that speaks DingoDB's protocol. It connects on the first call. */
export class ClusterClient {
  readonly kv: KvClient
  readonly transactions: TransactionClient
  readonly transactionalReads: TransactionalReads
  readonly tables: TableClient
  readonly vectors: VectorClient
  readonly regions: RegionClient
  readonly stores: StoreClient
  readonly scheduling: SchedulingClient
  readonly inspection: InspectionClient
  readonly composed: ComposedClient
  /** The cluster that this client has met first, and stays with. */
  readonly identity: ClusterIdentity
  readonly elections: ElectionWatch
  /** Fires when a call to a node begins. */
  readonly onCall: ClientChannels['onCall']
  readonly #core: ClientCore
  readonly #channels: ClientChannels
  readonly #options: ClusterClientOptions
  #storesAlone: StoresAlone | undefined

  /** Creates a client. Only {@link forLongJobs} passes `shared`, the channels of its own client. */
  constructor(options: ClusterClientOptions, shared?: ClientChannels) {
    this.#options = options
    const {
      clock,
      random,
      readOnly = false,
      retryUnknown = false,
      timeoutMs,
      identity = new ClusterIdentity(),
      elections = new ElectionWatch(clock, identity),
    } = options
    const own =
      shared ?? new ClientChannels(identity.guard(options.channels), options.addressMap ?? new AddressMap(), readOnly)
    const channels = shared === undefined ? own : options.channels
    own.howToAllowChanges = options.howToAllowChanges
    this.identity = identity
    this.elections = elections
    this.#channels = own
    this.onCall = own.onCall
    const coordinators = new CoordinatorChannel({ addresses: options.coordinators, channels, clock, random, elections })
    const { safePoints } = own
    this.#core = new ClientCore({
      clock,
      random,
      channels,
      coordinators,
      elections,
      safePoints,
      timeoutMs,
      retryUnknown,
    })
    this.kv = new KvClient(this.#core)
    this.transactionalReads = new TransactionalReads(this.#core)
    this.transactions = new TransactionClient(this.#core, this.transactionalReads)
    this.tables = new TableClient(this.#core)
    this.vectors = new VectorClient(this.#core)
    this.regions = new RegionClient(this.#core)
    this.stores = new StoreClient(this.#core)
    this.scheduling = new SchedulingClient(this.#core)
    this.inspection = new InspectionClient(this.#core)
    this.composed = new ComposedClient(this.#core)
  }

  get clock(): Clock {
    return this.#core.clock
  }

  /** The time limit of one operation. */
  get timeoutMs(): number {
    return this.#options.timeoutMs ?? DEFAULT_TIMEOUT_MS
  }

  /** The coordinators' `host:port` addresses, as given in the options. */
  get coordinators(): readonly string[] {
    return this.#options.coordinators
  }

  /** The announced `host:port` of all coordinators, once read. The client tries them when the given ones do not respond. */
  get knownCoordinators(): readonly string[] {
    return this.#core.coordinators.members
  }

  /** Adopts the coordinator list of an earlier client of the same cluster. */
  set knownCoordinators(addresses: readonly string[]) {
    this.#core.coordinators.members = addresses
  }

  /** Whether any coordinator has ever answered, or the client reads from the stores instead. */
  get isConnected(): boolean {
    return this.#core.coordinators.isConnected || this.#storesAlone !== undefined
  }

  /** The state of the coordinators while the client reads from the stores alone; otherwise undefined. */
  get outage(): CoordinatorOutage | undefined {
    return this.#storesAlone?.outage
  }

  /**
   * Takes the maps of stores and regions from the stores' own records, from the next call on. Changes, timestamps,
   * table definitions and jobs then fail with CLIENT_NEEDS_COORDINATORS.
   * @param Type is passed as to {@link open}, so that commands load it only during an outage
   */
  readFromStores(Type: typeof StoresAlone, options: StoresAloneOptions): void {
    this.#setStoresAlone(new Type(options, this.inspection, this.clock, this.#options.timeoutMs))
  }

  /** Ends {@link readFromStores}. */
  readFromCoordinators(): void {
    if (this.#storesAlone !== undefined) this.#setStoresAlone(undefined)
  }

  #setStoresAlone(storesAlone: StoresAlone | undefined): void {
    this.#storesAlone = storesAlone
    this.#channels.storesAlone = storesAlone
    this.#core.coordinators.substitute = storesAlone
    this.forgetRoutes()
  }

  /** Whether requests that could change or harm the cluster fail with CLIENT_READ_ONLY. */
  get isReadOnly(): boolean {
    return this.#channels.isReadOnly
  }

  /** Switches read-only mode from the next call on, including the retries of running operations. */
  set isReadOnly(isReadOnly: boolean) {
    this.#channels.isReadOnly = isReadOnly
  }

  /** Whether time limits begin again while DingoDB elects a leader, as long jobs need it. The default is false. */
  get waitsForElections(): boolean {
    return this.#core.coordinators.waitsForElections
  }

  set waitsForElections(waitsForElections: boolean) {
    this.#core.coordinators.waitsForElections = waitsForElections
  }

  /**
   * Returns a client that {@link waitsForElections}, and never reads the stores alone. It shares this client's channels and
   * read-only mode, and `wrap` can delay its calls. Do not close it.
   */
  forLongJobs(wrap = (channels: RpcChannels): RpcChannels => channels): ClusterClient {
    const { identity, elections } = this
    const client = new ClusterClient(
      { ...this.#options, identity, elections, channels: wrap(this.#channels) },
      this.#channels,
    )
    client.knownCoordinators = this.knownCoordinators
    client.waitsForElections = true
    return client
  }

  /** Returns the `host:port` of the store that has last answered for a key, if its route is cached. */
  lastLeaderOf(key: Uint8Array): string | undefined {
    return this.#core.lastLeaderOf(key)
  }

  /** Starts the time limit of work that consists of several operations. @throws SandboxError CLIENT_CLOSED */
  deadline(timeoutMs: number): Deadline {
    return this.#core.deadline({ timeoutMs })
  }

  /** Returns a read-only client over this client's channels, whose calls `wrap` can observe. Do not close it. */
  observed(wrap: (channels: RpcChannels) => RpcChannels): ClusterClient {
    const channels = wrap({ to: (address) => this.#channels.to(address), close: () => Promise.resolve() })
    const client = new ClusterClient({ ...this.#options, channels, addressMap: undefined, readOnly: true })
    client.knownCoordinators = this.knownCoordinators
    return client
  }

  /** Creates a part of this client that only some commands load, such as a `ClusterSnapshot`. */
  open<Args extends unknown[], Part>(Type: new (core: ClientCore, ...args: Args) => Part, ...args: Args): Part {
    return new Type(this.#core, ...args)
  }

  /** Whether the stores answer in place of the coordinators. */
  get readsStoresAlone(): boolean {
    return this.#core.readsStoresAlone
  }

  /** Clears the route cache. */
  forgetRoutes(): void {
    this.#core.forgetRoutes()
  }

  /** Closes the client. Running operations fail with CLIENT_CLOSED, and sent writes with CLIENT_OUTCOME_UNKNOWN. */
  async close(): Promise<void> {
    this.#core.close()
    await this.#channels.close()
  }
}
