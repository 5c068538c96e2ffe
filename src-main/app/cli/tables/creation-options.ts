import { pluralize } from '#base/strings/pluralize'
import type { ClusterClient } from '#database/client/cluster-client'
import { resolveEngineAlias } from '#database/model/rows/table-description'
import { text } from '#locales/app/text'
import type { CommandContext } from '../command'
import { usageError, type Option, type ParsedOptions } from '../options'

const DEFAULT_REPLICAS = 3

export const replicasOption: Option = {
  name: 'replicas',
  placeholder: 'N',
  help: 'replicas of each region (default: 3, or the number of stores if there are fewer; always 1 with an engine other than raft)',
}

export const engineOption: Option = {
  name: 'engine',
  placeholder: 'raft|rocks|memory|NAME',
  help: 'raft (RaftKvEngine, default) replicates; rocks (RocksEngine) keeps one replica on disk; memory (MemEngine) keeps one until its store restarts; NAME is an Engine of "cluster --add-engine FILE"',
}

/**
 * Returns the argument NAME.
 * @throws SandboxError INVALID_ARGUMENT if it is empty.
 */
export function readName(name: string): string {
  if (name === '') throw usageError(text('commandErrors.emptyName'))
  return name
}

/**
 * Returns the value of `--replicas`.
 * @throws SandboxError INVALID_ARGUMENT if it is out of range, or above 1 for an engine without Raft.
 */
export function readReplicas(options: ParsedOptions): number | undefined {
  const replicas = options.wholeNumber('replicas', 1, 9)
  const engine = readEngineOption(options) ?? 'raft'
  if (replicas !== undefined && replicas !== 1 && engine !== 'raft') {
    throw usageError(
      text('commandErrors.singleReplica', { engine, replicas }),
      text('commandErrors.singleReplicaAdvice'),
    )
  }
  return replicas
}

/** Returns the engine that `--engine` names. Only the cluster knows whether it has one of that name. */
export function readEngineOption(options: ParsedOptions): string | undefined {
  const name = options.text('engine')
  return name === undefined ? undefined : resolveEngineAlias(name)
}

/** Returns the given number of replicas or the default. Prints a note if too few nodes have lowered the default. */
export async function chooseReplicas(
  client: ClusterClient,
  given: {
    readonly replicas: number | undefined
    readonly engine: string | undefined
    readonly hasVectors?: boolean
  },
  { output, signal }: CommandContext,
): Promise<number> {
  if (given.replicas !== undefined) return given.replicas
  const engine = given.engine ?? 'raft'
  const onWait = () => {
    output.progress('Waiting for stores that may still be starting')
  }
  const onIndexNodes = given.hasVectors === true ? await client.regions.replicasOnIndexNodes({ signal }) : undefined
  const replicas = onIndexNodes ?? (await client.regions.replicasToCreate(engine, { signal, onWait }))
  output.progress(undefined)
  if (engine === 'raft' && replicas < DEFAULT_REPLICAS) {
    const nodeCount = pluralize(replicas, onIndexNodes === undefined ? 'store' : 'index node')
    const replicaCount = pluralize(replicas, 'replica')
    output.note(`The cluster has ${nodeCount}, so each region gets ${replicaCount} instead of ${DEFAULT_REPLICAS}.`)
  }
  return replicas
}
