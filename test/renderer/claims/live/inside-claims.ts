import { engineNameOf } from '#database/model/region'
import { engineTitle } from '#database/tracing/common/request-engine'
import type { Said } from '../claim'
import { areSameText, isShortFor } from '../shortened'
import { valueAt } from '../true-run'
import { idOf } from '../truth'
import { duringRequest, hasRestarted } from './job-truth'
import { LiveTruth, MS, ofLive, type LiveClaim } from './live-truth'

/** The view asks the stores once a second what they hold. */
const REFRESH_MS = 1_200
/** The view lists at most this many regions in a box. */
const MAX_LISTED = 3

/** Checks a claim in the region that the text is about, which need not be the one that Live watches. */
const inRegion =
  (claim: LiveClaim): LiveClaim =>
  (said, { program, event }, sentence) =>
    claim(said, new LiveTruth(program, Number(said['region']), event), sentence)

const atLastRefresh =
  (claim: LiveClaim): LiveClaim =>
  (said, truth, sentence) =>
    truth.between(truth.event - REFRESH_MS * MS, truth.event, (then) => claim(said, then, sentence))

/** A box keeps its decision for the rest of the request. */
const decided = (claim: LiveClaim): LiveClaim =>
  inRegion((said, truth, sentence) => duringRequest(truth, (then) => claim(said, then, sentence)))

/** The store has reached the next stage, or its record shows the effect of that stage. */
const passed = (stage: string, hasEffect: (state: string | undefined) => boolean): LiveClaim =>
  decided((said, truth) => truth.isPausedAt(stage, said['store']) || hasEffect(recordOf(said, truth)?.state))

