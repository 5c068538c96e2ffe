import { fstatSync, readFileSync } from 'node:fs'
import type { Clock } from '#base/env'
import { pidExists } from '#base/env/real/processes/process-identity'
import { pollParent } from '../process'

const STANDARD_OUTPUT = 1

/**
 * Calls back when the process that started this one has ended, if standard output is a pipe or a socket, as under a test
 * runner. With output to a file or a terminal, a shell may start a service and exit. Returns a function that stops watching.
 */
export function watchParent(clock: Pick<Clock, 'setTimer'>, onEnd: () => void): () => void {
  const output = fstatSync(STANDARD_OUTPUT)
  // Windows gives a pipe no type.
  const isPipe = process.platform === 'win32' ? !output.isFile() && !output.isCharacterDevice() : output.isFIFO()
  if (!isPipe && !output.isSocket()) return () => undefined
  const parentId = (process as { readonly firstParentId?: number }).firstParentId ?? process.ppid
  // npx and its shell outlive the process that started them.
  const npm = [parentId, linuxProcess(parentId)?.parentId].map(linuxProcess).find((each) => each?.runsCommand)
  const hasEnded = () =>
    // An orphan gets another parent, except on Windows.
    (process.platform === 'win32' ? !pidExists(parentId) : process.ppid !== parentId) ||
    (npm !== undefined && linuxProcess(npm.id)?.parentId !== npm.parentId)
  return pollParent(clock, hasEnded, onEnd)
}

/** Returns undefined on other systems, and for a process that is gone. */
function linuxProcess(id: number | undefined) {
  try {
    const [, name = '', parentId] = /\((.*)\) \S (\d+)/s.exec(readFileSync(`/proc/${id}/stat`, 'latin1')) ?? []
    return { id, parentId: Number(parentId), runsCommand: name.startsWith('npm exec') }
  } catch {
    return undefined
  }
}
