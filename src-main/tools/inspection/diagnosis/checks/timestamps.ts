import { SandboxError } from '#base/errors/sandbox-error'
import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/tools/problem-text'
import type { Check, Probe } from '../check'
import { createProblem, standardText } from '../common/problem'

/** The lag at which the TSO counts as stalled. DingoDB advances its timestamps every 50 ms, even without requests. */
export const MAX_TSO_LAG_MS = 30_000
/** The lead at which timestamps count as ahead of the clock. A new leader begins a few seconds ahead. */
export const MAX_TSO_LEAD_MS = 60_000

/** Finds timestamps that do not advance, or are ahead of the coordinators' clock. */
export const timestampsCheck: Check = { name: 'timestamps', createProbe: () => probe }

const STALLED = { severity: 'error', impacts: [{ state: 'unknown' }] } as const

const probe: Probe = async ({ client, maps, options, atMs, clusterTimeMs }) => {
  const answer = await client.inspection.timestampInfo(options).catch((thrown: unknown) => {
    if (isUnknownMethod(thrown) || SandboxError.is(thrown, 'NOT_SAVED')) throw thrown
    // If the TSO has a leader, it is not stalled: only this machine may be unable to reach it.
    if (maps.coordinators.hasTimestampLeader || SandboxError.is(thrown, 'CLIENT_NEEDS_COORDINATORS')) throw thrown
  })
  if (answer === undefined) {
    const title = text('problem.timestamps-stalled.none')
    return { problems: [createProblem('timestamps-stalled', atMs, { ...STALLED, title })] }
  }
  const lastMs = Number(answer.startTimestamp?.physical ?? 0n) + TIMESTAMP_EPOCH_MS
  const systemMs = Number(answer.systemTime) + TIMESTAMP_EPOCH_MS
  if (answer.systemTime > 0n && lastMs - systemMs > MAX_TSO_LEAD_MS) {
    const parameters = { minutes: Math.round((lastMs - systemMs) / 60_000) }
    return { problems: [createProblem('timestamps-ahead', atMs, { severity: 'warning', parameters })] }
  }
  if (lastMs === TIMESTAMP_EPOCH_MS || Math.max(clusterTimeMs, systemMs) - lastMs <= MAX_TSO_LAG_MS)
    return { problems: [] }
  const effect = [
    text('problem.timestamps-stalled.last', { time: text.time(lastMs) }),
    standardText('timestamps-stalled', 'effect'),
  ]
  return { problems: [createProblem('timestamps-stalled', atMs, { ...STALLED, effect })] }
}
