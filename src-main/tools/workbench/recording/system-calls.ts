/** A system call that succeeded. */
export interface SystemCall {
  readonly name: string
  /** The arguments, as strace prints them. */
  readonly args: string
  readonly result: number
  /** The path of the descriptor that the call returned. */
  readonly resultPath: string | undefined
}

/** The calls that change files, and others that are needed to find the position of a write. */
const tracedCallNames = [
  'open',
  'openat',
  'openat2',
  'creat',
  'dup',
  'dup2',
  'dup3',
  'fcntl',
  'mmap',
  'read',
  'readv',
  'lseek',
  'write',
  'writev',
  'pwrite64',
  'pwritev',
  'pwritev2',
  'truncate',
  'ftruncate',
  'fallocate',
  'fsync',
  'fdatasync',
  'sync',
  'syncfs',
  'sync_file_range',
  'sync_file_range2',
  'rename',
  'renameat',
  'renameat2',
  'unlink',
  'unlinkat',
  'rmdir',
  'mkdir',
  'mkdirat',
]

/**
 * The strace options for a recording. Strings and paths are printed in hex, so that lines are easy to parse. The `?`
 * before each call lets strace accept calls that this architecture lacks.
 */
export const straceOptions = [
  '-f',
  '-qq',
  '-y',
  '-xx',
  '-s',
  String(16 * 1024 * 1024),
  '--seccomp-bpf',
  '-e',
  'signal=none',
  '-e',
  `trace=${tracedCallNames.map((name) => `?${name}`).join(',')}`,
]

const COMPLETE_CALL = /^\d+ +(\w+)\((.*)\) += (\w+)(?:<([^>]*)>(?!\(deleted\)))?/s
const UNFINISHED = '<unfinished ...>'
const RESUMED_CALL = /^(\d+) +<\.\.\. \w+ resumed>/
const SYNC_CALL = /^\d+ +(?:f|fdata)?sync(?:fs)?\(/

/**
 * Parses the output of strace. Overlapping calls of several threads are ordered by their end, but a sync by its start,
 * because it covers only earlier writes.
 * @param filter a text that a line must contain to be parsed, unless it is a sync
 */
export function parseTrace(text: string, filter: string): readonly SystemCall[] {
  const calls: Array<SystemCall | undefined> = []
  const unfinishedByThread = new Map<
    string,
    { readonly beginning: string; readonly reservedIndex: number | undefined }
  >()
  for (const line of text.split('\n')) {
    const [resumedPrefix, thread = ''] = RESUMED_CALL.exec(line) ?? []
    const unfinishedCall = unfinishedByThread.get(thread)
    if (resumedPrefix !== undefined) {
      unfinishedByThread.delete(thread)
      if (unfinishedCall === undefined) continue
      const call = parseCall(unfinishedCall.beginning + line.slice(resumedPrefix.length))
      if (unfinishedCall.reservedIndex === undefined) calls.push(call)
      else calls[unfinishedCall.reservedIndex] = call
    } else if (line.includes(filter) || SYNC_CALL.test(line)) {
      if (line.endsWith(UNFINISHED)) {
        const reservedIndex = SYNC_CALL.test(line) ? calls.push(undefined) - 1 : undefined
        unfinishedByThread.set(line.slice(0, line.indexOf(' ')), {
          beginning: line.slice(0, -UNFINISHED.length).trimEnd(),
          reservedIndex,
        })
      } else calls.push(parseCall(line))
    }
  }
  return calls.filter((call) => call !== undefined)
}

/** Parses one line. Returns undefined for a call that failed, or that the end of the process interrupted. */
function parseCall(line: string): SystemCall | undefined {
  const [, name = '', args = '', result = '', path] = COMPLETE_CALL.exec(line) ?? []
  if (name === '') return undefined
  return { name, args, result: Number(result), resultPath: path === undefined ? undefined : unescapeText(path) }
}

/** Returns the file descriptor in the first argument, or undefined if there is none or its file was deleted. */
export function descriptorIn(args: string): { readonly number: number; readonly path: string } | undefined {
  const [, number, path] = /^(\d+)<([^>]*)>(?!\(deleted\))/.exec(args) ?? []
  return path === undefined ? undefined : { number: Number(number), path: unescapeText(path) }
}

/** The pattern of the files through which LMDB, MDBX and SQLite coordinate processes. They rebuild these files when they open. */
export const COORDINATION_FILE = /(?:\/lock\.mdb|-lock|[.-]lck|-shm)$/

/** Returns the path of the data file that a call of `mmap` lets the process write, or read, through memory, if there is one. */
export function mappedFileIn(args: string, access: 'read' | 'write' = 'write'): string | undefined {
  if (access === 'write' && !/PROT_WRITE.*MAP_SHARED/.test(args)) return undefined
  const descriptor = /, (\d+<[^,]*), \w+$/.exec(args)?.[1]
  const path = descriptor === undefined ? undefined : descriptorIn(descriptor)?.path
  return path === undefined || COORDINATION_FILE.test(path) ? undefined : path
}

/** Returns the paths among the arguments. A relative path is resolved against the directory argument before it. */
export function pathsIn(args: string): readonly string[] {
  const matches = args.matchAll(/(?:(?:AT_FDCWD|\d+)<([^>]*)>, )?"([^"]*)"/g)
  return [...matches].map(([, directory = '', path = '']) => {
    const text = unescapeText(path)
    return text.startsWith('/') ? text : `${unescapeText(directory)}/${text}`
  })
}

/** Returns the bytes in the buffer arguments of a write call. */
export function bytesIn(args: string): Uint8Array {
  return unescapeBytes([...args.matchAll(/"([^"]*)"/g)].map(([, hex]) => hex).join(''))
}

/** Returns the numeric arguments after the first one, skipping buffers and symbolic flags. */
export function numbersIn(args: string): readonly number[] {
  const plainArguments = args.replace(/<[^>]*>|"[^"]*"|\[.*\]/gs, '')
  return plainArguments
    .split(', ')
    .slice(1)
    .filter((argument) => /^-?\d+$/.test(argument))
    .map(Number)
}

/** Escapes a text in hexadecimal, as strace prints it. */
export const straceHexOf = (text: string): string =>
  [...new TextEncoder().encode(text)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')

const unescapeBytes = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex.replaceAll('\\x', ''), 'hex'))
const unescapeText = (hex: string): string => new TextDecoder().decode(unescapeBytes(hex))
