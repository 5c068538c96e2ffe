import { shortNodeName } from '#database/model/node-number'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'
import type { LoggedRequest } from '#tools/simulation/cluster/clients/request-log'
import { EXTRA_CLIENT } from '#tools/simulation/common/rules'
import type { StorySentence } from '../lab-view'
import type { RecordedReplica } from '../recording'
import { commaList, formatLiteral, formatValue } from './story-formatting'

/** A request with the number of the action that made it. Requests of the extra client and the final check have none. */
export interface StoryRequest extends LoggedRequest {
  readonly step?: number | undefined
  /** The stages of an added Engine that a request with a `mark` has passed through. */
  readonly stages?: readonly string[]
}

/** The reasons why a rule is broken. */
export interface Explanation {
  /** The requests that the verdict depends on. */
  readonly requests: readonly StoryRequest[]
  readonly sentences: readonly StorySentence[]
  /** One sentence that can be read without the others. */
  readonly why: Text
}

/** The maximum number of intervening requests to list. A busy row could otherwise fill the story. */
const MAX_LISTED_REQUESTS = 12

/** Whether the request changes one row. */
export const isRowWrite = ({ kind }: LoggedRequest): boolean =>
  ['put', 'put-if', 'delete', 'put-vector', 'delete-vector'].includes(kind)

/**
 * Explains a response that is inconsistent with the other requests for its row.
 * @param requests all requests of the run, in the order in which clients sent them
 * @param replicas the replicas of the region that answered
 */
export function explainWrongResponse(
  wrong: StoryRequest,
  requests: readonly StoryRequest[],
  replicas: readonly RecordedReplica[],
): Explanation {
  const event = wrong.endedAt ?? wrong.askedAt
  const missedWrite = requests.find(({ mark }) => mark === 'missed')
  const source = findSource(wrong, requests)
  const relevantRequests = involvedRequests(wrong, missedWrite, source, requests)
  const sentences: StorySentence[] = []
  const prematureWrite = relevantRequests.findLast((request) => isAcknowledgedBeforeCommit(request, replicas))
  if (prematureWrite?.endedAt !== undefined) {
    sentences.push({ event: prematureWrite.endedAt, text: text('lab.story.early', { node: storeOf(prematureWrite) }) })
  }
  for (const request of relevantRequests) {
    const { mark, stages = [], endedAt = event } = request
    if (mark === undefined || mark === 'hit' || stages.length === 0) continue
    const parameters = { node: storeOf(request), stages: commaList(stages, 'story.items') }
    sentences.push({ event: endedAt, text: text(`story.wrong.stages.${mark}`, parameters) })
  }
  const { step } = wrong
  sentences.push({ event, text: step === undefined ? text('story.wrong.answer') : text('story.wrong.step', { step }) })
  return { requests: relevantRequests, sentences, why: describeInconsistency(wrong, missedWrite, source) }
}

/** Describes a request that belongs to no action. */
export function describeRequest(request: LoggedRequest): Text {
  const { kind, client, outcome, value } = request
  const textParameters = {
    client: text(client === EXTRA_CLIENT ? 'story.other.extra' : 'story.other.check'),
    key: pathOf(request, request.key),
    table: formatLiteral(request.table ?? ''),
  }
  if (kind === 'scan' || kind === 'search') return text(`story.other.${kind}`, textParameters)
  const node = storeOf(request)
  const valueText = formatValue(String(value))
  const action = isRowWrite(request)
    ? text('story.other.put', { ...textParameters, value: valueText })
    : text('story.other.get', textParameters)
  let answer = text('story.answer.value', { node, value: valueText })
  if (outcome !== 'done') answer = text('story.answer.none')
  else if (isRowWrite(request)) answer = text('story.answer.done', { node })
  else if (value === null) answer = text('story.answer.nothing', { node })
  return text('story.answered', { action, answer })
}

/** Returns the requests for the row of a wrong answer that began before that answer. */
function requestsOfRow(wrongRequest: StoryRequest, requests: readonly StoryRequest[]): readonly StoryRequest[] {
  const { key } = wrongRequest.wrongRow ?? wrongRequest
  return requests.filter(
    (request) =>
      request.table === wrongRequest.table &&
      (request.key === key || request.kind === 'delete-range') &&
      request.askedAt <= (wrongRequest.endedAt ?? Infinity),
  )
}

/** Returns the write of the value that a wrong answer has. It is a refused write only if no other one has that value. */
function findSource(wrongRequest: StoryRequest, requests: readonly StoryRequest[]): StoryRequest | undefined {
  const { value } = wrongRequest.wrongRow ?? wrongRequest
  const writes = requestsOfRow(wrongRequest, requests).filter(
    (request) => request !== wrongRequest && isRowWrite(request) && request.value === value,
  )
  const hasReadValue = value !== null && !isRowWrite(wrongRequest)
  return writes.findLast(({ outcome }) => outcome !== 'refused') ?? (hasReadValue ? writes.at(-1) : undefined)
}

