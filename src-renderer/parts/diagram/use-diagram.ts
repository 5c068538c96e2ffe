import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import type { ClusterNodeState, DelayedLink, DisconnectedLink, SlowDisk } from '#database/cluster/cluster-events'
import { ownNodeNames } from '#database/model/node-names'
import { isRunningIn, leaderIn, type VoteRound } from '#renderer/services/live/scene'
import { hasRow, useEntryMessages } from '#renderer/services/messages/entry-messages'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { VoteChip } from '#renderer/ui/VoteChips.vue'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import type { BrokenDisk } from '#tools/lab/recording'
import type { DiagramLink, DiagramMessageView, DiagramStore } from './diagram-view'
import type { StoreLine } from './StoreCard.vue'

/** The state of a region and its network at one moment, on the Live screen or in the Lab. */
export interface DiagramScene {
  readonly storeIds: readonly number[]
  readonly replicas: ReadonlyMap<number, ReplicaMoment>
  readonly nodes: ReadonlyMap<number, ClusterNodeState>
  readonly cutLinks: readonly DisconnectedLink[]
  readonly delayedLinks: readonly DelayedLink[]
  readonly slowDisks?: readonly SlowDisk[]
  readonly brokenDisks?: readonly BrokenDisk[]
  /** The stores that vote. Default: all but the learners, which have no vote until they have the data. */
  readonly voterIds?: readonly number[]
}

const MAX_STORES_WITH_ALL_LINKS = 3

/** Whether a replica votes. One with an empty log does not: it learns only from its first snapshot that it is a learner. */
const hasVote = (replica: ReplicaMoment | undefined) => replica?.role !== 'learner' && replica?.lastIndex !== 0

/** The parts of the diagram that each screen supplies itself. */
interface DiagramOptions {
  readonly messages: () => readonly DiagramMessageView[]
  /** Returns the round of voting that the diagram shows, if any. */
  readonly vote: () => VoteRound | undefined
  /** Returns the store whose idle links are drawn while there is no leader. All links of many stores would tangle. */
  readonly activeId?: () => number | undefined
  readonly storeActions: (storeId: number) => readonly MenuItem[]
  readonly linkActions: (from: number, to: number, link: { isCut: boolean; isSlow: boolean }) => readonly MenuItem[]
  readonly card: (
    storeId: number,
    replica: ReplicaMoment | undefined,
  ) => Pick<DiagramStore['card'], 'ordinal' | 'line'> & Partial<DiagramStore['card']>
}

