import { equals, type MessageInitShape } from '@bufbuild/protobuf'
import { formatHostPort, isHostPort, type NodeLocation } from '#base/strings/host-port'
import { nodeOfMember } from '#database/model/member-id'
import type { Store } from '#database/model/store'
import { changesAddress, findDuplicateStore } from '#database/rpc/duplicate-node'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { messageOf, plainOf } from '#database/rpc/messages/plain'
import { replicaReportOf } from '#database/rpc/messages/replica-report'
import { storeMessage, storeOf } from '#database/rpc/messages/store'
import { text } from '#locales/database/text'
import { StoreSchema } from '#proto/dingodb/common_pb'
import {
  IdEpochType,
  type StoreHeartbeatRequest,
  type StoreHeartbeatResponseSchema,
} from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { RegionsOfStoreSchema } from '#proto/sandbox/replica_report_pb'
import type { MetaDraft } from '../meta/meta-state'
import { counterOf, regions, stores } from '../meta/meta-table'
import { applyRegionReport, mayLead } from '../model/apply-region-report'
import { advanceJobs } from '../model/job-progress'
import { skipIdsOfStore } from '../model/used-ids'
import { clusterStateOf, storeMapOf, type CoordinatorServiceContext } from '../service/service-context'

/** The keyring with which a store registers at its first heartbeat, as in DingoDB. */
const OPEN_KEYRING = 'TO_BE_CONTINUED'

/**
 * Processes a heartbeat. Only changes of the metadata go through Raft, so an idle store causes no log entries.
 *
 * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER, EILLEGAL_PARAMTETERS, ESTORE_NOT_FOUND, ESTORE_IN_USE, EKEYRING_ILLEGAL
 */
export async function handleStoreHeartbeat(
  service: CoordinatorServiceContext,
  request: StoreHeartbeatRequest,
): Promise<MessageInitShape<typeof StoreHeartbeatResponseSchema>> {
  const { leadership, control, context, reports, liveness, tracer } = service
  await leadership.ready()
  const store = requireSender(request.store)
  const registered = control.state.get(stores, store.id)
  if (registered !== undefined && changesAddress(registered, store.serverLocation)) {
    const duplicate = await findDuplicateStore(service.node.channels, registered, store.serverLocation)
    if (duplicate !== undefined) throw dingoError(Errno.ESTORE_IN_USE, duplicate.fullText)
  }
  await control.runIfNeeded((draft) => {
    registerStore(draft, context.wallTimeMs(), store, request.selfStoremapEpoch)
    if (request.sandbox !== undefined) skipIdsOfStore(draft, request.sandbox)
  })
  liveness.recordHeartbeat(store.id)
  const { storeMetrics } = request
  const isFirstHeartbeat = reports.storeMetricsOf(store.id) === undefined
  if (storeMetrics?.storeOwnMetrics !== undefined) reports.recordStoreMetrics(store.id, storeMetrics.storeOwnMetrics)
  const replicas = Object.values(storeMetrics?.regionMetricsMap ?? {}).map(replicaReportOf)
  const isPartial = storeMetrics?.isPartialRegionMetrics ?? true
  const listedRegionIds = storeMetrics?.sandbox && plainOf(storeMetrics.sandbox.regionIds)
  // Most heartbeats are partial and carry no regions. A full one without regions says that the store has none.
  if (replicas.length > 0 || !isPartial || listedRegionIds !== undefined) {
    reports.report(store.id, replicas, isPartial, (replica) => {
      const region = control.state.get(regions, replica.regionId)
      return region === undefined || mayLead(region, store.id, replica.region)
    })
    if (listedRegionIds !== undefined) reports.recordRegionIds(store.id, listedRegionIds)
    const allRegionIds = isPartial ? listedRegionIds : replicas.map(({ regionId }) => regionId)
    const plan = (draft: MetaDraft) => {
      applyRegionReport(draft, context, store.id, replicas, allRegionIds)
      advanceJobs(draft, context)
    }
    await tracer.jobs.applyReport(plan, store.id, replicas)
  }
  if (isFirstHeartbeat) service.waitingCalls.recheck()
  const unknown = (listedRegionIds ?? []).filter((regionId) => reports.replicaOn(store.id, regionId) === undefined)
  const epoch = counterOf(control.state, IdEpochType.EPOCH_STORE)
  return {
    storemapEpoch: epoch,
    storemap: storeMapOf(control.state, liveness, epoch),
    clusterState: clusterStateOf(control.state),
    ...(unknown.length > 0 && { sandbox: messageOf(RegionsOfStoreSchema, { regionIds: unknown }) }),
  }
}

function requireSender(sender: StoreHeartbeatRequest['store']): Store {
  const store = sender && storeOf(sender)
  if (store !== undefined && isNodeId(store.id) && hasAddress(store.serverLocation) && hasAddress(store.raftLocation))
    return store
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.invalidHeartbeat'))
}

/** A greater id would be mistaken for a later replica on another store. */
const isNodeId = (id: number): boolean => id > 0 && nodeOfMember(id) === id

const hasAddress = (location: NodeLocation): boolean => isHostPort(formatHostPort(location))

/**
 * Adds a new store, or updates its addresses and its state.
 * @param mapEpoch the epoch of the sender's store map, or 0 before its first heartbeat is answered
 */
function registerStore(draft: MetaDraft, wallTimeMs: number, sender: Store, mapEpoch: bigint): void {
  const knownStore = draft.get(stores, sender.id)
  // A late heartbeat must not bring back a removed store. But a store with a greater epoch than ours may register,
  // because that means the metadata was lost.
  if (knownStore === undefined && mapEpoch > 0n && mapEpoch <= counterOf(draft, IdEpochType.EPOCH_STORE)) {
    throw dingoError(
      Errno.ESTORE_NOT_FOUND,
      text('coordinatorRequests.storeRemoved', { storeId: text.node(sender.id) }),
    )
  }
  if (sender.keyring !== OPEN_KEYRING && knownStore === undefined) {
    const message = text('coordinatorRequests.noStore', { storeId: text.node(sender.id), openKeyring: OPEN_KEYRING })
    throw dingoError(Errno.ESTORE_NOT_FOUND, message)
  }
  if (sender.keyring !== OPEN_KEYRING && knownStore?.keyring !== sender.keyring) {
    throw dingoError(
      Errno.EKEYRING_ILLEGAL,
      text('coordinatorRequests.wrongKeyring', { storeId: text.node(sender.id) }),
    )
  }
  const store: Store = {
    ...sender,
    changeCount: knownStore?.changeCount ?? 0,
    state: 'STORE_NORMAL',
    inState: knownStore?.inState ?? 'STORE_IN',
    keyring: knownStore?.keyring ?? sender.keyring,
    createdAtMs: knownStore?.createdAtMs ?? wallTimeMs,
    lastSeenAtMs: 0,
  }
  if (knownStore !== undefined && equals(StoreSchema, storeMessage(store), storeMessage(knownStore))) return
  draft.put(stores, sender.id, { ...store, changeCount: store.changeCount + 1 })
}
