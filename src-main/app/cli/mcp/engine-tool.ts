import { z } from 'zod'
import { fileSystems } from '#base/env/common/file-systems'
import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { pluralize } from '#base/strings/pluralize'
import { english } from '#locales/app/text'
import { parseLinkAddress } from '#tools/lab/common/links'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import { EngineTests, type TestResult } from '#tools/workbench/engine-tests'
import { chooseFirstSeed } from '#tools/workbench/first-seed'
import { effortToRead } from '#tools/workbench/rank-findings'
import { runNames, type Finding, type RunName } from '#tools/workbench/run-events'
import { programCommand } from '../command'
import { describeIgnoredCapabilities, describeUncalledMethods } from '../engine/capabilities'
import type { NamedEngine } from '../engine/engine-command'
import { formatFinding, linkToFinding } from '../engine/findings'
import { runLink } from './format-tool-result'
import { defineTool, withTimeLimit, type McpSettings } from './mcp-tool'

/** The fraction of the time limit that is spent searching. Starting the processes and shrinking need the rest. */
const SEARCH_SHARE = 0.4

/** Creates the tool that runs `engine test` without saving files. */
export const engineTool = ({ spec, sharedWords }: NamedEngine, { website }: McpSettings) => {
  // All calls share their seeds. Otherwise, a rare defect would seem fixed after any change.
  let firstSeed: number | undefined
  return defineTool({
    name: 'test_engine',
    title: 'Test the raw engine',
    description:
      `Tests the raw engine ${sharedWords} as it is on disk now, and shows the shortest operation list that makes it fail, with the ` +
      'expected and actual results. It stops at the first such defect. Call it again after changing the code.',
    input: {
      only: z.array(z.enum(runNames)).min(1).optional().describe('Only these kinds of test. Default: all'),
      seconds: z.int().min(5).max(300).default(45).describe('The time limit for all tests together'),
      fileSystem: z
        .enum(fileSystems)
        .default('ext4')
        .describe('With strict, a power loss can lose any file name whose directory was not synced'),
    },
    source: 'tested code',
    async run({ only, seconds, fileSystem }, context) {
      const runs = runNames.filter((run) => only?.includes(run) !== false)
      const results = new Map<RunName, TestResult<Finding>>()
      const defectFound = new AbortController()
      let ignoredCapabilities: readonly string[] = []
      let uncalledLines: readonly string[] = []
      const tests = new EngineTests<Finding>(context, {
        engine: spec,
        runs,
        timeMs: Math.ceil((1000 * seconds * SEARCH_SHARE) / runs.length),
        fileSystem,
        firstSeed: () => (firstSeed ??= chooseFirstSeed(context.environment, context.env.random)),
        keep: (_run, finding) => finding,
        onEvent(event) {
          if (event.kind === 'observed') {
            ignoredCapabilities = event.engine.ignoredCapabilities ?? []
            uncalledLines = describeUncalledMethods(event.engine)
          }
          if (event.kind === 'ended' || event.kind === 'shortened') results.set(event.run, event.result)
          // One defect with its operations is enough to work on, and the other runs would mostly find it again.
          if (event.kind === 'ended' && event.result.findings.some(({ operations }) => operations !== undefined)) {
            defectFound.abort()
          }
          if (event.kind === 'begun' || event.kind === 'progress') context.output.progress(`testing: ${event.run}`)
        },
      })
      await withTimeLimit(context, 1000 * seconds, async (signal) => {
        const searchController = new LinkedAbortController(signal, defectFound.signal)
        await tests.run(searchController.signal).catch((thrown: unknown) => {
          if (!defectFound.signal.aborted || !SandboxError.is(thrown, 'CANCELLED')) throw thrown
        })
        await tests.shrink(signal)
      }).catch((thrown: unknown) => {
        if (context.signal.aborted || !SandboxError.is(thrown, 'CANCELLED')) throw thrown
      })
      const defects = [...results]
        .flatMap(([run, { findings }]) => findings.map((finding) => ({ run, finding })))
        .filter(({ finding }) => finding.sameAs === undefined)
        .sort((one, other) => effortToRead(one.run, one.finding) - effortToRead(other.run, other.finding))
      const [clearestDefect] = defects
      const statuses = runs.map((run) => `${run}: ${runStatus(results.get(run))}`)
      if (ignoredCapabilities.length > 0) statuses.push(describeIgnoredCapabilities(ignoredCapabilities))
      if (clearestDefect === undefined) {
        const verdicts = [...results.values()].map(runVerdict)
        const isIncomplete = verdicts.includes('incomplete') || !verdicts.includes('passed')
        const finishedPrefix = isIncomplete ? 'The test is incomplete. In what could be tested, no' : 'No'
        const verdict = results.size < runs.length ? 'Time ran out. So far, no' : finishedPrefix
        return {
          lines: [`${verdict} defect was found.`, ...statuses, ...uncalledLines],
          next: ['A longer search can find rarer defects.'],
        }
      }
      const { run, finding } = clearestDefect
      const link = await linkToFinding(run, finding)
      const strict = fileSystem === 'strict' ? ' --file-system strict' : ''
      return {
        lines: [
          `FAILED: ${pluralize(defects.length, 'finding')}. One mistake can cause several. The clearest, from ${run}:`,
          formatFinding(finding),
          ...statuses,
        ],
        next: [
          ...runLink(link && parseLinkAddress(link), website),
          `To save it as a file for the Workbench: ${programCommand(context, `engine test ${sharedWords}${strict} --first-seed ${firstSeed}`)}`,
        ],
      }
    },
  })
}

function runStatus(result: TestResult<Finding> | undefined): string {
  if (result === undefined) return 'not finished'
  const [firstFinding] = result.findings
  if (firstFinding !== undefined) return `FAILED, ${english(firstFinding.title)}`
  const { skipped, checks, gaps = [], notes } = result
  const verdict = runVerdict(result)
  if (skipped !== undefined) return `${verdict}, ${english(skipped)}`
  const prefix = verdict === 'passed' ? verdict : `${verdict}, after`
  return [`${prefix} ${pluralize(checks, 'check')}.`, ...[...gaps, ...notes].map(english)].join(' ')
}
