import type { ClusterClient } from '../client/cluster-client'
import { Stopwatch } from '../client/stopwatch'
import type { RequestTimes } from '../shared/request-times'

/**
 * Runs a request of the user, and finds out where its time went.
 *
 * @param clock one that the debugger stops, if the client's does not
 */
export async function timeRequest<Result>(
  client: ClusterClient,
  request: (timed: ClusterClient) => Promise<Result>,
  clock = client.clock,
): Promise<{ readonly result: Result; readonly times: RequestTimes }> {
  const stopwatch = new Stopwatch(clock)
  const timed = client.timed(stopwatch)
  const result = await stopwatch.run(() => request(timed))
  return { result, times: stopwatch.times }
}
