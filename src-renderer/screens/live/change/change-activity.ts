import type { RequestMoment } from '#renderer/services/live/request-moment'

/** The rows of the picture that take the shown step, and the messages between them. Row 0 has the coordinators. */
export interface ChangeActivity {
  readonly rows: ReadonlySet<number>
  readonly arrows: ReadonlyArray<{ readonly from: number; readonly to: number }>
}

/** Returns the active rows and the messages of the shown step. `storeIds` gives the store of each row. */
export function changeActivityOf(
  request: RequestMoment | undefined,
  storeIds: ReadonlyArray<number | undefined>,
): ChangeActivity {
  const { step, mark, messages = [] } = request ?? {}
  const rowOf = (storeId: number | undefined) => storeIds.indexOf(storeId ?? 0)
  const rows = (mark?.storeIds ?? (step ? [step.stage.nodeId] : [])).map((nodeId) => Math.max(0, rowOf(nodeId)))
  const calls = (step?.stages ?? []).flatMap(({ nodeId, peerId }) => {
    if (step?.kind === 'report-change') return { from: rowOf(nodeId), to: 0 }
    return step?.kind === 'send-command' ? { from: 0, to: rowOf(peerId) } : []
  })
  const arrows = [...calls, ...messages.map(({ from, to }) => ({ from: rowOf(from), to: rowOf(to) }))]
  return { rows: new Set(rows), arrows: arrows.filter(({ from, to }) => from >= 0 && to >= 0) }
}
