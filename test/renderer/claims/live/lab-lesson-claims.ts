import { valueAt, type TrueReplica } from '../true-run'
import { idOf, Truth } from '../truth'
import { EXPLAINS, type LessonClaims } from './lesson-check'
import type { TakenLabLesson } from './take-lab-lesson'

/** The truth at the cursor of a lesson in the Lab, and at the places to which the lesson leads from there. */
export class LabStop extends Truth {
  readonly #taken: TakenLabLesson
  readonly #number: number

  /** @param number of the stop */
  constructor(taken: TakenLabLesson, number: number) {
    const { branch = '', event = 0 } = taken.stops[number]?.position ?? {}
    const run = taken.truths.get(branch)
    if (run === undefined) throw new Error(`The lesson has no stop ${number}.`)
    super(run, taken.regionId, event)
    this.#taken = taken
    this.#number = number
  }

  get branch(): string | undefined {
    return this.#taken.stops[this.#number]?.position?.branch
  }

  /** Whether the test passes at a later stop of the lesson. */
  later(test: (then: LabStop) => boolean): boolean {
    return this.#taken.stops.some((_stop, number) => number > this.#number && test(new LabStop(this.#taken, number)))
  }

  /** The next state of the replica in this branch that passes the test. */
  next(store: string, test: (state: TrueReplica) => boolean) {
    return this.run.replicas
      .get(this.regionId)
      ?.get(idOf(store))
      ?.find(({ at, value }) => at > this.event && test(value))
  }
}

const isDown = (truth: Truth, store: string) => truth.node(store)?.state === 'killed'
const hasRestarted = (truth: Truth, store: string) => !isDown(truth, store) && (truth.node(store)?.life ?? 0) > 1
const leads = (truth: Truth, store: string, term?: number) =>
  truth.leader?.storeId === idOf(store) && (term === undefined || truth.leader.term === term)
const isCut = ({ run, event }: Truth, one: string, other: string) =>
  valueAt(run.links, event)?.cut.some(({ from, to }) => from === idOf(one) && to === idOf(other)) === true
const isCutOff = (truth: Truth, store: string) =>
  ['S1', 'S2', 'S3'].every((other) => other === store || isCut(truth, store, other))
const lastOf = (truth: Truth, store: string) => truth.replica(store)?.last ?? 0
const lastTerm = (truth: Truth, store: string) => truth.entry(store, lastOf(truth, store))?.term ?? 0
/** The entry with this value in the store's log. */
const entryOf = (truth: Truth, store: string, value: string) =>
  Array.from({ length: lastOf(truth, store) }, (_, place) => truth.entry(store, place + 1)).find(
    (entry) => entry?.value === value,
  )
const has = (truth: Truth, store: string, value: string) => entryOf(truth, store, value) !== undefined
const isOnDisk = (truth: Truth, store: string, value: string) =>
  (entryOf(truth, store, value)?.index ?? Infinity) <= (truth.replica(store)?.durable ?? 0)
const answerTo = (truth: Truth, action: string) => truth.actions.findLast(({ text }) => text === action)?.end
const isConfirmed = (truth: Truth, action: string) =>
  answerTo(truth, action) !== undefined && answerTo(truth, action)?.error === undefined
const hasBegun = (truth: Truth, action: string) => truth.actions.some(({ text }) => text === action)
const votesFor = (truth: Truth, store: string, candidate: string) =>
  truth.replica(store)?.votedFor === idOf(candidate) && truth.replica(store)?.term === truth.replica(candidate)?.term
const isAsking = (truth: Truth, store: string) => /candidate/.test(truth.replica(store)?.role ?? '')
/** Its refusal may leave after the cursor. */
const refuses = ({ run, regionId }: Truth, store: string, candidate: string) =>
  run.messages.some(
    ({ from, to, raft, ...each }) =>
      each.regionId === regionId &&
      from === idOf(store) &&
      to === idOf(candidate) &&
      /Vote/.test(raft.type) &&
      raft.isRefusal,
  )

const ADA = 'put people/ada Lovelace'
const READ = 'get people/ada'
const survives = (truth: LabStop) => leads(truth, 'S2') && has(truth, 'S2', 'Lovelace') && truth.node('S2')?.life === 1

