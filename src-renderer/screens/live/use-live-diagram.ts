import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { nodeNameOf } from '#database/model/node-number'
import { caseOf } from '#database/tracing/common/stage-case'
import type { DiagramHeartbeat, DiagramMessageView, DiagramStore } from '#renderer/parts/diagram/diagram-view'
import { markOfEvent, type CardMark } from '#renderer/parts/diagram/event-mark'
import { linkDelays } from '#renderer/parts/diagram/link-delays'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import type { StoreLine } from '#renderer/parts/diagram/StoreCard.vue'
import { useDiagram } from '#renderer/parts/diagram/use-diagram'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import { useRemoveStore } from '#renderer/parts/nodes/use-remove-store'
import { runAction } from '#renderer/services/commands/run-command'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useHostNowMs } from '#renderer/services/host-age'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { RequestControls } from '#renderer/services/live/request-controls'
import type { PausedMessage } from '#renderer/services/live/request-moment'
import { EMPTY_SCENE } from '#renderer/services/live/scene'
import { emptiedStoresOf } from '#renderer/services/live/traced-changes'
import { useNodeControlStore } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount } from '#renderer/ui/format'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import { useClientView } from './use-client-view'
import type { LiveRegion } from './use-live-region'
import type { LiveVote } from './use-vote'

