import { MessageChannel, Worker, type MessagePort, type ResourceLimits } from 'node:worker_threads'
import { text } from '#locales/database/text'
import type { TextValue } from '#locales/text'
import type { NodeContainerListener } from './node-container'

/** The message that gives a worker thread the port of a new node. */
export interface AddNodeMessage {
  readonly port: MessagePort
}

/** The host's connection to one node in a worker thread. */
export interface NodeInThread {
  post(message: object): void
  /** Takes the node out of the thread. Its end is reported once it has closed everything, or the thread has ended. */
  leave(state: 'closed' | 'hanging'): void
}

/**
 * The heap limits of a worker thread, which reserve no memory. With a smaller young generation, a leader spent a
 * quarter of its time copying requests in flight; with an old generation of 512 MiB, garbage collection cost a fifth of
 * the processor time of a put. An idle node pays about 2 MiB.
 */
const RESOURCE_LIMITS: ResourceLimits = { maxYoungGenerationSizeMb: 64, maxOldGenerationSizeMb: 2048 }

/** The workers that have begun to load their code before a cluster needs them, by the path of that code. */
const preloadedWorkers = new Map<string, Worker>()

/**
 * Starts the first thread of a cluster early, so that it loads its code while the caller loads its own. Until a node uses the
 * thread, it does not keep the program running.
 */
export function preloadNodeThread(entryPath: string): void {
  if (preloadedWorkers.has(entryPath)) return
  const worker = new Worker(entryPath, { resourceLimits: RESOURCE_LIMITS })
  preloadedWorkers.set(entryPath, worker)
  // The cluster then starts another worker, and reports its error.
  worker.on('error', () => preloadedWorkers.delete(entryPath))
  worker.unref()
}

/** Ends the preloaded threads that no node has used, for example because all nodes run in processes. */
export async function endUnusedNodeThreads(): Promise<void> {
  const workers = [...preloadedWorkers.values()]
  preloadedWorkers.clear()
  await Promise.all(workers.map((worker) => worker.terminate()))
}

interface HostedNode {
  readonly listener: NodeContainerListener
  readonly port: MessagePort
  hasClosed: boolean
  hasLeft: boolean
}

/** One worker thread, from the start of its first node to the end of its last. */
interface ThreadRun {
  readonly worker: Worker
  readonly nodes: Set<HostedNode>
}

/**
 * A worker thread that nodes share, from its first node to its last. They start faster and use less memory, but each
 * waits while another computes.
 */
export class NodeThread {
  readonly #entryPath: string
  #currentRun: ThreadRun | undefined

  /** Prepares a thread that runs the bundled worker at `entryPath`, an absolute system path. */
  constructor(entryPath: string) {
    this.#entryPath = entryPath
  }

  /** Adds a node, and starts the thread if necessary. If the thread fails, every node in it is reported as ended. */
  addNode(listener: NodeContainerListener): NodeInThread {
    const run = (this.#currentRun ??= this.#startWorker())
    const { port1: port, port2: nodePort } = new MessageChannel()
    const node: HostedNode = { listener, port, hasClosed: false, hasLeft: false }
    run.nodes.add(node)
    port.on('message', listener.onMessage)
    const addMessage: AddNodeMessage = { port: nodePort }
    run.worker.postMessage(addMessage, [nodePort])
    return {
      post: (message) => {
        port.postMessage(message)
      },
      leave: (state) => {
        node.hasClosed ||= state === 'closed'
        node.hasLeft = true
        this.#releaseDepartedNodes(run)
      },
    }
  }

  #startWorker(): ThreadRun {
    const worker =
      preloadedWorkers.get(this.#entryPath) ?? new Worker(this.#entryPath, { resourceLimits: RESOURCE_LIMITS })
    preloadedWorkers.delete(this.#entryPath)
    worker.ref()
    const run: ThreadRun = { worker, nodes: new Set() }
    let reason = ''
    // This event fires if the thread's script does not load, or the thread runs out of memory.
    worker.on('error', (error: Error) => {
      reason = error.message
    })
    worker.on('exit', (code) => {
      if (this.#currentRun === run) this.#currentRun = undefined
      const exitReason =
        reason === '' && code !== 0 ? text('clusterErrors.threadEndedWithCode', { code: String(code) }) : reason
      for (const node of [...run.nodes]) releaseNode(run, node, exitReason)
    })
    return run
  }

  /** Releases the nodes that have left and closed, and terminates the thread when all have left. */
  #releaseDepartedNodes(run: ThreadRun): void {
    const nodes = [...run.nodes]
    if (nodes.every(({ hasLeft }) => hasLeft)) {
      // Terminating is safe: a node that has left without closing hangs, and has no native writes in flight.
      if (this.#currentRun === run) this.#currentRun = undefined
      void run.worker.terminate()
      return
    }
    for (const node of nodes) if (node.hasLeft && node.hasClosed) releaseNode(run, node, '')
  }
}

function releaseNode(run: ThreadRun, node: HostedNode, reason: TextValue): void {
  if (!run.nodes.delete(node)) return
  node.port.close()
  node.listener.onEnd(reason)
}
