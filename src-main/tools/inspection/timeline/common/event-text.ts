import { maxOf } from '#base/collections'
import { formatBytes, formatCount } from '#base/strings/number-format'
import type { Text, TextValue } from '#locales/text'
import { readSentences, text, timelineTexts } from '#locales/tools/timeline-text'
import { COORDINATOR_GROUP_ID, isChange, type EventKind, type NewEvent, type PolledEvent } from './timeline-event'

const MAX_LISTED_NODES = 3
const MAX_LISTED_FILES = 6
/** The steps to which durations can be rounded, in seconds. */
const ROUNDING_STEPS = [5, 10, 30, 60, 300, 600, 3_600]
/** The uncertainty above which a duration is given as a range, if it also exceeds half of the minimum duration. */
const MAX_UNCERTAINTY_MS = 30_000

/** The compiler checks here that each kind has a sentence for any event. */
const messages: Readonly<Record<EventKind, string | { readonly plain: string }>> = timelineTexts.timeline.event

/**
 * Describes an event in one sentence, without its times and a full stop.
 * @param shownRegionId the region that the screen is already about. Its elections do not name it.
 */
export function eventText(event: NewEvent, shownRegionId?: number): Text {
  if (event.engineJob !== undefined) return engineJobText(event, event.engineJob)
  const { kind, count, name = '', regionIds, terms, links = [], keyLabel = '', job } = event
  const [region = 0, other = 0] = regionIds
  const { subjects, others } = nodesOf(event)
  const delayMs = maxOf(links.map((link) => link.delayMs))
  const message = messages[kind]
  const form = formsOf(event, shownRegionId).find((each) => typeof message === 'object' && each in message)
  const id = form === undefined ? `timeline.event.${kind}` : `timeline.event.${kind}.${form}`
  const parameters = {
    node: text.node(subjects),
    others: text.node(others),
    from: text.node(job?.fromNodeIds ?? []),
    count,
    table: name,
    region,
    other,
    term: terms?.[region] ?? 0,
    key: text.key(keyLabel),
    delay: links.length === 0 ? '' : delayText(delayMs),
    stall: event.stalledMs === undefined ? '' : delayText(event.stalledMs),
    warning: warningText(event),
  }
  return { id: id as Text['id'], parameters }
}

function engineJobText({ nodeIds, by }: NewEvent, job: NonNullable<NewEvent['engineJob']>): Text {
  const { kind, columnFamily: family, outputLevel: level, inputEntries } = job
  const parameters = { node: text.node(nodeIds), family, level, input: filesText(job.inputFiles) }
  const output = filesText(job.outputFiles)
  const count = Math.max(0, inputEntries - job.outputEntries)
  const dropped =
    count === 0
      ? text('timeline.engineJob.droppedNone')
      : text('timeline.engineJob.dropped', { dropped: formatCount(count, 'en'), all: formatCount(inputEntries, 'en') })
  const what =
    kind === 'move'
      ? text('timeline.engineJob.move', parameters)
      : job.outputFiles.length === 0 && kind === 'compaction'
        ? text('timeline.engineJob.emptyCompaction', { ...parameters, dropped })
        : text(`timeline.engineJob.${kind}`, {
            ...parameters,
            output,
            size: formatBytes(job.outputBytes, 'en'),
            dropped,
          })
  return by === 'user' ? text('timeline.engineJob.asked', { what }) : what
}

function filesText(numbers: readonly number[]): Text {
  const count = numbers.length
  return count > 0 && count <= MAX_LISTED_FILES
    ? text('timeline.engineJob.files', { count, numbers: text.list(numbers.map(String)) })
    : text('timeline.engineJob.fileCount', { count })
}

/** Returns the forms of a sentence for which an event has the facts, the most exact first. */
function formsOf(event: NewEvent, shownRegionId: number | undefined): readonly string[] {
  const { by, count, regionIds, terms, keyLabel, job, period } = event
  const hasOneRegion = count === 1 && regionIds.length > 0
  const hasTerm = hasOneRegion && terms !== undefined
  const { subjects, others } = nodesOf(event)
  const isNamed = subjects.length > 0
  const hasEnded = period?.toMs !== undefined
  const fits = {
    attempt: job !== undefined && job.state !== 'done',
    job: job !== undefined,
    user: by === 'user',
    endedNamed: hasEnded && isNamed,
    ended: hasEnded,
    varied: period?.hasVaried === true,
    coordinators: hasTerm && regionIds[0] === COORDINATOR_GROUP_ID,
    shown: hasTerm && regionIds[0] === shownRegionId,
    term: hasTerm,
    key: hasOneRegion && keyLabel !== undefined,
    region: hasOneRegion,
    many: isNamed && others.length > MAX_LISTED_NODES,
    named: isNamed,
    plain: true,
  }
  return Object.entries(fits).flatMap(([form, doesFit]) => (doesFit ? form : []))
}

