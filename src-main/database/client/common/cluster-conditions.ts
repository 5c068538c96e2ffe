import { groupBy } from '#base/collections'
import type { NodeFaultKind } from '#database/model/node-fault'
import { NodeNames } from '#database/model/node-names'
import type { SwitchName } from '#database/model/switches'
import { text } from '#locales/database/text'
import type { Sentences, Text } from '#locales/text'
import { commandOf, stepsFor, type AdviceStep, type CommandStep, type ManualAction } from './advice-steps'
import { describeOutage, type CoordinatorOutage } from './coordinator-outage'
import { describeDifferingRows, type RowsDifferCondition } from './differing-rows'
import { describeStuckJob, type StuckJobCondition } from './stuck-job'

/** A store that makes the cluster read-only, such as for lack of disk space or memory. */
export interface ResourceShortage {
  readonly storeId: number
  /** The reason in the store's own words. */
  readonly reason: string
}

/** The nodes that report the same kind of fault about themselves. */
export interface NodeFaultCondition {
  readonly kind: NodeFaultKind
  /** The affected nodes, each with its own error message as `reason`. A coordinator has no `storeId`. */
  readonly nodes: ReadonlyArray<{
    readonly storeId: number | undefined
    readonly address: string
    readonly reason: string
  }>
}

/** A backup or restore of DingoDB's tool. While it runs, garbage collection and all automatic work are off. */
export interface RunningBackup {
  readonly kind: 'backup' | 'restore'
  readonly name: string
}

/** The running backup, if there is one. The state is `none` only if all coordinators have said so. */
export type BackupState = RunningBackup | 'none' | 'unknown'

/** Automatic work that is switched off on at least one node. */
export interface SwitchedOff {
  readonly name: SwitchName
  /** The first three affected nodes, as ids of stores or addresses of coordinators. */
  readonly nodes: readonly string[]
  /** The total number of affected nodes. */
  readonly count: number
}

/** A finding about the folders of stopped nodes. It has its own sentences, because they name files and keys. */
export interface FolderCondition extends Omit<ConditionDescription, 'steps'> {
  readonly kind: 'files-damaged' | 'rows-not-in-folders' | 'only-folders'
  /** One sentence for each damaged place or missing range of keys. */
  readonly lines: readonly Text[]
  readonly regionIds: readonly number[]
  /** The tables and indexes that lack rows, and 0 for rows outside of any. */
  readonly tableIds?: readonly number[]
  /** Whether writes to unknown keys are lost. */
  readonly affectsAllRows?: boolean
}

/** A cluster-wide problem that leaves nodes and regions looking healthy. Times are wall times in ms. */
export type ClusterCondition =
  | NodeFaultCondition
  | CoordinatorOutage
  | StuckJobCondition
  | RowsDifferCondition
  | FolderCondition
  /** `reason` is that of the coordinators. */
  | { readonly kind: 'read-only'; readonly shortages: readonly ResourceShortage[]; readonly reason: string }
  | { readonly kind: 'forced-read-only'; readonly reason: string }
  /** `lastMs` is undefined if they have no leader. */
  | { readonly kind: 'timestamps-stalled'; readonly lastMs: number | undefined }
  | { readonly kind: 'timestamps-ahead'; readonly minutes: number }
  | { readonly kind: 'gc-stopped'; readonly backup?: BackupState }
  | { readonly kind: 'switched-off'; readonly switches: readonly SwitchedOff[]; readonly backup?: BackupState }
  | { readonly kind: 'safe-point-stuck'; readonly safePointMs: number }

