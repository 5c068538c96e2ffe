import { create } from '@bufbuild/protobuf'
import { isValidWallTime } from '#database/model/keys/timestamp'
import { text } from '#locales/tools/text'
import { SavedHourSchema, type SavedHour, type SavedHourEvent } from '#proto/sandbox/saved_cluster_pb'
import {
  hourEventKinds,
  limitEvents,
  MAX_HOUR_EVENTS,
  type HourEvent,
  type LastHour,
} from '../last-hour/common/last-hour'
import { damagedSavedFileError } from './saved-file'

const MAX_SUBJECT_LENGTH = 200
/** This leaves room for files of later versions that keep more events. */
const MAX_READ_EVENTS = 10 * MAX_HOUR_EVENTS

/** Converts the events of the last hour to the message that a saved cluster stores. */
export function toSavedHour({ sinceMs, untilMs, events }: LastHour): SavedHour {
  return create(SavedHourSchema, { sinceMs, untilMs, events: events.map(({ id: _, hasPast: __, ...event }) => event) })
}

/**
 * Validates and limits the last hour from an untrusted file. Skips kinds of events that this version does not know.
 * @throws SandboxError SAVED_CLUSTER_DAMAGED
 */
export function readSavedHour({ sinceMs, untilMs, events }: SavedHour): LastHour {
  checkTimesAscend([sinceMs, untilMs])
  const knownEvents = events.slice(-MAX_READ_EVENTS).flatMap((event, id) => readEvent(event, id, untilMs) ?? [])
  return { sinceMs, untilMs, events: limitEvents(knownEvents) }
}

function readEvent(event: SavedHourEvent, id: number, untilMs: number): HourEvent | undefined {
  const { subject, count, afterMs, fromMs, lastMs, toMs, isLasting, hasVaried } = event
  const kind = hourEventKinds.find((each) => each === event.kind)
  if (kind === undefined) return undefined
  checkTimesAscend([afterMs ?? fromMs, fromMs, lastMs, toMs ?? lastMs, untilMs])
  return {
    id,
    kind,
    subject: subject.slice(0, MAX_SUBJECT_LENGTH),
    count,
    afterMs,
    fromMs,
    lastMs,
    toMs,
    isLasting: isLasting && toMs === undefined,
    hasVaried,
    hasPast: false,
  }
}

function checkTimesAscend(timesMs: readonly number[]): void {
  if (timesMs.every((timeMs, index) => isValidWallTime(timeMs) && timeMs >= (timesMs[index - 1] ?? timeMs))) return
  throw damagedSavedFileError(text('sessionErrors.invalidHourTimes'))
}
