// A burst has hundreds of requests in flight, which no search through all orders could check. So at most two of them
// share a key: the keys do not affect each other, and the timestamps say in which order the writes took effect.

import { groupBy } from '#base/collections'
import { findOrder, type SeenRequest } from './find-order'
import type { Answer, RegionModel } from './region-model'
import { isRead, type ByteString, type UpperBurst, type UpperRequest } from './upper-operation'

/** The kinds that a mixed burst takes in turn. Each write shares its key with the read after it. */
const mixedKinds = ['put', 'get', 'compare-and-set', 'scan', 'delete', 'get', 'put-if-absent', 'get'] as const

/**
 * Returns the requests of a burst, for the keys `k0001`, `k0002` and so on.
 * @param round the number of the burst in its list, with which all its values begin
 */
export function requestsOf({ region, count, of }: UpperBurst, model: RegionModel, round: number): UpperRequest[] {
  return Array.from({ length: count }, (_, at): UpperRequest => {
    const kind = of === 'mixed' ? (mixedKinds[at % mixedKinds.length] ?? 'put') : of
    const number = (of === 'mixed' ? at >> 1 : at) + 1
    const key = `k${String(number).padStart(4, '0')}`
    if (kind === 'scan') return { kind, region, entries: [], start: key, end: `${key}0`, '&': true }
    // Every third condition fails, so that neighbours have different answers.
    const expected = number % 3 === 0 ? 'other' : (model[0].rows.get(key)?.value ?? '')
    return { kind, region, entries: [{ key, expected, value: `${round}.${number}` }], '&': true }
  })
}

const keyOf = ({ request }: SeenRequest): ByteString | undefined => request.entries[0]?.key ?? request.start

/**
 * Applies the requests of a burst key by key. Writes without a reply take effect.
 * @returns the region after them; or the requests of the first key that no order explains, and the region before these
 */
export function applyBurst(
  before: RegionModel,
  seen: readonly SeenRequest[],
  nowMs: number,
): { readonly model: RegionModel; readonly wrong?: readonly SeenRequest[] } {
  const timestampOf = (requests: readonly SeenRequest[]) =>
    requests.find(({ request }) => !isRead(request))?.reply?.ts ?? 0n
  const byKey = [...groupBy(seen, keyOf).values()].sort((left, right) => Number(timestampOf(left) - timestampOf(right)))
  let model = before
  for (const requests of byKey) {
    const next = findOrder(model, requests, nowMs)
    if (next === undefined) return { model, wrong: requests }
    model = next
  }
  return { model }
}

/** Leaves out the interrupted writes of a burst whose keys are unchanged in the rows that a scan has found afterwards. */
export function withoutLostWrites(before: RegionModel, seen: readonly SeenRequest[], rows: Answer): SeenRequest[] {
  const values = new Map(typeof rows === 'string' ? [] : rows.map(({ key, value }) => [key, value]))
  const hasChanged = (key: ByteString = '') => values.get(key) !== before[0].rows.get(key)?.value
  return seen.filter((each) => each.reply !== undefined || hasChanged(keyOf(each)))
}
