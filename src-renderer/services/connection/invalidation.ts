import type { QueryCache, UseQueryEntry } from '@pinia/colada'
import type { TRPCClient } from '@trpc/client'
import { nextTick, toValue } from 'vue'
import type { ApiRouter } from '#app/api/router'

type Client = TRPCClient<ApiRouter>
type RouterName = keyof Client & string
type PathWith<Method extends string> = {
  [Router in RouterName]: {
    [Name in keyof Client[Router] & string]: Method extends keyof Client[Router][Name] ? `${Router}.${Name}` : never
  }[keyof Client[Router] & string]
}[RouterName]
type RouterOf<Path> = Path extends `${infer Router}.${string}` ? Router : never
type MutationPath = PathWith<'mutate'>

/** The path of a procedure that reads, such as `keyspace.page`. */
export type QueryPath = PathWith<'query'>

const rows: readonly QueryPath[] = [
  'keyspace.page',
  'keyspace.value',
  'keyspace.expiry',
  'keyspace.find',
  'keyspace.countRows',
  'inspection.keyVersions',
  'inspection.locate',
]
const regions: readonly QueryPath[] = [
  'keyspace.line',
  'tables.detail',
  'inspection.regionDetail',
  'inspection.events',
  'inspection.remoteOverview',
]
const tables: readonly QueryPath[] = ['tables.tree', 'keyspace.line', 'inspection.remoteOverview']
const files: readonly QueryPath[] = ['inspection.engine', 'inspection.locate']

/**
 * The queries that each mutation makes stale. A router's entry applies to all its mutations that have no entry of their
 * own. The list is empty if events report the change, or if no query shows it.
 */
const staleAfter: Record<RouterOf<MutationPath>, readonly QueryPath[]> &
  Partial<Record<MutationPath, readonly QueryPath[]>> = {
  connections: ['connections.list'],
  files: [],
  inspection: files,
  'inspection.endTransaction': ['inspection.locks', ...rows],
  keyspace: rows,
  lab: [],
  lessons: [],
  nodes: ['scheduling.get'],
  preferences: [],
  regions,
  'regions.compareRows': [],
  'regions.step': [],
  savedClusters: [],
  scheduling: ['scheduling.get', 'scheduling.decisions'],
  session: ['session.recent'],
  system: [],
  tables,
  tracing: [],
  vectors: ['vectors.page', 'vectors.row', 'vectors.search'],
  'vectors.create': tables,
  'vectors.createInSteps': tables,
  workbench: [],
  writeLoad: [],
}

/** Drops the read in flight, whose response could be older than a change. Reads again if it had one, or is in view. */
export function invalidateEntry(cache: QueryCache, entry: UseQueryEntry): void {
  const { options } = entry
  const mustRead = entry.pending !== null || toValue(options?.enabled) === true
  cache.invalidate(entry)
  if (!mustRead || options === null) return
  const query: typeof options.query = async (context) => {
    // Changes often end together, as when several rows are deleted. They need only one read.
    await nextTick()
    context.signal.throwIfAborted()
    return options.query(context)
  }
  // The entry keeps the error.
  cache.fetch(entry, { ...options, query }).catch(() => undefined)
}

/** Returns a client whose mutations invalidate queries. Failed ones do so too, because they may have had an effect. */
export function withInvalidation(client: Client, cache: QueryCache): Client {
  type Procedure = Record<string, (...parameters: unknown[]) => Promise<unknown>>
  const routers = client as unknown as Record<string, Record<string, Procedure>>
  const stalePathsByName: Partial<Record<string, readonly QueryPath[]>> = staleAfter

  function invalidateAfter(router: string, name: string): void {
    const stalePaths = stalePathsByName[`${router}.${name}`] ?? stalePathsByName[router] ?? []
    const predicate = ({ key: [paths] }: UseQueryEntry) => stalePaths.some((path) => (paths as string[]).includes(path))
    for (const entry of cache.getEntries({ predicate })) invalidateEntry(cache, entry)
  }

  return lazyRecord((router) =>
    lazyRecord((name) =>
      lazyRecord((method) => (...parameters: unknown[]) => {
        const result = routers[router]?.[name]?.[method]?.(...parameters)
        return method === 'mutate' ? result?.finally(() => invalidateAfter(router, name)) : result
      }),
    ),
  ) as Client
}

/** Returns an object that makes each property when it is read, as the tRPC client does. */
const lazyRecord = (valueOf: (name: string) => unknown): object =>
  new Proxy({}, { get: (_target, name) => valueOf(String(name)) })
