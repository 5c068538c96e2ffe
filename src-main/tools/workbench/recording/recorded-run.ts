import type { Disk } from '#base/env'
import type { OperationList } from '#database/raw-engines/operations/operation'
import { formatOperation } from '#database/raw-engines/operations/operation-text'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import { engineErrorReason } from '../operations/engine-error'
import { launcherIn } from '../operations/engine-launcher'
import { EngineSession } from '../operations/engine-session'
import type { RunContext, TestedEngine } from '../runs/run'

/** The names of the files in the directory of a recording. */
export const recordedFiles = {
  /** The engine's directory. */
  engine: 'engine',
  /** A file that is written after the first opening and after each operation, so that the trace shows when they ended. */
  marks: 'marks',
  /** The output of strace. */
  trace: 'trace',
} as const

const DONE_MARK = '"done"'

export interface RecordedRunOptions extends Pick<TestedEngine, 'open'>, Pick<RunContext, 'doing'> {
  readonly disk: Disk
}

/**
 * Runs operations in the process that strace observes, and writes a mark after each. If one fails, the last mark has
 * the reason.
 */
export async function runRecorded(
  { columnFamilies, operations }: OperationList,
  directory: string,
  { open, disk, doing }: RecordedRunOptions,
): Promise<void> {
  const marksFile = await disk.open(`${directory}/${recordedFiles.marks}`, { mode: 'open-or-create' })
  const writeMark = (json: string) => marksFile.write(0, new TextEncoder().encode(json))
  try {
    const launcher = launcherIn(`${directory}/${recordedFiles.engine}`, { open }, columnFamilies)
    const session = await EngineSession.start(launcher, { columnFamilies, operations })
    await writeMark(DONE_MARK)
    for (const operation of operations) {
      doing(() => formatOperation(operation))
      await session.run(operation)
      await writeMark(DONE_MARK)
    }
    doing(() => text('engines.itsClosing'))
    await session.close()
  } catch (thrown) {
    await writeMark(JSON.stringify(engineErrorReason(thrown)))
  }
}

/** Returns the reason for a failure that a mark records, or undefined if the operation succeeded. */
export function failureInMark(mark: Uint8Array): TextValue | undefined {
  const json = new TextDecoder().decode(mark)
  return json === DONE_MARK ? undefined : (JSON.parse(json) as TextValue)
}
