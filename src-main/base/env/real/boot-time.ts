import { uptime } from 'node:os'

/** Returns the wall time at which this machine booted. It changes when the clock is set. */
export const machineBootTimeMs = (): number => Math.round(Date.now() - uptime() * 1_000)
