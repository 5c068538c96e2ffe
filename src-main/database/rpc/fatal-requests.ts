import type { DescMethod, DescService, MessageInitShape } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import type { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { RawEngine, ValueType, type IndexParameterSchema } from '#proto/dingodb/common_pb'
import type { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import type { DebugService } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { IndexService } from '#proto/dingodb/index_pb'
import type { MetaService } from '#proto/dingodb/meta_pb'
import type { StoreService } from '#proto/dingodb/store_pb'
import { USER_KEY_OFFSET } from '../model/keys/store-key'
import { VECTOR_KEY_BYTES } from '../model/keys/vector-key'
import type { CallContext, ServiceHandlers } from './call'
import { dingoError } from './errors/dingo-error'

// The requests that crash a DingoDB node, in dingo-store dc8c439c. Each kind has crashed a running node of that version or
// an earlier one, except for these, which we only found in its sources: an empty value with a `ttl` in KvBatchPut and
// KvPutIfAbsent, negative timestamps at index and document nodes, TxnScan with the stream of a TxnScanLock, a transfer to
// a peer without `raft_location`, and DumpRegion at an index node.
//
// Our nodes refuse them, so that users find the mistake before their client meets DingoDB. They serve those that DingoDB
// often survives, because other clients need them.

/** Returns why a request is fatal, or undefined if it is not. */
type Rule<Request> = (request: Request) => Text | undefined

type Rules<Service extends DescService> = {
  readonly [Name in keyof Service['method']]?: Rule<MessageInitShape<Service['method'][Name]['input']>>
}

/** Rules by the name of the service and the local name of the method. */
type RuleTable = Readonly<Record<string, Readonly<Record<string, Rule<never>>>>>

const MIN_FATAL_HNSW_ELEMENTS = 2 ** 31 - 1

/**
 * Returns why a negative value is fatal, or undefined if it is not negative. Timestamps and vector ids become parts of
 * keys, whose encoders abort below 0 (serial_helper.cc, vector/codec.cc).
 */
function detectNegative(field: string, value = 0n) {
  // TxnPessimisticLock has an unsigned field, which DingoDB reads as signed.
  const signedValue = BigInt.asIntN(64, value)
  return signedValue < 0n ? text('requestErrors.fatal.negative', { field, value: String(signedValue) }) : undefined
}

const detectNegativeStartTs: Rule<{ readonly startTs?: bigint }> = ({ startTs }) => detectNegative('start_ts', startTs)

interface KeyValueInit {
  readonly value?: Uint8Array
}

/**
 * Detects a put of an empty value with a TTL: the write succeeds, but each read aborts (mvcc/codec.cc, GetValueTTL). In
 * a compare-and-set, an empty value deletes the key instead.
 */
function detectEmptyValueWithTtl({
  ttl = 0n,
  kv,
  kvs,
}: {
  ttl?: bigint
  kv?: KeyValueInit | undefined
  kvs?: readonly KeyValueInit[]
}) {
  const isFatal = ttl > 0n && (kv === undefined ? kvs : [kv])?.some(({ value = noBytes }) => value.length === 0)
  return isFatal === true ? text('requestErrors.fatal.emptyWithTtl') : undefined
}

/**
 * Detects a key that is too short for its vector id. An index node refuses an empty key, and decodes the id in all
 * others (vector/codec.cc, UnPackageVectorId).
 */
function detectMissingVectorId(mutations: ReadonlyArray<{ readonly key?: Uint8Array }>) {
  const keyLengths = mutations.map(({ key = noBytes }) => key.length)
  const bytes = keyLengths.find((length) => length > 0 && length < VECTOR_KEY_BYTES && length !== USER_KEY_OFFSET)
  return bytes === undefined ? undefined : text('requestErrors.fatal.withoutId', { bytes })
}

/** The rules for transactions. DingoDB itself checks the timestamps of the other methods, or only compares them. */
const transactionRules = {
  txnGet: detectNegativeStartTs,
  txnBatchGet: detectNegativeStartTs,
  txnPessimisticLock: detectNegativeStartTs,
  txnPrewrite: detectNegativeStartTs,
  txnCommit: detectNegativeStartTs,
  txnBatchRollback: detectNegativeStartTs,
  txnCheckSecondaryLocks: detectNegativeStartTs,
  txnCheckTxnStatus: ({ lockTs }) => detectNegative('lock_ts', lockTs),
  txnDump: (request) => detectNegativeStartTs(request) ?? detectNegative('end_ts', request.endTs),
} satisfies Rules<typeof StoreService>

/** The rules for requests that are always fatal. The client does not send them, and our nodes refuse them. */
const alwaysFatalRules: RuleTable = {
  StoreService: {
    ...transactionRules,
    kvPut: detectEmptyValueWithTtl,
    kvBatchPut: detectEmptyValueWithTtl,
    kvPutIfAbsent: detectEmptyValueWithTtl,
    kvBatchPutIfAbsent: detectEmptyValueWithTtl,
  } satisfies Rules<typeof StoreService>,
  IndexService: {
    ...transactionRules,
    txnPrewrite: (request) => detectNegativeStartTs(request) ?? detectMissingVectorId(request.mutations ?? []),
    vectorScanQuery: ({ vectorIdStart }) => detectNegative('vector_id_start', vectorIdStart),
    // DingoDB builds a float index for a brute-force search (vector_reader.cc, BruteForceSearch).
    vectorSearch: ({ parameter, vectorWithIds = [] }) =>
      parameter?.useBruteForce === true && vectorWithIds.some(({ vector }) => vector?.valueType === ValueType.UINT8)
        ? text('requestErrors.fatal.binaryBruteForce')
        : undefined,
  } satisfies Rules<typeof IndexService>,
  DocumentService: transactionRules,
  CoordinatorService: {
    // The coordinators pass any number on to the stores (raft_store_engine.cc, GetRawEngine).
    createRegion: ({ rawEngine = RawEngine.RAW_ENG_ROCKSDB }) =>
      rawEngine === RawEngine.RAW_ENG_ROCKSDB || rawEngine === RawEngine.RAW_ENG_BDB
        ? undefined
        : text('requestErrors.fatal.rawEngine', { engine: String(rawEngine) }),
  } satisfies Rules<typeof CoordinatorService>,
}

/**
 * Detects an HNSW index with too large a capacity. A node that loads a saved index allocates memory for all elements at
 * once (vector_index_hnsw.cc, Load).
 */
function detectOversizedIndex(index: MessageInitShape<typeof IndexParameterSchema> | undefined) {
  const graph = index?.vectorIndexParameter?.vectorIndexParameter
  const isFatal = graph?.case === 'hnswParameter' && (graph.value.maxElements ?? 0) >= MIN_FATAL_HNSW_ELEMENTS
  return isFatal ? text('requestErrors.fatal.maxElements') : undefined
}

const cleanUpRules = {
  // Followers write to a response object that only the leader has (raft_apply_handler_txn.cc). Our stores refuse the
  // request if the region has followers.
  txnDeleteRange: () => text('requestErrors.fatal.deleteRange'),
  // A node has no safe point until its first round of garbage collection (txn_engine_helper.cc, Gc).
  txnGc: () => text('requestErrors.fatal.garbageCollection'),
} satisfies Rules<typeof StoreService>

/** The rules for requests that are fatal only in some states of a cluster. The client never sends them. */
const sometimesFatalRules: RuleTable = {
  StoreService: cleanUpRules,
  IndexService: cleanUpRules,
  DebugService: {
    // The leader converts the address without looking at it first (helper.cc, LocationToEndPoint).
    transferLeader: ({ peer }) =>
      peer?.raftLocation?.host ? undefined : text('requestErrors.fatal.withoutRaftAddress'),
  } satisfies Rules<typeof DebugService>,
  CoordinatorService: {
    createRegion: ({ indexParameter }) => detectOversizedIndex(indexParameter),
  } satisfies Rules<typeof CoordinatorService>,
  MetaService: {
    createIndex: ({ indexDefinition }) => detectOversizedIndex(indexDefinition?.indexParameter),
    updateIndex: ({ newIndexDefinition }) => detectOversizedIndex(newIndexDefinition?.indexParameter),
  } satisfies Rules<typeof MetaService>,
}

const findRule = (table: RuleTable, { parent, localName }: DescMethod) =>
  table[parent.name]?.[localName] as Rule<object> | undefined

/**
 * Returns why a request can crash a DingoDB node and what to do instead, or undefined if it cannot. Missing fields
 * count as their defaults.
 */
export const fatalReasonOf = (method: DescMethod, request: object): Text | undefined =>
  findRule(alwaysFatalRules, method)?.(request) ?? findRule(sometimesFatalRules, method)?.(request)

/** Creates the error, EILLEGAL_PARAMTETERS, with which our nodes answer a request that would crash a DingoDB node. */
export const fatalRequestError = (method: string, reason: Text): SandboxError =>
  dingoError(Errno.EILLEGAL_PARAMTETERS, text('requestErrors.fatal.refused', { method, reason }))

/** Returns handlers that throw {@link fatalRequestError} for the requests that would crash a DingoDB node. */
export function withFatalRequestGuard<Service extends DescService>(
  service: Service,
  handlers: ServiceHandlers<Service>,
): ServiceHandlers<Service> {
  const guarded = { ...handlers } as Record<string, ((request: object, call: CallContext) => unknown) | undefined>
  for (const method of service.methods) {
    const rule = findRule(alwaysFatalRules, method)
    const handler = guarded[method.localName]
    if (rule === undefined || handler === undefined) continue
    guarded[method.localName] = (request, call) => {
      const reason = rule(request)
      if (reason !== undefined) throw fatalRequestError(method.name, reason)
      return handler(request, call)
    }
  }
  return guarded as ServiceHandlers<Service>
}
