/**
 * Node loads this file before Electron's installer, which reports neither the size of its download nor the cause of "fetch failed".
 * It prints both for download-electron.mjs, from the diagnostics channels of `fetch`.
 */
import { subscribe } from 'node:diagnostics_channel'
import { writeSync } from 'node:fs'

const STANDARD_OUTPUT = 1

subscribe('undici:request:headers', (message) => {
  const { statusCode, headers } = /** @type {{ response: { statusCode: number, headers: Buffer[] } }} */ (message)
    .response
  const [, size] = /(?:^|,)content-length,(\d+)/i.exec(String(headers)) ?? []
  if (statusCode === 200 && size) writeSync(STANDARD_OUTPUT, `size ${size}\n`)
})

subscribe('undici:request:error', (message) => {
  const { error } = /** @type {{ error: NodeJS.ErrnoException }} */ (message)
  // The error has no message if several addresses of a host were tried.
  writeSync(STANDARD_OUTPUT, `cause ${error.message || error.code}\n`)
})

// The pipe closes when the launcher ends, even if it is killed.
process.stdin
  .on('close', () => process.exit(1))
  .resume()
  .unref()
