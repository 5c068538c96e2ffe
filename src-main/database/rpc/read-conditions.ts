// Conditions under which a request is safe to send to a remote cluster. Some reads of DingoDB are expensive, have side
// effects, or crash a node, depending on their arguments. reading-methods.ts assigns the conditions to methods.

import { compareBytes, keyAfter, noBytes } from '#base/bytes/bytes'
import { ClusterRole } from '#proto/dingodb/common_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import { TsoOpType } from '#proto/dingodb/meta_pb'
import { IsolationLevel } from '#proto/dingodb/store_pb'
import { CONFIG_QUERY_VALUE, switchFlags } from '../model/switches'

/** The user's permissions and the known state of the cluster, which decide whether a request may be sent. */
export interface GuardContext {
  /** Whether the user has allowed changes. Harmful reads stay refused. */
  readonly mayChange?: boolean | undefined
  /** The sentence that says how to allow changes, if that differs from the window's way. */
  readonly howToAllowChanges?: string | undefined
  /** Whether the user explicitly asked for this call, which allows it even if it is expensive. */
  readonly isRequested?: boolean | undefined
  /** The newest timestamp that the coordinators reported. Default: none. */
  readonly currentTimestamp?: bigint | undefined
  /** The safe points that stores have named, by region id. Default: none. */
  readonly safePoints?: ReadonlyMap<number, bigint> | undefined
  /** The role of the called node. Default: unknown. */
  readonly nodeRole?: ClusterRole | undefined
}

/** The fields that conditions look at. Requests of several services share their names. */
export interface ConditionalRequest {
  readonly context?: { readonly regionId?: bigint; readonly isolationLevel?: IsolationLevel }
  readonly startTs?: bigint
  readonly maxTs?: bigint
  readonly coprocessor?: unknown
  readonly streamMeta?: ConditionalRequest
  readonly close?: boolean
  readonly startKey?: Uint8Array
  readonly endKey?: Uint8Array
  readonly offset?: bigint
  readonly limit?: bigint | number
  readonly getMemoryInfo?: boolean
  readonly includeArchive?: boolean
  readonly archiveLimit?: number
  readonly opType?: TsoOpType
  readonly needHoldIfAbsent?: boolean
  readonly type?: DebugType
  readonly useScalarFilter?: boolean
  readonly controlConfigVariable?: ReadonlyArray<{ readonly name?: string; readonly value?: string }>
  readonly parameter?: { readonly search?: { readonly value?: { readonly efSearch?: number } } }
}

/** A check that returns the request to send, possibly adjusted, or a message that says why it is refused and what to do. */
export type ReadCondition = (request: ConditionalRequest, context: GuardContext) => ConditionalRequest | string

const MAX_TIMESTAMP = 2n ** 63n - 1n
const MAX_DUMPED_KEYS = 1_000n
/** The offset of DumpRegion is limited because nodes iterate over all keys before it. */
const MAX_DUMP_OFFSET = 1_000n

export const allowAlways: ReadCondition = (request) => request

/** Refuses a scan with a coprocessor: its limit counts the pairs that are returned, not those that are read. */
export const refuseCoprocessor: ReadCondition = (request) =>
  request.coprocessor === undefined
    ? request
    : 'With a coprocessor, one call can read a whole region. Leave it out, and filter the pairs here.'

/**
 * Refuses a read at a future timestamp. Since DingoDB 3.1, a read raises the region's maximum access timestamp to its
 * `start_ts`, and later transactions commit above it (store_service.cc, SetTxnAccessMaxTs). The lowest timestamp that the
 * region accepts delays none, because no transaction can begin below it.
 */
export const requirePastTimestamp: ReadCondition = (request, { currentTimestamp = 0n, safePoints }) => {
  const { context, startTs = 0n } = request
  const isLowest = startTs >= 1n && startTs <= (safePoints?.get(Number(context?.regionId)) ?? 0n) + 1n
  const readsLatestCommitted = isLowest && context?.isolationLevel === IsolationLevel.ReadCommitted
  if (readsLatestCommitted || (startTs >= 1n && startTs <= currentTimestamp)) return request
  return `Its start_ts ${startTs} could delay later transactions. Ask the coordinators for the current timestamp first.`
}

/** Returns a changed copy of a request. It drops `$typeName`, because protobuf fills in missing fields only for plain objects. */
const copyWith = (request: ConditionalRequest, changes: ConditionalRequest): ConditionalRequest =>
  Object.assign({}, request, changes, { $typeName: undefined })

/** Makes a request close its stream. Otherwise the node keeps a snapshot for 60 s. */
const withStreamClosed = (request: ConditionalRequest): ConditionalRequest =>
  copyWith(request, { streamMeta: copyWith(request.streamMeta ?? {}, { close: true }) })

/** Allows a transactional scan at a past timestamp and without a coprocessor, and makes it close its stream. */
export const restrictTxnScan: ReadCondition = (request, context) => {
  const refusal = [refuseCoprocessor, requirePastTimestamp]
    .map((condition) => condition(request, context))
    .find((result) => typeof result === 'string')
  return refusal ?? withStreamClosed(request)
}

