import type { Random } from '../../env'
import type { Weights } from './draw-focus'
import type { RunSettings } from './run-settings'

/** Draws the cluster, the network and the disks of a run. */
export function drawSettings(seed: string, random: Random, { isDurable, stores }: Weights): RunSettings {
  // The more time messages take, the more requests meet.
  const least = random.pick([0.1, 0.2, 1, 5])
  // The rest of a seed does not depend on it.
  const storage = random.fork('storage')
  return {
    seed,
    coordinators: random.pick([1, 3, 3, 3, 5]),
    stores: random.pick(stores),
    network: {
      delay: [least, least * random.pick([1, 3, 10])],
      ...{ loss: 0, duplicate: 0, reorder: random.fork('reorder').pick([0, 0.01, 0.1, 0.1]) },
    },
    disk: {
      sync: random.pick([
        [0.1, 1],
        [0.5, 5],
        [0, 0.1],
      ] as const),
    },
    engine: storage.pick([isDurable ? 'durable' : undefined, 'durable']),
    segmentBytes: storage.pick([undefined, 1_000, 10_000]),
    messageBytes: random.fork('messages').pick([undefined, undefined, undefined, 1, 2_000]),
    program: undefined,
  }
}
