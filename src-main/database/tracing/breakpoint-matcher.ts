import { compareBytes } from '#base/bytes/bytes'
import type { Text } from '#locales/text'
import type { Breakpoint, KeyScope } from './breakpoint'
import { stageTitle, type StageName } from './common/stages'
import { parseCondition, type BreakpointCondition, type StageFacts } from './condition'

/** The facts about an entered stage that breakpoints are matched against. */
export interface StageOccurrence {
  readonly stage: StageName
  /** The stage's cause, which has the author's name for a stage of an added Engine. */
  readonly cause?: Text
  readonly nodeName: string
  readonly regionId: number | undefined
  readonly operation: string | undefined
  readonly key: Uint8Array | undefined
  readonly index: number | undefined
  readonly term: number | undefined
  readonly messageType: string | undefined
  readonly peerName: string | undefined
}

interface CountedBreakpoint {
  readonly breakpoint: Breakpoint
  readonly condition: BreakpointCondition
  /** The number of times the breakpoint was hit on this node. */
  hits: number
}

/** Matches stages against a node's breakpoints and counts hits. */
export class BreakpointMatcher {
  readonly #nodeId: number
  /** The breakpoints of this node, including disabled ones, so that they keep their hit counts. */
  #breakpoints: readonly CountedBreakpoint[] = []
  #enabledLocalBreakpoints: readonly CountedBreakpoint[] = []
  /** Includes other nodes' breakpoints, because an operation that they may pause must be traced from the start. */
  #enabledClusterBreakpoints: readonly Breakpoint[] = []
  #unreportedHits = new Map<string, number>()

  constructor(nodeId: number) {
    this.#nodeId = nodeId
  }

  get isArmed(): boolean {
    return this.#enabledClusterBreakpoints.length > 0
  }

  /**
   * Replaces all breakpoints. One that still matches the same stages keeps its hit count. The controller has validated
   * the conditions.
   */
  set(breakpoints: readonly Breakpoint[]): void {
    this.#enabledClusterBreakpoints = breakpoints.filter(({ isEnabled }) => isEnabled)
    const previousById = new Map(this.#breakpoints.map((entry) => [entry.breakpoint.breakpointId, entry]))
    this.#breakpoints = breakpoints
      .filter(({ nodeId }) => nodeId === undefined || nodeId === this.#nodeId)
      .map((breakpoint) => {
        const known = previousById.get(breakpoint.breakpointId)
        const hits = known !== undefined && haveSameCriteria(known.breakpoint, breakpoint) ? known.hits : 0
        return { breakpoint, condition: parseCondition(breakpoint.condition), hits }
      })
    this.#enabledLocalBreakpoints = this.#breakpoints.filter(({ breakpoint }) => breakpoint.isEnabled)
  }

  /** Whether a breakpoint on any node could pause such an operation, which must then be traced. */
  mayStop(operation: string, regionId: number | undefined, key: Uint8Array | undefined): boolean {
    return this.#enabledClusterBreakpoints.some(
      (breakpoint) =>
        (breakpoint.operation === undefined || breakpoint.operation === operation) &&
        (breakpoint.regionId === undefined || breakpoint.regionId === regionId) &&
        keyMatches(breakpoint.keys, key),
    )
  }

  /** Whether a breakpoint could pause such a message although it belongs to no traced operation. */
  mayStopMessage(messageType: string): boolean {
    return this.#enabledLocalBreakpoints.some(
      ({ breakpoint }) => breakpoint.messageType === messageType && breakpoint.operation === undefined,
    )
  }

  /** Counts a hit for every matching breakpoint, and returns the first one that has reached its `hitCount`. */
  match(occurrence: StageOccurrence): Breakpoint | undefined {
    let triggeredBreakpoint: Breakpoint | undefined
    for (const entry of this.#enabledLocalBreakpoints) {
      if (!matches(entry, occurrence)) continue
      entry.hits += 1
      const { breakpointId, hitCount } = entry.breakpoint
      this.#unreportedHits.set(breakpointId, (this.#unreportedHits.get(breakpointId) ?? 0) + 1)
      if (entry.hits >= hitCount) triggeredBreakpoint ??= entry.breakpoint
    }
    return triggeredBreakpoint
  }

  /** Returns the hits since the last call, by breakpoint. */
  takeHits(): ReadonlyArray<readonly [breakpointId: string, count: number]> {
    if (this.#unreportedHits.size === 0) return []
    const hits = [...this.#unreportedHits]
    this.#unreportedHits = new Map()
    return hits
  }
}

function matches({ breakpoint, condition }: CountedBreakpoint, occurrence: StageOccurrence): boolean {
  return (
    (breakpoint.stage === undefined || breakpoint.stage === occurrence.stage) &&
    (breakpoint.regionId === undefined || breakpoint.regionId === occurrence.regionId) &&
    (breakpoint.operation === undefined || breakpoint.operation === occurrence.operation) &&
    (breakpoint.messageType === undefined || breakpoint.messageType === occurrence.messageType) &&
    keyMatches(breakpoint.keys, occurrence.key) &&
    condition(factsOf(occurrence))
  )
}

/** Whether a key has one of the scope's prefixes. Without a scope, everything matches; with one, a missing key does not. */
export function keyMatches(keys: KeyScope | undefined, key: Uint8Array | undefined): boolean {
  if (keys === undefined) return true
  return key !== undefined && keys.prefixes.some((prefix) => areSameBytes(key.subarray(0, prefix.length), prefix))
}

function factsOf(occurrence: StageOccurrence): StageFacts {
  return {
    stage: stageTitle(occurrence),
    node: occurrence.nodeName,
    region: occurrence.regionId,
    operation: occurrence.operation,
    get key() {
      if (occurrence.key === undefined) return undefined
      return Array.from(occurrence.key.subarray(0, 1024), (byte) => String.fromCharCode(byte)).join('')
    },
    index: occurrence.index,
    term: occurrence.term,
    message: occurrence.messageType,
    peer: occurrence.peerName,
  }
}

/** Whether two breakpoints match the same stages and can share a hit count. */
export function haveSameCriteria(left: Breakpoint, right: Breakpoint): boolean {
  return (
    left.stage === right.stage &&
    left.nodeId === right.nodeId &&
    left.regionId === right.regionId &&
    left.operation === right.operation &&
    left.messageType === right.messageType &&
    left.condition === right.condition &&
    areSameKeys(left.keys, right.keys)
  )
}

function areSameKeys(left: KeyScope | undefined, right: KeyScope | undefined): boolean {
  if (left === undefined || right === undefined) return left === right
  return (
    left.prefixes.length === right.prefixes.length &&
    left.prefixes.every((prefix, position) => areSameBytes(prefix, right.prefixes[position]))
  )
}

const areSameBytes = (left: Uint8Array, right: Uint8Array | undefined): boolean =>
  right !== undefined && compareBytes(left, right) === 0
