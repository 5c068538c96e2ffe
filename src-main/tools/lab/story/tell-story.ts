import { shortNodeName } from '#database/model/node-number'
import { isText, type TextId } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { RunAction } from '#tools/simulation/cluster/run-file'
import type { RunSettings } from '#tools/simulation/cluster/run-settings'
import { repairedBy } from '#tools/simulation/cluster/shrink-edits'
import { ruleOf } from '#tools/simulation/common/rules'
import { valuesOf } from '#tools/simulation/common/statements'
import { verdictNameOf } from '../common/lab-verdicts'
import type { LabViolation, StorySentence } from '../lab-view'
import type { RecordedCluster, RegionRecording } from '../recording'
import type { ActionOutcome, ActionJournal } from './action-journal'
import { describeAction, describeStartOfUpNode } from './action-sentences'
import {
  describeRegionChanges,
  describeDelayedFaults,
  describeElections,
  describeResumedNodes,
  describeLongWaits,
} from './cluster-event-sentences'
import { explainViolation, involvedTransactions } from './explain-violation'
import { explainWrongResponse, describeRequest, type Explanation, type StoryRequest } from './explain-wrong-response'
import { describeSetup } from './setting-sentences'

/** The number of actions up to which a story lists them all. */
export const MAX_STORY_ACTIONS = 30
/** The number of actions before the mistake that a longer story lists, besides faults and decisive requests. */
const LAST_ACTIONS = 12
/** The maximum number of faults to list. A search produces far fewer, but a run from a file can have thousands. */
const MAX_FAULTS = 500
/** The number of a test's calls that are stressed during a call that a fault has hit, and after it. */
const CALLS_AROUND_HIT = 2
/** Matches the actions that only read or write rows. */
const ROW_REQUEST_FORMS = /^(put|get|insert|delete|scan|batch|append|read|search|call)\b/
/** Matches the actions that prepare a run, end it, or set a clock. */
const SETUP_FORMS = /^(\S*table|schedulers|eager-client|clock|reseed|keep-faults|finish|connect|fail)\b/
const REGION_CHANGE_FORMS = /^(split|merge|move|transfer)\b/
/** The number of sentences that fit between setup and verdict in a window 800 px high, even if a few wrap. */
const SENTENCES_ON_SCREEN = 24
/** The space, in sentences, that the check's message takes when there is no explanation. */
const SENTENCES_OF_MESSAGE = 3
/** The number of cluster events that a story keeps even if its actions fill the screen. */
const MIN_CLUSTER_EVENTS = 3

/** A recorded branch. */
export interface RecordedRun {
  readonly settings: RunSettings
  /** The actions, with the events at which they happened. */
  readonly actions: readonly RunAction[]
  readonly journal: ActionJournal
  readonly violation: LabViolation | undefined
  readonly firstEvent: number
  readonly clusters: readonly RecordedCluster[]
  readonly regions: readonly RegionRecording[]
}

/** An action with its number, from 1. */
interface NumberedAction extends RunAction {
  readonly step: number
  readonly end: ActionOutcome
}

