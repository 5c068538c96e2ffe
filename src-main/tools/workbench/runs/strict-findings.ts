import { isPartOfLock } from '#base/env/disk'
import { parentPath } from '#base/env/disk-path'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { STRICT_COMMENT } from '../finding-file'
import type { Finding } from '../run-events'
import type { RunContext, WorkbenchRun } from './run'

/** The maximum number of lost file names shown for each directory. */
const MAX_SHOWN_NAMES = 4

/**
 * Wraps a run so that its findings on the strict file system are retried on ext4. Each finding then says whether it
 * needs the strict one and which sync is missing, and its operations record the file system.
 */
export const withExt4Comparison =
  (run: WorkbenchRun): WorkbenchRun =>
  async (context) => {
    if (context.fileSystem !== 'strict') return run(context)
    const deferredFindings: Finding[] = []
    const report = (found: Finding) => {
      const finding = { ...found, operations: found.operations?.replace('\n', `\n${STRICT_COMMENT}\n`) }
      // Report intermediate results of `engine shrink` at once, because the user can interrupt it.
      if (context.isThorough === true && finding.shortened?.isUnfinished === true) context.report(finding)
      else {
        context.holdFinding?.()
        deferredFindings.push(finding)
      }
    }
    try {
      return await run({ ...context, report })
    } finally {
      for (const finding of deferredFindings) context.report(await compareWithExt4(run, context, finding))
    }
  }

async function compareWithExt4(run: WorkbenchRun, context: RunContext, finding: Finding): Promise<Finding> {
  const { operations, seed, lostNames, details = [] } = finding
  // Only a finding after a power loss has lost names.
  if (operations === undefined || seed === undefined || lostNames === undefined) return finding
  let failsOnExt4 = false
  await run({
    ...context,
    fileSystem: 'ext4',
    operations: parseOperations(operations),
    seeds: () => [seed],
    isShortening: false,
    isThorough: false,
    report: () => {
      failsOnExt4 = true
    },
  })
  return {
    ...finding,
    details: [...details, ...(failsOnExt4 ? [text('engines.alsoOnExt4')] : describeMissingSyncs(lostNames))],
  }
}

function describeMissingSyncs(lostNames: readonly string[]): readonly Text[] {
  const paths = [...new Set(lostNames)].filter((path) => !isPartOfLock(path)).sort()
  const directories = [...new Set(paths.map(parentPath))]
  const missingSyncs = directories.map((directory) => {
    const names = paths.filter((path) => parentPath(path) === directory).map((path) => path.split('/').at(-1))
    const shownNames = names.length > MAX_SHOWN_NAMES ? [...names.slice(0, MAX_SHOWN_NAMES), '…'] : names
    return text('engines.missingSync', { directory, names: shownNames.join(', ') })
  })
  return missingSyncs.length === 0 ? [text('engines.notOnExt4')] : [text('engines.needsStrict'), ...missingSyncs]
}
