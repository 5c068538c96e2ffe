import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { english } from '#locales/text'
import { text } from '#locales/tools/read-path-text'
import { readPathTable, type ReadPathView } from '#tools/inspection/engines/common/read-path-table'
import { readReadPath } from '#tools/inspection/engines/read-path'
import { textTable } from '../output/format'

/** The path of a traced get in the raw engine, or why the store did not report it. */
export type ReadPathResult = ReadPathView | { readonly error: string }

/** Asks a store for the path. A failure does not fail the command, because the get itself has succeeded. */
export const tryReadPath = (client: ClusterClient, address: string, traceId: string): Promise<ReadPathResult> =>
  readReadPath(client.inspection.node(address), traceId).catch((thrown: unknown) => ({
    error: SandboxError.from(thrown).message,
  }))

/** Formats the path of a get: first the way that it took, and then the other one. */
export function formatReadPath(result: ReadPathResult, nodeName: string): string {
  if ('error' in result) return `${nodeName} did not say what its raw engine did: ${result.error}`
  const { title, summary, places, columns, legend } = readPathTable(result)
  const head = `${english(title)} on ${nodeName}\n${summary.map((each) => english(each)).join('\n')}`
  if (places.length === 0) return head
  const names = places.map(({ name, level }) => english(name) + (level ? `, ${english(level)}` : ''))
  const ways = columns
    .toSorted((left, right) => Number(right.isTaken) - Number(left.isTaken))
    .map(({ name, isTaken, about, cells, blocks }) => {
      const heading = `${english(name)} (${isTaken ? 'this get' : 'for comparison'})`
      if (cells === undefined) return `${heading}\n${english(text('readPath.impossible'))}`
      const rows = cells.map(({ sentence, source }, at) => [
        names[at] ?? '',
        source ? english(source) : '',
        english(sentence),
      ])
      const total = blocks === undefined ? ['', english(text('readPath.uncounted'))] : ['measured', String(blocks)]
      rows.push([english(text('readPath.total')), ...total])
      return `${heading}\n${english(about)}\n${textTable(['PLACE', 'KNOWN', 'WHAT HAPPENS'], rows, undefined)}`
    })
  return [head, ...ways, english(legend)].join('\n\n')
}
