import { pluralize } from '#base/strings/pluralize'
import type { ClusterClient } from '#database/client/cluster-client'
import { storageEngineNames, type StorageEngineName } from '#database/model/rows/table-description'
import { text } from '#locales/app/text'
import type { CommandContext } from '../command'
import { usageError, type Option, type ParsedOptions } from '../options'

const DEFAULT_REPLICAS = 3

export const replicasOption: Option = {
  name: 'replicas',
  placeholder: 'N',
  help: 'replicas of each region (default: 3, or the number of stores if there are fewer; always 1 with --engine rocks or memory)',
}

export const engineOption: Option = {
  name: 'engine',
  placeholder: 'raft|rocks|memory',
  help: 'raft (RaftKvEngine, default) replicates; rocks (RocksEngine) keeps one replica on disk; memory (MemEngine) keeps one until its store restarts',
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

/**
 * Returns the storage engine that `--engine` names.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function readEngineOption(options: ParsedOptions): StorageEngineName | undefined {
  // `mono` is an alias, because DingoDB's protocol calls this engine STORE_ENG_MONO_STORE.
  if (options.text('engine') === 'mono') return 'rocks'
  return options.choice('engine', storageEngineNames)
}

/** Returns the given number of replicas or the default. Prints a note if too few nodes have lowered the default. */
export async function chooseReplicas(
  client: ClusterClient,
  given: {
    readonly replicas: number | undefined
    readonly engine: StorageEngineName | undefined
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
