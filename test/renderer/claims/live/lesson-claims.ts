import { idOf } from '../truth'
import { engineLessonClaims } from './engine-lesson-claims'
import { insideLessonClaims } from './inside-lesson-claims'
import { EXPLAINS, type LessonClaims, type Named } from './lesson-check'
import { areSame, type LiveTruth } from './live-truth'
import { tableLessonClaims } from './table-lesson-claims'

// A text is checked while the lesson waits for the user. One that it replaces before is checked then, too.

type Store = string | number | undefined

const ids = (...stores: readonly Store[]) => stores.map(idOf)
const has = (truth: LiveTruth, store: unknown, row: string, value: string) => truth.row(row, store).value === value
const allHave = (truth: LiveTruth, row: string, value: string) =>
  truth.stores.length === 3 && truth.stores.every((id) => has(truth, id, row, value))
const running = (truth: LiveTruth) => truth.stores.filter((id) => truth.isRunning(id))
const is = (truth: LiveTruth, store: Store, state: string) => truth.node(store)?.state === state
const isUnknown = (truth: LiveTruth) => truth.request?.error === 'CLIENT_OUTCOME_UNKNOWN'
const hasRead = (truth: LiveTruth, value: string) => truth.isDone && truth.calls.at(-1)?.end?.value === value
const leads = ({ leader }: Named, truth: LiveTruth) => truth.leads(leader)
const follows = (truth: LiveTruth, store: Store) => truth.isRunning(store) && truth.replica(store)?.role === 'follower'
const reads = (truth: LiveTruth, rows: Readonly<Record<string, number>>) =>
  Object.entries(rows).every(([row, value]) => truth.read(row) === String(value))
/** At the moment when the client of the request gets its result. */
const atResult = (truth: LiveTruth, test: (then: LiveTruth) => boolean) => {
  const { traceId } = truth.request ?? {}
  const end = truth.program.request.find(({ value }) => value?.traceId === traceId && value?.durationMs !== undefined)
  return end !== undefined && test(truth.at(end.at))
}

/** A card has room for three rows. */
const threeRows = ['ada', 'ben', 'cleo']
const hasThree = (truth: LiveTruth, store: Store) => threeRows.every((row) => truth.row(row, store).value !== undefined)
const endsWithAda = (truth: LiveTruth, store: Store) => truth.replica(store)?.last === truth.indexOf(store, 'ada')
/** The first entry of each message with entries that reaches the store after an event. */
const firstEntries = (truth: LiveTruth, store: Store, after: number) =>
  truth
    .at(Infinity)
    .received(store, 'AppendEntries')
    .flatMap(({ arrivedAt, raft }) =>
      arrivedAt > after && Number.isFinite(arrivedAt) ? (raft.entries[0]?.index ?? []) : [],
    )
const startsAtGap = ({ third }: Named, truth: LiveTruth) =>
  Math.min(...firstEntries(truth, third, truth.event)) === (truth.replica(third)?.last ?? 0) + 1
const regionsOn = (truth: LiveTruth, store: unknown) =>
  Object.values(truth.regions(store)).filter(({ state }) => state === 'NORMAL')
const versionOf = (truth: LiveTruth) => truth.regions(truth.leader?.storeId)[truth.regionId]?.version ?? 0
const wasRefusedForVersion = (truth: LiveTruth) =>
  truth.will((then) => then.calls[0]?.end?.refusal === 'EREGION_VERSION')
/** No entry and no snapshot with rows travels from now on. */
const copiesNoRows = (truth: LiveTruth) =>
  truth.run.messages.every(
    ({ sentAt, raft }) =>
      sentAt < truth.event || (raft.type !== 'InstallSnapshot' && raft.entries.every(({ kind }) => kind !== 'put')),
  )
const isVoter = (truth: LiveTruth, store: Store) => truth.voters.includes(idOf(store))
/** Its rows may have come in a snapshot. */
const hasData = (truth: LiveTruth, store: Store) =>
  (truth.replica(store)?.applied ?? 0) >= truth.indexOf(truth.leader?.storeId, 'ada')
