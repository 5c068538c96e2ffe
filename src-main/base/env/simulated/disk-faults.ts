import type { DiskErrorCode, DiskOperation } from '../disk-error'
import { isAtOrBelow, normalizePath } from '../disk-path'
import type { Random } from '../random'
import type { FailureExtent } from './stored-file'

export type DiskFault =
  /**
   * `extent`: what the failed operation still did; `part` is the beginning of a write or some of the changes of a sync.
   * Default `none`.
   */
  | { readonly kind: 'fail'; readonly code?: DiskErrorCode; readonly extent?: FailureExtent }
  | { readonly kind: 'delay'; readonly delayMs: number }
  /** The operation hangs until the disk crashes. */
  | { readonly kind: 'hang' }
  /** Flips bits in the result of a read, not in the stored data. `bits` is 1 by default. */
  | { readonly kind: 'flip-bits'; readonly bits?: number }

/** A rule that injects a fault into the operations that meet all its conditions. */
export interface DiskFaultRule {
  readonly fault: DiskFault
  /** Default: all operations. */
  readonly operations?: readonly DiskOperation[]
  /** A path includes everything below it. A rename matches with either path. Default: all paths. */
  readonly path?: string | ((path: string) => boolean)
  /** Matching operations to spare first. Default 0. */
  readonly skip?: number
  /** Default: no limit. */
  readonly count?: number
  /** 0 to 1. Default 1. */
  readonly probability?: number
}

export interface ActiveDiskFault {
  readonly hits: number
  remove(): void
}

/** The first matching rule wins. */
export class DiskFaults {
  readonly #random: Random
  readonly #rules = new Set<ActiveRule>()

  constructor(random: Random) {
    this.#random = random
  }

  /** The delay of the first rule that delays operations, or 0 if there is none. */
  get delayMs(): number {
    for (const { fault } of this.#rules) if (fault.kind === 'delay') return fault.delayMs
    return 0
  }

  /** The kind of the first rule, which applies before all others. Undefined if there are no rules. */
  get firstKind(): DiskFault['kind'] | undefined {
    const [first] = this.#rules
    return first?.fault.kind
  }

  add(rule: DiskFaultRule): ActiveDiskFault {
    const active = new ActiveRule(rule, this.#rules)
    this.#rules.add(active)
    return active
  }

  clear(): void {
    this.#rules.clear()
  }

  /** Advances the counters of matching rules. */
  strike(operation: DiskOperation, path: string, otherPath?: string): DiskFault | undefined {
    if (this.#rules.size === 0) return undefined
    for (const rule of this.#rules) {
      const matches = rule.matches(operation, path) || (otherPath !== undefined && rule.matches(operation, otherPath))
      if (matches && rule.strikes(this.#random)) return rule.fault
    }
    return undefined
  }
}

class ActiveRule implements ActiveDiskFault {
  readonly #rule: DiskFaultRule
  readonly #rules: Set<ActiveRule>
  readonly #path: string | ((path: string) => boolean) | undefined
  #passed = 0
  #hits = 0

  constructor(rule: DiskFaultRule, rules: Set<ActiveRule>) {
    this.#rule = rule
    this.#rules = rules
    this.#path = typeof rule.path === 'string' ? normalizePath(rule.path) : rule.path
  }

  get fault(): DiskFault {
    return this.#rule.fault
  }

  get hits(): number {
    return this.#hits
  }

  remove(): void {
    this.#rules.delete(this)
  }

  matches(operation: DiskOperation, path: string): boolean {
    if (this.#rule.operations?.includes(operation) === false) return false
    if (this.#path === undefined) return true
    return typeof this.#path === 'string' ? isAtOrBelow(path, this.#path) : this.#path(path)
  }

  strikes(random: Random): boolean {
    if (this.#passed < (this.#rule.skip ?? 0)) {
      this.#passed++
      return false
    }
    if (!random.chance(this.#rule.probability ?? 1)) return false
    this.#hits++
    if (this.#hits >= (this.#rule.count ?? Infinity)) this.remove()
    return true
  }
}
