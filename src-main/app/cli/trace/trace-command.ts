import { fromBinary } from '@bufbuild/protobuf'
import { bytesToHex } from '#base/bytes/hex'
import { addressOf, type ClusterClient, type OperationOptions } from '#database/client/cluster-client'
import { secretFile } from '#database/cluster/workspace/secret-file'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { nodeNameOf, shortNodeName } from '#database/model/node-number'
import { isRead } from '#database/tracing/common/request-steps'
import type { ComposedRequest, TraceView } from '#database/tracing/tracing-views'
import { KvGetResponseSchema, TxnGetResponseSchema } from '#proto/dingodb/store_pb'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { TableNames } from '#tools/inspection/keys/key-view'
import { firstExistingKey } from '#tools/inspection/keys/scan-pairs'
import { checkExpiry } from '#tools/inspection/keys/write-pair'
import { bytesJson } from '#tools/inspection/row-files/common/cell-json'
import type { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { getRequest, putRequest } from '#tools/stepping/common/composed-request'
import type { RemoteNodeAddress } from '#tools/stepping/remote-stepping'
import { exitStatus, jsonLine, unlessInterrupted, type Command, type CommandContext } from '../command'
import { requireOwnCluster, withClient } from '../connection'
import { schemaOption, readTimeoutMs, writingOptions, type Option, type ParsedOptions } from '../options'
import { hexOption, keyOptions, resolveKeyCodec, previewBytes, type UserKeyCodec } from '../rows/byte-arguments'
import { readKeyArguments, readPairArguments } from '../rows/row-arguments'
import { findTableToDrop } from '../tables/find-table'
import { newTableOptions, readNewTable } from '../tables/new-table'
import { stepKeysHelp, stepThroughTrace, waitForCompleteTrace } from './step-through-trace'
import { traceJson, formatTraceTree } from './trace-output'

const traceOptions: readonly Option[] = [
  { name: 'step', help: 'pause at every stage and step with keys; time is paused on all nodes meanwhile' },
  {
    name: 'secret-file',
    placeholder: 'FILE',
    help: 'needed for nodes that another account or machine runs: joined copies of the file "secret" in their folders',
  },
  ...writingOptions,
]

const details = `With --step, the command waits for keys. ${stepKeysHelp}.
All nodes resume when the command ends.`

const tracePutCommand: Command = {
  details,
  options: [...keyOptions, hexOption, ...traceOptions],
  async run(options, context) {
    const pairOf = await readPairArguments(options, context)
    return traceKey(options, context, async (codec, client, names) => {
      const { keys, value, expiresAtMs } = pairOf(codec)
      const key = await firstExistingKey(client, names, keys.map(codec.encode), { signal: context.signal })
      checkExpiry(client, { key, value, expiresAtMs })
      const timeToLiveMs = expiresAtMs && Math.ceil(expiresAtMs - client.clock.wallTimeMs())
      return { key: codec.decode(key), request: { ...putRequest({ key, value, timeToLiveMs }), expiresAtMs } }
    })
  },
}

const traceGetCommand: Command = {
  details,
  options: [...keyOptions, hexOption, ...traceOptions],
  async run(options, context) {
    const keysOf = await readKeyArguments(options, context)
    return traceKey(options, context, async (codec, client, names) => {
      const key = await firstExistingKey(client, names, keysOf(codec).map(codec.encode), { signal: context.signal })
      return { key: codec.decode(key), request: getRequest(key) }
    })
  },
}

const currentValue = (client: ClusterClient, key: Uint8Array, signal: AbortSignal): Promise<Uint8Array | undefined> =>
  isTransactionalKey(key)
    ? client.transactions.run((transaction) => transaction.get(key), { signal })
    : client.kv.get(key, { signal })

const traceCreateCommand: Command = {
  details: `It creates the table as "table create" does.\n\n${details}`,
  options: [...newTableOptions, ...traceOptions],
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    const prepareCreation = readNewTable(name, options, context)
    return runTraced(options, context, async (client) => {
      const createTable = await prepareCreation(client)
      return tracedTable('CreateTable', name, options, createTable)
    })
  },
}

