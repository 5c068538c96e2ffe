// Our stores answer as DingoDB does, except where that would do harm. This file puts the harm back, so that tests can run
// our client against it. The numbers are those of src-main/database/client/README.md.
import { create } from '@bufbuild/protobuf'
import { onTestFinished, vi } from 'vitest'
import { errorIn } from '#database/client/regions/region-caller'
import * as decisions from '#database/engine/transactions/decide-transaction'
import { newestCommit, type KeyState, type KeyStates } from '#database/engine/transactions/key-states'
import { commitRecordOf, isRollback, lockedBy, rolledBack } from '#database/engine/transactions/outcomes'
import type {
  TransactionRequestOf,
  TransactionResponses,
  TransactionKind,
} from '#database/engine/transactions/transaction-request'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import {
  Action,
  Op,
  StoreService,
  TxnPrewriteRequest_PessimisticCheck as PessimisticCheck,
  WriteInfoSchema,
  type Context,
} from '#proto/dingodb/store_pb'

const { decideTransaction } = decisions
const READS_PER_MEMORY_LOCK = 10

/**
 * Gives DingoDB's defects to all nodes that start during this test.
 *
 * @param options.admitsIt whether the coordinators name a version of DingoDB. Otherwise the client trusts the stores.
 */
export function plantDingoDefects({ admitsIt = true } = {}): void {
  onTestFinished(() => {
    vi.restoreAllMocks()
  })
  vi.spyOn(decisions, 'decideTransaction').mockImplementation(decideWithDefects)
  const { add } = ServiceRegistry.prototype
  vi.spyOn(ServiceRegistry.prototype, 'add').mockImplementation(function (this: ServiceRegistry, service, handlers) {
    const changed: object = {
      ...handlers,
      ...(service === StoreService && storeHandlers(handlers as never)),
      ...(service === CoordinatorService && admitsIt && coordinatorHandlers(handlers as never)),
    }
    return add.call(this, service, changed)
  })
}

const coordinatorHandlers = ({
  hello,
}: ServiceHandlers<typeof CoordinatorService>): ServiceHandlers<typeof CoordinatorService> => ({
  hello: (request, call) =>
    request.isJustVersionInfo ? { versionInfo: { gitTagName: 'v4.0.0' } } : hello!(request, call),
})

/** D14, D15, D19: an early commit gets the timestamp after the latest read that this store remembers. */
function storeHandlers(own: ServiceHandlers<typeof StoreService>): ServiceHandlers<typeof StoreService> {
  const latestReads = new Map<bigint | undefined, bigint>()
  let reads = 0
  async function read<Answer>(
    { context, startTs }: { context?: Context | undefined; startTs: bigint },
    reading: Answer | Promise<Answer>,
  ): Promise<Answer> {
    latestReads.set(context?.regionId, greatest(latestReads.get(context?.regionId) ?? 0n, startTs))
    const answer = await reading
    if (errorIn(answer as object) !== undefined || ++reads % READS_PER_MEMORY_LOCK !== 0) return answer
    // D20: a read does not wait for the early commit of another client.
    throw dingoError(Errno.ETXN_MEMORY_LOCK_CONFLICT, 'A commit is in flight.')
  }
  return {
    txnGet: (request, call) => read(request, own.txnGet!(request, call)),
    txnBatchGet: (request, call) => read(request, own.txnBatchGet!(request, call)),
    txnScan: (request, call) => read(request, own.txnScan!(request, call)),
    txnPrewrite(request, call) {
      if (!request.tryOnePc && !request.useAsyncCommit) return own.txnPrewrite!(request, call)
      const latest = greatest(latestReads.get(request.context?.regionId) ?? 0n, request.startTs)
      return own.txnPrewrite!({ ...request, minCommitTs: greatest(latest + 1n, request.minCommitTs) }, call)
    },
  }
}

const decideWithDefects: typeof decideTransaction = (request, keys, leaderTs) => {
  switch (request.case) {
    case 'prewrite':
      return prewrite(request, keys)
    case 'pessimisticLock':
      return pessimisticLock(request, keys)
    case 'commit':
      return commit(request, keys)
    case 'checkTxnStatus':
      return checkStatus(request, keys)
    case 'resolveLock': {
      const { keys: asked, startTs } = request.value
      const lock = keys.locksOf(asked).find(({ lockTs, lockType }) => lockTs === startTs && lockType === Op.Lock)
      return lock === undefined ? decide(request, keys) : { txnResult: lockedBy(lock) }
    }
    default:
      return decide(request, keys, leaderTs)
  }
}

