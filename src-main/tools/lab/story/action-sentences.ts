import type { Survival } from '#base/env/simulated/crash-options'
import { shortNodeName } from '#database/model/node-number'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import {
  typedValuesOf,
  type Action,
  type ActionForm,
  type messageFates,
  type ActionHandlers,
  type TransactionShape,
} from '#tools/simulation/cluster/actions'
import type { PauseMoment } from '#tools/simulation/cluster/clients/client-process'
import type { MessageKind } from '#tools/simulation/cluster/message-kind'
import { changeSettings, type NetworkSettings } from '#tools/simulation/cluster/run-settings'
import { argumentNames, LEADER_OF, valuesOf } from '#tools/simulation/common/statements'
import { callSentences } from './call-sentences'
import { describeNetworkChanges } from './setting-sentences'
import { commaList, formatDuration, formatLiteral, formatRounded, formatValue } from './story-formatting'

/** The nodes that were leaders when an action began. */
export interface LeadersAtAction {
  /** The id for each `leader of KEY` in the action; 0 if the region had no leader. */
  readonly named: ReadonlyMap<string, number>
  /** The leader of the only region; 0 if there is none, or if the run has several regions. */
  readonly only: number
}

/** The sentence builder of each form of action. A new form does not compile until it has one. */
type SentenceBuilders = { readonly [Form in ActionForm]: (...values: Parameters<ActionHandlers[Form]>) => Text }

/** A baseline that differs from every network that an action can set. */
const unknownNetwork: NetworkSettings = { delay: [-1, -1], loss: 0, duplicate: 0, reorder: 0 }

/** Describes an action in plain words, without its outcome. @param response says which message a fault has hit */
export function describeAction(action: Action, leaders: LeadersAtAction, response?: unknown): Text {
  if (linksNodeToItself(action, leaders)) return text('story.fault.sameNode')
  const names = argumentNames(action.form)
  const values = typedValuesOf(action).map((value, index) => {
    if (typeof value !== 'string') return value
    if (names[index] === 'VALUE') return formatValue(value)
    return names[index] === 'KEY' || names[index] === 'NAME' ? formatLiteral(value) : value
  })
  const builders: SentenceBuilders = {
    ...requestSentences,
    ...changeSentences(leaders),
    ...faultSentences(leaders),
    ...callSentences(
      (name) => describeNode(name, leaders, 'first'),
      (name) => describeNode(name, leaders),
      response,
    ),
  }
  // The form determines the types of the arguments, but TypeScript cannot relate the two here.
  return (builders[action.form] as (...values: readonly TextValue[]) => Text)(...values)
}

/** What a `start` does to a node that is up: it restarts one whose disk has had a fault, and otherwise nothing. */
export type StartOfUpNode = 'killedFirst' | 'alreadyUp'

/** Describes such a `start`. Its usual sentence would tell of a restart before any kill. */
export const describeStartOfUpNode = (action: Action, leaders: LeadersAtAction, outcome: StartOfUpNode): Text =>
  text(`story.fault.${outcome}`, { node: describeNode(valuesOf(action, 'NODE')[0] ?? '', leaders, 'first') })

/** Returns whether both ends of an action's link are the same node, as `leader of KEY` can cause. It then does nothing. */
function linksNodeToItself(action: Action, { named }: LeadersAtAction): boolean {
  const [firstNode, secondNode] = valuesOf(action, 'NODE').map((name) => shortNodeName(named.get(name) || name))
  return secondNode !== undefined && firstNode === secondNode
}

/** Names a node, and says if it is a leader. Pass `first` at the beginning of a sentence. */
function describeNode(name: string, { named, only }: LeadersAtAction, place: 'within' | 'first' = 'within'): TextValue {
  if (!name.startsWith(LEADER_OF)) {
    const node = shortNodeName(name)
    return node === shortNodeName(only) ? text(`story.node.${place}.leader`, { node }) : node
  }
  const key = formatLiteral(name.slice(LEADER_OF.length))
  const nodeId = named.get(name) ?? 0
  if (nodeId === 0) return text(`story.node.${place}.unknown`, { key })
  return text(`story.node.${place}.leaderOf`, { node: shortNodeName(nodeId), key })
}

const describeCondition = (value: string) =>
  value === formatLiteral('') ? text('story.request.ifMissing') : text('story.request.ifValue', { value })

function describePaging(option: string): Text {
  const [name, rows = ''] = option.split('=')
  if (name === 'pause') return text('story.request.pause', { time: formatDuration(Number(rows)) })
  return text(name === 'page' ? 'story.request.page' : 'story.request.limit', { rows })
}

const describeCreateTable = (table: string, regions = 1) =>
  regions === 1 ? text('story.request.table', { table }) : text('story.request.tableOf', { table, regions })

