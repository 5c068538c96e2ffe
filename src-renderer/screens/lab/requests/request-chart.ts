import { printableLine } from '#base/strings/visible-text'
import type { TextValue } from '#locales/text'
import { text } from '#renderer/locales/text'
import type { RecordedCluster } from '#tools/lab/recording'
import type { LoggedRequest } from '#tools/simulation/cluster/clients/request-log'
import { EXTRA_CLIENT } from '#tools/simulation/common/rules'
import type { EventSpan } from '../time-axis'

/** The maximum number of client rows. Further clients share the last row. */
const MAX_ROWS = 5
const MAX_CHARACTERS = 24

/** A bar from a request to its response. An unfinished request extends to the end of the run. */
export interface RequestBar extends EventSpan {
  readonly row: number
  /** The event that a click jumps to: the response, or else the request. */
  readonly moment: number
  readonly outcome: 'done' | 'refused' | 'unknown'
  /** The request's part in a violation: `wrong` got an impossible response; `missed` is the write confirmed before it; a fault has `hit` a call. */
  readonly mark: LoggedRequest['mark']
  /** Makes the text on demand, because only a few of thousands are ever shown. */
  readonly text: () => TextValue
  /** A shorter text for the bar itself. */
  readonly label?: string | undefined
}

/** A period during which the same faults are active. */
export interface FaultBand extends EventSpan {
  readonly faults: readonly TextValue[]
}

/** The requests and faults of a run. */
export interface RequestChart {
  /** The name of each row. */
  readonly rows: readonly TextValue[]
  /** The bars, in the order in which the requests were sent. */
  readonly bars: readonly RequestBar[]
  readonly bands: readonly FaultBand[]
}

/** Returns a client's number, from 1. It is 0 for the extra client, and undefined for other senders. */
function clientNumberOf({ client }: LoggedRequest): number | undefined {
  const [, number] = /^(?:client|application) (\d+)$/.exec(client) ?? []
  return client === EXTRA_CLIENT ? 0 : number === undefined ? undefined : Number(number)
}

/** Builds the chart of a run up to `last`, the last valid event of the recording. */
export function requestChartOf(
  loggedRequests: readonly LoggedRequest[],
  clusters: readonly RecordedCluster[],
  last: number,
): RequestChart {
  const requests = loggedRequests.filter(({ askedAt }) => askedAt <= last)
  const allClients = [...new Set(requests.map(clientNumberOf))]
  const numberedClients = allClients.filter((client) => client !== undefined).sort((left, right) => left - right)
  const own = numberedClients.slice(0, allClients.length > MAX_ROWS ? MAX_ROWS - 1 : MAX_ROWS)
  const isTest = requests.every(({ kind }) => kind === 'call')
  const rows = own.map((number) => {
    if (isTest) return text('application.row')
    return number === 0 ? text('requestBars.eager') : text('requestBars.client', { number })
  })
  const bars = requests.map((request): RequestBar => {
    const { askedAt, endedAt = Infinity } = request
    const end = request.outcome === undefined || endedAt > last ? undefined : { at: endedAt, outcome: request.outcome }
    const outcome = end?.outcome ?? 'unknown'
    const mark = end && request.mark
    const row = own.indexOf(clientNumberOf(request) ?? -1)
    return {
      row: row < 0 ? own.length : row,
      from: askedAt,
      to: end?.at ?? last,
      outcome,
      mark,
      moment: end === undefined || outcome === 'unknown' ? askedAt : end.at,
      text: () => barText(request, outcome, mark),
      label: request.site && `${/\.(\w+)\(/.exec(request.key)?.[1] ?? ''} ${request.site}`,
    }
  })
  const haveRun = new Set<number>()
  const changes = clusters.filter(({ at }) => at <= last).map((each) => [each.at, faultsOf(each, haveRun)] as const)
  return separateMarkedBars({
    rows: own.length < allClients.length ? [...rows, text('requestBars.others')] : rows,
    bars,
    bands: bandsOf(changes, last),
  })
}

/** Gives a client a second row if it sent both marked requests, as one row cannot fit both labels. */
function separateMarkedBars(chart: RequestChart): RequestChart {
  const [firstMarkedBar, right] = chart.bars.filter(({ mark }) => mark !== undefined)
  if (firstMarkedBar === undefined || firstMarkedBar.row !== right?.row) return chart
  return {
    rows: chart.rows.flatMap((name, row) => (row === firstMarkedBar.row ? [name, name] : [name])),
    bars: chart.bars.map((bar) => (bar.row > firstMarkedBar.row || bar === right ? { ...bar, row: bar.row + 1 } : bar)),
    bands: chart.bands,
  }
}

