import * as z from 'zod/mini'
import type { Env, NodeSecrets } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { isHostPort } from '#base/strings/host-port'
import type { ClusterClientOptions, ClusterClient } from '#database/client/cluster-client'
import { connectToCluster, connectWithGuards } from '#database/client/connect'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import type { Transaction as ClientTransaction } from '#database/client/transactions/transaction'
import { hostEnv } from '#database/cluster/host-env'
import { integer, nonEmptyString, stringRecord, validate } from '#database/cluster/validation'
import { formatStoreKey } from '#database/model/keys/store-key'
import { resolveEngineAlias, type TableDescription } from '#database/model/rows/table-description'
import { partitionBoundary } from '#database/model/rows/table-rows'
import { AddressMap } from '#database/rpc/address-map'
import { grpcTransport } from '#database/rpc/grpc/grpc-transport'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { findingOf } from '#tools/inspection/diagnosis/findings'
import type { PossibleKeys } from '#tools/inspection/keys/typed-key'
import { parseVersionTag } from '#tools/inspection/nodes/node-versions'
import { type CatalogueTable, findTableById } from '#tools/inspection/tables/catalogue'
import { planCreation } from '#tools/operations/change-table'
import { shortName, findTable } from '#tools/operations/find-table'
import { expectTransactional, findKeyInTransaction } from '#tools/operations/rows'
import { type TracedRowRequest, waitForCompleteTrace } from '#tools/stepping/traced-rows'
import { probeCoordinators, discoverCoordinators } from '../cli/probe-coordinators'
import { type TableParts, LibraryTable, ownBytes } from './library-table'
import type { Client, Table, Transaction, Bytes, RowKey, RowScanOptions, ScanOptions, TypedRow } from './library-types'
import { readOptions, timeoutSchema, readBytes } from './read-options'
import { cellOf, keysOf, keysOfRow, rowOfPair, scanRows, type Write, writeOfPair, writeOfRow } from './table-arguments'

type ClientEnv = Pick<Env, 'clock' | 'random'> & { readonly secrets?: Pick<NodeSecrets, 'find'> | undefined }
type Connection = Pick<ClusterClientOptions, 'coordinators' | 'timeoutMs' | 'readOnly' | 'identity'> & {
  readonly addressMap?: AddressMap
}

/** Opens the client of `connect`, once a coordinator has answered. */
export async function connectLibraryClient(given: string | readonly string[], options: unknown): Promise<Client> {
  const {
    allowChanges,
    timeoutMs,
    addresses = {},
  } = readOptions(options, 'connect', { allowChanges: z.boolean(), timeoutMs: timeoutSchema, addresses: stringRecord })
  const coordinators = [given]
    .flat()
    .flatMap((list) => String(list).split(','))
    .map((address) => address.trim())
  const invalid = coordinators.length === 0 ? '' : coordinators.find((address) => !isHostPort(address))
  if (invalid !== undefined) {
    throw new SandboxError('INVALID_ARGUMENT', `"${invalid}" is not an address.`, {
      advice: ['Give HOST:PORT, such as 127.0.0.1:22001. Put an IPv6 address in brackets: [fd00::1]:22001.'],
    })
  }
  const rules = Object.entries(addresses).map(([from, to]) => ({ from, to }))
  const connection = {
    coordinators,
    addressMap: new AddressMap(rules, { coordinators }),
    timeoutMs,
    readOnly: allowChanges !== true,
  }
  const env = hostEnv()
  const client = connectWithGuards(env, connection)
  try {
    const context = { access: env.remoteAccess, signal: new AbortController().signal }
    const tag = await probeCoordinators(context, client, connection, undefined)
    // The client can then continue without the given coordinators.
    await discoverCoordinators(client, context.signal)
    return openLibraryClient(env, connection, { client, version: parseVersionTag(tag) })
  } catch (thrown) {
    await client.close()
    throw thrown
  }
}

/** Returns the library's client for a cluster. Without `remote`, that is one which this process runs. */
export function openLibraryClient(
  env: ClientEnv,
  connection: Connection,
  remote?: { readonly client: ClusterClient; readonly version: string | undefined },
): Client {
  const client = remote?.client ?? connectToCluster(env, connection)
  const reader = new ClusterReader(remote ? { kind: 'remote', ...remote } : { kind: 'local', client })
  const traces = new SerialQueue()
  const parts: TableParts = {
    reader,
    droppedIds: new Set(),
    // Only one program at a time can trace a cluster.
    trace: (request) => traces.run(() => runTrace(env, connection, client, request)),
  }
  // The type of the rows is the user's own claim.
  const open = async <Columns>(table: CatalogueTable) =>
    new LibraryTable(parts, table, await reader.catalogue()) as Table<unknown> as Table<Columns>
  const close = () => client.close()
  return {
    tables: async () => (await reader.catalogue(0)).tables.map(shortName).toSorted(),
    async table(name) {
      reader.invalidateTables()
      return open(await findTable(reader, String(name), undefined))
    },
    async createTable(name, options = {}) {
      const plan = await planCreation(reader, readTableDescription(name, options))
      return open(await findTableById(reader, (await plan.run()).tableId))
    },
    async transaction(work) {
      if (typeof work !== 'function')
        throw new SandboxError('INVALID_ARGUMENT', 'transaction() takes a function, which receives the transaction.')
      if (client.isReadOnly)
        throw new SandboxError(
          'CLIENT_READ_ONLY',
          'A transaction takes a new timestamp even if it only reads, so connect with allowChanges.',
        )
      let last: ClientTransaction | undefined
      const result = await client.transactions.run((transaction) => work(transactionOf(parts, (last = transaction))))
      // The caller may close the client next, which would leave the other rows locked.
      await last?.finished
      return result
    },
    async doctor() {
      const { outcome, problems, nodes } = await diagnoseCluster(client)
      const findings = problems.map((problem) => findingOf(problem, { nodes }))
      return { verdict: outcome, findings: findings.map(({ steps: _, ...finding }) => finding) }
    },
    close,
    [Symbol.asyncDispose]: close,
  }
}

