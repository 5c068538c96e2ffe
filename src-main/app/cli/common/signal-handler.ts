/** A terminal sends Ctrl+C to this program and to npm, which forwards it. */
const ONE_WITHIN_MS = 500

/** A second signal ends the program at once. @param endNow ends it */
export function signalHandler(
  clock: { monotonicMs(): number },
  interrupt: AbortController,
  endNow: () => void,
): () => void {
  let firstMs: number | undefined
  return () => {
    const nowMs = clock.monotonicMs()
    if (firstMs === undefined) {
      firstMs = nowMs
      interrupt.abort()
    } else if (nowMs - firstMs > ONE_WITHIN_MS) endNow()
  }
}
