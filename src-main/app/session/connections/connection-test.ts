import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { fingerprintOf, mayBeSameCluster, type Fingerprint } from '#database/client/cluster-fingerprint'
import { roleOfStore, type Store } from '#database/model/store'
import { explainOutage } from '#tools/inspection/nodes/explain-outage'
import { parseVersionTag } from '#tools/inspection/nodes/node-versions'
import { ClusterRoute, type RouteParts } from './cluster-route'
import type { ConnectionSettings, ConnectionTestStep, NodeProblem } from './connection'
import { contactCoordinators, contactWithFallback } from './contact-coordinators'
import { differentClusterError } from './explain-no-contact'
import { fallBackToStores, knownNodesOf, knownStoresOf, type RememberedNodes } from './fall-back-to-stores'
import { checkNode, leaderProblem } from './node-check'
import { coordinatorsOf, requireStores, readVersion } from './reach-cluster'

/** The timeout for counting the regions, which can take long. The test only counts them, because the full map is too large. */
const REGIONS_TIMEOUT_MS = 30_000
const MAX_CONCURRENT_CHECKS = 8

/**
 * Tests a connection, and yields each step when its state changes. It stops at the first failure that would keep the
 * cluster from opening.
 * @param expectedFingerprint the fingerprint of the expected cluster, or an empty one to accept any
 * @param signal ends the running step, because users change an address several times before it is right
 */
export async function* testConnection(
  parts: RouteParts,
  settings: ConnectionSettings & RememberedNodes,
  expectedFingerprint: Fingerprint,
  signal?: AbortSignal,
): AsyncGenerator<ConnectionTestStep, void, void> {
  const { clock } = parts
  const route = new ClusterRoute(parts, settings)
  const closeRoute = () => void route.close()
  signal?.addEventListener('abort', closeRoute, { once: true })
  try {
    const { tunnel } = route
    if (tunnel !== undefined) {
      const isOpen = yield* runStep(clock, 'tunnel', async () => {
        await tunnel.ready()
        return [true, { address: settings.sshHost }]
      })
      if (isOpen === undefined) return
    }
    const known = knownNodesOf(settings)
    let client = route.openClient(settings.coordinators)
    const contact = yield* runStep(clock, 'coordinator', async () => {
      try {
        const firstContact = await contactWithFallback(settings.coordinators, known.coordinators, (addresses) =>
          contactCoordinators(route, addresses, clock),
        )
        client = route.openClient(coordinatorsOf(settings, firstContact.address))
        return [firstContact, { address: firstContact.address }]
      } catch (thrown) {
        // A rule for an address is suggested from the addresses that the first nodes announce, here the stores.
        const announced = knownStoresOf(await fallBackToStores(client, thrown, known)).map(({ address }) => address)
        const [address = ''] = settings.coordinators
        return [{ address, coordinators: announced, knowsAll: false }, { isStoresAlone: true }]
      }
    })
    if (contact === undefined) return
    const isReadable = yield* runStep(clock, 'version', async () => {
      const version = client.outage
        ? parseVersionTag(await client.inspection.versionTag())
        : await readVersion(route, contact.address)
      return [true, { version, count: contact.knowsAll ? contact.coordinators.length : undefined }]
    })
    if (isReadable === undefined) return
    const stores = yield* runStep(clock, 'stores', async () => {
      const found = await requireStores(client).catch(
        async (thrown: unknown) =>
          leaderProblem(thrown, contact, route) ??
          fallBackToStores(client, await explainOutage(client, SandboxError.from(thrown)), known),
      )
      if ('reason' in found) return [undefined, { state: 'question', problems: [found] }]
      if (!mayBeSameCluster(expectedFingerprint, fingerprintOf(found))) throw differentClusterError(settings.name)
      return [found, { state: found.length === 0 ? 'done' : 'running', count: found.length, answering: 0 }]
    })
    if (stores === undefined) return
    const startedAtMs = clock.monotonicMs()
    const semaphore = new Semaphore(MAX_CONCURRENT_CHECKS)
    const pendingChecks = new Map(
      stores.map((store) => [
        store,
        semaphore.run(async () => ({ store, problem: await checkNode(client, route, contact, store) })),
      ]),
    )
    const problemByStore = new Map<Store, NodeProblem | undefined>()
    while (pendingChecks.size > 0) {
      const { store, problem } = await Promise.race(pendingChecks.values())
      pendingChecks.delete(store)
      problemByStore.set(store, problem)
      const problems = stores.flatMap((each) => problemByStore.get(each) ?? [])
      const isLast = pendingChecks.size === 0
      yield {
        ...createTestStep('stores', !isLast ? 'running' : problems.length === 0 ? 'done' : 'question'),
        tookMs: isLast ? clock.monotonicMs() - startedAtMs : undefined,
        count: stores.length,
        ...(stores.some((each) => roleOfStore(each) !== 'store') && { hasOtherRoles: true }),
        answering: problemByStore.size - problems.length,
        problems,
      }
    }
    yield* runStep(clock, 'regions', async () => {
      const count = await client.inspection.regionCount({ timeoutMs: REGIONS_TIMEOUT_MS })
      return [true, { count }]
    })
  } finally {
    signal?.removeEventListener('abort', closeRoute)
    await route.close()
  }
}

type Step = ConnectionTestStep['step']

/** Creates the report of a step, without any results yet. */
export const createTestStep = (step: Step, state: ConnectionTestStep['state']): ConnectionTestStep => ({
  step,
  state,
  tookMs: undefined,
  address: undefined,
  version: undefined,
  count: undefined,
  answering: undefined,
  problems: [],
  error: undefined,
})

/** Yields a step as running, and then with its facts or its error. Returns the result, or undefined if the step failed. */
async function* runStep<Result>(
  clock: Clock,
  step: Step,
  work: () => Promise<readonly [result: Result, facts: Partial<ConnectionTestStep>]>,
): AsyncGenerator<ConnectionTestStep, Result | undefined, void> {
  const startedAtMs = clock.monotonicMs()
  yield createTestStep(step, 'running')
  try {
    const [result, facts] = await work()
    yield { ...createTestStep(step, 'done'), tookMs: clock.monotonicMs() - startedAtMs, ...facts }
    return result
  } catch (thrown) {
    const error = SandboxError.from(thrown).serialize()
    yield { ...createTestStep(step, 'failed'), tookMs: clock.monotonicMs() - startedAtMs, error }
    return undefined
  }
}
