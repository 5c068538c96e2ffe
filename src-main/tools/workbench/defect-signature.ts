/** Describes a defect without the seed, keys and times of the run that found it. See docs/reference/ci-reports.md. */
export interface DefectSignature {
  /** The kind of failure, such as `election-safety`. */
  readonly symptom: string
  /** The kinds of operations or faults in the shortest run that shows the defect, such as `delete`. */
  readonly needs: readonly string[]
}

/** Whether a known defect can explain a failure: the symptom is the same, and the run has all that the defect needs. */
export const explainsFailure = (knownDefect: DefectSignature, failure: DefectSignature): boolean =>
  knownDefect.symptom === failure.symptom && knownDefect.needs.every((need) => failure.needs.includes(need))

/** Returns the first line of a message with its keys, values, paths and numbers replaced by `…`. */
export const normalizeMessage = (message: string): string =>
  (message.split('\n', 1)[0] ?? '')
    .slice(0, 500)
    .replace(/'[^']*'|"[^"]*"|[^\s“]*[/\\][^\s”]*|\b(?:0x)?[\da-f]*\d(?:[\da-f]|[,.]\d)*|\d+/g, '…')

/** The number of defects at which a search stops even if asked to keep going, because it must shrink each one. */
export const MAX_DEFECTS = 12