/** Reads the arguments of `createTable`. @throws SandboxError INVALID_ARGUMENT */
function readTableDescription(name: string, options: unknown): TableDescription {
  const {
    splitAt = [],
    replicas,
    transactional,
    engine,
    columns: types,
    key,
  } = readOptions(options, 'createTable', {
    splitAt: z.array(z.unknown()),
    replicas: integer(1),
    transactional: z.boolean(),
    engine: nonEmptyString,
    columns: stringRecord,
    key: z.array(nonEmptyString),
  })
  const table: TableDescription = {
    ...validate(z.object({ name: nonEmptyString }), { name }, 'createTable()'),
    columns: types && Object.entries(types).map(([column, sqlType]) => ({ name: column, sqlType })),
    keyColumns: key,
    replicas,
    namespace: transactional === true ? 'x' : undefined,
    engine: engine && resolveEngineAlias(engine),
  }
  const boundaries = splitAt.map((value) =>
    types === undefined ? readBytes(value as Bytes) : partitionBoundary(table, cellOf('splitAt', value)),
  )
  return boundaries.length === 0 ? table : { ...table, partitions: { boundaries } }
}

async function runTrace(env: ClientEnv, connection: Connection, client: ClusterClient, { request }: TracedRowRequest) {
  // Tracing has clients of its own, and even a traced read takes control of the nodes.
  if (client.isReadOnly)
    throw new SandboxError('CLIENT_READ_ONLY', 'Tracing takes control of the nodes, so connect with allowChanges.')
  if (!(await client.inspection.isSandbox()))
    throw new SandboxError(
      'RPC_FAILED',
      'Only clusters of this program can be traced: DingoDB does not report its stages.',
    )
  const { listTraceableNodes, openRemoteStepping } = await import('#tools/stepping/remote-stepping')
  const nodes = await listTraceableNodes(client)
  const remote = await openRemoteStepping(env, grpcTransport, { ...connection, nodes, describeKey: formatStoreKey })
  try {
    const { controller } = remote.stepping
    controller.watch()
    const { traceId } = await remote.stepping.run(request, { step: false })
    await waitForCompleteTrace(controller, traceId, env)
    const view = controller.trace(traceId)
    if (view.summary.error !== undefined) throw SandboxError.deserialize(view.summary.error)
    return view
  } finally {
    await remote.close()
  }
}

function transactionOf(parts: TableParts, transaction: ClientTransaction): Transaction {
  const { reader } = parts
  const open = (table: unknown) => {
    const opened = LibraryTable.open(parts, table)
    expectTransactional(opened.definition)
    return opened
  }
  const find = (row: PossibleKeys) => findKeyInTransaction(reader, transaction, row)
  const put = async (write: Write) => transaction.put(await find(write), write.value)
  async function* scan(table: unknown, options?: ScanOptions) {
    yield* open(table).scanWith(options, (range, required) => transaction.scan(range, required))
  }
  return {
    get: async (table, key) => ownBytes(await transaction.get(await find(keysOf(open(table).definition, key)))),
    put: async (table, key, value) => put(writeOfPair(open(table).definition, key, value)),
    delete: async (table, key) => transaction.delete(await find(keysOf(open(table).definition, key))),
    scan,
    async getRow<Columns>(table: Table<Columns>, rowKey: RowKey) {
      const { definition } = open(table)
      const key = await find(keysOfRow(definition, rowKey))
      const value = await transaction.get(key)
      return value && (rowOfPair(definition, { key: key.subarray(PARTITION_PREFIX_LENGTH), value }) as Columns)
    },
    putRow: async (table, row) => put(writeOfRow(open(table).definition, row as TypedRow)),
    deleteRow: async (table, key) => transaction.delete(await find(keysOfRow(open(table).definition, key))),
    async *scanRows<Columns>(table: Table<Columns>, options?: RowScanOptions) {
      yield* scanRows(open(table).definition, options, (range) => scan(table, range)) as AsyncIterable<Columns>
    },
  }
}
