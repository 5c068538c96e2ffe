import { describe, expect, it } from 'vitest'
import type { HostedCluster, Session } from '#app/session/session'
import { SessionStepping } from '#app/session/session-stepping'
import type { SessionView } from '#app/session/session-view'
import { SandboxError } from '#base/errors/sandbox-error'
import type { TracingState } from '#database/tracing/tracing-views'
import { TracingHarness, newBreakpoint } from '#test/database/tracing/tracing-harness'
import type { ClusterStepping } from '#tools/stepping/cluster-stepping'

class SomeSession {
  readonly #listeners = new Set<(view: SessionView) => void>()
  #cluster: HostedCluster | undefined
  view = { phase: 'closed' } as SessionView

  onChange: Session['onChange'] = (listener) => {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  get runningHosts() {
    return this.#cluster === undefined ? [] : [this.#cluster.host]
  }

  hosted(): HostedCluster {
    if (this.#cluster !== undefined) return this.#cluster
    throw new SandboxError('CLUSTER_NOT_RUNNING', 'No cluster is open.')
  }

  /** @param name undefined for no cluster */
  become(name: string | undefined): void {
    this.#cluster = name === undefined ? undefined : ({ host: { name } } as unknown as HostedCluster)
    this.tell()
  }

  /** Reports a change that does not concern the cluster. */
  tell(): void {
    this.view = { phase: this.#cluster === undefined ? 'closed' : 'running' } as SessionView
    for (const listener of this.#listeners) listener(this.view)
  }

  get listeners(): number {
    return this.#listeners.size
  }
}

function world() {
  const session = new SomeSession()
  const lives: Array<TracingHarness & { isClosed?: boolean }> = []
  const stepping = new SessionStepping({
    session,
    startTracing: () => {
      const harness: TracingHarness & { isClosed?: boolean } = new TracingHarness()
      lives.push(harness)
      const { controller } = harness
      return {
        controller,
        run: (...given: Parameters<ClusterStepping['run']>) => controller.run(...given),
        close: () => {
          harness.isClosed = true
          return controller.close()
        },
      } as unknown as ClusterStepping
    },
  })
  return { session, lives, stepping }
}

describe('SessionStepping', () => {
  it("steps through the open cluster, and throws the session's error without one", async () => {
    const { session, lives, stepping } = world()
    expect(() => stepping.running().controller.state).toThrow(expect.objectContaining({ code: 'CLUSTER_NOT_RUNNING' }))
    session.become('one')
    await stepping.running().controller.addBreakpoint(newBreakpoint({ stage: 'log.sync' }))
    expect(lives[0]?.controller.state.breakpoints).toHaveLength(1)
    expect(stepping.running().controller.state.breakpoints).toHaveLength(1)
    session.become(undefined)
    expect(() => stepping.running().controller.trace('a1')).toThrow(
      expect.objectContaining({ code: 'CLUSTER_NOT_RUNNING' }),
    )
  })

  it('starts again with each cluster, but not with other changes of the session', async () => {
    const { session, lives, stepping } = world()
    session.become('one')
    await stepping.running().controller.addBreakpoint(newBreakpoint())
    session.tell()
    expect(lives).toHaveLength(1)
    session.become('two')
    expect(lives.map(({ isClosed }) => isClosed === true)).toEqual([true, false])
    expect(stepping.running().controller.state.breakpoints).toEqual([])
  })

  it('reports the state of each cluster that is opened', async () => {
    const { session, lives, stepping } = world()
    const modes: Array<TracingState['mode']> = []
    const stop = stepping.onState(({ mode }) => modes.push(mode))
    for (const name of ['one', 'two']) {
      session.become(name)
      await stepping.running().controller.setMode('non-stop')
      await lives.at(-1)?.settle()
    }
    expect(modes).toEqual(['non-stop', 'non-stop'])
    stop()
    await stepping.running().controller.setMode('all-stop')
    await lives.at(-1)?.settle()
    expect(modes).toHaveLength(2)
  })

  it('lets breakpoints pause requests in each cluster while a debugger is attached', async () => {
    const { session, lives, stepping } = world()
    const isArmed = (life: TracingHarness | undefined) =>
      [...(life?.nodes.values() ?? [])].some(({ agent }) => agent.isOn)
    const leave = [stepping.watch(), stepping.watch()]
    session.become('one')
    lives[0]?.addNode(1)
    await stepping.running().controller.addBreakpoint(newBreakpoint())
    expect(isArmed(lives[0])).toBe(true)
    leave[0]?.()
    leave[0]?.()
    await lives[0]?.simulation.clock.advance(60_000)
    expect(isArmed(lives[0])).toBe(true)
    session.become('two')
    lives[1]?.addNode(1)
    await stepping.running().controller.addBreakpoint(newBreakpoint())
    expect(isArmed(lives[1])).toBe(true)
    leave[1]?.()
    await lives[1]?.simulation.clock.advance(60_000)
    await lives[1]?.controller.setMode('non-stop')
    expect(isArmed(lives[1])).toBe(false)
  })

  it('stops following the session when it is closed', async () => {
    const { session, lives, stepping } = world()
    session.become('one')
    await stepping.close()
    expect([lives[0]?.isClosed, session.listeners]).toEqual([true, 0])
  })
})
