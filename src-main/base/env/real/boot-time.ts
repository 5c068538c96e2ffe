import { uptime } from 'node:os'

/** Returns the wall time at which this machine has started. It changes when the clock is set. */
export const machineBootTimeMs = (): number => Math.round(Date.now() - uptime() * 1_000)
