import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { hasOneReplica, resolveEngineAlias } from '#database/model/rows/table-description'
import { english } from '#locales/app/text'
import type { ReplicaOptions } from '#tools/operations/change-table'
import type { CommandContext } from '../command'

export const replicasOption = {
  replicas: {
    placeholder: 'N',
    range: [1, 9],
    help: 'replicas of each region (default: 3, or the number of stores if there are fewer; always 1 with an Engine that does not replicate)',
  },
} as const satisfies OptionTable

export const engineOption = {
  engine: {
    placeholder: 'raft|rocks|memory|NAME',
    help: 'the Engine, the layer that serves regions above the raw engine: raft (RaftKvEngine, default) replicates; rocks (RocksEngine) keeps one replica on disk; memory (MemEngine) keeps one until its store restarts; NAME is an Engine of "cluster --add-engine FILE"',
  },
} as const satisfies OptionTable

/**
 * Returns the argument NAME.
 * @throws SandboxError INVALID_ARGUMENT if it is empty.
 */
export function readName(name: string): string {
  if (name === '') throw usageError('NAME is empty.')
  return name
}

/**
 * Returns the value of `--replicas`.
 * @throws SandboxError INVALID_ARGUMENT if it is out of range, or above 1 for an engine without Raft.
 */
export function readReplicas(options: Options<typeof replicasOption & typeof engineOption>): number | undefined {
  const replicas = options.replicas
  const engine = readEngineOption(options) ?? 'raft'
  if (replicas !== undefined && replicas !== 1 && hasOneReplica(engine)) {
    throw usageError(
      `--engine ${engine} has a single replica, not ${replicas}.`,
      'Omit --replicas, or use --engine raft.',
    )
  }
  return replicas
}

/** Returns the engine that `--engine` names. Only the cluster knows whether it has one of that name. */
export function readEngineOption(options: Options<typeof replicasOption & typeof engineOption>): string | undefined {
  const name = options.engine
  return name === undefined ? undefined : resolveEngineAlias(name)
}

/** Returns the options with which a command lets an operation choose the number of replicas. */
export const replicaOptionsOf = ({ output, signal }: CommandContext): ReplicaOptions => ({
  signal,
  onWait: () => output.progress('Waiting for stores that may still be starting'),
  onWarning: (warning) => output.note(english(warning)),
})
