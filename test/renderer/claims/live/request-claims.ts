import { retryActionFor } from '#database/client/calls/retry-policy'
import { Errno } from '#proto/dingodb/error_pb'
import type { Said } from '../claim'
import { isShortFor } from '../shortened'
import { valueAt } from '../true-run'
import { idOf } from '../truth'
import { duringRequest, mapOf } from './job-truth'
import { areSame, isAbout, LAG_MS, MS, ofLive, storesIn, type LiveClaim, type LiveTruth } from './live-truth'

// The claim of a step holds at some time while the step runs. Most say that the cluster was ready for just this step.

const lastCall = (truth: LiveTruth) => truth.calls.at(-1)
const waitsFor = (truth: LiveTruth, node: unknown) =>
  lastCall(truth)?.end === undefined && lastCall(truth)?.storeId === idOf(node)
const isRead = (truth: LiveTruth) => /Get$/.test(lastCall(truth)?.method ?? '')
const isSafe = (truth: LiveTruth) => truth.hasMajority((id) => truth.hasSavedOwn(id))
/** A store that is down or asks for votes follows as soon as the leader reaches it. */
const follows = (truth: LiveTruth, node: unknown) => truth.replica(node) !== undefined && !truth.leads(node)
const hasRaft = (truth: LiveTruth) => truth.replicas.length > 0
const rowsOf = (truth: LiveTruth) => [...new Set(truth.calls.flatMap(({ rows }) => Object.keys(rows)))]

/** Unless the user stops the program, it makes one of these calls next. */
const asks =
  (...methods: readonly string[]): LiveClaim =>
  (_said, truth) =>
    truth.nextCall === undefined ? truth.isFrozen && truth.calls.length > 0 : methods.includes(truth.nextCall.method)

/** Whether the user stops the store while it is still paused at one of these stages. */
function diesAt(truth: LiveTruth, node: unknown, ...stages: readonly string[]): boolean {
  const isThere = (then: LiveTruth) => stages.some((stage) => then.isPausedAt(stage, node))
  const isLeft = ({ at }: { readonly at: number }) => at > truth.event && !isThere(truth.at(at + LAG_MS * MS))
  const leftAt = truth.program.pauses.find(isLeft)?.at
  return isThere(truth) && leftAt !== undefined && truth.at(leftAt).will((then) => !then.isRunning(node), LAG_MS)
}
const diesApplying = (truth: LiveTruth, node: unknown) =>
  diesAt(truth, node, 'stateMachine.onApply', 'rawEngine.write', 'rawEngine.columnFamily')

/** A follower may have become the leader since the entry was committed. */
const hasRole = (truth: LiveTruth, node: unknown, leads: boolean) =>
  truth.actsAsLeader(node) === leads ||
  (!leads && (truth.replica(node)?.term ?? 0) > (truth.ownEntry?.term ?? Infinity))

/** Whether the store has a committed entry to apply, or needs none. */
function canApply(truth: LiveTruth, node: unknown, leads: boolean): boolean {
  const { committed = 0, applied = 0 } = truth.replica(node) ?? {}
  // A leader that is stopped applies the entry and hands over. Then the next leader applies it, too.
  const isAfterLeader =
    !leads && truth.stores.some((id) => truth.ever(id, (then) => then.role === 'leader' && then.applied > applied))
  return !hasRaft(truth) || ((isAfterLeader || hasRole(truth, node, leads)) && committed > applied && isSafe(truth))
}
const hasCondition = (truth: LiveTruth) => /PutIfAbsent|CompareAndSet/.test(lastCall(truth)?.method ?? '')

/** The store is about to apply the newest entry, and its engine will then have this. */
const applies =
  (change: 'value' | 'lock', leads: boolean): LiveClaim =>
  ({ node }, truth) => {
    if (!canApply(truth, node, leads)) return false
    if (diesApplying(truth, node)) return true
    const differs = (then: LiveTruth, row: string) => then.row(row, node)[change] !== truth.row(row, node)[change]
    return truth.will((then) =>
      rowsOf(truth).some((row) => then.row(row, node)[change] !== undefined && differs(then, row)),
    )
  }

/** A conflict shows only when the entry is applied. Then the client rolls the transaction back. */
const locks =
  (leads: boolean): LiveClaim =>
  (said, truth, sentence) =>
    applies('lock', leads)(said, truth, sentence) ||
    (truth.actsAsLeader(said['node']) === leads && callsOf(truth).some(({ method }) => method === 'TxnBatchRollback'))

