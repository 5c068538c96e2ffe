import { onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { QuickOverviews } from '#test/support/quick-overviews'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { PollRecorder } from '#tools/inspection/timeline/poll-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'
import { FakeDingoDB, type FakeDingoDBOptions } from './fake-dingodb'
import { needsLocks, troubles, type Trouble } from './troubles'

/** A healthy fake cluster in simulated time, and what the screens read of it. `begin` starts the trouble. */
export async function troubledCluster(
  trouble: Trouble,
  wrap = (channels: RpcChannels) => channels,
  options: FakeDingoDBOptions = {},
) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
  const cluster = await FakeDingoDB.open({ ...options, clock, moment: needsLocks(trouble) ? 'killed' : 'end' })
  onTestFinished(() => cluster.close())
  const client = cluster.client({ readOnly: true, channels: wrap(cluster.channels()) })
  const reader = new ClusterReader({ kind: 'remote', client }, clock)
  const begin = () => clock.finish(Promise.resolve(troubles[trouble](cluster)))
  const timeline = new Timeline(new AbortController().signal)
  const polls = new PollRecorder(timeline, reader)
  return { clock, cluster, client, reader, timeline, polls, overviews: new QuickOverviews(reader, polls), begin }
}
