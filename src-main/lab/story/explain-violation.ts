import type { ShortEntry } from '../../inspection/log-entry'
import { groupBy } from '../../shared/collections'
import { nodeOfMember } from '../../shared/member-id'
import type { Text, TextId, TextValue } from '../../shared/words/text'
import { text } from '../../shared/words/text'
import { resultOfEntry } from '../../shared/lab-rules'
import { shortNodeName } from '../../shared/node-number'
import type { RunAction } from '../../simulation/cluster/run-file'
import type { LabViolation, StorySentence } from '../lab-view'
import type { RecordedReplica } from '../recording'
import type { ActionEnd } from './action-journal'
import { shownWord } from './story-words'

/** An action with its number, from 1. */
export interface NumberedAction extends RunAction {
  readonly step: number
  readonly end: ActionEnd
}

type Replicas = ReadonlyMap<number, readonly RecordedReplica[]>

/**
 * The few events that explain why a rule is broken.
 *
 * @param actions those that the story lists
 * @param replicas of the region in which the rule is broken
 * @param isTwice whether a planted bug applies each write twice
 * @returns none if only the message of the check explains it
 */
export function explainViolation(
  violation: LabViolation,
  actions: readonly NumberedAction[],
  replicas: readonly RecordedReplica[],
  isTwice: boolean,
): readonly StorySentence[] {
  const byStore = groupBy(replicas, ({ storeId }) => storeId)
  return (
    explainAnswer(violation, actions, byStore) ??
    explainResults(violation, isTwice, byStore) ??
    explainLoss(violation, byStore) ??
    []
  )
}

/** One answer does not fit the other requests for its row. */
function explainAnswer(violation: LabViolation, actions: readonly NumberedAction[], byStore: Replicas) {
  const found =
    parametersOf(violation, 'violations.noOrder') ??
    parametersOf(violation, 'violations.noOrderAt') ??
    parametersOf(violation, 'violations.noOrderSince')
  const operation = found?.['operation']
  const [, verb, path, given = ''] =
    /^([\w-]+)\("([^"]+)".*\) → (.+)$/.exec(typeof operation === 'string' ? operation : '') ?? []
  if (path === undefined) return undefined
  const event = Number(found?.['event'] ?? violation.event)
  const ofRow = actions.filter(({ action }) => action.values.includes(path))
  const early = ofRow
    .filter((each) => each.end.event <= event && isAnsweredTooEarly(each, byStore))
    .slice(-1)
    .map(({ end }) => ({
      event: end.event,
      text: text('lab.story.early', { node: shortNodeName(end.confirmedBy ?? 0) }),
    }))
  const own = ofRow.find(({ end }) => end.event === event)
  const words = new Map([
    ['nothing', text('story.wrong.nothing')],
    ['not equal', text('story.answer.no')],
    ['done', text('story.answer.yes')],
  ])
  const said = { key: shownWord(path), answer: words.get(given) ?? shownWord(given.replace(/^"(.*)"$/, '$1')) }
  const wrong =
    own === undefined
      ? text(verb === 'get' ? 'story.wrong.read' : 'story.wrong.write', said)
      : text('story.wrong.step', { step: own.step })
  return [...early, { event, text: wrong }]
}

/** Two stores that applied one entry differently, or one store before and after a restart. */
function explainResults(violation: LabViolation, isTwice: boolean, byStore: Replicas) {
  const found = parametersOf(violation, 'violations.otherResult')
  if (found === undefined) return undefined
  const { event } = violation
  const { node: last, peer: first, term, result, peerResult } = found
  const index = Number(found['index'])
  const entry = nameOfEntry(findEntry(byStore, index, Number(term)))
  const step = (member: TextValue | undefined, json: TextValue | undefined): StorySentence => {
    const storeId = nodeOfMember(Number(member))
    const moments = byStore.get(storeId) ?? []
    const place = moments.findIndex(({ appliedIndex }) => appliedIndex >= index)
    const applied = moments[place]
    const [from, to] = [(moments[place - 1]?.appliedIndex ?? index - 1) + 1, applied?.appliedIndex ?? index]
    const entries = from < to ? text('lab.story.entries', { from, to }) : text('live.message.entry', { index })
    const names = {
      node: shortNodeName(storeId),
      index,
      entry,
      result: resultOfEntry(typeof json === 'string' ? json : ''),
    }
    const said = isTwice ? text('lab.story.appliedTwice', { ...names, entries }) : text('lab.story.applied', names)
    return { event: applied?.at ?? event, text: said }
  }
  const latest = step(last, result)
  return [step(first, peerResult), last === first ? { ...latest, event } : latest]
}

