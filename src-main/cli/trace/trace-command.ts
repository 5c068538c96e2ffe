import { fromBinary } from '@bufbuild/protobuf'
import { getRequest, putRequest } from '../../shared/composed-request'
import { bytesToHex } from '../../shared/hex'
import { isRead } from '../../shared/request-steps'
import { nodeNameOf } from '../../shared/node-number'
import { isTransactionalKey } from '../../shared/store-key'
import { bytesJson } from '../../shared/row-files/row-json'
import { secretFile } from '../../cluster/secret-file'
import { KvGetResponseSchema, TxnGetResponseSchema } from '../../rpc/generated/dingodb/store_pb'
import type { ComposedRequest, TraceView } from '../../tracing/tracing-views'
import type { ClusterClient } from '../../client/cluster-client'
import { addressOf } from '../../client/cluster-client'
import type { TableNames } from '../../inspection/key-view'
import { keyWithValue } from '../../inspection/scan-pairs'
import type { RemoteNodeAddress } from '../../stepping/remote-stepping'
import type { KeyWords } from '../byte-arguments'
import { hexOption, keyOptions, keyWords, readable } from '../byte-arguments'
import type { Command, CommandWorld } from '../command'
import { exitStatus, jsonLine, unlessInterrupted } from '../command'
import { requireOwnCluster, withClient } from '../connection'
import type { Option, ParsedOptions } from '../options'
import { refused, writingOptions } from '../options'
import { readKeys, readPair } from '../row-arguments'
import { stepKeysHelp, stepWalk, untilWhole } from './step-walk'
import { traceJson, traceTree } from './trace-output'

const traceOptions: readonly Option[] = [
  ...keyOptions,
  hexOption,
  { name: 'step', help: 'pause at every stage and step with keys; time is paused on all nodes meanwhile' },
  { name: 'otlp', placeholder: 'FILE', help: 'also write the trace as OTLP JSON' },
  { name: 'mermaid', placeholder: 'FILE', help: 'also write it as a Mermaid sequence diagram' },
  {
    name: 'secret-file',
    placeholder: 'FILE',
    help: 'needed for nodes that another account or machine runs: joined copies of the file "secret" in their folders',
  },
  ...writingOptions,
]

const exportFormats = ['otlp', 'mermaid'] as const

const details = `With --step, the command waits for keys. ${stepKeysHelp}.
All nodes resume when the command ends.`

const tracePutCommand: Command = {
  details,
  options: traceOptions,
  async run(options, world) {
    const pairOf = await readPair(options, world)
    return trace(options, world, async (words, client, names) => {
      const { keys, value } = pairOf(words)
      const key = await keyWithValue(client, names, keys.map(words.encode), { signal: world.signal })
      return { key: words.decode(key), request: putRequest({ key, value }) }
    })
  },
}

const traceGetCommand: Command = {
  details,
  options: traceOptions,
  async run(options, world) {
    const keysOf = await readKeys(options, world)
    return trace(options, world, async (words, client, names) => {
      const key = await keyWithValue(client, names, keysOf(words).map(words.encode), { signal: world.signal })
      return { key: words.decode(key), request: getRequest(key) }
    })
  },
}

const currentValue = (client: ClusterClient, key: Uint8Array, signal: AbortSignal): Promise<Uint8Array | undefined> =>
  isTransactionalKey(key)
    ? client.transactions.run((transaction) => transaction.get(key), { signal })
    : client.kv.get(key, { signal })

interface TracedOperation {
  readonly key: Uint8Array
  readonly request: ComposedRequest
}

export const traceCommands = { put: tracePutCommand, get: traceGetCommand }

