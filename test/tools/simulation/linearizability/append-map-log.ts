import { HistoryRecorder } from '#tools/simulation/linearizability/history-recorder'
import type { AppendMapInput, AppendMapOutput } from '#tools/simulation/linearizability/models/append-map'
import type { ClientOperation } from '#tools/simulation/linearizability/operation'

const eventLine =
  /^\{:process (?<client>\d+), :type :(?<event>invoke|ok), :f :(?<kind>get|put|append), :key "(?<key>[^"]*)", :value (?:nil|"(?<value>[^"]*)")\}$/

function requestOf(kind: string, key: string, value: string): AppendMapInput {
  if (kind === 'get') return { kind, key }
  return { kind: kind === 'put' ? 'put' : 'append', key, value }
}

/**
 * Parses the history of a key-value store with get, put and append, one event per line.
 *
 * @throws Error for an invalid line, or a return without a call
 */
export function parseAppendMapLog(text: string): Array<ClientOperation<AppendMapInput, AppendMapOutput>> {
  const recorder = new HistoryRecorder<AppendMapInput, AppendMapOutput>()
  const pending = new Map<string, number>()
  for (const line of text.split('\n').filter((each) => each !== '')) {
    const { client, event, kind = '', key = '', value = '' } = eventLine.exec(line)?.groups ?? {}
    if (client === undefined) throw new Error(`Invalid line: ${line}`)
    if (event === 'invoke') {
      pending.set(client, recorder.call(client, requestOf(kind, key, value)))
      continue
    }
    const operation = pending.get(client)
    if (operation === undefined) throw new Error(`This line ends an operation that never began: ${line}`)
    pending.delete(client)
    recorder.return(operation, kind === 'get' ? value : true)
  }
  return recorder.history()
}
