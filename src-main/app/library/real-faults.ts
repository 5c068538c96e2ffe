import { RealClock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { faultsOf } from '#tools/library-api/cluster-faults'
import type { ClusterFaults, ClusterUnderTest } from '#tools/library-api/library-types'
import { AimedFaults } from '#tools/simulation/application/aimed-faults'
import { CallGates, type Fate } from '#tools/simulation/application/call-gates'
import type { ActionForm } from '#tools/simulation/cluster/actions'

/** The time after a fault in which its calls usually end, in ms. Real calls are not tracked. */
const CALM_MS = 1_000

/** Returns the faults of a real cluster with `withFaults`, and the function that wraps the channels of its client. */
export function realFaults(host: ClusterHost) {
  const clock = new RealClock()
  const gates = new CallGates(clock)
  const faults = faultsOf(host)
  const hit = (node: string, moment: 'request' | 'answer', fate: Fate) =>
    gates.hit(host.nodes().find(({ name }) => name === node)?.serverAddress ?? '', moment, fate)
  const handlers: Partial<Record<ActionForm, (node: string, ms: number) => unknown>> = {
    'kill NODE': (node) => faults.kill(node),
    'kill NODE before answering': (node) => hit(node, 'answer', 'lost') && faults.kill(node),
    'start NODE': (node) => faults.start(node),
    'pause NODE': (node) => faults.pause(node),
    'resume NODE': (node) => faults.resume(node),
    'disconnect NODE': (node) => faults.disconnect(node),
    reconnect: () => faults.reconnect(),
    'disk NODE slow MS': faults.slowDisk,
    'disk NODE sound': (node) => faults.slowDisk(node, 0),
    'lose-answer NODE': (node) => hit(node, 'answer', 'cut-off'),
    'delay-answer NODE MS': (node, ms) => hit(node, 'answer', ms),
    'delay-request NODE MS': (node, ms) => hit(node, 'request', ms),
  }
  let firstError: SandboxError | undefined
  let aimed: AimedFaults | undefined
  let openScopes = 0
  const draw = () =>
    new AimedFaults({
      seed: String(Math.random()),
      kinds: ['kill', 'pause', 'partition', 'slow-disk', 'lost-answer', 'delay'],
      clock,
      host,
      placeOf: () => undefined,
      hasJobs: () => false,
      async perform({ form, values: [node = '', ms] }) {
        try {
          await handlers[form]?.(node, Number(ms))
        } catch (thrown) {
          // The test may have stopped that node itself.
          if (!SandboxError.is(thrown, 'NODE_WRONG_STATE')) firstError ??= SandboxError.from(thrown)
        }
      },
      watchCalls() {
        const calmAtMs = clock.monotonicMs() + CALM_MS
        return () => clock.monotonicMs() >= calmAtMs
      },
    })

  const withFaults: ClusterUnderTest['withFaults'] = async (work) => {
    if (typeof work !== 'function') throw new SandboxError('INVALID_ARGUMENT', 'withFaults() takes a function.')
    const current = (aimed = openScopes++ === 0 || aimed === undefined ? draw() : aimed)
    gates.onMessage = (message) => current.aimAt(message)
    current.begin()
    const [outcome] = await Promise.allSettled([(async () => work())()])
    await current.end()
    if (--openScopes === 0) gates.onMessage = undefined
    const error = firstError
    firstError = undefined
    if (outcome.status === 'rejected') throw outcome.reason
    if (error !== undefined) throw error
    return outcome.value
  }
  // The repair of a drawn fault must not undo one of the test's own.
  const ownFaults = Object.fromEntries(
    Object.entries(faults).map(([name, cause]: [string, (...args: unknown[]) => Promise<void>]) => [
      name,
      (...args: unknown[]) => (openScopes > 0 && aimed ? aimed.without(() => cause(...args)) : cause(...args)),
    ]),
  ) as unknown as ClusterFaults
  return { faults: { ...ownFaults, withFaults }, wrapChannels: (channels: RpcChannels) => gates.wrap(channels) }
}
