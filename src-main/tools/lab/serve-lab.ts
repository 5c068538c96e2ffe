import { SandboxError } from '#base/errors/sandbox-error'
import { RemoteCalls, type PostMessage } from '#base/remote-calls'
import { text } from '#locales/tools/lab-text'
import { simulateWithCoverage } from '../simulation/cluster/coverage'
import { formatRun, parseRun, type SimulationRun } from '../simulation/cluster/run-file'
import { shrinkRun } from '../simulation/cluster/shrink'
import { attemptRun, replayDeadlineMs } from '../simulation/cluster/shrink-attempt'
import { replayRun, type ClusterReport } from '../simulation/cluster/simulate-cluster'
import { namesUserEngine, type SimulatedEngines } from '../simulation/cluster/simulated-engines'
import type { LabCalls, LabHostCalls } from './lab-calls'
import { LabRun } from './lab-run'
import { storyLines } from './story-lines'

const PROGRESS_INTERVAL_EVENTS = 1_000

/**
 * Serves the Lab's calls in a thread of their own. The thread is warm after the first run, so later runs are several
 * times faster.
 * @param loadEngines loads the user's engines, when a run first needs them. A browser has none
 * @returns the handler for messages from the program
 */
export function serveLab(post: PostMessage, loadEngines?: () => Promise<SimulatedEngines>): PostMessage {
  let run: LabRun | undefined
  let loading: Promise<SimulatedEngines> | undefined
  const givenEngines = () => (loading ??= loadEngines?.())

  async function enginesOf({ settings }: SimulationRun): Promise<SimulatedEngines | undefined> {
    if (!namesUserEngine(settings)) return undefined
    if (loadEngines === undefined) throw new SandboxError('ENGINE_NOT_AVAILABLE', text('labErrors.noEnginesInBrowser'))
    return givenEngines()
  }

  function requireRun(): LabRun {
    if (run === undefined) throw new SandboxError('INVALID_ARGUMENT', text('labErrors.noRun'))
    return run
  }

  const calls: LabCalls = {
    async open(text) {
      const newRun = LabRun.open(text, undefined, await enginesOf(parseRun(text)))
      run?.close()
      run = newRun
      newRun.onChange((view) => {
        if (run !== newRun) return
        const isRecorded = view.branches.every(({ state }) => state === 'done')
        host.notify('changed', view, isRecorded ? newRun.text : undefined)
      })
      return newRun.view
    },
    recording: (branch) => requireRun().recording(branch),
    region: (branch, regionId) => JSON.stringify(requireRun().region(branch, regionId)),
    act: (position, texts) => requireRun().act(position, texts),
    remove: (branch) => {
      requireRun().remove(branch)
    },
    resume: () => {
      requireRun().resume()
    },
    text: () => requireRun().text,
    branchText: (branch) => requireRun().branchText(branch),
    ask: (nodeRequest) => requireRun().ask(nodeRequest),
    async trySeed(seed, events, options) {
      // A planted bug is meant to be the only one.
      const engines = options.bug === undefined ? await givenEngines() : undefined
      disableStackTraces(engines)
      let lastPostedEvent = 0
      const onProgress = (event: number) => {
        if (event < lastPostedEvent + PROGRESS_INTERVAL_EVENTS) return
        lastPostedEvent = event
        host.notify('progress', event)
      }
      const { report, coverage } = await simulateWithCoverage(seed, events, { ...options, engines, onProgress })
      const { run: triedRun, ...result } = report
      const { violation } = result
      if (violation !== undefined && namesUserEngine(triedRun.settings)) await requireRepeatable(report, engines)
      return { ...result, coverage, found: violation && { text: formatRun(triedRun), check: violation.check } }
    },
    async shrink(text, helperCount) {
      let lastPostedRun: SimulationRun | undefined
      await shrinkRun(parseRun(text), {
        lanes: helperCount + 1,
        async attempt(candidate, lane) {
          const attempt = await (lane === 0 ? calls.attempt(candidate) : host.call('attempt', lane - 1, candidate))
          host.notify('attempted')
          return attempt
        },
        onProgress(shortestRun) {
          if (shortestRun !== lastPostedRun) host.notify('shorter', formatRun(shortestRun), shortestRun.actions.length)
          lastPostedRun = shortestRun
        },
      })
    },
    async explain(text) {
      const given = parseRun(text)
      const engines = await enginesOf(given)
      const { run: replayed } = await replayRun(given, { engines, untilMs: replayDeadlineMs(given) })
      const story = await storyLines(replayed, undefined, Infinity, engines)
      return { text: formatRun(replayed), violation: replayed.violation, story }
    },
    async attempt(candidate) {
      const engines = await enginesOf(candidate)
      disableStackTraces(engines)
      return attemptRun(candidate, engines)
    },
  }

  const host = new RemoteCalls<LabHostCalls>(calls, post)
  return host.receive
}

/** Replays a failing run, because the checks at loading cannot see all that a user's engine depends on. */
async function requireRepeatable({ run, traceHash }: ClusterReport, engines?: SimulatedEngines): Promise<void> {
  if ((await replayRun(run, { engines })).traceHash === traceHash) return
  const failure = { seed: run.settings.seed, reason: run.violation?.message ?? '' }
  throw new SandboxError('ENGINE_NOT_SUPPORTED', text('labErrors.notRepeated', failure), {
    advice: text('labErrors.makeRepeatable'),
  })
}

/**
 * Turns off stack traces. Every run has expected errors, and their stacks cost a tenth of its time. The errors of a user's
 * engine need them for its line.
 */
function disableStackTraces(engines: SimulatedEngines | undefined): void {
  if (!namesUserEngine(engines?.settings ?? {})) Error.stackTraceLimit = 0
}