/** Returns the wrongly answered request, and the others for its row since the returned value was written. */
function involvedRequests(
  wrongRequest: StoryRequest,
  missedWrite: StoryRequest | undefined,
  source: StoryRequest | undefined,
  requests: readonly StoryRequest[],
): readonly StoryRequest[] {
  // No other request is needed to see that a value of a refused write is wrong.
  if (source?.outcome === 'refused') return requests.filter((request) => request === source || request === wrongRequest)
  const { value } = wrongRequest.wrongRow ?? wrongRequest
  const ofRow = requestsOfRow(wrongRequest, requests).filter(({ outcome }) => outcome !== 'refused')
  const sinceEvent = Math.min(missedWrite?.askedAt ?? 0, source?.askedAt ?? Infinity)
  // A read adds something only if it is the first to see a value.
  const seenValues = new Set([value, missedWrite?.value ?? null])
  const between = ofRow.filter((request) => {
    if (request.outcome === 'done' && (request.endedAt ?? 0) < sinceEvent) return false
    if (isRowWrite(request) || request.kind === 'delete-range') return true
    if (request.kind !== 'get' || request.outcome !== 'done' || seenValues.has(request.value)) return false
    seenValues.add(request.value)
    return true
  })
  const relevantRequests = new Set([wrongRequest, missedWrite, source, ...between.slice(-MAX_LISTED_REQUESTS)])
  return requests.filter((request) => relevantRequests.has(request))
}

function describeInconsistency(
  wrongRequest: LoggedRequest,
  missedWrite: LoggedRequest | undefined,
  source: LoggedRequest | undefined,
): Text {
  const answer = describeWrongResponse(wrongRequest)
  if (source?.outcome === 'refused')
    return text('story.wrong.althoughRefused', { answer, write: describeWrite(source) })
  const { value } = wrongRequest.wrongRow ?? wrongRequest
  // Without a missed write, the reason is that another read has already seen a newer value.
  if (missedWrite === undefined || (!isRowWrite(wrongRequest) && missedWrite.value === value)) {
    return text('story.wrong.noOrder', { answer })
  }
  return text('story.wrong.although', { answer, write: describeWrite(missedWrite) })
}

function describeWrongResponse(wrong: LoggedRequest): Text {
  const { key, value } = wrong.wrongRow ?? wrong
  const names = { node: storeOf(wrong), key: pathOf(wrong, key), value: formatValue(String(value)) }
  if (isRowWrite(wrong)) return text(wrong.outcome === 'done' ? 'story.wrong.done' : 'story.wrong.refused', names)
  // In an answer with several rows, the mistake may be the client's own.
  if (wrong.storeId === undefined) return text(value === null ? 'story.wrong.lacks' : 'story.wrong.has', names)
  return text(value === null ? 'story.wrong.nothing' : 'story.wrong.value', names)
}

function describeWrite({ kind, value }: LoggedRequest): Text {
  if (kind.startsWith('delete')) return text('story.wrong.deletion')
  return value === null
    ? text('story.wrong.itsWrite')
    : text('story.wrong.write', { value: formatValue(String(value)) })
}

const pathOf = ({ table }: LoggedRequest, key: string): string => formatLiteral(`${table ?? ''}/${key}`)

const storeOf = ({ storeId }: LoggedRequest): TextValue =>
  storeId === undefined ? text('story.answer.aStore') : shortNodeName(storeId)

/** Whether the recording proves that the store had not committed a write when the client got its confirmation. */
function isAcknowledgedBeforeCommit(request: LoggedRequest, replicas: readonly RecordedReplica[]): boolean {
  const { kind, key, value, askedAt, endedAt = 0, outcome } = request
  if (!['put', 'put-if', 'delete'].includes(kind) || outcome !== 'done') return false
  const states = replicas.filter(
    ({ storeId, regionId }) => storeId === request.storeId && regionId === request.regionId,
  )
  const stateAtRequest = states.findLast(({ at }) => at < askedAt)
  const now = states.findLast(({ at }) => at <= endedAt)
  if (stateAtRequest === undefined || now === undefined) return false
  // Only the last entries are recorded, so the write's entry may be out of sight.
  if ((now.entries[0]?.index ?? 0) > stateAtRequest.lastIndex + 1) return false
  // A store that has restarted since its answer has forgotten what it had committed.
  if (states.some(({ at, committedIndex }) => at <= endedAt && committedIndex > now.committedIndex)) return false
  const writes = now.entries.filter((entry) => entry.index > stateAtRequest.lastIndex && entry.key !== undefined)
  const committed = writes.filter(({ index }) => index <= now.committedIndex)
  // The recording has only the first row of an entry, so any committed write may be a batch with this row.
  if (committed.length === 0) return true
  const isOwn = (entry: LogEntrySummary) => entry.key === key && entry.value === value
  return writes.some(isOwn) && !committed.some((entry) => entry.key === key)
}
