// An engine that works in the background does not fail each time with the same operations. So a finding records how often
// it failed, and this rate decides how many attempts must pass before the defect counts as gone.
//
// "3 of 10" is only a sample: the true rate may be much lower. Laplace's rule of succession allows for that. After f
// failures in n attempts, the next attempt fails with the probability (f + 1) / (n + 2).

import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'

/** The rate at which the same operations reproduced a defect. The attempt that found it is not counted. */
export interface FailureRate {
  readonly failures: number
  readonly attempts: number
}

/** The number of attempts used to measure a failure rate, and to replay operations whose rate is unknown. */
export const RATE_ATTEMPTS = 10
const MAX_ATTEMPTS = 100
const MAX_MISS_PROBABILITY = 0.01

/** Returns whether the operations are known to pass sometimes. */
export const isIntermittent = (rate: FailureRate | undefined): boolean =>
  rate !== undefined && rate.failures < rate.attempts

/** Returns the probability that a defect which is still there passes this many attempts in a row. */
export function missProbability({ failures, attempts }: FailureRate, passes: number): number {
  let probability = 1
  for (let passed = 0; passed < passes; passed += 1) probability *= 1 - (failures + 1) / (attempts + passed + 2)
  return probability
}

/** Returns how many attempts (1 to 100) are needed to reproduce a defect with a probability of 99 %. */
export function attemptsToReproduce(rate: FailureRate | undefined): number {
  if (rate === undefined) return RATE_ATTEMPTS
  let attempts = 1
  while (attempts < MAX_ATTEMPTS && missProbability(rate, attempts) > MAX_MISS_PROBABILITY) attempts += 1
  return attempts
}

/** Returns a sentence on how often a finding failed, or an empty list unless it is intermittent. */
export function describeFailureRate(rate: FailureRate | undefined): readonly Text[] {
  if (rate === undefined || !isIntermittent(rate)) return []
  const { failures, attempts } = rate
  return [
    failures === 0
      ? text('engines.rate.once', { attempts })
      : text('engines.rate.intermittent', { failures, attempts }),
  ]
}

const RATE_LINE = /^# failed in (\d{1,6}) of (\d{1,6}) attempts\r?\n/m

/** Returns the rate that a file for `engine replay` records, or undefined if it has no valid one. */
export function readFailureRate(fileText = ''): FailureRate | undefined {
  const [, failures = 0, attempts = 0] = RATE_LINE.exec(fileText)?.map(Number) ?? []
  return attempts > 0 && failures <= attempts ? { failures, attempts } : undefined
}

/** Removes the rate from a file for `engine replay`. */
export const withoutRateLine = (fileText: string): string => fileText.replace(RATE_LINE, '')

/** Returns a copy of a finding with this rate, which is also recorded in the text of its operations. */
export function withFailureRate<FindingType extends { readonly operations?: string | undefined }>(
  finding: FindingType,
  rate: FailureRate,
): FindingType & { readonly rate: FailureRate } {
  const rateLine = `# failed in ${rate.failures} of ${rate.attempts} attempts`
  const { operations } = finding
  return { ...finding, rate, operations: operations && withoutRateLine(operations).replace('\n', `\n${rateLine}\n`) }
}