/** Derives the diagram's store cards and links from a scene. Also returns its leader, its voters and text helpers. */
export function useDiagram(
  scene: () => DiagramScene,
  { messages, vote, activeId, storeActions, linkActions, card }: DiagramOptions,
) {
  const { t } = useI18n()
  // Do not take names from the open cluster: the diagram also shows simulated ones, while a remote cluster or none is open.
  const nameOf = ownNodeNames.short
  const entryMessages = useEntryMessages()
  const lesson = useLessonStore()

  const isRunning = (storeId: number) => isRunningIn(scene(), storeId)
  const replicas = computed(() => scene().storeIds.flatMap((id) => scene().replicas.get(id) ?? []))
  const leader = computed(() => leaderIn(scene()))
  /** The last index that the logs should reach. It is the leader's, because entries beyond that will be replaced. */
  const targetLastIndex = computed(
    () =>
      leader.value?.lastIndex ??
      maxOf(
        replicas.value.map(({ storeId, lastIndex, savedIndex }) => (isRunning(storeId) ? lastIndex : savedIndex)),
        0,
      ),
  )
  const voterIds = computed(
    () => scene().voterIds ?? scene().storeIds.filter((id) => hasVote(scene().replicas.get(id))),
  )

  const chipsOf = (storeIds: readonly number[], stateOfVote: (storeId: number) => VoteChip['state']) =>
    storeIds.map((storeId) => ({ storeId, name: nameOf(storeId), state: stateOfVote(storeId) }))
  /** Describes how many voters make a majority. The text is empty while the user guesses in a lesson. */
  function majorityText(id: 'live.needs' | 'live.needsVotes', all = voterIds.value.length): string {
    return lesson.isGuessing ? '' : t(id, { count: Math.floor(all / 2) + 1, all })
  }

  /** Describes an entry, such as `7: ada = blue`. Logs can have entries of other terms at the same index. */
  function entryText({ index, term }: { readonly index: number; readonly term: number }): string {
    const allEntries = replicas.value.flatMap(({ entries }) => entries)
    const entry = allEntries.find((each) => each.index === index && each.term === term && hasRow(each))
    return entry === undefined
      ? t('live.message.entry', { index })
      : t('live.message.row', { index, row: entryMessages.label(entry) })
  }

  /** Returns the status line of a store that is asked for its vote, or undefined for any other store. */
  function voteLine({ storeId, lastIndex: replicaLastIndex }: ReplicaMoment): StoreLine | undefined {
    const round = vote()
    if (round === undefined || storeId === round.candidate.storeId) return undefined
    const ballot = round.ballots.get(storeId)
    if (ballot === undefined) return { text: t('live.line.ends', { index: replicaLastIndex }) }
    const store = nameOf(round.candidate.storeId)
    if (ballot.isGranted) {
      return { mark: 'yes', text: t(round.isPreVote ? 'live.line.wouldVote' : 'live.line.votes', { store }) }
    }
    const candidateLacksEntry = ballot.reason === 'log-behind' && replicaLastIndex > round.candidate.lastIndex
    const why = candidateLacksEntry
      ? t('live.line.noEntry', { index: round.candidate.lastIndex + 1 })
      : t(`live.ballot.${ballot.reason}`)
    return { mark: 'no', text: t('live.line.refuses', { store, why }) }
  }

  function logLine({ lastIndex: last, savedIndex, committedIndex }: ReplicaMoment): StoreLine {
    const missingEntryCount = targetLastIndex.value - last
    if (missingEntryCount > 0) return { text: t('live.line.behind', { count: missingEntryCount }, missingEntryCount) }
    if (savedIndex < last) return { text: t('live.line.saving', { index: last }) }
    if (last > 0 && committedIndex >= last) return { mark: 'disk', text: t('live.line.committed', { index: last }) }
    return last === 0 ? { text: t('live.line.empty') } : { mark: 'disk', text: t('live.line.saved', { index: last }) }
  }

  const lineOf = (replica: ReplicaMoment) => voteLine(replica) ?? logLine(replica)

  /** Returns a candidate's tally, with one chip for each running voter, or undefined for any other replica. */
  function votesOf(replica: ReplicaMoment | undefined) {
    if (replica === undefined || !isRunning(replica.storeId) || !/candidate/.test(replica.role)) return undefined
    const voters = replica.voterIds ?? voterIds.value
    const runningVoterIds = voters.filter(isRunning)
    const chips = chipsOf(runningVoterIds, (storeId) => {
      // A candidate votes for itself, but reports that only a moment later.
      if (storeId === replica.storeId) return 'yes'
      const isOnLink = messages().some(
        ({ from, to, mark }) => from === storeId && to === replica.storeId && (mark === 'yes' || mark === 'no'),
      )
      if (isOnLink) return 'open'
      // Only the candidate knows which votes have reached it.
      const isGranted = replica.votes.find((reportedVote) => reportedVote.storeId === storeId)?.granted
      return isGranted === undefined ? 'open' : isGranted ? 'yes' : 'no'
    })
    return { chips, needs: majorityText('live.needsVotes', voters.length), all: voters.length }
  }

  const stores = computed<readonly DiagramStore[]>(() =>
    scene().storeIds.map((storeId) => {
      const replica = scene().replicas.get(storeId)
      return {
        storeId,
        card: {
          storeId,
          name: nameOf(storeId),
          replica,
          hasRaft: true,
          state: scene().nodes.get(storeId) ?? 'running',
          diskDelayMs: scene().slowDisks?.find(({ nodeId }) => nodeId === storeId)?.delayMs,
          diskFault: scene().brokenDisks?.find(({ nodeId }) => nodeId === storeId)?.fault,
          votes: votesOf(replica),
          isTermNew: replica !== undefined && vote()?.term === replica.term,
          actions: storeActions(storeId),
          ...card(storeId, replica),
        },
      }
    }),
  )

  function linkBetween(from: number, to: number): DiagramLink {
    const isBetween = (link: { readonly from: number; readonly to: number }) =>
      (link.from === from && link.to === to) || (link.from === to && link.to === from)
    const { cutLinks, delayedLinks } = scene()
    const isCut = cutLinks.some(isBetween)
    const isSlow = delayedLinks.some(isBetween)
    const names = { from: nameOf(from), to: nameOf(to) }
    return {
      from,
      to,
      state: isCut ? 'cut' : isSlow ? 'slow' : messages().some(isBetween) ? 'busy' : 'idle',
      label: t(`live.link.${isCut ? 'cut' : isSlow ? 'slow' : 'sound'}`, names),
      actions: linkActions(from, to, { isCut, isSlow }),
    }
  }

  const links = computed<readonly DiagramLink[]>(() => {
    const { storeIds } = scene()
    const centreId = storeIds.length > MAX_STORES_WITH_ALL_LINKS ? (leader.value?.storeId ?? activeId?.()) : undefined
    return storeIds
      .flatMap((from, index) => storeIds.slice(index + 1).map((to) => linkBetween(from, to)))
      .filter(({ from, to, state }) => centreId === undefined || state !== 'idle' || [from, to].includes(centreId))
  })

  return { stores, replicas, links, leader, voterIds, needs: majorityText, isRunning, chipsOf, lineOf, entryText }
}
