import type { LiveEntry } from '#app/session/live-entry'
import { LiveLog } from '#app/session/live-log'
import { simulatedEnv } from '#base/env/simulated'
import { DelayedEvents } from '#test/support/delayed-events'
import { TestCluster } from '#test/support/test-cluster'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import { LogRecorder } from '#tools/inspection/timeline/log-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { ClusterStepping } from '#tools/stepping/cluster-stepping'

/** A simulated cluster with a region, whose replicas are watched. */
export class WatchedCluster extends TestCluster {
  readonly timeline = new Timeline(new AbortController().signal)
  readonly live: LiveLog
  readonly stepping: ClusterStepping
  readonly delays: DelayedEvents
  readonly entries: LiveEntry[] = []
  readonly moments: ReplicaMoment[] = []
  regionId = 0
  /** Ends the watching. */
  unfollow: () => void = () => undefined

  constructor(simulated: SimulatedCluster) {
    super(simulated)
    const { host, env } = simulated
    this.delays = new DelayedEvents(host, env.clock)
    const recorder = new LogRecorder(this.timeline)
    this.stepping = new ClusterStepping({
      ...env,
      nodes: host,
      coordinators: host.addresses().coordinators,
      createChannels: () => simulated.createChannels(),
      describeKey: String,
    })
    this.stepping.controller.watch()
    const { controller } = this.stepping
    this.live = new LiveLog({ clock: env.clock, logId: 'log', host, controller, tables: NO_TABLES })
    host.log.onEvent((event) => this.live.record(event, recorder.record(event)))
    this.live.onEntries(({ entries }) => {
      for (const entry of entries) {
        this.entries.push(entry)
        if (entry.kind === 'raft') this.moments.push(entry.replica)
        if (entry.kind === 'replicas') for (const replica of entry.replicas) this.moments.push(replica)
      }
    })
  }

  static async withRegion(seed = 1): Promise<WatchedCluster> {
    const topology = { coordinators: 1, stores: 3 }
    const simulated = await SimulatedCluster.open(simulatedEnv({ seed }), { topology })
    const cluster = new WatchedCluster(simulated)
    await simulated.run(simulated.host.start())
    cluster.regionId = await cluster.createRegion()
    await cluster.put('ada', '1')
    cluster.unfollow = cluster.live.subscribe(cluster.regionId)
    await cluster.until(() => cluster.stores.every((storeId) => cluster.now(storeId)?.leaderId === cluster.leaderId))
    return cluster
  }

  get stores(): readonly number[] {
    return this.host.nodes().flatMap(({ role, nodeId }) => (role === 'store' ? nodeId : []))
  }

  /** The last moment of a replica. */
  now(storeId: number): ReplicaMoment | undefined {
    return this.moments.findLast((moment) => moment.storeId === storeId)
  }

  /** Of the highest term; 0 if none is known. */
  get leaderId(): number {
    const leaders = this.stores.flatMap((storeId) => this.now(storeId) ?? []).filter(({ role }) => role === 'leader')
    return leaders.sort((left, right) => right.term - left.term)[0]?.storeId ?? 0
  }

  get followers(): readonly number[] {
    return this.stores.filter((storeId) => storeId !== this.leaderId)
  }

  /** Events of all replicas, in order, such as `{ storeId: 30001, kind: 'elected' }`. */
  get events() {
    return this.moments.flatMap(({ storeId, event }) => (event === undefined ? [] : { storeId, ...event }))
  }
}
