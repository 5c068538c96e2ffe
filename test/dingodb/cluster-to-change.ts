import { setImmediate } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { CommandLine } from '../app/cli/support'
import { FakeDingoDB, type FakeDingoDBOptions } from '../support/fake-dingodb/fake-dingodb'

/** It has replicas on the stores 20001 to 20003, and the first one leads. */
export const CHANGED_REGION_ID = 1_055

/** Opens a fake DingoDB with four stores and three index nodes in simulated time. `run` takes words separated by spaces. */
export async function clusterToChange(moment: 'end' | 'killed' = 'end', more: FakeDingoDBOptions = {}) {
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
  const cluster = await FakeDingoDB.open({ clock, stores: 4, withVectors: true, withWrites: true, moment, ...more })
  // A node waits for the calls that hang in it, which takes simulated time.
  onTestFinished(() => clock.finish(cluster.close()))
  const region = cluster.region(CHANGED_REGION_ID)
  region.storeIds = [20_001, 20_002, 20_003]
  region.leaderStoreId = 20_001
  async function run(command: string, options: { readonly interruptAfterMs?: number; readonly input?: string } = {}) {
    const line = new CommandLine()
    line.connect = ({ coordinators, ...rest }) =>
      cluster.client(command.includes('--node') ? { coordinators, ...rest } : rest)
    line.standardInput = new TextEncoder().encode(options.input ?? '')
    if (options.interruptAfterMs !== undefined) clock.setTimer(options.interruptAfterMs, () => line.interrupt.abort())
    let hasEnded = false
    const outcome = line.run(...command.split(' ')).finally(() => (hasEnded = true))
    // Node's streams, which read the input, do not run in simulated time.
    while (!(await clock.runUntil(() => hasEnded, { timeMs: 1_000 }))) await setImmediate()
    return outcome
  }
  return { clock, cluster, region, run }
}

/** Returns all items of a scan. */
export async function allOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = []
  for await (const item of items) all.push(item)
  return all
}
