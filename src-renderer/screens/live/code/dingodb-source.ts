import type { StorageMode } from '#database/tracing/common/request-engine'
import type { StageEvent } from '#database/tracing/stage-event'

/**
 * DingoDB's source file for each stage; the first match wins. Paths are relative to `src` of dingo-store, as of April
 * 2026. braft and dingo-sdk are separate repositories.
 */
const sourcesByStage: ReadonlyArray<readonly [stages: RegExp, source: string]> = [
  [/^client\./, 'dingo-sdk'],
  [/^service\./, 'server/store_service.cc'],
  [/^storage\./, 'engine/storage.cc'],
  [/^engine\./, 'engine/raft_store_engine.cc'],
  [/^rawEngine\./, 'engine/rocks_raw_engine.cc'],
  [/^raftManager\./, 'raft/raft_node_manager.cc'],
  [/^raftNode\.propose|^raft\.(?:\w+Peer|handOver|changeVoters)/, 'raft/raft_node.cc'],
  [/^raft(?:Node)?\./, 'braft'],
  [/^log\./, 'log/rocks_log_storage.cc'],
  [/^stateMachine\./, 'raft/store_state_machine.cc'],
  [/^closure\./, 'raft/state_machine.cc'],
  [/^snapshot\./, 'handler/raft_snapshot_handler.cc'],
  [/^coordinator\.(?:validateTable|planRegions|validateDrop)/, 'coordinator/coordinator_control_meta.cc'],
  [/^coordinator\.commitMeta/, 'coordinator/coordinator_control_fsm.cc'],
  [/^coordinator\./, 'coordinator/coordinator_control_coor.cc'],
  [/^region\.(?:split|freeze|unfreeze|merge|startChild|removeSource)/, 'handler/raft_apply_handler.cc'],
  [/^region\.peersChanged/, 'event/store_state_machine_event.cc'],
  [/^region\.report/, 'store/heartbeat.cc'],
  [/^region\.(?:saveMeta|updateMeta|updateState)/, 'meta/store_meta_manager.cc'],
  [/^region\./, 'store/region_controller.cc'],
]

/** Returns the DingoDB file or library that implements a stage, or undefined if there is none. */
export function dingoDbSourceOf({ stage }: StageEvent, storageMode: StorageMode): string | undefined {
  // DingoDB's stores do not serve MemEngine.
  if (storageMode === 'memory' && /^(?:engine|rawEngine|closure)\./.test(stage)) return undefined
  if (storageMode === 'added' && /^(?:engine|closure)\./.test(stage)) return undefined
  if (storageMode === 'rocks' && /^(?:engine|closure)\./.test(stage)) return 'engine/mono_store_engine.cc'
  return sourcesByStage.find(([pattern]) => pattern.test(stage))?.[1]
}
