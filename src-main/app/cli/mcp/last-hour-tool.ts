import { SerialQueue } from '#base/queues'
import { pluralize } from '#base/strings/pluralize'
import { namesCoordinators } from '#database/client/common/coordinator-outage'
import { formatWallTime } from '#database/model/keys/timestamp'
import { NodeNames } from '#database/model/node-names'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { EvidenceReader } from '#tools/inspection/diagnosis/evidence-reader'
import { eventText } from '#tools/inspection/timeline/common/event-text'
import { HOUR_MS, type LastHour } from '#tools/inspection/timeline/common/last-hour'
import { bySeverity, isFailure, type PolledEvent } from '#tools/inspection/timeline/common/timeline-event'
import { PollRecorder } from '#tools/inspection/timeline/poll-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'
import { openSavedFile } from '../cluster/saved-file'
import { unlessInterrupted, type CommandContext } from '../command'
import { withClient } from '../connection'
import type { ReachOptions } from '../options'
import { clusterLink, quoteUntrusted } from './format-tool-result'
import { defineTool, type McpSettings } from './mcp-tool'

const POLL_SECONDS = 10
const CHECK_TIMEOUT_MS = 3_000
const MAX_SHOWN_EVENTS = 40

/** Reads the cluster again, and returns the updated history. */
type Refresh = () => Promise<LastHour | undefined>

/** Records the last hour of the cluster, as the window does, until the signal aborts. */
export class LastHourPoller {
  readonly #context: CommandContext
  readonly #options: ReachOptions
  #connection: Promise<Refresh> | undefined
  /** Each refresh can change the client between the coordinators and the stores, so they take turns. */
  readonly #refreshes = new SerialQueue()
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
    const refresh = await (this.#connection ??= this.#connect())
    return this.#refreshes.run(refresh)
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

  /** Opens a lasting connection, and resolves with a function that reads the cluster through it. */
  #connect(): Promise<Refresh> {
    const { signal } = this.#context
    return new Promise((resolve, reject) => {
      this.whenClosed = withClient(this.#context, this.#options, 'reads', (client, { reader, reconnect }) => {
        const timeline = new Timeline(signal)
        const polls = new PollRecorder(timeline, reader)
        const overviews = new EvidenceReader(reader, polls)
        const ping = () =>
          client.inspection.coordinatorMap({ signal, timeoutMs: CHECK_TIMEOUT_MS }).then(Boolean, () => false)
        const check = async () => {
          const awaitsCoordinators = client.outage !== undefined && namesCoordinators(client.outage)
          return (!awaitsCoordinators && (await ping())) || reconnect().then(ping, () => false)
        }
        resolve(async () => {
          if (await polls.recordCheck(check)) await overviews.read()
          this.nodeNames = reader.nodeNames
          return timeline.lastHour()
        })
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
    ...events.filter((event) => shownEvents.includes(event)).map((event) => eventLine(event, nodes)),
    ...(omittedCount > 0 ? [`Left out: ${pluralize(omittedCount, 'less serious event')}.`] : []),
    `The cluster was read about every ${POLL_SECONDS} s, so times can be late, and shorter failures can be missing.`,
  ]
}

function eventLine(event: PolledEvent, nodes: NodeNames): string {
  const { name, atMs, period } = event
  const description = nodes.english(eventText({ ...event, name: name && quoteUntrusted(name) }))
  const unprovenEnd = isFailure(event) ? ', end not seen' : ''
  const endText = period.isLasting
    ? ', ongoing'
    : period.toMs === undefined
      ? unprovenEnd
      : ` to ${timeText(period.toMs)}`
  const note = period.afterMs === undefined ? ' (already when watching began)' : ''
  return `${timeText(atMs)}${endText}: ${description}${note}`
}
