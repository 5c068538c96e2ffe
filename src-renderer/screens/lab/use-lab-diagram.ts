import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ClusterNodeState } from '#database/cluster/cluster-events'
import { ownNodeNames } from '#database/model/node-names'
import { nodeNameOf, storeNumber } from '#database/model/node-number'
import type { DiagramCall, DiagramMessageView, DiagramRequest } from '#renderer/parts/diagram/diagram-view'
import { markOfEvent, type CardMark } from '#renderer/parts/diagram/event-mark'
import { linkDelays } from '#renderer/parts/diagram/link-delays'
import type { StoreLine } from '#renderer/parts/diagram/StoreCard.vue'
import { useDiagram } from '#renderer/parts/diagram/use-diagram'
import { runAction } from '#renderer/services/commands/run-command'
import { isRunningIn, leaderIn, EMPTY_SCENE } from '#renderer/services/live/scene'
import { describeError } from '#renderer/services/messages/describe-error'
import { useEntryMessages } from '#renderer/services/messages/entry-messages'
import { translateText } from '#renderer/services/messages/translate-text'
import { useLabStore } from '#renderer/services/stores/lab-store'
import { formatCount, formatList } from '#renderer/ui/format'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import type { LabAction } from '#tools/lab/lab-view'
import type { RecordedCluster, RecordedMessage, RecordedReplica } from '#tools/lab/recording'
import type { LoggedRequest } from '#tools/simulation/cluster/clients/request-log'
import { formatCall } from '#tools/simulation/common/application-calls'
import { splitWords } from '#tools/simulation/common/statements'
import { type NotableEvent, type RegionFrame, upperBound, type RegionTimeline } from './region-timeline'
import { describeRequest, describeResult } from './requests/request-chart'
import { changedRows } from './step-changes'
import { useLabMessages } from './use-lab-messages'

/** The recorded branch, and the event in it, that the diagram shows. */
export interface DiagramSource {
  readonly branch: string
  readonly timeline: RegionTimeline | undefined
  readonly clusters: readonly RecordedCluster[]
  readonly actions: readonly LabAction[]
  /** The request whose answer is impossible. */
  readonly wrong?: LoggedRequest | undefined
  readonly event: number
  /** The event whose change is marked. */
  readonly step?: NotableEvent | undefined
  /** The event of the previous step, if the cursor is at a step. Rows that have changed since then are marked. */
  readonly previousEvent?: number | undefined
}

/** Returns the part of a store's card that an event has changed. */
function markOn(
  storeId: number,
  replicas: readonly RecordedReplica[],
  { kind, replica }: Partial<NotableEvent> = {},
): CardMark {
  if (replica?.storeId !== storeId) return {}
  if (kind === 'committed') return { mark: 'log', markedIndex: replica.committedIndex }
  if (kind === 'applied') return { mark: 'row' }
  if (kind === 'saved') return { mark: 'log', markedIndex: replica.savedIndex }
  if (kind === 'lost') {
    // The first lost entry leaves a gap only if another log has an entry there. Otherwise, mark the log's new end.
    const hasGap = replicas.some(({ lastIndex }) => lastIndex > replica.lastIndex)
    return { mark: 'log', markedIndex: replica.lastIndex + (hasGap ? 1 : 0) }
  }
  return kind === 'added' ? { mark: 'log' } : markOfEvent(replica)
}

const mayKeepUnsaved = (powerCutAction: string): boolean => !powerCutAction.endsWith(' keeps none')

/** Matches the actions that the client's card shows. */
const shownRequests = /^(put|get|delete|insert|scan|batch|append|read|search|call)[ -]/