const requestSentences = {
  'put KEY VALUE': (key, value) => text('story.request.put', { key, value }),
  'put KEY VALUE if VALUE': (key, value, expectedValue) =>
    text('story.request.putIf', { key, value, condition: describeCondition(expectedValue) }),
  'insert KEY VALUE': (key, value) =>
    text('story.request.putIf', { key, value, condition: text('story.request.ifMissing') }),
  'get KEY': (key) => text('story.request.get', { key }),
  'get KEY as of MS': (key, ms) => text('story.request.getAsOf', { key, time: formatDuration(ms) }),
  'get-many KEY and KEY and KEY': (key, other, third) => text('story.request.batchGet', { key, other, third }),
  'delete KEY': (key) => text('story.request.delete', { key }),
  'delete-range KEY to KEY': (key, other) => text('story.request.deleteRange', { key, other }),
  'scan KEY to KEY PAGING? PAGING? PAGING?': (key, other, ...options) => {
    const paging = options.filter((word) => word !== undefined).map(describePaging)
    if (paging.length === 0) return text('story.request.scan', { key, other })
    return text('story.request.scanWith', { key, other, paging: commaList(paging) })
  },
  'batch put KEY VALUE and KEY VALUE': (key, value, other, otherValue) =>
    text('story.request.batchPut', { key, value, other, otherValue }),
  'batch put KEY VALUE if VALUE and KEY VALUE if VALUE': (key, value, expectedValue, other, otherValue, otherOld) =>
    text('story.request.batchPutIf', {
      key,
      value,
      condition: describeCondition(expectedValue),
      other,
      otherValue,
      otherCondition: describeCondition(otherOld),
    }),
  'batch insert KEY VALUE and KEY VALUE': (key, value, other, otherValue) =>
    text('story.request.batchInsert', { key, value, other, otherValue }),
  'batch delete KEY and KEY': (key, other) => text('story.request.batchDelete', { key, other }),
  'table NAME REGIONS?': describeCreateTable,
  'transactional-table NAME REGIONS?': describeCreateTable,
  'vector-table NAME REGIONS?': (table, count = 1) => text('story.request.vectorTable', { table, count }),
  'put-vector KEY at POINT VECTORS?': (key, point, count = 1) =>
    count === 1
      ? text('story.request.putVector', { key, point: String(point) })
      : text('story.request.putVectors', { key, point: String(point), vectors: count }),
  'delete-vector KEY VECTORS?': (key, count = 1) =>
    count === 1 ? text('story.request.delete', { key }) : text('story.request.deleteVectors', { key, vectors: count }),
  'search NAME for VECTORS near POINT': (table, count, point) =>
    text('story.request.search', { table, count, point: String(point) }),
  'search NAME for VECTORS odd near POINT': (table, count, point) =>
    text('story.request.searchOdd', { table, count, point: String(point) }),
  'drop NAME': (table) => text('story.request.drop', { table }),
  'append VALUE to KEY and KEY': (value, key, other) => text('story.request.append', { value, key, other }),
  'append VALUE to KEY and KEY for COUNT calls': (value, key, other, count) =>
    text('story.request.appendAndDie', { value, key, other, count }),
  'append VALUE to KEY and KEY as SHAPE MS?': (value, key, other, shape, ms = 0) => {
    const parameters = { transaction: text(`story.shape.${shape as TransactionShape}`), value, key, other }
    if (ms === 0) return text('story.request.appendAs', parameters)
    return text('story.request.appendAndWait', { ...parameters, time: formatDuration(ms) })
  },
  'read KEY and KEY': (key, other) => text('story.request.read', { key, other }),
  'read KEY and KEY COUNT times': (key, other, count) => text('story.request.readOften', { key, other, count }),
  'read KEY and KEY again after MS': (key, other, ms) =>
    text('story.request.readTwice', { key, other, time: formatDuration(ms) }),
  'read-all NAME': (table) => text('story.request.readAll', { table }),
  'pause-client for MS MOMENT CALL COUNT?': (ms, moment, call, count = 1) =>
    text('story.request.clientPauses', { ms, place: describePausePoint(moment, call, count) }),
  'suspend-client for MS MOMENT CALL COUNT?': (ms, moment, call, count = 1) =>
    text('story.request.clientSleeps', { ms, place: describePausePoint(moment, call, count) }),
  'eager-client': () => text('story.request.eager'),
} satisfies Partial<SentenceBuilders>

function changeSentences(leaders: LeadersAtAction) {
  return {
    'add-store': () => text('story.change.addStore'),
    'remove-store NODE': (name) => text('story.change.removeStore', { node: describeNode(name, leaders, 'first') }),
    'snapshot NODE': (name) => text('story.change.snapshot', { node: describeNode(name, leaders, 'first') }),
    'transfer KEY to NODE': (key, name) => text('story.change.transferTo', { key, node: describeNode(name, leaders) }),
    'transfer KEY': (key) => text('story.change.transfer', { key }),
    'split KEY': (key) => text('story.change.split', { key }),
    'merge KEY': (key) => text('story.change.merge', { key }),
    merge: () => text('story.change.mergeAny'),
    'move KEY to NODE': (key, name) => text('story.change.move', { key, node: describeNode(name, leaders) }),
    'cancel-changes': () => text('story.change.cancel'),
    schedulers: () => text('story.change.schedulers'),
  } satisfies Partial<SentenceBuilders>
}