/** Builds the story of a run: its settings, each action with its outcome, a few cluster events, and any verdict. */
export function tellStory(run: RecordedRun): readonly StorySentence[] {
  const { settings, journal, violation, firstEvent } = run
  const { wrongRequest, explanation, involvedRequests = [] } = explainMistake(run) ?? {}
  const mistakeAt = wrongRequest?.endedAt ?? violation?.event ?? Infinity
  const isTest = run.actions[0]?.action.form === 'connect MS'
  const reasonSteps = new Set(isTest ? stepsAroundFaults(run) : involvedRequests.map(({ step }) => step))
  const reasons = withRegionOf(
    violation ?? {},
    explanation === undefined ? [] : describeReasons(explanation, mistakeAt),
  )

  const all = run.actions.map((each, index) => ({ ...each, step: index + 1, end: journal.outcomeOf(each.action) }))
  // Only its author knows which calls of a test matter, so the story has all that fit.
  const actions =
    all.length > (isTest ? MAX_FAULTS : MAX_STORY_ACTIONS) ? chooseActions(all, reasonSteps, mistakeAt) : all
  const count = all.length - actions.length
  const opening = [...describeSetup(settings), ...(count === 0 ? [] : [text('story.leftOut', { count })])]
  const maxClusterEvents = Math.max(
    MIN_CLUSTER_EVENTS,
    SENTENCES_ON_SCREEN - actions.length - (reasons.length || SENTENCES_OF_MESSAGE),
  )
  const steps = actions.map((numberedAction) => {
    const { event, step, action, end } = numberedAction
    const leaders = journal.leadersAt(action)
    return {
      event,
      step,
      text:
        end.startOfUpNode === undefined
          ? describeAction(action, leaders, journal.responseTo(action))
          : describeStartOfUpNode(action, leaders, end.startOfUpNode),
      regionId: journal.regionAt(action),
      isReason: reasonSteps.has(step),
      isMinor: !reasonSteps.has(step) && isMinorAction(numberedAction, run),
      faultStep: faultRepairedBy(numberedAction, actions, journal)?.step,
    }
  })
  const clusterEvents = describeClusterEvents(run, wrongRequest?.endedAt)
    .slice(-maxClusterEvents)
    .map((sentence) => ({ ...sentence, isMinor: isOtherRegion(sentence.regionId, violation) }))
  const resumeSentences = describeResumedNodes(run.clusters, finalChecksEventOf(run)).filter(
    ({ event }) => event <= (wrongRequest?.endedAt ?? 0),
  )
  const sentences = [
    ...opening.map((content) => {
      const isReason = content.id === 'story.setup.bug'
      return { event: firstEvent, text: content, isReason, isMinor: !isReason }
    }),
    ...withAnswers(
      mergeSentences(clusterEvents, [...steps, ...resumeSentences], reasons, wrongRequest !== undefined),
      all,
    ),
  ]
  if (violation === undefined) return sentences
  return [
    ...sentences,
    {
      event: mistakeAt,
      regionId: violation.regionId,
      text: text('story.broken', { rule: text(`lab.broken.${verdictNameOf(violation)}`) }),
      broken: explanation === undefined ? 'unexplained' : 'explained',
      why: explanation?.why,
    },
  ]
}

/** Returns the sentences of an explanation, and one for each of its requests that no action has made. */
function describeReasons({ requests, sentences }: Explanation, mistakeAt: number): readonly StorySentence[] {
  const withoutAction = requests.filter(({ step }) => step === undefined)
  const ended = withoutAction.filter(({ endedAt }) => endedAt !== undefined && endedAt <= mistakeAt)
  const open = withoutAction.filter((request) => !ended.includes(request))
  const describe = (request: StoryRequest) => ({
    event: Math.min(request.endedAt ?? request.askedAt, mistakeAt),
    text: describeRequest(request),
  })
  // A request that is still open must not come between another one and the sentences about that one.
  return [...ended.map(describe), ...sentences, ...open.map(describe)].map((each) => ({ ...each, isReason: true }))
}

/**
 * Sorts sentences by their events. Within one event, the order is: cluster events, the actions, then the reasons, which
 * an action may cause.
 * @param areAboutAnswers whether the reasons are about answers, which they then follow at once
 */
function mergeSentences(
  clusterEvents: readonly StorySentence[],
  actions: readonly StorySentence[],
  reasons: readonly StorySentence[],
  areAboutAnswers: boolean,
): readonly StorySentence[] {
  if (areAboutAnswers) return sortByEvent([...reasons, ...clusterEvents, ...actions])
  // A fault that has waited for a write or a message ends the node's work in that event. Only its losses follow it.
  const faults = clusterEvents.filter((each) => hasId(each, 'story.news.down') || hasId(each, 'story.news.paused'))
  const beforeFaults = reasons.filter(
    (reason) => !hasId(reason, 'lab.story.lost') && faults.some(({ event }) => event === reason.event),
  )
  return sortByEvent([
    ...clusterEvents.filter((each) => !faults.includes(each)),
    ...beforeFaults,
    ...faults,
    ...actions,
    ...reasons.filter((each) => !beforeFaults.includes(each)),
  ])
}