/** Whether a replica is deleted, and only once the other store has the row and a vote. */
const isReplacedFirst = (truth: LiveTruth, old: Store, fresh: Store) =>
  truth.will((then) => !then.replica(old)) &&
  !truth.will((then) => !then.replica(old) && !(isVoter(then, fresh) && hasData(then, fresh)))
const prewrites = (truth: LiveTruth) => truth.calls.filter(({ method }) => method === 'TxnPrewrite')

/** For the lessons on Live, by their ids. */
export const lessonClaims: Readonly<Record<string, LessonClaims<LiveTruth>>> = {
  'inside-a-store': insideLessonClaims,
  'three-engines': engineLessonClaims,
  'a-table-is-born': tableLessonClaims,
  'one-write': {
    'You write a row.': ({ leader, other, third }, truth) =>
      truth.leads(leader) && truth.indexOf(leader, 'ada') > 0 && areSame(truth.stores, ids(leader, other, third)),
    'You write a row. {leader} adds it to its log and sends it to {other} and {third}. Time': (
      { leader, third },
      truth,
    ) =>
      truth.isFrozen &&
      truth.indexOf(leader, 'ada') > 0 &&
      truth.isPausedAt('raft.send', leader) &&
      truth.indexOf(third, 'ada') === 0,
    'You are still waiting': (_named, truth) => !truth.isOver,
    'Two of three stores are a majority': (_named, truth) =>
      atResult(truth, (then) => then.holders('ada').length === 2),
    'Try it.': ({ leader, other }, truth) =>
      atResult(truth, (then) => areSame(then.holders('ada'), ids(leader, other))),
    'Lose the message': ({ third }, truth) => truth.isFrozen && truth.indexOf(third, 'ada') === 0,
    'You have your answer': ({ leader, third }, truth) =>
      truth.isDone &&
      truth.leads(leader) &&
      truth.indexOf(third, 'ada') === 0 &&
      truth.will((then) => has(then, third, 'ada', 'hello')),
    'Let {leader} send': leads,
    'Now all three': (_named, truth) => allHave(truth, 'ada', 'hello'),
    'A write is done': EXPLAINS,
  },
  'choose-a-leader': {
    '{leader} leads this region': ({ leader }, truth) =>
      truth.once((then) => then.leads(leader)) && truth.nextCall?.storeId === idOf(leader),
    '{leader} was killed': ({ leader }, truth) =>
      is(truth, leader, 'killed') && truth.isFrozen && truth.calls.length === 0,
    'Without a leader': ({ other, third }, truth) =>
      truth.leader === undefined && truth.will((then) => then.leads(other) || then.leads(third)),
    '{other} and {third} are left': ({ other, third }, truth) => areSame(running(truth), ids(other, third)),
    'A leader needs votes from more than half of all stores of its region, counting the one': (_named, truth) =>
      truth.voters.length === 3,
    'The others first wait': (_named, truth) =>
      truth.will((then) => then.leader !== undefined) &&
      !truth.will((then) => then.leader !== undefined && then.runningMsSince(truth.event) < 1_500),
    'Your write waited for a new leader': ({ leader, third }, truth) =>
      truth.leads(leader) &&
      truth.calls.at(-1)?.storeId === idOf(leader) &&
      truth.replica(third)?.votedFor === idOf(leader) &&
      truth.isDone &&
      has(truth, leader, 'ada', 'hello'),
    'Restart {other}': ({ other }, truth) => is(truth, other, 'killed'),
    '{other} is back': ({ leader, other }, truth) =>
      truth.leads(leader) && follows(truth, other) && has(truth, other, 'ada', 'hello'),
    'Kill the new leader': leads,
    '{leader} leads now': ({ leader }, truth) => truth.leads(leader) && running(truth).length === 2,
    'A leader needs votes from more than half of all stores of its region, counting those': EXPLAINS,
  },
  'two-of-three': {
    '{third} stops': ({ third }, truth) => is(truth, third, 'stopped'),
    '{third} has stopped': ({ leader, other, third }, truth) =>
      is(truth, third, 'stopped') && truth.isDone && areSame(truth.holders('ada', 'first'), ids(leader, other)),
    'Two stores are left': ({ leader, other }, truth) => areSame(running(truth), ids(leader, other)),
    'You stop {other}': ({ other }, truth) => follows(truth, other),
    '{leader} may confirm': ({ leader }, truth) => truth.leads(leader) && truth.will(isUnknown),
    'Try it.': (_named, truth) => truth.will((then) => isUnknown(then) && (then.request?.durationMs ?? 0) > 1_000),
    'Stop {other}': ({ other }, truth) => follows(truth, other),
    'Your write was not confirmed': (_named, truth) => isUnknown(truth) && truth.holders('ada', 'second').length === 1,
    'Start {other}': ({ other }, truth) => is(truth, other, 'stopped'),
    'Two stores are running again': ({ third }, truth) =>
      running(truth).length === 2 &&
      truth.holders('ada', 'second').length === 2 &&
      truth.isDone &&
      truth.read('ada') === 'third' &&
      is(truth, third, 'stopped'),
    'Three stores survive': EXPLAINS,
  },
  'catch-up': {
    'You write the row "ada". Then': ({ third }, truth) => truth.isCutOff(third) && endsWithAda(truth, third),
    '{leader} and {other} have all three': ({ leader, other, third }, truth) =>
      hasThree(truth, leader) && hasThree(truth, other) && truth.isCutOff(third) && endsWithAda(truth, third),
    'Soon {leader} can': ({ leader, third }, truth) =>
      truth.isCut(leader, third) && truth.will((then) => !then.isCut(leader, third)),
    'Where will {leader}': leads,
    'At the first entry that': startsAtGap,
    'Up to the moment': ({ third }, truth) => {
      const last = truth.replica(third)?.last ?? 0
      return truth.entry(third, last)?.term === truth.entry(truth.leader?.storeId, last)?.term
    },
    'Repair the network.': ({ leader, third }, truth) =>
      truth.will((then) => then.isFrozen && then.isPausedAt('raft.send', leader) && !hasThree(then, third)),
    '{leader} sends entries to {third} again': ({ leader, third }, truth) =>
      truth.isPausedAt('raft.send', leader) &&
      endsWithAda(truth, third) &&
      truth.newest === truth.indexOf(leader, 'ada') + 2,
    '{third} has all three': ({ third }, truth) =>
      hasThree(truth, third) && truth.once((then) => then.isCutOff(third) && startsAtGap({ third: third ?? '' }, then)),
    'The leader finds': EXPLAINS,
  },
  'did-my-write-succeed': {
    'You write the value "blue"': ({ leader }, truth) =>
      truth.calls[0]?.storeId === idOf(leader) && truth.calls[0].rows['ada'] === 'blue',
    'You wrote the value "blue"': ({ leader }, truth) =>
      is(truth, leader, 'killed') &&
      isUnknown(truth) &&
      truth.calls.at(-1)?.end?.isAnswered === false &&
      has(truth, leader, 'ada', 'blue'),
    'Your program cannot know': (_named, truth) => isUnknown(truth),
    '{leader} was about to answer': ({ leader }, truth) =>
      truth.holders('ada', 'blue').some((id) => id !== idOf(leader)),
    'Read the row.': EXPLAINS,
    'The value is "blue"': ({ leader, other }, truth) =>
      truth.will((then) => then.isRunning(other)) && hasRead(truth, 'blue') && truth.leads(leader),
    'Write "green" and kill': leads,
    'Again, no answer came': (_named, truth) => isUnknown(truth) && truth.calls.at(-1)?.end?.isAnswered === false,
    'The value is still "blue"': (_named, truth) =>
      hasRead(truth, 'blue') &&
      running(truth).every((id) => !truth.once((then) => then.indexOf(id, 'ada', 'green') > 0)),
    'A timeout does not show': EXPLAINS,
  },
  'no-stale-reads': {
    'You write the value "old"': ({ leader }, truth) =>
      truth.atRequest.leads(leader) && truth.isCutOff(leader) && !truth.leads(leader),
    '{other} is cut off': ({ leader, other }, truth) =>
      truth.isCutOff(other) &&
      truth.leads(leader) &&
      has(truth, leader, 'ada', 'new') &&
      truth.calls.every(({ rows }) => rows['ada'] === 'old') &&
      truth.indexOf(other, 'ada', 'new') === 0 &&
      has(truth, other, 'ada', 'old'),
    'You can still reach': ({ other }, truth) =>
      truth.will(
        (then) =>
          then.calls[0]?.method === 'KvGet' &&
          then.calls[0].storeId === idOf(other) &&
          then.calls[0].end?.isAnswered === true,
      ),
    'You ask {other}.': ({ other }, truth) => truth.isCutOff(other),
    'A store answers only': ({ other }, truth) =>
      truth.will((then) => then.calls[0]?.storeId === idOf(other) && then.calls[0].end?.refusal !== undefined),
    'Ask {other} for the row': ({ other }, truth) => truth.isCutOff(other),
    'Ask {other}': ({ other }, truth) => truth.isCutOff(other),
    '{other} refused to answer': ({ leader, other }, truth) => {
      const first = truth.calls[0]
      const last = truth.calls.at(-1)
      return (
        first?.storeId === idOf(other) &&
        first.end?.refusal !== undefined &&
        last?.storeId === idOf(leader) &&
        hasRead(truth, 'new')
      )
    },
    'Ask {other} without proof': ({ other }, truth) => truth.isCutOff(other),
    'This read does not ask': ({ other }, truth) => has(truth, other, 'ada', 'old') && truth.read('ada') === 'new',
    'A leader answers only': EXPLAINS,
  },
  'stale-epochs': {
    'Your client sends the epoch': (_named, truth) =>
      truth.once((then) => then.leader !== undefined && versionOf(then) < versionOf(truth)) &&
      wasRefusedForVersion(truth),
    'The row has the value "before"': (_named, truth) => truth.read('ada') === 'before' && wasRefusedForVersion(truth),
    'After the split': (_named, truth) => wasRefusedForVersion(truth),
    'Send the write.': (_named, truth) =>
      truth.will((then) => then.isFrozen && then.calls.length === 1 && !then.isOver),
    '{leader} refused the write': ({ leader }, truth) =>
      truth.calls[0]?.storeId === idOf(leader) && wasRefusedForVersion(truth) && has(truth, leader, 'ada', 'before'),
    'Your client updated': (_named, truth) => truth.calls.length > 1 && truth.isDone && truth.read('ada') === 'after',
    'Stores refuse outdated': EXPLAINS,
  },
  'split-a-region': {
    'The rows "hugo" and "lena"': ({ leader }, truth) =>
      truth.leads(leader) &&
      regionsOn(truth, leader).length === 1 &&
      allHave(truth, 'hugo', '1907') &&
      allHave(truth, 'lena', '1921'),
    'Soon each row': (_named, truth) =>
      truth.will((then) => then.everywhere.filter(({ leader }) => leader !== undefined).length === 2),
    'Each of the three stores': (_named, truth) => allHave(truth, 'lena', '1921') && copiesNoRows(truth),
    'Split the region between': ({ third }, truth) => truth.will((then) => then.isPausedAt('region.split', third)),
    'The split is an entry': ({ third }, truth) => {
      const { last = 0 } = truth.replica(third) ?? {}
      return truth.entry(third, last)?.kind === 'split' && truth.isFrozen && truth.isPausedAt('region.split', third)
    },
    'Let {third} continue': ({ third }, truth) => truth.isPausedAt('region.split', third),
    'Now there are two regions': (_named, truth) =>
      truth.stores.every((id) => regionsOn(truth, id).length === 2) &&
      allHave(truth, 'hugo', '1907') &&
      copiesNoRows(truth.atRequest),
    'A split changes only': (_named, truth) =>
      new Set(truth.stores.map((id) => JSON.stringify(truth.regions(id)))).size === 1,
  },
  'move-a-replica': {
    '{leader}, {other} and {third} each': ({ leader, other, third, free }, truth) =>
      areSame(truth.stores, ids(leader, other, third)) && truth.isRunning(free) && !truth.replica(free),
    'You want to move': ({ third, free }, truth) => truth.will((then) => !then.replica(third) && isVoter(then, free)),
    'When may {third}': ({ third }, truth) => isVoter(truth, third),
    'When {free} has all': ({ free }, truth) => truth.stores.some((id) => isReplacedFirst(truth, id, free)),
    'Otherwise, only': ({ leader, other }, truth) =>
      truth.voters.length === 3 && isVoter(truth, leader) && isVoter(truth, other),
    'Start the move.': (_named, truth) =>
      truth.will((then) => then.isFrozen && then.replicas.length === 4 && areSame(then.voters, truth.voters)),
    '{free} has the data': ({ free }, truth) =>
      hasData(truth, free) && !isVoter(truth, free) && truth.replicas.length === 4 && truth.voters.length === 3,
    '{free} got a vote': ({ free, third }, truth) =>
      isReplacedFirst(truth.atRequest, third, free) &&
      !truth.atRequest.will((then) => then.leader !== undefined && isVoter(then, free) === isVoter(then, third)),
    'A replica is deleted only': EXPLAINS,
  },
  'all-or-nothing': {
    'Anna has 100': (_named, truth) => reads(truth, { anna: 100, ben: 0 }),
    'A program moves 30': (_named, truth) =>
      truth.will((then) => then.row('anna').lock?.value === '70' && then.row('ben').lock?.value === '30'),
    'New values count only': (_named, truth) =>
      truth.will((then) => then.request?.error === 'CLIENT_CLOSED' && reads(then, { anna: 100, ben: 0 })),
    'Start the transfer.': (_named, truth) => truth.will((then) => then.isPausedAt('client.commitPrimary', 0)),
    '{leader} has a new value': ({ leader }, truth) =>
      truth.row('anna', leader).lock?.value === '70' && truth.row('ben', leader).lock?.value === '30' && !truth.isOver,
    'Others still read': (_named, truth) => reads(truth, { anna: 100, ben: 0 }),
    'The old locks have expired': (_named, truth) =>
      truth.row('anna').value === '70' && !truth.row('anna').lock && truth.row('ben').lock?.value === '30',
    'Others read 70 and 30': (_named, truth) =>
      reads(truth, { anna: 70, ben: 30 }) &&
      !truth.row('ben').lock &&
      truth.atRequest.will((then) => then.row('ben').lock?.primary === 'anna'),
    'One row decides': EXPLAINS,
  },
  'two-transfers': {
    'Anna has 100': (_named, truth) => reads(truth, { anna: 100 }),
    'The first program moves 30': (_named, truth) =>
      truth.will((then) => prewrites(then)[0]?.rows['anna'] === '70') &&
      truth.will((then) => reads(then, { anna: 50, cleo: 50 })),
    'Otherwise, one transfer': (_named, truth) => truth.will((then) => reads(then, { anna: 20, ben: 30, cleo: 50 })),
    'Start the first transfer.': (_named, truth) =>
      truth.will((then) => then.isFrozen && then.calls[0]?.end?.value === '100' && prewrites(then).length === 0),
    'The first program wants': (_named, truth) => truth.nextCall?.rows['anna'] === '70',
    'Anna and Cleo have 50': (_named, truth) =>
      reads(truth, { anna: 50, cleo: 50 }) && truth.nextCall?.rows['anna'] === '70',
    '{leader} refused to write 70': ({ leader }, truth) => {
      const [first, second] = prewrites(truth)
      const isRefused =
        first?.storeId === idOf(leader) && first.rows['anna'] === '70' && first.end?.refusal === 'conflict'
      return (
        isRefused &&
        second?.rows['anna'] === '20' &&
        truth.calls.some(({ end }) => end?.value === '50') &&
        reads(truth, { anna: 20 })
      )
    },
    'A transaction commits only': EXPLAINS,
  },
}
