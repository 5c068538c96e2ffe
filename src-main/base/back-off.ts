/**
 * The pause before the next attempt, in ms: `firstMs` after the first failure, and twice as long after each further one,
 * up to `longestMs`.
 *
 * @param failures how often it has failed in a row, from 1 up
 * @param random shortens the pause by up to half, so that callers that failed together do not all come back together
 */
export function backOffMs(
  failures: number,
  firstMs: number,
  longestMs: number,
  random?: { fraction(): number },
): number {
  const pauseMs = Math.min(longestMs, firstMs * 2 ** (failures - 1))
  return random === undefined ? pauseMs : pauseMs * (1 - random.fraction() / 2)
}
