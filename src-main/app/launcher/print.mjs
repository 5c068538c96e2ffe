/** Whether standard error must have only lines of JSON, as the program prints them with `--json`. */
export const printsJson = process.argv.includes('--json')

/**
 * Prints a line to standard error.
 * @param {string} note
 */
export function printNote(note) {
  if (!printsJson) console.error(note)
  else if (note.trim() !== '') console.error(JSON.stringify({ note: note.trim() }))
}

/**
 * Prints the error that has kept the program from starting, and sets the exit status.
 * @param {Error & { code?: string }} error
 */
export function printFailure({ code, stack }) {
  const error = { code: code === 'BUILD_FAILED' ? code : 'INTERNAL', message: stack, details: {} }
  console.error(printsJson ? JSON.stringify({ error }) : stack)
  process.exitCode = 1
}