const deletes =
  (leads: boolean): LiveClaim =>
  ({ node }, truth) =>
    (!hasRaft(truth) || hasRole(truth, node, leads)) &&
    (diesApplying(truth, node) ||
      rowsOf(truth).some((row) => truth.will((then) => then.row(row, node).value === undefined)))

/** Whether all these stores are to get the newest entry from the leader. */
const sends = ({ node, followers }: Said, truth: LiveTruth) =>
  truth.actsAsLeader(node) &&
  storesIn(followers).every((id) => id !== idOf(node) && follows(truth, id) && !truth.hasSavedOwn(id))

const took = ({ time }: Said, truth: LiveTruth) => {
  const { traceId } = truth.request ?? {}
  const end = truth.program.request.find(({ value }) => value?.traceId === traceId && value?.durationMs !== undefined)
  const answeredAt = truth.at(end?.at ?? 0).calls.findLast((call) => call.end !== undefined)?.end?.at
  const trueMs = truth.at(answeredAt ?? end?.at ?? 0).runningMsSince(truth.atRequest.event)
  // Between two steps, time runs until all nodes have paused again.
  const steps = truth.program.isFrozen.filter(({ at, value }) => value && at >= truth.atRequest.event).length
  return truth.isDone && isAbout(time, trueMs, (answeredAt === undefined ? 60 : 10) + trueMs / 20 + 25 * steps)
}

/** When the request's last call has ended; other requests may change its rows afterwards. */
const atAnswer = (truth: LiveTruth) => truth.at(lastCall(truth)?.end?.at ?? truth.event)

/** The stores that have what the request has written. */
function holders(truth: LiveTruth): readonly number[] {
  if (truth.ownEntry !== undefined)
    return truth.replicas.map(({ storeId }) => storeId).filter((id) => truth.hasSavedOwn(id))
  const [row = '', value] =
    Object.entries(
      (truth.calls.findLast(({ rows }) => Object.values(rows).some(Boolean)) ?? lastCall(truth))?.rows ?? {},
    )[0] ?? []
  if (hasRaft(truth)) return truth.holders(row, value)
  const isLost = (id: number) =>
    truth.regions(id)[truth.regionId]?.engine === 'STORE_ENG_MEMORY' &&
    truth.node(id)?.life !== atAnswer(truth).node(id)?.life
  return truth.stores.filter((id) => atAnswer(truth).row(row, id).value === value && !isLost(id))
}

const namesHolders = (said: Said, truth: LiveTruth) =>
  took(said, truth) &&
  areSame(
    storesIn(said['stores']),
    holders(truth).filter((id) => truth.isRunning(id)),
  )

const failsWith = (truth: LiveTruth, code: string) => truth.request?.error === code
/** In the end. */
const result = (truth: LiveTruth) =>
  truth.program.request.findLast(({ value }) => value?.traceId === truth.request?.traceId)?.value

const ends =
  (test: (error: string | undefined) => boolean): LiveClaim =>
  (_said, truth) =>
    result(truth)?.durationMs !== undefined && test(result(truth)?.error)
const isUnknown = (error: string | undefined) => error === 'CLIENT_OUTCOME_UNKNOWN'
const isFailure = (error: string | undefined) => error !== undefined && !isUnknown(error)

/** The state of the store's last call, from a pause at which its answer is ready. */
const answerOf = (truth: LiveTruth) => truth.program.calls.find(({ at }) => at === lastCall(truth)?.at)?.end

/** The client's reaction to the store's error. */
function reactionOf(truth: LiveTruth) {
  const refusal = answerOf(truth)?.refusal
  return refusal === undefined ? undefined : retryActionFor(Errno[refusal as keyof typeof Errno])
}
const losesAnswer = (truth: LiveTruth) =>
  diesAt(truth, lastCall(truth)?.storeId, 'storage.writeCallback', 'service.respond')

/** The store has proposed the entry, and answers with an error. */
const cannotConfirm: LiveClaim = (_said, truth) =>
  truth.ownEntry !== undefined && (reactionOf(truth) !== undefined || losesAnswer(truth))

