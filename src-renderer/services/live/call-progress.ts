import { lastCallOf } from '#database/tracing/common/request-steps'
import type { StageName } from '#database/tracing/common/stages'
import { stageId } from '#database/tracing/common/trace-order'
import type { RequestMoment } from './request-moment'

/** The states of a call on one store, latest first, each with a stage that proves it by having begun or ended. */
const proofs = [
  ['applied', 'rawEngine.write', 'ended'],
  ['committed', 'stateMachine.onApply', 'begun'],
  ['committed', 'raftNode.commit', 'begun'],
  ['saved', 'log.sync', 'ended'],
  ['unsaved', 'log.append', 'begun'],
  ['unsaved', 'raft.send', 'begun'],
  ['read', 'rawEngine.get', 'ended'],
  ['proved', 'engine.newReader', 'ended'],
  ['checked', 'service.validate', 'ended'],
] as const satisfies ReadonlyArray<readonly [string, StageName, 'begun' | 'ended']>

/** The progress of a transaction's latest call. Its region need not be the watched one, so it comes from the stages. */
export interface CallProgress {
  readonly regionId: number | undefined
  /** Returns how far the call has got on a store. */
  readonly stateOn: (storeId: number) => (typeof proofs)[number][0] | 'idle'
}

/** Returns the progress of the latest call that has reached a store. */
export function callProgressOf({ stages, pausedIds }: RequestMoment): CallProgress {
  const since = lastCallOf(stages)
  const { regionId, nodeId: leaderId } = since[0] ?? {}
  const index = since.find((each) => each.nodeId === leaderId && each.regionId === regionId && each.entry)?.entry?.index
  // A late follower can still work on the entry of an earlier call.
  const own = since.filter(
    (each) => each.regionId === regionId && (each.entry?.index ?? index) === index && !each.error,
  )
  const stateOn = (storeId: number) => {
    const isProved = ([, name, need]: (typeof proofs)[number]) =>
      own.some(
        (each) =>
          each.nodeId === storeId && each.stage === name && (need === 'begun' || !pausedIds.includes(stageId(each))),
      )
    return proofs.find(isProved)?.[0] ?? 'idle'
  }
  return { regionId, stateOn }
}