/** The severity of each kind of condition. `error` means that requests fail. */
export const conditionSeverity: Readonly<Record<ClusterCondition['kind'], 'error' | 'warning'>> = {
  'files-damaged': 'error',
  'rows-not-in-folders': 'warning',
  'only-folders': 'warning',
  'coordinator-outage': 'error',
  'node-damaged': 'error',
  'node-failed': 'error',
  'node-disk-hangs': 'error',
  'node-cut-off': 'error',
  'node-disk-slow': 'warning',
  'node-links-slow': 'warning',
  'node-refuses-version': 'error',
  'node-refuses-cluster': 'warning',
  'node-outdated': 'error',
  'node-was-outdated': 'warning',
  'node-diverged': 'error',
  'node-errors': 'warning',
  'node-internal-error': 'warning',
  'node-restored': 'warning',
  'node-lost-writes': 'error',
  'node-engine-failed': 'error',
  'rows-differ': 'error',
  'node-recovered': 'warning',
  'node-unchecked': 'warning',
  'read-only': 'error',
  'forced-read-only': 'error',
  'timestamps-stalled': 'error',
  'timestamps-ahead': 'warning',
  'job-stuck': 'warning',
  'gc-stopped': 'warning',
  'switched-off': 'warning',
  'safe-point-stuck': 'warning',
}

/** The actions that end each fault of a node. The list is empty if the user must decide what to do. */
const faultActions: Readonly<Record<NodeFaultKind, readonly ManualAction[]>> = {
  'node-damaged': ['repair-disk'],
  'node-failed': ['restart-node'],
  'node-disk-hangs': ['repair-disk'],
  'node-cut-off': ['repair-network'],
  'node-disk-slow': ['repair-disk'],
  'node-links-slow': ['repair-network'],
  'node-refuses-version': [],
  'node-errors': [],
  'node-internal-error': [],
  'node-refuses-cluster': [],
  'node-diverged': [],
  'node-outdated': [],
  'node-was-outdated': ['delete-old-files'],
  'node-restored': ['delete-old-files'],
  'node-lost-writes': [],
  'node-engine-failed': [],
  'node-recovered': ['delete-old-files'],
  'node-unchecked': ['restart-node'],
}

export interface ConditionDescription {
  /** A headline that names the cause. */
  readonly title: Text
  readonly effect: Sentences
  readonly advice: Sentences
  /** The advice as data, unless the user must investigate. */
  readonly steps?: readonly AdviceStep[]
}

/** Formats values in the reader's language. */
export interface ConditionFormats {
  /** Formats a time with its date. */
  readonly time: (wallTimeMs: number) => string
  readonly list: (items: readonly string[]) => string
}

const MAX_NAMED_NODES = 3

