/** The part of a run that this file needs. A `RaftRecording` fits. */
interface ReplayedRun {
  readonly moments: ReadonlyArray<{ readonly number: number | undefined; readonly line: string }>
  readonly skippedLines?: readonly string[] | undefined
}

/**
 * Whether a third or more of a run's steps were skipped. Then it proves nothing that it breaks no rule: a renamed message
 * has that effect, too. Equal steps in a row count once, or the ticks of a clock would outweigh all messages.
 */
export function isUnfitRun({ moments, skippedLines = [] }: ReplayedRun): boolean {
  const taken = moments.filter(({ number, line }, at) => number !== undefined && line !== moments[at - 1]?.line)
  return skippedLines.length > 0 && 2 * skippedLines.length >= taken.length
}