/** Other requests may change the same rows, but they write other values. */
function changesNothing(truth: LiveTruth): boolean {
  if (!truth.request?.operation?.startsWith('Kv'))
    return !truth.will((then) => rowsOf(truth).some((row) => then.read(row) !== truth.atRequest.read(row)))
  return truth.calls.every(({ rows, end }) =>
    Object.entries(rows).every(([row, value]) =>
      value === undefined
        ? (end?.isAnswered === false || end?.refusal !== undefined) && truth.ownEntry === undefined
        : !truth.will((then) => then.read(row) === value),
    ),
  )
}

/** Unless a fault loses the answer. */
const getsAnswer: LiveClaim = (_said, truth) => lastCall(truth) !== undefined && answerOf(truth)?.refusal === undefined

const primaryIsCommitted = (truth: LiveTruth) =>
  rowsOf(truth).some((row) => truth.row(row).committedAtMs !== truth.atRequest.row(row).committedAtMs)

/** Whether a log of any region has had this entry. */
const wasAppended = (truth: LiveTruth, index: unknown, term: unknown) =>
  truth.everywhere.some(({ run }) =>
    run.appends.some(({ entries }) =>
      entries.some((each) => each.index === Number(index) && each.term === Number(term)),
    ),
  )

const isMapped = (truth: LiveTruth, region: unknown) => mapOf(truth)[Number(region)]?.state === 'REGION_NORMAL'

const commitsInLaterTerm = (truth: LiveTruth) =>
  isSafe(truth) && (truth.leader?.term ?? 0) > ((truth.ownEntry ?? truth.atRequest.leader)?.term ?? 0)

const wasLost: LiveClaim = (_said, truth) =>
  JSON.stringify(truth.command('tracing.release')?.input ?? {}).includes('drop')
const missesRow: LiveClaim = (_said, truth) => answerOf(truth)?.refusal === 'EKEY_NOT_FOUND'
const refuses = (truth: LiveTruth, store: unknown) =>
  lastCall(truth)?.storeId === idOf(store) && (answerOf(truth)?.isAnswered !== true || reactionOf(truth) !== undefined)

/** Whether the store's log is as it was at the last press. */
function isUnchanged(truth: LiveTruth, store: unknown): boolean {
  const press = truth.program.commands.findLast(({ at, path }) => at <= truth.event && path.startsWith('tracing.'))
  const logOf = (then: LiveTruth) => `${then.replica(store)?.last} ${then.replica(store)?.committed}`
  return logOf(truth) === logOf(truth.at(press?.at ?? 0))
}

const wroteNothing: LiveClaim = (_said, truth) =>
  truth.isOver &&
  Object.entries(lastCall(truth)?.rows ?? {}).every(([row, value]) => atAnswer(truth).read(row) !== value)

/** No store ever commits the entry, or has the value. */
const isLost: LiveClaim = (_said, truth) => {
  const { index = Infinity, term } = truth.ownEntry ?? {}
  const isCommitted = (then: LiveTruth) =>
    then.replicas.some(({ storeId, applied }) => applied >= index && then.entry(storeId, index)?.term === term)
  return (
    failsWith(truth, 'CLIENT_OUTCOME_UNKNOWN') && !truth.will(isCommitted) && (hasRaft(truth) || changesNothing(truth))
  )
}

