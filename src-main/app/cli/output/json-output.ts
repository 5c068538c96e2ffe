import type { Output } from '../command'

/** Returns the output for `--json`: it prints a note in plain text as `{"note"}`, and no progress. */
export const jsonOutput = (output: Output): Output => ({
  write: (data) => output.write(data),
  note: (line) => output.note(isJsonObject(line) ? line : JSON.stringify({ note: line.trim() })),
  progress: () => undefined,
})

function isJsonObject(line: string): boolean {
  try {
    return /^\{[^\n]*$/.test(line) && typeof JSON.parse(line) === 'object'
  } catch {
    return false
  }
}
