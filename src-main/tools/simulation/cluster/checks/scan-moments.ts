// Linearizability is checked key by key, so it allows a scan whose keys are each from another moment. This check looks for
// one moment that suits all keys, between the call of the scan and its first row.

import { groupBy } from '#base/collections'
import type { KeyValueOperation } from '#tools/simulation/client-history'

/** A scan that has succeeded. */
export interface WholeScan {
  readonly calledAt: number
  /** The position in the history at which the first row arrived, or at which an empty scan ended. */
  readonly firstRowAt: number
  /** The value of each key that the scan has covered, by its name in the history; null if it has none. */
  readonly values: ReadonlyMap<string, string | null>
}

interface Write {
  readonly key: string
  readonly value: string | null
  readonly calledAt: number
  /** Infinity if the write may have had no effect. */
  readonly returnedAt: number
}

/**
 * Returns a function that finds a key whose value in a scan fits no moment together with those of the keys before it.
 * A value can hold from the call of its write until a write that certainly came later has returned.
 */
export function createMomentCheck(operations: readonly KeyValueOperation[]): (scan: WholeScan) => string | undefined {
  const writesByKey = groupBy(operations.flatMap(writesOf), ({ key }) => key)
  return ({ calledAt, firstRowAt, values }) => {
    // Positions are whole numbers, and a moment is the time just after one.
    let spans = [{ from: calledAt, until: firstRowAt }]
    for (const [key, value] of values) {
      const writes = writesByKey.get(key) ?? []
      const sources = [{ key, value: null, calledAt: -1, returnedAt: -1 }, ...writes].filter(
        (write) => write.value === value && write.calledAt < firstRowAt,
      )
      const endOf = (source: Write) =>
        writes.reduce(
          (end, write) => (write.calledAt > source.returnedAt ? Math.min(end, write.returnedAt) : end),
          Infinity,
        )
      const held = sources.map((source) => ({ from: source.calledAt, until: endOf(source) }))
      const shared = spans.flatMap((span) =>
        held.map(({ from, until }) => ({ from: Math.max(from, span.from), until: Math.min(until, span.until) })),
      )
      // Of the spans with the same start, the longest is enough.
      const possible = shared.filter(({ from, until }) => from < until).sort((one, other) => one.until - other.until)
      spans = [...new Map(possible.map((span) => [span.from, span])).values()]
      if (spans.length === 0) return key
    }
    return undefined
  }
}

function writesOf(operation: KeyValueOperation): Write[] {
  const { input, calledAt } = operation
  if (input.kind === 'get' || (operation.outcome === 'known' && operation.output === false)) return []
  const value = input.kind === 'put' ? input.value : input.kind === 'delete' ? null : input.replacement
  return [
    { key: input.key, value, calledAt, returnedAt: operation.outcome === 'known' ? operation.returnedAt : Infinity },
  ]
}
