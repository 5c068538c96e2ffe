import { pushAll } from '../../../src-main/shared/collections'
import type { ClusterOverview } from '../../../src-main/inspection/overview'
import type { RegionTile } from '../../../src-main/inspection/region-row'
import type { ClusterNodeState } from '../../../src-main/cluster/cluster-events'
import type { SessionView } from '../../../src-main/session/session-view'
import type { Entity } from '../../services/entity'

export interface PanelEvent {
  readonly what:
    | { readonly kind: 'phase'; readonly phase: SessionView['phase'] }
    | { readonly kind: 'node'; readonly name: string; readonly state: ClusterNodeState }
    | { readonly kind: 'linkCut' | 'linkHealed' | 'linkPrompt'; readonly from: number; readonly to: number }
    | { readonly kind: 'linkDelayed'; readonly from: number; readonly to: number; readonly delayMs: number }
    | { readonly kind: 'diskSlowed'; readonly delayMs: number }
    | { readonly kind: 'diskRepaired' }
    | { readonly kind: 'warning'; readonly message: string }
    | { readonly kind: 'coordinatorLeader' | 'noCoordinatorLeader' }
    | { readonly kind: 'storeSilent' | 'storeAnswers' | 'storeJoined' }
    | { readonly kind: 'regionLeader'; readonly storeId: number; readonly term: number | undefined }
    | { readonly kind: 'regionNoLeader' | 'regionCreated' | 'regionGone' | 'regionMoved' }
    | { readonly kind: 'manyRegions'; readonly count: number }
  /** `person`: caused by the user. `alarm`: the user must act. */
  readonly tone: 'plain' | 'person' | 'alarm'
  readonly entity: Entity | undefined
}

const event = (
  what: PanelEvent['what'],
  entity: Entity | undefined = undefined,
  tone: PanelEvent['tone'] = 'plain',
): PanelEvent => ({ what, tone, entity })

/** More region changes become a single event. */
const MAX_REGION_EVENTS = 24

/** The states that a node enters because the user asked for it. */
export const STATES_BY_PERSON: readonly ClusterNodeState[] = ['stopped', 'killed', 'paused', 'stopping']

const clusterOf = ({ remote, workspace }: SessionView) =>
  remote === undefined ? workspace?.directory : `${remote.connectionId} ${remote.savedAtMs ?? ''}`

/** Whether a cluster was opened between the two. */
export function isNewCluster(before: SessionView, now: SessionView): boolean {
  // Its folder is not known at first.
  if (before.phase === 'starting') return false
  if (now.phase !== 'running') return now.phase === 'starting'
  return before.phase !== 'running' || clusterOf(before) !== clusterOf(now)
}

export function sessionEvents(before: SessionView | undefined, now: SessionView): readonly PanelEvent[] {
  const events: PanelEvent[] = []
  if (before === undefined) return events
  const isOtherCluster = isNewCluster(before, now)
  // This program neither starts nor stops a remote cluster.
  if (before.phase !== now.phase && (now.remote ?? before.remote) === undefined) {
    const failed = now.phase === 'closed' && now.error !== undefined
    events.push(event({ kind: 'phase', phase: now.phase }, undefined, failed ? 'alarm' : 'plain'))
  }
  const statesBefore = new Map(isOtherCluster ? [] : before.nodes.map(({ nodeId, state }) => [nodeId, state]))
  for (const { nodeId, role, name, state } of now.nodes) {
    const stateBefore = statesBefore.get(nodeId)
    if (stateBefore === undefined || stateBefore === state) continue
    const entity: Entity = role === 'store' ? { kind: 'store', storeId: nodeId } : { kind: 'coordinator', nodeId }
    const isWanted = now.phase === 'running' && STATES_BY_PERSON.includes(state)
    events.push(
      event({ kind: 'node', name, state }, entity, state === 'failed' ? 'alarm' : isWanted ? 'person' : 'plain'),
    )
  }
  pushAll(events, linkEvents(isOtherCluster ? undefined : before, now))
  pushAll(events, diskEvents(isOtherCluster ? [] : before.slowDisks, now.slowDisks))
  const lastWarning = before.warnings.at(-1)?.atMs ?? -1
  for (const { atMs, warning } of isOtherCluster ? [] : now.warnings) {
    if (atMs > lastWarning) events.push(event({ kind: 'warning', message: warning.message }))
  }
  return events
}

