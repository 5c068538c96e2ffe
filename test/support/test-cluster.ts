import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import type { NodeSettings } from '#database/cluster/node/node-settings'
import { testSettings } from '#tools/simulation/application/run-seed'
import { Replay } from '#tools/simulation/cluster/replay'
import type { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { createRegion, keyOf } from './raft-region'

/** A simulated cluster with a client, for tests of our own parts. Time passes only in {@link run} and {@link until}. */
export class TestCluster {
  readonly simulated: SimulatedCluster
  readonly client: ClusterClient
  #replay: Replay | undefined

  constructor(simulated: SimulatedCluster) {
    this.simulated = simulated
    // Only this client writes its keys.
    this.client = simulated.openClient({ retryUnknown: true })
  }

  /** Starts the cluster that `simulate` gives to a user's test. Nothing needs to be closed. */
  static async start<Cluster extends TestCluster>(
    this: new (simulated: SimulatedCluster) => Cluster,
    topology: ClusterTopology = { coordinators: 1, stores: 3 },
    settings: Partial<Omit<NodeSettings, 'raft'>> = {},
  ): Promise<Cluster> {
    const overrides = Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]))
    const replay = await Replay.start(testSettings(1, { ...topology, overrides }))
    const cluster = new this(replay.cluster)
    cluster.#replay = replay
    return cluster
  }

  get host() {
    return this.simulated.host
  }

  get env() {
    return this.simulated.env
  }

  /** Lets time pass until the work is done. @throws if a check of the simulation has failed meanwhile */
  async run<T>(work: Promise<T>): Promise<T> {
    const result = await this.simulated.run(work)
    const { violation } = this.#replay ?? {}
    if (violation !== undefined) throw new Error(`The check ${violation.check} has failed: ${violation.message}`)
    return result
  }

  /** For a test that replaces disks, forges requests or pauses a leader's loop, which the checks would take for a defect. */
  stopChecks(): void {
    this.#replay = undefined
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
