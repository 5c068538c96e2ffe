import * as z from 'zod/mini'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { shortNodeName } from '#database/model/node-number'
import type { ClusterFaults, ClusterNode, NodeName } from './library-types'
import { expectNoNodes, readDelay, readNode, readOptions } from './read-options'

/** Returns the nodes of a real or a simulated cluster as the library shows them. */
export const nodesOf = (host: ClusterHost): readonly ClusterNode[] =>
  host.nodes().map(({ name, nodeId, role, state, serverAddress }) => ({
    name: shortNodeName(name),
    id: nodeId,
    role,
    state,
    address: serverAddress,
  }))

/** Returns the methods with which a user causes faults in a real or a simulated cluster. */
export function faultsOf(host: ClusterHost): ClusterFaults {
  const { faults } = host
  const onNode =
    (method: string, act: (nodeId: number) => Promise<void>) =>
    async (node: NodeName, ...others: unknown[]) => {
      expectNoNodes(method, others)
      await act(readNode(node))
    }
  return {
    kill: onNode('kill', (nodeId) => host.killNode(nodeId)),
    stop: onNode('stop', (nodeId) => host.stopNode(nodeId)),
    start: onNode('start', (nodeId) => host.startNode(nodeId)),
    restart: onNode('restart', (nodeId) => host.restartNode(nodeId)),
    pause: onNode('pause', (nodeId) => host.pauseNode(nodeId)),
    resume: onNode('resume', (nodeId) => host.resumeNode(nodeId)),
    async disconnect(node, other, options = {}) {
      const { oneWay = false } = readOptions(options, 'disconnect', { oneWay: z.boolean() })
      if (other === undefined && !oneWay) return host.isolateNode(readNode(node))
      return faults.disconnectLink(readNode(node), readNode(other ?? ''), oneWay ? 'one-way' : 'both')
    },
    delay: async (from, to, delayMs) =>
      faults.delayLink(readNode(from), readNode(to), readDelay('delay', delayMs), 'one-way'),
    async reconnect(...nodes) {
      expectNoNodes('reconnect', nodes)
      await faults.reconnectAll()
    },
    slowDisk: async (node, delayMs) => faults.slowDisk(readNode(node), readDelay('slowDisk', delayMs)),
    async repair(...nodes) {
      expectNoNodes('repair', nodes)
      await host.repairAll()
    },
  }
}