/** Builds the Live screen's diagram for the shown moment. Its actions are available only at the latest moment. */
export function useLiveDiagram(region: LiveRegion, actions: Pick<RequestControls, 'act' | 'keep'>, vote: LiveVote) {
  const { t, locale } = useI18n()
  const { regions } = useApiClient()
  const live = useLiveStore()
  const nowMs = useHostNowMs()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const engineName = useEngineName()
  const control = useNodeControlStore()
  const { nameOf } = useLiveMessages()
  const { drainItem, removeItem } = useRemoveStore()

  const clientView = useClientView()
  const request = computed(() => live.shown?.request)
  const requestEntryIndex = computed(() => request.value?.entry?.index)
  /** The step of the shown moment. After a fault or a vote, the picture is about that. */
  const step = computed(() => (live.shown?.trigger?.kind === 'step' ? request.value?.step : undefined))
  /** Returns the part of a store that the shown step has changed. */
  function markOn(storeId: number) {
    const mark = step.value && request.value?.mark
    return mark?.storeIds.includes(storeId) === true ? mark.part : undefined
  }

  function cardMarkOf(storeId: number, replica: ReplicaMoment | undefined): CardMark {
    const trigger = live.shown?.trigger
    if (trigger?.kind !== 'raft')
      return { mark: markOn(storeId), markedIndex: step.value?.stage.entry?.index ?? requestEntryIndex.value }
    const { storeId: actorId, event, term } = trigger.replica
    // An election also changes the stores that have got the first entry of its term.
    const isChanged = event?.kind === 'elected' ? replica?.entries.at(-1)?.term === term : storeId === actorId
    return replica !== undefined && isChanged ? markOfEvent({ ...replica, event }) : {}
  }

  /** Returns the status line for a step that changes neither a log nor a row. */
  function stepLineOf(storeId: number): StoreLine | undefined {
    if (step.value === undefined || markOn(storeId) !== 'status') return undefined
    const { kind, stages, stage } = step.value
    const hasFailed = kind === 'cannot-continue' || stages.some(({ error }) => error !== undefined)
    if (hasFailed) return { mark: 'no', text: t('live.line.fails') }
    if (kind === 'lose-message' || kind === 'futile-message') return { mark: 'no', text: t(`live.line.${kind}`) }
    const isProof = kind === 'prove-leadership' && caseOf(stage) === 'usual'
    return kind === 'check' || isProof ? { mark: 'yes', text: t(`live.line.${kind}`) } : undefined
  }

  /** Returns the raw engine of a store, with the row of the shown request. */
  function engineOf(storeId: number): DiagramStore['card']['engine'] {
    const title = region.tile.value?.isInMemory === true ? 'memory' : session.engineOf(storeId)
    const row = live.shown?.rows.get(storeId)
    return { name: title && engineName(title), row: row?.key === request.value?.rowKey ? row?.text : undefined }
  }

  function lineOf(storeId: number, replica: ReplicaMoment | undefined): StoreLine {
    if (!diagram.isRunning(storeId)) return { text: t('live.line.notRunning') }
    const stepLine = stepLineOf(storeId)
    if (stepLine !== undefined) return stepLine
    const engine = region.tile.value?.addedEngine
    if (engine !== undefined && !region.hasRaft.value) return { text: t('live.line.addedEngine', { engine }) }
    if (replica === undefined) return { text: t(region.hasRaft.value ? 'live.line.unknown' : 'live.line.noRaft') }
    return diagram.lineOf(replica)
  }

  /** Returns the chips on the leader's card that show which stores have the request's entry on disk. */
  function savedOnChips(replica: ReplicaMoment | undefined) {
    const entryIndex = requestEntryIndex.value
    const isMine = replica !== undefined && replica === diagram.leader.value && request.value?.step !== undefined
    // The leader counts only until the entry is committed, and a later leader may have another entry at its index.
    const isCounting = replica?.entries.some(
      ({ index, term }) =>
        index === entryIndex &&
        term === request.value?.entry?.term &&
        (index > replica.committedIndex || step.value?.kind.startsWith('commit')),
    )
    if (
      !isMine ||
      !isCounting ||
      stepLineOf(replica.storeId) ||
      entryIndex === undefined ||
      region.storeIds.value.length < 2
    )
      return undefined
    const chips = diagram.chipsOf(diagram.voterIds.value, (storeId) => {
      const follower = replica.followers.find((each) => each.storeId === storeId)
      const index = storeId === replica.storeId ? replica.savedIndex : (follower?.savedIndex ?? 0)
      return index >= entryIndex ? 'yes' : 'open'
    })
    if (chips.every(({ state }) => state === 'open')) return undefined
    // During joint consensus, the old and the new members each need a majority.
    const isJoint = request.value?.summary.operation?.endsWith('Peer') === true
    return { label: t('live.savedOn'), chips, needs: isJoint ? '' : diagram.needs('live.needs') }
  }

  function storeActions(storeId: number): readonly MenuItem[] {
    if (!live.isNow) return []
    const state = live.shown?.nodes.get(storeId) ?? 'running'
    const menuItem = (action: 'kill' | 'restart' | 'pause' | 'resume' | 'start') => ({
      id: action,
      label: t(`live.action.${action}`),
      danger: action === 'kill',
      run: () => void control.runNodeAction(action, storeId),
    })
    if (state === 'paused') return [menuItem('resume'), menuItem('kill')]
    if (state !== 'running') return [menuItem('start'), drainItem(storeId), removeItem(storeId)]
    const makeLeader = {
      id: 'lead',
      label: t('live.action.makeLeader'),
      disabledReason: diagram.leader.value?.storeId === storeId ? t('live.action.leadsAlready') : undefined,
      run: () =>
        void runAction(t('live.action.makeLeader'), async () => {
          const regionId = region.regionId.value
          live.requestedLeader = { storeId, atMs: nowMs.value }
          // Force the transfer: like killing a store, it is an experiment with the user's own cluster.
          if (regionId !== undefined) await regions.transfer.mutate({ storeId, regionId, force: true })
        }),
    }
    const isolate = { id: 'isolate', label: t('live.action.isolate'), run: () => isolateStores([storeId]) }
    return [
      menuItem('kill'),
      menuItem('restart'),
      menuItem('pause'),
      isolate,
      ...(region.hasRaft.value ? [makeLeader, drainItem(storeId)] : []),
    ]
  }

  function linkActions(from: number, to: number, { isCut, isSlow }: { isCut: boolean; isSlow: boolean }) {
    if (!live.isNow) return []
    const item = (id: 'cut' | 'repair', run: () => void): MenuItem => ({ id, label: t(`live.linkAction.${id}`), run })
    const delay = (id: keyof typeof linkDelays): MenuItem => ({
      id,
      label: t(`live.linkAction.${id}`, { delay: formatCount(linkDelays[id], locale.value) }),
      run: () => void control.setLinkDelay(linkDelays[id], from, to, 'both'),
    })
    return [
      ...(isCut ? [] : [item('cut', () => void control.runLinkAction('disconnectLink', from, to, 'both'))]),
      ...(isSlow ? [] : [delay('slow'), delay('tooSlow')]),
      ...(isCut ? [item('repair', () => void control.runLinkAction('reconnectLink', from, to, 'both'))] : []),
      ...(isSlow ? [item('repair', () => void control.setLinkDelay(0, from, to, 'both'))] : []),
    ]
  }

  const isCut = (from: number, to: number) =>
    live.shown?.cutLinks.some((link) => link.from === from && link.to === to) === true

  /** The vote requests and responses to draw. Messages that cannot arrive are left out. */
  const voteMessages = computed<readonly DiagramMessageView[]>(() => {
    const momentEvent = live.shown?.trigger
    if (momentEvent?.kind !== 'raft') return []
    const { storeId, event } = momentEvent.replica
    const messageTo = (to: number, text: string, mark: DiagramMessageView['mark']) => ({
      id: `vote-${storeId}-${to}`,
      from: storeId,
      to,
      // With many stores, draw requests near their receivers, because the links crowd together at the candidate.
      share: region.storeIds.value.length > 3 && mark === 'request' ? 0.8 : 0.5,
      text,
      mark,
      isKept: false,
      actions: [],
    })
    if (event?.kind === 'votes-requested' || momentEvent.isBeforeReplication === true) {
      // Prefer the voters of that moment, because the region's members may have changed since.
      const otherStoreIds = (momentEvent.replica.voterIds ?? region.storeIds.value).filter(
        (id) => id !== storeId && diagram.isRunning(id) && !isCut(storeId, id),
      )
      const text =
        event?.kind === 'votes-requested'
          ? t('live.voteForMe', { term: event.term })
          : t('live.message.first', { term: momentEvent.replica.term })
      return otherStoreIds.map((to) => messageTo(to, text, 'request'))
    }
    if (event?.kind !== 'vote-granted' && event?.kind !== 'vote-refused') return []
    const answer = event.kind === 'vote-granted' ? 'yes' : 'no'
    return isCut(storeId, event.candidate) ? [] : [messageTo(event.candidate, t(`live.${answer}`), answer)]
  })

  /** The message that a lesson shows, which belongs to no request. */
  const lessonMessages = computed<readonly DiagramMessageView[]>(() => {
    const message = live.shown?.lesson?.message
    const text = t('live.message.entries')
    return message ? [{ id: 'lesson', ...message, share: 0.3, text, mark: 'request', isKept: false, actions: [] }] : []
  })

  function messageText({ content, entry = { index: 0, term: 0, regionId: 0 } }: PausedMessage): string {
    if (content === 'entry') return diagram.entryText(entry)
    if (content === 'lead' || content === 'snapshot') return t(`lab.on.${content}`)
    return t(content === 'commit' ? 'live.message.committed' : 'live.message.saved', { index: entry.index })
  }

  const messages = computed<readonly DiagramMessageView[]>(() => [
    ...voteMessages.value,
    ...lessonMessages.value,
    ...(request.value?.messages ?? []).map((message) => {
      const isBehindEntry =
        message.content === 'commit' &&
        request.value?.messages.some(
          ({ from, to, content }) => content === 'entry' && from === message.from && to === message.to,
        )
      const actionItem = (id: 'deliver' | 'duplicate' | 'drop') => ({
        id,
        disabledReason: isBehindEntry && id !== 'drop' ? t('live.message.behindEntry') : undefined,
        label: t(`live.message.${id}`),
        run: () => void actions.act(message.pauseId, { kind: id }),
      })
      const keepItem = { id: 'keep', label: t('live.message.keep'), run: () => actions.keep(message.pauseId) }
      return {
        id: message.pauseId,
        ...message,
        mark: message.content === 'confirmation' ? ('yes' as const) : ('request' as const),
        text: messageText(message),
        isMarked:
          markOn(message.from) === 'messages' &&
          (step.value?.kind !== 'send-again' || step.value.stages.some(({ peerId }) => peerId === message.to)) &&
          (message.content === 'commit') === (step.value?.kind === 'announce-commit'),
        actions: live.isNow ? [actionItem('deliver'), keepItem, actionItem('duplicate'), actionItem('drop')] : [],
      }
    }),
  ])

  const lessonStoreIds = computed(() =>
    live.shown?.lesson?.picture === 'stores' && region.storeIds.value.length > 0
      ? [...live.shown.nodes.keys()].filter((id) => nodeNameOf(id).startsWith('store-'))
      : [],
  )
  const emptiedStoreIds = computed(() =>
    request.value && request.value.summary.regionId === region.regionId.value ? emptiedStoresOf(request.value) : [],
  )
  const storeIds = computed(() => region.storeIds.value.filter((id) => !emptiedStoreIds.value.includes(id)))
  const scene = () => ({
    ...(live.shown ?? EMPTY_SCENE),
    storeIds: storeIds.value,
  })

  const diagram = useDiagram(scene, {
    messages: () => messages.value,
    vote: () => vote.round.value,
    activeId: () => (live.shown?.trigger?.kind === 'raft' ? live.shown.trigger.replica.storeId : undefined),
    storeActions,
    linkActions,
    card: (storeId, replica) => ({
      ordinal: overview.storesById.get(storeId)?.ordinal ?? region.storeIds.value.indexOf(storeId) + 1,
      hasRaft: region.hasRaft.value,
      isLastReport: true,
      line: lineOf(storeId, replica),
      epoch: clientView.epochOn(storeId),
      ownTerm: request.value?.entry?.term,
      engine: engineOf(storeId),
      ...cardMarkOf(storeId, replica),
      ...(savedOnChips(replica) && { votes: savedOnChips(replica) }),
    }),
  })

  /** The store cards, including the stores of a lesson's cluster that have no replica. */
  const stores = computed<readonly DiagramStore[]>(() => {
    const otherStoreIds = [...new Set([...lessonStoreIds.value, ...emptiedStoreIds.value])].filter(
      (id) => !storeIds.value.includes(id),
    )
    const cardOf = (storeId: number): DiagramStore['card'] => ({
      storeId,
      name: nameOf(storeId),
      ordinal: overview.storesById.get(storeId)?.ordinal ?? 1,
      state: live.shown?.nodes.get(storeId) ?? 'running',
      reason: diagram.isRunning(storeId) ? t('live.noReplica.role') : undefined,
      line: { text: t('live.noReplica.line') },
      replica: undefined,
      hasRaft: true,
      votes: undefined,
      actions: [],
    })
    const allStores = [...diagram.stores.value, ...otherStoreIds.map((storeId) => ({ storeId, card: cardOf(storeId) }))]
    return allStores.sort((one, other) => one.storeId - other.storeId)
  })

  /** The heartbeats that the followers report. They are not kept for earlier moments. */
  const heartbeats = computed<readonly DiagramHeartbeat[]>(() => {
    if (!live.isNow) return []
    const followers = diagram.replicas.value.filter(({ role }) => role !== 'leader')
    const isQuiescent =
      diagram.leader.value !== undefined &&
      live.shown?.request?.step === undefined &&
      storeIds.value.every(diagram.isRunning) &&
      followers.every((each) => each.isQuiescent === true)
    return followers.flatMap(({ storeId: to }) => {
      const { leaderId: from = 0, heartbeats: count = 0 } = live.latestReplicas.get(to) ?? {}
      const isHeard = from !== 0 && diagram.isRunning(to) && diagram.isRunning(from) && !isCut(from, to)
      return isHeard ? [{ from, to, count, isQuiescent }] : []
    })
  })

  function isolateStores(storeIds: readonly number[]): void {
    const others = region.storeIds.value.filter((id) => !storeIds.includes(id))
    for (const from of storeIds) for (const to of others) void control.runLinkAction('disconnectLink', from, to, 'both')
  }

  const suggestions = computed<readonly MenuItem[]>(() => {
    if (!live.isNow) return []
    const items: MenuItem[] = []
    const leaderId = diagram.leader.value?.storeId
    // Items that disappear after a click come last, so that nothing else moves under the pointer.
    const follower = region.storeIds.value.find((id) => id !== leaderId && diagram.isRunning(id))
    const suggest = (id: 'isolate' | 'kill' | 'lose', storeId: number, run: () => void) =>
      items.push({ id, label: t(`live.suggest.${id}`, { store: nameOf(storeId) }), run })
    if (follower !== undefined && region.storeIds.value.length > 2) {
      suggest('isolate', follower, () => {
        isolateStores([follower])
      })
    }
    if (leaderId !== undefined) suggest('kill', leaderId, () => void control.runNodeAction('kill', leaderId))
    const messageInFlight = request.value?.messages.find(
      ({ content }) => content !== 'confirmation' && content !== 'commit',
    )
    if (messageInFlight !== undefined) {
      suggest('lose', messageInFlight.to, () => void actions.act(messageInFlight.pauseId, { kind: 'drop' }))
    }
    return items
  })

  return {
    ...diagram,
    messages,
    stores,
    heartbeats,
    request: clientView.request,
    ownIndex: requestEntryIndex,
    suggestions,
    toolStores: computed(() =>
      region.storeIds.value.map((storeId) => ({
        storeId,
        name: nameOf(storeId),
        isRunning: diagram.isRunning(storeId),
        isLeader: diagram.leader.value?.storeId === storeId,
      })),
    ),
    isolateStores,
  }
}
