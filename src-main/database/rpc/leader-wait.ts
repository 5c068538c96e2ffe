/**
 * The header that says for how many ms a client has tried to reach the region's leader before this call. No store sees that
 * wait, so the client reports it, for the list of slow requests. DingoDB ignores it.
 */
export const LEADER_WAIT_HEADER = 'x-dingo-leader-wait'

const MAX_WAIT_MS = 3_600_000

/** Parses the value of {@link LEADER_WAIT_HEADER}. Returns undefined if it is missing or not a time of up to an hour. */
export function readLeaderWait(header: unknown): number | undefined {
  const waitMs = typeof header === 'string' ? Number(header) : NaN
  return waitMs > 0 && waitMs <= MAX_WAIT_MS ? waitMs : undefined
}