/** The steps of reads and writes, their explanations and their results. */
export const requestClaims = ofLive({
  'live.step.find-leader': ({ method }, truth) =>
    truth.callsNext(method) && !truth.isOver && truth.calls.every(({ end }) => end !== undefined),
  'live.step.ask-lock': asks('TxnPrewrite', 'TxnPessimisticLock'),
  'live.step.ask-commit': asks('TxnCommit'),
  'live.step.ask-unlock': asks('TxnCommit'),
  'live.step.ask-rollback': asks('TxnBatchRollback', 'TxnPessimisticRollback'),
  'live.step.check': ({ node }, truth) => waitsFor(truth, node),
  'live.step.append-entry': ({ node }, truth) => waitsFor(truth, node) && truth.actsAsLeader(node) && !isRead(truth),
  'live.step.send-entry': sends,
  'live.step.send-again': ({ node, stores }, truth) =>
    truth.actsAsLeader(node) && !storesIn(stores).includes(idOf(node)),
  // A merge also has an entry in the log of its target.
  'live.variant.earlierTerm.step.commit': ({ node }, truth) =>
    (truth.request?.operation === 'MergeRegion' ? truth.everywhere : [truth]).some(
      (there) => there.actsAsLeader(node) && commitsInLaterTerm(there),
    ),
  'live.variant.earlierTerm.why.commit.text': (_said, truth) => commitsInLaterTerm(truth),
  'live.variant.lostLeader.why.followers-apply.text': (_said, truth) => isSafe(truth),
  'causes.raft.commit': ({ index, term }, truth) => wasAppended(truth, index, term),
  'causes.raft.commitEarlier': ({ index, term, ownIndex, ownTerm }, truth) =>
    wasAppended(truth, index, term) && wasAppended(truth, ownIndex, ownTerm) && Number(term) < Number(ownTerm),
  'live.sendsInVain': (_said, truth) => truth.stores.every((id) => !truth.isPausedAt('raft.receive', id)),
  'live.stepAhead': (_said, truth) => (valueAt(truth.program.pauses, truth.event) ?? []).length > 0,
  'live.step.count-confirmation': ({ node, store }, truth) =>
    truth.isPausedAt('raft.ack', store) &&
    truth.everywhere.some((there) => there.actsAsLeader(node)) &&
    !truth.isCut(node, store),
  'live.step.announce-commit': ({ node }, truth) =>
    ['raft.announceCommit', 'raftNode.commit', 'raft.send'].some((stage) => truth.isPausedAt(stage, node)),
  'live.step.learn-commit': ({ node }, truth) =>
    truth.everywhere.some(
      (there) =>
        there.isRunning(node) &&
        (there.replica(node)?.committed ?? 0) >= (there.ownEntry?.index ?? there.leader?.committed ?? Infinity),
    ),
  'live.step.others-learn': (_said, truth) => truth.stores.some((id) => truth.isPausedAt('raft.announceCommit', id)),
  'live.step.lose-message': wasLost,
  'live.line.lose-message': wasLost,
  'live.step.futile-message': ({ node }, truth) => isUnchanged(truth, node),
  'live.line.futile-message': ({ card }, truth) => isUnchanged(truth, card),
  'live.step.cannot-continue': ({ node }, truth) => refuses(truth, node),
  'live.line.fails': ({ card }, truth) => refuses(truth, card),
  'live.line.check': ({ card }, truth) =>
    lastCall(truth)?.storeId === card &&
    Object.values(truth.regions(card)).some(({ version }) => version === lastCall(truth)?.version),
  'live.line.prove-leadership': ({ card }, truth) => truth.leads(card),
  'live.variant.missingRow.step.refuse': missesRow,
  'live.step.leader-saves': ({ node }, truth) => truth.actsAsLeader(node) && !truth.hasSavedOwn(node),
  'live.step.follower-appends': ({ node }, truth) => follows(truth, node) && !truth.hasSavedOwn(node),
  'live.step.follower-confirms': ({ node }, truth) => follows(truth, node) && truth.hasSavedOwn(node),
  'live.step.commit': ({ node }, truth) =>
    truth.everywhere.some((each) => each.actsAsLeader(node) && each.hasMajority((id) => each.hasSavedOwn(id))),
  'live.step.commit-all': (_said, truth) => isSafe(truth) && lastCall(truth)?.method === 'TxnCommit',
  'live.step.leader-applies': applies('value', true),
  'live.step.leader-locks': locks(true),
  'live.step.followers-apply': applies('value', false),
  'live.step.followers-lock': locks(false),
  'live.variant.conditional.step.leader-applies': ({ node }, truth) =>
    hasCondition(truth) && canApply(truth, node, true),
  'live.variant.conditional.step.followers-apply': ({ node }, truth) =>
    hasCondition(truth) && canApply(truth, node, false),
  'live.variant.conditional.why.leader-applies.text': (_said, truth) => hasCondition(truth),
  'live.variant.conditional.why.followers-apply.text': (_said, truth) => hasCondition(truth),
  'live.variant.conditional.why.answer.text': (_said, truth) => hasCondition(truth),
  'live.variant.deleting.step.leader-applies': deletes(true),
  'live.variant.deleting.step.followers-apply': deletes(false),
  'live.variant.deleting.step.leader-locks': locks(true),
  'live.variant.deleting.step.followers-lock': locks(false),
  'live.step.others-finish': ({ node }, truth) =>
    follows(truth, node) && truth.hasMajority((id) => id !== idOf(node) && truth.hasSavedOwn(id)),
  'live.variant.lateEntry.step.others-finish': ({ node }, truth) =>
    follows(truth, node) && (truth.replica(node)?.committed ?? 0) >= (truth.ownEntry?.index ?? 0),
  'live.step.prove-leadership': ({ node }, truth) => waitsFor(truth, node) && isRead(truth),
  'live.step.read': ({ node }, truth) => waitsFor(truth, node) && isRead(truth),
  'live.step.refuse': ({ node }, truth) =>
    waitsFor(truth, node) && ((reactionOf(truth) ?? 'unknown') !== 'unknown' || losesAnswer(truth)),
  'live.variant.added.step.refuse': ({ node }, truth) =>
    waitsFor(truth, node) && truth.calls.at(-1)?.storeRefusal !== undefined,
  'live.variant.unconfirmed.step.refuse': (said, truth, sentence) =>
    waitsFor(truth, said['node']) && cannotConfirm(said, truth, sentence),
  'live.variant.unconfirmed.why.refuse.text': cannotConfirm,
  'live.client.unconfirmed': cannotConfirm,
  'live.client.refused': (_said, truth) =>
    losesAnswer(truth) ||
    callsOf(truth).some(({ at, end }) => at <= truth.event && ![undefined, 'ERAFT_COMMITLOG'].includes(end?.refusal)),
  'live.step.answer-request': (_said, truth) => answerOf(truth)?.isAnswered === true && !answerOf(truth)?.refusal,
  'live.step.answer': getsAnswer,
  'live.step.no-answer': ends(isUnknown),
  'live.step.fail': ends(isFailure),

  'live.why.send-entry.text': (_said, truth) =>
    !truth.hasSavedOwn(truth.ownEntry ? lastCall(truth)?.storeId : truth.leader?.storeId),
  'live.why.leader-saves.text': (_said, truth) => !isSafe(truth),
  'live.why.commit.text': (_said, truth) => truth.everywhere.some(isSafe),
  'live.why.leader-locks.text': (_said, truth) =>
    rowsOf(truth).every((row) => truth.read(row) === truth.atRequest.read(row)),
  'live.why.leader-applies.text': (_said, truth) => hasRaft(truth) && isSafe(truth),
  'live.why.answer.text': (_said, truth) =>
    !isRead(truth) && truth.voters.length > 1 && truth.hasMajority((id) => holders(truth).includes(id)),
  'live.why.others-finish.title': (_said, truth) => isSafe(truth),
  'live.why.others-finish.text': (_said, truth) => isSafe(truth),
  'live.why.followers-apply.title': (_said, truth) => isSafe(truth),
  'live.why.ask-unlock.text': (_said, truth) => primaryIsCommitted(truth),
  'live.why.ask-rollback.text': (_said, truth) => !primaryIsCommitted(truth),
  'live.why.refuse.text': (_said, truth) =>
    ![undefined, 'unknown', 'fail'].includes(reactionOf(truth)) || losesAnswer(truth),
  'live.why.no-answer.text': (_said, truth) => !isRead(truth) && (reactionOf(truth) ?? 'unknown') === 'unknown',
  'live.why.fail.text': (_said, truth) => isRead(truth) || changesNothing(truth),
  'live.why.running.text': (_said, truth) => !truth.isOver,
  'live.why.done.text': (_said, truth) => truth.isOver,

  'live.aboutStep': ({ request, number, count }, truth) => {
    const [row, value] = Object.entries((lastCall(truth) ?? truth.nextCall)?.rows ?? {})[0] ?? []
    const names = [`Read ${row}`, `Delete ${row}`, `Write ${row}`, `Write ${row} = ${value ?? ''}`]
    const isNamed = row === undefined || names.some((name) => isShortFor(request, name))
    const ofWrite = truth.voters.length === 1 ? 6 : 16
    const steps = !hasRaft(truth) ? 4 : String(request).startsWith('Read') ? 5 : ofWrite
    return isNamed && count === steps && Number(number) <= Number(count)
  },
  'live.fact.entryText': ({ index, term }, truth) =>
    wasAppended(truth, index, term) ||
    // The leader may be killed before any log has the entry.
    truth.replicas.some(({ storeId }) =>
      truth.ever(storeId, (then) => then.role === 'leader' && then.term === term && then.last === index),
    ),
  'live.savedOn': ({ ticked, ownIndex }, truth) =>
    (ticked as number[]).every((id) => truth.hasSaved(id, Number(ownIndex))),
  'live.needs': ({ count, all }, { voters }) => all === voters.length && count === Math.floor(voters.length / 2) + 1,

  'live.written': took,
  'live.notWritten': (...given) => wroteNothing(...given) && !hasRaft(given[1]),
  'live.withoutEffect': (...given) => wroteNothing(...given) && isSafe(atAnswer(given[1])),
  'live.ending.row-differs': (_said, truth) => truth.isDone && hasCondition(truth),
  'live.ending.row-missing': missesRow,
  'live.ending.replaced': isLost,
  'live.writeSaved': (said, truth) => hasRaft(truth) && namesHolders(said, truth),
  'live.writeDone': (said, truth) => !hasRaft(truth) && namesHolders(said, truth),
  'live.deleted': (said, truth) =>
    took(said, truth) && rowsOf(truth).every((row) => atAnswer(truth).read(row) === undefined),
  'live.changeDone': took,
  'live.splitDone': (said, truth) =>
    took(said, truth) &&
    !isMapped(truth.atRequest, said['child']) &&
    duringRequest(truth, (then) => isMapped(then, said['child'])),
  'live.mergeDone': (said, truth) =>
    took(said, truth) &&
    duringRequest(truth, (then) => isMapped(then, said['target']) && !isMapped(then, said['source'])),
  'live.readDone': (said, truth) => took(said, truth) && isShortFor(said['value'], lastCall(truth)?.end?.value),
  'live.readNothing': (said, truth) =>
    took(said, truth) &&
    // The truth knows rows only by name, and another table can have the same one.
    (lastCall(truth)?.end?.value === '' || rowsOf(truth).every((row) => !atAnswer(truth).read(row))),
  'live.ending.committed': (_said, truth) =>
    failsWith(truth, 'CLIENT_OUTCOME_UNKNOWN') && truth.hasMajority((id) => holders(truth).includes(id)),
  'live.ending.committedIf': (_said, truth) =>
    failsWith(truth, 'CLIENT_OUTCOME_UNKNOWN') && hasCondition(truth) && isSafe(truth),
  'live.writeUnknown': (_said, truth) => failsWith(truth, 'CLIENT_OUTCOME_UNKNOWN'),
  'live.requestFailed': (_said, truth) => isFailure(truth.request?.error),
  'live.ending.stopped': (_said, truth) => failsWith(truth, 'CLIENT_CLOSED'),

  'live.requestState.running': (_said, truth) => !truth.isOver,
  'live.requestState.done': (_said, truth) => truth.isDone,
  'live.requestState.failed': (_said, truth) => isFailure(truth.request?.error),
  'live.requestState.stopped': (_said, truth) => failsWith(truth, 'CLIENT_CLOSED'),
  'live.requestState.unknown': (_said, truth) => failsWith(truth, 'CLIENT_OUTCOME_UNKNOWN'),
})

