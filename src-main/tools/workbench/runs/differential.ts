import type { Random } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import type { OperationList } from '#database/raw-engines/operations/operation'
import { launcherIn, launcherOn, type EngineLauncher } from '../operations/engine-launcher'
import { generateCycles } from '../operations/generate-cycles'
import { generateBoundarySizes } from '../operations/generate-large-data'
import { generateAllKinds } from '../operations/generate-operations'
import { itemOfSeed } from '../operations/swarm'
import { describeUnsyncedKill, withoutKills, withSyncedKills } from '../operations/synced-kills'
import { tryOperations } from '../operations/try-operations'
import type { WorkbenchRun, RunContext, TestedEngine } from './run'
import { searchForFailure } from './search'

/** The kinds of list for consecutive seeds. Half are mixed, because many defects need a rare order of small operations. */
const listKinds = (
  ['long-keys', 'queue', 'many-snapshots', 'large-batches', 'boundary-sizes', 'long-values'] as const
).flatMap((kind) => ['mixed', 'cycles', 'mixed', kind] as const)

/** Runs random operations on the engine and on the reference model, and compares their answers. */
export const differential: WorkbenchRun = async (context) => {
  const { engine, env, doing } = context
  return searchForFailure(context, {
    name: 'differential',
    seedsPerRound: listKinds.length,
    generate: (random, seed) =>
      withSyncedKills(withoutKills(generateList(random, seed, engine), engine), engine.supports),
    refuses: (list) => describeUnsyncedKill(list, engine.supports),
    attempt: async (list) => {
      const launcher = await emptyEngineLauncher(context, list.columnFamilies)
      return { checks: list.operations.length, failure: await tryOperations(list, launcher, env.clock, doing) }
    },
  })
}

function generateList(random: Random, seed: number, { supports, usesDisk }: TestedEngine): OperationList {
  const kind = itemOfSeed(listKinds, seed)
  if (kind === 'cycles' && supports.persistent) return generateCycles(random, Math.floor(seed / 4), supports.limits)
  // `withSyncedKills` makes kills safe for any engine. On a simulated disk, the `power-loss` run already covers them.
  const survivesProcessDeath = supports.survivesProcessDeath || !usesDisk
  if (kind === 'boundary-sizes') return generateBoundarySizes(random, { ...supports, survivesProcessDeath: true })
  return generateAllKinds(random, { ...supports, survivesProcessDeath, usesDisk }, kind === 'cycles' ? 'mixed' : kind)
}

/** Returns a launcher for an empty engine. It uses a simulated disk if the engine allows that, which is faster. */
export async function emptyEngineLauncher(
  { engine, directory }: Pick<RunContext, 'engine' | 'directory'>,
  columnFamilies: readonly string[],
): Promise<EngineLauncher> {
  if (engine.usesDisk) {
    return launcherOn(new SimulatedDisk({ random: new SeededRandom(0), silentAfterEnd: true }), engine, columnFamilies)
  }
  return launcherIn(await directory(), engine, columnFamilies)
}
