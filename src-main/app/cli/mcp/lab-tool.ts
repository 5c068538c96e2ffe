import { z } from 'zod'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { ownNodeNames } from '#database/model/node-names'
import { addressOfRun } from '#tools/lab/common/links'
import { storyLines } from '#tools/lab/story-lines'
import { focuses } from '#tools/simulation/cluster/draw/draw-focus'
import type { PlantedBugName } from '#tools/simulation/cluster/planted-bugs'
import { formatRun, parseRun } from '#tools/simulation/cluster/run-file'
import { replayDeadlineMs } from '#tools/simulation/cluster/shrink-attempt'
import { replayRun } from '#tools/simulation/cluster/simulate-cluster'
import { programCommand, type CommandContext } from '../command'
import { DEFAULT_EVENTS, searchSeeds } from '../lab/search-seeds'
import { shrinkInThreads } from '../lab/shrink-in-threads'
import { runLink } from './format-tool-result'
import { defineTool, withTimeLimit, type McpSettings } from './mcp-tool'

const bugEffects: Readonly<Record<PlantedBugName, string>> = {
  'early-answers': 'stores confirm entries before they are on disk',
  'early-results': 'stores answer writes before applying them',
  'long-leases': 'a replaced leader still answers reads',
  'double-writes': 'stores apply commands twice',
}
const bugList = Object.entries(bugEffects).map(([name, effect]) => `${name}: ${effect}`)

/** Creates the tool that runs `lab search` and `lab shrink` in one call. */
export const labTool = ({ website }: McpSettings) =>
  defineTool({
    name: 'search_lab',
    title: 'Search for a violation in the Lab',
    description:
      'Simulates clusters with random load, crashes and partitions until a rule breaks, shortens that run, and explains it step ' +
      "by step. It never touches the user's cluster. Without a planted bug, it normally finds nothing.",
    input: {
      bug: z
        .enum(Object.keys(bugEffects) as PlantedBugName[])
        .optional()
        .describe(`A bug to plant. ${bugList.join('; ')}`),
      focus: z.enum(focuses).optional().describe('The main subject of the runs. Default: each in turn'),
      seed: z.int().min(0).max(1e12).default(1).describe('The first seed. The same seed gives the same run'),
      seconds: z.int().min(1).max(300).default(40).describe('The time limit for searching and shortening together'),
    },
    source: 'simulation',
    async run({ bug, focus, seed, seconds }, context) {
      let runCount = 0
      const onResult = () => context.output.progress(`searching: ${pluralize((runCount += 1), 'run')}`)
      const search = { first: seed, seeds: 1e6, events: DEFAULT_EVENTS, focus, bug }
      const result = await withTimeLimit(context, 1000 * seconds, async (signal) => {
        const failingRun = await searchSeeds({ ...context, signal }, search, onResult).catch((thrown: unknown) => {
          if (context.signal.aborted || !SandboxError.is(thrown, 'CANCELLED')) throw thrown
          return undefined
        })
        if (failingRun === undefined) return undefined
        const onShorter = (actions: number) =>
          context.output.progress(`shortening: ${pluralize(actions, 'action')} left`)
        const text = await shrinkInThreads({ ...context, signal }, failingRun.run, onShorter)
        return { seed: failingRun.seed, text, isShortest: !signal.aborted }
      })
      if (result === undefined && runCount === 0) {
        return { lines: [`No run finished within ${seconds} s.`], next: ['Try again with more seconds.'] }
      }
      if (result === undefined) {
        return {
          lines: [`No rule was broken in ${pluralize(runCount, 'run')} within ${seconds} s. Rare bugs need more runs.`],
          next: [`To continue, use seed ${seed + runCount}, or more seconds.`],
        }
      }
      const { lines, address } = await explainRun(context, result.text)
      const extraArgs = `${bug === undefined ? '' : ` --bug ${bug}`}${focus === undefined ? '' : ` --focus ${focus}`}`
      return {
        lines: [
          `Seed ${result.seed} breaks a rule${bug === undefined ? '' : `. The planted bug: ${bugEffects[bug]}`}.`,
          ...lines,
        ],
        next: [
          ...(result.isShortest
            ? []
            : [`Time ran out while shortening. For a shorter run, use seed ${result.seed} and more seconds.`]),
          ...runLink(address, website),
          `To save the whole run: ${programCommand(context, `lab search --seed ${result.seed}${extraArgs} > run.lab`)}`,
        ],
      }
    },
  })

/** Replays a failing run, and returns its step-by-step explanation and its address on the Lab screen. */
async function explainRun({ signal }: CommandContext, text: string) {
  const shortestRun = parseRun(text)
  const { run, violation, events } = await replayRun(shortestRun, { untilMs: replayDeadlineMs(shortestRun), signal })
  const position = { branch: 'main', event: events }
  return {
    lines: [
      `The run has ${pluralize(run.actions.length, 'action')}.`,
      ...(await storyLines(run, signal, Infinity)),
      ...(violation === undefined
        ? []
        : [`The check ${violation.check} failed: ${ownNodeNames.english(violation.text)}`]),
    ],
    // `addressOfRun` fails only if the run is too long for a link.
    address: await addressOfRun({ text: formatRun(run), position }).catch(() => undefined),
  }
}