/** @param before undefined if it was another cluster */
function linkEvents(before: SessionView | undefined, now: SessionView): readonly PanelEvent[] {
  const events: PanelEvent[] = []
  const linkWord = ({ from, to }: { readonly from: number; readonly to: number }) => `${from}-${to}`
  const cutBefore = new Set(before?.cutLinks.map(linkWord))
  const cutNow = new Set(now.cutLinks.map(linkWord))
  for (const link of now.cutLinks) {
    if (!cutBefore.has(linkWord(link))) events.push(event({ kind: 'linkCut', ...link }, undefined, 'person'))
  }
  for (const link of before?.cutLinks ?? []) {
    if (!cutNow.has(linkWord(link))) events.push(event({ kind: 'linkHealed', ...link }, undefined, 'person'))
  }
  const delaysBefore = new Map(before?.delayedLinks.map((link) => [linkWord(link), link.delayMs]))
  for (const link of now.delayedLinks) {
    if (delaysBefore.get(linkWord(link)) !== link.delayMs) {
      events.push(event({ kind: 'linkDelayed', ...link }, undefined, 'person'))
    }
  }
  const delayedNow = new Set(now.delayedLinks.map(linkWord))
  for (const { from, to } of before?.delayedLinks ?? []) {
    if (!delayedNow.has(linkWord({ from, to })))
      events.push(event({ kind: 'linkPrompt', from, to }, undefined, 'person'))
  }
  return events
}

function diskEvents(before: SessionView['slowDisks'], now: SessionView['slowDisks']): readonly PanelEvent[] {
  const delayOf = (disks: SessionView['slowDisks'], id: number) =>
    disks.find(({ nodeId }) => nodeId === id)?.delayMs ?? 0
  return [...new Set([...before, ...now].map(({ nodeId }) => nodeId))].flatMap((nodeId) => {
    const delayMs = delayOf(now, nodeId)
    if (delayMs === delayOf(before, nodeId)) return []
    const what = delayMs === 0 ? ({ kind: 'diskRepaired' } as const) : ({ kind: 'diskSlowed', delayMs } as const)
    return [event(what, { kind: 'store', storeId: nodeId }, 'person')]
  })
}

/** @param isDown whether the user stopped a node, so that its silence is no problem */
export function overviewEvents(
  before: ClusterOverview,
  now: ClusterOverview,
  isDown: (nodeId: number) => boolean,
): readonly PanelEvent[] {
  return [...coordinatorEvents(before, now), ...storeEvents(before, now, isDown), ...regionEvents(before, now)]
}

function coordinatorEvents(before: ClusterOverview, now: ClusterOverview): readonly PanelEvent[] {
  const leaderOf = ({ coordinators }: ClusterOverview) => coordinators.find(({ isLeader }) => isLeader)?.nodeId
  const [leaderBefore, leader] = [leaderOf(before), leaderOf(now)]
  if (leader === leaderBefore) return []
  if (leader === undefined) return [event({ kind: 'noCoordinatorLeader' }, undefined, 'alarm')]
  return [event({ kind: 'coordinatorLeader' }, { kind: 'coordinator', nodeId: leader })]
}

function storeEvents(
  before: ClusterOverview,
  now: ClusterOverview,
  isDown: (nodeId: number) => boolean,
): readonly PanelEvent[] {
  const answered = new Map(before.stores.map(({ storeId, answers }) => [storeId, answers]))
  return now.stores.flatMap(({ storeId, answers }) => {
    const entity: Entity = { kind: 'store', storeId }
    const answeredBefore = answered.get(storeId)
    if (answeredBefore === undefined) return [event({ kind: 'storeJoined' }, entity)]
    if (answeredBefore === answers) return []
    return [
      event({ kind: answers ? 'storeAnswers' : 'storeSilent' }, entity, answers || isDown(storeId) ? 'plain' : 'alarm'),
    ]
  })
}

function regionEvents(before: ClusterOverview, now: ClusterOverview): readonly PanelEvent[] {
  const tilesBefore = new Map(before.tiles.map((tile) => [tile.regionId, tile]))
  const events: PanelEvent[] = []
  for (const tile of now.tiles) {
    pushAll(events, tileEvents(tilesBefore.get(tile.regionId), tile))
    tilesBefore.delete(tile.regionId)
  }
  for (const { regionId } of tilesBefore.values())
    events.push(event({ kind: 'regionGone' }, { kind: 'region', regionId }))
  return events.length > MAX_REGION_EVENTS ? [event({ kind: 'manyRegions', count: events.length })] : events
}

function tileEvents(before: RegionTile | undefined, now: RegionTile): readonly PanelEvent[] {
  const entity: Entity = { kind: 'region', regionId: now.regionId }
  if (before === undefined) return [event({ kind: 'regionCreated' }, entity)]
  if (before.leaderStoreId !== now.leaderStoreId) {
    if (now.leaderStoreId === undefined) return [event({ kind: 'regionNoLeader' }, entity, 'alarm')]
    return [event({ kind: 'regionLeader', storeId: now.leaderStoreId, term: now.term }, entity)]
  }
  return String(before.storeIds) === String(now.storeIds) ? [] : [event({ kind: 'regionMoved' }, entity)]
}
