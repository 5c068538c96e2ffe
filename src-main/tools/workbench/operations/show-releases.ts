import type { EngineOperation, OperationList } from '#database/raw-engines/operations/operation'

/** The length above which a list is left as it is: it is not fully shrunk, and each scan would cost attempts. */
const MAX_OPERATIONS = 20

/**
 * Writes out the snapshot that a plain scan takes and releases, if a failure needs that release. Shrinking hides
 * it, because one scan is shorter than a snapshot and its release.
 * @param fails tests a candidate
 */
export async function showReleases(
  list: OperationList,
  fails: (list: OperationList) => Promise<boolean>,
): Promise<OperationList> {
  if (list.operations.length > MAX_OPERATIONS) return list
  let shown = list
  for (const [index, scan] of [...list.operations.entries()].reverse()) {
    if (scan.kind !== 'scan' || scan.at !== 'now') continue
    const { operations } = shown
    const snapshot = 1 + operations.reduce((max, each) => Math.max(max, 'snapshot' in each ? each.snapshot : 0), 0)
    const take = { kind: 'snapshot', snapshot } as const
    const read = { ...scan, at: snapshot }
    const release = { kind: 'release', snapshot } as const
    const replacedBy = (...steps: readonly EngineOperation[]) => ({
      ...list,
      operations: operations.flatMap((each, at) => (at === index ? steps : each)),
    })
    if (await fails(replacedBy(take, read))) continue
    const withoutRead = replacedBy(take, release)
    shown = (await fails(withoutRead)) ? withoutRead : replacedBy(take, read, release)
  }
  return shown
}
