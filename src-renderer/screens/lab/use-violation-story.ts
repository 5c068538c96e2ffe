import { useI18n } from 'vue-i18n'
import type { ShortEntry } from '../../../src-main/inspection/log-entry'
import type { LabAction, LabBranch, LabViolation } from '../../../src-main/lab/lab-view'
import type { RecordedReplica } from '../../../src-main/lab/recording'
import { groupBy } from '../../../src-main/shared/collections'
import { nodeOfMember } from '../../../src-main/shared/member-id'
import type { Text, TextId, TextValue } from '../../../src-main/shared/words/text'
import type { PlantedBugName } from '../../../src-main/simulation/cluster/planted-bugs'
import { hasRow, useEntryWords } from '../../services/entry-words'
import type { RegionTimeline } from './run-picture'
import { lastAt } from './run-picture'
import { useLabWords } from './use-lab-words'

interface StoryStep {
  readonly event: number
  readonly text: string
}

type Replicas = ReadonlyMap<number, readonly RecordedReplica[]>

/** The story has only the last actions, because older ones seldom matter. */
const MOST_ACTIONS = 6
const requests = /^(put|get|delete|insert|scan|batch|delete-range|append|read|read-all|table|transactional-table) /
const repairs = /^(disk .* sound|slow-(apply|reads) .* 0)$/

