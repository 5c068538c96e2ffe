import { expect, it } from 'vitest'
import { english } from '#renderer/locales/text'
import { eventLabel } from '#renderer/services/messages/last-hour-messages'
import { hourEventKinds, type HourEvent } from '#tools/inspection/last-hour/common/last-hour'
import { someHourEvent } from '../support/hour-event'

const label = (given: Partial<HourEvent>) => english(eventLabel(someHourEvent(given), 45_000))

it.each<[Partial<HourEvent>, string]>([
  [{ lastMs: 41_300, toMs: 52_100 }, 'about 40 s'],
  [{ lastMs: 1_150_000, toMs: 1_160_000 }, 'about 19 min'],
  [{ lastMs: 10_000, toMs: 18_200 }, 'at most 20 s'],
  [{ toMs: 300_000 }, '30 s to 5 min'],
  [{ afterMs: undefined }, 'at least 30 s'],
  [{ toMs: undefined }, 'at least 30 s'],
  [{ toMs: undefined, isLasting: true }, '30 s so far'],
  [{ afterMs: undefined, toMs: undefined, isLasting: true }, 'since before watching began'],
])('says how long %o took as exactly as it is known: %s', (given, took) => {
  expect(label(given)).toBe(`Store 20001 does not answer, ${took}`)
})

it('does not say "so far" of a failure that could not be checked for a while', () => {
  const event = someHourEvent({ toMs: undefined, isLasting: true })
  expect(english(eventLabel(event, 600_000))).toBe('Store 20001 does not answer, at least 30 s')
})

it('has words for every kind of event', () => {
  const labels = hourEventKinds.flatMap((kind) => [label({ kind }), label({ kind, subject: '' })])
  expect(labels.filter((each) => /overview\.|\{/.test(each))).toEqual([])
})
