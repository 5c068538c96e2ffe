import { SandboxError } from '#base/errors/sandbox-error'
import { regions } from '#database/coordinator/meta/meta-table'
import { nodeOfMember } from '#database/model/member-id'
import { shortNodeName } from '#database/model/node-number'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { ApplicationCall } from '#tools/simulation/application/call-records'
import type { Action } from '#tools/simulation/cluster/actions'
import type { KeyValueResponse } from '#tools/simulation/cluster/clients/key-value-workload'
import type { EngineStages } from '#tools/simulation/cluster/engine-stages'
import type { Replay } from '#tools/simulation/cluster/replay'
import type { RunAction } from '#tools/simulation/cluster/run-file'
import { EXTRA_CLIENT } from '#tools/simulation/common/rules'
import { LEADER_OF, valuesOf } from '#tools/simulation/common/statements'
import type { LeadersAtAction, StartOfUpNode } from './action-sentences'
import { describeCallOutcome } from './call-sentences'
import type { StoryRequest } from './explain-wrong-response'
import { commaList, formatLiteral, formatValue } from './story-formatting'

const MAX_SHOWN_ROWS = 3
/** The number of values shown from the end of a list, where transactions append. */
const MAX_SHOWN_VALUES = 3
/** Matches the actions whose clients wait for a response. */
const REQUEST_FORMS =
  /^(put|get|get-many|insert|delete|delete-range|scan|batch|append|read|read-all|table|transactional-table|drop|vector-table|put-vector|delete-vector|search|call) /
/** Matches the requests that take several calls, so that a client may have responses before the request ends. */
const MULTI_CALL_FORMS = /^(scan|append|read|read-all) /

/** The outcome of an action, and the event at which it ended. */
export interface ActionOutcome {
  readonly event: number
  /** A clause that describes the outcome, or undefined if there is nothing to say. */
  readonly clause: Text | undefined
  /** How a `start` has ended whose node was up. */
  readonly startOfUpNode?: StartOfUpNode
}

type Rows = ReadonlyMap<string, string | readonly string[]>

/** Records the facts that the sentence about an action needs, such as its answer. Has no effect on the run. */
export class ActionJournal {
  readonly #replay: Replay
  readonly #leaderOf: (regionId: number) => number
  readonly #engineStages: EngineStages | undefined
  readonly #leadersByAction = new Map<Action, LeadersAtAction>()
  readonly #regionIdsByAction = new Map<Action, number | undefined>()
  /** The event of each `start`, and whether the node was up at that point. */
  readonly #nodeStarts = new Map<Action, { readonly event: number; readonly wasUp: boolean }>()
  /** For each action in order, how many requests clients had begun before it. */
  readonly #requestsBefore: number[] = []
  readonly #responsesByAction = new Map<Action, unknown>()
  readonly #outcomesByAction = new Map<Action, ActionOutcome>()

  /** Creates a journal. `leaderOf` returns the Raft member that leads a region now, or 0 if none does. */
  constructor(replay: Replay, leaderOf: (regionId: number) => number, engineStages?: EngineStages) {
    this.#engineStages = engineStages
    this.#replay = replay
    this.#leaderOf = leaderOf
  }