const traceDropCommand: Command = {
  details: `It waits as "table drop" does, until more than half of the stores of each region have deleted it.\n\n${details}`,
  options: [schemaOption, ...traceOptions],
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    return runTraced(options, context, async (_client, reader) => {
      const table = await findTableToDrop(reader, name, options.text('schema'), context.signal)
      return tracedTable('DropTable', table.name, options, (client, callOptions) =>
        'indexId' in table ? client.vectors.drop(table, callOptions) : client.tables.drop(table, callOptions),
      )
    })
  },
}

/** The `trace` commands, which run one operation and print its stages on all nodes. */
export const traceCommands = {
  put: tracePutCommand,
  get: traceGetCommand,
  create: traceCreateCommand,
  drop: traceDropCommand,
}

interface TracedOperation {
  /** The key or the table, as the headline shows it. */
  readonly subject: string
  readonly start: (stepping: ClusterStepping, isStepped: boolean) => Promise<{ readonly traceId: string }>
  /** The key in the store that a read asks for. Other operations have none. */
  readonly readKey?: Uint8Array | undefined
}

/** Prepares the traced creation or drop of a table. `work` gets a client whose clock stops while the request is paused. */
function tracedTable(
  operation: 'CreateTable' | 'DropTable',
  name: string,
  options: ParsedOptions,
  work: (client: ClusterClient, callOptions: OperationOptions & { readonly wait: true }) => Promise<unknown>,
): TracedOperation {
  const timeoutMs = readTimeoutMs(options)
  return {
    subject: name,
    start: (stepping, isStepped) =>
      stepping.traceTable(operation, { name, keys: [] }, isStepped, async (traceId) => {
        await work(stepping.client, { traceId, timeoutMs, wait: true })
      }),
  }
}

/** Traces a request for a single key, and returns the exit status. */
function traceKey(
  options: ParsedOptions,
  context: CommandContext,
  requestOf: (
    codec: UserKeyCodec,
    client: ClusterClient,
    names: TableNames,
  ) => Promise<{ readonly key: Uint8Array; readonly request: ComposedRequest }>,
): Promise<number> {
  return runTraced(options, context, async (client, reader) => {
    const codec = await resolveKeyCodec(reader, options, context.signal)
    const { key, request } = await requestOf(codec, client, await reader.catalogue())
    return {
      subject: previewBytes(key),
      start: (stepping, step) => stepping.run(request, { step }),
      readKey: isRead(request.operation) ? codec.encode(key) : undefined,
    }
  })
}