/** Merges the rows of all clients without a marked request. Does nothing if no request is marked. */
export function mergeUnmarkedRows(chart: RequestChart): RequestChart {
  const own = [...new Set(chart.bars.filter(({ mark }) => mark !== undefined).map(({ row }) => row))]
  if (own.length === 0 || chart.rows.length <= own.length + 1) return chart
  return {
    rows: [...own.map((row) => chart.rows[row] ?? ''), text('requestBars.others')],
    bars: chart.bars.map((bar) => ({ ...bar, row: own.includes(bar.row) ? own.indexOf(bar.row) : own.length })),
    bands: chart.bands,
  }
}

/** Turns a list of changes, each with the faults active from then on, into bands that end by `last`. */
function bandsOf(changes: ReadonlyArray<readonly [at: number, faults: readonly TextValue[]]>, last: number) {
  const faultKeys = changes.map(([, faults]) => JSON.stringify(faults))
  return changes
    .filter((_, index) => faultKeys[index] !== faultKeys[index - 1])
    .map(([from, faults], index, distinctChanges) => ({ from, to: distinctChanges[index + 1]?.[0] ?? last, faults }))
    .filter(({ faults }) => faults.length > 0)
}

/** Makes an untrusted key or value printable. A long one keeps its end, where appends add new text. */
function abbreviate(fullText: string): string {
  const shortText = fullText.length > MAX_CHARACTERS ? `…${fullText.slice(-MAX_CHARACTERS)}` : fullText
  return printableLine(shortText) || '""'
}

const valueText = ({ value }: LoggedRequest): TextValue =>
  value === null ? text('requestBars.nothing') : abbreviate(String(value))

/** Describes a request in a few words. */
export function describeRequest(request: LoggedRequest): TextValue {
  const { kind, key, site = '' } = request
  if (kind === 'call') return text('application.callAt', { call: key, site })
  return text(`requestBars.ask.${kind}`, { key: abbreviate(key), value: valueText(request) })
}

/** Describes the result of a read, scan or search. Returns undefined for other requests. */
export function describeResult(request: LoggedRequest): TextValue | undefined {
  const { kind, value, wrongRow } = request
  if (kind === 'call') return value === null ? undefined : String(value)
  if (wrongRow?.value === null) return text('requestBars.noRow', { key: abbreviate(wrongRow.key) })
  if (wrongRow) return text('requestBars.row', { key: abbreviate(wrongRow.key), value: abbreviate(wrongRow.value) })
  if (typeof value === 'number')
    return text(kind.startsWith('search') ? 'requestBars.vectors' : 'requestBars.rows', { count: value })
  return kind === 'get' || kind === 'get-past' ? valueText(request) : undefined
}

function barText(loggedRequest: LoggedRequest, outcome: RequestBar['outcome'], mark: RequestBar['mark']): TextValue {
  const request = describeRequest(loggedRequest)
  const value = describeResult(loggedRequest)
  const answered = value === undefined ? request : text('requestBars.found', { request, value })
  const withOutcome = outcome === 'done' ? answered : text(`requestBars.outcome.${outcome}`, { request })
  return mark === undefined || mark === 'hit' ? withOutcome : text(`requestBars.mark.${mark}`, { request: withOutcome })
}

/** Lists a cluster's active faults. `startedNodeIds` collects the nodes seen running: only those can count as down. */
function faultsOf(cluster: RecordedCluster, startedNodeIds: Set<number>): readonly TextValue[] {
  const { nodes, cutLinks, delayedLinks, slowDisks, brokenDisks } = cluster
  const faults = nodes.flatMap(({ nodeId, name, state }) => {
    const node = name.replace('store-', 'S').replace('coordinator-', 'C')
    const has = (disks: ReadonlyArray<{ readonly nodeId: number }>) => disks.some((disk) => disk.nodeId === nodeId)
    if (state === 'running') startedNodeIds.add(nodeId)
    if (state === 'paused') return text('requestBars.fault.paused', { node })
    if (state !== 'running') return startedNodeIds.has(nodeId) ? text('requestBars.fault.down', { node }) : []
    if (has(brokenDisks)) return text('requestBars.fault.brokenDisk', { node })
    return has(slowDisks) ? text('requestBars.fault.slowDisk', { node }) : []
  })
  if (cutLinks.length > 0) faults.push(text('requestBars.fault.cut'))
  if (delayedLinks.length > 0) faults.push(text('requestBars.fault.delayed'))
  return faults
}
