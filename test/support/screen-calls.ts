// The procedures of the screens on one cluster, with short signatures for tests. They reject with the original errors.

import type { inferRouterInputs } from '@trpc/server'
import { apiRouter } from '#app/api/router'
import type { ApiContext } from '#app/api/trpc'
import type { LocalNodes } from '#app/session/local-nodes'
import { OpenCluster } from '#app/session/open-cluster'
import type { Session } from '#app/session/session'
import { createVectorTable } from '#app/session/start-table-job'
import type { VectorTableDescription } from '#database/client/cluster-client'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import type { KeyInput, TextOrHex } from '#tools/inspection/keys/keyspace'
import type { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { absentPart } from './absent-part'
import { closedSession } from './closed-session'

type Inputs = inferRouterInputs<typeof apiRouter>
type Keyspace = Inputs['keyspace']

/** A session that shows one cluster for ever. */
export const sessionShowing = (cluster: OpenCluster, parts: Partial<Session> = {}): Session =>
  absentPart<Session>({
    view: closedSession,
    shown: cluster,
    requireShown: () => cluster,
    follow: (start) => {
      const stops = start(cluster)
      return () => {
        for (const stop of stops) stop?.()
      }
    },
    ...parts,
  })

/** A cluster that reports nothing, for tests of the API itself. */
export const absentCluster = (parts: Partial<OpenCluster>): OpenCluster =>
  absentPart<OpenCluster>({
    local: undefined,
    reader: absentPart<ClusterReader>({ lastNames: NO_TABLES, folders: undefined }),
    monitor: absentPart(),
    poller: absentPart(),
    timeline: absentPart(),
    tableJobs: absentPart(),
    ...parts,
  })

/** The cluster of a reader. With `stepping`, its requests are traced. */
export const openCluster = (reader: ClusterReader, stepping?: ClusterStepping): OpenCluster =>
  new OpenCluster(reader, { local: stepping && absentPart<LocalNodes>({ stepping, record: () => undefined }) })

/** All procedures, on one cluster. */
export function procedures(cluster: OpenCluster) {
  const context = { session: sessionShowing(cluster), lessons: { clusterChangedByUser: () => undefined } }
  return apiRouter.createCaller(context as ApiContext, {
    onError: ({ error }) => {
      throw error.cause ?? error
    },
  })
}

const clusterOf = (source: ClusterReader | OpenCluster, stepping?: ClusterStepping) =>
  source instanceof OpenCluster ? source : openCluster(source, stepping)

export type KeyspaceCalls = ReturnType<typeof keyspaceCalls>

export function keyspaceCalls(source: ClusterReader | OpenCluster, stepping?: ClusterStepping) {
  const { keyspace } = procedures(clusterOf(source, stepping))
  return {
    line: (options: Keyspace['line'] = {}) => keyspace.line(options),
    resolve: (key: KeyInput) => keyspace.resolve({ key }),
    prefixes: (tableId: number, text: TextOrHex) => keyspace.prefixes({ tableId, text }),
    find: (tableIds: number[] | undefined, text: TextOrHex) => keyspace.find({ tableIds, text }),
    page: keyspace.page,
    value: (key: KeyInput) => keyspace.value({ key }),
    encodeRow: (tableId: number, cells: Keyspace['encodeRow']['cells'], replaced?: Keyspace['encodeRow']['replaced']) =>
      keyspace.encodeRow({ tableId, cells, replaced: replaced && { key: replaced.key, value: replaced.value } }),
    exportRows: (
      tableId: number,
      format: Keyspace['exportRows']['format'],
      from: Keyspace['exportRows']['from'],
      extras?: Keyspace['exportRows']['extras'],
      options: Partial<Keyspace['exportRows']> = {},
    ) => keyspace.exportRows({ tableId, format, from, extras, ...options }),
    importRows: (
      tableId: number,
      rows: Readonly<Keyspace['importRows']['rows']>,
      options: Omit<Keyspace['importRows'], 'tableId' | 'rows' | 'importId'>,
    ) => keyspace.importRows({ tableId, rows: [...rows], importId: 'import', ...options }),
    put: (key: KeyInput, value: Uint8Array, timeToLiveMs: number | undefined) =>
      keyspace.put({ key, value, timeToLiveMs }),
    expiry: (key: KeyInput) => keyspace.expiry({ key }),
    delete: (key: KeyInput) => keyspace.delete({ key }),
    restore: (key: KeyInput, deletedAt: bigint) => keyspace.restore({ key, deletedAt }),
    compareAndSet: (
      key: KeyInput,
      expected: Uint8Array | undefined,
      value: Uint8Array | undefined,
      expiry: Partial<Keyspace['compareAndSet']> = {},
    ) => keyspace.compareAndSet({ key, expected, value, ...expiry }),
  }
}

export type TableCalls = ReturnType<typeof tableCalls>

export function tableCalls(reader: ClusterReader, stepping?: ClusterStepping) {
  const cluster = openCluster(reader, stepping)
  const { tables } = procedures(cluster)
  return {
    cluster,
    tree: () => tables.tree(),
    completeness: () => tables.completeness(),
    detail: (tableId: number) => tables.detail({ tableId }),
    preview: tables.preview,
    create: (table: Inputs['tables']['create'], step?: 'each' | false) =>
      (step ? tables.createInSteps : tables.create)(table),
    createVectors: (table: VectorTableDescription) => createVectorTable(cluster, table, false),
    dropPreview: (tableId: number) => tables.dropPreview({ tableId }),
    drop: (tableId: number, step?: 'each' | false) => (step ? tables.dropInSteps : tables.drop)({ tableId }),
    jobs: () => cluster.tableJobs.list(),
    giveUp: (jobId: string) => cluster.tableJobs.giveUp(jobId),
    onJob: cluster.tableJobs.onJob,
  }
}