const hasId = (sentence: StorySentence, id: TextId): boolean => isText(sentence.text) && sentence.text.id === id

/** Finds the reasons for the violation of a run. Returns undefined if the run breaks no rule. */
function explainMistake({ settings, actions, journal, violation, regions }: RecordedRun) {
  if (violation === undefined) return undefined
  const requests = journal.requestsOf(actions)
  const wrongRequest = ruleOf(violation) === 'reads' ? requests.find(({ mark }) => mark === 'wrong') : undefined
  // The coordinators' Raft group is not recorded.
  const { replicas = [] } = regions.find(({ regionId }) => regionId === violation.regionId) ?? {}
  const explanation =
    wrongRequest === undefined
      ? explainViolation(violation, requests, replicas, settings.bug === 'double-writes')
      : explainWrongResponse(wrongRequest, requests, replicas)
  const involvedRequests = explanation?.requests ?? involvedTransactions(violation, requests)
  return { wrongRequest, explanation, involvedRequests }
}

/**
 * Returns the steps that a reader of a test's run needs first: its faults, the calls that they hit, and the calls right
 * after those, which show how the code has reacted.
 */
function stepsAroundFaults({ actions, journal }: RecordedRun): readonly number[] {
  const calls = journal.requestsOf(actions).filter(({ kind }) => kind === 'call')
  const aroundHits = calls.flatMap((call) => {
    const { mark, askedAt, endedAt = Infinity, client } = call
    if (mark !== 'hit') return []
    const before = calls.findLast((other) => other.client === client && other.endedAt === askedAt)
    const during = calls.filter((other) => other.askedAt > askedAt && other.askedAt < endedAt).slice(-CALLS_AROUND_HIT)
    const after = calls.filter((other) => other !== call && other.askedAt >= endedAt).slice(0, CALLS_AROUND_HIT)
    return [before, call, ...during, ...after].flatMap((each) => each?.step ?? [])
  })
  const isFault = ({ form }: RunAction['action']) => !ROW_REQUEST_FORMS.test(form) && !SETUP_FORMS.test(form)
  return [...aroundHits, ...actions.flatMap(({ action }, index) => (isFault(action) ? index + 1 : []))]
}

/**
 * Chooses the actions to mention for a long run: the requests that the verdict depends on, all faults before the
 * mistake, and the last actions before it.
 */
function chooseActions(
  allActions: readonly NumberedAction[],
  reasonSteps: ReadonlySet<number | undefined>,
  mistakeAt: number,
): readonly NumberedAction[] {
  const earlierActions = allActions.filter(({ event }) => event <= mistakeAt)
  const faults = earlierActions.filter(({ action }) => !ROW_REQUEST_FORMS.test(action.form))
  const chosen = new Set([...faults.slice(-MAX_FAULTS), ...earlierActions.slice(-LAST_ACTIONS)])
  return allActions.filter((numberedAction) => chosen.has(numberedAction) || reasonSteps.has(numberedAction.step))
}

/** Returns the latest fault that an action repairs, such as the kill before a start, or undefined if there is none. */
function faultRepairedBy(
  repair: NumberedAction,
  actions: readonly NumberedAction[],
  journal: ActionJournal,
): NumberedAction | undefined {
  const isRepairedFault = repairedBy(repair.action)
  if (isRepairedFault === undefined) return undefined
  const nodeOf = ({ action }: NumberedAction) =>
    valuesOf(action, 'NODE').map((name) => shortNodeName(journal.leadersAt(action).named.get(name) || name))[0]
  const node = nodeOf(repair)
  return actions.findLast(
    (each) => each.step < repair.step && isRepairedFault(each.action) && (node === undefined || nodeOf(each) === node),
  )
}

