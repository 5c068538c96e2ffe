import { simulatedEnv } from '#base/env/simulated'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import type { NodeSettings } from '#database/cluster/node/node-settings'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { createRegion, keyOf } from './raft-region'

/** The simulated cluster and client that `simulate` uses, for tests of our own parts. Time passes only in {@link run} and {@link until}. */
export class TestCluster {
  readonly simulated: SimulatedCluster
  readonly client: ClusterClient

  constructor(simulated: SimulatedCluster) {
    this.simulated = simulated
    // Only this client writes its keys.
    this.client = simulated.openClient({ retryUnknown: true })
  }

  /** Nothing needs to be closed. */
  static async start<Cluster extends TestCluster>(
    this: new (simulated: SimulatedCluster) => Cluster,
    topology: ClusterTopology = { coordinators: 1, stores: 3 },
    settings?: Partial<NodeSettings>,
  ): Promise<Cluster> {
    const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), { topology, settings })
    await simulated.run(simulated.host.start())
    return new this(simulated)
  }

  get host() {
    return this.simulated.host
  }

  get env() {
    return this.simulated.env
  }

  /** Lets time pass until the work is done. */
  run<T>(work: Promise<T>): Promise<T> {
    return this.simulated.run(work)
  }

  /** Lets time pass until this is so. @throws after a minute */
  async until(isSo: () => boolean | Promise<boolean>): Promise<void> {
    const { clock } = this.simulated.simulation
    const endsAtMs = clock.monotonicMs() + 60_000
    while (!(await this.run(Promise.resolve(isSo())))) {
      if (clock.monotonicMs() > endsAtMs) throw new Error('The cluster did not get there within a minute.')
      await clock.advance(10)
    }
  }

  /** For {@link put} and {@link get}. */
  createRegion(engine?: 'rocks' | 'memory'): Promise<number> {
    return this.run(createRegion(this.host, this.client, engine))
  }

  async put(name: string, value: string): Promise<void> {
    await this.run(this.client.kv.put(keyOf(name), new TextEncoder().encode(value)))
  }

  async get(name: string): Promise<string | undefined> {
    const value = await this.run(this.client.kv.get(keyOf(name)))
    return value && new TextDecoder().decode(value)
  }
}