/** Decides by our rules, except for D19. @param seen returns the records of a key that the decision gets to see */
function decide<Kind extends TransactionKind>(
  request: TransactionRequestOf<Kind>,
  keys: KeyStates,
  leaderTs = 0n,
  seen = ({ records }: KeyState) => records,
): TransactionResponses[Kind] {
  const changes: Pick<KeyStates, 'get' | 'rollBack'> = {
    get: (key) => Object.create(keys.get(key), { records: { value: seen(keys.get(key)) } }) as KeyState,
    rollBack(key, startTs) {
      keys.rollBack(key, startTs)
      // D19: this replaces a commit that has the same timestamp.
      keys.putRecord(key, startTs, create(WriteInfoSchema, { startTs, op: Op.Rollback }))
    },
  }
  const view = new Proxy(keys, {
    get: (_, name: keyof KeyStates) => (name === 'get' || name === 'rollBack' ? changes[name] : keys[name].bind(keys)),
  })
  return decideTransaction(request, view, leaderTs) as TransactionResponses[Kind]
}

function prewrite(request: TransactionRequestOf<'prewrite'>, keys: KeyStates): TransactionResponses['prewrite'] {
  const { mutations, pessimisticChecks, startTs, minCommitTs } = request.value
  const states = mutations.map(({ key }) => keys.get(key))
  const trusted = new Set(states.filter((_, at) => pessimisticChecks[at] === PessimisticCheck.DO_PESSIMISTIC_CHECK))
  const isRepeated = states.some(({ lock }) => lock?.lockTs === startTs && lock.lockType !== Op.Lock)
  // D1: if the client says that it has locked a row, all commits of that row count as old, even its own.
  const answer = decide<'prewrite'>(request, keys, minCommitTs, (state) =>
    state.records.map((record) =>
      trusted.has(state) && !isRollback(record) ? { commitTs: 1n, info: { ...record.info, startTs: 0n } } : record,
    ),
  )
  // D3
  return isRepeated ? { ...answer, minCommitTs: 0n } : answer
}

function pessimisticLock(
  request: TransactionRequestOf<'pessimisticLock'>,
  keys: KeyStates,
): TransactionResponses['pessimisticLock'] {
  const { mutations, startTs, forUpdateTs, returnValues } = request.value
  const held = keys.locksOf(mutations.map(({ key }) => key)).filter(({ lockTs }) => lockTs === startTs)
  // D2: a prewritten row loses its write.
  for (const lock of held)
    if (lock.forUpdateTs > 0n && lock.forUpdateTs < forUpdateTs) keys.lock({ ...lock, lockType: Op.Lock })
  const answer = decide<'pessimisticLock'>(request, keys)
  if (!returnValues || held.length < mutations.length) return answer
  // D11: a repeated lock returns the values at the start of the transaction. Long ones are not at hand here.
  const kvs = held.map(({ key }) => {
    const old = newestCommit(keys.get(key).records.filter(({ commitTs }) => commitTs <= startTs))
    return { key, ...(old && { value: old.info.shortValue }) }
  })
  return { ...answer, kvs } as typeof answer
}

function commit(request: TransactionRequestOf<'commit'>, keys: KeyStates): TransactionResponses['commit'] {
  const { startTs, commitTs, keys: asked } = request.value
  for (const key of asked) {
    const state = keys.get(key)
    if (state.lock?.lockTs === startTs) continue
    // D5: versions before December 2025 do this even if the key is committed.
    if (state.lock !== undefined) return { txnResult: lockedBy(state.lock) }
    // D4
    const end = commitRecordOf(state, startTs)
    if (end !== undefined && end.commitTs !== commitTs) return { txnResult: rolledBack(key, startTs) }
  }
  return decide<'commit'>(request, keys)
}

function checkStatus(
  request: TransactionRequestOf<'checkTxnStatus'>,
  keys: KeyStates,
): TransactionResponses['checkTxnStatus'] {
  const { primaryKey, lockTs, callerStartTs } = request.value
  // A lock hides the commit of its own transaction.
  const answer = decide<'checkTxnStatus'>(request, keys, 0n, ({ lock, records }) =>
    lock?.lockTs === lockTs ? [] : records,
  )
  const { lock } = keys.get(primaryKey)
  if ((answer.lockTtl ?? 0n) === 0n || lock === undefined || lock.minCommitTs >= callerStartTs) return answer
  // D15: any caller moves the commit, even to a timestamp that will never come.
  keys.lock({ ...lock, minCommitTs: callerStartTs })
  return { ...answer, action: Action.MinCommitTSPushed }
}

const greatest = (one: bigint, other: bigint): bigint => (one > other ? one : other)
