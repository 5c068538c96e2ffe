import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import {
  endUnusedNodeThreads,
  NodeThread,
  preloadNodeThread,
  type NodeInThread,
} from '#database/cluster/node/containers/node-thread'
import type { TextValue } from '#locales/text'

/**
 * Answers each message with the id of its thread. `kill` crashes the thread.
 */
const PROGRAM = `
  const { parentPort, threadId } = require('node:worker_threads')
  parentPort.on('message', ({ port }) => {
    port.on('message', ({ kind }) => {
      if (kind === 'kill') throw new Error('it broke')
      port.postMessage({ threadId })
    })
  })`

let directory: string
let thread: NodeThread
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'node-thread-'))
  await writeFile(join(directory, 'program.cjs'), PROGRAM)
  thread = new NodeThread(join(directory, 'program.cjs'))
})
afterAll(() => rm(directory, { recursive: true }))

class Host {
  readonly #place: NodeInThread
  readonly ended: Promise<TextValue>
  #heard: (message: object) => void = () => undefined

  constructor() {
    let onEnd: (words: TextValue) => void = () => undefined
    this.ended = new Promise((resolve) => {
      onEnd = resolve
    })
    this.#place = thread.addNode({
      onMessage: (message) => {
        this.#heard(message)
      },
      onEnd,
    })
  }

  /** The id of the thread in which the node runs. */
  ask(): Promise<number> {
    return new Promise((resolve) => {
      this.#heard = (message) => {
        resolve((message as { threadId: number }).threadId)
      }
      this.tell({ kind: 'resume' })
    })
  }

  tell(message: object): void {
    this.#place.post(message)
  }

  leave(): void {
    this.#place.leave('hanging')
  }

  /** Removes the node from the thread after it has closed. */
  end(): void {
    this.#place.leave('closed')
  }
}

const hosts: Host[] = []
const enter = () => {
  const host = new Host()
  hosts.push(host)
  return host
}
afterEach(async () => {
  for (const host of hosts) host.leave()
  await Promise.all(hosts.splice(0).map(({ ended }) => ended))
})

describe('NodeThread', () => {
  it('runs several nodes, each with its own channel', async () => {
    const one = enter()
    const other = enter()
    expect(await one.ask()).toBe(await other.ask())
  })

  it('keeps running for the other nodes when one leaves, and ends with the last', async () => {
    const one = enter()
    const other = enter()
    const number = await one.ask()
    one.end()
    expect(await one.ended).toBe('')
    expect(await other.ask()).toBe(number)
    other.leave()
    // Its node did not fail, but the thread has ended.
    await other.ended
  })

  it('starts a new thread for a node that comes after the last one has left', async () => {
    const one = enter()
    const number = await one.ask()
    one.leave()
    const next = enter()
    expect(await next.ask()).not.toBe(number)
    await one.ended
    expect(await next.ask()).toBeGreaterThan(number)
  })

  it('reports to all of its nodes why it crashed', async () => {
    const one = enter()
    const other = enter()
    one.tell({ kind: 'kill' })
    expect(await one.ended).toBe('it broke')
    expect(await other.ended).toBe('it broke')
    const next = enter()
    expect(await next.ask()).toBeGreaterThan(0)
  })

  it('waits until a node has closed everything, as long as other nodes use the thread', async () => {
    const one = enter()
    const other = enter()
    const number = await one.ask()
    let isOver = false
    void one.ended.then(() => {
      isOver = true
    })
    one.leave()
    expect(await other.ask()).toBe(number)
    expect(isOver).toBe(false)
    // Now it has closed.
    one.end()
    expect(await one.ended).toBe('')
    expect(await other.ask()).toBe(number)
  })

  it('ends when all nodes have left, even if they have not closed', async () => {
    const one = enter()
    const other = enter()
    one.leave()
    other.leave()
    await Promise.all([one.ended, other.ended])
    expect(await enter().ask()).toBeGreaterThan(0)
  })

  it('ignores a node that leaves twice', async () => {
    const one = enter()
    const other = enter()
    one.end()
    one.leave()
    await one.ended
    expect(await other.ask()).toBeGreaterThan(0)
  })
})

describe('a preloaded thread', () => {
  /** Preloads a thread, and returns a spy on the ends of all threads. */
  function preload() {
    const terminate = vi.spyOn(Worker.prototype, 'terminate')
    onTestFinished(() => terminate.mockRestore())
    preloadNodeThread(join(directory, 'program.cjs'))
    return terminate
  }

  it('ends if no node uses it', () => {
    const terminate = preload()
    void endUnusedNodeThreads()
    expect(terminate).toHaveBeenCalledOnce()
  })

  it('runs the first node, and then stays', async () => {
    const terminate = preload()
    const host = new Host()
    hosts.push(host)
    await host.ask()
    void endUnusedNodeThreads()
    expect(terminate).not.toHaveBeenCalled()
  })
})