/** Describes a condition, its effects, and what to do, for the Overview screen, `doctor` and `status`. */
export function describeClusterCondition(
  condition: ClusterCondition,
  formats: ConditionFormats,
  hasOwnNodes: boolean,
): ConditionDescription {
  const { time, list } = formats
  switch (condition.kind) {
    case 'node-damaged':
    case 'node-failed':
    case 'node-disk-hangs':
    case 'node-cut-off':
    case 'node-disk-slow':
    case 'node-links-slow':
    case 'node-refuses-version':
    case 'node-refuses-cluster':
    case 'node-outdated':
    case 'node-was-outdated':
    case 'node-diverged':
    case 'node-errors':
    case 'node-internal-error':
    case 'node-restored':
    case 'node-lost-writes':
    case 'node-engine-failed':
    case 'node-recovered':
    case 'node-unchecked':
      return describeNodeFault(condition, list, new NodeNames(hasOwnNodes))
    case 'files-damaged':
    case 'rows-not-in-folders':
    case 'only-folders':
      return condition
    case 'coordinator-outage':
      return describeOutage(condition)
    case 'rows-differ':
      return describeDifferingRows(condition)
    case 'job-stuck':
      return describeStuckJob(condition)
    case 'read-only':
      return describeReadOnly(condition.shortages, condition.reason, list)
    case 'forced-read-only': {
      const { reason } = condition
      const step: CommandStep = { action: 'allow-writes' }
      return {
        title: text('conditions.forced.title'),
        effect: [...(reason ? [text('conditions.forced.reason', { reason })] : []), text('conditions.readOnly.effect')],
        ...(hasOwnNodes
          ? { advice: text('conditions.undoInClient', { method: 'ConfigCoordinator' }) }
          : { advice: text('conditions.forced.advice', { command: commandOf(step) }), steps: [step] }),
      }
    }
    case 'timestamps-stalled': {
      const { lastMs } = condition
      const lastTimestampNote = lastMs === undefined ? [] : [text('conditions.timestamps.last', { time: time(lastMs) })]
      return {
        title: text(lastMs === undefined ? 'conditions.timestamps.none' : 'conditions.timestamps.stalled'),
        effect: [...lastTimestampNote, text('conditions.timestamps.effect')],
        advice: text('conditions.timestamps.advice'),
      }
    }
    case 'timestamps-ahead':
      return {
        title: text('conditions.timestamps.ahead', { minutes: condition.minutes }),
        effect: [text('conditions.timestamps.aheadEffect')],
        advice: text('conditions.timestamps.aheadAdvice'),
      }
    case 'gc-stopped':
      return describeGcStopped(condition.backup ?? 'unknown', hasOwnNodes)
    case 'switched-off':
      return describeSwitchedOff(condition.switches, condition.backup ?? 'unknown', formats)
    case 'safe-point-stuck':
      return {
        title: text('conditions.gc.stuck'),
        effect: [text('conditions.gc.safePoint', { time: time(condition.safePointMs) }), text('conditions.gc.effect')],
        advice: text('conditions.gc.advance'),
      }
  }
}

function describeGcStopped(backup: BackupState, hasOwnNodes: boolean): ConditionDescription {
  const effect = text('conditions.gc.effect')
  if (typeof backup === 'object') {
    const title = text(`conditions.gc.during.${backup.kind}`, { name: backup.name })
    return { title, effect, advice: waitForBackupAdvice(backup) }
  }
  const title = text('conditions.gc.stopped')
  if (hasOwnNodes) return { title, effect, advice: text('conditions.undoInClient', { method: 'UpdateGCSafePoint' }) }
  const step: CommandStep = { action: 'start-gc' }
  const advice = text(backup === 'none' ? 'conditions.gc.startNow' : 'conditions.gc.start', {
    command: commandOf(step),
  })
  return { title, effect, advice, steps: [step] }
}

const waitForBackupAdvice = ({ kind, name }: RunningBackup): Text => text(`conditions.backup.wait.${kind}`, { name })

const isSplitOrMerge = ({ name }: SwitchedOff): boolean => name === 'split' || name === 'merge'

function describeSwitchedOff(
  switches: readonly SwitchedOff[],
  backup: BackupState,
  { list }: ConditionFormats,
): ConditionDescription {
  const names = switches.map(({ name }) => text(`conditions.switches.name.${name}`))
  const switchesByNodes = groupBy(switches, ({ nodes, count }) => [count, ...nodes].join())
  const nodeSentences = Array.from(switchesByNodes.values(), (group): Text => {
    const { nodes = [], count = 0 } = group[0] ?? {}
    const nodeList = count > nodes.length ? `${nodes.join(', ')} …` : list(nodes)
    const work = joinTexts(group.map(({ name }) => text(`conditions.switches.name.${name}`)))
    const id = group.length === 1 ? 'conditions.switches.offOn' : 'conditions.switches.severalOffOn'
    return { id, parameters: { work, nodes: nodeList, count } }
  })
  const effects = switches.map(({ name }) => text(`conditions.switches.effect.${name}`))
  const title: Text = { id: 'conditions.switches.title', parameters: { work: joinTexts(names), count: names.length } }
  const effect = [...effects, ...nodeSentences]
  if (typeof backup === 'object') return { title, effect, advice: waitForBackupAdvice(backup) }
  const advice = [text(`conditions.backup.${backup}`)]
  if (switches.some(isSplitOrMerge)) advice.push(text('conditions.switches.startSplits'))
  if (!switches.every(isSplitOrMerge)) advice.push(text('conditions.switches.startBalancing'))
  return { title, effect, advice }
}