/** Runs an operation with tracing, prints its trace, and returns the exit status. */
function runTraced(
  options: ParsedOptions,
  context: CommandContext,
  prepare: (client: ClusterClient, reader: ClusterReader) => Promise<TracedOperation>,
): Promise<number> {
  const isStepped = options.flag('step')
  options.refuseTogether('step', ['json'])
  return withClient(context, options, 'writes', async (client, { connection, reader }) => {
    const file = options.text('secret-file')
    const secrets = file === undefined ? undefined : secretFile(context, file)
    await requireOwnCluster(client, context.signal)
    const { subject, start, readKey } = await prepare(client, reader)
    const nodes = await listNodes(client, context.signal)
    const { coordinators, addressMap } = connection
    const nodesWithSecrets = await Promise.all(
      nodes.map(async (node) => ({ ...node, secret: await secrets?.find(node.serverAddress) })),
    )
    const describeKey = () => subject
    const openPromise = context.openStepping({ coordinators, nodes: nodesWithSecrets, addressMap, describeKey })
    const remoteSession = await unlessInterrupted(openPromise, context.signal)
    const { controller } = remoteSession.stepping
    const nameByNodeId = new Map([[0, 'client'], ...nodes.map(({ nodeId, name }) => [nodeId, name] as const)])
    const nameOf = (nodeId: number) => nameByNodeId.get(nodeId) ?? `node ${nodeId}`
    const shortNameOf = (nodeId: number) => shortNodeName(nameOf(nodeId))
    const byAddress = new Map(nodes.map(({ nodeId, serverAddress }) => [serverAddress, shortNameOf(nodeId)]))
    const traceNames = { nameOf: shortNameOf, byAddress }
    try {
      const stopWatching = controller.watch()
      const { traceId } = await start(remoteSession.stepping, isStepped)
      if (isStepped) await stepThroughTrace(controller, traceId, traceNames, context)
      await waitForCompleteTrace(controller, traceId, context)
      stopWatching()
      const view = controller.trace(traceId)
      const hasRead = readKey !== undefined && view.summary.state === 'done'
      const value = hasRead ? await tracedValue(client, readKey, view, context.signal) : undefined
      if (options.flag('json')) {
        const read = hasRead ? { found: value !== undefined, value: value === undefined ? null : bytesJson(value) } : {}
        await context.output.write(jsonLine({ ...traceJson(view, nameOf), ...read }))
      } else {
        const shown = value === undefined ? undefined : options.flag('hex') ? bytesToHex(value) : previewBytes(value)
        const outcomeLine = shown === undefined ? `The key ${subject} has no value.` : `The value is ${shown}`
        await context.output.write(
          `${formatTraceTree(view, traceNames, context.terminalColumns(), hasRead ? outcomeLine : undefined)}\n`,
        )
      }
      return hasRead && value === undefined ? exitStatus.notFound : exitStatusOfTrace(view.summary.state)
    } finally {
      await remoteSession.close()
    }
  })
}

function exitStatusOfTrace(state: string): number {
  if (state === 'done') return exitStatus.ok
  return state === 'unknown' ? exitStatus.outcomeUnknown : exitStatus.failed
}

/** Returns the coordinators that answer, followed by the stores, each sorted by id. */
async function listNodes(client: ClusterClient, signal: AbortSignal): Promise<readonly RemoteNodeAddress[]> {
  const [coordinatorMap, allStores] = await Promise.all([
    client.inspection.coordinatorMap({ signal }),
    client.inspection.stores({ signal }),
  ])
  const stores = allStores.flatMap(({ id, serverLocation }) => {
    const serverAddress = addressOf(serverLocation)
    return serverAddress === undefined ? [] : [{ nodeId: id, serverAddress }]
  })
  const addresses = coordinatorMap.coordinatorLocations.flatMap((location) => addressOf(location) ?? [])
  const coordinators = await Promise.all(addresses.map((address) => coordinatorAt(client, address, signal)))
  return [...namedAndSortedById(coordinators.filter((node) => node !== undefined)), ...namedAndSortedById(stores)]
}

async function coordinatorAt(client: ClusterClient, serverAddress: string, signal: AbortSignal) {
  try {
    const info = await client.inspection.node(serverAddress).nodeInfo({ signal, timeoutMs: COORDINATOR_TIMEOUT_MS })
    return info === undefined ? undefined : { nodeId: info.id, serverAddress }
  } catch {
    // The coordinator is down.
    return undefined
  }
}

const COORDINATOR_TIMEOUT_MS = 2_000

const namedAndSortedById = (nodes: ReadonlyArray<Omit<RemoteNodeAddress, 'name'>>): RemoteNodeAddress[] =>
  nodes.toSorted((one, other) => one.nodeId - other.nodeId).map((node) => ({ ...node, name: nodeNameOf(node.nodeId) }))

/** Returns the value that a traced request has read. */
async function tracedValue(
  client: ClusterClient,
  storeKey: Uint8Array,
  { stages }: TraceView,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const response = stages.find(({ stage }) => stage === 'client.result')?.before[0]
  if (response !== undefined && response.bytes.length === response.length) {
    const schema = isTransactionalKey(storeKey) ? TxnGetResponseSchema : KvGetResponseSchema
    const { value } = fromBinary(schema, response.bytes)
    if (value.length > 0) return value
  }
  // Read the key again: the trace truncates long responses, and an empty one does not show whether there is a value.
  return currentValue(client, storeKey, signal)
}