/** For the lessons in the Lab, by their ids. */
export const labLessonClaims: Readonly<Record<string, LessonClaims<LabStop>>> = {
  'confirmed-too-early': {
    'The stores of this simulated': (_named, truth) =>
      isCutOff(truth, 'S2') && hasBegun(truth, ADA) && !isConfirmed(truth, ADA),
    'Your write is confirmed': (_named, truth) =>
      isConfirmed(truth, ADA) &&
      !has(truth, 'S2', 'Lovelace') &&
      ['S1', 'S3'].every((store) => has(truth, store, 'Lovelace') && !isOnDisk(truth, store, 'Lovelace')),
    'S1 and S3 lost power': (_named, truth) =>
      !has(truth, 'S2', 'Lovelace') &&
      ['S1', 'S3'].every((store) => isDown(truth, store) && truth.replica(store)?.durable === 5),
    'S3 is back': (_named, truth) =>
      votesFor(truth, 'S3', 'S2') &&
      truth.entry('S2', 6)?.term === truth.leader?.term &&
      isDown(truth, 'S1') &&
      hasRestarted(truth, 'S3') &&
      leads(truth, 'S2') &&
      !has(truth, 'S2', 'Lovelace') &&
      ['S1', 'S3'].every(
        (store) =>
          truth.run.nodes.get(idOf(store))?.some(({ value }) => value.hasLostPower) &&
          !isOnDisk(truth, store, 'Lovelace'),
      ),
    'In the Lab, you can': EXPLAINS,
    'You go back to the moment': (_named, truth) =>
      truth.later((then) => survives(then) && then.actions.some(({ text }) => text.startsWith('power-loss'))),
    'S2 receives the write': (_named, truth) => truth.later(survives),
    'This is the moment before': (_named, truth) =>
      isCutOff(truth, 'S2') &&
      !hasBegun(truth, ADA) &&
      truth.run.actions.some(({ text, at }) => text === ADA && at === truth.event + 1),
    'Reconnect S2': (_named, truth) => isCutOff(truth, 'S2'),
    'You have started a new branch': (_named, truth) => truth.branch !== 'main',
    'S3 has started again': (_named, truth) => hasRestarted(truth, 'S3') && survives(truth),
    'A write may be confirmed': EXPLAINS,
  },
  'two-candidates': {
    'The leader of this simulated': (_named, truth) =>
      truth.replica('S1')?.role === 'leader' && isDown(truth, 'S1') && !isAsking(truth, 'S2') && !isAsking(truth, 'S3'),
    'S2 and S3 noticed': (_named, truth) =>
      votesFor(truth, 'S2', 'S2') && votesFor(truth, 'S3', 'S3') && truth.leader === undefined,
    'This is called': (_named, truth) =>
      truth.replica('S2')?.term === truth.replica('S3')?.term && isAsking(truth, 'S2') && isAsking(truth, 'S3'),
    'Each store waits': (_named, truth) =>
      truth.later((then) => (then.leader?.term ?? 0) > (truth.replica('S2')?.term ?? 0)),
    'See who wins': EXPLAINS,
    'S3 was first this time': (_named, truth) => leads(truth, 'S3') && votesFor(truth, 'S2', 'S3'),
    'You are back': (_named, truth) =>
      isDown(truth, 'S1') && !isAsking(truth, 'S2') && !isAsking(truth, 'S3') && truth.leader === undefined,
    'In this branch': (_named, truth) =>
      leads(truth, 'S3', (truth.replica('S1')?.term ?? 0) + 1) &&
      votesFor(truth, 'S2', 'S3') &&
      !truth.ever('S2', ({ role, term }) => /candidate/.test(role) && term >= (truth.replica('S1')?.term ?? 0)),
    'A split vote costs': EXPLAINS,
  },
  'who-can-win': {
    'S3 is cut off': (_named, truth) =>
      isCutOff(truth, 'S3') &&
      isConfirmed(truth, 'put people/cleo green') &&
      isConfirmed(truth, 'put people/ben blue') &&
      !has(truth, 'S3', 'blue') &&
      !has(truth, 'S3', 'green'),
    'Kill S1': (_named, truth) => leads(truth, 'S1'),
    'S1 was killed': (_named, truth) =>
      isDown(truth, 'S1') &&
      !isCut(truth, 'S3', 'S2') &&
      truth.replica('S3')?.role === 'pre-candidate' &&
      !isAsking(truth, 'S2'),
    'S3 needs only': (_named, truth) => truth.replica('S3')?.voters.length === 3 && isAsking(truth, 'S3'),
    'Does S2 vote': (_named, truth) => isAsking(truth, 'S3'),
    'No, S3 lacks rows': (_named, truth) => refuses(truth, 'S2', 'S3') && !has(truth, 'S3', 'green'),
    'All stores follow': (_named, truth) => !has(truth, 'S3', 'blue') && !has(truth, 'S3', 'green'),
    'See what S2 answers': (_named, truth) => refuses(truth, 'S2', 'S3'),
    'S2 refuses': (_named, truth) =>
      refuses(truth, 'S2', 'S3') &&
      lastOf(truth, 'S2') > lastOf(truth, 'S3') &&
      ['S2', 'S3'].every((store) => lastTerm(truth, store) === 2),
    'Now S2 asks': (_named, truth) =>
      isAsking(truth, 'S2') &&
      lastOf(truth, 'S2') > lastOf(truth, 'S3') &&
      truth.entry('S2', lastOf(truth, 'S3'))?.term === lastTerm(truth, 'S3'),
    'S3 voted for S2': (_named, truth) =>
      leads(truth, 'S2') &&
      votesFor(truth, 'S3', 'S2') &&
      lastTerm(truth, 'S2') === truth.leader?.term &&
      !has(truth, 'S3', 'blue') &&
      !has(truth, 'S3', 'green'),
    'Let S3 catch up': (_named, truth) => truth.later((then) => lastOf(then, 'S3') === lastOf(then, 'S2')),
    'S2 has sent S3': (_named, truth) => leads(truth, 'S2') && has(truth, 'S3', 'blue') && has(truth, 'S3', 'green'),
    'A store votes only': EXPLAINS,
  },
  'earlier-terms': {
    'S1 leads term 2': (_named, truth) =>
      leads(truth, 'S1', 2) &&
      isCutOff(truth, 'S1') &&
      has(truth, 'S1', 'Paris') &&
      !has(truth, 'S2', 'Paris') &&
      !has(truth, 'S3', 'Paris'),
    'S1 was killed, and S3': (_named, truth) =>
      isDown(truth, 'S1') &&
      leads(truth, 'S3', 3) &&
      truth.entry('S3', 4)?.term === 3 &&
      truth.later((then) => isDown(then, 'S3') && lastTerm(then, 'S2') === 2),
    'S1 led again': (_named, truth) =>
      truth.replica('S1')?.role === 'leader' &&
      truth.replica('S1')?.term === 4 &&
      isDown(truth, 'S1') &&
      ['S1', 'S2'].every((store) => entryOf(truth, store, 'Paris')?.term === 2 && isOnDisk(truth, store, 'Paris')),
    'S3 is still down': (_named, truth) =>
      isDown(truth, 'S3') &&
      truth.ever('S3', ({ role, term }) => role === 'leader' && term === 3) &&
      truth.entry('S3', entryOf(truth, 'S1', 'Paris')?.index ?? 0)?.term === 3,
    'Yes, if S3 wins': (_named, truth) => truth.later((then) => leads(then, 'S3') && !has(then, 'S2', 'Paris')),
    'S3’s last entry': (_named, truth) => lastTerm(truth, 'S3') === 3 && lastTerm(truth, 'S2') === 2,
    'S3 has started again': (_named, truth) =>
      hasRestarted(truth, 'S3') &&
      refuses(truth, 'S3', 'S2') &&
      isAsking(truth, 'S3') &&
      truth.replica('S3')?.term === truth.replica('S2')?.term,
    'Let S3 win': (_named, truth) => truth.later((then) => leads(then, 'S3')),
    'S3 leads, S1 is back': (_named, truth) =>
      leads(truth, 'S3') &&
      ['S1', 'S2', 'S3'].every((store) => !has(truth, store, 'Paris')) &&
      answerTo(truth, READ)?.output === 'London' &&
      !isConfirmed(truth, 'put people/ada Paris'),
    'This is the moment when': (_named, truth) =>
      isDown(truth, 'S1') && lastTerm(truth, 'S1') === 4 && lastTerm(truth, 'S2') === 2,
    'Let S1 send': (_named, truth) => truth.later((then) => leads(then, 'S1') && lastTerm(then, 'S2') === 4),
    'S2 has the entry': (_named, truth) =>
      lastTerm(truth, 'S2') === 4 &&
      truth.leader?.committed === lastOf(truth, 'S1') &&
      !truth.ever('S1', ({ committed }) => committed === entryOf(truth, 'S1', 'Paris')?.index),
    'Kill S1': (_named, truth) => leads(truth, 'S1'),
    'This time S3 cannot': (_named, truth) =>
      !refuses(truth, 'S3', 'S2') &&
      isAsking(truth, 'S2') &&
      lastTerm(truth, 'S2') === 4 &&
      lastTerm(truth, 'S3') === 3,
    'S2 leads, S1 is back': (_named, truth) =>
      ['S1', 'S2', 'S3'].every((store) => !isDown(truth, store) && has(truth, store, 'Paris')) &&
      leads(truth, 'S2') &&
      answerTo(truth, READ)?.output === 'Paris',
    'A leader counts copies': EXPLAINS,
  },
}
