import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { SchedulingClient } from '#database/client/scheduling-client'
import { shortNodeName } from '#database/model/node-number'
import { KEEP_LEADERS_UNTIL_SETTING } from '#database/model/scheduling'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { type Text, interpolate } from '#locales/text'
import { needsStore, decisionMessages } from '#locales/tools/decisions'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { Decision } from '#proto/sandbox/scheduling_pb'

const POLL_INTERVAL_MS = 1_000

/**
 * Changes settings of the coordinators' schedulers.
 * @throws SandboxError RPC_FAILED for DingoDB, which has the same call for flags of its own, and would change them on one
 * coordinator
 */
export async function configureSchedulers(
  { inspection, scheduling }: ClusterClient,
  settings: Readonly<Record<string, string>>,
  signal?: AbortSignal,
): Promise<void> {
  if (!(await inspection.isSandbox({ signal })))
    throw new SandboxError('RPC_FAILED', text('regionErrors.refused.schedulers'))
  await scheduling.configure(settings, { signal })
}

/**
 * Waits until the schedulers have moved all replicas away from a store that is leaving.
 * @param onProgress called every second, with the reason in English if no replica is moving
 * @throws SandboxError STORE_IN_USE if the user must act first; the errors of the client
 */
export async function awaitDrain(
  { clock, scheduling }: ClusterClient,
  storeId: number,
  signal: AbortSignal,
  onProgress: (replicasLeft: number, reason: string | undefined) => void,
): Promise<void> {
  for (;;) {
    const decision = await nextMove(scheduling, signal)
    if (decision !== undefined) {
      const replicas = decision.stores.find(({ storeId: id }) => Number(id) === storeId)?.replicas ?? 0
      if (replicas === 0) return
      const obstacle = stuckReason(decision)
      if (obstacle !== undefined) {
        const parameters = {
          store: text.node(storeId),
          left: text('regionErrors.replicas', { count: replicas }),
          obstacle,
          word: shortNodeName(storeId),
        }
        throw new SandboxError('STORE_IN_USE', text('operations.drainStuck', parameters), {
          details: { nodeId: storeId, replicas },
        })
      }
      onProgress(replicas, await waitingReason(scheduling, decision, signal))
    }
    await clock.sleep(POLL_INTERVAL_MS, signal)
  }
}

/** Returns the drain's next move or what prevents it, or undefined while a new coordinator leader awaits the stores' reports. */
async function nextMove(scheduling: SchedulingClient, signal: AbortSignal): Promise<Decision | undefined> {
  try {
    return await scheduling.run('drain', { isDryRun: true, signal })
  } catch (thrown) {
    if (errnoOf(thrown) === Errno.ERETRY_LATER) return undefined
    throw thrown
  }
}

/** Returns why no replica can move until the user acts, or undefined if the drain is not stuck. */
function stuckReason(decision: Decision): Text | undefined {
  const { reason, rejections } = decision
  if (needsStore(decision)) return text('operations.noStoreForReplica')
  if (reason !== 'no-region-ready' || rejections.some((each) => each.reason !== 'not-replicated')) return undefined
  const regions = rejections.map(({ regionId }) => `region ${regionId}`)
  return text('operations.unmovableRegions', { regions: regions.join(', ') })
}

/** Returns why the scheduler is waiting, or undefined while replicas move. */
async function waitingReason(
  scheduling: SchedulingClient,
  { change, regionId, rejections }: Decision,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (change !== '') {
    const { isResting } = await scheduling.read({ regionId: Number(regionId), signal })
    return isResting ? 'the schedulers pause during breakpoints and steps, or by a setting' : undefined
  }
  const rejection = rejections.find(({ reason }) => reason !== 'being-changed')
  if (rejection === undefined) return undefined
  const texts: Readonly<Record<string, string>> = decisionMessages.en.obstacle
  return interpolate(texts[rejection.reason] ?? rejection.reason, { region: String(rejection.regionId) })
}

const LEASE_RENEWAL_MS = 4_000
/** The duration of the lease that keeps the leaders. It survives two failed renewals, or a page that reconnects. */
const LEASE_MS = 12_000

/**
 * Suspends the scheduler `balance-leaders`, because users who see a leader return to a restarted store conclude that
 * Raft does that. The suspension is a lease, so it also ends if this program is killed.
 * @returns a function that stops the renewals. The lease then expires within 12 s.
 */
export function keepLeaders({ clock, scheduling }: ClusterClient): () => void {
  const renew = () => {
    const lease = { [KEEP_LEADERS_UNTIL_SETTING]: String(Math.floor(clock.wallTimeMs() + LEASE_MS)) }
    // Coordinators that do not answer move no leaders either, and the next renewal follows.
    scheduling.configure(lease, { timeoutMs: LEASE_RENEWAL_MS }).catch(() => undefined)
  }
  const timer = clock.setRepeatingTimer(LEASE_RENEWAL_MS, renew)
  renew()
  return () => timer.cancel()
}
