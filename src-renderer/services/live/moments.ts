// The moments of Live are a pure function of the log; see docs/contributing/event-log.md. Each entry changes the state.
// A vote, a fault, a step and a result also begin a new moment. Any other entry only brings the last moment up to date.

import type { LiveEntry } from '#app/session/live-entry'
import { isChangeOperation } from '#database/tracing/common/change-steps'
import type { EngineOfRegion } from '#database/tracing/common/request-engine'
import { tableJobKindOf } from '#database/tracing/common/table-steps'
import { sortCausally, stageId } from '#database/tracing/common/trace-order'
import type { RequestProgress, StepChoices } from '#database/tracing/tracing-views'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import { isOnLive } from '../stores/lesson-store'
import { isNotableEvent, isOnlyHeartbeat, type Moment, type MomentEvent, type MomentState } from './moment'
import { endingOf } from './request-ending'
import { hasEnded, requestMoment, type RequestMoment } from './request-moment'
import { EMPTY_SCENE, isLedByOther, leaderIn, reachesMajority, sceneAfter } from './scene'

/** The region and the request that the screen shows. */
export interface Subject {
  readonly regionId: number | undefined
  readonly traceId: string | undefined
  readonly engine: EngineOfRegion | undefined
}

/** The result of some entries of the log. */
export interface Story {
  /** The moments, oldest first. */
  readonly moments: readonly Moment[]
  /** The latest state. While the request is between two steps, it is newer than the last moment. */
  readonly state: MomentState
  /** Each request with all its stages, and as it was last drawn. */
  readonly requests: ReadonlyMap<string, RequestProgress & { readonly drawn?: RequestMoment | undefined }>
  /** The position of the last entry. */
  readonly position: number
  readonly atMs: number
}

export const EMPTY_STORY: Story = {
  moments: [],
  state: { ...EMPTY_SCENE, rows: new Map(), request: undefined, lesson: undefined },
  requests: new Map(),
  position: 0,
  atMs: 0,
}

/** Returns the story with one more entry of the log. */
export function momentsAfter(before: Story, entry: LiveEntry, subject: Subject): Story {
  const story = { ...before, position: entry.position, atMs: entry.atMs }
  const { state } = story
  switch (entry.kind) {
    case 'replicas': {
      const replicas = entry.replicas.filter(({ regionId }) => regionId === subject.regionId)
      const changed = withState(story, sceneAfter(state, { ...entry, replicas }))
      // This commit gets a step or an ending of its own, so the moment of the election must not show it.
      if (story.moments.at(-1)?.trigger?.kind === 'raft' && !hasLateCommit(state) && hasLateCommit(changed.state))
        return withFate(withMoment(changed, undefined), subject)
      // A mere heartbeat must not redraw the whole screen.
      return replicas.every((each) => isOnlyHeartbeat(state.replicas.get(each.storeId), each))
        ? changed
        : withFate(withoutSettledVote(changed), subject)
    }
    case 'row':
      if (entry.row.regionId !== subject.regionId) return story
      return refreshed(withState(story, { rows: new Map(state.rows).set(entry.row.storeId, entry.row) }))
    case 'raft': {
      const { replica } = entry
      if (replica.regionId !== subject.regionId) return story
      const changed = withState(story, sceneAfter(state, entry))
      if (!isWorthShowing(replica, story)) return withoutSettledVote(changed)
      const trigger = { kind: 'raft', replica, leaderlessSinceMs: state.leaderlessSinceMs } as const
      if (replica.event?.kind !== 'elected' || replica.followers.length === 0) return withMoment(changed, trigger)
      const won = withMoment({ ...changed, position: entry.position - 0.5 }, { ...trigger, isBeforeReplication: true })
      return withMoment({ ...won, position: entry.position }, trigger)
    }
    case 'cluster': {
      const changed = withState(story, sceneAfter(state, entry))
      // The picture of a fault would be empty for a region that was not watched, or did not exist.
      const isSeen = state.request !== undefined || entry.regionIds?.includes(subject.regionId ?? 0) !== false
      return entry.fault !== undefined && isSeen ? withFault(changed, entry.fault) : refreshed(changed)
    }
    case 'unknown': {
      const rows = new Map([...state.rows].filter(([storeId]) => storeId !== (entry.storeId ?? storeId)))
      const changed = withState(story, { ...sceneAfter(state, entry), rows })
      if (entry.storeId !== undefined) return changed
      return entry.regionId === subject.regionId ? withoutNews(changed) : story
    }
    case 'quiet':
      return story.moments.at(-1)?.id === entry.upTo ? withoutNews(story) : story
    case 'lesson': {
      const changed = withState(story, { lesson: isOnLive(entry.lesson) ? entry.lesson : undefined })
      return withRequest(changed, chosenTraceId(changed, subject), subject)
    }
    case 'request':
      return withProgress(story, entry, subject)
  }
}