/** Joins texts to a list such as "a, b and c", in the reader's language. */
function joinTexts([first, ...others]: readonly Text[]): Text | string {
  if (first === undefined || others.length === 0) return first ?? ''
  const rest = joinTexts(others)
  return text(others.length === 1 ? 'conditions.switches.and' : 'conditions.switches.comma', { first, rest })
}

/** A workspace has up to five coordinators and nine stores. */
const MAX_RESTORED_NODES = 14

function describeNodeFault(
  { kind, nodes }: NodeFaultCondition,
  list: ConditionFormats['list'],
  nodeNames: NodeNames,
): ConditionDescription {
  // Each restored node has its own old files, and may name other regions that have lost writes.
  const limit = kind === 'node-was-outdated' ? MAX_RESTORED_NODES : MAX_NAMED_NODES
  const listedNodes = nodes.slice(0, limit).map(({ storeId, address, reason }) => ({
    node: storeId === undefined ? `Coordinator ${address}` : nodeNames.subject(storeId),
    reason,
  }))
  const names = listedNodes.map(({ node }) => node)
  const nodeList = nodes.length > limit ? `${names.join(', ')} …` : list(names)
  const advisedNodes = nodes.map(({ storeId, address }) => storeId ?? address)
  // A saved cluster with hidden keys has no reasons.
  const reasons = listedNodes.filter(({ reason }) => reason !== '').map((each) => text('conditions.nodeReason', each))
  return {
    title: { id: `conditions.${kind}.title`, parameters: { nodes: nodeList, count: nodes.length } },
    effect: [text(`conditions.${kind}.effect`), ...reasons],
    advice: text(`conditions.${kind}.advice`),
    steps: faultActions[kind].flatMap((action) => stepsFor(action, advisedNodes)),
  }
}

function describeReadOnly(
  shortages: readonly ResourceShortage[],
  reason: string,
  list: ConditionFormats['list'],
): ConditionDescription {
  const resources = new Set(shortages.map(resourceOf))
  const [resource = 'other'] = resources.size === 1 ? resources : []
  const listedShortages = shortages.slice(0, MAX_NAMED_NODES)
  const ids = listedShortages.map(({ storeId }) => String(storeId))
  const stores = shortages.length > MAX_NAMED_NODES ? `${ids.join(', ')} …` : list(ids)
  const reasons = listedShortages.flatMap((shortage) =>
    shortage.reason ? text('conditions.reason', { store: text.node(shortage.storeId), reason: shortage.reason }) : [],
  )
  // The coordinators name the store that first made the cluster read-only, which may have recovered.
  if (reason !== '' && !shortages.some(({ storeId }) => reason.includes(`[store_id: ${storeId}]`)))
    reasons.push(text('conditions.readOnly.reason', { reason }))
  const adviceIds = { disk: 'freeDisk', memory: 'freeMemory', other: 'lookAtStores' } as const
  return {
    title:
      listedShortages.length === 0
        ? text('conditions.readOnly.unknown')
        : { id: `conditions.readOnly.${resource}`, parameters: { stores, count: shortages.length } },
    effect: [text('conditions.readOnly.effect'), ...reasons],
    advice: [text(`conditions.readOnly.${adviceIds[resource]}`), text('conditions.readOnly.resumes')],
    steps: stepsFor('repair-disk', resource === 'disk' ? shortages.map(({ storeId }) => storeId) : []),
  }
}

/** Recognises the scarce resource by the beginning of DingoDB's sentence (store_metrics_manager.cc). */
export const resourceOf = ({ reason }: ResourceShortage) =>
  reason.startsWith('Disk') ? 'disk' : reason.startsWith('Memory') ? 'memory' : 'other'
