import type { OptionTable } from '#app/options/option-table'
import type { Options } from '#app/options/parse-options'
import { bytesToHex } from '#base/bytes/hex'
import type { ClusterClient } from '#database/client/cluster-client'
import { secretFile } from '#database/cluster/workspace/secret-file'
import { shortNodeName } from '#database/model/node-number'
import { isRead } from '#database/tracing/common/request-steps'
import { planCreation, planDrop, type TableChangePlan } from '#tools/operations/change-table'
import { findTableToDrop } from '#tools/operations/find-table'
import { type OperatedCluster, withWriter } from '#tools/operations/operated-cluster'
import { bytesJson } from '#tools/row-files/common/cell-json'
import { type ClusterStepping, TRACED_WAIT_MS } from '#tools/stepping/cluster-stepping'
import { listTraceableNodes } from '#tools/stepping/remote-stepping'
import {
  planTracedPut,
  planTracedGet,
  type TracedRowRequest,
  tracedValue,
  waitForCompleteTrace,
} from '#tools/stepping/traced-rows'
import { defineCommand, exitStatus, jsonLine, unlessInterrupted, type CommandContext } from '../command'
import { requireOwnCluster, withClient } from '../connection'
import { schemaOption, secretFileOption, writingOptions } from '../options'
import { hexOption, keyOptions, resolveKeyCodec, previewBytes, type UserKeyCodec } from '../rows/byte-arguments'
import { hasRawKey, readKeyArguments, readPairArguments } from '../rows/row-arguments'
import { replicaOptionsOf } from '../tables/creation-options'
import { newTableOptions, readNewTable } from '../tables/new-table'
import { decodeNamedCells, shortCell, type NamedCells } from '../tables/table-rows'
import { formatReadPath, tryReadPath } from './read-path-output'
import { stepKeysHelp, stepThroughTrace } from './step-through-trace'
import { traceJson, formatTraceTree } from './trace-output'

const traceOptions = {
  step: { help: 'pause at every stage and step with keys; time is paused on all nodes meanwhile' },
  ...secretFileOption,
  ...writingOptions,
} as const satisfies OptionTable

const details = `With --step, the command waits for keys. ${stepKeysHelp}.
All nodes resume when the command ends.`

const tracePutCommand = defineCommand({
  details,
  options: { ...keyOptions, ...hexOption, ...traceOptions },
  async run(options, context) {
    const pairOf = await readPairArguments(options, context)
    return traceKey(options, context, (codec, cluster) =>
      planTracedPut(cluster, { table: codec.table, ...pairOf(codec) }, { signal: context.signal }),
    )
  },
})

const traceGetCommand = defineCommand({
  details,
  options: { ...keyOptions, ...hexOption, ...traceOptions },
  async run(options, context) {
    const keysOf = await readKeyArguments(options, context)
    return traceKey(options, context, (codec, cluster) =>
      planTracedGet(cluster, { table: codec.table, keys: keysOf(codec) }, { signal: context.signal }),
    )
  },
})

const traceCreateCommand = defineCommand({
  details: `It creates the table as "table create" does.\n\n${details}`,
  options: { ...newTableOptions, ...traceOptions },
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    const description = readNewTable(name, options, context.output)
    return runTraced(options, context, async (cluster) =>
      tracedTable('CreateTable', name, options, (writer) =>
        planCreation(withWriter(cluster, writer), description, replicaOptionsOf(context)),
      ),
    )
  },
})

const traceDropCommand = defineCommand({
  details: `It waits as "table drop" does, until more than half of the stores of each region have deleted it.\n\n${details}`,
  options: { ...schemaOption, ...traceOptions },
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    return runTraced(options, context, async (cluster) => {
      const table = await findTableToDrop(cluster, name, options.schema)
      return tracedTable('DropTable', table.name, options, async (writer) =>
        planDrop(withWriter(cluster, writer), table),
      )
    })
  },
})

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
  /** Returns the columns of a value that was read, or undefined if it is not a row of a table with columns. */
  readonly decodeRow?: (value: Uint8Array) => NamedCells | undefined
}

