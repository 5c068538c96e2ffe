import { english } from '#locales/tools/text'
import { formatRun, type SimulationRun } from '../simulation/cluster/run-file'
import type { SimulatedEngines } from '../simulation/cluster/simulated-engines'
import { riskOf } from './common/lab-verdicts'
import { LabRun } from './lab-run'
import type { LabBranch } from './lab-view'
import { MAX_STORY_ACTIONS } from './story/tell-story'

/**
 * Returns the Lab's "What happened" story of a run in English. Simulates the run once more to record it.
 * @param run the run as a replay has reported it
 * @param maxActions the limit on the run's length; beyond {@link MAX_STORY_ACTIONS}, only the last actions are listed
 * @returns no lines if the run breaks no rule, exceeds that limit, or the signal aborts
 */
export async function storyLines(
  run: SimulationRun,
  signal?: AbortSignal,
  maxActions = MAX_STORY_ACTIONS,
  engines?: SimulatedEngines,
): Promise<readonly string[]> {
  if (run.violation === undefined || run.actions.length > maxActions || signal?.aborted === true) return []
  const labRun = LabRun.open(formatRun({ ...run, branches: [] }), Infinity, engines)
  const branch = await new Promise<LabBranch | undefined>((resolve) => {
    const finish = () => {
      signal?.removeEventListener('abort', finish)
      labRun.close()
      resolve(labRun.view.branches[0])
    }
    signal?.addEventListener('abort', finish)
    labRun.onChange(({ branches }) => {
      if (branches[0]?.state === 'done') finish()
    })
  })
  const { story, violation } = branch ?? {}
  if (story === undefined || violation === undefined) return []
  const lines = story.map(({ step, text }) => `${(step === undefined ? '' : `${step}.`).padStart(4)} ${english(text)}`)
  const details = [story.at(-1)?.why, riskOf(violation)].filter((detail) => detail !== undefined)
  return ['What happened:', ...lines, ...details.map((detail) => `     ${english(detail)}`)]
}
