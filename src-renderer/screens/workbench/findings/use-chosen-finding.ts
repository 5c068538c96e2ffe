import { computed } from 'vue'
import { useRoute } from 'vue-router'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useWorkbenchStore } from '#renderer/services/stores/workbench-store'
import { parseNumberParam } from '#renderer/services/url-params'
import { firstDifferentStep, stepsOfFinding } from './case-steps'

/** Provides the run, finding and step selected in the URL, and replays the finding to show each step. */
export function useChosenFinding() {
  const client = useApiClient()
  const route = useRoute()
  const workbench = useWorkbenchStore()
  const runs = computed(() => workbench.view?.runs ?? [])

  /** The selected run: the user's choice, else the first with a bug, else the running or stopped one. */
  const run = computed(
    () =>
      runs.value.find((each) => each.run === route.query['run']) ??
      runs.value.find(({ result }) => (result?.findings.length ?? 0) > 0) ??
      runs.value.find(({ state }) => state === 'running') ??
      runs.value.find(({ state }) => state === 'waiting' && workbench.view?.isStopped === true) ??
      runs.value[0],
  )
  const findings = computed(() => run.value?.result?.findings ?? [])
  const findingIndex = computed(() =>
    Math.max(0, Math.min(findings.value.length - 1, (parseNumberParam(route.query['bug']) ?? 1) - 1)),
  )
  const finding = computed(() => findings.value[findingIndex.value])
  function replayInput() {
    const content = finding.value?.operations ?? finding.value?.steps?.length
    if (run.value === undefined || content === undefined) return undefined
    // Progress alone must not trigger a replay. A new duration does: it means a new test, maybe of other code.
    const test = [workbench.view?.engine?.engineId, run.value.result?.tookMs, content]
    return { test, target: { run: run.value.run, finding: findingIndex.value } }
  }
  /** The steps of the replay, or undefined until it has ended. If it fails, only the operations can be shown. */
  const { data: replayedSteps } = useCustomQuery(
    [],
    ({ target }) => client.workbench.replay.mutate(target).catch(() => []),
    { input: replayInput, staysFresh: true, outlastsCluster: true },
  )
  const steps = computed(() =>
    finding.value === undefined
      ? []
      : stepsOfFinding(finding.value, replayedSteps.value?.length ? replayedSteps.value : undefined),
  )
  const step = computed(() => {
    const requestedStep = parseNumberParam(route.query['step']) ?? 0
    if (requestedStep >= 1 && requestedStep <= steps.value.length) return requestedStep - 1
    const firstWrongIndex = firstDifferentStep(steps.value)
    return firstWrongIndex < 0 ? steps.value.length - 1 : firstWrongIndex
  })

  return { run, findings, findingIndex, finding, steps, step, replayedSteps }
}