const isOtherRegion = (regionId: number | undefined, violation: LabViolation | undefined): boolean =>
  regionId !== undefined && regionId !== (violation?.regionId ?? regionId)

/** Returns whether an action is minor: a setting, a row request, a change of another region, or a needless start or resume. */
function isMinorAction({ action, event, end }: NumberedAction, { journal, violation, clusters }: RecordedRun): boolean {
  if (end.startOfUpNode === 'alreadyUp') return true
  if (REGION_CHANGE_FORMS.test(action.form)) return isOtherRegion(journal.regionAt(action), violation)
  // Without a verdict, the answers to requests are the result of the run.
  if (ROW_REQUEST_FORMS.test(action.form)) return violation !== undefined && violation.check !== 'application'
  if (action.form !== 'resume NODE') return SETUP_FORMS.test(action.form)
  const [node] = valuesOf(action, 'NODE')
  const clusterBefore = clusters.findLast(({ at }) => at < event)
  return clusterBefore?.nodes.find(({ name }) => name === node)?.state === 'running'
}

const sortByEvent = (sentences: readonly StorySentence[]) => sentences.toSorted((one, right) => one.event - right.event)

const withRegionOf = ({ regionId }: Pick<StorySentence, 'regionId'>, sentences: readonly StorySentence[]) =>
  sentences.map((sentence) => ({ ...sentence, regionId }))

/** Adds each action's answer: to its sentence, or as a sentence of its own if something else happens before the answer. */
function withAnswers(
  sentences: readonly StorySentence[],
  allActions: readonly NumberedAction[],
): readonly StorySentence[] {
  const lateAnswers: StorySentence[] = []
  const answered = sentences.map((sentence, index): StorySentence => {
    const { step = 0, ...unnumbered } = sentence
    const { event = 0, clause: answer } = allActions[step - 1]?.end ?? {}
    if (answer === undefined) return sentence
    const isInterrupted =
      (sentences[index + 1]?.event ?? Infinity) < event ||
      lateAnswers.some((late) => sentence.event < late.event && late.event < event)
    if (isInterrupted && answer.id !== 'story.answer.none') {
      lateAnswers.push({ ...unnumbered, event, text: text('story.answeredLater', { step, answer }) })
      return sentence
    }
    const pending = { text: sentence.text, until: event === 0 ? undefined : event }
    return { ...sentence, pending, text: text('story.answered', { action: sentence.text, answer }) }
  })
  // An answer comes before the actions of its event, and before the sentences that judge it.
  return sortByEvent([...lateAnswers, ...answered])
}

/**
 * Describes the elections, delayed faults, long waits and region changes of a run, in order.
 * @param wrongAt the event of a wrong response; later events cannot explain it, and are left out
 */
function describeClusterEvents(run: RecordedRun, wrongAt: number | undefined): readonly StorySentence[] {
  const { actions, regions, violation, journal, clusters } = run
  const affectedRegions = regions.filter(({ regionId }) => regionId === (violation?.regionId ?? regionId))
  // The final check restarts all nodes, and their elections explain nothing else.
  const untilEvent = wrongAt ?? finalChecksEventOf(run)
  const earlierSentences = [
    ...affectedRegions.flatMap((region) => withRegionOf(region, describeElections(region, regions.length === 1))),
    ...describeDelayedFaults(actions, journal, clusters),
    ...describeLongWaits(actions),
  ].filter(({ event }) => event <= untilEvent)
  const changes = regions.flatMap((region) => withRegionOf(region, describeRegionChanges(region)))
  return sortByEvent([...earlierSentences, ...changes.filter(({ event }) => event <= (wrongAt ?? Infinity))])
}

/** Returns the event at which the final checks begin. */
export const finalChecksEventOf = ({ actions }: Pick<RecordedRun, 'actions'>): number =>
  actions.find(({ action }) => action.form === 'finish')?.event ?? Infinity
