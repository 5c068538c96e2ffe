import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/app/text'

/** The files that the program opens. */
export type FileKind = 'run' | 'savedCluster' | 'operations' | 'raftLog' | 'raftRun'

/** The endings of the file names of each kind. Only {@link fileKind} decides: anybody can rename a file. */
export const fileEndings = { run: '.lab', savedCluster: '.dingo-cluster', operations: '.ops' } as const

/** Usual for the logs and runs of a user's Raft. Other programs use them, too, so installers do not claim them. */
export const raftFileEndings = ['.log', '.jsonl', '.txt', '.run'] as const

/** {@link fileKind} needs only the first bytes. A log can begin with much other output. */
export const DECIDING_BYTES = 1024 * 1024

/** Windows PowerShell 5 writes UTF-16 when it saves the output of a command. */
const encodingOf = (bytes: Uint8Array) => (bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8')

/** Decodes a file or its beginning for display. Invalid bytes become U+FFFD. */
export const textOfFile = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes)

/** Decodes a file whose keys and values will be used. @throws SandboxError INVALID_ARGUMENT for invalid bytes */
export function exactTextOfFile(bytes: Uint8Array): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes)
  } catch {
    throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.notUtf8'), { advice: text('advice.saveAsUtf8') })
  }
}

/**
 * Recognises a file of this program by its beginning, in any version of its format.
 *
 * @param bytes a file or its beginning @returns undefined for other files
 */
export function fileKind(bytes: Uint8Array): FileKind | undefined {
  const start = textOfFile(bytes.subarray(0, DECIDING_BYTES))
  if (start.startsWith('DINGOCLU')) return 'savedCluster'
  if (/^# dingo-sandbox operations \d/.test(start)) return 'operations'
  // Issues and chats put sentences or ``` around it.
  if (/^dingo-lab \d/m.test(start)) return 'run'
  return raftTextKind(start)
}

/** Recognises the texts about a user's Raft: a run (docs/reference/own-raft.md), or the log of a real one (docs/reference/logs-of-real-runs.md). */
export function raftTextKind(written: string): 'raftLog' | 'raftRun' | undefined {
  const lines = written.slice(0, DECIDING_BYTES).split('\n')
  if (lines.find((line) => /^\s*[^\s#]/.test(line))?.trim() === 'raft run') return 'raftRun'
  const isEvent = (line: string) =>
    /"event"\s*:\s*"(send|receive|start|stop|show|request|reply|refuse)"/.test(line) && /"(ms|node)"\s*:/.test(line)
  return lines.some(isEvent) ? 'raftLog' : undefined
}