function faultSentences(leaders: LeadersAtAction) {
  const subject = (name: string) => ({ node: describeNode(name, leaders, 'first') })
  const object = (name: string) => ({ node: describeNode(name, leaders) })
  const peer = (name: string) => ({ peer: describeNode(name, leaders) })
  const time = (ms: number) => ({ time: formatDuration(ms) })
  return {
    'kill NODE': (name) => text('story.fault.kill', subject(name)),
    'power-loss NODE': (name) => text('story.fault.powerLoss', subject(name)),
    'power-loss NODE keeps SURVIVAL': (name, word) => {
      const survival = word as Survival
      return text(survival === 'random' ? 'story.fault.powerLoss' : `story.keeps.${survival}`, subject(name))
    },
    'power-loss NODE in COUNT writes': (name, count) => text('story.fault.powerLossIn', { ...subject(name), count }),
    'lose-disk NODE': (name) => text('story.fault.loseDisk', subject(name)),
    'damage-log NODE': (name) => text('story.fault.damageLog', subject(name)),
    'back-up NODE': (name) => text('story.fault.backUp', subject(name)),
    'restore NODE': (name) => text('story.fault.restore', subject(name)),
    'other-cluster NODE': (name) => text('story.fault.otherCluster', subject(name)),
    'start NODE': (name) => text('story.fault.start', subject(name)),
    'stop NODE': (name) => text('story.fault.stop', subject(name)),
    'pause NODE': (name) => text('story.fault.pause', subject(name)),
    'pause NODE after MESSAGE for MS': (name, kind, ms) =>
      text('story.fault.pauseAfter', {
        ...subject(name),
        ...time(ms),
        sends: text(`story.sends.${kind as MessageKind}`),
      }),
    'suspend NODE': (name) => text('story.fault.suspend', object(name)),
    'resume NODE': (name) => text('story.fault.resume', subject(name)),
    'disconnect NODE': (name) => text('story.fault.isolate', subject(name)),
    'disconnect NODE from NODE': (name, other) => text('story.fault.disconnect', { ...subject(name), ...peer(other) }),
    'disconnect NODE to NODE': (name, peerName) => text('story.fault.oneWay', { ...subject(name), ...peer(peerName) }),
    'delay NODE to NODE MS': (name, peerName, ms) =>
      text('story.fault.delay', { ...object(name), ...peer(peerName), ...time(ms) }),
    'message NODE to NODE of REGION FATE': (name, peerName, region, fate) =>
      text(`story.fate.${fate as keyof typeof messageFates}`, { ...object(name), ...peer(peerName), region }),
    reconnect: () => text('story.fault.reconnect'),
    'network SETTING SETTING? SETTING? SETTING?': (...options) => {
      const settings = options.filter((word) => word !== undefined)
      const clauses = describeNetworkChanges(changeSettings(unknownNetwork, settings), unknownNetwork)
      if (clauses.length === 0) return text('story.fault.soundNetwork')
      return text('story.fault.network', { settings: commaList(clauses) })
    },
    'disk NODE slow MS': (name, ms) => text('story.fault.slowDisk', { ...object(name), ...time(ms) }),
    'disk NODE fail COUNT': (name, count) => text('story.fault.failingDisk', { ...object(name), count }),
    'disk NODE hang': (name) => text('story.fault.hangingDisk', object(name)),
    'disk NODE sound': (name) => text('story.fault.soundDisk', object(name)),
    'slow-apply NODE MS': (name, ms) =>
      ms === 0
        ? text('story.fault.soundApply', subject(name))
        : text('story.fault.slowApply', { ...subject(name), ...time(ms) }),
    'slow-reads NODE MS': (name, ms) =>
      ms === 0
        ? text('story.fault.soundReads', subject(name))
        : text('story.fault.slowReads', { ...subject(name), ...time(ms) }),
    'clock NODE RATE': (name, rate) => {
      if (rate === 1) return text('story.fault.soundClock', object(name))
      const percent = formatRounded(100 * Math.abs(rate - 1))
      return text(rate > 1 ? 'story.fault.fastClock' : 'story.fault.slowClock', { ...object(name), percent })
    },
    'clock NODE ahead MS': (name, ms) => text('story.fault.clockAhead', { ...object(name), ...time(ms) }),
    'reseed WORD': () => text('story.fault.reseed'),
    'final-accident ACCIDENT': (accident) => text('story.fault.finalAccident', { accident }),
    'keep-faults': () => text('story.fault.keepFaults'),
    finish: () => text('story.fault.finish'),
  } satisfies Partial<SentenceBuilders>
}

function describePausePoint(moment: string, call: string, count: number): Text {
  return text(`story.request.stopMoment.${moment as PauseMoment}`, { call, number: count })
}
