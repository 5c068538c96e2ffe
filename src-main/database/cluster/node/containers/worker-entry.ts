import { parentPort } from 'node:worker_threads'
import { SandboxError } from '#base/errors/sandbox-error'
import { hostEnv } from '#database/cluster/host-env'
import { text } from '#locales/database/text'
import { createRealNode } from '../real-node'
import { NodeMessageHandler } from './node-message-handler'
import type { AddNodeMessage } from './node-thread'

// `node-worker.cjs`: a worker thread with nodes.

const host = parentPort
if (host === null)
  throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.onlyWorker', { file: 'node-worker.cjs' }))

const createNode = createRealNode(hostEnv())
const nodes = new Set<NodeMessageHandler>()
host.on('message', ({ port }: AddNodeMessage) => {
  const node = new NodeMessageHandler(createNode, (message) => port.postMessage(message))
  nodes.add(node)
  port.on('message', node.receive)
  port.on('close', () => {
    nodes.delete(node)
  })
})
// An uncaught error would end the thread during native writes, and crash the whole program. It may belong to any of the
// nodes.
process.on('uncaughtException', (error) => {
  for (const node of nodes) node.crash(error)
})
process.on('unhandledRejection', (reason) => {
  for (const node of nodes) node.crash(reason)
})
