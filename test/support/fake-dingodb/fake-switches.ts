import { ClusterRole, type ControlConfigVariable } from '#proto/dingodb/common_pb'
import { isBefore, type Release } from './releases'

const ofCoordinators = ['FLAGS_enable_balance_leader', 'FLAGS_enable_balance_region']
export const FAILURE_DOMAIN_GUARD = 'FLAGS_enable_failure_domain_guard'
export const FAILURE_DOMAIN_PLACEMENT = 'FLAGS_enable_failure_domain_placement'
const ofStores = ['FLAGS_region_enable_auto_split', 'FLAGS_region_enable_auto_merge']

/** The settings that ControlConfig changes. Each node has its own, as in DingoDB. */
export class FakeSwitches {
  /** The names of those that are off. */
  readonly off = new Set<string>()
  /** Makes 4.0.0 answer "query" as the main branch does since April 2026. Releases take it for an invalid value. */
  knowsQuery = false
  /** The number of errors that the node has written to its log. */
  loggedErrors = 0
  readonly #node: { readonly role: ClusterRole; readonly release: Release }

  constructor(node: { readonly role: ClusterRole; readonly release: Release }) {
    this.#node = node
  }

  get #names(): readonly string[] {
    return this.#node.role === ClusterRole.COORDINATOR ? ofCoordinators : ofStores
  }

  /** As DingoDB's tool does before a backup. */
  switchOff(): void {
    for (const name of this.#names) this.off.add(name)
  }

  readonly controlConfig = (request: { readonly controlConfigVariable: readonly ControlConfigVariable[] }) => ({
    controlConfigVariable: request.controlConfigVariable.map(({ name, value }) => this.#answer(name, value)),
  })

  // Helper::HandleBoolControlConfigVariableByName; DoControlConfig has the names of the coordinators.
  #answer(name: string, value: string) {
    const isMain = !isBefore(this.#node.release, 'main-2026-09')
    const hasDomains = isMain && this.#node.role === ClusterRole.COORDINATOR
    const isKnown =
      this.#names.includes(name) || (hasDomains && [FAILURE_DOMAIN_GUARD, FAILURE_DOMAIN_PLACEMENT].includes(name))
    const current = String(!this.off.has(name))
    if (isKnown && value === 'query' && (isMain || this.knowsQuery)) return { name, value: current }
    if (isKnown && (value === 'true' || value === 'false')) {
      if (value === 'true') this.off.delete(name)
      else this.off.add(name)
      return { name, value, isAlreadySet: value === current }
    }
    this.loggedErrors += 1
    return { name, value: isKnown && !isBefore(this.#node.release, '4.0.0') ? current : value, isErrorOccurred: true }
  }
}
