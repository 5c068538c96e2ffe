import { keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { MappedRegion } from '#database/model/mapped-region'
import { text } from '#locales/tools/text'
import { readStores, runningStoreIds } from '../inspection/nodes/read-stores'
import { probeLeaders } from '../inspection/regions/probe-leaders'
import { runningLeader } from '../inspection/regions/region-facts'

const PROBE_TIMEOUT_MS = 2_000
const POLL_INTERVAL_MS = 100

/**
 * Asks the stores who leads these regions, because the coordinators keep naming a dead leader until a new one reports.
 * @returns a function that gives a region's leader, or undefined if no store confirms one
 * @throws the errors of the client
 */
export async function confirmLeaders(
  client: ClusterClient,
  regions: readonly MappedRegion[],
  signal?: AbortSignal,
): Promise<(region: MappedRegion) => number | undefined> {
  const stores = await readStores(client, client.clock.wallTimeMs(), { signal })
  const question = { stores, regions, withFollowers: true, timeoutMs: PROBE_TIMEOUT_MS }
  const answers = await probeLeaders(client, client.clock, question)
  const runningIds = runningStoreIds(stores)
  return (region) =>
    // The stores are not asked about a region that is still NEW.
    region.entry.state === 'REGION_NEW' || answers.unconfirmed.has(region.entry.id)
      ? undefined
      : runningLeader(region, runningIds, answers)
}

/**
 * Returns the id of the store that leads the region of a key. During an election, it waits for the winner.
 * @throws SandboxError CLIENT_NO_REGION, CLIENT_TIMED_OUT; the errors of the client
 */
export async function findLeader(client: ClusterClient, key: Uint8Array, signal?: AbortSignal): Promise<number> {
  const { clock, timeoutMs } = client
  const endsAtMs = clock.monotonicMs() + timeoutMs
  for (;;) {
    const [route] = await client.regions.scan({ start: key, end: keyAfter(key) }, { signal })
    if (route === undefined) {
      const message = text('requestErrors.noRegionForKey', { key: text.key(key) })
      throw new SandboxError('CLIENT_NO_REGION', message, { details: { key: bytesToHex(key) } })
    }
    const region = await client.regions.get(route.id, { signal })
    const leaderId = (await confirmLeaders(client, [region], signal))(region)
    if (leaderId !== undefined) return leaderId
    if (clock.monotonicMs() >= endsAtMs) {
      throw new SandboxError('CLIENT_TIMED_OUT', text('operations.noLeader', { region: route.id, time: timeoutMs }), {
        details: { regionId: route.id, timeoutMs },
      })
    }
    await clock.sleep(POLL_INTERVAL_MS, signal)
  }
}
