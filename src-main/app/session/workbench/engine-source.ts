import { minOf } from '#base/collections'
import { hasUpperOperations } from '#tools/workbench/common/upper-words'

/** The source file of an engine. */
export interface EngineCode {
  /** The name of the file, such as `my-engine.mjs`. */
  readonly name: string
  readonly text: string
}

/** The code that an operation has called. */
export interface CalledSource {
  /** The 1-based number of the called line. */
  readonly line: number
  /** The line number of the first of `lines`. */
  readonly first: number
  readonly lines: readonly string[]
  /** Whether an error was thrown at this line. Otherwise, the line is the start of the called method. */
  readonly hasThrown?: boolean
}

const LINES_BEFORE = 2
const CONTEXT_LINES = 5

/** The engine's methods that an operation or a rule's step calls, by its first word (docs/reference/file-formats.md). */
const methodsByOperation: Readonly<Record<string, readonly string[]>> = {
  put: ['write', 'put'],
  delete: ['write', 'delete'],
  'delete-range': ['write', 'delete'],
  write: ['write', 'batch'],
  overwrite: ['write', 'put'],
  sync: ['write'],
  get: ['get'],
  scan: ['scan', 'keys', 'get'],
  snapshot: ['snapshot'],
  // Without a method of its own, a flush is an empty write.
  flush: ['flush', 'write'],
  compact: ['compact'],
  open: ['open'],
  close: ['close'],
  reopen: ['open', 'addRegion'],
  kill: ['open'],
}

/** The same for an Engine of the upper layer. Its other operations are writes. */
const upperMethodsByOperation: Readonly<Record<string, readonly string[]>> = {
  get: ['kvGet', 'newReader'],
  scan: ['scan', 'newReader'],
  resume: ['scan', 'newReader'],
  count: ['measure', 'newReader'],
  collect: ['collector'],
  recreate: ['deleteData'],
  wait: [],
}

/**
 * Matches a result that names the faulty method, as in `scan of my-engine returned …`. That need not be the operation's
 * own: deleting a range calls `scan`, too.
 */
const faultyMethodPattern = /\b(get|getMany|scan) of .+ returned\b/

/**
 * Finds the code that an operation has called. Returns undefined if the module has no such method.
 * @param answer the operation's result. The text of an error names the line, as in `my-engine.mjs:63`.
 * @param stageLine the line of a stage that an Engine has marked during the operation, in the same form
 */
export function findSource(
  { name, text }: EngineCode,
  operation: string,
  answer: string,
  stageLine = '',
): CalledSource | undefined {
  const lines = text.split(/\r?\n/)
  const [, afterFileName] = answer.split(`${name}:`)
  const failed = afterFileName === undefined ? NaN : Number.parseInt(afterFileName)
  if (failed >= 1 && failed <= lines.length) return { ...sourceExcerpt(lines, failed, LINES_BEFORE), hasThrown: true }
  if (stageLine.startsWith(`${name}:`))
    return sourceExcerpt(lines, Number(stageLine.slice(name.length + 1)), LINES_BEFORE)
  const faultyMethod = faultyMethodPattern.exec(answer)?.[1]
  const operationName = /^(?:continue: )?([a-z-]+)/.exec(operation)?.[1] ?? ''
  const methods = hasUpperOperations(operation)
    ? (upperMethodsByOperation[operationName] ?? ['asyncWrite'])
    : (methodsByOperation[operationName] ?? [])
  for (const method of faultyMethod === undefined ? methods : [faultyMethod]) {
    // Match the definition, not a call, which would end with a closing bracket.
    const definitionPattern = new RegExp(
      `^\\s*(?:(?:export|async|static|function|const)\\s+)*\\*?${method}\\b.*(?:[{(]|=>.*)$`,
    )
    const lineIndex = lines.findIndex((line) => definitionPattern.test(line))
    if (lineIndex >= 0) return sourceExcerpt(lines, lineIndex + 1, 0)
  }
  return undefined
}

/** Returns up to six lines without their common indent, starting `linesBefore` lines above the 1-based `line`. */
function sourceExcerpt(lines: readonly string[], line: number, linesBefore: number): CalledSource {
  const first = Math.max(1, line - linesBefore)
  const excerptLines = lines.slice(first - 1, line + CONTEXT_LINES - linesBefore)
  const indent = minOf(excerptLines.filter((lineText) => lineText.trim() !== '').map((each) => each.search(/\S/)))
  return { line, first, lines: excerptLines.map((lineText) => lineText.slice(indent, indent + 120)) }
}
