import { create } from '@bufbuild/protobuf'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { text } from '#locales/tools/text'
import { SavedHourSchema, type SavedHour, type SavedHourEvent } from '#proto/sandbox/saved_cluster_pb'
import { limitEvents, MAX_HOUR_EVENTS, type LastHour } from '../timeline/common/last-hour'
import { changeKinds, failureKinds, newEvent, type PolledEvent } from '../timeline/common/timeline-event'
import { damagedSavedFileError } from './saved-file'

const MAX_SUBJECT_LENGTH = 200
/** This leaves room for files of later versions that keep more events. */
const MAX_READ_EVENTS = 10 * MAX_HOUR_EVENTS
/** The kinds whose subject in the file is a list of store ids. That of the others is an address or a table's name. */
const STORE_KINDS = /^(store|short|replica)-|^(read-only|joined|restarted|moved|led)$/
const savedKinds = [...failureKinds, ...changeKinds, 'gap'] as const

/** Converts the events of the last hour to the message that a saved cluster stores. */
export function toSavedHour({ sinceMs, untilMs, events }: LastHour): SavedHour {
  const savedEvents = events.map(({ kind, name, nodeIds, count, atMs, period: { hasPast: _, ...period } }) => {
    return { kind, subject: name ?? nodeIds.join(', '), count, fromMs: atMs, ...period }
  })
  return create(SavedHourSchema, { sinceMs, untilMs, events: savedEvents })
}

/**
 * Validates and limits the last hour from an untrusted file. Skips kinds of events that this version does not know.
 * @throws SandboxError SAVED_CLUSTER_DAMAGED
 */
export function readSavedHour({ sinceMs, untilMs, events }: SavedHour): LastHour {
  checkTimesAscend([sinceMs, untilMs])
  const knownEvents = events.slice(-MAX_READ_EVENTS).flatMap((event, id) => readEvent(event, id, untilMs) ?? [])
  return { sinceMs, untilMs, events: limitEvents(knownEvents, MAX_HOUR_EVENTS) }
}

function readEvent(event: SavedHourEvent, id: number, untilMs: number): PolledEvent | undefined {
  const { count, afterMs, fromMs, lastMs, toMs, isLasting, hasVaried } = event
  const kind = savedKinds.find((each) => each === event.kind)
  if (kind === undefined) return undefined
  checkTimesAscend([afterMs ?? fromMs, fromMs, lastMs, toMs ?? lastMs, untilMs])
  const subject = event.subject.slice(0, MAX_SUBJECT_LENGTH)
  const nodeIds =
    STORE_KINDS.test(kind) && /^\d[\d, …]*$/.test(subject) ? (subject.match(/\d+/g) ?? []).map(Number) : []
  const name = nodeIds.length > 0 || subject === '' ? undefined : subject
  const period = { afterMs, lastMs, toMs, isLasting: isLasting && toMs === undefined, hasVaried, hasPast: false }
  return { ...newEvent(kind, fromMs, { nodeIds, name, count }), id, period }
}

function checkTimesAscend(timesMs: readonly number[]): void {
  if (timesMs.every((timeMs, index) => isValidWallTime(timeMs) && timeMs >= (timesMs[index - 1] ?? timeMs))) return
  throw damagedSavedFileError(text('sessionErrors.invalidHourTimes'))
}
