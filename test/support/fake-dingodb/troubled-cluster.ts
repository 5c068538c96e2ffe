import { onTestFinished } from 'vitest'
import { SimulatedClock } from '../../../src-main/base/env/simulated'
import { OverviewReader } from '../../../src-main/tools/inspection/health/overview-reader'
import { ClusterReader } from '../../../src-main/tools/inspection/cluster-reader'
import type { RpcChannels } from '../../../src-main/database/rpc/rpc-channel'
import { FakeDingoDB } from './fake-dingodb'
import type { Trouble } from './troubles'
import { needsLocks, troubles } from './troubles'

/** A healthy fake cluster in simulated time, and what the screens read of it. `begin` starts the trouble. */
export async function troubledCluster(trouble: Trouble, wrap = (channels: RpcChannels) => channels) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
  const cluster = await FakeDingoDB.open({ clock, moment: needsLocks(trouble) ? 'killed' : 'end' })
  onTestFinished(() => cluster.close())
  const client = cluster.client({ readOnly: true, channels: wrap(cluster.channels()) })
  const reader = new ClusterReader(
    () => client,
    clock,
    () => ({ timeZone: undefined }),
  )
  const begin = () => clock.finish(Promise.resolve(troubles[trouble](cluster)))
  return { clock, cluster, client, reader, overviews: new OverviewReader(reader), begin }
}
