import type { OptionTable } from '#app/options/option-table'
import type { Options } from '#app/options/parse-options'
import { printableLine } from '#base/strings/visible-text'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterSnapshot } from '#database/client/cluster-snapshot'
import type { KeyRange } from '#database/model/key-range'
import { english } from '#locales/app/text'
import { foldersOf } from '#tools/inspection/cluster-source'
import { checkListedRows, checkRead, type ReadCheck } from '#tools/inspection/comparison/check-read'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { exitStatus, jsonLine, type Output } from '../command'
import type { ReachOptions } from '../options'

/** The option that turns off {@link checkRead}. */
export const noCompareOption = {
  'no-compare': {
    help: "do not compare DingoDB's replicas, which reads all of them; rows can then be missing without an error",
  },
} as const satisfies OptionTable

type ReadCheckOptions = ReachOptions & Options<typeof noCompareOption>

/** The clients whose command says itself what its read lacks. */
export const checkedClients = new WeakSet<ClusterClient>()

const checkOptionsOf = (options: ReadCheckOptions, signal: AbortSignal) => ({
  skipsComparison: options['no-compare'],
  signal,
})

/** Runs {@link checkRead} with the command's options. */
export async function checkCommandRead(
  cluster: OperatedCluster,
  snapshot: ClusterSnapshot,
  ranges: readonly KeyRange[],
  options: ReadCheckOptions,
  signal: AbortSignal,
): Promise<ReadCheck | undefined> {
  const client = cluster.client
  const names = foldersOf(client) && (await cluster.catalogue())
  checkedClients.add(client)
  return checkRead(client, snapshot, ranges, { ...checkOptionsOf(options, signal), names })
}

/** Runs {@link checkListedRows} with the command's options. */
export const checkCommandList = (
  cluster: OperatedCluster,
  snapshot: ClusterSnapshot,
  options: ReadCheckOptions,
  signal: AbortSignal,
): Promise<ReadCheck | undefined> => checkListedRows(cluster.client, snapshot, checkOptionsOf(options, signal))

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
  options: ReadCheckOptions,
  output: Output,
): Promise<number> {
  await output.write(options.json ? jsonLine({ count, ...readCheckJson(check) }) : `${count}\n`)
  return reportReadCheck(check, output)
}

/** Returns the fields that `--json` has after a read of DingoDB or of folders. */
export const readCheckJson = (check: ReadCheck | undefined) =>
  check && { replicas: check.outcome, isSnapshot: check.isSnapshot, ...check.ofFolders }
