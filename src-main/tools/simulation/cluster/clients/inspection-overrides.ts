import type { OpenNode } from '#database/cluster/node/node-platform'
import { CoordinatorNode } from '#database/coordinator/coordinator-node'
import type { Engine } from '#database/engine/engine'
import type { EngineContext } from '#database/engine/engine-context'
import { StoreNode } from '#database/store/store-node'

/**
 * Makes a store serve reads from its local state while the run is inspected. With its clock paused, a leader may be
 * unable to prove that it still leads, or to apply what is committed.
 */
export function readLocallyWhenInspected({ role }: OpenNode, isInspected: () => boolean): void {
  if (!(role instanceof StoreNode)) return
  const { storage } = role
  const patchedEngines = new Set<Engine>()
  const engineOf = storage.engineOf.bind(storage)
  storage.engineOf = (region) => {
    const engine = engineOf(region)
    if (patchedEngines.has(engine)) return engine
    patchedEngines.add(engine)
    const newReader = engine.newReader.bind(engine)
    const local = (context: EngineContext) => (isInspected() ? { ...context, readMode: 'local' as const } : context)
    engine.newReader = (context) => newReader(local(context))
    const { transactions } = engine
    if (transactions === undefined) return engine
    const readTransactions = transactions.readTransactions.bind(transactions)
    transactions.readTransactions = (context, scope, read) => readTransactions(local(context), scope, read)
    return engine
  }
}

/**
 * Makes a coordinator name the actual leaders while the run is inspected. With its clock paused, it would not learn of
 * a new one.
 * @param leaderOf returns the store that leads a region, or 0 if none does
 */
export function reportLeadersWhenInspected(
  { role }: OpenNode,
  isInspected: () => boolean,
  leaderOf: (regionId: number) => number,
): void {
  if (!(role instanceof CoordinatorNode)) return
  const { reports } = role
  const reportedLeaderOf = reports.leaderOf.bind(reports)
  reports.leaderOf = (regionId) => (isInspected() ? leaderOf(regionId) : reportedLeaderOf(regionId))
}
