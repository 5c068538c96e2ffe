import { fullScans } from '#database/raw-engines/operations/operation'
import { formatOperations, parseOperations } from '#database/raw-engines/operations/operation-text'
import { hasUpperOperations } from '../common/upper-words'
import { readSettings, withSettingsLine } from '../finding-file'
import { parseUpperList } from '../upper/upper-operation'

/**
 * Counts the operations in a file for `engine replay`.
 * @throws SandboxError if a line is not an operation
 */
export const countOperations = (text: string): number =>
  (hasUpperOperations(text) ? parseUpperList : parseOperations)(text).operations.length

/** Appends to a replay file the scans of all data with which `engine replay` ends for a raw engine. */
export function withFinalScans(text: string): string {
  if (hasUpperOperations(text)) return text
  const { columnFamilies, operations } = parseOperations(text)
  const textWithScans = formatOperations({
    columnFamilies,
    operations: [...operations, ...fullScans({ columnFamilies })],
  })
  const settings = readSettings(text)
  return settings === undefined ? textWithScans : withSettingsLine(textWithScans, settings)
}