const recordOf = ({ store, region }: Said, truth: LiveTruth) => truth.regions(store)[Number(region)]
const callTo = ({ store }: Said, truth: LiveTruth) => truth.calls.findLast(({ storeId }) => storeId === idOf(store))
/** The row of the request whose name is shown, perhaps shortened, and after its table once that is known. */
function rowIn({ key }: Said, truth: LiveTruth): string {
  const shown = String(key).replace(/^[^/]*\//, '')
  const names = truth.calls.flatMap(({ rows }) => Object.keys(rows))
  return names.find((row) => isShortFor(shown, row) || isShortFor(key, row)) ?? shown
}
const isNamed = (said: Said, truth: LiveTruth) => truth.calls.some(({ rows }) => rowIn(said, truth) in rows)

const nameOf = (storeEngine = '') => engineNameOf({ storeEngine })

/** @param said `of` lists the engines */
function countOn({ store, of }: Said, truth: LiveTruth): number {
  const engines = String(of).split(',')
  return Object.values(truth.regions(store)).filter(({ engine }) => engines.includes(nameOf(engine))).length
}

/** The truth lacks a replica in its last state, which its store is about to forget. */
const isCount = (said: Said, truth: LiveTruth, count: number) =>
  count === countOn(said, truth) || (truth.request?.operation === 'DropTable' && count === countOn(said, truth) + 1)

/** The truth knows rows by their names, so it counts a name once, even if several tables with Raft have it. */
function hasRows({ store, of, count }: Said, truth: LiveTruth): boolean {
  const { rows, rowsWithoutRaft } = truth.program
  const countIn = (history: ReturnType<typeof rows.get>) =>
    Object.values(valueAt(history, truth.event) ?? {}).filter(({ value }) => value !== undefined).length
  const regionsOn = (part: string) =>
    Object.entries(truth.regions(store)).filter(([, { engine }]) => nameOf(engine) === part)
  const rowsOn = (part: string) =>
    regionsOn(part).reduce((sum, [id]) => sum + countIn(rowsWithoutRaft.get(Number(id))), 0)
  const said = Number(String(count).replaceAll(',', ''))
  if (of !== 'raft') return said === rowsOn(String(of))
  const names = countIn(rows.get(idOf(store)))
  return said >= names - rowsOn('rocks') && said <= names * regionsOn('raft').length
}

/** A batch is shown before and after it is written. */
const writes = (test: (said: Said, then: LiveTruth) => boolean): LiveClaim =>
  inRegion((said, truth) => isNamed(said, truth) && truth.atRequest.will((then) => test(said, then)))

/**
 * A store that catches up applies the entries of several requests in one batch, in which a later one can replace the row.
 * A store without Raft that is killed never writes its batch.
 */
const writesRow = (kind: 'put' | 'delete'): LiveClaim =>
  inRegion((said, truth) => {
    const { store, value } = said
    const row = rowIn(said, truth)
    const isValue = (text: string | undefined) =>
      kind === 'delete' ? text === undefined : text !== undefined && areSameText(value, text)
    const isLogged = truth.run.appends
      .filter(
        ({ at, storeId, regionId }) => at <= truth.event && storeId === idOf(store) && regionId === truth.regionId,
      )
      .some(({ entries }) =>
        entries.some((each) => each.kind === kind && areSameText(row, each.key ?? '') && isValue(each.value)),
      )
    const isWritten = (then: LiveTruth) =>
      isValue(then.isRunning(store) ? then.row(row, store).value : callTo(said, truth)?.rows[row])
    return isLogged || (isNamed(said, truth) && truth.atRequest.will(isWritten))
  })

/** The batch of a split also has the first record of the new region. A killed store applies the entry later, among others. */
const savesAppliedIndex = inRegion(({ store, key, value }, truth) => {
  const regionId = Number(String(key).replace('META_RAFT_', ''))
  if (regionId !== truth.regionId) {
    const hasIt = (then: LiveTruth) => regionId in then.regions(store)
    return value === '0' && !hasIt(truth.atRequest) && truth.atRequest.will(hasIt)
  }
  const index = Number(value)
  const isNew = index > (truth.atRequest.replica(store)?.applied ?? 0) || hasRestarted(truth, store)
  const isSaved = (then: LiveTruth) => then.replica(store)?.applied === index
  // A change of the region ends its batch, but Raft counts the entries after it as applied at the same time.
  const endsEarly = ['split', 'freeze', 'unfreeze', 'merge', 'membership'].includes(
    truth.entry(store, index)?.kind ?? '',
  )
  const isCommitted = duringRequest(truth, (then) => (then.replica(store)?.committed ?? 0) >= index)
  return truth.atRequest.will(
    (then) => isSaved(then) || (isNew && isCommitted && (endsEarly || !then.isRunning(store))),
  )
})

const hasCurrentEpoch: LiveClaim = (said, truth) => {
  const version = Number(String(said['epoch']).split('-')[1])
  const hasIt = (then: LiveTruth) =>
    Object.values(then.regions(said['store'])).some((region) => region.version === version)
  return callTo(said, truth)?.version === version && duringRequest(truth, hasIt)
}

/** `NEW → NORMAL` is true if the record has the first value now, and then gets the second. */
const hasRecord: LiveClaim = (said, truth) => {
  const [state, nextState = state] = String(said['state']).split(' → ')
  const [epoch, nextEpoch = epoch] = String(said['epoch']).split(' → ')
  const has = (then: LiveTruth, wanted: unknown, wantedEpoch: unknown) => {
    const record = recordOf(said, then)
    if (wanted === 'DELETED') return record === undefined
    return record !== undefined && record.state === wanted && record.recordEpoch === Number(wantedEpoch)
  }
  if (truth.isPausedAt('region.saveMeta', said['store']) && recordOf(said, truth) === undefined) {
    return state === 'NEW' && epoch === '0'
  }
  const grows = Number(nextEpoch) - Number(epoch) === (nextState === state ? 0 : 1)
  return (
    has(truth, state, epoch) &&
    grows &&
    truth.will((then) => has(then, nextState, nextEpoch) || !then.isRunning(said['store']))
  )
}

/** For the view inside a store. The stores of the simulation have the raw engine `memory`. */
export const insideClaims = ofLive({
  'inside.notRunning': ({ store }, truth) => !truth.isRunning(store),
  'inside.rows': atLastRefresh(hasRows),
  'inside.regions': atLastRefresh((said, truth) => isCount(said, truth, Number(said['count']))),
  // A record that the step is about to save takes the place of another one.
  'inside.more': atLastRefresh((said, truth) =>
    [MAX_LISTED, MAX_LISTED - 1].some((listed) => isCount(said, truth, Number(said['count']) + listed)),
  ),
  'inside.leads': atLastRefresh(inRegion(({ store }, truth) => truth.replica(store)?.role === 'leader')),
  'inside.logEnd': atLastRefresh(inRegion(({ store, index }, truth) => truth.replica(store)?.last === index)),
  'inside.server': ({ store, id }, truth) => idOf(store) === Number(id) && truth.isRunning(store),
  'inside.recordEpoch': atLastRefresh(hasRecord),
  'inside.lastReport': ({ store }, truth) => truth.isRunning(store),
  'inside.rawNote.memory': ({ rawEngine }) => rawEngine === 'memory',
  'inside.refused': ({ error }, truth) =>
    truth.will((then) => then.calls.some(({ end, storeRefusal }) => (end?.refusal ?? storeRefusal) === error)),

  'inside.did.checked': hasCurrentEpoch,
  'inside.did.checkedRow': (said, truth, sentence) =>
    hasCurrentEpoch(said, truth, sentence) &&
    Object.keys(callTo(said, truth)?.rows ?? {}).some((row) => isShortFor(said['row'], row)),
  'inside.did.choseEngine': decided(
    (said, truth) => engineTitle(nameOf(recordOf(said, truth)?.engine)) === said['engine'],
  ),
  'inside.did.tookWrite': (said, truth) => callTo(said, truth)?.method.endsWith('Get') === false,
  'inside.did.provedLead': decided(({ store }, truth) => truth.leads(store)),
  'inside.did.readsAlone': decided((_said, truth) => truth.stores.length === 1),
  'inside.did.synced': decided(({ store, index }, truth) => truth.hasSaved(store, Number(index))),
  'inside.did.confirmed': inRegion(({ store, peer, index }, truth) =>
    truth.sent(store, peer).some(({ raft }) => raft.type === 'AppendEntriesReply' && raft.index >= Number(index)),
  ),
  'inside.did.committed': decided(({ index }, truth) => truth.hasMajority((id) => truth.hasSaved(id, Number(index)))),
  'inside.did.tookEntry': decided(({ store, index }, truth) => (truth.replica(store)?.committed ?? 0) >= Number(index)),
  'inside.did.checkedCreate': passed('region.saveMeta', (state) => state !== undefined),
  'inside.did.checkedDestroy': passed('region.updateMeta', (state) => state === undefined || state === 'DELETING'),
  'inside.did.endedRequests': (said, truth) => (recordOf(said, truth)?.state ?? 'DELETING') === 'DELETING',
  'inside.did.added': decided(({ store }, truth) => truth.replica(store) !== undefined),
  'inside.did.closedPeer': inRegion(({ store }, truth) => truth.isDeleted(store)),

  // Each batch has the record of its region, too.
  'inside.batch': ({ count }) => Number(count) >= 1,
  'inside.operation.version': writesRow('put'),
  'inside.operation.tombstone': writesRow('delete'),
  'inside.operation.lock': writes((said, then) => then.row(rowIn(said, then), said['store']).lock !== undefined),
  'inside.operation.unlock': writes((said, then) => then.row(rowIn(said, then), said['store']).lock === undefined),
  'inside.operation.outcome': (said, truth) => isNamed(said, truth) && truth.request?.operation === 'Transaction',
  'inside.operation.appliedIndex': savesAppliedIndex,
  'inside.operation.saved': (said, truth) => String(said['key']).startsWith('META_') || isNamed(said, truth),
  'inside.read.seeks': isNamed,
  'inside.read.found': decided((said, truth) =>
    isShortFor(said['value'], truth.row(rowIn(said, truth), said['store']).value),
  ),
  'inside.read.missing': decided((said, truth) => truth.row(rowIn(said, truth), said['store']).value === undefined),
})