/** Prepares the traced creation or drop of a table. `plan` gets a client whose clock stops while the request is paused. */
function tracedTable(
  operation: 'CreateTable' | 'DropTable',
  name: string,
  options: Options<typeof traceOptions, typeof keyOptions & typeof hexOption>,
  plan: (writer: ClusterClient) => Promise<TableChangePlan>,
): TracedOperation {
  return {
    subject: name,
    async start(stepping, isStepped) {
      const change = await plan(stepping.client)
      const timeoutMs = isStepped ? TRACED_WAIT_MS : options.timeout
      return stepping.traceTable(operation, { name, keys: [] }, isStepped, (traceId) =>
        change.run({ traceId, timeoutMs }),
      )
    },
  }
}

/** Traces a request for a single key, and returns the exit status. */
function traceKey(
  options: Options<typeof traceOptions & typeof keyOptions & typeof hexOption>,
  context: CommandContext,
  plan: (codec: UserKeyCodec, cluster: OperatedCluster) => Promise<TracedRowRequest>,
): Promise<number> {
  return runTraced(options, context, async (cluster) => {
    const codec = await resolveKeyCodec(cluster, options)
    const { key, request } = await plan(codec, cluster)
    const decodeRow = (value: Uint8Array | undefined) =>
      codec.table && !hasRawKey(options) ? decodeNamedCells(codec.table, key, value) : undefined
    const keyCells = decodeRow(undefined)?.map(([, cell]) => shortCell(cell))
    return {
      subject: keyCells?.join(', ') ?? previewBytes(codec.decode(key)),
      decodeRow,
      start: (stepping, step) => stepping.run(request, { step }),
      readKey: isRead(request.operation) ? key : undefined,
    }
  })
}

/** Runs an operation with tracing, prints its trace, and returns the exit status. */
function runTraced(
  options: Options<typeof traceOptions, typeof keyOptions & typeof hexOption>,
  context: CommandContext,
  prepare: (cluster: OperatedCluster) => Promise<TracedOperation>,
): Promise<number> {
  const isStepped = options.step
  options.refuseTogether('step', ['json'])
  return withClient(context, options, 'writes', async (client, { connection, cluster }) => {
    const file = options['secret-file']
    const secrets = file === undefined ? undefined : secretFile((path, kind) => context.readFile(path, kind), file)
    await requireOwnCluster(client, context.signal)
    const { subject, start, readKey, decodeRow } = await prepare(cluster)
    const nodes = await listTraceableNodes(client, context.signal)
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
      const value = hasRead ? await tracedValue(cluster, readKey, view, context.signal) : undefined
      const readerId = view.stages.findLast(({ stage }) => stage === 'rawEngine.get')?.nodeId
      const reader = hasRead ? nodes.find(({ nodeId }) => nodeId === readerId) : undefined
      const readPath = reader && (await tryReadPath(client, reader.serverAddress, traceId))
      if (options.json) {
        const read = hasRead ? { found: value !== undefined, value: value === undefined ? null : bytesJson(value) } : {}
        await context.output.write(jsonLine({ ...traceJson(view, nameOf), ...read, ...(readPath && { readPath }) }))
      } else {
        const outcomeLine =
          value === undefined
            ? `The key ${subject} has no value.`
            : describeValue(value, decodeRow?.(value), options.hex)
        await context.output.write(
          `${formatTraceTree(view, traceNames, context.terminalColumns(), hasRead ? outcomeLine : undefined)}\n`,
        )
        if (reader && readPath)
          await context.output.write(`\n${formatReadPath(readPath, shortNameOf(reader.nodeId))}\n`)
      }
      return hasRead && value === undefined ? exitStatus.notFound : exitStatusOfTrace(view.summary.state)
    } finally {
      await remoteSession.close()
    }
  })
}

function describeValue(value: Uint8Array, row: NamedCells | undefined, isHex = false): string {
  if (row === undefined) return `The value is ${isHex ? bytesToHex(value) : previewBytes(value)}`
  return `The row is ${row.map(([name, cell]) => `${name} = ${shortCell(cell)}`).join(', ')}`
}

function exitStatusOfTrace(state: string): number {
  if (state === 'done') return exitStatus.ok
  return state === 'unknown' ? exitStatus.outcomeUnknown : exitStatus.failed
}
