import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { open } from 'node:fs/promises'
import { createServer } from 'node:net'
import { systemErrorName } from '../disk-io-error'

// Windows soon reuses a process id, and Node cannot ask when a process started. But a named pipe ends with its process.

let ownId: Promise<string> | undefined

const pathOf = (id: string): string => `\\\\.\\pipe\\dingo-sandbox-${encodeURIComponent(id)}`

/** Returns the id of a named pipe that exists until this thread ends, or an empty string if it cannot be created. */
export function ownLivenessPipe(): Promise<string> {
  ownId ??= listen().catch(() => '')
  return ownId
}

async function listen(): Promise<string> {
  const id = randomUUID()
  const server = createServer((socket) => socket.destroy()).unref()
  // A failed connection must not end the program.
  server.on('error', () => undefined)
  await once(server.listen(pathOf(id)), 'listening')
  return id
}

/** Returns true only if the pipe certainly does not exist. */
export async function isLivenessPipeGone(id: string): Promise<boolean> {
  try {
    // `connect` would wait 30 s for a process that is busy.
    await (await open(pathOf(id), 'r')).close()
    return false
  } catch (error) {
    return systemErrorName(error) === 'ENOENT'
  }
}
