import { printableLine } from '#base/strings/visible-text'
import type { ClusterClient } from '#database/client/cluster-client'
import type { KeyRange } from '#database/model/key-range'
import { english } from '#locales/app/text'
import { checkRead, type ReadCheck } from '#tools/inspection/comparison/check-read'
import { exitStatus, jsonLine, type Output } from '../command'
import type { Option, ParsedOptions } from '../options'

/** The option that turns off {@link checkRead}. */
export const noCompareOption: Option = {
  name: 'no-compare',
  help: "do not compare the counts of DingoDB's replicas, which reads all of them; rows can then be missing without an error",
}

/** Runs {@link checkRead} unless the user has turned it off, or reads a saved cluster. */
export function checkCommandRead(
  client: ClusterClient,
  ranges: readonly KeyRange[],
  options: ParsedOptions,
  signal: AbortSignal,
  required = ranges,
): Promise<ReadCheck | undefined> {
  const skipsComparison = options.flag('no-compare') || options.text('saved') !== undefined
  return checkRead(client, ranges, { skipsComparison, required, signal })
}

/** Prints what was not compared, and returns the exit status. */
export function reportReadCheck(check: ReadCheck | undefined, output: Output): number {
  for (const note of check?.notes ?? []) output.note(printableLine(english(note)))
  return check?.outcome === 'incomplete' ? exitStatus.incomplete : exitStatus.ok
}

/** Prints the result of `scan --count`, and returns the exit status. */
export async function printCount(
  count: number,
  check: ReadCheck | undefined,
  options: ParsedOptions,
  output: Output,
): Promise<number> {
  await output.write(options.flag('json') ? jsonLine({ count, ...readCheckJson(check) }) : `${count}\n`)
  return reportReadCheck(check, output)
}

/** Returns the field that `--json` has if replicas were to be compared. */
export const readCheckJson = (check: ReadCheck | undefined) => check && { replicas: check.outcome }
