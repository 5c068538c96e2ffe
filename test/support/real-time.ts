/** The things that make a test depend on the speed of the machine. `refuse-real-time.ts` watches for them. */
export type RealTimeUse = 'processes' | 'connections' | 'timers'

/** The uses that the current test file may have. */
export const acceptedUses = new Set<RealTimeUse>()

/** Lets the current file `*.slow.test.ts` use this. Say in a comment why no delay can change the result. */
export function acceptRealTime(use: RealTimeUse): void {
  acceptedUses.add(use)
}
