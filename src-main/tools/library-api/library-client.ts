import * as z from 'zod/mini'
import type { Env, NodeSecrets } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import type { ClusterClient } from '#database/client/cluster-client'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import type { Transaction as ClientTransaction } from '#database/client/transactions/transaction'
import { integer, nonEmptyString, stringRecord, validate } from '#database/cluster/validation'
import { formatStoreKey } from '#database/model/keys/store-key'
import { resolveEngineAlias, type TableDescription } from '#database/model/rows/table-description'
import { partitionBoundary } from '#database/model/rows/table-rows'
import type { RpcTransport } from '#database/rpc/rpc-transport'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { findingOf } from '#tools/inspection/diagnosis/findings'
import type { PossibleKeys } from '#tools/inspection/keys/typed-key'
import { type CatalogueTable, findTableById } from '#tools/inspection/tables/catalogue'
import { planCreation } from '#tools/operations/change-table'
import { shortName, findTable } from '#tools/operations/find-table'
import { expectTransactional, findKeyInTransaction } from '#tools/operations/rows'
import { listTraceableNodes, openRemoteStepping, type RemoteSteppingOptions } from '#tools/stepping/remote-stepping'
import { type TracedRowRequest, waitForCompleteTrace } from '#tools/stepping/traced-rows'
import { throwUnchanged, whileChanging } from './call-outcome'
import { type TableParts, LibraryTable, ownBytes } from './library-table'
import type { Client, Table, Transaction, Bytes, RowKey, RowScanOptions, ScanOptions, TypedRow } from './library-types'
import { readOptions, readBytes } from './read-options'
import { cellOf, keysOf, keysOfRow, rowOfPair, type Write, writeOfPair, writeOfRow } from './table-arguments'
import type { TableScan } from './table-scan'

/** The cluster as a client of the library reaches it. Tracing opens connections of its own with these parts. */
export interface LibraryConnection extends Pick<RemoteSteppingOptions, 'coordinators' | 'addressMap'> {
  readonly env: Pick<Env, 'clock' | 'random'> & { readonly secrets?: Pick<NodeSecrets, 'find'> | undefined }
  readonly transport: Pick<RpcTransport, 'createChannels' | 'openStream'>
  readonly client: ClusterClient
  /** Set unless this process runs the cluster. */
  readonly remote?: { readonly version: string | undefined } | undefined
  /** Whether scans and writes of many rows wait for DingoDB's elections. Default: false. */
  readonly waitsForElections?: boolean
}

/** Returns the library's client for a real or a simulated cluster. */
export function openLibraryClient(connection: LibraryConnection): Client {
  const { client, remote } = connection
  const readerOf = (client: ClusterClient) =>
    new ClusterReader(remote ? { kind: 'remote', client, ...remote } : { kind: 'local', client })
  const reader = readerOf(client)
  const traces = new SerialQueue()
  const parts: TableParts = {
    reader,
    jobReader: connection.waitsForElections === true ? readerOf(client.forLongJobs()) : reader,
    droppedIds: new Set(),
    // Only one program at a time can trace a cluster.
    trace: (request) => traces.run(() => runTrace(connection, request)),
  }
  // The type of the rows is the user's own claim.
  const open = async <Columns>(table: CatalogueTable) =>
    new LibraryTable(parts, table, await reader.catalogue()) as Table<unknown> as Table<Columns>
  const close = () => client.close()
  return {
    tables: async () => (await reader.catalogue(0).catch(throwUnchanged)).tables.map(shortName).toSorted(),
    async table(name) {
      reader.invalidateTables()
      return open(await findTable(reader, String(name), undefined).catch(throwUnchanged))
    },
    async createTable(name, options = {}) {
      const plan = await planCreation(reader, readTableDescription(name, options)).catch(throwUnchanged)
      const created = plan.run().then(({ tableId }) => findTableById(reader, tableId))
      return open(await whileChanging('createTable', created))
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
      const result = await client.transactions
        .run((transaction) => work(transactionOf(parts, (last = transaction))))
        .catch(throwUnchanged)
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

async function runTrace({ env, transport, client, ...connection }: LibraryConnection, { request }: TracedRowRequest) {
  // Tracing has clients of its own, and even a traced read takes control of the nodes.
  if (client.isReadOnly)
    throw new SandboxError('CLIENT_READ_ONLY', 'Tracing takes control of the nodes, so connect with allowChanges.')
  if (!(await client.inspection.isSandbox()))
    throw new SandboxError(
      'RPC_FAILED',
      'Only clusters of this program can be traced: DingoDB does not report its stages.',
    )
  const nodes = await listTraceableNodes(client)
  const remote = await openRemoteStepping(env, transport, { ...connection, nodes, describeKey: formatStoreKey })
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
  const readPages = (scan: TableScan) =>
    scan.readWith(async function* (range, required) {
      for await (const pair of transaction.scan(range, required)) yield [pair]
    })
  return {
    get: async (table, key) => ownBytes(await transaction.get(await find(keysOf(open(table).definition, key)))),
    put: async (table, key, value) => put(writeOfPair(open(table).definition, key, value)),
    delete: async (table, key) => transaction.delete(await find(keysOf(open(table).definition, key))),
    async *scan(table: unknown, options?: ScanOptions) {
      yield* open(table).scan(options, readPages)
    },
    async getRow<Columns>(table: Table<Columns>, rowKey: RowKey) {
      const { definition } = open(table)
      const key = await find(keysOfRow(definition, rowKey))
      const value = await transaction.get(key)
      return value && (rowOfPair(definition, { key: key.subarray(PARTITION_PREFIX_LENGTH), value }) as Columns)
    },
    putRow: async (table, row) => put(writeOfRow(open(table).definition, row as TypedRow)),
    deleteRow: async (table, key) => transaction.delete(await find(keysOfRow(open(table).definition, key))),
    async *scanRows<Columns>(table: Table<Columns>, options?: RowScanOptions) {
      yield* open(table).scanRows(options, readPages) as AsyncIterable<Columns>
    },
  }
}
