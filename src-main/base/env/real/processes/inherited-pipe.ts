import { writeSync } from 'node:fs'

/** Writes a line to a pipe of the parent process before it returns, so that the line survives a crash right after it. */
export function writeLineTo(handle: number, line: string): void {
  const bytes = Buffer.from(`${line}\n`)
  for (let written = 0; written < bytes.length;) {
    try {
      written += writeSync(handle, bytes, written)
    } catch (thrown) {
      // The parent reads more slowly than this process writes.
      if ((thrown as NodeJS.ErrnoException).code !== 'EAGAIN') throw thrown
    }
  }
}