  /** Records the current leaders and the region of an action's key. Call it right before the action is performed. */
  recordStart(action: Action): void {
    const nodes = valuesOf(action, 'NODE')
    const led = nodes.filter((name) => name.startsWith(LEADER_OF)).map((name) => name.slice(LEADER_OF.length))
    const { workload, metadata, cluster, event } = this.#replay
    this.#requestsBefore.push(workload.log.requests.length)
    const [keyPath] = [...valuesOf(action, 'KEY'), ...led]
    if (keyPath !== undefined) this.#regionIdsByAction.set(action, workload.regionIdOf(keyPath))
    if (nodes.length === 0) return
    if (action.form === 'start NODE') {
      const state = cluster.host.nodes().find(({ name }) => name === nodes[0])?.state
      this.#nodeStarts.set(action, { event, wasUp: led.length > 0 || state === 'running' || state === 'starting' })
    }
    const leaderOf = (regionId?: number) => (regionId === undefined ? 0 : nodeOfMember(this.#leaderOf(regionId)))
    const named = led.map((key) => [LEADER_OF + key, leaderOf(workload.regionIdOf(key))] as const)
    const [first, second] = metadata?.list(regions) ?? []
    this.#leadersByAction.set(action, { named: new Map(named), only: second === undefined ? leaderOf(first?.id) : 0 })
  }

  /** Records the outcome of an action, as `RunObserver.performed` receives it. */
  recordEnd(action: Action, response: unknown): void {
    const { event, cluster } = this.#replay
    this.#responsesByAction.set(action, response)
    if (typeof response !== 'object' || response === null || !('output' in response)) {
      const clause = describeOutcome(action, response)
      this.#outcomesByAction.set(action, { event, clause, ...(clause === undefined && this.#unusualStartOf(action)) })
      return
    }
    const { output, from } = response as KeyValueResponse
    const nodeId = cluster.host.nodes().find(({ serverAddress }) => serverAddress === from)?.nodeId
    const node = nodeId === undefined ? text('story.answer.aStore') : shortNodeName(nodeId)
    const kind = output === null ? 'nothing' : output === false ? 'refused' : 'done'
    const clause =
      typeof output === 'string'
        ? text('story.answer.value', { node, value: formatValue(output) })
        : text(`story.answer.${kind}`, { node })
    this.#outcomesByAction.set(action, { event, clause })
  }

  /** Returns all clients' requests, each with the number of its action. `actions` are all those that have begun. */
  requestsOf(actions: readonly RunAction[]): readonly StoryRequest[] {
    let step = 0
    return this.#replay.workload.log.requests.map((request, requestIndex) => {
      while ((this.#requestsBefore[step] ?? Infinity) <= requestIndex) step += 1
      const hasAction = request.client !== EXTRA_CLIENT && actions[step - 1]?.action.form !== 'finish'
      const stages = request.mark && this.#engineStages?.stagesOf(request)
      return { ...request, step: hasAction ? step : undefined, ...(stages && { stages }) }
    })
  }

  /** Returns the leaders at the time when an action began. */
  leadersAt(action: Action): LeadersAtAction {
    return this.#leadersByAction.get(action) ?? { named: new Map(), only: 0 }
  }

  /** Returns the region that held an action's first key when the action began. */
  regionAt(action: Action): number | undefined {
    return this.#regionIdsByAction.get(action)
  }

  /** Returns the response to an action that has ended. */
  responseTo(action: Action): unknown {
    return this.#responsesByAction.get(action)
  }

  /** Returns how an action ended. If it has not ended, the event is 0. */
  outcomeOf(action: Action): ActionOutcome {
    const noResponseClause = text(MULTI_CALL_FORMS.test(action.form) ? 'story.answer.unfinished' : 'story.answer.none')
    const clause = REQUEST_FORMS.test(action.form) ? noResponseClause : undefined
    return this.#outcomesByAction.get(action) ?? { event: 0, clause }
  }

  /**
   * Describes a `start` that did not simply start a stopped node. A real start takes time; the node's state alone does
   * not show it, because a running node with a faulty disk is restarted.
   */
  #unusualStartOf(action: Action): Partial<ActionOutcome> {
    const start = this.#nodeStarts.get(action)
    if (start === undefined) return {}
    const hasTakenTime = start.event !== this.#replay.event
    if (start.wasUp) return { startOfUpNode: hasTakenTime ? 'killedFirst' : 'alreadyUp' }
    return hasTakenTime ? {} : { clause: text('story.answer.failed') }
  }
}

function describeOutcome({ form, values }: Action, response: unknown): Text | undefined {
  if (response instanceof ApplicationCall) return describeCallOutcome(response)
  if (SandboxError.is(response)) return describeFailure(response, form, values)
  if (form === 'get KEY as of MS') return text('story.answer.noVersion')
  if (form.startsWith('append ')) return values[3] === 'rolled-back' ? undefined : text('story.answer.committed')
  if (response instanceof Map) return describeRows(response as Rows)
  if (Array.isArray(response) && form.startsWith('batch ')) {
    const [first = '', second = ''] = response.map((result) =>
      text(result === false ? 'story.answer.no' : 'story.answer.yes'),
    )
    return response.includes(false) ? text('story.answer.both', { first, second }) : text('story.answer.confirmed')
  }
  return /^(delete-range|put-vector|delete-vector) /.test(form) ? text('story.answer.confirmed') : undefined
}

function describeFailure({ code }: SandboxError, form: string, values: readonly string[]): Text {
  if (code === 'CLIENT_OUTCOME_UNKNOWN' || code === 'CLIENT_CLOSED') return text('story.answer.none')
  if (code === 'CLIENT_CONFLICT' || code === 'CLIENT_KEY_EXISTS') return text('story.answer.conflict')
  if (code === 'NODE_WRONG_STATE' && form === 'lose-disk NODE') return text('story.answer.diskKept')
  if (code === 'NODE_WRONG_STATE' && form === 'damage-log NODE') return text('story.answer.logKept')
  if (code === 'NODE_WRONG_STATE' && form === 'restore NODE') return text('story.answer.notRestored')
  if (form === 'fail DIGEST TEXT') return text('application.answer.otherAnswers')
  const needsLeader = form.startsWith('transfer ') || values.some((value) => value.startsWith(LEADER_OF))
  return text(code === 'NODE_NOT_FOUND' && needsLeader ? 'story.answer.noLeader' : 'story.answer.failed')
}

function describeRows(rows: Rows): Text {
  if (rows.size === 0) return text('story.answer.seesNothing')
  const rowTexts = [...rows].slice(0, MAX_SHOWN_ROWS).map(([key, value]) => {
    if (typeof value === 'string') return text('logEntry.row', { key: formatLiteral(key), value: formatValue(value) })
    const lastValues = [
      ...(value.length > MAX_SHOWN_VALUES ? ['…'] : []),
      ...value.slice(-MAX_SHOWN_VALUES).map(formatValue),
    ]
    const values = commaList(lastValues, 'story.words')
    return text('story.answer.list', { key: formatLiteral(key.slice(key.indexOf('/') + 1)), values })
  })
  const more = rows.size > MAX_SHOWN_ROWS ? [text('story.answer.more', { count: rows.size - MAX_SHOWN_ROWS })] : []
  return text('story.answer.sees', { rows: commaList([...rowTexts, ...more], 'story.items') })
}