/** The few events that explain why a rule is broken. */
export function useViolationStory() {
  const { t } = useI18n()
  const entryWords = useEntryWords()
  const { nameOf, actionLabel, requestText, newsText, resultText } = useLabWords()

  /**
   * @param timeline of the region in which the rule is broken
   * @returns sentences by event; none if only the message explains it
   */
  function storyOf(
    { actions, violation }: LabBranch,
    bug: PlantedBugName | undefined,
    { byStore }: RegionTimeline,
  ): ReadonlyMap<number, readonly string[]> {
    if (violation === undefined) return new Map()
    const steps =
      storyOfAnswer(violation, actions, byStore) ??
      storyOfResults(violation, bug === 'double-writes', byStore) ??
      storyOfLoss(violation, byStore)
    if (steps === undefined) return new Map()
    const faults = actions.filter(({ text }) => !requests.test(text) && !repairs.test(text)).slice(-MOST_ACTIONS)
    const told = faults.map(({ event, text }) => ({
      event,
      text: text === 'finish' ? t('lab.story.finish') : t('lab.youDid', { action: actionLabel(text) }),
    }))
    const inOrder = [...told, ...steps].sort((one, other) => one.event - other.event)
    return new Map(
      [...groupBy(inOrder, ({ event }) => event)].map(([event, all]) => [event, all.map(({ text }) => text)]),
    )
  }

  /** The requests for a row, because one answer does not fit the others. */
  function storyOfAnswer(violation: LabViolation, actions: readonly LabAction[], byStore: Replicas) {
    const found =
      parametersOf(violation, 'violations.noOrder') ??
      parametersOf(violation, 'violations.noOrderAt') ??
      parametersOf(violation, 'violations.noOrderSince')
    const [, operation = '', path = '', answer = ''] =
      /^(\w+)\("([^"]+)".*\) → (.+)$/.exec(String(found?.['operation'])) ?? []
    if (path === '') return undefined
    const event = Number(found?.['event'] ?? violation.event)
    const ofRow = actions.filter(({ text }) =>
      ['put', 'get', 'delete'].some((verb) => `${text} `.startsWith(`${verb} ${path} `)),
    )
    // Includes the write whose value a wrong answer returned.
    const value = answer.replaceAll('"', '')
    const told = ofRow.filter(({ text }, place) => place >= ofRow.length - MOST_ACTIONS || text.endsWith(` ${value}`))
    const steps = told
      .filter((each) => each.answer?.event !== event)
      .flatMap((request): readonly StoryStep[] => {
        const { event: askedAt, text, answer: got } = request
        if (got === undefined) {
          return [{ event: askedAt, text: t('lab.story.unanswered', { action: requestText(text) }) }]
        }
        const answered = newsText({ event, kind: 'answer', text, answer: got }, undefined) ?? ''
        const early = answeredTooEarly(request, byStore)
          ? [t('lab.story.early', { node: nameOf(got.storeId ?? 0) })]
          : []
        return [answered, ...early].map((each) => ({ event: got.event, text: each }))
      })
    const own = told.find((each) => each.answer?.event === event)
    const request = requestText(own?.text ?? `${operation} ${path}`)
    const words = {
      nothing: t('lab.story.nothing'),
      'not equal': t('lab.story.otherValue'),
      done: t('lab.result.done'),
    }
    const given = (words as Readonly<Record<string, string>>)[answer] ?? answer
    return [...steps, { event, text: t('lab.story.unexplained', { request, answer: given }) }]
  }

  /** Two stores that applied one entry differently, or one store before and after a restart. */
  function storyOfResults(violation: LabViolation, isTwice: boolean, byStore: Replicas) {
    const found = parametersOf(violation, 'violations.otherResult')
    if (found === undefined) return undefined
    const { event } = violation
    const { node: last, peer: first, term, result, peerResult } = found
    const index = Number(found['index'])
    const entry = nameOfEntry(findEntry(byStore, index, Number(term)))
    const step = (member: TextValue | undefined, text: TextValue | undefined): StoryStep => {
      const storeId = nodeOfMember(Number(member))
      const moments = byStore.get(storeId) ?? []
      const place = moments.findIndex(({ appliedIndex }) => appliedIndex >= index)
      const applied = moments[place]
      const [from, to] = [(moments[place - 1]?.appliedIndex ?? index - 1) + 1, applied?.appliedIndex ?? index]
      const entries = from < to ? t('lab.story.entries', { from, to }) : t('live.message.entry', { index })
      const names = { node: nameOf(storeId), entries, index, entry, result: resultText(String(text)) }
      return { event: applied?.at ?? event, text: t(isTwice ? 'lab.story.appliedTwice' : 'lab.story.applied', names) }
    }
    const latest = step(last, result)
    return [step(first, peerResult), last === first ? { ...latest, event } : latest]
  }

  /** A committed entry that stores have lost. */
  function storyOfLoss(violation: LabViolation, byStore: Replicas) {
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
    const steps: StoryStep[] = []
    if (committed !== undefined) {
      const names = { node: nameOf(committed.storeId), index, entry }
      steps.push({ event: committed.at, text: t('lab.story.committed', names) })
    }
    for (const moments of byStore.values()) {
      const lost = moments.find((now, place) => {
        const before = moments[place - 1]
        const hadIt = before !== undefined && hasConfirmed(before) && has(before, term)
        return now.at >= (committed?.at ?? 0) && !now.isGone && !hasConfirmed(now) && hadIt
      })
      if (lost === undefined) continue
      steps.push({ event: lost.at, text: t('lab.story.lost', { node: nameOf(lost.storeId), index }) })
    }
    const key = found === undefined ? 'told' : 'leads'
    return [...steps, { event, text: t(`lab.story.${key}`, { node: nameOf(nodeId), index }) }]
  }

  function findEntry(byStore: Replicas, index: number, term: number): ShortEntry | undefined {
    for (const { entries } of [...byStore.values()].flat()) {
      const found = entries.find((entry) => entry.index === index && entry.term === term)
      if (found !== undefined) return found
    }
    return undefined
  }

  function nameOfEntry(entry: ShortEntry | undefined): string {
    if (entry === undefined) return ''
    return entry.key === undefined || !hasRow(entry)
      ? entryWords.word(entry)
      : t(`lab.action.${entry.kind === 'delete' ? 'delete' : 'put'}`, { target: entry.key })
  }

  return storyOf
}

/** Undefined if the text is another one. */
const parametersOf = ({ text }: LabViolation, id: TextId): Text['parameters'] | undefined =>
  typeof text === 'object' && 'id' in text && text.id === id ? text.parameters : undefined

/** Whether the store had not committed a write when it answered. */
function answeredTooEarly({ event, text, answer }: LabAction, byStore: Replicas): boolean {
  const [, key] = /^(?:put|delete) [^/]+\/(\S+)/.exec(text) ?? []
  const moments = byStore.get(answer?.storeId ?? 0) ?? []
  const [before, now] = [lastAt(moments, event - 1), lastAt(moments, answer?.event ?? 0)]
  if (key === undefined || answer?.isRefused === true || before === undefined || now === undefined) return false
  // Only the last entries are recorded.
  if ((now.entries[0]?.index ?? 0) > before.lastIndex + 1) return false
  return !now.entries.some(
    (entry) => entry.key === key && entry.index > before.lastIndex && entry.index <= now.committedIndex,
  )
}
