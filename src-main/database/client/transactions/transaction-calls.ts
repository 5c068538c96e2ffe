import type { DescMessage, DescMethod, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import { LOGICAL_BITS } from '#database/model/keys/timestamp'
import { lastTimestampOf } from '#database/rpc/messages/timestamps'
import type { StageName } from '#database/tracing/common/stages'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import { IsolationLevel, type ContextSchema } from '#proto/dingodb/store_pb'
import { MAX_KEYS_PER_CALL } from '../calls/call-sizes'
import type { Deadline } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import { forEachRegion, type BatchSender } from '../kv-client'
import type { RegionResponse } from '../regions/region-caller'
import type { RegionRoute } from '../regions/region-route'
import { serviceOf } from '../transactional-reads'

/**
 * Allocates `count` consecutive timestamps from the TSO, and returns the last one.
 * @throws SandboxError as {@link ClientCore.callCoordinator}
 */
export async function newTimestamp(core: ClientCore, deadline: Deadline, count = 1n): Promise<bigint> {
  const request = (totalCount: bigint) =>
    core.callCoordinator(MetaService.method.tsoService, { opType: TsoOpType.OP_GEN_TSO, count: totalCount }, deadline)
  // A breakpoint or a used-up budget must not affect other operations, so these do not share their call.
  const { traceId, budget } = deadline.callOptions()
  if (traceId !== undefined || budget !== undefined) return lastTimestampOf(await request(count))
  return core.timestampCalls.allocate(count, deadline, request)
}

/** Returns the physical part of a TSO timestamp, in ms. */
export const physicalMs = (timestamp: bigint): bigint => timestamp >> LOGICAL_BITS

/** Adds snapshot isolation to a request context, with the transactions whose locks the store should ignore. */
export const withSnapshotIsolation = (
  context: MessageInitShape<typeof ContextSchema>,
  resolvedLocks: ReadonlySet<bigint> = new Set(),
): MessageInitShape<typeof ContextSchema> => ({
  ...context,
  isolationLevel: IsolationLevel.SnapshotIsolation,
  resolvedLocks: [...resolvedLocks],
})

const STAGE_BY_METHOD: Readonly<Record<string, StageName>> = {
  TxnGet: 'client.txnGet',
  TxnScan: 'client.txnGet',
  TxnPessimisticLock: 'client.lockKeys',
  TxnPrewrite: 'client.prewrite',
  TxnCommit: 'client.commitPrimary',
  TxnBatchRollback: 'client.rollback',
  TxnPessimisticRollback: 'client.rollback',
  TxnCheckTxnStatus: 'client.checkStatus',
  TxnCheckSecondaryLocks: 'client.checkStatus',
  TxnResolveLock: 'client.resolveLock',
}

/** The methods that may have committed the transaction when their response is lost. */
const COMMITTING_METHODS: ReadonlySet<string> = new Set(['TxnPrewrite', 'TxnCommit'])

/**
 * Sends a transaction call to the region of a key, and retries it if the response is lost.
 * @throws SandboxError as `RegionCaller.call`
 */
export async function callRegion<Input extends DescMessage, Output extends DescMessage>(
  ...args: Parameters<typeof callRegionWithRoute<Input, Output>>
): Promise<MessageShape<Output>> {
  return (await callRegionWithRoute(...args)).response
}

/** Works like {@link callRegion}, and also returns the store that has answered. */
export function callRegionWithRoute<Input extends DescMessage, Output extends DescMessage>(
  core: ClientCore,
  method: DescMethodUnary<Input, Output>,
  key: Uint8Array,
  request: (context: MessageInitShape<typeof ContextSchema>, route: RegionRoute) => MessageInitShape<Input>,
  deadline: Deadline,
  stage = STAGE_BY_METHOD[method.name],
): Promise<RegionResponse<Output>> {
  const effect = COMMITTING_METHODS.has(method.name) ? 'idempotent' : 'read'
  const methodIn = (route: RegionRoute) => {
    const methods: Readonly<Record<string, DescMethod>> = serviceOf(route)
    // Index and document services have the same methods, with the same messages.
    return (methods[method.localName] as typeof method | undefined) ?? method
  }
  return core.caller.call({ method, methodIn, key, stage, effect, request }, deadline)
}

/**
 * Sends a request with a list of keys. Each region gets its own keys, in as many calls as they need.
 * @param onResponse receives each response, with the keys of its call
 * @throws SandboxError the first error of {@link callRegion}, after all calls have ended
 */
export function callRegions<Input extends DescMessage, Output extends DescMessage>(
  core: ClientCore,
  method: DescMethodUnary<Input, Output>,
  request: Omit<MessageInitShape<Input>, 'keys'> & { readonly keys: readonly Uint8Array[] },
  deadline: Deadline,
  onResponse: (response: MessageShape<Output>, sentKeys: readonly Uint8Array[]) => Promise<void> | void,
): Promise<void> {
  const sendBatch: BatchSender<Uint8Array> = async (takeKeys, firstKey) => {
    let keys: readonly Uint8Array[] = []
    const buildRequest = (context: MessageInitShape<typeof ContextSchema>, route: RegionRoute) => {
      keys = takeKeys(route)
      return { ...request, context, keys } as object as MessageInitShape<Input>
    }
    const response = await callRegion(core, method, firstKey, buildRequest, deadline)
    await onResponse(response, keys)
  }
  return forEachRegion(core, request.keys, (key) => key, deadline.callOptions(), sendBatch, MAX_KEYS_PER_CALL)
}
