import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { ApplicationCall } from '../simulation/application/call-records'
import type { Action } from '../simulation/cluster/actions'
import { splitPath } from '../simulation/cluster/clients/workload-table'
import { formatLiteral } from './story/story-formatting'

/** The number of rows that fit on the client's card in the Lab. */
const MAX_SHOWN_ROWS = 3

/**
 * Summarizes the response to a successful request in a few words.
 * @param response the response as `RunObserver.performed` receives it
 * @returns undefined for a single-row request that a store has answered, and for actions that the client's card does
 * not show
 */
export function summarizeResponse({ form }: Action, response: unknown): TextValue | undefined {
  if (response instanceof ApplicationCall) return response.shownResult ?? text('labRequests.done')
  if (/^(put|delete)-vector /.test(form)) return text('labRequests.done')
  if (form === 'get KEY as of MS' && response === undefined) return text('labRequests.notSent')
  if (!/^(search|get-many) /.test(form)) return undefined
  const rows = [...(response as ReadonlyMap<string, string>)]
  if (rows.length === 0) return text('labRequests.nothing')
  const rowOf = (key: string) => (key.includes('/') ? splitPath(key)[1] : key)
  const rowTexts = rows
    .slice(0, MAX_SHOWN_ROWS)
    .map(([key, value]) => `${formatLiteral(rowOf(key))} = ${formatLiteral(value)}`)
  return [...rowTexts, ...(rows.length > MAX_SHOWN_ROWS ? ['…'] : [])].join(', ')
}
