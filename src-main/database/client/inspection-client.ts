import { create, type DescMessage, type DescMethodUnary, type MessageShape } from '@bufbuild/protobuf'
import { Budget, MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import type { RegionMap, StoreMap, StoreMetrics } from '#proto/dingodb/common_pb'
import {
  ClusterStateSchema,
  CoordinatorService,
  type ClusterState,
  type GetCoordinatorMapResponse,
  type GetGCSafePointResponse,
  type ScanRegionInfo,
} from '#proto/dingodb/coordinator_pb'
import { DebugService, type DumpRegionResponse, type DebugResponse, type DebugType } from '#proto/dingodb/debug_pb'
import { DocumentService } from '#proto/dingodb/document_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { MetaService, TsoOpType, type TsoResponse } from '#proto/dingodb/meta_pb'
import { NodeService, type RaftStatusEntry } from '#proto/dingodb/node_pb'
import type { Region as StoreRegion } from '#proto/dingodb/store_internal_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import {
  InspectionService,
  type EngineCall,
  type GetEngineResponse,
  type GetMetricsResponse,
  type GetRaftStateResponse,
  type GetReadPathResponse,
  type GetRegionRecordResponse,
  type GetStoreContentsResponse,
  type HeldRange,
  type ListCallFilesResponse,
  type LocateKeyResponse,
  type LockWait,
  type ReadRaftLogEntryResponse,
  type ReadRaftLogResponse,
  type SlowRequest,
} from '#proto/sandbox/inspection_pb'
import type { Job } from '../model/job'
import type { KeyRange } from '../model/key-range'
import { vectorIdRangeOf } from '../model/keys/vector-key'
import { NodeNames, ownNodeNames } from '../model/node-names'
import { isRawEngineName } from '../model/raw-engine-names'
import { ALL_TENANTS, type Region } from '../model/region'
import { isBuiltInEngine, supportedEngines, tableProblem, type TableProblem } from '../model/rows/table-description'
import type { Store, StoreRole } from '../model/store'
import { CONFIG_QUERY_VALUE, switchFlags, type SwitchName } from '../model/switches'
import type { VectorRow } from '../model/vector-row'
import { lenient } from '../rpc/messages/lenient'
import { nodeIdentityOf, type NodeIdentity } from '../rpc/messages/node-identity'
import { messageOf, type PlainFields } from '../rpc/messages/plain'
import { epochMessage, wireRangeOf } from '../rpc/messages/region'
import { storeOf } from '../rpc/messages/store'
import { vectorRowOf } from '../rpc/messages/vector-row'
import type { CallOptions } from '../rpc/rpc-channel'
import type { OperationOptions } from './calls/deadline'
import type { ClientCore, MapOptions } from './client-core'
import { findJob, readJobs, readJobsFrom } from './regions/read-jobs'
import { checkResponse } from './regions/region-caller'
import { MAX_FINISHED_JOBS } from './regions/region-changes'
import { fetchRegionsInRange } from './regions/regions-in-range'

/** The time for which `isSandbox` is cached. A user can stop a sandbox cluster and start DingoDB at the same addresses. */
const MAX_VERSION_AGE_MS = 5_000

/** Adds a small size budget to the options, for responses that are collected from all nodes. */
const withSmallBudget = (options: NodeCallOptions): NodeCallOptions => ({
  ...options,
  budget: new Budget('node', { bytes: MEBIBYTE / 8, entries: 1_000 }),
})

/** A backup or restore of DingoDB's tool. While it runs, garbage collection and all automatic work are off. */
export interface RunningBackup {
  readonly kind: 'backup' | 'restore'
  readonly name: string
}

/**
 * Reads the state of the cluster. Stores and jobs are records of the model; the other answers are protocol messages,
 * unknown fields included.
 *
 * Every method throws SandboxError RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED, CANCELLED, CLIENT_CLOSED, CLIENT_TOO_LARGE, DINGODB_ERROR.
 */
