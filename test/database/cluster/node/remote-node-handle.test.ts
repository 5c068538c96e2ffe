import { beforeEach, describe, expect, it, vi } from 'vitest'
import { simulatedEnv, type SimulatedClock } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { RemoteCalls } from '#base/remote-calls'
import type { HostCalls, NodeCalls } from '#database/cluster/node/containers/node-calls'
import type { NodeContainerListener, NodeContainer } from '#database/cluster/node/containers/node-container'
import { RemoteNodeHandle } from '#database/cluster/node/containers/remote-node-handle'
import type { NodeConfig } from '#database/cluster/node/node-config'
import type { NodeExit, NodeStatus } from '#database/cluster/node/node-status'
import { english, text } from '#locales/database/text'

const config = { name: 'store-1' } as NodeConfig

const hang = () => new Promise<never>(() => undefined)

class FakeCarrier implements NodeContainer {
  readonly kind = 'worker'
  pauseRefusal: NodeContainer['pauseRefusal']
  readonly told: string[] = []
  readonly node = {
    start: vi.fn(async () => {
      this.told.push('start')
    }),
    stop: () => this.told.push('stop'),
    kill: () => this.told.push('silence'),
    pause: vi.fn((): unknown => this.told.push('stand still')),
    resume: () => this.told.push('go on'),
    setLink: () => undefined,
    status: vi.fn<NodeCalls['status']>(hang),
  }
  readonly host = new RemoteCalls<HostCalls>(this.node, (message) => this.#listener?.onMessage(message))
  readonly post = this.host.receive
  #listener: NodeContainerListener | undefined

  launch(listener: NodeContainerListener): void {
    this.#listener = listener
  }

  end(): void {
    this.told.push('end')
    this.vanish('')
  }

  /** Ends the thread. */
  vanish(words: string): void {
    const listener = this.#listener
    this.#listener = undefined
    listener?.onEnd(words)
  }
}

let clock: SimulatedClock
let carrier: FakeCarrier
let exits: NodeExit[]
let failures: SandboxError[]
let handle: RemoteNodeHandle
beforeEach(() => {
  clock = simulatedEnv({ seed: 1 }).clock
  carrier = new FakeCarrier()
  exits = []
  failures = []
  handle = new RemoteNodeHandle(clock, carrier, {
    onExit: (exit) => exits.push(exit),
    onFailure: (error) => failures.push(error),
    onWarning: () => undefined,
    onStoreRequest: () => Promise.resolve(undefined),
    onReport: () => undefined,
  })
})

const start = () => handle.start(config, [])
const settle = () => clock.runUntil(() => false, { timeMs: 1 })

describe('RemoteNodeHandle', () => {
  it('resolves its start when the node reports that it has started', async () => {
    await start()
    expect(carrier.node.start.mock.calls).toEqual([[config, []]])
  })

  it('rejects a failed start with the reason, and does not report an exit', async () => {
    carrier.node.start.mockRejectedValue(new SandboxError('ENGINE_LOCKED', 'It is open elsewhere.'))
    await expect(start()).rejects.toMatchObject({ code: 'ENGINE_LOCKED' })
    expect(carrier.told).toEqual(['end'])
    expect(exits).toEqual([])
  })

  it('rejects the start if the program of the node cannot be loaded', async () => {
    const starting = handle.start(config, [])
    carrier.vanish('Cannot find module')
    await expect(starting).rejects.toMatchObject({
      code: 'NODE_FAILED',
      message: expect.stringContaining('Cannot find module') as string,
    })
  })

  it('ends the thread or process only after the node has closed everything', async () => {
    await start()
    const stopping = handle.stop({ handOver: true })
    await settle()
    expect(carrier.told).toEqual(['start', 'stop'])
    await carrier.host.call('onClosed', undefined)
    await stopping
    expect(carrier.told).toEqual(['start', 'stop', 'end'])
    expect(exits).toEqual([{ kind: 'stopped', error: undefined }])
  })

  it('resolves a kill when the node is silent, long before it has closed', async () => {
    await start()
    const killing = handle.kill()
    await carrier.host.call('onSilent')
    await killing
    expect(carrier.told).toEqual(['start', 'silence'])
    expect(exits).toEqual([])
    await carrier.host.call('onClosed', undefined)
    expect(exits).toEqual([{ kind: 'killed', error: undefined }])
  })

  it('ends the thread or process of a killed node that hangs', async () => {
    await start()
    const killing = handle.kill()
    await clock.runUntil(() => exits.length > 0, { timeMs: 60_000 })
    await killing
    expect(exits).toEqual([{ kind: 'killed', error: undefined }])
  })

  it('reports a node that has ended unexpectedly, with its last error', async () => {
    await start()
    carrier.vanish('its thread ended with code 134')
    expect(exits).toMatchObject([{ kind: 'failed', error: { message: expect.stringContaining('134') as string } }])
  })

  it('counts a killed node as silent after ten seconds, but reports its exit only when it is gone', async () => {
    await start()
    // It hangs in a shared thread.
    carrier.end = () => {
      carrier.told.push('end')
    }
    let isKilled = false
    void handle.kill().then(() => {
      isKilled = true
    })
    await clock.runUntil(() => isKilled, { timeMs: 9_999 })
    expect(isKilled).toBe(false)
    await clock.runUntil(() => isKilled, { timeMs: 1 })
    expect(isKilled).toBe(true)
    expect(carrier.told).toEqual(['start', 'silence', 'end'])
    expect(exits).toEqual([])
    await carrier.host.call('onClosed', undefined)
    carrier.vanish('')
    await settle()
    expect(exits).toMatchObject([{ kind: 'killed' }])
  })

  it('reports the uncaught error of a crashed node after it has closed', async () => {
    await start()
    await carrier.host.call('onSilent')
    await carrier.host.call('onClosed', new SandboxError('INTERNAL', 'x is not a function').serialize())
    expect(exits).toMatchObject([{ kind: 'failed', error: { message: 'x is not a function' } }])
  })

  it('reports a node that was shut down over gRPC as stopped, not as failed', async () => {
    await start()
    await carrier.host.call('onClosed', undefined)
    expect(exits).toEqual([{ kind: 'stopped', error: undefined }])
  })

  it('handles requests in parallel, and gives up after a timeout', async () => {
    await start()
    const status = { nodeId: 1 } as NodeStatus
    carrier.node.status.mockImplementationOnce(() => second.then(() => status))
    const first = handle.status()
    const second = handle.setLink({ peer: 2, direction: 'outgoing', cut: true, delayMs: 0 })
    const third = handle.status()
    // It is rejected after the test.
    third.catch(() => undefined)
    expect(await first).toBe(status)
    await second
    await clock.runUntil(() => false, { timeMs: 10_000 })
    await expect(third).rejects.toMatchObject({ code: 'NODE_FAILED' })
  })

  it('rejects requests when the node is gone', async () => {
    await start()
    const asked = handle.status()
    carrier.vanish('')
    await expect(asked).rejects.toMatchObject({ code: 'NODE_FAILED' })
    await expect(handle.status()).rejects.toMatchObject({ code: 'NODE_FAILED' })
  })

  it('resumes a node that does not pause in time', async () => {
    await start()
    carrier.node.pause.mockImplementation(hang)
    const pausing = handle.pause()
    pausing.catch(() => undefined)
    await clock.runUntil(() => false, { timeMs: 10_000 })
    // It may still handle the message.
    expect(carrier.told).toEqual(['start', 'go on'])
    await expect(pausing).rejects.toMatchObject({
      code: 'NODE_FAILED',
      message: expect.stringContaining('did not answer') as string,
    })
  })

  it('pauses a node only if its thread or process supports that', async () => {
    await start()
    await handle.pause()
    await handle.resume()
    await settle()
    expect(carrier.told).toEqual(['start', 'stand still', 'go on'])
    carrier.pauseRefusal = text('clusterErrors.noSignals')
    await expect(handle.pause()).rejects.toMatchObject({
      code: 'NODE_NOT_SUPPORTED',
      message: english(text('clusterErrors.noSignals')),
    })
  })
})
