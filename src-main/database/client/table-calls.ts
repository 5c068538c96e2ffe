// Schema lookups and waits that the clients for tables and for vector tables share.
import { Budget } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { text } from '#locales/database/text'
import { RegionState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import {
  EntityType,
  MetaService,
  ReservedSchemaIds,
  type DingoCommonId,
  type RangeDistribution,
  type Schema,
} from '#proto/dingodb/meta_pb'
import { ALL_TENANTS } from '../model/region'
import { errnoOf, isUnknownMethod } from '../rpc/errors/dingo-error'
import { toNumber } from '../rpc/messages/int64'
import type { Deadline, OperationOptions } from './calls/deadline'
import type { ClientCore } from './client-core'
import type { LeaderWait } from './regions/region-creations'
import { addressOf } from './regions/region-route'
import { commonId } from './table-description'
import { schemaNamer, type SchemaName, type Tenant } from './tenants'

export interface NamedSchema extends SchemaName {
  readonly id: number
}

/** A schema as the coordinators list it. */
export interface ClusterSchema extends NamedSchema {
  /** Whether the schema has vector tables or document indexes. */
  readonly hasIndexes: boolean
}

export interface RegionProgress {
  readonly ready: number
  readonly total: number
}

const MAX_CONCURRENT_SCHEMA_READS = 8
const CREATE_TIMEOUT_MS = 30_000
/** The extra time for each partition of a new table. A busy machine creates ten per second. */
const CREATE_TIMEOUT_PER_PARTITION_MS = 100

/** Returns the default time limit for creating a table with this many partitions. */
export const creationTimeoutMs = (partitions: number): number =>
  CREATE_TIMEOUT_MS + partitions * CREATE_TIMEOUT_PER_PARTITION_MS

/** Returns the id of a schema in the form of DingoDB's protocol. */
export const schemaIdOf = (schemaId: number): DingoCommonId =>
  commonId(EntityType.SCHEMA, ReservedSchemaIds.ROOT_SCHEMA, schemaId)

/** Reads the schemas of all tenants, including ROOT. */
export async function readSchemas(core: ClientCore, deadline: Deadline): Promise<ClusterSchema[]> {
  const request = { schemaId: schemaIdOf(ReservedSchemaIds.ROOT_SCHEMA), tenantId: ALL_TENANTS }
  const { schemas } = await core.callCoordinator(MetaService.method.getSchemas, request, deadline)
  const nameOf = schemaNamer(schemas.some(({ tenantId }) => tenantId !== 0n) ? await readTenants(core, deadline) : [])
  return schemas.map((schema) => clusterSchemaOf(schema, nameOf(Number(schema.tenantId), schema.name)))
}

async function readTenants(core: ClientCore, deadline: Deadline): Promise<Tenant[]> {
  try {
    const { tenants } = await core.callCoordinator(MetaService.method.getTenants, {}, deadline)
    return tenants.map(({ id, name }) => ({ tenantId: Number(id), name }))
  } catch (thrown) {
    // Without the list, the tenants' ids serve as their names.
    if (isUnknownMethod(thrown) || SandboxError.is(thrown, 'NOT_SAVED')) return []
    throw thrown
  }
}

/** Finds a schema of the default tenant. @throws SandboxError CLIENT_NOT_FOUND */
export async function getSchemaByName(core: ClientCore, name: string, deadline: Deadline): Promise<ClusterSchema> {
  const schema = await undefinedOnErrno(Errno.ESCHEMA_NOT_FOUND, async () => {
    return (await core.callCoordinator(MetaService.method.getSchemaByName, { schemaName: name }, deadline)).schema
  })
  if (schema?.id !== undefined) return clusterSchemaOf(schema, { name: schema.name })
  const errorText = text(name.includes('/') ? 'tableErrors.schemaOfTenant' : 'tableErrors.noSchema', { schema: name })
  throw new SandboxError('CLIENT_NOT_FOUND', errorText, { details: { schema: name } })
}

const clusterSchemaOf = ({ id, indexIds }: Schema, name: SchemaName): ClusterSchema => ({
  ...name,
  id: toNumber(id?.entityId ?? 0n, 'The id of a schema'),
  hasIndexes: indexIds.length > 0,
})

/** Calls `list` for one schema or for all, and joins the results. It skips schemas for which `mayHaveAny` is false. */
export async function listInSchemas<Item>(
  core: ClientCore,
  options: OperationOptions & { readonly schema?: string | undefined },
  list: (schema: NamedSchema, deadline: Deadline) => Promise<ReadonlyArray<Item | undefined>>,
  mayHaveAny: (schema: ClusterSchema) => boolean = () => true,
): Promise<Item[]> {
  const budget = new Budget('tables')
  const deadline = core.deadline({ budget, ...options })
  const semaphore = new Semaphore(MAX_CONCURRENT_SCHEMA_READS)
  const schemas =
    options.schema === undefined
      ? await readSchemas(core, deadline)
      : [await getSchemaByName(core, options.schema, deadline)]
  const lists = await Promise.all(
    schemas
      .filter(mayHaveAny)
      .filter((schema) => schema.id !== (ReservedSchemaIds.ROOT_SCHEMA as number))
      .map((schema) =>
        semaphore.run(() => {
          budget.check()
          return list(schema, deadline)
        }),
      ),
  )
  return lists.flat().filter((item) => item !== undefined)
}

/** Runs `find`, and returns undefined if it fails with this errno. */
export async function undefinedOnErrno<Result>(
  errno: Errno,
  find: () => Promise<Result | undefined>,
): Promise<Result | undefined> {
  try {
    return await find()
  } catch (thrown) {
    if (errnoOf(thrown) === errno) return undefined
    throw thrown
  }
}

/** Returns the wait for {@link awaitLeaders} that ends when all `total` regions of a new table are ready. */
export function tableWait(
  table: { readonly name: string; readonly total: number; readonly read: () => Promise<RangeDistribution[]> },
  onProgress: ((progress: RegionProgress) => void) | undefined,
): LeaderWait {
  const { name, total, read } = table
  let before = -1
  return {
    poll: async () => {
      const regions = await read()
      const unreadyRegions = regions.filter((region) => !isReady(region))
      const ready = regions.length - unreadyRegions.length
      if (ready !== before) onProgress?.({ ready, total })
      before = ready
      return ready >= total ? undefined : unreadyRegions.map(regionIdIn)
    },
    progress: () => text('regionErrors.regionsReady', { ready: Math.max(0, before), count: total, table: name }),
  }
}

/** Applies the same rule as `isRegionReady` to a `RangeDistribution`. */
const isReady = ({ leader, status }: RangeDistribution): boolean =>
  status?.state !== RegionState.REGION_NEW && addressOf(leader) !== undefined

/** Returns the id of a region that the coordinators list for a table. */
export const regionIdIn = ({ id }: RangeDistribution): number => toNumber(id?.entityId ?? 0n, 'The id of a region')
