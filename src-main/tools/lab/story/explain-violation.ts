import { groupBy } from '#base/collections'
import { nodeOfMember } from '#database/model/member-id'
import { shortNodeName } from '#database/model/node-number'
import { isText, mapParameters, plainParameter, type Text, type TextId, type TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'
import { describeApplyResult } from '#tools/simulation/common/rules'
import type { LabViolation, StorySentence } from '../lab-view'
import type { RecordedReplica } from '../recording'
import { isRowWrite, type Explanation, type StoryRequest } from './explain-wrong-response'

type ReplicasByStore = ReadonlyMap<number, readonly RecordedReplica[]>

/**
 * Finds the few events that explain why a rule about log entries is broken.
 * @param requests all requests of the run
 * @param replicas the recorded replicas of the region concerned
 * @param appliesTwice whether a planted bug applies each write twice
 * @returns undefined if only the check's message explains the violation
 */
export function explainViolation(
  violation: LabViolation,
  requests: readonly StoryRequest[],
  replicas: readonly RecordedReplica[],
  appliesTwice: boolean,
): Explanation | undefined {
  const byStore = groupBy(replicas, ({ storeId }) => storeId)
  const explanation = explainDivergentResults(violation, appliesTwice, byStore) ?? explainLostEntry(violation, byStore)
  if (explanation === undefined) return undefined
  const { entry, sentences, why } = explanation
  const appendedAt = replicas.find(({ entries }) =>
    entries.some(({ index, term }) => index === entry?.index && term === entry.term),
  )?.at
  const writes = requests.filter(
    (request) => isRowWrite(request) && request.key === entry?.key && request.askedAt <= (appendedAt ?? 0),
  )
  const write = writes.findLast(({ value }) => value === entry?.value) ?? writes.at(-1)
  // The result of a conditional write depends on the write before it.
  const previousWrite =
    write?.kind === 'put-if'
      ? writes.slice(0, writes.indexOf(write)).findLast(({ outcome }) => outcome === 'done')
      : undefined
  return { requests: [previousWrite, write].filter((request) => request !== undefined), sentences, why }
}

/**
 * Finds a confirmed write whose committed entry the leader lacks. The entry that the check names is not always a
 * client's write.
 * @param violation a violation whose node is the leader
 * @param replicas the recorded replicas of the region concerned
 */
export function findWriteMissingOnLeader(
  { nodeId, regionId }: Pick<LabViolation, 'nodeId' | 'regionId'>,
  requests: readonly StoryRequest[],
  replicas: readonly RecordedReplica[],
): StoryRequest | undefined {
  const leader = replicas.findLast(({ storeId }) => storeId === nodeOfMember(nodeId))
  if (leader === undefined) return undefined
  const isMissingOnLeader = ({ index, term }: LogEntrySummary) =>
    index > leader.lastIndex || leader.entries.some((own) => own.index === index && own.term !== term)
  const committedEntries = replicas.flatMap(({ entries, committedIndex }) =>
    entries.filter(({ index }) => index <= committedIndex),
  )
  return requests.findLast((request) => {
    if (request.regionId !== regionId || request.outcome !== 'done' || !isRowWrite(request)) return false
    // A client that repeats a request causes several entries, and one of them is enough.
    const requestEntries = committedEntries.filter((entry) => isEntryOf(request, entry))
    return requestEntries.length > 0 && requestEntries.every(isMissingOnLeader)
  })
}

const isEntryOf = ({ kind, key, value }: StoryRequest, entry: LogEntrySummary): boolean =>
  entry.key === key && (kind === 'delete' ? entry.kind === 'delete' : entry.value === value)

/** Returns the transactions that the message of a check names, by their start timestamps or by the values that they append. */
export function involvedTransactions(
  { text: description }: Pick<LabViolation, 'text'>,
  requests: readonly StoryRequest[],
): readonly StoryRequest[] {
  const { start, transaction, value, other } =
    typeof description === 'object' && 'id' in description ? description.parameters : {}
  const startTimestamps = new Set([start, transaction, other])
  const values = new Set([value, other])
  return requests.filter(
    (request) =>
      request.startTs !== undefined &&
      (startTimestamps.has(request.startTs) || (request.kind === 'append' && values.has(String(request.value)))),
  )
}

/** Explains why two stores applied one entry differently, or one store before and after a restart. */
function explainDivergentResults(violation: LabViolation, appliesTwice: boolean, replicasByStore: ReplicasByStore) {
  const parameters = parametersOf(violation, 'violations.otherResult')
  if (parameters === undefined) return undefined
  const { event } = violation
  const { node: laterMember, peer: earlierMember, term, result, peerResult } = parameters
  const index = Number(parameters['index'])
  const entry = findEntry(replicasByStore, index, Number(term))
  const step = (member: TextValue | undefined, json: TextValue | undefined): StorySentence => {
    const storeId = nodeOfMember(Number(member))
    const states = replicasByStore.get(storeId) ?? []
    const stateIndex = states.findIndex(({ appliedIndex }) => appliedIndex >= index)
    const stateAfterApply = states[stateIndex]
    const from = (states[stateIndex - 1]?.appliedIndex ?? index - 1) + 1
    const to = stateAfterApply?.appliedIndex ?? index
    const entries = from < to ? text('lab.story.entries', { from, to }) : text('logEntry.withIndex', { index })
    const textParameters = {
      node: shortNodeName(storeId),
      index,
      entry: nameOfEntry(entry),
      result: describeApplyResult(typeof json === 'string' ? json : ''),
    }
    const description = appliesTwice
      ? text('lab.story.appliedTwice', { ...textParameters, entries })
      : text('lab.story.applied', textParameters)
    return { event: stateAfterApply?.at ?? event, text: description }
  }
  const latest = step(laterMember, result)
  const sentences = [step(earlierMember, peerResult), laterMember === earlierMember ? { ...latest, event } : latest]
  return { entry, sentences, why: text('story.wrong.results', { index, entry: nameOfEntry(entry) }) }
}

/** Explains how stores lost a committed entry. Returns undefined for other violations. */
function explainLostEntry(violation: LabViolation, replicasByStore: ReplicasByStore) {
  const { message, event, nodeId } = violation
  const parameters = parametersOf(violation, 'violations.leadsWithout')
  // The Raft core's error ENTRIES_LOST arrives here only as a part of the message.
  const lostIndex = parameters?.['index'] ?? /once had entry (\d+)/.exec(message)?.[1]
  const knownTerm = parameters?.['term'] === undefined ? undefined : Number(parameters['term'])
  if (lostIndex === undefined) return undefined
  const index = Number(lostIndex)
  const hasEntry = ({ entries }: RecordedReplica, term: number) =>
    entries.some((entry) => entry.index === index && entry.term === term)
  const hasConfirmed = ({ savedIndex, claimedIndex = savedIndex }: RecordedReplica) => claimedIndex >= index
  const isCommit = ({ role, committedIndex }: RecordedReplica) => role === 'leader' && committedIndex >= index
  const [stateAtCommit] = [...replicasByStore.values()]
    .flat()
    .filter((state) => isCommit(state) && (knownTerm === undefined || hasEntry(state, knownTerm)))
    .sort((left, right) => left.at - right.at)
  const term = knownTerm ?? stateAtCommit?.entries.find((logEntry) => logEntry.index === index)?.term ?? NaN
  const entry = findEntry(replicasByStore, index, term)
  const steps: StorySentence[] = []
  if (stateAtCommit !== undefined) {
    const textParameters = { node: shortNodeName(stateAtCommit.storeId), index, entry: nameOfEntry(entry) }
    const id = stateAtCommit.voterIds?.length === 1 ? 'lab.story.committedAlone' : 'lab.story.committed'
    steps.push({ event: stateAtCommit.at, text: text(id, textParameters) })
  }
  for (const states of replicasByStore.values()) {
    const lost = states.find((state, stateIndex) => {
      const previousState = states[stateIndex - 1]
      const hadEntry = previousState !== undefined && hasConfirmed(previousState) && hasEntry(previousState, term)
      return state.at >= (stateAtCommit?.at ?? 0) && !state.isGone && !hasConfirmed(state) && hadEntry
    })
    if (lost === undefined) continue
    steps.push({ event: lost.at, text: text('lab.story.lost', { node: shortNodeName(lost.storeId), index }) })
  }
  const textId = parameters === undefined ? 'lab.story.told' : 'lab.story.leads'
  const node = shortNodeName(nodeOfMember(nodeId))
  const why = text(parameters === undefined ? 'story.wrong.lacksEntry' : 'story.wrong.leads', {
    node,
    index,
    entry: nameOfEntry(entry),
  })
  return { entry, sentences: [...steps, { event, text: text(textId, { node, index }) }], why }
}

function findEntry(replicasByStore: ReplicasByStore, index: number, term: number): LogEntrySummary | undefined {
  for (const { entries } of [...replicasByStore.values()].flat()) {
    const matchingEntry = entries.find((entry) => entry.index === index && entry.term === term)
    if (matchingEntry !== undefined) return matchingEntry
  }
  return undefined
}

function nameOfEntry(entry: LogEntrySummary | undefined): TextValue {
  if (entry === undefined) return '?'
  const { kind, key } = entry
  if (key === undefined || !['put', 'delete', 'prewrite'].includes(kind)) return text(`logEntry.word.${kind}`, {})
  return text(kind === 'delete' ? 'lab.action.delete' : 'lab.action.put', { target: key })
}

/** Returns the parameters of a violation's text, or undefined if the text does not have this id. */
const parametersOf = ({ text: description }: LabViolation, id: TextId): Text['parameters'] | undefined =>
  isText(description) && description.id === id ? mapParameters(description, plainParameter).parameters : undefined
