import { usageError } from '#app/options/parse-options'
import { pluralize } from '#base/strings/pluralize'
import type { DecisionView } from '#database/model/decision-view'
import { commandsOf, type Job } from '#database/model/job'
import { formatWallTime } from '#database/model/keys/timestamp'
import { ownNodeNames } from '#database/model/node-names'
import { storeIdsOf } from '#database/model/region'
import { limitPresetNames, schedulerModes, schedulingSettings } from '#database/model/scheduling'
import { describeDecision, decisionMessages } from '#locales/tools/decisions'
import { schedulingView, type SchedulingView } from '#tools/inspection/changes/scheduling-view'
import { eventText } from '#tools/inspection/timeline/common/event-text'
import { withKeyLabel } from '#tools/inspection/timeline/filter-events'
import { eventsOfJobs, type JobEvent } from '#tools/inspection/timeline/job-events'
import { configureSchedulers, awaitDrain } from '#tools/operations/schedulers'
import { explainUnknownStore, parseStore } from '../cluster/store-commands'
import { defineCommand, printResult } from '../command'
import { withClient } from '../connection'
import { writingOptions } from '../options'
import { textTable } from '../output/format'
import { parseRegionId } from './region-commands'

const MAX_SHOWN_CHANGES = 20

const drainCommand = defineCommand({
  details: `STORE is a name or an id, such as S1, store-1 or 20001. Clients keep working. The command waits until the store is empty.
If you interrupt it, the cluster continues to drain the store, which gets no new replicas until you use --undo.
DingoDB cannot drain a store: use "region move" there.`,
  options: { undo: { help: 'let the store get replicas again' }, ...writingOptions },
  async run(options, context) {
    const [storeText = ''] = options.expectPositionals('STORE')
    const storeId = parseStore(storeText)
    const store = ownNodeNames.phrase(storeId)
    const word = ownNodeNames.short(storeId)
    const { signal, output } = context
    return withClient(context, options, 'writes', async (client) => {
      const isUndo = options.undo
      await client.scheduling.setLeaving(storeId, !isUndo, { signal }).catch(explainUnknownStore(storeId))
      if (isUndo)
        return printResult(context, options, { storeId, leaving: false }, () => `${store} can get replicas again.`)
      let lastLine = ''
      await awaitDrain(client, storeId, signal, (replicas, reason) => {
        const line = `${pluralize(replicas, 'replica')} left on ${store}${reason === undefined ? '' : `: ${reason}`}`
        if (line !== lastLine && !options.json) output.note(line)
        lastLine = line
      })
      const summary = `${store} is empty. To remove it: ${context.program} store remove ${word}`
      return printResult(context, options, { storeId, leaving: true, replicas: 0 }, () => summary)
    })
  },
})

const schedulersCommand = defineCommand({
  details: `Schedulers split large regions, merge small ones, balance the stores, and replace the replicas of lost stores. With
"suggest", they only show what they would do. Without arguments, the command lists the settings that --set can change.`,
  options: {
    region: { placeholder: 'REGION', help: 'show only the changes of this region, also those by users' },
    limits: {
      choices: limitPresetNames,
      help: 'split regions at 1 MiB (sandbox) or at 256 MiB (dingodb, the default); the example table is always split at 1 MiB',
    },
    set: { placeholder: 'NAME=VALUE', repeatable: true, help: 'change one setting' },
    ...writingOptions,
  },
  async run(options, context) {
    const [modeText] = options.positionals.length > 0 ? options.expectPositionals(schedulerModes.join(' or ')) : []
    const mode = schedulerModes.find((each) => each === modeText)
    if (modeText !== undefined && mode === undefined)
      throw usageError(`"${modeText}" is no mode of the schedulers.`, `Write ${schedulerModes.join(', ')}.`)
    const region = options.region
    const regionId = region === undefined ? undefined : parseRegionId(region)
    const explicitSettings = Object.fromEntries(options.set.map(parseSetting))
    const changedSettings = {
      ...schedulingSettings({ mode, limits: options.limits }),
      ...explicitSettings,
    }
    const isChange = Object.keys(changedSettings).length > 0
    const { signal } = context
    return withClient(context, options, isChange ? 'writes' : 'reads', async (client, { reader }) => {
      const { scheduling, inspection } = client
      if (isChange) await configureSchedulers(client, changedSettings, signal)
      const response = await scheduling.read({ signal, ...(regionId !== undefined && { regionId }) })
      const names = await reader.catalogue()
      const view = schedulingView(response, names)
      const policy = view.settings['split_policy'] ?? 'KEYS'
      if ('split_keys_number' in explicitSettings && policy !== 'KEYS') {
        context.output.note(
          `split_keys_number splits no region while split_policy is ${policy}. To split by keys: ${context.program} schedulers --set split_policy=KEYS`,
        )
      }
      if (regionId === undefined) return printResult(context, options, view, (width) => formatScheduling(view, width))
      const jobs = await inspection.jobs({ finished: true, signal })
      const userChanges = userChangesOf(eventsOfJobs(jobs), regionId, view).map((change) => withKeyLabel(change, names))
      const json = { ...view, userChanges: userChanges.map((change) => changeJson(change, jobs)) }
      return printResult(context, options, json, () => regionText(regionId, view, userChanges))
    })
  },
})