/** @returns the exit status */
function trace(
  options: ParsedOptions,
  world: CommandWorld,
  requestOf: (words: KeyWords, client: ClusterClient, names: TableNames) => Promise<TracedOperation>,
): Promise<number> {
  const isStepped = options.flag('step')
  options.refuseTogether('step', ['json'])
  for (const format of exportFormats) {
    if (options.text(format) === '-')
      throw refused(`--${format} needs a file, because the trace is printed to standard output`)
  }
  return withClient(world, options, 'writes', async (client, { connection, reader }) => {
    const file = options.text('secret-file')
    const secrets = file === undefined ? undefined : secretFile(world, file)
    await requireOwnCluster(client, world.signal)
    const words = await keyWords(reader, options, world.signal)
    const { key, request } = await requestOf(words, client, await reader.catalogue())
    const nodes = await nodesOf(client, world.signal)
    const { coordinators, addressMap } = connection
    const withSecrets = await Promise.all(
      nodes.map(async (node) => ({ ...node, secret: await secrets?.find(node.serverAddress) })),
    )
    const describeKey = () => Promise.resolve(readable(key))
    const opening = world.openStepping({ coordinators, nodes: withSecrets, addressMap, describeKey })
    const remote = await unlessInterrupted(opening, world.signal)
    const { controller } = remote.stepping
    const names = new Map([[0, 'client'], ...nodes.map(({ nodeId, name }) => [nodeId, name] as const)])
    const nameOf = (nodeId: number) => names.get(nodeId) ?? `node ${String(nodeId)}`
    try {
      const stopWatching = controller.watch()
      const { traceId } = await remote.stepping.run(request, { step: isStepped })
      if (isStepped) await stepWalk(controller, traceId, nameOf, world)
      await untilWhole(controller, traceId, world)
      stopWatching()
      const view = controller.trace(traceId)
      const hasRead = isRead(request.operation) && view.summary.state === 'done'
      const value = hasRead ? await tracedValue(client, words.encode(key), view, world.signal) : undefined
      if (options.flag('json')) {
        const read = hasRead ? { found: value !== undefined, value: value === undefined ? null : bytesJson(value) } : {}
        await world.output.write(jsonLine({ ...traceJson(view, nameOf), ...read }))
      } else {
        const shown = value === undefined ? undefined : options.flag('hex') ? bytesToHex(value) : readable(value)
        const found = shown === undefined ? `The key ${readable(key)} has no value.` : `The value is ${shown}`
        await world.output.write(`${traceTree(view, nameOf, hasRead ? found : undefined)}\n`)
      }
      for (const format of exportFormats) {
        const file = options.text(format)
        if (file === undefined) continue
        await world.writeFile(file, new TextEncoder().encode(controller.export(traceId, format)))
      }
      return hasRead && value === undefined ? exitStatus.notFound : statusOf(view.summary.state)
    } finally {
      await remote.close()
    }
  })
}

function statusOf(state: string): number {
  if (state === 'done') return exitStatus.ok
  return state === 'unknown' ? exitStatus.outcomeUnknown : exitStatus.failed
}

/** Running nodes, coordinators first, by id. */
async function nodesOf(client: ClusterClient, signal: AbortSignal): Promise<readonly RemoteNodeAddress[]> {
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
  return [...byId(coordinators.filter((node) => node !== undefined)), ...byId(stores)]
}

async function coordinatorAt(client: ClusterClient, serverAddress: string, signal: AbortSignal) {
  try {
    const info = await client.inspection.node(serverAddress).nodeInfo({ signal, timeoutMs: COORDINATOR_WITHIN_MS })
    return info === undefined ? undefined : { nodeId: info.id, serverAddress }
  } catch {
    // The coordinator is down.
    return undefined
  }
}

const COORDINATOR_WITHIN_MS = 2_000

const byId = (nodes: ReadonlyArray<Omit<RemoteNodeAddress, 'name'>>): RemoteNodeAddress[] =>
  nodes.toSorted((one, other) => one.nodeId - other.nodeId).map((node) => ({ ...node, name: nodeNameOf(node.nodeId) }))

/** The value that a traced request has read. */
async function tracedValue(
  client: ClusterClient,
  storeKey: Uint8Array,
  { stages }: TraceView,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const answer = stages.find(({ stage }) => stage === 'client.result')?.before[0]
  if (answer !== undefined && answer.bytes.length === answer.length) {
    const schema = isTransactionalKey(storeKey) ? TxnGetResponseSchema : KvGetResponseSchema
    const { value } = fromBinary(schema, answer.bytes)
    if (value.length > 0) return value
  }
  // The trace cuts long answers, and an empty one does not show whether there is a value.
  return currentValue(client, storeKey, signal)
}