const locked = ({ rowKey, after }: Said, truth: LiveTruth) => truth.row(rowKey).lock?.value === after
const committed = ({ rowKey, after }: Said, truth: LiveTruth) =>
  truth.row(rowKey).value === after && !truth.row(rowKey).lock
const undone = ({ rowKey, after }: Said, truth: LiveTruth) => truth.read(rowKey) !== after && !truth.row(rowKey).lock
/** Only the column of the present says something about the cluster. */
const othersRead: LiveClaim = ({ column = {} }, truth) =>
  Object.entries(column as object).every(([row, value]) => ['–', '?', truth.read(row)].includes(value as string))
/** With those that it will send. */
const callsOf = (truth: LiveTruth) => truth.program.calls.filter(({ traceId }) => traceId === truth.request?.traceId)
/** The client commits its primary row, and never the others. */
const leavesLocks = (truth: LiveTruth) =>
  callsOf(truth).filter(({ method, end }) => method === 'TxnCommit' && end?.isAnswered === true).length === 1

function committedAt(said: Said, truth: LiveTruth): boolean {
  const time = new Date(truth.row(said['rowKey']).committedAtMs ?? 0)
  return committed(said, truth) && String(said['time']).endsWith(time.toISOString().slice(17, 21))
}

/** The store's replica in some region has got this much further since the last call began. */
const hasAdvanced =
  (field: 'last' | 'durable' | 'committed' | 'applied'): LiveClaim =>
  ({ card }, truth) =>
    !hasRaft(truth) ||
    truth.everywhere.some(
      (there) => (there.replica(card)?.[field] ?? 0) > (there.at(lastCall(truth)?.at ?? 0).replica(card)?.[field] ?? 0),
    )
