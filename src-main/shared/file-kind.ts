/** The files that the program opens. */
export type FileKind = 'run' | 'savedCluster' | 'operations'

/** Their names end with these. Only {@link fileKind} decides: anybody can rename a file. */
export const fileEndings = { run: '.lab', savedCluster: '.dingo-cluster', operations: '.ops' } as const

/** {@link fileKind} needs only the first bytes. */
export const DECIDING_BYTES = 65_536

/** Windows PowerShell 5 writes UTF-16 when it saves the output of a command. @param bytes a file or its beginning */
export const textOfFile = (bytes: Uint8Array): string =>
  new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8').decode(bytes)

/**
 * Recognises a file of this program by its beginning, in any version of its format.
 *
 * @param bytes a file or its beginning @returns undefined for other files
 */
export function fileKind(bytes: Uint8Array): FileKind | undefined {
  const text = textOfFile(bytes.subarray(0, DECIDING_BYTES))
  if (text.startsWith('DINGOCLU')) return 'savedCluster'
  if (/^# dingo-sandbox operations \d/.test(text)) return 'operations'
  // Issues and chats put sentences or ``` around it.
  return /^dingo-lab \d/m.test(text) ? 'run' : undefined
}
