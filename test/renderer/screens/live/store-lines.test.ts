import { mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import type { DiagramMessageView } from '#renderer/parts/diagram/diagram-view'
import { useDiagram } from '#renderer/parts/diagram/use-diagram'
import type { VoteRound } from '#renderer/services/live/scene'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { someOverview, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'

const S1 = 20_001
const S2 = 20_002
const S3 = 20_003
const replica = (storeId: number, lastIndex: number, given: Partial<ReplicaMoment> = {}) =>
  ({
    storeId,
    lastIndex,
    savedIndex: lastIndex,
    committedIndex: lastIndex,
    appliedIndex: lastIndex,
    role: 'follower',
    term: 3,
    votes: [],
    entries: [],
    ...given,
  }) as unknown as ReplicaMoment

/** Returns the texts on the cards of these replicas. */
function linesOf(
  replicas: readonly ReplicaMoment[],
  vote?: VoteRound,
  messages: readonly DiagramMessageView[] = [],
): readonly string[] {
  let stage: ReturnType<typeof useDiagram> | undefined
  const byStore = new Map(replicas.map((each) => [each.storeId, each]))
  const scene = { storeIds: [...byStore.keys()], replicas: byStore, nodes: new Map(), cutLinks: [], delayedLinks: [] }
  const setup = () => {
    stage = useDiagram(() => scene, {
      messages: () => messages,
      vote: () => vote,
      storeActions: () => [],
      linkActions: () => [],
      card: (_storeId, each) => ({ ordinal: 1, line: each === undefined ? { text: '' } : stage!.lineOf(each) }),
    })
    return () => null
  }
  mount({ setup }, { global: { plugins: [new FakeApi().plugin()] } })
  useOverviewStore().receive(someOverview([someTile(80_001)]))
  return stage!.stores.value.map(({ card: { line, votes, isTermNew } }) => {
    const chips = votes?.chips.map(({ name, state }) => `${name} ${state}`).join(', ')
    return [chips ?? line.text, votes?.needs, isTermNew && 'new term'].filter(Boolean).join(' | ')
  })
}

it('says how far each log is', () => {
  const saving = replica(S3, 7, { savedIndex: 6 })
  const applying = replica(S2, 7, { appliedIndex: 6 })
  expect(linesOf([replica(S1, 7), applying, saving])).toEqual([
    'Entry 7 is committed',
    'Entry 7 is committed',
    'Entry 7 is not saved',
  ])
  expect(linesOf([replica(S1, 7), replica(S2, 5)])[1]).toBe('2 entries behind')
})

it('does not count entries that only a replaced leader has', () => {
  const lines = linesOf([replica(S1, 9, { term: 2 }), replica(S2, 7, { role: 'leader' }), replica(S3, 6)])
  expect(lines.slice(1)).toEqual(['Entry 7 is committed', '1 entry behind'])
})

it('says who votes for the candidate, who refuses and why', () => {
  const candidate = replica(S2, 6, { role: 'candidate', votes: [{ storeId: S3, granted: false }] })
  const ballots = new Map<number, { isGranted: boolean; reason: 'own' | 'log-behind' }>([
    [S2, { isGranted: true, reason: 'own' }],
    [S3, { isGranted: false, reason: 'log-behind' }],
  ])
  const round: VoteRound = { term: 3, candidate, isPreVote: false, ballots }
  expect(linesOf([replica(S1, 6, { term: 2 }), candidate, replica(S3, 7)], round)).toEqual([
    'Ends at entry 6',
    'S1 open, S2 yes, S3 no | needs 2 | new term',
    'Refuses S2: no entry 7 | new term',
  ])
  expect(linesOf([replica(S1, 6), { ...candidate, votes: [] }, replica(S3, 7)], round)[1]).toContain('S3 open')
  const onLink = { id: 'no', from: S3, to: S2, share: 0.5, text: 'No', mark: 'no', isKept: false, actions: [] } as const
  expect(linesOf([replica(S1, 6), candidate, replica(S3, 7)], round, [onLink])[1]).toContain('S3 open')
})
