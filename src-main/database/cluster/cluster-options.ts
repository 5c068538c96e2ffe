import type { Env } from '#base/env'
import type { RemotePermission } from '../rpc/node-access'
import type { ClusterTopology } from './cluster-topology'
import type { RawEngineSpec, UserEngine } from './engines/user-engine'
import type { NodeIsolation } from './node/containers/node-handle'
import type { NodeSettings } from './node/node-settings'

/** The files that nodes start with, as absolute paths in the system's notation. */
export interface NodeEntries {
  /** The path of `node-worker.cjs`. */
  readonly worker: string
  /** The path of `node-process.cjs`. */
  readonly process: string
}

/** Options for recording the calls of the nodes' raw engines. */
export interface RecordingOptions {
  /** The folder for the recordings, as a Disk path. */
  readonly directory: string
  /** Whether to record only the lengths and checksums of values. */
  readonly hidesValues: boolean
}

/** Options for opening a local cluster. Missing ones come from the workspace, and then from the defaults. */
export interface ClusterOptions {
  readonly env: Env
  /** The workspace folder, as an absolute system path. Without one, the cluster is ephemeral and is deleted when it closes. */
  readonly directory: string | undefined
  /** The numbers of coordinators and stores of a new cluster, by default 3 each. */
  readonly topology?: Partial<ClusterTopology> | undefined
  /**
   * The raw engine, by default `rocksdb`, which is fixed at the first start. A user's engine must be given or allowed
   * at each start.
   */
  readonly engine?: RawEngineSpec | undefined
  /**
   * The engines of the last stores of a new cluster, in their order. In an existing cluster, each must be the engine of
   * some store, which may then run with the settings given here.
   */
  readonly storeEngines?: readonly RawEngineSpec[] | undefined
  /**
   * The modules with the user's own Engines that all stores load, as absolute system paths. Those of earlier starts are
   * loaded only if `allowsEngine` agrees.
   */
  readonly addedEngines?: readonly string[] | undefined
  /** The settings of the added Engines. They apply to this start only. */
  readonly addedEngineSettings?: Readonly<Record<string, string>> | undefined
  /**
   * Opens a debugger's port in each process that will load a user's module. It gets the `host:port`, and the node starts when
   * it resolves.
   */
  readonly waitForDebugger?: ((nodeId: number, address: string) => Promise<void>) | undefined
  /**
   * Decides whether to run a user's engine that the workspace uses but these options do not name, because the folder
   * may be untrusted. By default, such an engine is refused.
   */
  readonly allowsEngine?: ((engine: UserEngine) => Promise<boolean>) | undefined
  /**
   * The place where nodes run. The default is `worker`, or `process` with a user's engine, which may crash. A single
   * store on such an engine never runs in a worker.
   */
  readonly isolation?: NodeIsolation | undefined
  /** The number of worker threads that the nodes share. The default is {@link defaultThreads}. */
  readonly threads?: number | undefined
  /**
   * The base of the port numbers: coordinators listen from `basePort` + 1, stores from + 201, and Raft 100 above each.
   * 0 uses free ports. By default DingoDB's ports are used.
   */
  readonly basePort?: number | undefined
  /**
   * The address at which the nodes reach each other, so it cannot be 0.0.0.0. Default 127.0.0.1, even if the last start
   * used another.
   */
  readonly host?: string | undefined
  /** The permissions for other machines (see NodeConfig). They apply to this start only. */
  readonly remoteAccess?: readonly RemotePermission[] | undefined
  /** See `allowOtherAccounts` in NodeConfig. It applies to this start only. */
  readonly allowOtherAccounts?: boolean | undefined
  /** See `sharesSecret` in NodeConfig. It applies to this start only. */
  readonly sharesSecrets?: boolean | undefined
  /** The options for recording engine calls. They apply to this start only, and are not saved with the cluster. */
  readonly recording?: RecordingOptions | undefined
  readonly entries?: NodeEntries | undefined
  readonly settings?: Partial<NodeSettings> | undefined
  /** The mode of the schedulers in a new cluster; an existing one keeps its setting. Default `off`. */
  readonly schedulers?: NodeSettings['schedulers'] | undefined
}
