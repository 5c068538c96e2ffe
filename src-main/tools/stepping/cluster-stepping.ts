import { create } from '@bufbuild/protobuf'
import * as z from 'zod/mini'
import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Clock, Random } from '#base/env'
import { FreezableClock } from '#base/env/time/freezable-clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient, type ClusterClientOptions, type VectorTable } from '#database/client/cluster-client'
import { keyOfVector } from '#database/client/vectors/vector-table'
import type { TraceableNodes } from '#database/cluster/traceable-nodes'
import { integer, nonEmptyString, parseJson } from '#database/cluster/validation'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { resolveEngineAlias, MAX_PARTITIONS, MAX_REPLICAS } from '#database/model/rows/table-description'
import type { VectorRow } from '#database/model/vector-row'
import { withCauses } from '#database/rpc/causes'
import { withClockTimeouts } from '#database/rpc/clocked-channels'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { withScreenReads } from '#database/rpc/screen-reads'
import { isTracingEvent } from '#database/tracing/agent-messages'
import type { OperationName } from '#database/tracing/common/stages'
import type { RequestedTable } from '#database/tracing/common/table-stages'
import { TraceController, type TraceControllerOptions } from '#database/tracing/controller/trace-controller'
import { traceTableRequest } from '#database/tracing/table-request'
import type { RequestTrace } from '#database/tracing/trace-probe'
import type { ComposedRequest } from '#database/tracing/tracing-views'
import { text } from '#locales/tools/text'
import { VectorAddResponseSchema } from '#proto/dingodb/index_pb'
import { ClusterReader } from '../inspection/cluster-reader'
import { type TableChangePlan, planDrop, planCreation } from '../operations/change-table'
import { findTableToDrop } from '../operations/find-table'
import { type OperatedCluster, withWriter } from '../operations/operated-cluster'
import { putVector, checkVectorPut } from '../operations/rows'
import { runComposed, type ComposedOperation } from './composed-operation'
import { parseComposedOperation } from './parse-composed-operation'
import { tracedTransfer, type Transfer } from './transfers'

type OnRouted = Parameters<TraceControllerOptions['execute']>[2]

export interface ClusterSteppingOptions {
  readonly clock: Clock
  readonly random: Random
  readonly nodes: TraceableNodes
  /** The server addresses of the coordinators, as `host:port`. */
  readonly coordinators: readonly string[]
  /** Creates the RPC channels for one client. That client closes them. */
  readonly createChannels: () => RpcChannels
  /** Returns a key as users read it, with the name of its table. */
  readonly describeKey: (key: Uint8Array) => string
  /** Whether another program runs the nodes. */
  readonly isGuest?: boolean
}

/**
 * Sends traced requests to a cluster and lets the user step through them. The clocks of its clients stop during a
 * pause, so that no deadline passes while the user reads.
 */
export class ClusterStepping {
  readonly controller: TraceController
  /** The client for the user's requests. Its clock stops while anything is paused. {@link close} closes it. */
  readonly client: ClusterClient
  readonly #openClient: (options: Pick<ClusterClientOptions, 'clock' | 'retryUnknown'>) => ClusterClient
  /** A clock that stops whenever the clocks of the nodes stop. */
  readonly nodeClock: FreezableClock
  readonly #describeKey: ClusterSteppingOptions['describeKey']
  readonly #nodes: TraceableNodes
  readonly #disposers: ReadonlyArray<() => void>
  readonly #clock: Clock
  #pollingClient: ClusterClient | undefined
  #closePromise: Promise<void> | undefined