/** Requires a limit for a lock scan, and sets `max_ts` to the maximum: nodes log a warning for each lock above it. */
export const restrictLockScan: ReadCondition = (request) => {
  const limited = requireLimit(request, {})
  return typeof limited === 'string' ? limited : withStreamClosed(copyWith(limited, { maxTs: MAX_TIMESTAMP }))
}

export const requireLimit: ReadCondition = (request) =>
  (request.limit ?? 0) > 0 ? request : 'Without a limit, it can read everything. Set a limit above 0.'

/** Allows a dump of a single key only, because nodes log each record with its content. */
export const requireSingleKey: ReadCondition = (request) => {
  const { startKey = noBytes, endKey = noBytes } = request
  const isOneKey = startKey.length > 0 && compareBytes(endKey, keyAfter(startKey)) === 0
  return isOneKey ? request : 'It has no limit. Ask for one key: end_key must be start_key followed by a zero byte.'
}

export const refuseMemoryInfo: ReadCondition = (request) =>
  request.getMemoryInfo === true
    ? 'With get_memory_info, the coordinator measures all its data. Leave it out.'
    : request

export const requireArchiveLimit: ReadCondition = (request) =>
  request.includeArchive === true && !((request.archiveLimit ?? 0) > 0)
    ? 'It would return all jobs of the last days. Set archive_limit.'
    : request

/** Allows reading the TSO's current timestamp. Allocating new timestamps needs the permission to make changes. */
export const restrictTsoRequest: ReadCondition = (request, { mayChange, howToAllowChanges }) =>
  request.opType === TsoOpType.OP_QUERY_TSO_INFO || (mayChange === true && request.opType === TsoOpType.OP_GEN_TSO)
    ? request
    : `It would take or change timestamps. ${howToAllowChanges ?? 'Use OP_QUERY_TSO_INFO to read the current one.'}`

const rolesWithRegions: ReadonlyArray<ClusterRole | undefined> = [
  ClusterRole.STORE,
  ClusterRole.INDEX,
  ClusterRole.DOCUMENT,
]

/**
 * Allows a request only for nodes that have regions, because such a request crashed a coordinator of DingoDB 3.1
 * (node_service.cc, GET_STORE_REGION_META).
 */
export const requireNodeWithRegions: ReadCondition = (request, { nodeRole }) =>
  rolesWithRegions.includes(nodeRole) ? request : 'It ends the process of a coordinator. Send it to a store.'

export const refuseIndexLoading: ReadCondition = (request, context) =>
  request.needHoldIfAbsent === true
    ? 'With need_hold_if_absent, the node loads or builds the index. Leave it out.'
    : requireNodeWithRegions(request, context)

/** Allows the known reports of a node, but the one that reads whole regions only if the user has asked for it. */
export const restrictDebugType: ReadCondition = (request, { isRequested }) => {
  const { type = DebugType.NONE } = request
  if (type === DebugType.STORE_REGION_ACTUAL_METRICS && isRequested !== true) {
    return 'The node would read all keys of the regions to count them. Use STORE_REGION_METRICS.'
  }
  return DebugType[type] === undefined ? `Its type ${type} is unknown, so it may change the cluster.` : request
}

/**
 * Restricts DumpRegion to a few keys of a region on a store, and to the first ones unless the user has asked. It can crash a node
 * with vector indexes (debug_service.cc, DumpRawVectorRegion).
 */
export const restrictRegionDump: ReadCondition = (request, { nodeRole, isRequested }) => {
  const { offset = 0n, limit = 0n } = request
  if (nodeRole !== ClusterRole.STORE) return 'It can crash nodes that are not stores. Read the region with a scan.'
  if (offset < 0n || (offset > MAX_DUMP_OFFSET && isRequested !== true) || limit < 0) {
    return `The node would read all keys before the offset ${offset}. Use at most ${MAX_DUMP_OFFSET}, or a scan.`
  }
  return BigInt(limit) > MAX_DUMPED_KEYS ? copyWith(request, { limit: MAX_DUMPED_KEYS }) : request
}

/** Refuses a vector scan with a scalar filter, because `max_scan_count` limits the matches, not the scan. */
export const refuseScalarFilter: ReadCondition = (request) =>
  request.useScalarFilter === true
    ? 'With a scalar filter, one call can read a whole region. Leave it out, and filter the vectors here.'
    : request

/** Refuses `efSearch` unless changes are allowed: a node keeps it for all later searches of the region, from any client. */
export const refuseEfSearch: ReadCondition = (request, { mayChange }) =>
  mayChange === true || (request.parameter?.search?.value?.efSearch ?? 0) === 0
    ? request
    : 'Its efSearch would stay set for the searches of all other clients. Leave it out.'

/** Whether a ControlConfig request only reads flags that are known to be safe to query (docs/reference/security.md). */
export function onlyQueriesSwitches({ controlConfigVariable = [] }: ConditionalRequest): boolean {
  const knownFlags: readonly string[] = Object.values(switchFlags)
  const isQuery = controlConfigVariable.every(
    ({ name = '', value }) => value === CONFIG_QUERY_VALUE && knownFlags.includes(name),
  )
  return isQuery && controlConfigVariable.length > 0
}