/** Builds the Live screen's diagram for one event of a recorded run. Its menu actions fork the run at that event. */
export function useLabDiagram(source: () => DiagramSource) {
  const { t, locale } = useI18n()
  const lab = useLabStore()
  const entryMessages = useEntryMessages()
  const { actionLabel } = useLabMessages()

  const event = computed(() => source().event)
  const scene = computed(() => {
    const { timeline } = source()
    const frame: RegionFrame = timeline?.at(event.value) ?? { ...EMPTY_SCENE, replicas: new Map(), messages: [] }
    const { nodes, replicas, brokenDisks = [] } = frame
    // Stores can be added or removed during the run.
    const recordedIds = timeline?.onlyCopy ? [timeline.onlyCopy.storeId] : [...(timeline?.byStore.keys() ?? [])]
    const storeIds = recordedIds.filter((id) => nodes.size === 0 || nodes.has(id))
    const voterIds = storeIds.filter((id) => !['learner', undefined].includes(replicas.get(id)?.role))
    return { ...frame, storeIds, voterIds, brokenDisks }
  })
  const onlyCopy = computed(() => source().timeline?.onlyCopy)
  const actions = computed(() => source().actions)
  const powerActions = computed(() => actions.value.filter(({ text }) => /^(power-loss|start|kill|stop) /.test(text)))
  const isStarting = (storeId: number) => scene.value.nodes.get(storeId) === 'starting'
  /** Returns the last event, up to the cursor, at which the store left a state. */
  const lastExitFrom = (state: ClusterNodeState, storeId: number): number | undefined => {
    const { clusters } = source()
    const isIn = (index: number) => clusters[index]?.nodes.find(({ nodeId }) => nodeId === storeId)?.state === state
    const until = upperBound(clusters, event.value, ({ at }) => at)
    for (let index = until - 1; index > 0; index -= 1) if (isIn(index - 1) && !isIn(index)) return clusters[index]?.at
    return undefined
  }
  /** Returns the `power-loss` action that keeps a store down, or undefined if there is none. */
  const powerCutOf = (storeId: number): string | undefined => {
    if (isRunningIn(scene.value, storeId) || scene.value.nodes.get(storeId) === 'paused') return undefined
    const stoppedAt = lastExitFrom('running', storeId)
    // Ignore actions before the store's last start, because the final check starts stores without a `start` action.
    const startedAt = lastExitFrom('starting', storeId) ?? 0
    const lastPowerAction = powerActions.value.findLast((action) => {
      const [verb, name] = action.text.split(' ')
      if (verb === 'start' && isStarting(storeId)) return false
      const isTarget = name === nodeNameOf(storeId) || (name === 'leader' && action.event === stoppedAt)
      return action.event >= startedAt && action.event <= event.value && isTarget
    })
    return lastPowerAction?.text.startsWith('power-loss') === true ? lastPowerAction.text : undefined
  }
  const forkWith = (label: string, ...actions: readonly string[]) =>
    void runAction(label, () => lab.act(actions, { branch: source().branch, event: event.value }))

  function lineOf(storeId: number, replica: RecordedReplica | undefined): StoreLine {
    const cut = powerCutOf(storeId)
    if (cut === undefined && !isRunningIn(scene.value, storeId)) return { text: t('live.line.notRunning') }
    if (onlyCopy.value) return { text: t('live.line.addedEngine', { engine: onlyCopy.value.engine }) }
    if (replica === undefined) return { text: t('lab.noReplica') }
    if (cut !== undefined) {
      const unsaved = replica.entries.filter(({ index }) => index > replica.savedIndex)
      if (unsaved.length === 0) return { text: t('lab.allOnDisk') }
      const names = unsaved.map(({ index, key }) => key ?? t('live.message.entry', { index }))
      const entries = formatList(names, locale.value)
      return { text: t(mayKeepUnsaved(cut) ? 'lab.perhapsOnDisk' : 'lab.notOnDisk', { entries }, unsaved.length) }
    }
    if (replica.claimedIndex === undefined || vote.value !== undefined) return diagram.lineOf(replica)
    return { mark: 'no', text: t('lab.onlyInMemory', { index: replica.claimedIndex }) }
  }

  /** Returns a text to show instead of the store's role or state, if there is one. */
  function statusOverrideOf(storeId: number, replica: RecordedReplica | undefined): string | undefined {
    if (isRunningIn(scene.value, storeId)) {
      if (replica === undefined) return onlyCopy.value ? undefined : t('lab.noRole')
      const isReplaced = replica.role === 'leader' && replica.term < (leaderIn(scene.value)?.term ?? 0)
      return isReplaced ? t('lab.oldLeader') : undefined
    }
    return powerCutOf(storeId) === undefined || isStarting(storeId) ? undefined : t('lab.powerCut')
  }

  /** Returns a replica without the entries that a power cut has lost. */
  function afterPowerCut(replica: RecordedReplica): RecordedReplica {
    const powerCutAction = powerCutOf(replica.storeId)
    if (powerCutAction === undefined || mayKeepUnsaved(powerCutAction)) return replica
    const { savedIndex, entries } = replica
    return { ...replica, lastIndex: savedIndex, entries: entries.filter(({ index }) => index <= savedIndex) }
  }

  function storeActionsOf(storeId: number): readonly MenuItem[] {
    const name = nodeNameOf(storeId)
    const item = (id: string, label: string, ...actions: readonly string[]): MenuItem => ({
      id,
      label,
      danger: id === 'kill' || id === 'power',
      run: () => {
        forkWith(label, ...actions)
      },
    })
    const state = scene.value.nodes.get(storeId)
    if (state === 'paused') return [item('resume', t('live.action.resume'), `resume ${name}`)]
    if (!isRunningIn(scene.value, storeId)) return [item('start', t('live.action.start'), `start ${name}`)]
    return [
      item('kill', t('live.action.kill'), `kill ${name}`),
      item('power', t('lab.cutPower'), `power-loss ${name} keeps none`),
      item('pause', t('live.action.pause'), `pause ${name}`),
      item('isolate', t('live.action.isolate'), `disconnect ${name}`),
      [...scene.value.slowDisks, ...scene.value.brokenDisks].some(({ nodeId }) => nodeId === storeId)
        ? item('disk', t('lab.repairDisk'), `disk ${name} sound`)
        : item('disk', t('lab.slowDisk'), `disk ${name} slow 500`),
    ]
  }

  function linkActions(from: number, to: number, { isCut, isSlow }: { isCut: boolean; isSlow: boolean }) {
    const fromName = nodeNameOf(from)
    const toName = nodeNameOf(to)
    const item = (id: string, label: string, ...texts: readonly string[]): MenuItem => ({
      id,
      label,
      run: () => {
        forkWith(label, ...texts)
      },
    })
    const delayItem = (id: keyof typeof linkDelays): MenuItem => {
      const ms = linkDelays[id]
      const label = t(`live.linkAction.${id}`, { delay: formatCount(ms, locale.value) })
      return item(id, label, `delay ${fromName} to ${toName} ${ms}`, `delay ${toName} to ${fromName} ${ms}`)
    }
    return [
      ...(isCut ? [] : [item('cut', t('live.linkAction.cut'), `disconnect ${fromName} from ${toName}`)]),
      ...(isSlow ? [] : [delayItem('slow'), delayItem('tooSlow')]),
      ...(isCut || isSlow ? [item('repair', t('lab.repairLinks'), 'reconnect')] : []),
    ]
  }

  function messageText({ kind, index, entry, lastIndex, term, isRefusal }: RecordedMessage): string {
    if (kind === 'ask') return t('live.voteForMe', { term })
    if (kind === 'vote' || isRefusal) return t(isRefusal ? 'live.no' : 'live.yes')
    if (lastIndex !== undefined) return t('lab.story.entries', { from: index, to: lastIndex })
    if (entry !== undefined) return t('live.message.row', { index, row: entryMessages.label(entry) })
    if (kind === 'entries') return t('live.message.entry', { index })
    return kind === 'saved' ? t('live.message.saved', { index }) : t(`lab.on.${kind}`)
  }

  const messages = computed<readonly DiagramMessageView[]>(() => {
    // A store can send several messages of one kind at an event.
    const countByKey = new Map<string, number>()
    // Its arrow would make a cut link look whole.
    const isCutOff = ({ from, to, arrivedAt }: RecordedMessage) =>
      arrivedAt === undefined && scene.value.cutLinks.some((link) => link.from === from && link.to === to)
    const drawn = scene.value.messages.filter((message) => !isCutOff(message))
    return drawn.map((message) => {
      const { from, to, kind, sentAt, arrivedAt = sentAt + 1 } = message
      const messageKey = `${from}-${to}-${kind}-${sentAt}`
      const count = countByKey.get(messageKey) ?? 0
      countByKey.set(messageKey, count + 1)
      return {
        id: `${messageKey}-${count}`,
        from,
        to,
        share: 0.2 + (0.6 * (event.value - sentAt)) / Math.max(1, arrivedAt - sentAt),
        text: messageText(message),
        mark: message.isRefusal ? 'no' : kind === 'saved' || kind === 'vote' ? 'yes' : 'request',
        isKept: false,
        isMarked: message === source().step?.message,
        actions: messageActions(message),
      }
    })
  })

  /** Returns the menu of a message. Each action forks just before the send, and hits the link's next message. */
  function messageActions(message: RecordedMessage): readonly MenuItem[] {
    if (source().timeline?.isFirstOfEvent(message) !== true) return []
    const { from, to, sentAt } = message
    const linkText = `${nodeNameOf(from)} to ${nodeNameOf(to)}`
    const item = (id: 'lost' | 'twice' | 'late', label: string) => ({
      id,
      label,
      run: () =>
        void runAction(label, () =>
          lab.act([`message ${linkText} of ${lab.region?.regionId} ${id}`], {
            branch: source().branch,
            event: sentAt - 1,
          }),
        ),
    })
    return [
      item('lost', t('live.message.drop')),
      item('twice', t('live.message.duplicate')),
      item('late', t('lab.delayMessage')),
    ]
  }

  function wrongRequest(loggedRequest: LoggedRequest): DiagramRequest {
    const { storeId, outcome } = loggedRequest
    const found = describeResult(loggedRequest)
    const value = found ? translateText(t, found) : t(outcome === 'done' ? 'story.answer.yes' : 'story.answer.no')
    const hasArrow = storeId !== undefined && isRunningIn(scene.value, storeId)
    return {
      text: translateText(t, describeRequest(loggedRequest)),
      state: t('lab.answer.wrong', { value }),
      isWrong: true,
      calls: hasArrow ? [{ storeId, answer: { share: 1, isRefusal: false } }] : [],
    }
  }

  /** Formats a statement such as `put people/ada London` for the client's card. */
  function cardText(statement: string): string {
    const [verb, path = '', value, ...rest] = splitWords(statement)
    const key = path.slice(path.indexOf('/') + 1)
    // The card has no room for the table and the line.
    if (verb === 'call') return formatCall({ target: '', method: rest[0] ?? '', args: rest[1] ?? '[]' }).slice(1)
    // Use a short text for a search, because the card would cut off the query in the full label.
    if (verb === 'search') {
      return t(`requestBars.ask.${rest[1] === 'odd' ? 'search-odd' : 'search'}`, { key: `[${rest.at(-1)}]` })
    }
    if (verb !== 'put') return actionLabel(statement)
    return t(rest.length === 0 ? 'requestBars.ask.put' : 'requestBars.ask.put-if', { key, value: value || '""' })
  }

  /** The last request of a client. */
  const requestAction = computed(() =>
    actions.value.findLast((each) => each.event <= event.value && shownRequests.test(each.text)),
  )
  const isRequestNew = computed(() => requestAction.value?.event === event.value)
  const newRows = computed(() => {
    const { timeline, previousEvent = event.value } = source()
    return timeline && changedRows(timeline.at(previousEvent), scene.value, isRequestNew.value)
  })
  const request = computed((): DiagramRequest | undefined => {
    const view = requestView()
    const { step } = source()
    const isAnswerNew = step?.answer !== undefined && step.answer === requestAction.value?.answer
    return view && { ...view, isMarked: step !== undefined && (isRequestNew.value || isAnswerNew) }
  })

  /** The wrongly answered request, from its answer until the next request. */
  const shownWrong = computed(() => {
    const { wrong } = source()
    const wrongAt = wrong?.endedAt ?? Infinity
    return wrongAt <= event.value && wrongAt >= (requestAction.value?.event ?? 0) ? wrong : undefined
  })
  /** Whether a row is worth showing. The recording follows the last request's row, which a wrong answer need not be about. */
  function isShownRow(key: string | undefined): boolean {
    const wrong = shownWrong.value
    return wrong === undefined || (wrong.wrongRow ?? wrong).key === key
  }

  function requestView(): DiagramRequest | undefined {
    const action = requestAction.value
    if (shownWrong.value !== undefined) return wrongRequest(shownWrong.value)
    if (action === undefined) return undefined
    const { answer, failure } = action
    const text = cardText(action.text)
    const leaderId = diagram.leader.value?.storeId
    const calls: readonly DiagramCall[] = leaderId === undefined ? [] : [{ storeId: leaderId }]
    if (failure !== undefined && failure.event <= event.value) {
      if (failure.error.code === 'CLIENT_OUTCOME_UNKNOWN') {
        return { text, state: t('live.requestState.unknown'), calls: [] }
      }
      const reason = describeError(t, failure.error, ownNodeNames).why
      return { text, state: t('lab.answer.failed', { reason }), calls: [] }
    }
    const isAnswered = answer !== undefined && answer.event <= event.value
    if (isAnswered && answer.summary !== undefined) {
      return { text, state: t('labRequests.answer', { summary: translateText(t, answer.summary) }), calls: [] }
    }
    const readState = answer?.value === undefined ? 'nothing' : 'read'
    const writeState = answer?.isRefused === true ? 'refused' : 'written'
    const state = !isAnswered ? 'waiting' : action.text.startsWith('get ') ? readState : writeState
    const cardTexts = { text, state: t(`lab.answer.${state}`, { value: answer?.value ?? '' }) }
    if (answer?.storeId === undefined) return { ...cardTexts, calls }
    const { storeId } = answer
    if (!isAnswered) return { ...cardTexts, calls: [{ storeId }] }
    // Draw no arrow from a store that has gone down since, because it would seem to be still responding.
    const arrow = { storeId, answer: { share: 1, isRefusal: false } }
    return { ...cardTexts, calls: isRunningIn(scene.value, storeId) ? [arrow] : [] }
  }

  /** The current election; undefined once a store leads. */
  const vote = computed(() =>
    leaderIn(scene.value) !== undefined || scene.value.vote?.isWon === true ? undefined : scene.value.vote,
  )

  const sceneWithoutLostEntries = computed(() => ({
    ...scene.value,
    replicas: new Map([...scene.value.replicas].map(([storeId, replica]) => [storeId, afterPowerCut(replica)])),
  }))
  /** The replicas including their lost entries, whose columns remain as gaps. */
  const replicas = computed(() => scene.value.storeIds.flatMap((id) => scene.value.replicas.get(id) ?? []))

  const diagram = useDiagram(() => sceneWithoutLostEntries.value, {
    messages: () => messages.value,
    vote: () => vote.value,
    storeActions: storeActionsOf,
    linkActions,
    card: (storeId) => {
      const replica = scene.value.replicas.get(storeId)
      return {
        ordinal: storeNumber(storeId),
        hasRaft: onlyCopy.value === undefined,
        reason: statusOverrideOf(storeId, replica),
        line: lineOf(storeId, replica),
        engine: { name: undefined, row: isShownRow(replica?.row?.key) ? replica?.row : undefined },
        isRowChanged: newRows.value?.has(storeId) === true,
        ...markOn(storeId, replicas.value, source().step),
      }
    },
  })

  /** Disconnects these stores from the others. */
  function split(group: readonly number[]): void {
    const others = scene.value.storeIds.filter((id) => !group.includes(id))
    const cuts = group.flatMap((from) => others.map((to) => `disconnect ${nodeNameOf(from)} from ${nodeNameOf(to)}`))
    forkWith(t('live.tool.split'), ...cuts)
  }

  return { ...diagram, scene, replicas, messages, request, newRows, split }
}
