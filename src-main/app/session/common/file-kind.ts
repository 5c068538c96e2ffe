import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'

/** The kinds of files that the program opens. */
export type FileKind = 'run' | 'savedCluster' | 'operations'

/** The file extension of each kind. A file can be renamed, so only {@link fileKind} decides what it is. */
export const fileExtensions = { run: '.lab', savedCluster: '.dingo-cluster', operations: '.ops' } as const

/** The number of bytes at the start of a file that {@link fileKind} examines. */
export const SNIFF_BYTES = 1024 * 1024

/** Detects the encoding from the byte order mark. Windows PowerShell 5 saves the output of a command as UTF-16. */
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

/** Recognises a file of this program by its beginning, in any version of its format. Returns undefined for other files. */
export function fileKind(bytes: Uint8Array): FileKind | undefined {
  const start = textOfFile(bytes.subarray(0, SNIFF_BYTES))
  if (start.startsWith('DINGOCLU')) return 'savedCluster'
  if (/^# dingo-sandbox operations \d/.test(start)) return 'operations'
  // The header may be in any line, because issues and chats put sentences or code fences around a run.
  return /^dingo-lab \d/m.test(start) ? 'run' : undefined
}
