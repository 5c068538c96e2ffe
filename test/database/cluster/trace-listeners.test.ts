import { expect, it, onTestFinished } from 'vitest'
import { onListenerError } from '#base/emitter'
import type { ClusterNode } from '#database/cluster/cluster-node'
import { TraceListeners } from '#database/cluster/trace-listeners'
import type { NodeId } from '#database/raft/core/model/node-id'

it('logs the errors of a listener, and keeps them from the nodes and the other listeners', () => {
  const nodeId: NodeId = 1
  const node = { isUp: false, info: { name: 'store-1' } }
  const listeners = new TraceListeners(new Map([[nodeId, node as unknown as ClusterNode]]))
  const logged = [] as unknown[]
  const heard = [] as string[]
  onTestFinished(onListenerError((thrown) => logged.push(thrown)))
  const fail = () => {
    throw new Error('defect')
  }
  const hear = (name: string) => () => void heard.push(name)
  listeners.add({ attach: fail, setHasPauses: fail, detach: fail })
  listeners.add({ attach: hear('attach'), setHasPauses: hear('setHasPauses'), detach: hear('detach') })
  node.isUp = true
  listeners.onNodeChanged(nodeId)
  listeners.setHasPauses(nodeId, true)
  node.isUp = false
  listeners.onNodeChanged(nodeId)
  expect(heard).toEqual(['attach', 'setHasPauses', 'detach'])
  expect(logged).toHaveLength(3)
})
