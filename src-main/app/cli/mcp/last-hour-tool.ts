import { pluralize } from '#base/strings/pluralize'
import { formatWallTime } from '#database/model/keys/timestamp'
import { NodeNames } from '#database/model/node-names'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { eventText, isStillSeen } from '#tools/inspection/timeline/common/event-text'
import { HOUR_MS, type LastHour } from '#tools/inspection/timeline/common/last-hour'
import { bySeverity, isFailure, type PolledEvent } from '#tools/inspection/timeline/common/timeline-event'
import { openSavedFile } from '../cluster/saved-file'
import { unlessInterrupted, type CommandContext } from '../command'
import { withClient } from '../connection'
import type { ReachOptions } from '../options'
import { ClusterWatcher } from './cluster-watcher'
import { clusterLink, quoteUntrusted } from './format-tool-result'
import { defineTool, type McpSettings } from './mcp-tool'

const POLL_SECONDS = 10
const MAX_SHOWN_EVENTS = 40

/** Records the last hour of the cluster, as the window does, until the signal aborts. */
export class LastHourPoller {
  readonly #context: CommandContext
  readonly #options: ReachOptions
  #connection: Promise<ClusterWatcher> | undefined
  /** A promise that resolves when the connection is closed. */
  whenClosed: Promise<unknown> = Promise.resolve()
  /** The names of the nodes at the last poll. */
  nodeNames = new NodeNames(false)

  constructor(context: CommandContext, options: ReachOptions) {
    this.#context = { ...context, knownNodes: new Map(), output: { ...context.output, progress: () => undefined } }
    this.#options = options
  }

  /** Starts polling, unless the cluster is a saved one. */
  start(): void {
    if (!this.#options.has('saved') && !this.#options.has('folder')) void this.#poll()
  }

  /**
   * Reads the cluster now, and returns its last hour.
   * @throws the errors of {@link withClient} if the cluster has never been reached.
   */
  async refresh(): Promise<LastHour | undefined> {
    const watcher = await (this.#connection ??= this.#connect())
    const hour = await watcher.lastHour()
    this.nodeNames = watcher.nodeNames
    return hour
  }

  async #poll(): Promise<void> {
    const { env, signal } = this.#context
    // Do not retry a connection through SSH: repeated failed logins can lock an account.
    const mayUseSsh = (this.#options.ssh ?? this.#options.connection) !== undefined
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      // Errors are ignored here, because the tool reports them when it is called.
      if (isFirst || !mayUseSsh || this.#connection !== undefined) await this.refresh().catch(() => undefined)
      await env.clock.sleep(1000 * POLL_SECONDS, signal).catch(() => undefined)
    }
  }

  /** Opens a lasting connection. */
  #connect(): Promise<ClusterWatcher> {
    const { signal } = this.#context
    return new Promise((resolve, reject) => {
      this.whenClosed = withClient(this.#context, this.#options, 'reads', (_client, cluster) => {
        resolve(new ClusterWatcher(cluster, signal))
        // Keep the connection open until the signal aborts.
        return new Promise<never>(() => undefined)
      }).catch((thrown: unknown) => {
        this.#connection = undefined
        reject(thrown as Error)
      })
    })
  }
}

/** Creates the tool that lists the failures and changes that this server has seen, or that a saved cluster contains. */
export const lastHourTool = ({ options }: McpSettings, poller: LastHourPoller) =>
  defineTool({
    name: 'last_hour',
    title: 'What happened in the last hour?',
    description:
      'Lists failures and changes with their times: nodes that went down or restarted, new leaders, splits, moves, new tables. ' +
      'The cluster keeps no history, so it knows only the time since this server began to watch, or what a saved cluster contains.',
    input: {},
    source: 'cluster',
    async run(_input, context) {
      const file = options.saved
      const saved = file === undefined ? undefined : await openSavedFile(context, file)
      const hour = saved === undefined ? await unlessInterrupted(poller.refresh(), context.signal) : saved.lastHour
      const nodes = saved === undefined ? poller.nodeNames : new NodeNames(capabilitiesOf(saved).ownNodes)
      if (hour !== undefined)
        return { lines: hourLines(hour, nodes), next: file === undefined ? [] : [clusterLink('/overview')] }
      return {
        lines: ['This saved cluster has no recording of its last hour. Only the window records and saves one.'],
        next: ['doctor shows the problems at the time it was saved.'],
      }
    },
  })

const dateText = (atMs: number): string => formatWallTime(atMs).replace(/\.\d+$/, '')
const timeText = (atMs: number): string => dateText(atMs).slice(-8)

function hourLines({ sinceMs, untilMs, events }: LastHour, nodes: NodeNames): readonly string[] {
  const fromMs = Math.max(sinceMs, untilMs - HOUR_MS)
  const seconds = Math.round((untilMs - fromMs) / 1000)
  const durationText = seconds < 120 ? pluralize(seconds, 'second') : pluralize(Math.round(seconds / 60), 'minute')
  // Gaps in the recording are never left out first, or the list would look complete.
  const gapRank = ({ kind }: PolledEvent) => Number(kind === 'gap')
  const shownEvents = events
    .toSorted((one, other) => gapRank(other) - gapRank(one) || bySeverity(one, other))
    .slice(0, MAX_SHOWN_EVENTS)
  const omittedCount = events.length - shownEvents.length
  return [
    `Watched for ${durationText}, from ${dateText(fromMs)} to ${timeText(untilMs)} (UTC). Nothing is known about the time before.`,
    ...(events.length === 0 ? ['No failure or change was seen.'] : []),
    ...events.filter((event) => shownEvents.includes(event)).map((event) => eventLine(event, nodes, untilMs)),
    ...(omittedCount > 0 ? [`Left out: ${pluralize(omittedCount, 'less serious event')}.`] : []),
    `The cluster was read about every ${POLL_SECONDS} s, so times can be late, and shorter failures can be missing.`,
  ]
}

function eventLine(event: PolledEvent, nodes: NodeNames, nowMs: number): string {
  const { name, atMs, period } = event
  const description = nodes.english(eventText({ ...event, name: name && quoteUntrusted(name) }))
  const unprovenEnd = isFailure(event) ? ', end not seen' : ''
  const endText = isStillSeen(event, nowMs)
    ? ', ongoing'
    : period.toMs === undefined
      ? unprovenEnd
      : ` to ${timeText(period.toMs)}`
  const note = period.afterMs === undefined ? ' (already when watching began)' : ''
  return `${timeText(atMs)}${endText}: ${description}${note}`
}
