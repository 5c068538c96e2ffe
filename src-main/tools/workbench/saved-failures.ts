import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/workbench-text'
import { isIntermittent, readFailureRate } from './common/failure-rate'
import { hasOperations, readFoundBy, replayFileTask } from './finding-file'
import { reproduce, type ReproductionAttempt } from './reproduce'
import { runNames, type RunName, type RunResult } from './run-events'

/** The folder to which `engine test` saves its findings. */
export const ENGINE_FAILURES_FOLDER = 'engine-failures'

/** A file with operations on which an engine has failed. */
export interface SavedFailure {
  /** The path, which begins with {@link ENGINE_FAILURES_FOLDER}. */
  readonly file: string
  readonly content: string
  readonly run: RunName
}

/** Returns the name of the engine on which a file's defect was found, if the file has it. */
export const readEngineName = (content: string): string | undefined =>
  (/^# found in the engine (.*)$/m.exec(content) ?? /^# (.*): \d+ of [\d,]+ operations? left/m.exec(content))?.[1]

/** Adds the name of the engine to a file with operations, unless shrinking has done so. */
export const withEngineName = (content: string, name: string | undefined): string =>
  name === undefined || !hasOperations(content) || readEngineName(content) !== undefined
    ? content
    : content.replace('\n', () => `\n# found in the engine ${name}\n`)

/**
 * Reads the saved failures in the order of their runs, shortest first. It leaves out those without operations, such as
 * broken rules, which their runs always test.
 */
export async function readSavedFailures(files: {
  listFolder(path: string): Promise<readonly string[]>
  readFile(path: string, kind: 'operations'): Promise<Uint8Array>
}): Promise<readonly SavedFailure[]> {
  const failures: SavedFailure[] = []
  for (const name of (await files.listFolder(ENGINE_FAILURES_FOLDER)).toSorted()) {
    if (!name.endsWith('.ops')) continue
    const file = `${ENGINE_FAILURES_FOLDER}/${name}`
    const content = new TextDecoder().decode(await files.readFile(file, 'operations'))
    if (hasOperations(content)) failures.push({ file, content, run: readFoundBy(content)?.run ?? 'differential' })
  }
  return failures.sort(
    (left, right) =>
      runNames.indexOf(left.run) - runNames.indexOf(right.run) || left.content.length - right.content.length,
  )
}

/** Replays a saved failure. If that is not possible, the result has a gap that names the file. */
export async function replaySavedFailure(
  { file, content, run }: SavedFailure,
  runAttempt: (attempt: ReproductionAttempt) => Promise<RunResult>,
): Promise<RunResult> {
  const task = replayFileTask(content)
  // A project collects many fixed failures, so only those that depend on timing or on lost sectors get several attempts.
  const needsSeveral = run === 'power-loss' || run === 'concurrency' || isIntermittent(readFailureRate(content))
  const result = await (needsSeveral ? reproduce(task, runAttempt) : runAttempt(task)).catch(
    (thrown: unknown): RunResult => {
      if (!SandboxError.is(thrown, 'RUN_FILE_INVALID')) throw thrown
      return { findings: [], checks: 0, notes: [], skipped: thrown.fullText, tookMs: 0 }
    },
  )
  const reasons =
    result.skipped === undefined || result.isInapplicable === true ? (result.gaps ?? []) : [result.skipped]
  return {
    ...result,
    gaps: reasons.map((reason) => text('engines.notReplayed', { file, reason })),
    findings: result.findings.slice(0, 1).map((finding) => ({
      ...finding,
      // Only the file has the run, the rate and the settings, which later replays need.
      [finding.steps === undefined ? 'operations' : 'savedOperations']: content,
      seed: task.seed,
      replayedFile: file,
    })),
  }
}
