import type { NodeFaultCondition } from '#database/client/common/cluster-conditions'
import { nodeFaultKinds, type NodeFault } from '#database/model/node-fault'

/** The faults that one node has reported. */
export interface FaultsOfNode {
  /** The id of the store, or undefined for a coordinator. */
  readonly storeId: number | undefined
  /** The node's address, as `host:port`. */
  readonly address: string
  readonly faults?: readonly NodeFault[] | undefined
}

/** Groups the faults of nodes into one condition for each kind, the most serious first. */
export function faultConditions(reports: readonly FaultsOfNode[]): readonly NodeFaultCondition[] {
  return nodeFaultKinds.flatMap((kind) => {
    const nodes = reports.flatMap(({ storeId, address, faults = [] }) => {
      const fault = faults.find((each) => each.kind === kind)
      return fault === undefined ? [] : [{ storeId, address, reason: fault.reason }]
    })
    nodes.sort((left, right) => left.address.localeCompare(right.address))
    return nodes.length === 0 ? [] : [{ kind, nodes }]
  })
}