const isCalled: LiveClaim = ({ card }, truth) => lastCall(truth)?.storeId === card

/** The picture of a transaction. */
export const transactionClaims = ofLive({
  'live.call.checked': isCalled,
  'live.call.proved': isCalled,
  'live.call.read': isCalled,
  'live.call.unsaved': hasAdvanced('last'),
  'live.call.saved': hasAdvanced('durable'),
  'live.call.committed': hasAdvanced('committed'),
  'live.call.applied': hasAdvanced('applied'),
  'live.call.message.entry': ({ card, store }, truth) =>
    truth.isPausedAt('raft.receive', card) || truth.isPausedAt('raft.send', store),
  'live.call.message.confirmation': ({ store }, truth) => truth.isPausedAt('raft.ack', store),
  'live.call.message.commit': ({ store }, truth) => truth.isPausedAt('raft.announceCommit', store),
  'live.transaction.transfer': ({ amount, from, to }, truth) =>
    callsOf(truth).some(({ method, rows, at }) => {
      const read = (row: unknown) =>
        callsOf(truth).findLast((each) => each.at < at && each.method === 'TxnGet' && String(row) in each.rows)
      const change = (row: unknown) => Number(rows[String(row)]) - Number(read(row)?.end?.value)
      return method === 'TxnPrewrite' && change(from) === -Number(amount) && change(to) === amount
    }) ||
    // Of a second program, which is not traced.
    truth.atRequest.will(
      (then) =>
        Number(then.read(to)) - Number(truth.atRequest.read(to)) === amount &&
        Number(truth.atRequest.read(from)) - Number(then.read(from)) === amount,
    ),
  'live.transaction.change': ({ rows }, truth) =>
    String(rows)
      .split(/,? and |, /)
      .every((row) => callsOf(truth).some((call) => row in call.rows)),
  'live.transaction.savedOn': ({ ticked, ownIndex }, truth) =>
    (ticked as number[]).every((id) => truth.hasSaved(id, Number(ownIndex))),
  'live.transaction.state.locked': locked,
  'live.transaction.state.committed': committed,
  'live.transaction.state.undone': undone,
  'live.transaction.about.open': ({ rowKey }, truth) => {
    const { lock } = truth.row(rowKey)
    // It may be the lock of an earlier transaction.
    return lock === undefined || truth.atRequest.row(rowKey).lock === lock
  },
  'live.transaction.refused': ({ rowKey, store, value }, truth) =>
    truth.program.calls.some(
      ({ at, storeId, rows, end }) =>
        at <= truth.event && storeId === idOf(store) && rows[String(rowKey)] === value && end?.refusal === 'conflict',
    ),
  'live.transaction.about.overtaken': ({ rowKey, value }, truth) =>
    truth.read(rowKey) === value && truth.atRequest.read(rowKey) !== value,
  'live.transaction.about.primary': ({ rowKey }, truth) => truth.row(rowKey).lock?.primary === rowKey,
  'live.transaction.about.locked': ({ rowKey, key }, truth) => truth.row(rowKey).lock?.primary === key,
  'live.transaction.about.committed': committedAt,
  'live.transaction.about.resolved': (said, truth) => committedAt(said, truth) && leavesLocks(truth),
  'live.program.stopped': (_said, truth) => truth.isDone && leavesLocks(truth),
  'live.transaction.about.undone': undone,
  'live.transaction.done': (said, truth) => {
    const { rows = {} } = truth.calls.findLast(({ method }) => method === 'TxnPrewrite') ?? {}
    return took(said, truth) && Object.entries(rows).every(([row, value]) => truth.read(row) === value)
  },
  'live.transaction.before': othersRead,
  'live.transaction.locked': othersRead,
  'live.transaction.decided': othersRead,
  'live.transaction.all': othersRead,
  // Transfers neither make nor lose money.
  'live.transaction.together': ({ sums }, truth) => {
    // The store may also have rows of other tables, which no transaction has written.
    const accounts = truth.rowNames.filter((row) => (truth.row(row).committedAtMs ?? truth.row(row).lock) !== undefined)
    const total = accounts.reduce((sum, row) => sum + Number(truth.read(row) ?? 0), 0)
    return (sums as Array<{ sum: string }>).every(({ sum }) => sum === '' || Number(sum) === total)
  },
})
