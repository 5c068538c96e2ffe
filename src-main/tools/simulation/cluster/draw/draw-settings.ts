import type { Random } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { TOPOLOGY_LIMITS } from '#database/cluster/cluster-topology'
import { text } from '#locales/tools/lab-text'
import type { RunSettings } from '../run-settings'
import { nodeSettingsOf, overrideRules, type SettingOverrides } from '../setting-overrides'
import { hasSingleReplicas, type SimulatedEngines } from '../simulated-engines'
import type { RunWeights } from './draw-focus'

/** The chance that a setting differs from its default. Most runs have a few that do. */
const OVERRIDE_CHANCE = 0.2
/** The settings that are varied more often, because they change the path through the code and not just the timing. */
const OFTEN_CHANGED = ['readMode', 'replicas']
const OFTEN_CHANCE = 0.35
/** The chance of a store count that the focus does not name. Large clusters spend their events on heartbeats. */
const ANY_SIZE_CHANCE = 0.1

/**
 * Draws the cluster, the network and the disks of a run.
 * @throws SandboxError ENGINE_NOT_SUPPORTED if `engines` may lose acknowledged writes, which the checks would report
 */
export function drawSettings(
  seed: string,
  random: Random,
  { isDurable, storeCountChoices }: RunWeights,
  engines?: SimulatedEngines,
): RunSettings {
  // The longer messages take, the more requests overlap.
  const minDelayMs = random.pick([0.1, 0.2, 1, 5])
  // Fork the generator, so that these choices do not affect the rest of a seed.
  const storageRandom = random.fork('storage')
  const sizeRandom = random.fork('size')
  const settings: RunSettings = {
    seed,
    coordinators: random.pick([1, 1, 2, 3, 3, 3, 3, 4, 4, 5]),
    stores: sizeRandom.chance(ANY_SIZE_CHANCE)
      ? sizeRandom.integer(1, TOPOLOGY_LIMITS.stores)
      : random.pick(storeCountChoices),
    network: {
      delay: [minDelayMs, (10 * minDelayMs * random.pick([1, 3, 10])) / 10],
      loss: 0,
      duplicate: 0,
      reorder: random.fork('reorder').pick([0, 0.01, 0.1, 0.1]),
    },
    disk: {
      sync: random.pick([
        [0.1, 1],
        [0.5, 5],
        [0, 0.1],
      ] as const),
    },
    engine: storageRandom.pick([isDurable ? 'durable' : undefined, 'durable']),
    segmentBytes: storageRandom.pick([undefined, 1_000, 10_000]),
    estimateBytes: random.fork('estimates').pick([undefined, undefined, 4_096, 1_000_000]),
    messageBytes: random.fork('messages').pick([undefined, undefined, undefined, 1, 2_000]),
    overrides: drawOverrides(random),
    program: undefined,
  }
  return engines === undefined ? settings : withEngines(settings, random.fork('engines'), engines)
}

function withEngines(drawn: RunSettings, random: Random, engines: SimulatedEngines): RunSettings {
  const { addedEngines } = engines.settings
  const settings = { ...drawn, tableEngine: addedEngines && random.pick(addedEngines), ...engines.settings }
  const { vary = {} } = engines.added?.find(({ module }) => module.name === settings.tableEngine)?.module ?? {}
  for (const [name, choices] of Object.entries(vary))
    settings.engineSettings = { [name]: String(random.fork(name).pick(choices)), ...settings.engineSettings }
  if (!hasSingleReplicas(settings, engines)) return settings
  const { tableEngine: name = '' } = settings
  const isPersistent = engines.added?.find(({ module }) => module.name === name)?.module.persistent !== false
  if (!isPersistent || engines.lacksSyncWrites === true)
    throw new SandboxError(
      'ENGINE_NOT_SUPPORTED',
      text(isPersistent ? 'labErrors.needsSyncWrites' : 'labErrors.notPersistent', { name }),
    )
  const overrides = Object.fromEntries(Object.entries(settings.overrides ?? {}).filter(([key]) => key !== 'replicas'))
  return { ...settings, engine: undefined, overrides }
}

function drawOverrides(random: Random): SettingOverrides | undefined {
  const overrides: Record<string, string> = {}
  for (const [name, { randomChoices }] of overrideRules) {
    // Each setting has its own generator, so that adding one does not change the others of a seed.
    const own = random.fork(`setting ${name}`)
    if (own.chance(OFTEN_CHANGED.includes(name) ? OFTEN_CHANCE : OVERRIDE_CHANCE))
      overrides[name] = own.pick(randomChoices)
  }
  const { electionTimeoutMs, heartbeatMs } = nodeSettingsOf(overrides).raft
  // Keep heartbeats frequent enough that a late one does not cause an election.
  if (2 * heartbeatMs > electionTimeoutMs) overrides['raft.heartbeatMs'] = String(electionTimeoutMs / 4)
  return Object.keys(overrides).length === 0 ? undefined : overrides
}
