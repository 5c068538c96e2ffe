import type { ClusterClient } from '#database/client/cluster-client'

/** With this factor, repeated reads keep a cluster busy for at most a sixth of the time. */
const PAUSE_FACTOR = 5
/** The limit matters if a node was suspended, and has answered long after the call. */
const MAX_PAUSE_MS = 120_000

/**
 * Runs a read, and returns its result with the pause that must precede its repetition. The pause is five times as long as
 * the cluster has worked on the client's calls, up to two minutes. Calls that time out or fail are no load, and do not count.
 * @throws the errors of `read`
 */
export async function withLoadPause<Result>(
  client: Pick<ClusterClient, 'clock' | 'onCall'>,
  read: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly pauseMs: number }> {
  /** The disjoint periods in which an answered call was in flight, the oldest first. */
  const periods: Array<{ readonly startMs: number; readonly endMs: number }> = []
  const addPeriod = (callStartMs: number) => {
    const overlapping = periods.splice(periods.findLastIndex(({ endMs }) => endMs < callStartMs) + 1)
    const startMs = Math.min(callStartMs, overlapping[0]?.startMs ?? Infinity)
    periods.push({ startMs, endMs: client.clock.monotonicMs() })
  }
  const stopListening = client.onCall(({ response }) => {
    const startMs = client.clock.monotonicMs()
    response.then(
      () => addPeriod(startMs),
      // The caller gets the error.
      () => undefined,
    )
  })
  try {
    const result = await read()
    const loadMs = periods.reduce((sum, { startMs, endMs }) => sum + endMs - startMs, 0)
    return { result, pauseMs: Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * loadMs) }
  } finally {
    stopListening()
  }
}

/** Yields the items of a read, each after the pause of {@link withLoadPause}. @throws the errors of the read; CANCELLED */
export async function* withPauses<Item>(
  client: Pick<ClusterClient, 'clock' | 'onCall'>,
  items: AsyncGenerator<Item, void, undefined>,
  signal: AbortSignal | undefined,
): AsyncGenerator<Item, void, undefined> {
  try {
    for (;;) {
      const { result, pauseMs } = await withLoadPause(client, () => items.next())
      if (result.done === true) return
      if (pauseMs > 0) await client.clock.sleep(pauseMs, signal)
      yield result.value
    }
  } finally {
    await items.return()
  }
}
