import type { SessionView } from '#app/session/session-view'
import { pushAll } from '#base/collections'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Entity } from '#renderer/services/entity'
import type { ClusterOverview } from '#tools/inspection/health/overview'
import type { RegionTile } from '#tools/inspection/regions/region-row'

/** An event that the page finds by comparing two states of the session, or two overviews. */
export interface SeenEvent {
  readonly what:
    | { readonly kind: 'phase'; readonly phase: SessionView['phase'] }
    | { readonly kind: 'warning'; readonly warning: SerializedSandboxError }
    | { readonly kind: 'coordinatorLeader' | 'noCoordinatorLeader' }
    | { readonly kind: 'storeSilent' | 'storeAnswers' | 'storeJoined' }
    | { readonly kind: 'regionLeader'; readonly storeId: number; readonly term: number | undefined }
    | { readonly kind: 'regionNoLeader' | 'regionCreated' | 'regionGone' | 'regionMoved' }
    | { readonly kind: 'manyRegions'; readonly count: number }
  /** The emphasis of the event: `alarm` if the user must act. */
  readonly tone: 'plain' | 'alarm'
  readonly entity: Entity | undefined
}

const createEvent = (
  what: SeenEvent['what'],
  entity: Entity | undefined = undefined,
  tone: SeenEvent['tone'] = 'plain',
): SeenEvent => ({ what, tone, entity })

/** The maximum number of region events from one comparison. More are summarized as a single event. */
const MAX_REGION_EVENTS = 24

const clusterKeyOf = ({ remote, workspace, clusterId }: SessionView) =>
  remote === undefined ? (workspace?.directory ?? clusterId) : `${remote.connectionId} ${remote.savedAtMs ?? ''}`

/** Whether a cluster was opened between two states of the session. */
export function isNewCluster(before: SessionView, after: SessionView): boolean {
  // A starting cluster is the same one, although its folder is not known at first.
  if (before.phase === 'starting') return false
  if (after.phase !== 'running') return after.phase === 'starting'
  return before.phase !== 'running' || clusterKeyOf(before) !== clusterKeyOf(after)
}

/** Returns the phase change and the new warnings between two states of the session. */
export function sessionEvents(before: SessionView | undefined, after: SessionView): readonly SeenEvent[] {
  const events: SeenEvent[] = []
  if (before === undefined) return events
  const isOtherCluster = isNewCluster(before, after)
  // This program neither starts nor stops a remote cluster.
  if (before.phase !== after.phase && (after.remote ?? before.remote) === undefined) {
    const hasFailed = after.phase === 'closed' && after.error !== undefined
    events.push(createEvent({ kind: 'phase', phase: after.phase }, undefined, hasFailed ? 'alarm' : 'plain'))
  }
  const lastWarningAtMs = before.warnings.at(-1)?.atMs ?? -1
  for (const { atMs, warning } of isOtherCluster ? [] : after.warnings) {
    if (atMs > lastWarningAtMs) events.push(createEvent({ kind: 'warning', warning }))
  }
  return events
}

/** Returns the changes of a remote or simulated cluster, whose nodes report no events to this program. */
export function overviewEvents(before: ClusterOverview, after: ClusterOverview): readonly SeenEvent[] {
  return [...coordinatorEvents(before, after), ...storeEvents(before, after), ...regionEvents(before, after)]
}

function coordinatorEvents(before: ClusterOverview, after: ClusterOverview): readonly SeenEvent[] {
  const leaderOf = ({ coordinators }: ClusterOverview) => coordinators.find(({ isLeader }) => isLeader)?.nodeId
  const previousLeaderId = leaderOf(before)
  const leaderId = leaderOf(after)
  if (leaderId === previousLeaderId) return []
  if (leaderId === undefined) return [createEvent({ kind: 'noCoordinatorLeader' }, undefined, 'alarm')]
  return [createEvent({ kind: 'coordinatorLeader' }, { kind: 'coordinator', nodeId: leaderId })]
}

/** Returns an event for each store that has joined, has stopped responding, or responds again. */
export function storeEvents(before: ClusterOverview, after: ClusterOverview): readonly SeenEvent[] {
  const answeredByStore = new Map(before.stores.map(({ storeId, answers }) => [storeId, answers]))
  return after.stores.flatMap(({ storeId, answers }) => {
    const entity: Entity = { kind: 'store', storeId }
    const answeredBefore = answeredByStore.get(storeId)
    if (answeredBefore === undefined) return [createEvent({ kind: 'storeJoined' }, entity)]
    if (answeredBefore === answers) return []
    return [createEvent({ kind: answers ? 'storeAnswers' : 'storeSilent' }, entity, answers ? 'plain' : 'alarm')]
  })
}

function regionEvents(before: ClusterOverview, after: ClusterOverview): readonly SeenEvent[] {
  const tilesBefore = new Map(before.tiles.map((tile) => [tile.regionId, tile]))
  const events: SeenEvent[] = []
  for (const tile of after.tiles) {
    pushAll(events, tileEvents(tilesBefore.get(tile.regionId), tile))
    tilesBefore.delete(tile.regionId)
  }
  for (const { regionId } of tilesBefore.values())
    events.push(createEvent({ kind: 'regionGone' }, { kind: 'region', regionId }))
  return events.length > MAX_REGION_EVENTS ? [createEvent({ kind: 'manyRegions', count: events.length })] : events
}

function tileEvents(before: RegionTile | undefined, after: RegionTile): readonly SeenEvent[] {
  const entity: Entity = { kind: 'region', regionId: after.regionId }
  if (before === undefined) return [createEvent({ kind: 'regionCreated' }, entity)]
  if (before.leaderStoreId !== after.leaderStoreId) {
    if (after.leaderStoreId === undefined) return [createEvent({ kind: 'regionNoLeader' }, entity, 'alarm')]
    return [createEvent({ kind: 'regionLeader', storeId: after.leaderStoreId, term: after.term }, entity)]
  }
  return String(before.storeIds) === String(after.storeIds) ? [] : [createEvent({ kind: 'regionMoved' }, entity)]
}
