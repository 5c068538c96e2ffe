import { printableLine } from '#base/strings/visible-text'
import type { ClusterClient } from '#database/client/cluster-client'
import type { KeyRange } from '#database/model/key-range'
import { english } from '#locales/app/text'
import { checkRead, type ReadCheck } from '#tools/inspection/comparison/check-read'
import { foldersOf } from '#tools/inspection/folder-source'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { exitStatus, jsonLine, type Output } from '../command'
import type { Option, ParsedOptions } from '../options'

/** The option that turns off {@link checkRead}. */
export const noCompareOption: Option = {
  name: 'no-compare',
  help: "do not compare the counts of DingoDB's replicas, which reads all of them; rows can then be missing without an error",
}

/** The clients whose command says itself what its read lacks. */
export const checkedClients = new WeakSet<ClusterClient>()

/** Runs {@link checkRead} unless the user has turned it off, or reads a saved cluster. */
export async function checkCommandRead(
  cluster: OperatedCluster,
  ranges: readonly KeyRange[],
  options: ParsedOptions,
  signal: AbortSignal,
  required = ranges,
): Promise<ReadCheck | undefined> {
  const skipsComparison = options.flag('no-compare') || options.text('saved') !== undefined
  const client = cluster.client()
  const names = foldersOf(client) && (await cluster.catalogue())
  checkedClients.add(client)
  return checkRead(client, ranges, { skipsComparison, required, names, signal })
}

/** Prints what was not compared, and returns the exit status. */
export function reportReadCheck(check: ReadCheck | undefined, output: Output): number {
  for (const [position, note] of (check?.notes ?? []).entries()) {
    const code = position === 0 && check?.ofFolders ? `${check.ofFolders.code}: ` : ''
    output.note(code + printableLine(english(note)))
  }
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

/** Returns the fields that `--json` has if replicas were to be compared, or folders were read. */
export const readCheckJson = (check: ReadCheck | undefined) => check && { replicas: check.outcome, ...check.ofFolders }
