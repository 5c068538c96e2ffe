import { ruleOf } from '../../shared/lab-rules'
import { text } from '../../shared/words/text'
import type { RunAction } from '../../simulation/cluster/run-file'
import type { RunSettings } from '../../simulation/cluster/run-settings'
import type { LabViolation, StorySentence } from '../lab-view'
import type { RecordedCluster, RegionRecording } from '../recording'
import type { ActionJournal } from './action-journal'
import { actionSentence } from './action-sentences'
import { changeNews, delayedFaultNews, leaderNews, waitingNews } from './cluster-news'
import type { NumberedAction } from './explain-violation'
import { explainViolation } from './explain-violation'
import { setupSentences } from './setting-sentences'

/** A story lists all actions if there are at most this many. */
export const MOST_TOLD_ACTIONS = 30
/** For a longer run, it lists only the last ones. */
const LAST_ACTIONS = 12
/** This many sentences fit between the setup and the broken rule in a window 800 px high, even if a few of them wrap. */
const SENTENCES_ON_SCREEN = 24
/** If there are no reasons, the check's message takes up as much space as this many sentences. */
const SENTENCES_OF_MESSAGE = 3
/** Actions take priority over news. */
const LEAST_NEWS = 1

/** A recorded branch that breaks a rule. */
export interface FailedRun {
  readonly settings: RunSettings
  /** The actions, with the events at which they happened. */
  readonly actions: readonly RunAction[]
  readonly journal: ActionJournal
  readonly violation: LabViolation
  readonly firstEvent: number
  readonly clusters: readonly RecordedCluster[]
  readonly regions: readonly RegionRecording[]
}

/** What happened: the settings, each action with its answer, a few events in between, and the broken rule. */
export function tellStory(run: FailedRun): readonly StorySentence[] {
  const { settings, journal, violation, firstEvent, regions } = run
  const all = run.actions.map((each, place) => ({ ...each, step: place + 1, end: journal.endOf(each.action) }))
  const actions = all.length > MOST_TOLD_ACTIONS ? all.slice(-LAST_ACTIONS) : all
  const count = all.length - actions.length
  const opening = [setupSentences(settings), count === 0 ? [] : [text('story.earlier', { count })]]
    .filter((sentences) => sentences.length > 0)
    .map((sentences) => ({ event: firstEvent, text: sentences }))

  const { replicas = [] } = regions.find(({ regionId }) => regionId === violation.regionId) ?? regions[0] ?? {}
  const reasons = explainViolation(violation, actions, replicas, settings.bug === 'double-writes')
  const room = Math.max(LEAST_NEWS, SENTENCES_ON_SCREEN - actions.length - (reasons.length || SENTENCES_OF_MESSAGE))
  const news = newsOf(run, actions).filter(({ event }) => count === 0 || event > (actions[0]?.event ?? 0))
  const steps = actions.map((each) => ({ ...stepOf(each, all, journal), regionId: journal.regionAt(each.action) }))
  const rule = text('story.broken', { rule: text(`lab.broken.${ruleOf(violation)}`, {}) })
  return [
    ...opening,
    // An action follows everything that its event has caused, but it may itself cause a loss at once.
    ...inOrder([...news.slice(-room), ...steps, ...about(violation, reasons)]),
    {
      event: violation.event,
      regionId: violation.regionId,
      text: rule,
      broken: reasons.length > 0 ? 'explained' : 'unexplained',
    },
  ]
}

const inOrder = (sentences: readonly StorySentence[]) => sentences.toSorted((one, other) => one.event - other.event)

const about = ({ regionId }: Pick<StorySentence, 'regionId'>, sentences: readonly StorySentence[]) =>
  sentences.map((each) => ({ ...each, regionId }))

function stepOf(
  { event, action, step, end }: NumberedAction,
  all: readonly NumberedAction[],
  journal: ActionJournal,
): StorySentence {
  const sentence = actionSentence(action, journal.leadersAt(action))
  if (end.words === undefined) return { event, step, text: sentence }
  const said = { action: sentence, answer: end.words }
  const last = all.findLast((each) => each.event < end.event)?.step ?? 0
  const isLate = last > step && end.words.id !== 'story.answer.none'
  return {
    event,
    step,
    text: isLate ? text('story.answeredLater', { ...said, step: last }) : text('story.answered', said),
  }
}

function newsOf(
  { regions, violation, journal, clusters }: FailedRun,
  actions: readonly RunAction[],
): readonly StorySentence[] {
  const concerned = regions.filter(({ regionId }) => regionId === (violation.regionId ?? regionId))
  // The final check restarts all nodes, and their elections explain nothing.
  const until = actions.find(({ action }) => action.form === 'finish')?.event ?? Infinity
  const before = [
    ...concerned.flatMap((region) => about(region, leaderNews(region, regions.length === 1))),
    ...delayedFaultNews(actions, journal, clusters),
    ...waitingNews(actions),
  ].filter(({ event }) => event <= until)
  return inOrder([...before, ...regions.flatMap((region) => about(region, changeNews(region)))])
}
