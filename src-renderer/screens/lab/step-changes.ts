import { isRunningIn } from '#renderer/services/live/scene'
import type { RowText } from '#tools/inspection/regions/live-region'
import type { NotableEvent, RegionFrame } from './region-timeline'

/** Returns the row that a store's card draws. The card of a store that is down has none. */
function drawnRow(frame: RegionFrame, storeId: number): RowText | undefined {
  const isUp = isRunningIn(frame, storeId) || frame.nodes.get(storeId) === 'paused'
  return isUp ? frame.replicas.get(storeId)?.row : undefined
}

/**
 * Returns the drawn rows that differ from the previous step, by store. One event can save, commit and apply an entry, so
 * the kind of a step does not say whether a row has changed.
 * @param isRequest Whether the step is a request. If it names another key, the cards draw another row, but no raw engine changes.
 */
export function changedRows(before: RegionFrame, now: RegionFrame, isRequest: boolean): ReadonlyMap<number, RowText> {
  const rows = new Map<number, RowText>()
  for (const storeId of now.replicas.keys()) {
    const oldRow = drawnRow(before, storeId)
    const row = drawnRow(now, storeId)
    if (row === undefined) continue
    if (row.key === oldRow?.key ? row.value !== oldRow.value : !isRequest) rows.set(storeId, row)
  }
  return rows
}

/**
 * Returns the change of a replica that came before an action, among the notable events with the action's number. An action
 * is no event of the simulation, and takes the number of the last event. So the cursor cannot stop between the two.
 */
export function changeBeforeAction(ofEvent: readonly NotableEvent[]): NotableEvent | undefined {
  const [first] = ofEvent
  if (first?.kind !== 'action') return undefined
  return ofEvent.find(({ replica }) => replica !== undefined && replica.atMs < (first.atMs ?? 0))
}

/** Returns the store that is the subject of an event's sentence, if any. */
export const subjectOf = ({ replica, message, answer, storeId }: NotableEvent): number | undefined =>
  replica?.storeId ?? message?.from ?? answer?.storeId ?? storeId