/** The commands `drain` and `schedulers`. */
export const schedulingCommands = { drain: drainCommand, schedulers: schedulersCommand }

function parseSetting(given: string): readonly [string, string] {
  const [, name, value] = /^(\w+)=(.+)$/.exec(given) ?? []
  if (name === undefined || value === undefined) throw usageError(`"${given}" is no setting.`, 'Write NAME=VALUE.')
  return [name, value]
}

function formatScheduling(view: SchedulingView, width: number | undefined): string {
  const settings = textTable(['SETTING', 'VALUE'], Object.entries(view.settings), width)
  return [settings, '', ...suggestionLines(view), '', formatRecentChanges(view)].join('\n')
}

/** Lists the schedulers' current suggestions and obstacles, or the reason why there are none. */
function suggestionLines({ mode, isResting, latest }: SchedulingView): readonly string[] {
  const { calm, resting, off } = decisionMessages.en
  if (isResting) return [resting]
  const pendingDecisions = latest.filter(({ jobId, reason }) => jobId === 0 && reason !== 'nothing-to-do')
  if (pendingDecisions.length > 0) return pendingDecisions.map(formatDecision)
  return [mode === 'off' ? off : calm]
}

function formatRecentChanges({ decisions }: SchedulingView): string {
  const recentDecisions = decisions.slice(0, MAX_SHOWN_CHANGES).reverse()
  if (recentDecisions.length === 0) return 'The schedulers have changed nothing yet.'
  return recentDecisions.map((decision) => changeLine(decision.atMs, formatDecision(decision))).join('\n')
}

const changeLine = (atMs: number, text: string): string => `${formatWallTime(atMs).slice(0, 19)}  ${text}`

/** Returns the splits, merges and moves of a region that no scheduler has decided, newest first. */
function userChangesOf(changes: readonly JobEvent[], regionId: number, { decisions }: SchedulingView): JobEvent[] {
  const schedulerJobIds = new Set(decisions.map(({ jobId }) => jobId))
  return changes
    .filter(({ kind, regionIds }) => regionIds.includes(regionId) && !kind.startsWith('region-'))
    .filter(({ job }) => job.state !== 'failed' && !schedulerJobIds.has(job.id))
    .map((change): JobEvent => ({ ...change, by: 'user' }))
    .reverse()
}

/** The kinds of changes in `--json`, where they are not those of the timeline. */
const jsonKinds: Partial<Record<JobEvent['kind'], string>> = {
  merged: 'merge',
  moved: 'move',
  'replica-added': 'add',
  'replica-removed': 'remove',
  led: 'leader',
}

/** Returns a change as `--json` prints it, with the regions or stores before and after it. */
function changeJson({ kind, job, atMs, regionIds, nodeIds, keyLabel }: JobEvent, jobs: readonly Job[]) {
  const source = jobs.find(({ id }) => id === job.id)
  const commands = source === undefined ? [] : commandsOf(source)
  const [peers] = commands.flatMap((command) =>
    command.type === 'CMD_CHANGE_PEER' ? [storeIdsOf(command.region)] : [],
  )
  const regions = (ids: readonly number[]) => ({ regionIds: ids, storeIds: [] })
  const stores = (ids: readonly number[]) => ({ regionIds: [], storeIds: ids.toSorted((one, other) => one - other) })
  const kept = peers?.filter((id) => !nodeIds.includes(id)) ?? []
  const sides =
    kind === 'split'
      ? { before: regions(regionIds.slice(0, 1)), after: regions(regionIds.toReversed()), key: keyLabel }
      : kind === 'merged'
        ? { before: regions(regionIds), after: regions(regionIds.slice(1)) }
        : {
            before: stores([...kept, ...(kind === 'replica-removed' ? nodeIds : job.fromNodeIds)]),
            after: stores(peers ?? nodeIds),
          }
  const times = { atMs: atMs || undefined, startedAtMs: source?.createdAtMs || undefined }
  const { id: jobId, state, error } = job
  return { kind: jsonKinds[kind] ?? kind, ...sides, jobId, regionId: commands[0]?.regionId, ...times, state, error }
}

function regionText(regionId: number, { decisions }: SchedulingView, userChanges: readonly JobEvent[]): string {
  const describe = (change: JobEvent) =>
    `${ownNodeNames.english(eventText(change))}, as a user asked (job ${change.job.id}).`
  const changes = [
    ...decisions.map((decision) => ({ ...decision, text: formatDecision(decision) })),
    ...userChanges.map((change) => ({ jobId: change.job.id, atMs: change.atMs, text: describe(change) })),
  ]
  if (changes.length === 0) return `The coordinators know of no split, merge or move of region ${regionId}.`
  const recentChanges = changes.sort((left, right) => left.jobId - right.jobId).slice(-MAX_SHOWN_CHANGES)
  return recentChanges.map(({ atMs, text }) => changeLine(atMs, text)).join('\n')
}

const formatDecision = (decision: DecisionView): string => describeDecision(decision, 'en', ownNodeNames.phrase)
