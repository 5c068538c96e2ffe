import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { ApplicationCall } from '../simulation/application/call-records'
import type { Action } from '../simulation/cluster/actions'
import { splitPath } from '../simulation/cluster/clients/workload-table'
import { commaList, formatLiteral } from './story/story-formatting'

/** The number of rows that fit on the client's card in the Lab. */
const MAX_SHOWN_ROWS = 3

/**
 * Summarizes the response to a successful request in a few words.
 * @param response the response as `RunObserver.performed` receives it
 * @returns undefined for a single-row request that a store has answered, and for actions that are no requests
 */
export function summarizeResponse({ form }: Action, response: unknown): TextValue | undefined {
  if (response instanceof ApplicationCall) return response.shownResult ?? text('labRequests.done')
  if (form.startsWith('batch ') && Array.isArray(response) && response.includes(false))
    return commaList(
      response.map((result) => text(result === false ? 'story.answer.no' : 'story.answer.yes')),
      'story.items',
    )
  if (/^(put-vector|delete-vector|delete-range|batch|append) /.test(form)) return text('labRequests.done')
  if (form === 'read KEY and KEY COUNT times') return text('labRequests.done')
  if (form === 'get KEY as of MS' && response === undefined) return text('labRequests.notSent')
  if (!(response instanceof Map)) return undefined
  const rows = [...(response as ReadonlyMap<string, string | readonly string[]>)]
  if (rows.length === 0) return text('labRequests.nothing')
  const rowOf = (key: string) => (key.includes('/') ? splitPath(key)[1] : key)
  // Transactions append to lists, so the last value is the news.
  const formatShown = (value: string | readonly string[]) =>
    typeof value === 'string' ? formatLiteral(value) : `[${value.length > 1 ? '… ' : ''}${value.at(-1) ?? ''}]`
  const rowTexts = rows
    .slice(0, MAX_SHOWN_ROWS)
    .map(([key, value]) => `${formatLiteral(rowOf(key))} = ${formatShown(value)}`)
  return [...rowTexts, ...(rows.length > MAX_SHOWN_ROWS ? ['…'] : [])].join(', ')
}
