import { noBytes } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { AdviceStep } from '#database/client/common/advice-steps'
import type { NodeId } from '#database/raft/core/model/node-id'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { cancelJob } from '#tools/operations/cancel-job'
import { planMove } from '#tools/operations/change-region'
import { endTransaction, planEndTransaction } from '#tools/operations/end-transaction'
import type { RunParts } from '../run-parts'
import { timeLimitsOf } from '../time-limits'

/** Returns the ids of the nodes that a step names. A node that the cluster does not have gets the id 0. */
export function advisedNodeIds({ cluster }: RunParts, step: AdviceStep): readonly NodeId[] {
  const find = (node: number | string) =>
    cluster.host.nodes().find(({ nodeId, serverAddress }) => node === nodeId || node === serverAddress)
  return 'nodes' in step ? step.nodes.map((node) => find(node)?.nodeId ?? 0) : []
}

/** Performs the steps of advice as a user would, and gives the cluster some time to recover. */
export async function performSteps(parts: RunParts, steps: readonly AdviceStep[]): Promise<void> {
  const { client } = parts.workload.clients.create('doctor')
  const pause = () => client.clock.sleep(timeLimitsOf(parts.nodeSettings).progressMs / 3)
  try {
    for (const step of new Map(steps.map((each) => [JSON.stringify(each), each])).values()) {
      const work = performStep(parts, client, step).catch((thrown: unknown) => {
        // Another fault can make a step fail. Its problem then stays, and `doctor` reports it again.
        if (!SandboxError.is(thrown) || thrown.code === 'INTERNAL') throw thrown
      })
      // A starting node can wait for one that a later step starts.
      await Promise.race([work, pause()])
    }
    await pause()
  } finally {
    await client.close()
  }
}

async function performStep(parts: RunParts, client: ClusterClient, step: AdviceStep): Promise<unknown> {
  const { host } = parts.cluster
  const nodeIds = advisedNodeIds(parts, step)
  const reader = new ClusterReader({ kind: 'local', client })
  switch (step.action) {
    case 'start-node':
    case 'restart-node':
    case 'repair-disk':
      // A store with a damaged log starts only if it reaches the others. `doctor` cannot see the links of a stopped store.
      await performStep(parts, client, {
        action: 'repair-network',
        nodes: nodeIds.filter((id) => parts.runner.damagedLogs.has(id)),
      })
      // This also repairs a disk that keeps the node from starting, which the user would find in its log.
      return Promise.all(
        nodeIds.map((id) =>
          parts.runner.repair(new Set(host.nodes().flatMap(({ nodeId }) => (nodeId === id ? [] : nodeId)))),
        ),
      )
    case 'repair-network': {
      const links = host.faults.cutLinks.filter(({ from, to }) => nodeIds.includes(from) || nodeIds.includes(to))
      return Promise.all(links.map(({ from, to }) => host.faults.reconnectLink(from, to, 'one-way')))
    }
    case 'add-replica':
    case 'remove-replica': {
      const change = step.action === 'add-replica' ? { to: step.storeId } : { from: step.storeId }
      return (await planMove(reader, { regionId: step.regionId, ...change })).run()
    }
    case 'add-store':
      return host.addStore()
    case 'remove-store':
      return host.removeStore(step.storeId)
    case 'resolve-lock': {
      const key = hexToBytes(step.keyHex) ?? noBytes
      return endTransaction(reader, key, (await planEndTransaction(reader, key)).startTs)
    }
    case 'cancel-job':
      return cancelJob(client, step.jobId, {})
    // A run only waits for these. If their problem does not end by itself, the check fails.
    case 'wait':
    case 'rebuild-index':
    case 'delete-old-files':
    case 'restore-backup':
    case 'give-address':
    case 'drop-region':
    case 'allow-writes':
    case 'start-gc':
      return undefined
  }
}