export class InspectionClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  async coordinatorMap(options: OperationOptions = {}): Promise<GetCoordinatorMapResponse> {
    const method = CoordinatorService.method.getCoordinatorMap
    return this.#core.callCoordinator(method, { getCoordinatorMap: true }, this.#core.deadline(options))
  }

  /** Returns the stores as the coordinators describe them. Numbers above 2^53 become the largest safe integer. */
  async stores(options: OperationOptions = {}): Promise<Store[]> {
    return ((await this.storeMap(options))?.stores ?? []).map(lenient(storeOf))
  }

  /** Returns the protocol message behind {@link stores}, or undefined if the response is empty. */
  async storeMap(options: OperationOptions = {}): Promise<StoreMap | undefined> {
    const method = CoordinatorService.method.getStoreMap
    return (await this.#core.callCoordinator(method, { epoch: 0n }, this.#core.deadline(options))).storemap
  }

  /** Returns the map of all regions, without metrics. For more than 200,000 regions, the caller must pass `onLeftOut`. */
  async regionMap(options: MapOptions = {}): Promise<RegionMap | undefined> {
    const method = CoordinatorService.method.getRegionMap
    const request = { epoch: 0n, tenantId: ALL_TENANTS }
    return (await this.#core.callForMap(method, request, options)).regionmap
  }

  /** Returns the regions that overlap a range, like `regions.scan`, but as complete protocol messages. */
  async scanRegions(range: KeyRange, options: OperationOptions = {}): Promise<ScanRegionInfo[]> {
    return fetchRegionsInRange(this.#core, range, options)
  }

  async regionCount(options: OperationOptions = {}): Promise<number> {
    const method = CoordinatorService.method.getRegionCount
    return Number((await this.#core.callCoordinator(method, { epoch: 0n }, this.#core.deadline(options))).regionCount)
  }

  /** Returns the coordinators' version, such as `v4.0.0`; empty for a build without a version. */
  async versionTag(options: OperationOptions = {}): Promise<string> {
    const request = { isJustVersionInfo: true }
    const { versionInfo } = await this.#core.callCoordinator(
      CoordinatorService.method.hello,
      request,
      this.#core.deadline(options),
    )
    return versionInfo?.gitTagName ?? ''
  }

  /** Returns whether the nodes are those of this program, and not DingoDB's. The answer is cached for a few seconds. */
  async isSandbox(options: OperationOptions = {}): Promise<boolean> {
    const { learned, clock } = this.#core
    const askedAtMs = clock.monotonicMs()
    if (learned.program === undefined || askedAtMs - learned.program.askedAtMs > MAX_VERSION_AGE_MS) {
      learned.program = { isSandbox: isSandboxVersion(await this.versionTag(options)), askedAtMs }
    }
    return learned.program.isSandbox
  }

  /** Returns the names that users see for the nodes of this cluster. */
  async nodeNames(options: OperationOptions = {}): Promise<NodeNames> {
    if (isSandboxVersion(await this.versionTag(options))) return ownNodeNames
    return new NodeNames(false, await this.stores(options))
  }

  /**
   * Returns why the stores cannot serve a new table with this engine, or undefined if they can. DingoDB would accept a
   * region of MemEngine, but no store would create it, and it would ignore the name of an added engine.
   */
  async engineProblem(
    name: string,
    needsTransactions = false,
    options: OperationOptions = {},
  ): Promise<TableProblem | undefined> {
    if (supportedEngines(false).some((each) => each === name)) return undefined
    const isSandbox = isSandboxVersion(await this.versionTag(options))
    if (name === 'memory') return isSandbox ? undefined : tableProblem('engine', 'engineRefused')
    const added = (await this.stores(options)).flatMap(({ addedEngines = [] }) => addedEngines)
    const engine = added.find((each) => each.name === name)
    if (engine === undefined) {
      const names = new Set([...supportedEngines(isSandbox), ...added.map((each) => each.name)])
      const problem = isRawEngineName(name) ? 'engineIsRaw' : 'engineUnknown'
      return tableProblem('engine', problem, { name, names: [...names].join(', ') })
    }
    return needsTransactions && !engine.hasTransactions
      ? tableProblem('engine', 'engineWithoutTransactions', { name })
      : undefined
  }

  /** Returns whether Raft replicates the regions of an engine. For an added Engine, it asks the coordinators. */
  async isReplicatedEngine(name: string, options: OperationOptions = {}): Promise<boolean> {
    if (isBuiltInEngine(name)) return name === 'raft'
    const added = (await this.stores(options)).flatMap(({ addedEngines = [] }) => addedEngines)
    return added.some((each) => each.name === name && each.isReplicated)
  }

  /** Returns whether the cluster refuses writes, and why. */
  async clusterState(options: OperationOptions = {}): Promise<ClusterState> {
    const { clusterState } = await this.#core.callCoordinator(
      CoordinatorService.method.hello,
      {},
      this.#core.deadline(options),
    )
    return clusterState ?? create(ClusterStateSchema)
  }

  /** Returns the safe point of garbage collection for the default tenant. */
  safePoint(options: OperationOptions = {}): Promise<GetGCSafePointResponse> {
    return this.#core.callCoordinator(CoordinatorService.method.getGCSafePoint, {}, this.#core.deadline(options))
  }

  /** Returns the TSO's newest timestamp and its coordinator's clock, without allocating a timestamp. */
  timestampInfo(options: OperationOptions = {}): Promise<TsoResponse> {
    const request = { opType: TsoOpType.OP_QUERY_TSO_INFO }
    return this.#core.callCoordinator(MetaService.method.tsoService, request, this.#core.deadline(options))
  }

  /** Returns the metrics that the coordinators have for one store, or by default for all stores. */
  async storeMetrics(storeId?: number, options: MapOptions = {}): Promise<StoreMetrics[]> {
    const method = CoordinatorService.method.getStoreMetrics
    const request = { storeId }
    return (await this.#core.callForMap(method, request, options)).storeMetrics
  }

  /**
   * Returns the coordinators' open jobs.
   * @param options.finished also returns the newest finished jobs, at most 1,000
   * @param options.jobId returns only this job, even if it has finished
   */
  async jobs(
    options: OperationOptions & { readonly finished?: boolean | undefined; readonly jobId?: number | undefined } = {},
  ): Promise<readonly Job[]> {
    const { finished = false, jobId } = options
    const deadline = this.#core.deadline(options)
    if (jobId === undefined) return readJobs(this.#core, finished ? MAX_FINISHED_JOBS : 0, deadline)
    const job = await findJob(this.#core, jobId, deadline)
    return job === undefined ? [] : [job]
  }

  /** Returns the open jobs, and at most 1,000 finished ones starting at `firstId`. */
  jobsFrom(firstId: number, options: OperationOptions = {}): Promise<readonly Job[]> {
    return readJobsFrom(this.#core, firstId, MAX_FINISHED_JOBS, this.#core.deadline(options))
  }

  /** Returns an inspector for the node that announces this `host:port` as its server address. */
  node(address: string): NodeInspection {
    return new NodeInspection(this.#core, address)
  }
}

/**
 * Reads the state of one node, without retries, so it works while others are down.
 *
 * Every method throws SandboxError RPC_UNAVAILABLE, RPC_FAILED, RPC_DEADLINE_EXCEEDED, CANCELLED, CLIENT_CLOSED, DINGODB_ERROR
 * (ENOT_SUPPORT if the node does not serve the call).
 */
export class NodeInspection {
  /** The node's announced `host:port`. */
  readonly address: string
  readonly #core: ClientCore

  constructor(core: ClientCore, address: string) {
    this.#core = core
    this.address = address
  }

  async nodeInfo(options: NodeCallOptions = {}): Promise<NodeIdentity | undefined> {
    return nodeIdentityOf(await this.#call(NodeService.method.getNodeInfo, {}, withSmallBudget(options)))
  }

  /** Returns the node's version, such as `v4.0.0`; empty for a build without a version. */
  async versionTag(role: 'coordinator' | StoreRole, options: OperationOptions = {}): Promise<string> {
    const request = { isJustVersionInfo: true }
    const budgetedOptions = withSmallBudget(options)
    const helloByRole = {
      coordinator: () => this.#call(CoordinatorService.method.hello, request, budgetedOptions),
      store: () => this.#call(StoreService.method.hello, request, budgetedOptions),
      index: () => this.#call(IndexService.method.hello, request, budgetedOptions),
      document: () => this.#call(DocumentService.method.hello, request, budgetedOptions),
    }
    const { versionInfo } = await helloByRole[role]()
    return versionInfo?.gitTagName ?? ''
  }

  /**
   * Reads this coordinator's map of coordinators, without following redirects. With `onlyAsLeader`, a follower refuses
   * with ERAFT_NOTLEADER.
   */
  coordinatorMap(onlyAsLeader: boolean, options: OperationOptions = {}): Promise<GetCoordinatorMapResponse> {
    const request = { getCoordinatorMap: onlyAsLeader }
    return this.#call(CoordinatorService.method.getCoordinatorMap, request, withSmallBudget(options))
  }

  /**
   * Reads which automatic work this node has switched off. Returns undefined if the response has no values, as before
   * DingoDB 4.0.0. `isLogged` means that the node has logged the request as an error.
   */
  async switches(role: 'coordinator' | 'store' | 'index', options: OperationOptions = {}) {
    const names: readonly SwitchName[] =
      role === 'coordinator' ? ['balanceLeaders', 'balanceRegions'] : ['split', 'merge']
    const request = {
      controlConfigVariable: names.map((name) => ({ name: switchFlags[name], value: CONFIG_QUERY_VALUE })),
    }
    const service = role === 'index' ? IndexService : StoreService
    const { controlConfigVariable: variables } =
      role === 'coordinator'
        ? await this.#call(CoordinatorService.method.controlConfig, request, withSmallBudget(options))
        : await this.#call(service.method.controlConfig, request, withSmallBudget(options))
    const valueOf = (name: SwitchName) => variables.find((variable) => variable.name === switchFlags[name])?.value
    if (!names.some((name) => valueOf(name) === 'true' || valueOf(name) === 'false')) return undefined
    return {
      off: names.filter((name) => valueOf(name) === 'false'),
      isLogged: variables.some(({ isErrorOccurred }) => isErrorOccurred),
    }
  }

  /** Reads the backup or restore that DingoDB's tool has registered with this coordinator. */
  async backupState(options: OperationOptions = {}): Promise<RunningBackup | 'none'> {
    const { registerBackupStatus, registerRestoreStatus } = CoordinatorService.method
    const backup = await this.#call(registerBackupStatus, {}, withSmallBudget(options))
    if (backup.isBackingUp) return { kind: 'backup', name: backup.backupName }
    const restore = await this.#call(registerRestoreStatus, {}, withSmallBudget(options))
    return restore.isRestoring ? { kind: 'restore', name: restore.restoreName } : 'none'
  }

  async regionInfo(regionIds: readonly number[], options: OperationOptions = {}): Promise<StoreRegion[]> {
    return (await this.#call(NodeService.method.getRegionInfo, { regionIds }, options)).regions
  }

  async raftStatus(regionIds: readonly number[], options: OperationOptions = {}): Promise<RaftStatusEntry[]> {
    return (await this.#call(NodeService.method.getRaftStatus, { regionIds }, options)).entries
  }

  /** Requests a DebugService report about the given regions, or by default about all. */
  async debug(
    type: DebugType,
    regionIds: readonly number[] = [],
    options: OperationOptions = {},
  ): Promise<DebugResponse> {
    return this.#call(DebugService.method.debug, { type, regionIds }, options)
  }

  /** Returns stored versions of this store's replica, also of a follower. The store reads all keys before the offset. */
  async dumpRegion(
    regionId: number,
    offset: number,
    limit: number,
    options: OperationOptions = {},
  ): Promise<DumpRegionResponse['data']> {
    return (await this.#call(DebugService.method.dumpRegion, { regionId, offset, limit }, options)).data
  }

  /** Returns the number of live vectors in the leader's index, and whether the leader has any vectors on disk. */
  async indexedVectors(
    region: Region,
    options: OperationOptions = {},
  ): Promise<{ readonly count: number; readonly hasStored: boolean }> {
    const { metrics } = await this.#call(IndexService.method.vectorGetRegionMetrics, requestTo(region), options)
    const { currentCount = 0n, deletedCount = 0n, minId = 0n } = metrics ?? {}
    return { count: Number(currentCount - deletedCount), hasStored: minId > 0n }
  }

  /** Reads a page of the leader's stored vectors. It omits scalar values, because reading them can crash a DingoDB node. */
  async scanVectors(
    region: Region,
    fromId: bigint,
    limit: number,
    options: OperationOptions = {},
  ): Promise<VectorRow[]> {
    const request = {
      ...requestTo(region),
      vectorIdStart: fromId,
      vectorIdEnd: vectorIdRangeOf(region.range).end - 1n,
      maxScanCount: limit,
      withoutScalarData: true,
      withoutTableData: true,
    }
    return (await this.#call(IndexService.method.vectorScanQuery, request, options)).vectors.map(vectorRowOf)
  }

  /** Starts a new build of the region's vector index on this store, and does not wait for it. A read-only client refuses. */
  async rebuildIndex(regionId: number, options: OperationOptions = {}): Promise<void> {
    await this.#call(DebugService.method.triggerRebuildVectorIndex, { vectorIndexId: regionId }, options)
  }

  /**
   * Starts a Raft snapshot of this store's replica, and does not wait for it. A read-only client refuses. Check first that
   * the store has the replica, because DingoDB does not (region_controller.cc, SnapshotRegionTask).
   */
  async saveSnapshot(regionId: number, options: OperationOptions = {}): Promise<void> {
    await this.#call(DebugService.method.snapshot, { regionId }, options)
  }

  /** Counts the stored vectors, for which the leader reads all keys of the region. A read-only client needs `isRequested`. */
  async storedVectors(region: Region, options: OperationOptions = {}): Promise<number> {
    return Number((await this.#call(IndexService.method.vectorCount, requestTo(region), options)).count)
  }

  // Only nodes of this program serve the following calls; others refuse with `UNIMPLEMENTED` in the details.

  /** Returns the Raft state of the node's replica of a region. Use region 0 for a coordinator. */
  raftState(regionId: number, options: OperationOptions = {}): Promise<GetRaftStateResponse> {
    return this.#call(InspectionService.method.getRaftState, { regionId }, options)
  }

  raftLog(
    regionId: number,
    page: { readonly fromIndex: number; readonly limit: number },
    options: OperationOptions = {},
  ): Promise<ReadRaftLogResponse> {
    return this.#call(InspectionService.method.readRaftLog, { regionId, ...page }, options)
  }

  raftLogEntry(regionId: number, index: number, options: OperationOptions = {}): Promise<ReadRaftLogEntryResponse> {
    return this.#call(InspectionService.method.readRaftLogEntry, { regionId, index }, options)
  }

  regionRecord(regionId: number, options: OperationOptions = {}): Promise<GetRegionRecordResponse> {
    return this.#call(InspectionService.method.getRegionRecord, { regionId }, options)
  }

  /** Counts the rows of a replica. The result is undefined if it has another range, or more than 32 MiB. */
  async countRows(regionId: number, range: KeyRange, options: OperationOptions = {}): Promise<number | undefined> {
    return (await this.#call(InspectionService.method.countRows, { regionId, ...range }, options)).rows
  }

  storeContents(
    regionId: number,
    { countRows = false, ...options }: OperationOptions & { readonly countRows?: boolean | undefined } = {},
  ): Promise<GetStoreContentsResponse> {
    return this.#call(InspectionService.method.getStoreContents, { regionId, countRows }, options)
  }

  /** Reads the store's replicas that have keys in these ranges or one of these ids. */
  async heldRanges(
    ranges: readonly KeyRange[],
    regionIds: readonly number[],
    options: OperationOptions = {},
  ): Promise<HeldRange[]> {
    const request = { ranges: ranges.map(wireRangeOf), regionIds }
    return (await this.#call(InspectionService.method.getHeldRanges, request, options)).replicas
  }

  engine(options: OperationOptions = {}): Promise<GetEngineResponse> {
    return this.#call(InspectionService.method.getEngine, {}, options)
  }

  /** Asks the node to flush its raw engine. */
  async flush(options: OperationOptions = {}): Promise<void> {
    await this.#call(InspectionService.method.flush, {}, options)
  }

  /** Compacts one column family of the node's raw engine, or all of them if none is given. */
  async compact(columnFamily: string | undefined, options: OperationOptions = {}): Promise<void> {
    await this.#call(InspectionService.method.compact, { columnFamily: columnFamily ?? '' }, options)
  }

  locateKey(key: Uint8Array, options: OperationOptions = {}): Promise<LocateKeyResponse> {
    return this.#call(InspectionService.method.locateKey, { key }, options)
  }

  /** Returns the engine calls that the node has recorded for a trace. */
  async tracedCalls(traceId: string, options: OperationOptions = {}): Promise<readonly EngineCall[]> {
    return (await this.#call(InspectionService.method.getTracedCalls, { traceId }, options)).calls
  }

  /** Returns the way of a traced get through the node's raw engine. */
  readPath(traceId: string, options: OperationOptions = {}): Promise<GetReadPathResponse> {
    return this.#call(InspectionService.method.getReadPath, { traceId }, options)
  }

  /** Lists the files in which the node records its engine calls. */
  callFiles(options: OperationOptions = {}): Promise<ListCallFilesResponse> {
    return this.#call(InspectionService.method.listCallFiles, {}, options)
  }

  /** Reads one chunk of a file of recorded engine calls. */
  async readCallFile(number: number, offset: number, options: OperationOptions = {}): Promise<Uint8Array> {
    return (await this.#call(InspectionService.method.readCallFile, { number, offset }, options)).piece
  }

  async lockWaits(options: OperationOptions = {}): Promise<readonly LockWait[]> {
    return (await this.#call(InspectionService.method.getLockWaits, {}, options)).waits
  }

  async slowRequests(options: OperationOptions = {}): Promise<readonly SlowRequest[]> {
    return (await this.#call(InspectionService.method.getSlowRequests, {}, options)).requests
  }

  metrics(options: OperationOptions & { readonly takesKeyLoads?: boolean } = {}): Promise<GetMetricsResponse> {
    return this.#call(InspectionService.method.getMetrics, { takesKeyLoads: options.takesKeyLoads }, options)
  }

  /** Calls the node once. An InspectionService method that the node does not implement is not tried again. */
  async #call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: PlainFields<MessageShape<Input>>,
    options: NodeCallOptions,
  ): Promise<MessageShape<Output>> {
    const { channels, unknownInspections } = this.#core
    const callOptions = { ...this.#core.deadline(options).callOptions(), isNodeBack: options.isNodeBack }
    const cacheKey = `${this.address} ${method.name}`
    const isSandboxMethod = method.parent === InspectionService
    const cachedError = isSandboxMethod ? unknownInspections.get(cacheKey) : undefined
    if (cachedError !== undefined) throw cachedError
    try {
      return checkResponse(await channels.to(this.address).unary(method, messageOf(method.input, request), callOptions))
    } catch (thrown) {
      const error = SandboxError.from(thrown)
      if (isSandboxMethod && error.details['grpcCode'] === 'UNIMPLEMENTED') unknownInspections.set(cacheKey, error)
      throw thrown
    }
  }
}

const requestTo = ({ id, epoch }: Region) => ({ context: { regionId: id, regionEpoch: epochMessage(epoch) } })

type NodeCallOptions = OperationOptions & Pick<CallOptions, 'isNodeBack'>

/** Whether a result of `versionTag` comes from a node of this program. */
export const isSandboxVersion = (tag: string): boolean => tag.startsWith('dingodb-store-sandbox-')