/** Returns the story whose last step follows the user's present choices. The log gets them only with the next step. */
export function withChoices(story: Story, choices: StepChoices, subject: Subject): Story {
  const { summary, step } = story.state.request ?? {}
  if (step === undefined || isMoving(story)) return story
  return withRequest(betweenEntries(story), summary?.traceId, subject, choices)
}

/** Whether the shown request is between two steps. */
export const isMoving = ({ state, requests }: Story): boolean =>
  requests.get(state.request?.summary.traceId ?? '')?.isMoving === true

const withState = (story: Story, change: Partial<MomentState>): Story => ({
  ...story,
  state: { ...story.state, ...change },
})

const chosenTraceId = ({ state }: Story, { traceId }: Subject) => state.lesson?.traceId ?? traceId

/** Prepares a moment that has no entry of its own. */
const betweenEntries = (story: Story): Story => ({ ...story, position: (story.moments.at(-1)?.id ?? 0) + 0.25 })

const withoutStep = (request: RequestMoment | undefined): RequestMoment | undefined =>
  request && { ...request, step: undefined, mark: undefined, messages: [], pausedIds: [] }

/** Begins a moment. It replaces a last one in which nothing happened. */
function withMoment(story: Story, trigger: MomentEvent | undefined): Story {
  const { moments, state, position: id, atMs } = story
  // A read or write has left its step by now. In a region change, a vote can be part of the step.
  const hasLeftStep =
    trigger?.kind === 'raft' && isMoving(story) && !isChangeOperation(state.request?.summary.operation)
  const request = hasLeftStep ? withoutStep(state.request) : state.request
  const earlier = moments.at(-1)?.trigger === undefined ? moments.slice(0, -1) : moments
  return { ...story, moments: [...earlier, { ...state, request, id, upTo: id, atMs, trigger }] }
}

/** Brings the last moment up to date. A step keeps its picture until the request has reached the next one. */
function refreshed(story: Story): Story {
  const { moments, state } = story
  const last = moments.at(-1)
  if (last === undefined || last.request?.summary.traceId !== state.request?.summary.traceId)
    return withMoment(story, undefined)
  // A position between two entries is just after the beginning of the last moment.
  const upTo = Math.max(last.upTo, story.position)
  if (isMoving(story))
    return last.nodes === state.nodes
      ? story
      : { ...story, moments: moments.with(-1, { ...last, upTo, nodes: state.nodes }) }
  if (last.trigger?.kind === 'step' && state.request?.step === undefined) return withMoment(story, undefined)
  return { ...story, moments: moments.with(-1, { ...last, ...state, upTo, vote: last.vote }) }
}

/** Ends the moment of a vote or a fault, so that the screen describes the region's state again. */
function withoutNews(story: Story): Story {
  const kind = story.moments.at(-1)?.trigger?.kind
  // The sentence of a step that was taken before the news may no longer fit the picture.
  return (kind === 'raft' || kind === 'fault') && story.state.request?.step?.isTaken !== true
    ? withMoment(story, undefined)
    : refreshed(story)
}

/** Whether an event refuses a pre-vote whose candidate is a follower again, in a region that has a leader. */
const isSettledRefusal = ({ event }: ReplicaMoment, state: MomentState): boolean =>
  event?.kind === 'vote-refused' &&
  event.isPreVote &&
  state.replicas.get(event.candidate)?.role === 'follower' &&
  leaderIn(state) !== undefined

/** Brings the last moment up to date, or ends it if it shows a settled refusal. No later event would end that vote. */
function withoutSettledVote(story: Story): Story {
  const { trigger } = story.moments.at(-1) ?? {}
  return trigger?.kind === 'raft' && isSettledRefusal(trigger.replica, story.state)
    ? withoutNews(story)
    : refreshed(story)
}

/** Cutting off a store cuts its links one by one. They share a moment, unless something has happened in between. */
function withFault(story: Story, event: TimelineEvent): Story {
  const { trigger } = story.moments.at(-1) ?? {}
  const isSameFault = trigger?.kind === 'fault' && trigger.event.id === event.id
  return withMoment(isSameFault ? { ...story, moments: story.moments.slice(0, -1) } : story, { kind: 'fault', event })
}

