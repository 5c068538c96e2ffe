import { describeDifferingKey, type DifferingRow } from '#database/client/common/differing-rows'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

/** Names the key of a difference, each replica's version, and the command that shows the calls of a suspect engine. */
export function differingRowLines(row: DifferingRow): readonly Text[] {
  const { replicas, storedKeyHex, columnFamily } = row
  const familyAndFile = [
    ...(columnFamily === 'default' ? [] : ['--column-family', columnFamily]),
    '--save',
    'calls.ops',
  ]
  const callsCommands = replicas
    .filter(({ isSuspect }) => isSuspect)
    .map(
      ({ storeId }) =>
        text.command`dingo-sandbox engine calls ${text.node(storeId)} ${text.key(storedKeyHex)} ${familyAndFile}`,
    )
  return [
    describeDifferingKey(row),
    ...replicas.map(({ storeId, engine, version }) =>
      text('rowComparison.replica', { store: text.node(storeId), engine, version }),
    ),
    ...callsCommands.map((command) => text('rowComparison.calls', { command })),
  ]
}
