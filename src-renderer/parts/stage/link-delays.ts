/**
 * The delays in ms for a link in both directions. With `slow` on all links, a cluster keeps working. With `tooSlow`,
 * votes come back when the candidate has already begun another election: its timeout is 2 to 4 s.
 */
export const linkDelays = { slow: 250, tooSlow: 2_000 } as const