/** A committed entry that stores have lost. */
function explainLoss(violation: LabViolation, byStore: Replicas) {
  const { message, event, nodeId } = violation
  const found = parametersOf(violation, 'violations.leadsWithout')
  // An error of the Raft core, in the words of etcd.
  const wanted = found?.['index'] ?? /tocommit\((\d+)/.exec(message)?.[1]
  const knownTerm = found?.['term'] === undefined ? undefined : Number(found['term'])
  if (wanted === undefined) return undefined
  const index = Number(wanted)
  const has = ({ entries }: RecordedReplica, term: number) =>
    entries.some((entry) => entry.index === index && entry.term === term)
  const hasConfirmed = ({ savedIndex, claimedIndex = savedIndex }: RecordedReplica) => claimedIndex >= index
  const isCommit = ({ role, committedIndex }: RecordedReplica) => role === 'leader' && committedIndex >= index
  const [committed] = [...byStore.values()]
    .flat()
    .filter((moment) => isCommit(moment) && (knownTerm === undefined || has(moment, knownTerm)))
    .sort((one, other) => one.at - other.at)
  const term = knownTerm ?? committed?.entries.find((each) => each.index === index)?.term ?? NaN
  const entry = nameOfEntry(findEntry(byStore, index, term))
  const steps: StorySentence[] = []
  if (committed !== undefined) {
    const names = { node: shortNodeName(committed.storeId), index, entry }
    steps.push({ event: committed.at, text: text('lab.story.committed', names) })
  }
  for (const moments of byStore.values()) {
    const lost = moments.find((now, place) => {
      const before = moments[place - 1]
      const hadIt = before !== undefined && hasConfirmed(before) && has(before, term)
      return now.at >= (committed?.at ?? 0) && !now.isGone && !hasConfirmed(now) && hadIt
    })
    if (lost === undefined) continue
    steps.push({ event: lost.at, text: text('lab.story.lost', { node: shortNodeName(lost.storeId), index }) })
  }
  const id = found === undefined ? 'lab.story.told' : 'lab.story.leads'
  return [...steps, { event, text: text(id, { node: shortNodeName(nodeOfMember(nodeId)), index }) }]
}

function findEntry(byStore: Replicas, index: number, term: number): ShortEntry | undefined {
  for (const { entries } of [...byStore.values()].flat()) {
    const found = entries.find((entry) => entry.index === index && entry.term === term)
    if (found !== undefined) return found
  }
  return undefined
}

function nameOfEntry(entry: ShortEntry | undefined): TextValue {
  if (entry === undefined) return '?'
  const { kind, key } = entry
  if (key === undefined || !['put', 'delete', 'prewrite'].includes(kind)) return text(`logEntry.word.${kind}`, {})
  return text(kind === 'delete' ? 'lab.action.delete' : 'lab.action.put', { target: key })
}

/** Undefined if the violation has another text. */
const parametersOf = ({ text: said }: LabViolation, id: TextId): Text['parameters'] | undefined =>
  typeof said === 'object' && 'id' in said && said.id === id ? said.parameters : undefined

/** Whether the store had not committed a write when it confirmed it. */
function isAnsweredTooEarly({ event, action, end }: NumberedAction, byStore: Replicas): boolean {
  const [path = ''] = action.values
  const moments = byStore.get(end.confirmedBy ?? 0) ?? []
  const [before, now] = [event - 1, end.event].map((until) => moments.findLast(({ at }) => at <= until))
  if (!/^(put|delete) /.test(action.form) || before === undefined || now === undefined) return false
  // Only the last entries are recorded.
  if ((now.entries[0]?.index ?? 0) > before.lastIndex + 1) return false
  const row = path.slice(path.indexOf('/') + 1)
  return !now.entries.some(({ key, index }) => key === row && index > before.lastIndex && index <= now.committedIndex)
}
