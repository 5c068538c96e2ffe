import { shellQuote } from '#base/strings/shell-words'
import { describeDifferingKey, type DifferingRow } from '#database/client/common/differing-rows'
import { ownNodeNames } from '#database/model/node-names'
import { english } from '#locales/tools/text'

/** Names the key of a difference, each replica's version, and the command that shows the calls of a suspect engine. */
export function differingRowLines(row: DifferingRow, program = 'dingo-sandbox'): readonly string[] {
  const { replicas, storedKeyHex, columnFamily } = row
  const familyOption = columnFamily === 'default' ? '' : ` --column-family ${shellQuote(columnFamily)}`
  const callsCommands = replicas
    .filter(({ isSuspect }) => isSuspect)
    .map(
      ({ storeId }) =>
        `${program} engine calls ${ownNodeNames.short(storeId)} ${storedKeyHex}${familyOption} --save calls.ops`,
    )
  return [
    english(describeDifferingKey(row)),
    ...replicas.map(
      ({ storeId, engine, version }) => `${ownNodeNames.short(storeId)} (${engine}) ${english(version)}.`,
    ),
    ...callsCommands.map((command) => `To see and save the calls that touched the key: ${command}`),
  ]
}