  constructor(options: ClusterSteppingOptions) {
    const { clock, random, nodes, coordinators } = options
    const { log } = nodes
    // A table job also waits with calls that are not traced.
    const createChannels = () => withCauses(options.createChannels(), log.program, () => this.controller.isStepping)
    const clientClock = new FreezableClock(clock)
    this.nodeClock = new FreezableClock(clock)
    this.#openClient = (clientOptions) =>
      new ClusterClient({
        ...clientOptions,
        coordinators,
        channels: withClockTimeouts(createChannels(), clientOptions.clock),
        random,
      })
    const channels = withScreenReads(withClockTimeouts(createChannels(), clientClock))
    this.client = new ClusterClient({ clock: clientClock, coordinators, channels, random })
    this.#describeKey = options.describeKey
    this.#nodes = nodes
    this.#clock = clock
    this.controller = new TraceController({
      clock,
      random,
      clientClock,
      log,
      describeKey: options.describeKey,
      isGuest: options.isGuest,
      execute: (request, trace, onRouted) => this.#executeRequest(request, trace, onRouted),
    })
    this.#disposers = [
      log.onEvent(({ body, ...event }) => {
        if (isTracingEvent(body) || body.kind === 'closed') this.controller.receive({ ...event, body })
      }),
      nodes.followTraces(this.controller),
      this.controller.onState(({ pauses, isFrozen }) => {
        // In non-stop mode the nodes' clocks keep running, but the client's must stop, or paused requests would time out.
        if (isFrozen || pauses.length > 0) clientClock.freeze()
        else clientClock.thaw()
        if (isFrozen) this.nodeClock.freeze()
        else this.nodeClock.thaw()
      }),
      // Thaw the clocks on closing, because a closed controller does not report that everything was resumed.
      () => {
        clientClock.thaw()
        this.nodeClock.thaw()
      },
    ]
  }

  /**
   * Validates a composed request and starts it with a trace.
   * @throws SandboxError INVALID_ARGUMENT
   */
  async run(
    request: ComposedRequest,
    options: { readonly step: boolean | 'each' },
  ): Promise<{ readonly traceId: string }> {
    if (parseTableOperation(request) === undefined) parseComposedOperation(request)
    return this.controller.run(request, options)
  }

  /** Starts a traced transfer between two rows, which pauses at each stage. @throws SandboxError INVALID_ARGUMENT */
  async transfer(transfer: Transfer): Promise<{ readonly traceId: string }> {
    const { from, to } = transfer
    if (!isTransactionalKey(from) || !isTransactionalKey(to) || compareBytes(from, to) === 0) {
      throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.noTransfer'))
    }
    return this.#stepThrough('Transaction', tracedTransfer(transfer))
  }

  /**
   * Starts a traced write of a vector, which pauses at each stage. It fails if another client writes the row meanwhile.
   * @param fingerprint the fingerprint of the row that it replaces. Without one, the row must not exist.
   * @throws as {@link checkVectorPut}
   */
  async putVector(
    cluster: OperatedCluster,
    table: VectorTable,
    row: VectorRow,
    fingerprint?: bigint,
  ): Promise<{ readonly traceId: string }> {
    await checkVectorPut(cluster, table, row)
    const fingerprints = new Map(fingerprint === undefined ? [] : [[row.id, fingerprint]])
    return this.#stepThrough('VectorAdd', {
      firstKey: keyOfVector(table, row.id),
      responseSchema: VectorAddResponseSchema,
      async run(writer, observer) {
        await putVector(withWriter(cluster, writer), table, row, { observer, fingerprints })
        return create(VectorAddResponseSchema)
      },
    })
  }

  /**
   * Starts to create or delete a table, in a trace of its own.
   *
   * @param step as in {@link run}
   * @param work sends the request with this trace id, and resolves when the table is usable or counts as deleted
   */
  traceTable(
    operation: 'CreateTable' | 'DropTable',
    table: RequestedTable,
    step: boolean | 'each',
    work: (traceId: string) => Promise<unknown>,
  ): Promise<{ readonly traceId: string }> {
    const tracedWork = (trace: RequestTrace) =>
      traceTableRequest(trace, table, async () => void (await work(trace.traceId)))
    return this.controller.runWork(operation, undefined, tracedWork, { step, key: table.name })
  }

  #stepThrough(name: OperationName, operation: ComposedOperation): Promise<{ readonly traceId: string }> {
    return this.controller.runWork(
      name,
      undefined,
      (trace, onRouted) => this.#runRowOperation(operation, trace, onRouted),
      {
        step: 'each',
      },
    )
  }

  /**
   * Opens a client for the program's own requests, whose clock stops with those of the nodes. It retries writes with an
   * unknown outcome, so no other client may write the same keys. The caller closes it.
   */
  openRetryingClient(): ClusterClient {
    return this.#openClient({ clock: this.nodeClock, retryUnknown: true })
  }

  /**
   * Stops tracing and closes the client. Requests in flight fail with CLIENT_CLOSED or CLIENT_OUTCOME_UNKNOWN. It is
   * safe to call this again.
   */
  close(): Promise<void> {
    return (this.#closePromise ??= this.#close())
  }

  async #close(): Promise<void> {
    await this.controller.close()
    for (const dispose of this.#disposers) dispose()
    await this.client.close()
    await this.#pollingClient?.close()
  }

  async #executeRequest(request: ComposedRequest, trace: RequestTrace, onRouted: OnRouted): Promise<void> {
    const table = parseTableOperation(request)
    if (table !== undefined) {
      onRouted({ regionId: undefined, key: table.name })
      // The clock of this client keeps running, so that it notices a deletion while the last store is paused.
      const pollingClient = (this.#pollingClient ??= this.#openClient({ clock: this.#clock }))
      const plan = await table.plan(
        withWriter(new ClusterReader({ kind: 'local', client: pollingClient }, this.#clock), this.client),
      )
      await traceTableRequest(trace, { name: table.name, keys: [] }, async () => {
        await plan.run({ traceId: trace.traceId, timeoutMs: TRACED_WAIT_MS })
      })
      return
    }
    await this.#runRowOperation(parseComposedOperation(request), trace, onRouted)
  }

  /** Runs a traced operation on rows, and reports its key and region as each becomes known. */
  async #runRowOperation(operation: ComposedOperation, trace: RequestTrace, onRouted: OnRouted): Promise<void> {
    const key = () => this.#describeKey(operation.firstKey)
    const rowKey = trace.operation.startsWith('Vector') ? undefined : bytesToHex(operation.firstKey)
    onRouted({ regionId: undefined, key: key() })
    await runComposed(this.client, operation, trace, ({ id: regionId, leader }) => {
      const leaderId = this.#nodes.nodes().find(({ serverAddress }) => serverAddress === leader)?.nodeId
      onRouted({ regionId, key: key(), leaderId, rowKey })
    })
  }
}

/** The wait for the stores includes the user's pauses, so it has no practical limit. */
export const TRACED_WAIT_MS = 7 * 24 * 3_600_000

/** A parsed request to create or drop a table. */
export interface TableOperation {
  readonly name: string
  plan(cluster: OperatedCluster): Promise<TableChangePlan>
}

/**
 * Parses `CreateTable` (`{"name", "schema"?, "partitions"?, "replicas"?, "engine"?}`) and `DropTable` (`{"name",
 * "schema"?}`).
 * @returns undefined for other operations
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseTableOperation({ operation, json }: ComposedRequest): TableOperation | undefined {
  if (operation !== 'CreateTable' && operation !== 'DropTable') return undefined
  const { name, schema, partitions, replicas, engine: alias } = parseJson(tableOperationSchema, json, operation)
  if (operation === 'DropTable')
    return { name, plan: async (cluster) => planDrop(cluster, await findTableToDrop(cluster, name, schema)) }
  const engine = alias && resolveEngineAlias(alias)
  return { name, plan: (cluster) => planCreation(cluster, { name, schema, replicas, partitions, engine }) }
}

const tableOperationSchema = z.object({
  name: nonEmptyString,
  schema: z.optional(nonEmptyString),
  partitions: z.optional(integer(1, MAX_PARTITIONS)),
  replicas: z.optional(integer(1, MAX_REPLICAS)),
  engine: z.optional(nonEmptyString),
})