/** Returns the nodes that a sentence is about, or else its `name`. For links, that is the node that all of them share. */
function nodesOf({ kind, nodeIds, name = '', count, links }: NewEvent) {
  if (links !== undefined) {
    // For a single link, either end qualifies.
    const shared = nodeIds.filter((id) => links.every(({ from, to }) => from === id || to === id)).slice(0, 1)
    return { subjects: shared, others: nodeIds.filter((id) => id !== shared[0]).sort((left, right) => left - right) }
  }
  const isShortened = kind.startsWith('short-of-') && count > MAX_LISTED_NODES
  const listedNodes = isShortened ? [...nodeIds.slice(0, MAX_LISTED_NODES), '…'] : nodeIds
  return { subjects: nodeIds.length > 0 || name === '' ? listedNodes : [name], others: [] }
}

const delayText = (delayMs: number): Text =>
  delayMs < 1_000
    ? text('timeline.duration.milliseconds', { count: delayMs })
    : text('timeline.duration.seconds', { count: delayMs / 1_000 })

function warningText({ warning }: NewEvent): TextValue {
  const reason = readSentences(warning?.text)
  const advice = readSentences(warning?.advice) ?? []
  return reason === undefined ? (warning?.message ?? '') : [reason, advice].flat()
}

/**
 * Whether a failure was still observed shortly before `nowMs`. A lasting one may not be: while the cluster is
 * unreachable, only the connection is checked.
 */
export const isStillSeen = ({ period }: PolledEvent, nowMs: number): boolean =>
  period.isLasting && nowMs - period.lastMs <= MAX_UNCERTAINTY_MS

/** Describes a polled event with its duration, as exactly as that is known. `nowMs` is the time of the last poll. */
export function eventTextWithDuration(event: PolledEvent, nowMs: number): Text {
  const what = eventText(event)
  const duration = isChange(event) ? undefined : durationText(event, isStillSeen(event, nowMs))
  return duration === undefined ? what : text('timeline.lasted', { what, duration })
}

/** Describes a failure's duration, which is known only within the polls before and after it: as a bound, range or estimate. */
function durationText({ atMs, period: { afterMs, lastMs, toMs } }: PolledEvent, isLasting: boolean): Text | undefined {
  const minMs = lastMs - atMs
  if (afterMs === undefined || toMs === undefined) {
    // A duration alone would read as if the failure were over.
    const isEndUnseen = toMs === undefined && !isLasting
    if (minMs < 5_000) return isEndUnseen ? text('timeline.duration.endNotSeen') : undefined
    // The failure began before watching did, so the watched time says nothing about its age.
    if (isLasting && afterMs === undefined) return text('timeline.duration.beforeWatching')
    const time = roundedDurationText(minMs, 0, Math.floor)
    if (isEndUnseen) return text('timeline.duration.atLeastWithoutEnd', { time })
    return isLasting ? text('timeline.duration.soFar', { time }) : text('timeline.duration.atLeast', { time })
  }
  const maxMs = toMs - afterMs
  const most = roundedDurationText(maxMs, 0, Math.ceil)
  if (minMs < 5_000) return text('timeline.duration.atMost', { time: most })
  const spreadMs = maxMs - minMs
  if (spreadMs > Math.max(MAX_UNCERTAINTY_MS, minMs / 2)) {
    return text('timeline.duration.between', { least: roundedDurationText(minMs, 0, Math.floor), most })
  }
  return text('timeline.duration.about', { time: roundedDurationText(minMs + spreadMs / 2, spreadMs / 3, Math.round) })
}

/** Rounds a duration in steps that are no finer than `errorMs`. Longer durations get coarser steps. */
function roundedDurationText(durationMs: number, errorMs: number, round: (steps: number) => number): Text {
  const minStepSeconds = Math.max(errorMs, Math.min(durationMs / 20, 600_000)) / 1000
  const stepSeconds = ROUNDING_STEPS.find((each) => each >= minStepSeconds) ?? 3_600
  const seconds = Math.max(1, round(durationMs / 1000 / stepSeconds)) * stepSeconds
  const minutes = round(seconds / 60)
  if (seconds < 120) return text('timeline.duration.seconds', { count: seconds })
  if (minutes < 180) return text('timeline.duration.minutes', { count: minutes })
  return text('timeline.duration.hours', { count: round(minutes / 60) })
}
