import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { isChangeFinding, type HourEvent } from './last-hour'

/** Describes an event of the last hour, without its times. */
export function eventText({ kind, subject, count, hasVaried }: HourEvent): Text {
  const parameters = {
    subject: /^\d+(, \d+)*$/.test(subject) ? text.node(subject.split(', ').map(Number)) : subject,
    count,
  }
  if (kind === 'no-leader' && hasVaried) return text('overview.hour.mostLeaderless', { count })
  if (kind === 'gap') return text('overview.hour.gap', {})
  if (kind === 'coordinator-silent' && subject === '') return text('overview.hour.unnamedCoordinator', {})
  const group = !isChangeFinding({ kind, subject, count }) ? 'failures' : subject === '' ? 'changesOfMany' : 'changes'
  return { id: `overview.hour.${group}.${kind}` as Text['id'], parameters }
}