function isWorthShowing(replica: ReplicaMoment, { state: before, moments }: Story): boolean {
  const { request, replicas } = before
  // Without a majority, a store asks for votes forever. That must not replace the ending of the user's request.
  const isCampaign = replica.event?.kind === 'election-timeout' || replica.role === 'pre-candidate'
  if (isCampaign && moments.at(-1)?.trigger?.kind === 'result' && !reachesMajority(replica, before)) return false
  // During a table job, votes come from a first replica that campaigns before the others exist, or from a late one.
  if (tableJobKindOf(request?.stages ?? []) !== undefined) {
    const hasLeader = replica.event?.kind !== 'elected' && leaderIn(before) !== undefined
    if (!hasEnded(request) || hasLeader) return false
  }
  if (isSettledRefusal(replica, before)) return false
  // A store that is cut off from a working leader repeats its pre-vote forever.
  const isRepeated = replicas.get(replica.storeId)?.role === 'pre-candidate'
  // Even the first pre-vote of a former leader would replace the news that another store leads.
  const hasMissedElection = replica.term < (leaderIn(before)?.term ?? 0)
  return !(isLedByOther(replica, before) && (isRepeated || hasMissedElection)) && isNotableEvent(replica)
}

function withProgress(story: Story, entry: Extract<LiveEntry, { kind: 'request' }>, subject: Subject): Story {
  const {
    summary: { traceId, regionId },
    isMoving: movesNow,
  } = entry.request
  const known = story.requests.get(traceId)
  const stagesById = new Map(
    [...(known?.stages ?? []), ...entry.request.stages].map((stage) => [stageId(stage), stage]),
  )
  const progress = { ...entry.request, drawn: known?.drawn, stages: sortCausally(stagesById.values()) }
  const chosenId = chosenTraceId(story, subject)
  const isChosen = traceId === chosenId
  // Back also leads through the region's earlier requests.
  const isEarlier =
    !story.requests.has(chosenId ?? '') && regionId === subject.regionId && story.state.lesson === undefined
  if ((!isChosen && !isEarlier) || (movesNow && known?.isMoving !== false)) return withKnown(story, progress)
  // The entry that begins a move still has the state before it.
  let drawn = withRequest(withKnown(story, { ...progress, isMoving: false }), traceId, subject)
  const { request } = drawn.state
  // A store that stops finishes its work without waiting for the user.
  if (movesNow && drawn.state.nodes.get(request?.step?.nodeId ?? 0) === 'stopping')
    drawn = refreshed(withState(drawn, { request: withoutStep(request) }))
  if (movesNow) drawn = withKnown(drawn, { ...progress, drawn: request })
  if (!isChosen && request?.step === undefined)
    return refreshed(withState(betweenEntries(drawn), { request: undefined }))
  const showsResult = drawn.moments.at(-1)?.trigger?.kind === 'result'
  return entry.isReopened === true && hasEnded(request) && !showsResult ? withMoment(drawn, { kind: 'result' }) : drawn
}

function withKnown(story: Story, progress: NonNullable<ReturnType<Story['requests']['get']>>): Story {
  return { ...story, requests: new Map(story.requests).set(progress.summary.traceId, progress) }
}

/** Whether a store has committed the entry of a write that got no answer. In a lesson, the user finds that out. */
function hasLateCommit({ request, replicas, lesson }: MomentState): boolean {
  const { entry, ending } = request ?? {}
  if (entry === undefined || ending !== 'unknown' || lesson !== undefined) return false
  return [...replicas.values()].some(
    ({ regionId, committedIndex }) => regionId === entry.regionId && committedIndex >= entry.index,
  )
}

/** Draws the request again if the logs have decided the fate of a write that got no answer. */
function withFate(story: Story, subject: Subject): Story {
  const { request } = story.state
  if (request?.ending !== 'unknown' || endingOf(request, story.state) === 'unknown') return story
  return withRequest(story, request.summary.traceId, subject)
}

/** Draws a request, or none. Each new step and the result get a moment. */
function withRequest(story: Story, traceId: string | undefined, { engine }: Subject, choices?: StepChoices): Story {
  const progress = story.requests.get(traceId ?? '')
  if (progress === undefined || progress.isMoving) return refreshed(withState(story, { request: progress?.drawn }))
  const { drawn: previous, replicas } = progress
  const { keptIds = [], regionId: followedRegionId } = choices ?? progress.choices ?? {}
  const trace = { ...progress, replicas: { ...replicas, followedRegionId } }
  const request = requestMoment(trace, previous, { region: engine, scene: story.state, keptIds })
  const changed = withState(withKnown(story, { ...progress, drawn: request }), { request })
  if (request.stepCount > (previous?.stepCount ?? 0)) return withMoment(changed, { kind: 'step' })
  // In a lesson, the user finds out what became of a write.
  const isNewResult = !hasEnded(previous) || (request.ending !== previous?.ending && story.state.lesson === undefined)
  return hasEnded(request) && isNewResult ? withMoment(changed, { kind: 'result' }) : refreshed(changed)
}
