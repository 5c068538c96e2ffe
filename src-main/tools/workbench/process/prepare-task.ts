import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { text } from '#locales/tools/workbench-text'
import { readFailureRate } from '../common/failure-rate'
import { hasUpperOperations } from '../common/upper-words'
import { readOriginalList } from '../original-list'
import { replay } from '../replay/replay'
import type { RunName } from '../run-events'
import type { Runs } from '../runs/run'
import { withExt4Comparison } from '../runs/strict-findings'
import type { Task } from '../task'
import type { EngineTask } from './engine-job'

/**
 * Turns the name of a run or the description of a task into a runnable task. Returns undefined for an unknown run.
 * @throws SandboxError RUN_FILE_INVALID
 */
export function prepareTask(
  task: RunName | EngineTask,
  runs: Runs,
  benchTask?: (rows: number) => Task,
): Task | undefined {
  if (typeof task === 'string') return task in runs ? withExt4Comparison(runs[task]) : undefined
  if (task.kind === 'bench') return benchTask?.(task.rows)
  if (hasUpperOperations(task.operations ?? '')) return async () => ({ skipped: text('upperTests.notForRaw') })
  switch (task.kind) {
    case 'replay':
      return replay(parseOperations(task.operations), task.stepping)
    case 'repeat': {
      const operations = task.operations === undefined ? undefined : parseOperations(task.operations)
      const { rule, isShortening, isThorough } = task
      const run = withExt4Comparison(runs[task.run])
      return (context) =>
        run({
          ...context,
          operations,
          savedRate: readFailureRate(task.operations),
          originalList: readOriginalList(task.operations),
          rule,
          isShortening,
          isThorough,
          fileSystem: task.fileSystem ?? context.fileSystem,
        })
    }
  }
}
