import type { StepStage } from './change-steps'

/** RaftKvEngine, RocksEngine and MemEngine, as the stages of Storage name them. */
const requestEngines = ['raft-kv', 'rocks', 'memory'] as const
export type RequestEngine = (typeof requestEngines)[number]

/**
 * Returns the engine that the stages of a request name. It is undefined until Storage has the request, and for
 * transactions without Raft, which have no stage there.
 */
export function engineOfRequest(stages: readonly StepStage[]): RequestEngine | undefined {
  const chosen = stages.findLast(({ stage }) => stage === 'storage.kvPut' || stage === 'storage.kvGet')
  const named = requestEngines.find((engine) => engine === chosen?.cause?.parameters['engine'])
  return named ?? (stages.some(({ stage }) => stage === 'raftManager.route') ? 'raft-kv' : undefined)
}
