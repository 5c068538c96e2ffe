import type { ErrorDetails } from '#base/errors/sandbox-error'
import type { Operation, Violation } from './history-search'

const MAX_ROWS = 12
/** With the marks and the bars, a line has at most 96 columns, which leaves room for a test runner's indentation. */
const MAX_CALL_COLUMNS = 32
const MAX_RESULT_COLUMNS = 20
const BAR_COLUMNS = 36

const endOf = (operation: Operation) => (operation.outcome === 'known' ? operation.returnedAt : Infinity)
const resultOf = (operation: Operation) => (operation.outcome === 'known' ? operation.output : 'unknown')

/** Returns the message of a violation, with a chart of its calls, and the details with their whole texts. */
export function describeViolation(violation: Violation): { readonly message: string; readonly details: ErrorDetails } {
  const { partition, operations, blocked, expected, needed } = violation
  const shown = chooseCalls(violation)
  const where = partition === '' ? '' : ` on ${shorten(JSON.stringify(partition), MAX_CALL_COLUMNS)}`
  const call = shorten(blocked.input.label, MAX_CALL_COLUMNS)
  const hidden = operations.length - shown.length
  const lines = [
    `No order of the calls${where} explains the ${needed.size === 1 ? 'result' : 'results'} marked with ✗.`,
    `${call} returned ${shorten(resultOf(blocked), 50)}.`,
    // A search that has reached its limit may have ended at a call that is correct.
    ...(expected === resultOf(blocked)
      ? []
      : [`In the order that gets furthest, the model returns ${shorten(expected, 40)}.`]),
    '',
    ...drawCalls(shown, violation),
    ...(hidden === 0 ? [] : ['', `The chart shows ${shown.length} of ${operations.length} calls${where}.`]),
  ]
  const calls = shown.map((each) => ({ call: each.input.label, result: resultOf(each) }))
  return { message: lines.join('\n'), details: { partition, expected, calls } }
}

/** Returns the calls with contradicting results, and the nearest writes that may have led to them. */
function chooseCalls({ operations, blocked, needed, writes, resets }: Violation): Operation[] {
  const marked = operations.filter(({ input }) => needed.has(input))
  const start = marked[0]?.calledAt ?? blocked.calledAt
  const end = marked.reduce((latest, each) => Math.max(latest, endOf(each)), 0)
  const earlier = operations.filter(({ input, calledAt }) => writes.has(input) && !needed.has(input) && calledAt < end)
  const since = earlier.findLast((each) => resets.has(each.input) && endOf(each) < start)?.calledAt ?? 0
  const distance = ({ calledAt }: Operation) => Math.abs(calledAt - blocked.calledAt)
  const nearest = (list: Operation[]) => list.toSorted((one, other) => distance(one) - distance(other))
  const known = nearest(earlier.filter((each) => each.outcome === 'known' && each.returnedAt > since))
  // A write with an unknown outcome is often the cause, however long ago it began.
  const unknown = nearest(earlier.filter(({ outcome }) => outcome === 'unknown'))
  return [...nearest(marked), ...known.slice(0, MAX_ROWS / 2), ...unknown, ...known.slice(MAX_ROWS / 2)]
    .slice(0, MAX_ROWS)
    .toSorted((one, other) => one.calledAt - other.calledAt)
}

/** Draws a bar for each call. Only the order of starts and ends is known, so they are evenly spaced. */
function drawCalls(shown: readonly Operation[], { needed }: Violation): string[] {
  const moments = shown.flatMap((each) => [each.calledAt, endOf(each)]).filter(Number.isFinite)
  moments.sort((one, other) => one - other)
  const spacing = Math.min(4, Math.floor(BAR_COLUMNS / moments.length))
  const width = moments.length * spacing
  const rows = shown.map((each) => {
    const from = moments.indexOf(each.calledAt) * spacing
    const bar =
      each.outcome === 'known'
        ? `├${'─'.repeat(moments.indexOf(each.returnedAt) * spacing - from - 1)}┤`
        : `├${'╌'.repeat(width - from - 1)}`
    // Most writes return nothing.
    const isVoid = each.outcome === 'known' && each.input.result === undefined && !needed.has(each.input)
    const result = isVoid ? '' : ` → ${shorten(resultOf(each), MAX_RESULT_COLUMNS)}`
    // The labels come last, because wide characters would shift the bars.
    const label = `${needed.has(each.input) ? '✗' : ' '} ${shorten(each.input.label, MAX_CALL_COLUMNS)}${result}`
    return `${(' '.repeat(from) + bar).padEnd(width)} ${label}`
  })
  return ['time →', ...rows]
}

/** Keeps both ends of a long text, because values often differ only at the end. */
function shorten(text: string, columns: number): string {
  const characters = Array.from(text)
  if (characters.length <= columns) return text
  return `${characters.slice(0, columns / 2 - 1).join('')}…${characters.slice(-columns / 2).join('')}`
}
