import { printableLine } from '../../../base/strings/visible-text'
import { looksLikeEvent } from './log-events'

/** The part of a log that one test has printed. */
export interface LoggedRun {
  /** The name of the test. Empty for the lines before the first test. */
  readonly name: string
  readonly text: string
  /** For each line of `text`, its number in the file. */
  readonly lineNumbers: readonly number[]
  /** Whether it may contain lines from a test that ran in parallel. */
  readonly isMixed: boolean
}

interface OpenRun {
  readonly name: string
  readonly lines: string[]
  readonly lineNumbers: number[]
  hasEvents: boolean
  isMixed: boolean
}

const MOST_NAME = 100
const testLine = /^(?:=== (RUN|CONT|NAME)|\s*--- (PASS|FAIL|SKIP):)\s+(\S+)/
/** `t.Log` indents its lines, and Go says which test they belong to. */
const isFromTestLog = (line: string | undefined): boolean => line?.startsWith('    ') === true

/** Splits the output of `go test` into the tests that have events. Any other log is one run. */
export function splitRaftLog(logText: string): readonly LoggedRun[] {
  const lines = logText.split(/(?<=\n)/)
  const runs: OpenRun[] = []
  const byTest = new Map<string, OpenRun>()
  const parallel = new Set<string>()

  function begin(name: string): OpenRun {
    const parent = name.includes('/') ? byTest.get(name.slice(0, name.lastIndexOf('/'))) : undefined
    // A subtest uses the cluster that its parent has started.
    const isShared = parent?.hasEvents === true
    const run = isShared ? parent : { name, lines: [], lineNumbers: [], hasEvents: false, isMixed: false }
    if (!isShared) runs.push(run)
    byTest.set(name, run)
    return run
  }

  let current = begin('')
  const isVerbose = /^=== RUN\s/m.test(logText)
  for (const [place, line] of lines.entries()) {
    const [, change, result, test = ''] = testLine.exec(line) ?? []
    // Without -v, the lines of `t.Log` follow the result of their test.
    const hasLogBelow = result !== undefined && !isVerbose && isFromTestLog(lines[place + 1])
    if (change === 'RUN' || hasLogBelow) current = begin(test)
    else if (change !== undefined) current = byTest.get(test) ?? current
    if (change === 'CONT') parallel.add(test)
    if (result !== undefined) parallel.delete(test)
    current.lines.push(line)
    current.lineNumbers.push(place + 1)
    if (!looksLikeEvent(line)) continue
    current.hasEvents = true
    current.isMixed ||= parallel.size > 1 && !isFromTestLog(line)
  }

  const withEvents = runs.filter(({ hasEvents }) => hasEvents)
  if (withEvents.length <= 1) {
    const lineNumbers = lines.map((_line, place) => place + 1)
    return [{ name: nameOf(withEvents[0]), text: logText, lineNumbers, isMixed: withEvents[0]?.isMixed === true }]
  }
  return withEvents.map((run) => ({
    name: nameOf(run),
    text: run.lines.join(''),
    lineNumbers: run.lineNumbers,
    isMixed: run.isMixed,
  }))
}

const nameOf = (run: OpenRun | undefined): string => printableLine(run?.name.slice(0, MOST_NAME) ?? '')
