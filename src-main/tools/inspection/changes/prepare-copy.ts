// The rows that a split or merge brought into a region are not in its log, so a new replica can only get them from a
// snapshot. DingoDB fails at that in two cases, and its job succeeds nevertheless:
// - A leader whose log begins at index 1 sends that log instead.
// - A new replica ignores the snapshot of a leader that has applied no command (store_state_machine.cc, on_snapshot_load).
// The age of a snapshot does not matter, because the leader reads the rows when it sends them.

import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { storeIdsOf, type Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { text } from '#locales/tools/text'
import { DebugType } from '#proto/dingodb/debug_pb'
import { describeUncounted, type ReplicaCounts } from '../comparison/count-replicas'
import { ignoreCallFailure } from '../coverage'
import { contactStore } from '../nodes/store-identity'

/** braft compacts a log only up to its previous snapshot, so it can take two, and a store answers before it has saved one. */
const MAX_SNAPSHOTS = 5
const SNAPSHOT_PAUSE_MS = 1_000

/** Whether a split or merge has changed the region's range. */
export const mayHaveInheritedRows = (region: Region): boolean => region.epoch.version > 1

/**
 * Makes sure that DingoDB would give a new replica all rows. If necessary, it has the stores compact the region's log,
 * which changes no row. It prepares each running replica, because any may lead by the time of the copy.
 *
 * @throws SandboxError CLIENT_UNSAFE_MOVE; the errors of the client
 */
export async function prepareCopy(
  client: ClusterClient,
  region: Region,
  result: ReplicaCounts,
  runningStores: readonly Store[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const regionId = region.id
  const isEmpty = describeUncounted(result).length === 0 && result.counts.every(({ versions }) => versions === 0)
  if (!mayHaveInheritedRows(region) || isEmpty) return
  const stores = runningStores.filter(({ id }) => storeIdsOf(region).includes(id))
  try {
    await Promise.all(stores.map((store) => prepareReplica(client, store, regionId, signal)))
  } catch (thrown) {
    ignoreCallFailure(thrown)
    const { code, fullText } = SandboxError.from(thrown)
    if (code === 'CLIENT_UNSAFE_MOVE' || code === 'CLIENT_READ_ONLY') throw thrown
    const reason = text('requestErrors.lastError', { reason: fullText })
    throw new SandboxError('CLIENT_UNSAFE_MOVE', [text('regionErrors.copyNotChecked', { region: regionId }), reason], {
      advice: text('advice.soon'),
      details: { regionId },
      cause: thrown,
    })
  }
}

async function prepareReplica(client: ClusterClient, store: Store, region: number, signal: AbortSignal | undefined) {
  const node = await contactStore(client, store, { signal })
  const details = { regionId: region, storeId: store.id }
  // Unlike the index in the Raft status, this one does not move with elections.
  const { raftMeta } = await node.debug(DebugType.STORE_RAFT_META, [region], { signal })
  if ((raftMeta?.raftMetas[0]?.appliedIndex ?? 0n) === 0n) {
    throw new SandboxError('CLIENT_UNSAFE_MOVE', text('regionErrors.neverWritten', { region }), {
      advice: text('advice.writeBeforeMove'),
      details,
    })
  }
  const isCompacted = async () => ((await node.raftStatus([region], { signal }))[0]?.raftStatus?.firstIndex ?? 0n) > 1n
  for (let snapshots = 0; !(await isCompacted()); snapshots++) {
    if (snapshots === MAX_SNAPSHOTS) {
      throw new SandboxError(
        'CLIENT_UNSAFE_MOVE',
        text('regionErrors.incompleteCopy', { region, store: text.node(store.id) }),
        {
          advice: text('advice.moveAfterSnapshot'),
          details,
        },
      )
    }
    await node.saveSnapshot(region, { signal })
    await client.clock.sleep(SNAPSHOT_PAUSE_MS, signal)
  }
}
